import { expect, test } from '@jest/globals';
import { CLIENTS_MAX } from '@gaios/core';
import { SeededRandom } from '../../../testkit/src/ports/seeded-random.ts';
import { withoutResults } from './records.ts';
import { RequestTable } from './request-table.ts';
import { TICK_MS } from './silent-clients.ts';

const RESULT = Uint8Array.of(1, 2, 3);

/** A table, with the place of the log that it has reached. */
class Log {
  instanceId = 0;
  nowMs = 1_700_000_000_000;
  clusterVersion = 2;
  others = 0;

  constructor(readonly table = new RequestTable()) {}

  record(clientId: string, number = 1, result: Uint8Array | undefined = RESULT) {
    const kept = { number, smId: 99_999_999, instanceId: ++this.instanceId, batchIndex: 300, result };
    this.table.record(clientId, kept, this);
    return kept;
  }

  /** New clients call. By default, all earlier ones fall silent. */
  crowd(count = CLIENTS_MAX, result = RESULT): void {
    for (let left = count; left > 0; left--) this.record(`other ${this.others++}`, 1, result);
  }

  tick(count: number, gapMs = TICK_MS): void {
    for (let left = count; left > 0; left--) this.table.tick((this.nowMs += gapMs));
  }

  find(clientId: string, number = 1) {
    return this.table.find({ clientId, number });
  }

  copy(silentMax?: number): Log {
    const table = new RequestTable(silentMax);
    table.restore(this.table.recent.state(), this.table.silentState());
    return Object.assign(new Log(), this, { table });
  }
}

test('a silent client keeps its results, also when it calls again', () => {
  const log = new Log();
  const ids = ['a', 'ü'.repeat(32), '😀', 'other'];
  const kept = ids.map((id) => log.record(id, Number.MAX_SAFE_INTEGER - 1));
  log.crowd();
  expect(ids.map((id) => log.find(id, Number.MAX_SAFE_INTEGER - 1))).toEqual(kept);
  expect([log.find('a', 1), log.find('b'), log.table.mayHaveForgotten({ clientId: 'a', number: 1 })]).toEqual(
    [undefined, undefined, false],
  );
  const earlier = log.record('a', 1);
  for (let round = 0; round < 2; round++, log.crowd())
    expect([log.find('a', 1), log.find('a', Number.MAX_SAFE_INTEGER - 1)]).toEqual([earlier, kept[0]]);
});

test('under cluster version 1, a client that drops out is forgotten', () => {
  const log = Object.assign(new Log(), { clusterVersion: 1 });
  log.record('a');
  log.crowd();
  expect([log.find('a'), log.table.silentState()]).toEqual([undefined, undefined]);
});

test('the requests before the last eight of a silent client are expired', () => {
  const log = new Log();
  for (let number = 2; number <= 40; number += 2) log.record('a', number);
  log.crowd();
  const found = [2, 23, 24, 25, 26].map((number) => log.find('a', number));
  expect(found).toEqual([
    'expired',
    'expired',
    'expired',
    undefined,
    expect.objectContaining({ number: 26 }),
  ]);
});

test('large results are lost before small ones, and their requests stay known', () => {
  const log = new Log();
  const large = new Uint8Array(100_000);
  log.crowd(500, large);
  log.record('small');
  log.crowd();
  const results = ['other 0', 'other 499', 'small'].map((id) => log.find(id));
  expect(results).toMatchObject([{ number: 1 }, { number: 1, result: undefined }, { result: RESULT }]);
  expect((results[0] as { result: Uint8Array }).result.length).toBe(large.length);
});

test.each([
  ['right', TICK_MS, 61],
  ['a day ahead at each tick', 86_400_000, 61],
  ['at half of the speed of the ticks', TICK_MS / 2, 122],
])('with an agreed time that is %s, a silent client stays for an hour', (_, gapMs, ticks) => {
  const log = new Log();
  log.record('a');
  log.crowd();
  log.tick(ticks - 1, gapMs);
  expect(log.copy().find('a')).toMatchObject({ number: 1 });
  log.tick(1, gapMs);
  expect([log.find('a'), log.table.hasSilentClients]).toEqual([undefined, false]);
  expect(log.find('other 0')).toMatchObject({ number: 1 });
});

test('a full table refuses only new clients, until the hour of the first ones is over', () => {
  const log = new Log(new RequestTable(100));
  const refused = () =>
    ['new', 'other 0', 'other 99', 'other 500'].filter((id) =>
      log.table.refuses({ clientId: id, number: 2 }),
    );
  log.crowd(CLIENTS_MAX + 50);
  log.tick(30);
  log.crowd(49);
  expect(refused()).toEqual([]);
  log.crowd(1);
  expect(refused()).toEqual(['new']);
  log.record('other 99', 2);
  log.tick(30);
  expect(refused()).toEqual(['new']);
  log.tick(1);
  expect([refused(), log.find('other 49'), log.find('other 50')]).toMatchObject([
    [],
    undefined,
    { number: 1 },
  ]);
});

test('a purge erases results, and no request', () => {
  const log = new Log();
  const [first, flag] = [
    log.record('a', 1, new Uint8Array(200).fill(77)),
    log.record('a', 2, Uint8Array.of(3)),
  ];
  log.crowd(500);
  const later = log.record('a', 3);
  log.crowd();
  log.table.eraseSilent(later.instanceId - 1);
  for (const each of [log, log.copy()]) {
    expect([1, 2, 3].map((number) => each.find('a', number))).toEqual([
      { ...first, result: undefined },
      flag,
      later,
    ]);
    expect(each.find('other 499')).toMatchObject({ number: 1, result: undefined });
  }
  expect(Buffer.concat(log.table.silentState().buckets).includes(Buffer.alloc(8, 77))).toBe(false);
});

test('a large table is erased in steps, and shows no erased result between them', () => {
  const logs = [new Log(), new Log()];
  for (const log of logs) {
    log.crowd(2 * CLIENTS_MAX, new Uint8Array(1_000).fill(77));
    log.table.eraseSilent(Infinity);
  }
  const [stepped, asked] = logs;
  let steps = 0;
  while (stepped.table.eraseMore()) steps++;
  expect(steps).toBeGreaterThan(2);
  for (let other = 0; other < 100; other++)
    expect(asked.find(`other ${other}`)).toMatchObject({ number: 1, result: undefined });
  expect(asked.table.eraseMore()).toBe(true);
  const [one, other] = logs.map(({ table }) => Buffer.concat(table.silentState().buckets));
  expect([one.equals(other), one.includes(Buffer.alloc(8, 77))]).toEqual([true, false]);
});

const bytesOf = (buckets: readonly Uint8Array[]) => Buffer.concat(buckets).toString('base64');

test('a state stays as it is while the table changes', () => {
  const log = new Log();
  log.crowd(3 * CLIENTS_MAX);
  const { buckets } = log.table.silentState();
  const before = bytesOf(buckets);
  for (let other = 0; other < 3000; other += 3) log.record(`other ${other}`, 2);
  log.tick(61);
  log.crowd();
  log.table.eraseSilent(Infinity);
  expect(bytesOf(buckets) === before).toBe(true);
});

test('replicas that have lost other results, or have loaded a checkpoint, are equal otherwise', () => {
  let logs = [new Log(), new Log()];
  for (let round = 0; round < 3; round++) {
    for (const [index, log] of logs.entries()) {
      log.crowd(6000, new Uint8Array(index === 0 ? 0 : 200));
      log.record(`other ${round}`, 2);
      log.tick(20);
    }
    logs = [logs[0], logs[1].copy()];
  }
  const [one, other] = logs.map(({ table }) => bytesOf(table.silentState().buckets.map(withoutResults)));
  expect([one.length > 100_000, one === other]).toEqual([true, true]);
});

test('buckets that are cut or missing are refused', () => {
  const log = new Log();
  log.crowd(CLIENTS_MAX + 1);
  const state = log.table.silentState();
  for (const buckets of [state.buckets.map((each) => each.subarray(0, -1)), state.buckets.slice(1)])
    expect(() => new RequestTable().restore([], { ...state, buckets })).toThrow(
      'request ids in this checkpoint',
    );
});

test('a batch takes only requests that would be executed one by one', () => {
  const first = new Log(new RequestTable(6));
  // The oldest clients have gaps that expire once they are silent.
  for (let client = 0; client < 8; client++)
    for (let number = 2; number <= 24; number += 2) first.record(`old ${client}`, number);
  first.crowd(CLIENTS_MAX - 8);
  const random = new SeededRandom(1);
  const lengths = new Set<number>();
  for (let round = 0; round < 60; round++) {
    const log = first.copy(6);
    log.crowd(random.below(7));
    const isNew = log.table.newInTurn();
    const isExecuted = (request) => log.table.find(request) === undefined && !log.table.refuses(request);
    const batch = [];
    for (;;) {
      const request = random.chance(0.6)
        ? { clientId: `new ${batch.length}`, number: 1 }
        : { clientId: `old ${random.below(8)}`, number: random.pick([1, 25, 26]) };
      if ((batch.length === 0 && !isExecuted(request)) || !isNew(request)) break;
      batch.push(request);
    }
    lengths.add(batch.length);
    for (const request of batch) {
      expect([round, request, isExecuted(request)]).toEqual([round, request, true]);
      log.record(request.clientId, request.number);
    }
  }
  expect(Math.max(...lengths)).toBeGreaterThan(4);
});
