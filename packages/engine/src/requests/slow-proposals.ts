/**
 * Tells where a slow proposal or read has waited (docs/operating.md, "Slow proposals"). A proposal notes when it left the
 * queue and when it was chosen. Disk and event loop serve all proposals at once and are always at work under load, so
 * only their long operations are held against them.
 */

import { printable } from '@gaios/sm-base';
import type { NodeContext } from '../context/node-context.ts';

type Stage = 'queue' | 'disk' | 'quorum' | 'execution' | 'backup';

type Facts = { readonly groupIdx: number; readonly key?: string | undefined } & Readonly<
  Record<string, unknown>
>;

/** Readings of the monotonic clock, in ascending order. A step that was not reached has the time of the end. */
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
/** In this time, a key gets one log line of each kind, and so do all calls without a key, ms. When one call is slow, thousands are. */
const LOG_EVERY_MS = 10_000;
/** The most keys that get a line in that time. */
const KEYS_MAX = 10;

const SLOW_PROPOSAL = 'a proposal was slow';

const longestOf = (waits: Readonly<Record<string, number>>): string =>
  Object.entries(waits).reduce((a, b) => (b[1] > a[1] ? b : a))[0];

export class SlowProposals {
  readonly #node: NodeContext;
  readonly #writingSinceMs: () => number | undefined;
  /** The latest long writes and turns. */
  readonly #spans: Span[] = [];
  /** For each group, the last time for which a backup has held its execution. */
  readonly #holds = new Map<number, Interval>();
  /** By kind of line: the keys that have had one lately, and how many lines were left out since the last one. */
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

  /** A write has ended. After the disk's answer, it has waited for the event loop. */
  wrote(fromMs: number, toMs: number): void {
    const answeredMs = this.#answeredMs(fromMs, toMs);
    this.#note('disk', fromMs, answeredMs);
    this.#note('execution', answeredMs, toMs);
  }

  /** A turn has ended. A write that it began may have blocked the thread, which is the disk's doing. */
  turned(fromMs: number, toMs: number): void {
    const writingMs = this.#writingSinceMs() ?? -Infinity;
    this.#note('execution', fromMs, writingMs >= fromMs ? writingMs : toMs);
  }

  /** A backup begins to hold the execution of a group. Call the result when it lets go. */
  heldForBackup(groupIdx: number): () => void {
    const { clock } = this.#node;
    const hold = { fromMs: clock.monotonicMs(), toMs: Infinity };
    this.#holds.set(groupIdx, hold);
    return () => void (hold.toMs = clock.monotonicMs());
  }

  /** The fact `end` is `ok`, or the error code. */
  report(timeline: Timeline, facts: Facts): void {
    const waits = this.#waits(timeline, facts.groupIdx);
    this.#node.telemetry.count('gaios_slow_proposals_total', 1, { stage: longestOf(waits) });
    this.#log(SLOW_PROPOSAL, timeline, waits, facts);
  }

  /** A value that was refused at `startMs` has waited until now for its slot to move. */
  reportMove(startMs: number, facts: Facts): void {
    const endMs = this.#node.clock.monotonicMs();
    this.#node.telemetry.count('gaios_slow_proposals_total', 1, { stage: 'move' });
    this.#log(SLOW_PROPOSAL, { startMs, endMs }, { move: endMs - startMs }, facts);
  }

  /** `chosenMs` is when the read had its index. */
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
    // A move or a backup is rare, so the lines of a busy node must not hide it.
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
    // A slow disk writes without a break. As one span, that does not push the others out.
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

  /** A write seems long while the event loop is blocked, so a long turn counts before a long write. */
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
    // While a backup holds the group, the log fills up, and later calls wait in the queue.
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

/** How much of a stretch of time lies in at least one span. The spans are in the order of their beginnings. */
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

/** When the instances of one group became ready to execute, as long as they are not executed. */
export class ChosenTimes {
  readonly #marks: { upTo: number; readonly atMs: number }[] = [];

  chosen(upTo: number, atMs: number, executedUpTo: number): void {
    const marks = this.#marks;
    while (marks.length > 0 && marks[0]!.upTo <= executedUpTo) marks.shift();
    // With such a backlog, execution is where proposals wait.
    if (marks.length >= MARKS_MAX) marks.at(-1)!.upTo = upTo;
    else marks.push({ upTo, atMs });
  }

  /**
   * For a proposal that was sent at `sentMs`, and is being executed or has failed: when the first instance that may hold
   * it became ready. Undefined: none has.
   */
  since(sentMs: number, executedUpTo: number): number | undefined {
    const marks = this.#marks;
    for (const { upTo, atMs } of marks) if (upTo > executedUpTo && atMs >= sentMs) return atMs;
    return marks.length >= MARKS_MAX && marks.at(-1)!.upTo > executedUpTo ? sentMs : undefined;
  }
}
