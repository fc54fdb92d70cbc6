/**
 * Logs where a slow proposal or read has waited (docs/operating.md, "Slow proposals"). Each proposal records when it
 * left the queue and when it was chosen. The disk and the event loop serve all proposals at once, and are always busy
 * under load. So a wait is blamed on them only during an unusually long write or turn.
 */

import { printable } from '@gaios/sm-base';
import type { NodeContext } from '../context/node-context.ts';

type Stage = 'queue' | 'disk' | 'quorum' | 'execution' | 'backup';

type Facts = { readonly groupIdx: number; readonly key?: string | undefined } & Readonly<
  Record<string, unknown>
>;

/**
 * The times of a call's stages, by the monotonic clock, in ascending order. A stage that the call did not reach has the
 * same time as `endMs`.
 */
export interface Timeline {
  readonly startMs: number;
  readonly sentMs: number;
  readonly chosenMs: number;
  readonly endMs: number;
}

interface Interval {
  readonly fromMs: number;
  readonly toMs: number;
}

interface Span extends Interval {
  readonly stage: 'disk' | 'execution';
}

/** A write or a turn is long if it takes this share of `slowProposalMs`. */
const LONG_SHARE = 1 / 20;
const SPANS_MAX = 64;
/**
 * The period for rate-limiting the log. In each period, a key gets at most one line of each kind, and all calls without
 * a key count as one key. The limit is needed because when one call is slow, thousands are.
 */
const LOG_EVERY_MS = 10_000;
/** The most keys that get a log line of one kind within `LOG_EVERY_MS`. */
const KEYS_MAX = 10;

const SLOW_PROPOSAL = 'a proposal was slow';

const longestOf = (waits: Readonly<Record<string, number>>): string =>
  Object.entries(waits).reduce((a, b) => (b[1] > a[1] ? b : a))[0];

export class SlowProposals {
  readonly #node: NodeContext;
  readonly #writingSinceMs: () => number | undefined;
  /** The latest long writes and turns. */
  readonly #spans: Span[] = [];
  /** For each group, the last interval during which a backup paused the group's execution. */
  readonly #holds = new Map<number, Interval>();
  /**
   * The state of the rate limit for each kind of log line: when its period began, which keys were logged in that
   * period, and how many lines were left out since the last line.
   */
  readonly #periods = new Map<
    string,
    { readonly fromMs: number; readonly keys: Set<string | undefined>; unlogged: number }
  >();

  /** `writingSinceMs` says when the oldest unfinished write began; undefined: none is under way. */
  constructor(node: NodeContext, writingSinceMs: () => number | undefined) {
    this.#node = node;
    this.#writingSinceMs = writingSinceMs;
  }

  isSlow(waitedMs: number): boolean {
    return waitedMs >= this.#node.options.tuning.slowProposalMs;
  }

  /**
   * Records a finished write. The time until the disk answered counts as `disk`. The rest was a wait for the event
   * loop, and counts as `execution`.
   */
  wrote(fromMs: number, toMs: number): void {
    const answeredMs = this.#answeredMs(fromMs, toMs);
    this.#note('disk', fromMs, answeredMs);
    this.#note('execution', answeredMs, toMs);
  }

  /**
   * Records a finished turn as `execution`. If the turn began a write, only the time before that write counts, since a
   * write that blocks the thread is the disk's fault.
   */
  turned(fromMs: number, toMs: number): void {
    const writingMs = this.#writingSinceMs() ?? -Infinity;
    this.#note('execution', fromMs, writingMs >= fromMs ? writingMs : toMs);
  }

  /** Records that a backup begins to pause the execution of a group. Call the returned function when the pause ends. */
  heldForBackup(groupIdx: number): () => void {
    const { clock } = this.#node;
    const hold = { fromMs: clock.monotonicMs(), toMs: Infinity };
    this.#holds.set(groupIdx, hold);
    return () => void (hold.toMs = clock.monotonicMs());
  }

  /** Counts and logs a slow proposal. `facts.end` is `ok`, or the error code with which the call ended. */
  report(timeline: Timeline, facts: Facts): void {
    const waits = this.#waits(timeline, facts.groupIdx);
    this.#node.telemetry.count('gaios_slow_proposals_total', 1, { stage: longestOf(waits) });
    this.#log(SLOW_PROPOSAL, timeline, waits, facts);
  }

  /** Counts and logs a proposal that was refused at `startMs`, and has waited until now for its slot to move. */
  reportMove(startMs: number, facts: Facts): void {
    const endMs = this.#node.clock.monotonicMs();
    this.#node.telemetry.count('gaios_slow_proposals_total', 1, { stage: 'move' });
    this.#log(SLOW_PROPOSAL, { startMs, endMs }, { move: endMs - startMs }, facts);
  }

  /** Logs a slow read. `chosenMs` is when the read got its read index. */
  reportRead({ startMs, chosenMs, endMs }: Omit<Timeline, 'sentMs'>, facts: Facts): void {
    const backup = this.#heldMs(facts.groupIdx, chosenMs, endMs);
    const waits = { quorum: chosenMs - startMs, execution: endMs - chosenMs - backup, backup };
    this.#log('a read was slow', { startMs, endMs }, waits, facts);
  }

  #log(
    message: string,
    { startMs, endMs }: Pick<Timeline, 'startMs' | 'endMs'>,
    waits: Readonly<Record<string, number>>,
    { key, ...facts }: Facts,
  ): void {
    const stage = longestOf(waits);
    // Waits for a move or a backup have rate limits of their own. They are rare, and the other lines of a busy node
    // must not hide them.
    const kind = stage === 'move' || stage === 'backup' ? `${message} ${stage}` : message;
    let period = this.#periods.get(kind);
    const unlogged = period?.unlogged ?? 0;
    if (period === undefined || endMs - period.fromMs >= LOG_EVERY_MS)
      this.#periods.set(kind, (period = { fromMs: endMs, keys: new Set(), unlogged: 0 }));
    if (period.keys.has(key) || period.keys.size >= KEYS_MAX) return void period.unlogged++;
    period.keys.add(key);
    period.unlogged = 0;
    const shown = Object.entries(waits).filter(([name, ms]) => name !== 'backup' || ms > 0);
    this.#node.telemetry.log('warn', message, {
      ...facts,
      ...(key !== undefined && { key: printable(key) }),
      stage,
      durationMs: Math.round(endMs - startMs),
      ...Object.fromEntries(shown.map(([name, ms]) => [`${name}Ms`, Math.round(ms)])),
      ...(unlogged > 0 && { unlogged }),
    });
  }

  #heldMs(groupIdx: number, fromMs: number, toMs: number): number {
    const hold = this.#holds.get(groupIdx);
    return hold === undefined ? 0 : covered([hold], fromMs, toMs);
  }

  #note(stage: Span['stage'], fromMs: number, toMs: number): void {
    if (!this.#isLong(toMs - fromMs)) return;
    // Merge the span with the previous span of its stage if they touch. A slow disk writes without a break, and its
    // many spans would otherwise push all others out of the list.
    const at = this.#spans.findLastIndex((span) => span.stage === stage);
    const last = this.#spans[at];
    if (last !== undefined && fromMs <= last.toMs + 1) this.#spans[at] = { stage, fromMs: last.fromMs, toMs };
    else if (this.#spans.push({ stage, fromMs, toMs }) > SPANS_MAX) this.#spans.shift();
  }

  #answeredMs(fromMs: number, toMs: number): number {
    return Math.min(toMs, fromMs + (this.#node.storage.diskMs ?? Infinity));
  }

  #isLong(durationMs: number): boolean {
    return this.isSlow(durationMs / LONG_SHARE);
  }

  /**
   * Splits a call's duration among the stages. Where a long turn and a long write overlap, the time is blamed on the
   * turn, since a write only seems long while the event loop is blocked.
   */
  #waits({ startMs, sentMs, chosenMs, endMs }: Timeline, groupIdx: number): Record<Stage, number> {
    const spans = this.#spans.filter((span) => span.toMs > startMs);
    const writingMs = this.#writingSinceMs() ?? endMs;
    const toMs = this.#answeredMs(writingMs, endMs);
    if (this.#isLong(toMs - writingMs)) spans.push({ stage: 'disk', fromMs: writingMs, toMs });
    if (this.#isLong(endMs - toMs)) spans.push({ stage: 'execution', fromMs: toMs, toMs: endMs });
    spans.sort((a, b) => a.fromMs - b.fromMs);
    const turns = spans.filter(({ stage }) => stage === 'execution');
    const blockedMs = covered(turns, startMs, chosenMs);
    const queueMs = sentMs - startMs - covered(spans, startMs, sentMs);
    // Blame time in the queue on a backup if the backup paused the group meanwhile. The log fills up during such a
    // pause, so later calls wait in the queue.
    const heldInQueueMs = Math.min(queueMs, this.#heldMs(groupIdx, startMs, sentMs));
    const heldMs = this.#heldMs(groupIdx, chosenMs, endMs);
    return {
      queue: queueMs - heldInQueueMs,
      disk: covered(spans, startMs, chosenMs) - blockedMs,
      quorum: chosenMs - sentMs - covered(spans, sentMs, chosenMs),
      execution: endMs - chosenMs + blockedMs - heldMs,
      backup: heldInQueueMs + heldMs,
    };
  }
}

/**
 * Returns how much of the time from `fromMs` to `toMs` lies in at least one span. The spans must be sorted by their
 * start.
 */
const covered = (spans: readonly Interval[], fromMs: number, toMs: number): number => {
  let sumMs = 0;
  let reachedMs = fromMs;
  for (const span of spans) {
    const [beginMs, endMs] = [Math.max(span.fromMs, reachedMs), Math.min(span.toMs, toMs)];
    if (endMs <= beginMs) continue;
    sumMs += endMs - beginMs;
    reachedMs = endMs;
  }
  return sumMs;
};

const MARKS_MAX = 1024;

/** Remembers when the instances of one group became ready to execute, until they are executed. */
export class ChosenTimes {
  readonly #marks: { upTo: number; readonly atMs: number }[] = [];

  chosen(upTo: number, atMs: number, executedUpTo: number): void {
    const marks = this.#marks;
    while (marks.length > 0 && marks[0]!.upTo <= executedUpTo) marks.shift();
    // If the list is full, extend the last mark instead of adding a mark. With such a backlog, proposals wait mostly
    // for execution, so the exact time does not matter.
    if (marks.length >= MARKS_MAX) marks.at(-1)!.upTo = upTo;
    else marks.push({ upTo, atMs });
  }

  /**
   * Estimates when a proposal became ready to execute. The proposal was sent at `sentMs`, and is being executed or has
   * failed. Returns the time of the first instance that may contain it, or undefined if no such instance is ready.
   */
  since(sentMs: number, executedUpTo: number): number | undefined {
    const marks = this.#marks;
    for (const { upTo, atMs } of marks) if (upTo > executedUpTo && atMs >= sentMs) return atMs;
    return marks.length >= MARKS_MAX && marks.at(-1)!.upTo > executedUpTo ? sentMs : undefined;
  }
}
