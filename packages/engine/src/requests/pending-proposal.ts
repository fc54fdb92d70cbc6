/** One call of `propose` or `batchPropose`: what the caller has asked for, and how far the call has got. */

import { PROPOSAL_OVERHEAD_BYTES, type GaiosError, type SMCtx } from '@gaios/sm-base';
import type { ProposalRequest } from '@gaios/core';
import type { ProposeOptions, ProposeResult } from '../api/types.ts';
import type { Confirmation } from './confirmation.ts';
import type { Due } from '../util/deadlines.ts';
import type { QueuedCall, Lane } from './admission-queue.ts';

export interface ProposeCall {
  readonly requests: readonly ProposalRequest[];
  readonly contexts: readonly (SMCtx | undefined)[];
  /** Resolves with the one result instead of a list. */
  readonly single: boolean;
  readonly options: ProposeOptions;
  /** For calls with `confirm`: collects the results of the other nodes. */
  readonly confirmation?: Confirmation;
  /**
   * An internal proposal that tells the other nodes something. Neither `close` nor the end of the group waits for it.
   */
  readonly isBackground?: boolean;
  /** Where it waits while the log is full. Default: with the calls of `node.propose`. */
  readonly lane?: Lane;
  /** How many calls of users it stands for. Default: the number of its requests. */
  readonly weight?: number;
  /** It enters the log at once: it is Gaios's own work, or `takesAtOnce` has promised it. */
  readonly skipsQueue?: boolean;
  /** Its caller has named no timeout, so only its signal may tell how long it waits. */
  readonly mayLeave?: boolean;
}

interface Owner {
  expireOutside(pending: PendingProposal, nowMs: number): void;
  abort(pending: PendingProposal): void;
}

/** The lane of `node.propose`, whose calls are executed in the order in which they were made. */
export const NODE_LANE: Lane = { id: 'node', order: 'kept' };

/** The fields have `declare` for speed: otherwise each would be set to undefined before the constructor sets it. */
export class PendingProposal implements Due, QueuedCall {
  heapIndex = -1;
  isQueued = false;
  /** 0: the call waits in the admission queue or for the aligner, and was not passed to the replica yet. */
  firstSeq = 0;
  /** When it left the replica's queue, if calls are timed. */
  sentMs = Infinity;
  /** How many of its proposals have not ended; 0: the call has ended. */
  declare left: number;
  declare readonly requests: readonly ProposalRequest[];
  declare readonly contexts: readonly (SMCtx | undefined)[];
  /** For `batchPropose`. */
  declare readonly results: ProposeResult[] | undefined;
  declare readonly bytes: number;
  declare readonly startMs: number;
  declare readonly dueMs: number;
  declare readonly timeoutMs: number;
  declare readonly signal: AbortSignal | undefined;
  declare readonly confirmation: Confirmation | undefined;
  declare readonly isBackground: boolean;
  declare readonly lane: Lane;
  declare readonly weight: number;
  /**
   * Gaios's own work, an operator's command, or a call that keeps something alive. It goes first, and is not refused
   * because of ordinary calls. This is the one place that tells the two kinds apart.
   */
  declare readonly isUrgent: boolean;
  declare readonly mayLeave: boolean;
  declare readonly waitsForRoom: boolean;
  /** It has `ifMasterVersion`, so it would fail if a later handover overtook it. */
  declare readonly isFenced: boolean;
  resolve!: (results: unknown) => void;
  reject!: (error: GaiosError) => void;
  readonly #owner: Owner;

  constructor(owner: Owner, call: ProposeCall, nowMs: number, timeoutMs: number) {
    this.#owner = owner;
    this.results = call.single ? undefined : [];
    this.requests = call.requests;
    this.contexts = call.contexts;
    this.left = call.requests.length;
    let bytes = 0;
    for (const { payload } of call.requests) bytes += payload.length + PROPOSAL_OVERHEAD_BYTES;
    this.bytes = bytes;
    this.startMs = nowMs;
    this.dueMs = nowMs + timeoutMs;
    this.timeoutMs = timeoutMs;
    this.signal = call.options.signal;
    this.confirmation = call.confirmation;
    this.isBackground = call.isBackground === true;
    this.lane = call.lane ?? NODE_LANE;
    this.weight = call.weight ?? this.left;
    this.isUrgent = this.lane.isUrgent === true;
    this.mayLeave = call.mayLeave === true && this.signal !== undefined && call.options.waitForRoom !== true;
    this.waitsForRoom = call.options.waitForRoom === true;
    this.isFenced = call.options.ifMasterVersion !== undefined;
  }

  waitsFor(seq: number): boolean {
    return this.left > 0 && this.results?.[seq - this.firstSeq] === undefined;
  }

  waitedMs(nowMs: number): number {
    return nowMs - this.startMs;
  }

  /** Only a call outside the log has a deadline of its own. */
  onDue(nowMs: number): void {
    this.#owner.expireOutside(this, nowMs);
  }

  /** For AbortSignal. */
  handleEvent(): void {
    this.#owner.abort(this);
  }
}
