import { GaiosError } from '@gaios/sm-base';
import { VirtualClock } from '@gaios/testkit';
import { expect, test } from '@jest/globals';
import { Cut } from './cut.ts';

/** Two nodes that run the groups 0 to 3. `hooks` run within the calls of that name. */
const setUp = ({ withMessages = [1, 2], partial = false, hooks = {}, entries } = {}) => {
  const clock = new VirtualClock();
  const calls = [];
  const marks = [0, 0, 0, 0];
  const controller = new AbortController();
  let instanceId = 0;
  const call = async (name, text) => {
    calls.push(text);
    await hooks[text]?.({
      name,
      marks,
      controller,
      sleep: (ms) => new Promise((end) => clock.setTimer(ms, end)),
    });
  };
  const sources = ['a', 'b'].map((name) => ({
    name,
    groups: marks.map((_, groupIdx) => ({
      groupIdx,
      gid: 1,
      state: 'running',
      hasMessages: withMessages.includes(groupIdx),
    })),
    pause: async (groupIdx, { forMs }) => {
      await call(name, `${forMs > 0 ? 'pause' : 'end'} ${groupIdx}`);
      return `1/${marks[groupIdx]}`;
    },
    checkpoint: async (groupIdx) => {
      await call(name, `make ${groupIdx}`);
      return { id: `${`${++instanceId}`.padStart(15, '0')}-${'0'.repeat(16)}`, instanceId };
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
    clock,
    /** Creates a group with messages, which has taken so many deliveries. */
    create: (groupIdx, deliveries) => {
      marks[groupIdx] = deliveries;
      entries[groupIdx] = LIVE;
      for (const { groups } of sources)
        groups.push({ groupIdx, gid: 1, state: 'running', hasMessages: true });
    },
    done,
    make: () => done(Cut.make({ sources, running, partial, clock, signal: controller.signal })),
  };
};

const ROUND = ['pause 1', 'pause 2', 'make 1', 'make 2', 'make 0', 'end 1', 'end 2'];
const fail = () => Promise.reject(new GaiosError('UNAVAILABLE'));

test('without messages, nothing is paused', async () => {
  const { calls, make } = setUp({ withMessages: [] });
  await make();
  expect(calls).toEqual(['make 0', 'make 1', 'make 2', 'make 3']);
});

test('the groups with messages get their checkpoints at once, within a pause that is prolonged', async () => {
  const slowly = ({ sleep }) => sleep(10_000);
  const { calls, make, clock } = setUp({ hooks: { 'make 1': slowly, 'make 2': slowly } });
  await make();
  expect(calls).toEqual(['make 3', ...ROUND.toSpliced(4, 0, 'pause 1', 'pause 2')]);
  expect(clock.nextMs()).toBeUndefined();
});

test('the cut begins again if a group has taken a message, but not for ever', async () => {
  const once = setUp({ hooks: { 'make 0': ({ marks }) => (marks[2] = 1) } });
  await once.make();
  expect(once.calls).toEqual(['make 3', ...ROUND, ...ROUND]);
  const always = setUp({ partial: true, hooks: { 'make 0': ({ marks }) => marks[2]++ } });
  await expect(always.make()).rejects.toThrow(
    /attempted 5 times.*In group 2, .*ended before all checkpoints/,
  );
});

test('a node that has missed the answer to a pause is asked again', async () => {
  const asked = [];
  const loseOnce = ({ name }) => asked.push(name) === 1 && Promise.reject(new GaiosError('RESULT_LOST'));
  await setUp({ hooks: { 'pause 1': loseOnce } }).make();
  expect(asked).toEqual(['a', 'a']);
});

test('a pause whose end no node confirms does not count', async () => {
  await expect(setUp({ hooks: { 'end 1': fail } }).make()).rejects.toThrow(
    /In group 1, .*ended before all checkpoints/,
  );
  const { calls, make } = setUp({ hooks: { 'end 1': ({ name }) => name === 'a' && fail() } });
  await make();
  expect(calls).toEqual(['make 3', ...ROUND, 'end 1']);
});

test('a checkpoint from the pause is replaced only together with the others', async () => {
  const { calls, make, done } = setUp();
  const cut = await make();
  calls.length = 0;
  const damaged = new GaiosError('CHECKPOINT_DAMAGED');
  expect([await done(cut.replace(3, damaged)), await done(cut.replace(2, damaged))]).toEqual([false, true]);
  expect(calls).toEqual(['make 3', ...ROUND]);
  expect(cut.groups.map(({ chosen }) => chosen.source.name)).toEqual(['a', 'a', 'b', 'b']);
});

test('a group that cannot be paused fails the backup, or makes it partial', async () => {
  const whole = setUp({ hooks: { 'pause 2': fail } });
  await expect(whole.make()).rejects.toThrow('group 2 cannot be backed up');
  expect(whole.calls).toContain('end 1');
  const { groups } = await setUp({ partial: true, hooks: { 'pause 2': fail } }).make();
  expect(groups.map(({ chosen }) => chosen !== undefined)).toEqual([true, true, false, true]);
});

test('a group that makes no checkpoint is not left paused', async () => {
  const { calls, make } = setUp({ hooks: { 'make 2': fail } });
  await expect(make()).rejects.toThrow('group 2 cannot be backed up');
  expect(calls.slice(-2)).toEqual(['end 1', 'end 2']);
});

test('a backup that is aborted ends its pause', async () => {
  const { calls, make } = setUp({
    hooks: { 'make 2': ({ controller }) => controller.abort(new Error('enough')) },
  });
  await expect(make()).rejects.toThrow('enough');
  expect(calls.slice(-2)).toEqual(['end 1', 'end 2']);
});

const LIVE = { gid: 1, life: 1, version: 1, state: 'live' };
const named = (...groupIdxs) => groupIdxs.map((groupIdx) => ({ groupIdx, life: 1 }));

test('a destroyed group needs a new cut only if it had messages', async () => {
  const entries = {};
  const { calls, make, done } = setUp({ entries });
  const cut = await make();
  Object.assign(entries, { 2: { ...LIVE, state: 'destroyed' }, 3: { ...LIVE, life: 2, gid: 2 } });
  calls.length = 0;
  cut.forget(3);
  expect([await done(cut.expect(named(3))), calls]).toEqual([false, []]);
  expect(cut.destroyed).toEqual([{ groupIdx: 3, life: 1, instanceId: 9, nowMs: 90 }]);
  cut.forget(2);
  expect(await done(cut.expect(named(2, 3)))).toBe(true);
  expect([calls, cut.destroyed]).toEqual([['pause 1', 'make 1', 'make 0', 'end 1'], []]);
});

test('a group that is destroyed within the pause needs no new cut', async () => {
  const entries = { 2: LIVE };
  const drain = () => void (entries[2] = { ...LIVE, state: 'draining' });
  const { calls, make, done } = setUp({ entries, hooks: { 'make 0': drain, 'end 2': fail } });
  const cut = await make();
  entries[2] = { ...LIVE, state: 'destroyed' };
  expect(await done(cut.expect(named(2)))).toBe(false);
  expect(calls.filter((call) => call === 'make 0')).toHaveLength(1);
  expect(cut.destroyed).toMatchObject([{ groupIdx: 2, life: 1 }]);
});

test.each([
  [0, ['make 4']],
  [1, ['make 4', 'make 1', 'make 2']],
])('a group that is created within the pause joins it, after %i deliveries', async (deliveries, made) => {
  const hooks = {};
  const { calls, make, create } = setUp({ entries: {}, hooks });
  hooks['make 2'] = () => {
    hooks['make 2'] = undefined;
    create(4, deliveries);
  };
  await make();
  expect(calls).toEqual(['make 3', ...ROUND.toSpliced(4, 0, 'pause 4', ...made), 'end 4']);
});

test('a group that was missed gets a checkpoint, within a new pause if it has messages', async () => {
  const { calls, make, done } = setUp({ entries: { 2: LIVE, 3: LIVE } });
  const cut = await make();
  calls.length = 0;
  for (const groupIdx of [2, 3]) cut.forget(groupIdx);
  expect(await done(cut.expect(named(2, 3)))).toBe(true);
  expect(calls).toEqual(['make 3', ...ROUND]);
});

test.each(['live', 'draining'])(
  'a %s group that gives no checkpoint still fails the backup',
  async (state) => {
    const { make, done } = setUp({ entries: { 3: { ...LIVE, state } }, hooks: { 'make 3': fail } });
    const backUp = async () => {
      const cut = await make();
      for (let round = 0; round < 2; round++) await done(cut.expect(named(3)));
    };
    await expect(backUp()).rejects.toMatchObject({ code: 'UNAVAILABLE', facts: { groups: [3] } });
  },
);
