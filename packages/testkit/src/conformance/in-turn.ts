/**
 * Runs all steps in order, even if some fail, and then throws the first error. A `finally` would throw the last one, and a
 * clean-up often fails only because its test has.
 */
export const inTurn = async (steps: readonly (() => unknown)[]): Promise<void> => {
  const errors: unknown[] = [];
  for (const step of steps) {
    try {
      await step();
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors[0];
};
