/**
 * The calls of one group that have room in the log, and are not passed to the replica yet. They wait here for the end of the
 * turn if further calls may join their run, and for the aligner while it collects. Then they go to the replica in their
 * order, unless the pacer holds them back for a narrow link.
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
  /** The last call, if further plain calls may join it. */
  run: PendingProposal | undefined;
  readonly #parts: UnsentParts;
  readonly #log: PacedLog<PendingProposal>;
  readonly #pacer: Pacer<PendingProposal>;
  /** The calls that have not come to the pacer, from the index `#next` on. Some of them may have ended. */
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
    // With a delay, the group gathers its own batches, and shares no messages.
    if (aligner.isCollecting && !call.isFenced && limits.batchDelayMs === 0) {
      if (!this.#isAligning) aligner.wait(this.#passOn);
      this.#isAligning = true;
    } else if (beginsRun) {
      this.#isAligning = false;
      markDirty();
    } else this.#passOn();
    if (call.isFenced) this.#pacer.flush();
  }

  /** A call of `bytes` has joined the run. */
  grew(bytes: number): void {
    this.#count++;
    this.#weight++;
    this.#bytes += bytes;
  }

  /** Lets no further call join the run. */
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

  /** The call is about to end. */
  remove(call: PendingProposal): void {
    if (call === this.run) this.run = undefined;
    if (this.#calls.includes(call, this.#next)) this.#tally(call, -1);
    else this.#pacer.remove(call);
  }

  /** The replica may fail at a call, and end or admit others. So this reads the list anew for each call. */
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
