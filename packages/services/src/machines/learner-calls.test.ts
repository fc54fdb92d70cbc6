import { expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { LearnerCalls } from './learner-calls.ts';

/** A view and a command wait at a replica. */
const begin = ({ votes = false, isOutdated = true } = {}) => {
  const pending = {};
  const calls = new LearnerCalls(
    { groups: { at: () => ({ view: { votes } }) } },
    { request: ({ kind }) => new Promise((resolve, reject) => (pending[kind] = { resolve, reject })) },
    { serves: () => !isOutdated },
  );
  const ends = ['view', 'command'].map((kind) =>
    calls.request({ kind, groupIdx: 3 }, {}).catch(({ code, outcome }) => ({ code, outcome })),
  );
  return { calls, pending, ends: Promise.all(ends) };
};

test.each([
  ['the group reports the stall', ({ calls }) => calls.stalled(3)],
  ['a view meets the stall first', ({ pending }) => pending.view.reject(new GaiosError('GROUP_STALLED'))],
])('the calls at an outdated learner may be repeated elsewhere when %s', async (_, stall) => {
  const run = begin();
  stall(run);
  expect(await run.ends).toEqual([
    { code: 'UNAVAILABLE', outcome: 'not-executed' },
    { code: 'UNAVAILABLE', outcome: 'unknown' },
  ]);
});

test.each([
  ['a voter', { votes: true }, 'GROUP_STALLED'],
  ['a learner that has the code', { isOutdated: false }, 'GROUP_STALLED'],
  ['a call that is wrong in itself', {}, 'UNKNOWN_NAME'],
])('the error of %s reaches its caller, and ends no other call', async (_, replica, code) => {
  const { pending, ends } = begin(replica);
  pending.view.reject(new GaiosError(code));
  pending.command.resolve('done');
  expect(await ends).toMatchObject([{ code }, 'done']);
});
