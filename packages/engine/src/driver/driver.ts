/**
 * Runs one turn of the event loop for all groups of a node. Inputs go to the replicas at once and mark their groups. At
 * the end of the turn, the driver takes the effects of each marked group and performs them: all writes gather into one
 * commit, and all messages for a peer into one payload, or two (coalescing.ts). There is no timer.
 *
 * An effect that names a write waits until that write is durable (docs/internals/invariants.md, "Ordering rules").
 * Payloads are sent before the commit starts, so that the disks of the followers work at the same time as this one. A
 * commit starts once in each round of the event loop. On a fast disk it ends on the spot, and the votes leave at once.
 */

import type { Clock } from '@gaios/sm-base';
import { appended, NONE, type Effects } from '@gaios/core';
import type { Coalescing } from './coalescing.ts';
import type { GroupCommit, Committer } from './group-commit.ts';
import type { DurabilityQueue } from './durability-queue.ts';
import type { Outbox } from './outbox.ts';
import { TimeSlice } from '../util/time-slice.ts';

/** A group, as its driver sees it. */
export interface Driven extends Committer {
  marked: boolean;
  readonly durability: DurabilityQueue;
  /** Does the group's work for this turn, then takes the replica's effects. Undefined: there are none. */
  turn(): Effects | undefined;
  /** Handles the read indexes and events in the effects, and sets the group's deadline. */
  handleEvents(effects: Effects): void;
}

/**
 * Messages to the own node, and executions, lead to further effects within a turn. Real chains have a handful of
 * rounds. The rest is left to the next turn, so that the event loop is not blocked.
 */
const ROUNDS_MAX = 64;

export class Driver {
  readonly outbox: Outbox;
  readonly commits: GroupCommit;
  /** The time that the state machines of all groups may take before the event loop goes on. */
  readonly slice: TimeSlice;
  readonly #coalescing: Pick<Coalescing, 'ship'>;
  readonly #clock: Clock;
  /** Called at the end of each turn, so that the watch over the peers notices pauses. */
  readonly #observe: (nowMs: number) => void;
  #marked: readonly Driven[] = NONE;
  #later: readonly Driven[] = NONE;
  /** The group in whose turn the slice ran out. It goes last in the next turn, so that the groups take turns. */
  #usedUp: Driven | undefined;
  #scheduled = false;
  /**
   * Whether a callback of the clock is pending, or is running. That of a flushed turn serves the next turn. With one for each, they
   * would add up, and ever more turns would run in one round of the event loop.
   */
  #deferred = false;
  #ending = false;
  /** Whether `flushSoon` was called in this round of the event loop. */
  #hurried = false;
  #stopped = false;
  /** Number of the turn, for work that is done once per turn. */
  turn = 0;
  /** Monotonic and wall clock at the beginning of the turn. */
  nowMs = 0;
  wallMs = 0;

  constructor(
    clock: Clock,
    outbox: Outbox,
    commits: GroupCommit,
    coalescing: Pick<Coalescing, 'ship'>,
    observe: (nowMs: number) => void,
    sliceMs: number,
  ) {
    this.slice = new TimeSlice(clock, sliceMs, () => this.begin());
    this.#clock = clock;
    this.outbox = outbox;
    this.commits = commits;
    this.#coalescing = coalescing;
    this.#observe = observe;
  }

  /** The group has something to do at the end of this turn. */
  mark(group: Driven): void {
    this.begin();
    if (group.marked) return;
    group.marked = true;
    this.#marked = appended(this.#marked, group);
  }

  /** The group has more to do, but in the next turn. Other groups, and the commit of this turn, come first. */
  markLater(group: Driven): void {
    this.#later = appended(this.#later, group);
    this.begin();
  }

  /** Writes the record of the node with this turn's commit. */
  storeRecord(record: Uint8Array, stored: () => void): void {
    this.commits.gatherRecord(record, stored);
    this.begin();
  }

  /** Begins a turn unless one has begun. Call this before the first input. */
  begin(): void {
    if (this.#scheduled || this.#ending || this.#stopped) return;
    this.#scheduled = true;
    this.turn++;
    this.nowMs = this.#clock.monotonicMs();
    this.wallMs = this.#clock.wallMs();
    this.#defer();
  }

  #defer(): void {
    if (this.#deferred) return;
    this.#deferred = true;
    this.#clock.defer(this.#onDeferred);
  }

  /**
   * Ends the turn at once. Used for a finished commit and for the votes of many groups, which come alone: to wait for
   * another round of the event loop would gain nothing. Votes that waited for the commit are sent before anything else is
   * done. What the turn writes waits for the commit of this round of the event loop.
   */
  flush(): void {
    if (this.#ending || this.#stopped) return;
    this.outbox.ship();
    this.begin();
    this.#end();
  }

  /**
   * For users: ends the turn in a microtask, because the caller may be a state machine or a listener in the middle of
   * an input. Only once in a round of the event loop. Otherwise a loop of reads would never let a heartbeat in.
   */
  flushSoon(): void {
    if (!this.#scheduled || this.#hurried) return;
    this.#hurried = true;
    void Promise.resolve().then(this.#endIfScheduled);
  }

  /** No turn follows. */
  stop(): void {
    this.#stopped = true;
    this.#marked = NONE;
    this.#later = NONE;
    this.outbox.discard();
  }

  readonly #onDeferred = (): void => {
    this.#hurried = false;
    // This turn has a slice of its own. Flushed turns and the promises of machines share another, until the next round.
    this.slice.renew();
    try {
      this.#endIfScheduled();
      if (!this.#stopped && this.commits.start()) this.#committed();
    } finally {
      this.#deferred = false;
      if (this.#scheduled) this.#defer();
    }
    this.slice.renew();
  };

  /** The commit has ended on the spot. The votes leave first. Then the node executes, for which no other node waits. */
  #committed(): void {
    if (this.#stopped) return;
    this.outbox.ship();
    this.#endIfScheduled();
    if (!this.commits.isIdle) this.begin();
  }

  readonly #endIfScheduled = (): void => {
    if (this.#scheduled) this.#end();
  };

  #end(): void {
    this.#scheduled = false;
    if (this.#stopped) return;
    this.#ending = true;
    try {
      for (let round = 0; this.#marked.length > 0 && round < ROUNDS_MAX; round++) this.#round();
    } finally {
      this.#ending = false;
    }
    if (this.#stopped) return;
    // In this order, so that a leader that steps down does not release its ballot before its last proposal arrives.
    this.#coalescing.ship();
    this.outbox.ship();
    this.#observe(this.nowMs);
    const later = this.#later;
    this.#later = NONE;
    const usedUp = this.#usedUp;
    this.#usedUp = undefined;
    for (const group of later) if (group !== usedUp) this.mark(group);
    if (usedUp !== undefined && later.includes(usedUp)) this.mark(usedUp);
    if (this.#marked.length > 0) this.begin();
  }

  #round(): void {
    const groups = this.#marked;
    this.#marked = NONE;
    for (const group of groups) {
      group.marked = false;
      const wasOver = this.slice.isOver;
      const effects = group.turn();
      if (!wasOver && this.slice.isOver) this.#usedUp = group;
      if (effects !== undefined) this.perform(group, effects);
    }
  }

  perform(group: Driven, effects: Effects): void {
    if (this.#stopped) return;
    const { write, installed, sends, chosen, chosenAfter, loads } = effects;
    if (write !== undefined) this.commits.gather(group, write);
    if (installed !== undefined) group.durability.installed(installed);
    for (const send of sends) group.durability.send(send);
    group.durability.chosen(chosen, chosenAfter);
    for (const load of loads) group.durability.load(load);
    group.handleEvents(effects);
  }

  /**
   * Performs the effects of a step (core steady-state.ts), hardly ever more than its write and what is chosen. The
   * caller sets the deadline.
   */
  performStep(group: Driven, effects: Effects): void {
    const { write, sends, chosen, chosenAfter, loads, reads, events } = effects;
    if (sends.length + loads.length + reads.length + events.length > 0) return this.perform(group, effects);
    if (this.#stopped) return;
    if (write !== undefined) this.commits.gather(group, write);
    group.durability.chosen(chosen, chosenAfter);
  }
}
