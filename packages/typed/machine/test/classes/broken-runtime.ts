/** Ways in which a runtime fails around a handler. Each is undone after its test. */

import v8 from 'node:v8';
import { afterEach, expect, jest } from '@jest/globals';
import { removeInitHook } from '../../src/strict/late-work.ts';

const setRandomWritable = (writable) => Object.defineProperty(Math, 'random', { writable });
export const breakages = {
  'missing hooks': () => {
    // An earlier handler of the test has installed it.
    removeInitHook();
    jest.spyOn(v8.promiseHooks, 'onInit').mockImplementation(() => {
      throw new Error('not implemented');
    });
  },
  'a frozen global': () => setRandomWritable(false),
};
export const mendRuntime = () => {
  jest.restoreAllMocks();
  setRandomWritable(true);
};
afterEach(mendRuntime);

export const unsupported = expect.objectContaining({ code: 'UNSUPPORTED_RUNTIME' });
