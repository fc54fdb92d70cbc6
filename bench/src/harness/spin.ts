const ZEROS = new Int32Array(1_024);

/**
 * Keeps a core busy for so many steps, and returns their number. A loop that watched the clock would end in time even
 * without a core. Each step is a search in native code, because a loop in JavaScript takes five times as long until V8
 * has optimized it.
 */
export const spin = (steps: number): number => {
  let done = 0;
  while (done < steps && !ZEROS.includes(1)) done++;
  return done;
};
