/** What a caller does. Each task records what it was told, for the checkers. */

import { CallError, type Handle } from '@gaios/client';
import type { SeededRandom } from '@gaios/testkit';
import { violated } from '@gaios/testkit-base/internal';
import type { Seen, Sent, Watched } from './checkers.ts';
import { Followed } from './live.ts';
import { FEEDS, READS, type Letter, type MemoryPost, type Order } from './post.ts';

/** One name is a prefix of another. */
export const SUBJECTS = ['ann', 'anna', 'bob'] as const;

export interface Task {
  readonly post: Handle<MemoryPost>;
  readonly subject: string;
  /** Of this task alone. */
  readonly number: number;
  readonly limits: Order['limits'];
  /** The only node never fails or purges, so a watcher is always served by its subscription. */
  readonly isCalm: boolean;
  readonly seen: Seen;
  readonly random: SeededRandom;
  readonly sleep: (ms: number) => Promise<void>;
  readonly count: (what: string) => void;
  /** Runs `read` until its signal ends it, which happens once the watcher is current at the end of the run. */
  readonly keep: (followed: Followed, read: (signal: AbortSignal) => Promise<void>) => void;
}

const REFUSALS = new Set(['IDEMPOTENCY_KEY_REUSED', 'IDEMPOTENCY_KEYS_FULL']);

/** Undefined if its key is refused. */
const send = async (task: Task, id: string, to: string, key?: string): Promise<Letter | undefined> => {
  const { post, subject, limits, seen, random, count } = task;
  const sent: Sent = { subject, id, key };
  seen.sent.push(sent);
  try {
    const timeoutMs = random.pick([3, 300, 5_000, 5_000]);
    sent.ending = await post.send({ id, to, limits }, { timeoutMs, idempotencyKey: key });
    count('acknowledged');
    return sent.ending;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    if (error.outcome === 'not-executed') sent.ending = error.code;
    sent.isErased = error.code === 'RESULT_LOST';
    count(error.outcome);
    if (!REFUSALS.has(error.code)) throw error;
    count(error.code);
    return undefined;
  }
};

export const one = (task: Task): Promise<unknown> => send(task, `${task.number}`, 'bob');

/** More letters than the machine keeps as events, mostly to one subject. */
export const burst = (task: Task): Promise<unknown> => {
  const { random, number } = task;
  const to = random.pick(SUBJECTS);
  const ids = Array.from({ length: random.pick([1, 3, 10]) }, (_, index) => `${number}.${index}`);
  return Promise.all(ids.map((id) => send(task, id, random.chance(0.8) ? to : random.pick(SUBJECTS))));
};

/** Once a subject's keys are full, only the keys that it has can be repeated, and a random key is rarely one of them. */
const keptKey = ({ subject, seen }: Task, index: number): string | undefined => {
  const own = seen.sent.filter((each) => each.subject === subject && each.key !== undefined);
  if (!own.some(({ ending }) => ending === 'IDEMPOTENCY_KEYS_FULL')) return undefined;
  const kept = own.filter(({ ending }) => typeof ending === 'object');
  return kept[index % kept.length]?.key;
};

/** Tasks that start at about the same time share a key, whichever subjects and hosts they have. Some go far back. */
const repeat = async (task: Task): Promise<void> => {
  const { random, subject, number, seen, count } = task;
  const back = random.chance(0.3) ? random.below(number) : undefined;
  const key = (back !== undefined && keptKey(task, back)) || `key ${Math.floor((back ?? number) / 12)}`;
  const id = `${key} of ${subject}${random.chance(0.15) ? ', changed' : ''}`;
  const isRepeat = seen.sent.some((each) => each.id === id && typeof each.ending === 'object');
  if ((await send(task, id, 'bob', key)) !== undefined && isRepeat) count('repeated');
};

/** Reads slowly, until it meets a letter that it has sent to itself. So a lost event keeps it from ending. */
const watch = async (task: Task): Promise<void> => {
  const { post, subject, random, seen, sleep, count } = task;
  const feed = random.pick(FEEDS);
  const looked = random.chance(0.5) ? await post.look() : undefined;
  if (looked !== undefined && looked.subject !== subject)
    violated('callers', `a view of ${subject} has run for ${looked.subject}`);
  const watched: Watched = { subject, feed, after: looked?.count, letters: [] };
  const watcher = post.watch(feed, { after: looked?.cursor });
  seen.watched.push(watched);
  try {
    await sleep(random.below(100));
    const last = await send(task, `${task.number}`, subject);
    for await (const { event } of watcher) {
      watched.letters.push(event);
      count('watched');
      if (event.position >= (last as Letter).position) break;
      if (random.chance(0.3)) await sleep(random.below(200));
    }
    if (watched.letters.at(-1)?.id !== last?.id)
      violated('feeds', `${subject} has not got its own letter from ${feed}`);
  } catch (error) {
    if (!(error instanceof CallError) || error.code !== 'COMPACTED') throw error;
    if (task.isCalm && looked === undefined)
      violated('feeds', `others have compacted a connected watcher of ${feed}`);
    count('compacted');
  } finally {
    await watcher.return?.();
  }
};

/** Begins to read a live view, sometimes slowly, and sends letters meanwhile, in quick succession. */
export const follow = async (task: Task): Promise<void> => {
  const { post, subject, random, sleep, count, keep } = task;
  const followed = new Followed(subject, random.pick(READS));
  const slowness = random.pick([0, 0, 0.3]);
  keep(followed, async (signal) => {
    for await (const result of post.live('latest', followed.reads, { signal })) {
      followed.got(result);
      count('live');
      if (random.chance(slowness)) await sleep(random.below(500));
    }
  });
  await sleep(random.below(100));
  // Not through `send`, so that nothing lies between the command's return and the note of it.
  const write = async (_: unknown, index: number): Promise<void> => {
    const sent: Sent = { subject, id: `${task.number}.${index}`, key: undefined };
    await sleep(random.next() * 8);
    task.seen.sent.push(sent);
    sent.ending = await post.send({ id: sent.id, to: subject, limits: task.limits });
    followed.returned = Math.max(followed.returned, sent.ending.position);
  };
  await Promise.all(Array.from({ length: random.pick([1, 8]) }, write));
};

export const tasks = [burst, repeat, repeat, watch] as const;
