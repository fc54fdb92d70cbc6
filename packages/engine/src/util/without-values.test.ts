import { expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { reasonWithoutValues } from './without-values.ts';

const LOG = "see the node's log for the error";
const coded = (message, code) => Object.assign(new Error(message), { code });
const around = (code, before, cause, after = '') =>
  new GaiosError(code, `${before}${cause.message}${after}`, { cause });

test.each([
  [new Error('no ann'), LOG],
  ['ann', LOG],
  [Object.create(null), LOG],
  [coded('no ann', 'ann'), LOG],
  [coded('ENOENT: open /files/ann', 'ENOENT'), `ENOENT; ${LOG}`],
  [new GaiosError('NOT_ENCODABLE', 'state.ann is a function'), `NOT_ENCODABLE; ${LOG}`],
  [
    around('STORAGE_DAMAGED', 'cannot rebuild (', new Error('ann'), '). Restart'),
    `cannot rebuild (${LOG}). Restart`,
  ],
  [
    around('TIMEOUT', 'late: ', around('GROUP_STALLED', 'stalled: ', new Error('ann'))),
    `late: stalled: ${LOG}`,
  ],
  [
    new GaiosError('CHECKPOINT_INCOMPLETE', 'node 2: 1 made no checkpoint: ann'),
    `node 2: 1 made no checkpoint: ${LOG}`,
  ],
])('hides what a machine may have written (%#)', (error, text) => {
  expect(reasonWithoutValues(error)).toBe(text);
});

test.each([
  new GaiosError('TIMEOUT', 'its promise has not settled'),
  new RangeError('Maximum call stack size exceeded'),
  around('STORAGE_FULL', '/data: ', coded('ENOSPC: no space left on device', 'ENOSPC')),
  around('STORAGE_DAMAGED', '', coded('database disk image is malformed', 'SQLITE_CORRUPT')),
  around('CHECKPOINT_TARGET', 'cannot reach the bucket: ', new Error('fetch failed')),
])('keeps the words of Gaios and of the system: %s', (error) => {
  expect(reasonWithoutValues(error)).toBe(error.message);
});
