/**
 * Holds the calls of one group that were admitted to the log, but are not passed to the replica yet. A call waits here
 * until the end of the turn if further calls may join its run (pending-proposal.ts), and while the aligner collects
 * calls (proposal-aligner.ts). Then the calls go to the replica in order, unless the pacer holds them back because of a
 * slow link (links/pacer.ts).
 */

import { appended, NONE } from '@gaios/core';
import { Pacer, type PacedLog, type PacerLinks } from '../links/pacer.ts';
import type { Lane } from './admission-queue.ts';
import type { PendingProposal } from './pending-proposal.ts';
import type { ProposalAligner } from './proposal-aligner.ts';

export interface UnsentParts {
  readonly aligner: Pick<ProposalAligner, 'isCollecting' | 'wait'>;
  readonly links: PacerLinks;
  readonly limits: { readonly batchDelayMs: number };
  readonly markDirty: () => void;
}

const isPaced = ({ isRemote, isUrgent }: Lane): boolean => isRemote !== true && isUrgent !== true;

export class UnsentCalls {
  /** The open run: the last call that was added, as long as further plain calls may join it. */
  run: PendingProposal | undefined;
  readonly #parts: UnsentParts;
  readonly #log: PacedLog<PendingProposal>;
  readonly #pacer: Pacer<PendingProposal>;
  /**
   * The calls that were not passed to the pacer or the replica yet, from the index `#next` on. Some of them may have
   * ended.
   */
  #calls: readonly PendingProposal[] = NONE;
  #next = 0;
  #count = 0;
  #weight = 0;
  #bytes = 0;
  #isAligning = false;

  constructor(parts: UnsentParts, log: PacedLog<PendingProposal>) {
    this.#parts = parts;
    this.#log = log;
    this.#pacer = new Pacer(parts.links, {
      limits: log.limits,
      bytes: () => log.bytes() - this.#bytes,
      enter: (call) => log.enter(call),
    });
  }

  get isPacing(): boolean {
    return this.#pacer.calls.size > 0;
  }

  /** The calls that have not ended. */
  get calls(): PendingProposal[] {
    return [...this.#pacer.calls, ...this.#calls.slice(this.#next).filter(({ left }) => left > 0)];
  }

  /** How many calls would go to the log before a new call of this lane. */
  countBefore(lane: Lane): number {
    return this.#count + (isPaced(lane) ? this.#pacer.count : 0);
  }

  weightBefore(lane: Lane): number {
    return this.#weight + (isPaced(lane) ? this.#pacer.weight : 0);
  }

  add(call: PendingProposal, beginsRun: boolean): void {
    const { aligner, limits, markDirty } = this.#parts;
    this.#calls = appended(this.#calls, call);
    this.#tally(call, 1);
    this.run = beginsRun ? call : undefined;
    // Wait for the aligner only if `batchDelayMs` is 0. With a batch delay, the group gathers its own batches, and
    // shares no messages with other groups.
    if (aligner.isCollecting && !call.isFenced && limits.batchDelayMs === 0) {
      if (!this.#isAligning) aligner.wait(this.#passOn);
      this.#isAligning = true;
    } else if (beginsRun) {
      this.#isAligning = false;
      markDirty();
    } else this.#passOn();
    if (call.isFenced) this.#pacer.flush();
  }

  /** Updates the totals after a call of this size has joined the open run. */
  grew(bytes: number): void {
    this.#count++;
    this.#weight++;
    this.#bytes += bytes;
  }

  /** Closes the open run to further calls, and passes the calls on unless they wait for the aligner. */
  endRun(): void {
    if (this.run === undefined) return;
    this.run = undefined;
    if (!this.#isAligning) this.#passOn();
  }

  /** Passes on the calls that wait neither for the aligner nor for the links. */
  release(): void {
    this.#pacer.advance();
    if (this.#calls.length > 0 && !this.#isAligning) this.#passOn();
  }

  /** Removes a call that is about to end from the totals, or from the pacer. */
  remove(call: PendingProposal): void {
    if (call === this.run) this.run = undefined;
    if (this.#calls.includes(call, this.#next)) this.#tally(call, -1);
    else this.#pacer.remove(call);
  }

  /**
   * Passes all waiting calls to the pacer or the replica, in order. The loop reads the list anew for each call, because
   * the replica may fail at a call, which can end or admit other calls.
   */
  readonly #passOn = (): void => {
    this.#isAligning = false;
    this.run = undefined;
    while (this.#next < this.#calls.length) {
      const call = this.#calls[this.#next++]!;
      if (call.left === 0) continue;
      this.#tally(call, -1);
      if (isPaced(call.lane)) this.#pacer.add(call);
      else this.#log.enter(call);
    }
    this.#calls = NONE;
    this.#next = 0;
  };

  #tally({ count, weight, bytes }: PendingProposal, by: 1 | -1): void {
    this.#count += by * count;
    this.#weight += by * weight;
    this.#bytes += by * bytes;
  }
}
