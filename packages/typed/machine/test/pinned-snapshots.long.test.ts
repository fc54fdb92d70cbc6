/** Snapshots and hashes that are taken while commands and views go on. */

import { CONTENTS } from '@gaios/sm-base';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import fc from 'fast-check';
import { StrictMachine, unchecked } from '../src/index.ts';
import { changeInPlace } from '../src/internal.ts';
import { processHeap } from '../../../schemas/src/heap-room.ts';
import { isPinned } from '../src/transaction/pin.ts';
import { byHand } from './classes/by-hand.ts';
import { handlers, runHandler, sampleState } from './random-handlers.ts';

const SIZE = 700;
const range = (length) => Array.from({ length }, (_, index) => index);

/** Each part is longer than a step, so commands meet it before, while and after it is read. */
const largeState = () => {
  const items = range(SIZE).map((id) => ({ id }));
  return {
    list: [...items],
    map: new Map(items.map((item) => [item.id, item.id % 2 === 0 ? item : item.id])),
    set: new Set(range(2 * SIZE)),
    object: Object.fromEntries(range(2 * SIZE).map((id) => [`k${id}`, id])),
    bytes: Buffer.alloc(140_000),
    numbers: range(4 * SIZE).map((id) => 1_000 + id),
    small: { state: sampleState() },
  };
};

const EDITS = [
  ({ list }, n) => list.splice(n % SIZE, 2, { id: n }),
  ({ list }, n) => list.unshift(list.at(-n % 50)),
  ({ list }, n) => list.at(-n % 500).id++,
  ({ map, list }, n) => [map.delete(n % SIZE), map.set(n % SIZE, list[0])],
  ({ map }, n) => (n % 5 === 0 ? map.clear() : map.set(n % SIZE, n)),
  ({ set }, n) => [set.delete(n % (2 * SIZE)), set.add(n % (2 * SIZE))],
  ({ object }, n) => [delete object[`k${n % (2 * SIZE)}`], (object[`k${n % (2 * SIZE)}`] = -n)],
  ({ object }, n) => (object[n] = n),
  ({ bytes }, n) => bytes.fill(n),
  (state, _, machine) => (machine.state = { ...state }),
];

class Subject extends StrictMachine {
  static smId = 1;
  state = largeState();
  run = this.command(unchecked(), ({ edits, handler }, at) => {
    for (const [edit, n] of edits) {
      EDITS[edit](this.state, n, this);
      this.emit(n);
      this.alarm.set(`${n % 3}`, at.nowMs + 1 + n, n);
      this.mail.add(n);
      this.setLimits({ eventsMax: 1 + (n % 4) });
    }
    runHandler(this.state.small, handler);
  });
  rotate = this.command(() => {
    changeInPlace(this, () => true);
    this.state.numbers.push(this.state.numbers.shift());
  });
  grow = this.command(() => void (this.state.numbers = range(50_000)));
  alarm = this.timer(() => {});
  mail = this.effect();
}

const begun = () => {
  const subject = byHand(new Subject());
  subject.upgrade(2);
  return subject;
};

/** Pauses after each step, and then runs `between` unless the group is held. */
const slicesWith = (between) => {
  let step = 0;
  const slices = {
    holds: 0,
    isHeld: false,
    pause: () => Promise.resolve().then(() => void (slices.isHeld || between(step++))),
    hold: () => {
      slices.holds++;
      slices.isHeld = true;
      return () => (slices.isHeld = false);
    },
  };
  return slices;
};

const snapshotOf = async (machine, slices?) => {
  const pieces = [];
  for await (const piece of machine.beginSnapshot(0, slices).bytes) pieces.push(piece);
  return Buffer.concat(pieces).toString('base64');
};

const hashOf = (machine, slices?) => machine[CONTENTS]().inBackground(slices);

const nat = (max) => fc.noBias(fc.nat(max));
const calls = fc.array(
  fc.record({
    step: nat(30),
    edits: fc.array(fc.tuple(nat(EDITS.length - 1), nat(9999)), { maxLength: 4 }),
    handler: handlers,
  }),
  { minLength: 3, maxLength: 8 },
);

afterEach(() => void jest.restoreAllMocks());

test('a snapshot and a hash during random commands equal those of a copy at rest', async () => {
  await fc.assert(
    fc.asyncProperty(calls, async ([first, ...rest]) => {
      const [busy, resting] = [begun(), begun()];
      for (const each of [busy, resting]) each.call('run', first);
      const ran = [];
      const slices = slicesWith((step) => {
        for (const call of rest) if (call.step === step) ran.push([call, busy.call('run', call)]);
      });
      const taken = await Promise.all([snapshotOf(busy.machine, slices), hashOf(busy.machine, slices)]);
      expect(taken).toEqual([await snapshotOf(resting.machine), hashOf(resting.machine)]);
      expect([ran.length, slices.holds, isPinned(busy.machine.state)]).toEqual([rest.length, 0, false]);
      for (const [call, reply] of ran) expect(resting.call('run', call)).toEqual(reply);
      expect(busy.machine.stateHash()).toEqual(resting.machine.stateHash());
    }),
    { numRuns: Number(process.env.RUNS ?? 25) },
  );
}, 200_000);

test('a handler that would change the state in place uses drafts during a snapshot', async () => {
  const { machine, call } = begun();
  const expected = await snapshotOf(machine);
  expect(
    await snapshotOf(
      machine,
      slicesWith(() => call('rotate')),
    ),
  ).toBe(expected);
  expect(machine.state.numbers[0]).toBeGreaterThan(1_010);
});

test('a snapshot that is aborted unread keeps nothing', () => {
  const { machine } = begun();
  const snapshot = machine.beginSnapshot(
    0,
    slicesWith(() => {}),
  );
  expect(isPinned(machine.state)).toBe(true);
  snapshot.abort();
  expect(isPinned(machine.state)).toBe(false);
});

test('after three aborted snapshots in a row, the group waits for one', async () => {
  const { machine } = begun();
  const slices = slicesWith(() => {});
  const holds = [];
  for (const aborts of [2, 2, 3, 0]) {
    for (const _ of range(aborts)) machine.beginSnapshot(0, slices).abort();
    await snapshotOf(machine, slices);
    holds.push(slices.holds);
  }
  expect(holds).toEqual([0, 0, 1, 1]);
});

test.each([
  ['numbers', () => range(3_000).map((id) => 1_000 + id)],
  ['references', (shared) => range(3_000).map((id) => shared[id < 1_500 ? 0 : 1])],
])('a view that reorders %s fails one snapshot, and the group waits for later ones', async (_, listOf) => {
  const { machine } = begun();
  const shared = [{}, {}];
  const list = listOf(shared);
  machine.state = { shared, list };
  // oxlint-disable-next-line unicorn/no-array-reverse -- the mistake under test
  const view = (step) => step === 0 && list.reverse();
  await expect(snapshotOf(machine, slicesWith(view))).rejects.toThrow('it changed while it was read');
  const expected = await snapshotOf(machine);
  expect(await snapshotOf(machine, slicesWith(view))).toBe(expected);
});

describe('in a small heap', () => {
  const grown = async (limitBytes) => {
    jest.spyOn(processHeap, 'limitBytes').mockReturnValue(limitBytes);
    const { machine, call } = begun();
    call('grow');
    return { machine, expected: await snapshotOf(machine), slices: slicesWith(() => call('rotate')) };
  };

  test('the group waits once the copies take too much', async () => {
    const { machine, expected, slices } = await grown(1e6);
    expect(await snapshotOf(machine, slices)).toBe(expected);
    expect([slices.holds, slices.isHeld]).toEqual([1, false]);
  });

  test('a copy that does not fit fails the snapshot but not the command, and the next snapshot needs none', async () => {
    const { machine, slices } = await grown(1e7);
    const { reserve } = processHeap;
    jest.spyOn(processHeap, 'reserve').mockImplementation((bytes) => reserve(bytes * 1e6));
    await expect(snapshotOf(machine, slices)).rejects.toMatchObject({ code: 'CHECKPOINT_TOO_LARGE' });
    expect(machine.state.numbers[0]).toBe(1);
    expect(await snapshotOf(machine, slices)).toBe(await snapshotOf(machine));
    expect(slices.holds).toBe(1);
  });
});
