/**
 * Returns the same integer as an unboxed small integer of V8 (a Smi), if it fits. Otherwise an integer that was decoded
 * as a floating-point number stays a heap object. Storing it in a field would also make V8 box that field in all later
 * objects of the same shape.
 */
export const plainInteger = (integer: number): number => {
  const small = integer | 0;
  return small === integer ? small : integer;
};
