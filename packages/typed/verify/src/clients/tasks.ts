/** What a client does with the recipes. Each task records what it sees, and ends within a bounded time. */

import { CallError } from '@gaios/client';
import { parseCursor } from '@gaios/handles/internal';
import {
  LockMachine,
  Locks,
  MapMachine,
  Queue,
  QueueMachine,
  ReplicatedMap,
  type Caller,
} from '@gaios/recipes';
import type { SeededRandom } from '@gaios/testkit';
import { violated } from '@gaios/testkit-base/internal';
import { attachmentOf, type Attachment } from '@gaios/verify/harness/attachments';
import { checkAttachment } from '../harness/attachment-checker.ts';
import { checkAlone } from './checkers.ts';
import type { CommandSeen, IncarnationSeen, MapCallSeen, Seen, WatchSeen } from './seen.ts';

export interface Task {
  readonly client: Caller;
  /** The same client, whose tickets are not noted as its own. */
  readonly intruder: Caller;
  readonly incarnation: IncarnationSeen;
  readonly where: { readonly groupIdx: number };
  readonly seen: Seen;
  readonly random: SeededRandom;
  readonly ratesAreRight: boolean;
  /** How long to wait for a lock or a job, if that must outlast an outage. */
  readonly waitMs: number | undefined;
  /** Otherwise the agreed time may stand for long, and delayed jobs with it. */
  readonly wallsAreRight: boolean;
  /** The earliest of the nodes' wall clocks. */
  readonly wallMs: () => number;
  /** Rises with each call, in all clients. Serves as ids, and as the time line of histories. */
  readonly next: () => number;
  readonly count: (what: string) => void;
}

const KEYS = ['key/a', 'key/b', 'key/c'];
const COUNTERS = ['count/a', 'count/b'];

const mapOf = ({ client, where }: Task): ReplicatedMap<number> => new ReplicatedMap(client, where);
const queueOf = ({ client, where }: Task): Queue<number | Attachment> => new Queue(client, 'jobs', where);
const timeoutOf = ({ random }: Task): number => random.pick([3, 100, 1_000, 5_000, 5_000]);

const sleep = ({ client }: Task, ms: number): Promise<void> =>
  new Promise((resolve) => void client.timing.clock.setTimer(ms, resolve));

const abortedAfter = ({ client }: Task, ms: number): AbortSignal => {
  const controller = new AbortController();
  client.timing.clock.setTimer(ms, () => controller.abort());
  return controller.signal;
};

const command = async <T>(
  task: Task,
  id: number,
  call: (options: { timeoutMs: number; signal: AbortSignal | undefined }) => Promise<T>,
): Promise<T> => {
  const { seen, random, count } = task;
  const record: CommandSeen = { id };
  seen.commands.push(record);
  const signal = random.chance(0.1) ? abortedAfter(task, random.between(0, 10)) : undefined;
  try {
    const result = await call({ timeoutMs: timeoutOf(task), signal });
    record.end = { result };
    count('acknowledged');
    return result;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    record.end = { outcome: error.outcome };
    count(error.outcome);
    if (error.retryable && error.outcome !== 'not-executed')
      violated('commands', `command ${id} may have run, and is called retryable`);
    throw error;
  }
};

export const set = async (task: Task): Promise<void> => {
  const { seen, random, next } = task;
  const [key, id] = [random.pick(KEYS), next()];
  const ifVersion = random.chance(0.4) ? (seen.versions.get(key) ?? 0) : undefined;
  const call: MapCallSeen = {
    key,
    operation: { kind: 'set', id, ifVersion },
    calledAt: id,
    returnedAt: Infinity,
  };
  seen.mapCalls.push(call);
  const version = await command(task, id, (options) =>
    ifVersion === undefined
      ? mapOf(task).set(key, id, options)
      : mapOf(task).compareAndSet(key, ifVersion, id, options),
  );
  call.returnedAt = next();
  if (version !== undefined) seen.versions.set(key, version);
};

/** On a key of its own, since an expiry is no call of a history. */
const setForAWhile = (task: Task): Promise<unknown> => {
  const [id, ttlMs] = [task.next(), task.random.pick([undefined, 50, 1_000])];
  return command(task, id, (options) => mapOf(task).set('passing', id, { ...options, ttlMs }));
};

const expiryOf = ({ random, wallMs }: Task): { ttlMs: number } | { expiresAt: number } => {
  const ms = random.pick([50, 300, 1_500]);
  return random.chance(0.3) ? { ttlMs: ms } : { expiresAt: wallMs() + ms };
};

const increment = (task: Task): Promise<unknown> => {
  const [key, by] = [task.random.pick(COUNTERS), task.next()];
  return command(task, by, async (options) => {
    const { count, ...rest } = await mapOf(task).increment(key, { by, ...expiryOf(task), ...options });
    task.seen.counters.push({ key, value: count, ...rest });
    task.count('incremented');
    return count;
  });
};

/** Gives a counter an expiry, and reads it the moment its date has come. */
const renew = async (task: Task): Promise<void> => {
  const { seen, random, wallMs, count } = task;
  const [map, key, id] = [mapOf(task), random.pick(COUNTERS), task.next()];
  const terms = { keepExpiry: random.chance(0.5), expiresAt: wallMs() + 100 };
  if (random.chance(0.5)) await command(task, id, (options) => map.set(key, id, { ...terms, ...options }));
  else if (await map.setExpiry(key, expiryOf(task))) count('renewed');
  const { expiresAt = 0 } = (await map.getExpiry(key)) ?? {};
  await sleep(task, Math.min(1_500, Math.max(0, expiresAt - wallMs())));
  const calledMs = wallMs();
  const entry = await map.get(key);
  if (entry !== undefined) seen.counters.push(entry);
  if (task.wallsAreRight && (entry?.expiresAt ?? Infinity) <= calledMs)
    violated('map', `a read returns the key ${key} after its date`);
};

/** The key must exist at the end if the client lives, however long it was cut off. */
const setEphemeral = async (task: Task): Promise<void> => {
  const { incarnation, random, count } = task;
  const key = `own/${incarnation.name}`;
  await mapOf(task).set(key, 0, { ephemeral: true, ttlMs: random.pick([500, 2_000]) });
  incarnation.key = key;
  count('ephemeral');
};

/** Two keys that change only together. Each change gives them the next attachment. */
const setPair = async (task: Task): Promise<void> => {
  const map = new ReplicatedMap<Attachment>(task.client, task.where);
  const { entries } = await map.range('pair/');
  for (const { key, value } of entries) checkAttachment(`the key ${key}`, value);
  const [a, b] = entries;
  if (a?.value.number !== b?.value.number)
    violated('map', `a transaction shows in part: ${a?.value.number} and ${b?.value.number}`);
  const value = attachmentOf((a?.value.number ?? 0) + 1);
  const versions = await map.transaction({
    conditions: [{ key: 'pair/b', version: b?.version ?? 0 }],
    changes: ['pair/a', 'pair/b'].map((key) => ({ type: 'set', key, value })),
  });
  task.count(versions === undefined ? 'conflict' : 'transaction');
};

const remove = async (task: Task): Promise<void> => {
  const { seen, random, next } = task;
  const key = random.pick(KEYS);
  const call: MapCallSeen = {
    key,
    operation: { kind: 'delete', existed: undefined },
    calledAt: next(),
    returnedAt: Infinity,
  };
  seen.mapCalls.push(call);
  call.operation = { kind: 'delete', existed: await mapOf(task).delete(key) };
  call.returnedAt = next();
};

const get = async (task: Task): Promise<void> => {
  const { seen, random, next, count } = task;
  const [key, calledAt] = [random.pick(KEYS), next()];
  const entry = await mapOf(task).get(key, { timeoutMs: timeoutOf(task) });
  seen.mapCalls.push({ key, operation: { kind: 'get', entry }, calledAt, returnedAt: next() });
  seen.versions.set(key, entry?.version ?? 0);
  count('read');
};

/** Returns its cursor. */
const range = async (task: Task): Promise<string> => {
  const calledAt = task.next();
  const { entries, cursor } = await mapOf(task).range('key/');
  const returnedAt = task.next();
  for (const key of KEYS) {
    const entry = entries.find((each) => each.key === key);
    task.seen.mapCalls.push({ key, operation: { kind: 'get', entry }, calledAt, returnedAt });
  }
  return cursor;
};

/** From the cursor of a range, or from where any watcher has stopped. */
const watch = async (task: Task): Promise<void> => {
  const { seen, random, count } = task;
  const after = (random.chance(0.5) ? seen.cursor : undefined) ?? (await range(task));
  const record: WatchSeen = {
    prefix: random.pick(['', 'key/', 'key/a', 'own/', 'count/']),
    after: parseCursor(after).number,
    events: [],
  };
  seen.watches.push(record);
  const signal = abortedAfter(task, random.between(100, 4_000));
  for await (const { event, cursor } of mapOf(task).watch(record.prefix, { after, signal })) {
    record.events.push({ number: parseCursor(cursor).number, event });
    seen.cursor = cursor;
    count('watched');
    if (random.chance(0.1)) await sleep(task, random.below(500));
  }
};

const holdLock = async (task: Task, name: string, ttlMs: number): Promise<void> => {
  const { client, where, seen, random, count } = task;
  const options = { ttlMs, timeoutMs: task.waitMs ?? random.pick([100, 4_000]) };
  const lock = await new Locks(client, where)[random.chance(0.2) ? 'tryAcquire' : 'acquire'](name, options);
  if (lock === undefined) return count('not free');
  seen.locks.set(lock, name);
  if (task.ratesAreRight) checkAlone(name, seen);
  count('held');
  await sleep(task, random.pick([1, 50, 300, 1_500]));
  if (!lock.isHeld()) count('lock lost');
  await lock.release();
};

export const hold = (task: Task): Promise<void> =>
  holdLock(task, 'lock', 2 * task.client.timing.maxClockSkewMs + task.random.pick([300, 1_000]));

/** A claim that is left behind here does not run out before the end. */
const holdOwn = (task: Task): Promise<void> => holdLock(task, `lock of ${task.incarnation.name}`, 3_600_000);

const add = (task: Task): Promise<unknown> => {
  const { random, next } = task;
  const [id, delayMs, attemptsMax] = [next(), random.pick([0, 0, 200]), random.pick([1, 2, 5])];
  const more = random.pick([{}, {}, { priority: 1, backoffMs: 50 }, { deduplicationId: 'same' }]);
  return command(task, id, (options) => queueOf(task).add(id, { ...options, delayMs, attemptsMax, ...more }));
};

const addAll = (task: Task): Promise<unknown> => {
  const id = task.next();
  const jobs = [id, attachmentOf(id)].map((body, index) => ({ body, priority: 2 * index, attemptsMax: 2 }));
  return command(task, id, async (options) => (await queueOf(task).addAll(jobs, options))[0]);
};

/** Uses the latest tickets of another subject. */
const intrude = async ({ intruder, incarnation, where, seen, random, count }: Task): Promise<void> => {
  const tickets = [...seen.incarnations.values()]
    .filter(({ subject }) => subject !== incarnation.subject)
    .flatMap((each) => [...each.tickets].slice(-10));
  if (tickets.length === 0) return;
  const ticket = random.pick(tickets);
  const lease = ticket.split('/')[0] as string;
  const locks = intruder.machine<LockMachine>(LockMachine.smId, where);
  const map = intruder.machine<MapMachine>(MapMachine.smId, where);
  const queues = intruder.machine<QueueMachine>(QueueMachine.smId, where);
  const toAll = (call: (machine: typeof locks) => Promise<unknown>): Promise<unknown> =>
    Promise.all(([locks, map, queues] as (typeof locks)[]).map(call));
  await random.pick([
    () => toAll((machine) => machine.leave({ lease, seen: 0, tickets: tickets.slice(-100) })),
    () => toAll((machine) => machine.closeLease({ lease })),
    () => toAll((machine) => machine.renewLease({ lease, seen: 0 })),
    () => queues.report({ ticket, seen: 0, receipt: 1 }),
  ])();
  count('intruded');
};

const cancel = async (task: Task): Promise<void> => {
  const [job] = await queueOf(task).jobs(task.random.pick(['delayed', 'ready', 'taken']), { limit: 1 });
  if (job !== undefined && (await queueOf(task).cancel(job.id))) task.count('cancelled');
};

interface Received {
  readonly id: number;
  readonly attempt: number;
  readonly body: number | Attachment;
}

const received = ({ seen, count }: Task, { id, attempt, body }: Received): void => {
  if (typeof body !== 'number') checkAttachment(`job ${id}`, body);
  if (seen.attempts.has(`${id}/${attempt}`))
    violated('queue', `two workers get attempt ${attempt} at job ${id}`);
  seen.attempts.add(`${id}/${attempt}`);
  if (attempt > 1) count('delivered again');
};

/** Some attempts fail, and some take longer than they may. */
const take = async (task: Task): Promise<void> => {
  const { random, count } = task;
  const timeoutMs = task.waitMs ?? timeoutOf(task);
  const job = await queueOf(task).take({ visibilityMs: random.pick([100, 1_000]), timeoutMs });
  received(task, job);
  if (random.chance(0.2)) await job.extend(500);
  await sleep(task, random.pick([1, 20, 300]));
  if (random.chance(0.2)) await job.fail({ delayMs: random.pick([0, 100]) });
  else count((await job.finish()) ? 'finished' : 'too late');
};

const work = (task: Task): Promise<void> => {
  const { random, count } = task;
  const handler = async (job: Received): Promise<void> => {
    received(task, job);
    await sleep(task, random.pick([1, 20, 700]));
    if (random.chance(0.1)) throw new Error('as planned');
    count('worked');
  };
  const signal = abortedAfter(task, random.pick([2, 300, 2_000]));
  return queueOf(task).work(handler, {
    concurrency: random.pick([1, 2]),
    visibilityMs: random.pick([500, 2_000]),
    signal,
  });
};

/** Finishes jobs until only dead letters are left. */
export const drain = async (task: Task): Promise<void> => {
  const queue = queueOf(task);
  for (;;) {
    const job = await queue.take({ timeoutMs: 500 }).catch(() => undefined);
    if (job !== undefined) received(task, job);
    await job?.finish();
    const { delayed, ready, taken } = await queue.counts();
    if (ready + (task.wallsAreRight ? delayed + taken : 0) === 0) return;
  }
};

/** Commands that do not wait for each other. */
const burst = (task: Task): Promise<unknown> => Promise.all([set(task), set(task), get(task), set(task)]);

export const tasks: readonly ((task: Task) => Promise<unknown>)[] = [
  [set, set, burst, setForAWhile, remove, get, get, watch],
  [setEphemeral, setPair, hold, hold, holdOwn],
  [add, add, addAll, take, take, work, cancel],
  [increment, increment, renew],
  [intrude],
].flat();

/** Those that wait, or hold something. */
export const lastingTasks = [setEphemeral, hold, holdOwn, add, take, work, watch];
