/** One replica without a cluster, which executes entries as a node would. No disk or network hides what they cost. */

import { randomInt } from 'node:crypto';
import { encodeValue } from '@gaios/codec';
import { encodeEntry, nonceOf, replicaOf, type Entry, type UpgradeEntry } from '@gaios/machine';
import { contentsOf } from '@gaios/sm-base';
import type { Figures } from '../harness/comparisons.ts';
import { serveChild } from '../harness/serve-child.ts';
import { median } from '../harness/statistics.ts';
import { Counter } from './counter.ts';

export type Stock = 'timers' | 'sessions' | 'events';

/** Entries are encoded in batches of this size, while the clock is stopped. */
const BATCH = 1_000;
/** With these, the state is just small enough to be hashed in each round of the comparison. */
const SMALL_OBJECTS = 12_000;
const HASHES = 9;
const VALUE = new Uint8Array(100);
const random = { nextInteger: (): number => randomInt(2 ** 32) };

const counter = new Counter();
let instanceId = 0;

const execute = (value: Uint8Array): unknown =>
  counter.execute(value, {
    groupIdx: 0,
    instanceId: ++instanceId,
    batchIndex: 0,
    nowMs: Date.now(),
  });

const { rules, commands: names, version } = replicaOf(counter)!.definition;
const first = rules.prepareUpgrade?.({ groupIdx: 0, nowMs: Date.now() }, 0, names) as UpgradeEntry;
execute(encodeEntry({ ...first, version: 0 }, random));

interface Session {
  readonly id: string;
  number: number;
}

const open = (): Session => {
  const entry = encodeEntry({ kind: 'open', version }, random);
  execute(entry);
  return { id: nonceOf(entry), number: 0 };
};

const command = (session: Session, name: string, argument?: unknown): Uint8Array => {
  const number = ++session.number;
  const place = { session: session.id, number, floor: number };
  const one = { kind: 'command', name, argument: encodeValue(argument), ...place } as const;
  const entry: Entry = { kind: 'commands', commands: [one], version };
  return encodeEntry(entry, random);
};

/** Each fills the machine, and returns what makes the next command. That command leaves the stock as large as it was. */
const stocks: Record<Stock, (count: number) => () => Uint8Array> = {
  timers: (count) => {
    const session = open();
    execute(command(session, 'arm', { from: 0, count }));
    return () => command(session, 'arm', { from: randomInt(count), count: 1 });
  },
  sessions: (count) => {
    const oldest = open();
    execute(command(oldest, 'limit', { sessionsMax: count }));
    const sessions = [oldest, ...Array.from({ length: count - 1 }, open)];
    return () => command(sessions[randomInt(count)]!, 'add', VALUE);
  },
  events: (count) => {
    const session = open();
    execute(command(session, 'limit', { eventsMax: count }));
    for (let at = 0; at < count; at++) execute(command(session, 'announce'));
    return () => command(session, 'announce');
  },
};

let next: () => Uint8Array;

serveChild({
  fill: ({ stock, count }: { stock: Stock; count: number }): void => {
    next = stocks[stock](count);
  },
  /** How long a round takes to hash the largest state that it hashes at all, ms. */
  hash: (): number => {
    const objects = new Map<number, object>();
    for (let id = 0; id < SMALL_OBJECTS; id++) objects.set(id, { id, name: `job ${id}`, isDone: false });
    Object.assign(counter.state, { objects });
    const times = Array.from({ length: HASHES }, () => {
      const startMs = performance.now();
      Array.from(contentsOf(counter, 0)?.present() ?? []);
      return performance.now() - startMs;
    });
    return median(times);
  },
  turn: (measureMs: number): Figures => {
    const before = counter.state.count;
    let [commands, elapsedMs] = [0, 0];
    for (const endMs = performance.now() + measureMs; performance.now() < endMs; commands += BATCH) {
      const entries = Array.from({ length: BATCH }, next);
      const startMs = performance.now();
      for (const entry of entries) execute(entry);
      elapsedMs += performance.now() - startMs;
    }
    // A refused command would be cheaper.
    const executed = counter.state.count - before;
    if (executed !== commands) throw new Error(`only ${executed} of ${commands} commands were executed`);
    const unknown = { p50Ms: Number.NaN, p99Ms: Number.NaN };
    return { ...unknown, rate: (commands * 1000) / elapsedMs, cpuMsPerOp: elapsedMs / commands };
  },
});
