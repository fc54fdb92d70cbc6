/**
 * Returns the same integer in the form in which V8 needs no memory for it, if there is one. An integer that was read as a
 * floating-point number otherwise stays an object of its own, and so does each number that any object of the same shape
 * has in its place later on.
 */
export const plainInteger = (integer: number): number => {
  const small = integer | 0;
  return small === integer ? small : integer;
};
