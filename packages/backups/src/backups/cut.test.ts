import { GaiosError } from '@gaios/sm-base';
import { VirtualClock } from '@gaios/testkit';
import { expect, test } from '@jest/globals';
import { Cut } from './cut.ts';

/** Two nodes that run the groups 0 to 2. `hooks` run within the calls of that name, and may fail them for one group. */
const setUp = ({ partial = false, hooks = {}, entries, used = [], isOld = false } = {}) => {
  const clusterVersion = isOld ? undefined : 2;
  const clock = new VirtualClock();
  const [calls, holds] = [[], []];
  const controller = new AbortController();
  let instanceId = 0;
  const sleep = (ms) => new Promise((end) => clock.setTimer(ms, end));
  const hook = (name, text, more) =>
    Promise.resolve().then(() => hooks[text]?.({ name, controller, sleep, ...more }));
  const sources = ['a', 'b'].map((name) => ({
    name,
    groups: [0, 1, 2].map((groupIdx) => ({ groupIdx, gid: 1, state: 'running', clusterVersion })),
    prepare: (groupIdx) => hook(name, `prepare ${groupIdx}`).then(() => ({ holdMsMax: 4_000 })),
    moment: async ({ step, groups, holdMs, isTemporary }) => {
      if (groups.length > 0)
        calls.push(`${step} ${groups.join('')} at ${name}${isTemporary ? ', temporary' : ''}`);
      if (step === 'mark') holds.push(holdMs);
      const answerFor = (groupIdx) =>
        hook(name, `${step} ${groupIdx}`, { holdMs }).then(
          () => (step === 'mark' ? ++instanceId : 0),
          ({ code, message }) => ({ code, message }),
        );
      return { groups: await Promise.all(groups.map(answerFor)), used: step === 'release' ? used : [] };
    },
    checkpoint: async (groupIdx, { marked }) => {
      calls.push(`make ${groupIdx} at ${name}`);
      await hook(name, `make ${groupIdx}`);
      return {
        id: `${`${marked.instanceId}`.padStart(15, '0')}-${'0'.repeat(16)}`,
        instanceId: marked.instanceId,
      };
    },
  }));
  const running = entries && {
    sources: () => Promise.resolve(sources),
    directory: () => {
      const all = Object.entries(entries).map(([groupIdx, entry]) => ({
        groupIdx: Number(groupIdx),
        ...entry,
      }));
      return Promise.resolve({ entries: all, instanceId: 9, nowMs: 90 });
    },
  };
  const done = (promise) => clock.complete(promise, 600_000);
  return {
    calls,
    holds,
    create: (groupIdx) => {
      entries[groupIdx] = LIVE;
      for (const { groups } of sources) groups.push({ groupIdx, gid: 1, state: 'running', clusterVersion });
    },
    done,
    make: () => done(Cut.make({ sources, running, partial, clock, signal: controller.signal })),
  };
};

const moment = (groups = '012') => [
  `mark ${groups} at a`,
  `release ${groups} at a`,
  ...Array.from(groups, (groupIdx) => `make ${groupIdx} at a`),
];
const CANCELLED = ['mark 012 at a', 'cancel 012 at a'];
const failWith = (code) => () => Promise.reject(new GaiosError(code));
const fail = failWith('UNAVAILABLE');
const onlyAtA = (act) => (call) => (call.name === 'a' ? act(call) : undefined);
const firstTimes = (times, act) => (call) => (times-- > 0 ? act(call) : undefined);

test('all groups are marked, and released before their checkpoints are asked for', async () => {
  const { calls, holds, make } = setUp();
  await make();
  expect([calls, holds]).toEqual([moment(), [506]]);
});

test('a group that is not ready gets another source before anything is held', async () => {
  const { calls, make } = setUp({ hooks: { 'prepare 1': onlyAtA(fail) } });
  await make();
  expect(calls.slice(0, 4)).toEqual(['mark 02 at a', 'mark 1 at b', 'release 02 at a', 'release 1 at b']);
});

test('a dead group holds up nobody, and fails the backup or makes it partial', async () => {
  const whole = setUp({ hooks: { 'prepare 2': fail } });
  await expect(whole.make()).rejects.toThrow('group 2 cannot be backed up');
  expect(whole.calls).toEqual([]);
  const { calls, make } = setUp({ partial: true, hooks: { 'prepare 2': fail } });
  expect((await make()).groups.map(({ problem }) => problem !== undefined)).toEqual([false, false, true]);
  expect(calls).toEqual(moment('01'));
});

test.each([
  ['a marker that is confirmed too late', 'mark 1', ({ sleep, holdMs }) => sleep(0.85 * holdMs), CANCELLED],
  ['a release after a replica has given up', 'release 1', failWith('TIMEOUT'), moment().slice(0, 2)],
])('%s doubles the hold', async (_, call, act, first) => {
  const { calls, holds, make } = setUp({ hooks: { [call]: firstTimes(1, act) } });
  await make();
  expect([calls, holds]).toEqual([
    [...first, ...moment()],
    [506, 1_012],
  ]);
});

test('a group that misses the longest hold fails the backup, or is left out of the moment', async () => {
  const hooks = { 'mark 1': failWith('TIMEOUT') };
  const whole = setUp({ hooks });
  await expect(whole.make()).rejects.toThrow(
    /^group 1 cannot be backed up: it did not reach .* within 4000 ms/,
  );
  expect(whole.holds).toEqual([506, 1_012, 2_024, 4_000]);
  const { calls, make } = setUp({ partial: true, hooks });
  await make();
  expect(calls.slice(8)).toEqual(moment('02'));
});

test('a backup that is aborted lets its groups go on', async () => {
  const abort = ({ controller }) => (controller.abort(new Error('enough')), failWith('ABORTED')());
  const { calls, make } = setUp({ hooks: { 'mark 2': abort } });
  await expect(make()).rejects.toThrow('enough');
  expect(calls).toEqual(CANCELLED);
});

test('a lost checkpoint is taken from another replica, and only then from a new moment', async () => {
  const { calls, make, done } = setUp();
  const cut = await make();
  calls.length = 0;
  const lost = new GaiosError('CHECKPOINT_NOT_FOUND');
  expect([await done(cut.replace(2, lost)), await done(cut.replace(2, lost))]).toEqual([false, true]);
  expect(calls).toEqual(['make 2 at b', ...moment()]);
});

test('a source that loses its checkpoint again and again is given up', async () => {
  const { calls, make } = setUp({ hooks: { 'make 1': failWith('CHECKPOINT_NOT_FOUND') } });
  await expect(make()).rejects.toThrow('group 1 cannot be backed up');
  expect(calls.filter((call) => call.startsWith('mark'))).toHaveLength(3);
});

test('if no replica has room, the next moment has temporary checkpoints', async () => {
  const { calls, make } = setUp({ hooks: { 'make 1': firstTimes(2, failWith('STORAGE_FULL')) } });
  await make();
  expect(calls.filter((call) => call.startsWith('mark'))).toEqual([
    'mark 012 at a',
    'mark 012 at a, temporary',
  ]);
  const full = setUp({ hooks: { 'make 1': failWith('STORAGE_FULL') } });
  await expect(full.make()).rejects.toMatchObject({ code: 'STORAGE_FULL' });
});

test.each([
  { isOld: true },
  { hooks: { 'prepare 1': () => Promise.reject(new GaiosError('NOT_DEPLOYED', 'Finish the upgrade')) } },
])('even a partial backup fails while a node is old: %j', async (options) => {
  const { calls, make } = setUp({ partial: true, ...options });
  await expect(make()).rejects.toMatchObject({
    code: 'NOT_DEPLOYED',
    message: expect.stringMatching(/Finish the upgrade/),
  });
  expect(calls).toEqual([]);
});

const LIVE = { gid: 1, life: 1, version: 1, state: 'live' };
const named = (groupIdx, state = 'live') => [{ groupIdx, life: 1, state }];

test('a group that is created while the others get ready joins the moment', async () => {
  const hooks = {};
  const { calls, make, create } = setUp({ entries: {}, hooks });
  hooks['prepare 2'] = () => create(3);
  await make();
  expect(calls).toEqual(moment('0123'));
});

test.each([
  ['live', [], true],
  ['coming', [3], true],
  ['coming', [], false],
])(
  'a %s group that was missed, with the used groups %j, needs a new moment: %s',
  async (state, used, isNeeded) => {
    const { calls, make, create, done } = setUp({ entries: {}, used });
    const cut = await make();
    create(3);
    calls.length = 0;
    expect([await done(cut.expect(named(3, state))), calls]).toEqual([
      isNeeded,
      isNeeded ? moment('0123') : [],
    ]);
  },
);

test('a group that refuses its marker because it is being destroyed needs no new moment', async () => {
  const entries = { 2: LIVE };
  const drain = () => ((entries[2] = { ...LIVE, state: 'draining' }), failWith('GROUP_DRAINING')());
  const { calls, make, done } = setUp({ entries, hooks: { 'mark 2': drain } });
  const cut = await make();
  entries[2] = { ...LIVE, state: 'destroyed' };
  expect(await done(cut.expect(named(2, 'going')))).toBe(false);
  expect(calls).toEqual(moment().slice(0, -1));
  expect(cut.destroyed).toEqual([{ groupIdx: 2, life: 1, instanceId: 9, nowMs: 90 }]);
});

test('a group that is destroyed after the moment, without a checkpoint, needs a new one', async () => {
  const entries = { 2: LIVE };
  const destroy = () => ((entries[2] = { ...LIVE, state: 'destroyed' }), failWith('UNKNOWN_GROUP')());
  const { calls, make, done } = setUp({ entries, hooks: { 'make 2': destroy } });
  const cut = await make();
  calls.length = 0;
  expect([await done(cut.expect(named(2))), calls, cut.destroyed]).toEqual([true, moment('01'), []]);
});

test.each(['live', 'draining'])(
  'a %s group that gives no checkpoint still fails the backup',
  async (state) => {
    const { make, done } = setUp({ entries: { 2: { ...LIVE, state } }, hooks: { 'make 2': fail } });
    const backUp = async () => {
      const cut = await make();
      for (let round = 0; round < 2; round++) await done(cut.expect(named(2, 'going')));
    };
    await expect(backUp()).rejects.toMatchObject({ code: 'UNAVAILABLE', facts: { groups: [2] } });
  },
);
