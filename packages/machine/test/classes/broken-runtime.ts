/** Ways in which a runtime fails around a handler. Each is undone after its test. */

import v8 from 'node:v8';
import { afterEach, expect, jest } from '@jest/globals';

const setRandomWritable = (writable) => Object.defineProperty(Math, 'random', { writable });
export const breakages = {
  'missing hooks': () =>
    jest.spyOn(v8.promiseHooks, 'onInit').mockImplementation(() => {
      throw new Error('not implemented');
    }),
  'a frozen global': () => setRandomWritable(false),
};
export const mendRuntime = () => {
  jest.restoreAllMocks();
  setRandomWritable(true);
};
afterEach(mendRuntime);

export const unsupported = expect.objectContaining({ code: 'UNSUPPORTED_RUNTIME' });
