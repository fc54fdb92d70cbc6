/** Keeps a core busy. A loop that watched the clock would end in time even without a core. */
export const spin = (steps: number): number => {
  let state = 1;
  for (let step = 0; step < steps; step++) state = ((state << 5) - state) ^ step;
  return state;
};
