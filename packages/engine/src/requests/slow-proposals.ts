/**
 * Tells where a slow proposal has waited (docs/operating.md, "Slow proposals"). A proposal notes when it left the
 * queue and when it was chosen. Disk and event loop serve all proposals at once and are always at work under load, so
 * only their long operations are held against them.
 */

import type { NodeContext } from '../context/node-context.ts';

type Stage = 'queue' | 'disk' | 'quorum' | 'execution';

/** Readings of the monotonic clock, in ascending order. A step that was not reached has the time of the end. */
export interface Timeline {
  readonly startMs: number;
  readonly sentMs: number;
  readonly chosenMs: number;
  readonly endMs: number;
}

interface Span {
  readonly stage: 'disk' | 'execution';
  readonly fromMs: number;
  readonly toMs: number;
}

/** A write or a turn is long if it takes this share of `slowProposalMs`. */
const LONG_SHARE = 1 / 20;
const SPANS_MAX = 64;
/** The interval between two log lines of a node, ms. When one proposal is slow, thousands are. */
const LOG_EVERY_MS = 10_000;

export class SlowProposals {
  readonly #node: NodeContext;
  readonly #writingSinceMs: () => number | undefined;
  /** The latest long writes and turns. */
  readonly #spans: Span[] = [];
  #loggedMs = -Infinity;
  #unlogged = 0;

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

  /** `end`: `ok`, or the error code. */
  report(
    timeline: Timeline,
    facts: { readonly groupIdx: number; readonly leader: number; readonly end: string },
  ): void {
    const { telemetry } = this.#node;
    const { startMs, endMs } = timeline;
    const waits = this.#waits(timeline);
    const stage = (Object.keys(waits) as Stage[]).reduce((a, b) => (waits[b] > waits[a] ? b : a));
    telemetry.count('gaios_slow_proposals_total', 1, { stage });
    if (endMs - this.#loggedMs < LOG_EVERY_MS) return void this.#unlogged++;
    telemetry.log('warn', 'a proposal was slow', {
      ...facts,
      stage,
      durationMs: Math.round(endMs - startMs),
      queueMs: Math.round(waits.queue),
      diskMs: Math.round(waits.disk),
      quorumMs: Math.round(waits.quorum),
      executionMs: Math.round(waits.execution),
      ...(this.#unlogged === 0 ? {} : { unlogged: this.#unlogged }),
    });
    this.#loggedMs = endMs;
    this.#unlogged = 0;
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
  #waits({ startMs, sentMs, chosenMs, endMs }: Timeline): Record<Stage, number> {
    const spans = this.#spans.filter((span) => span.toMs > startMs);
    const writingMs = this.#writingSinceMs() ?? endMs;
    const toMs = this.#answeredMs(writingMs, endMs);
    if (this.#isLong(toMs - writingMs)) spans.push({ stage: 'disk', fromMs: writingMs, toMs });
    if (this.#isLong(endMs - toMs)) spans.push({ stage: 'execution', fromMs: toMs, toMs: endMs });
    spans.sort((a, b) => a.fromMs - b.fromMs);
    const turns = spans.filter(({ stage }) => stage === 'execution');
    const blockedMs = covered(turns, startMs, chosenMs);
    return {
      queue: sentMs - startMs - covered(spans, startMs, sentMs),
      disk: covered(spans, startMs, chosenMs) - blockedMs,
      quorum: chosenMs - sentMs - covered(spans, sentMs, chosenMs),
      execution: endMs - chosenMs + blockedMs,
    };
  }
}

/** How much of a stretch of time lies in at least one span. The spans are in the order of their beginnings. */
const covered = (spans: readonly Span[], fromMs: number, toMs: number): number => {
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
