/**
 * `propose` with `confirm`: the caller waits until a majority has executed its operations with the same results as this
 * node. Each voter reports its results through the log, in one value for all operations that it has executed in a row.
 */

import { createHash } from 'node:crypto';
import { EXECUTED_BEFORE, GaiosError, type Clock, type ErrorCode } from '@gaios/sm-base';
import { appended, NONE, votersOf, type Configuration } from '@gaios/core';
import { limited } from '../util/with-timeout.ts';
import type { Proposals } from '../requests/proposals.ts';
import type { ProposeCall } from '../requests/pending-proposal.ts';
import type { Operation } from '../execution/replay-state.ts';
import { COMPARED_BYTES_MAX, COMPARED_DEPTH_MAX } from '../execution/result-bytes.ts';
import { Confirmation } from '../requests/confirmation.ts';
import { isMajority } from './round.ts';
import type { GotResult, GotResults } from './values.ts';

/**
 * Results of operations that are older than this, by the clock, are not reported. This node was away, and their
 * proposers no longer wait.
 */
const WAITED_FOR_MS = 10 * 60_000;
/**
 * The results of this many instances at the end of the log are reported however old they seem, since the clock may be
 * wrong.
 */
const WAITED_FOR_COUNT = 1_000;
/** The length of a result's digest. It is enough to tell apart results that differ by accident. */
const DIGEST_BYTES = 12;

const NOT_COMPARABLE = `the operation was executed, but its result cannot be compared: it must be plain data of at most ${COMPARED_BYTES_MAX >> 20} MiB and ${COMPARED_DEPTH_MAX} levels`;

interface Open {
  readonly confirmation: Confirmation;
  readonly mine: string;
  /** The voters as of the operation. Only their results count, even if the voters change. */
  readonly voters: readonly number[];
  readonly others: Map<number, string>;
}

/** The part of a group that confirmations use. */
export interface ConfirmingGroup {
  readonly groupIdx: number;
  /** `machine.configuration` is the configuration as of the operation that is being executed. */
  readonly membership: { readonly machine: { readonly configuration: Configuration } };
  readonly proposals: Pick<Proposals, 'start' | 'propose' | 'confirmationOf'>;
  readonly view: { readonly chosenUpTo: number };
}

export class Confirmations {
  readonly #group: ConfirmingGroup;
  readonly #nodeId: number;
  readonly #clock: Clock;
  readonly #underWay = new Set<Confirmation>();
  /**
   * The operations that this node has executed, and that wait for the other voters' results. The key is
   * `instanceId/batchIndex`.
   */
  readonly #open = new Map<string, Open>();
  #unsaid: readonly GotResult[] = NONE;

  constructor(group: ConfirmingGroup, nodeId: number, clock: Clock) {
    this.#group = group;
    this.#nodeId = nodeId;
    this.#clock = clock;
  }

  /** The number of operations that this node has executed and that wait for the others. */
  get waiting(): number {
    return this.#open.size;
  }

  /**
   * Proposes a call, and waits until a majority has confirmed its results. Up to the execution, it resolves and rejects
   * as `Proposals.start` does. After that, it rejects with NOT_CONFIRMED, or with the reason why the wait has ended,
   * and the outcome is `executed`.
   *
   * `isNeeded` is given for a confirmation that the caller has not asked for. It is called after the execution, and the
   * wait is skipped if it returns false.
   */
  async run(call: ProposeCall, isNeeded?: () => boolean): Promise<unknown> {
    const { timeoutMs = 0, signal } = call.options;
    const untilMs = this.#clock.monotonicMs() + timeoutMs;
    const confirmation = new Confirmation(call.requests.length, isNeeded !== undefined);
    this.#underWay.add(confirmation);
    try {
      const results = await this.#group.proposals.start({ ...call, confirmation });
      if (isNeeded?.() === false) return results;
      // Settle the operations that this node has not executed, because a checkpoint has supplied their results. They
      // cannot be compared, so they fail the call unless the confirmation is lenient.
      for (let count = confirmation.places.length; count < call.requests.length; count++)
        if (confirmation.isLenient) confirmation.confirmed();
        else confirmation.fail(this.#passedOver());
      const leftMs = Math.max(0, untilMs - this.#clock.monotonicMs());
      const facts = { groupIdx: this.#group.groupIdx, timeoutMs };
      await limited(this.#clock, confirmation.agreed, { timeoutMs: leftMs, signal, facts }).catch(asExecuted);
      return results;
    } finally {
      this.#underWay.delete(confirmation);
      for (const place of confirmation.places) this.#open.delete(place);
    }
  }

  /**
   * Handles an executed operation with `confirm`. For this node's own proposal, it begins the wait for the other
   * voters. For another node's, it queues a report. `result` is the encoded result (execution/result-bytes.ts), if it
   * could be encoded.
   */
  executed(operation: Operation, result: Uint8Array | undefined | typeof EXECUTED_BEFORE): void {
    const { instanceId, batchIndex, ownSeq } = operation;
    const digest = result === EXECUTED_BEFORE || result === undefined ? '' : digestOf(result);
    const confirmation = ownSeq === 0 ? undefined : this.#group.proposals.confirmationOf(ownSeq);
    if (confirmation !== undefined) {
      const place = `${instanceId}/${batchIndex}`;
      confirmation.places.push(place);
      if (digest === '' && confirmation.isLenient) return confirmation.confirmed();
      if (result === undefined) return this.#notComparable(confirmation, place);
      this.#open.set(place, { confirmation, mine: digest, voters: this.#voters, others: new Map() });
      this.#judge(place);
    } else if (ownSeq === 0 && this.#votes && this.#isWaitedFor(operation)) {
      this.#unsaid = appended(this.#unsaid, [instanceId, batchIndex, digest]);
    }
  }

  /** Returns the results that this node has to report since the last call. */
  take(): GotResults | undefined {
    if (this.#unsaid.length === 0) return undefined;
    const results = this.#unsaid;
    this.#unsaid = NONE;
    return { kind: 'results', nodeId: this.#nodeId, results };
  }

  heard({ nodeId, results }: GotResults): void {
    if (this.#open.size === 0) return;
    for (const [instanceId, batchIndex, digest] of results) {
      const place = `${instanceId}/${batchIndex}`;
      const others = this.#open.get(place)?.others;
      // Do not let an empty digest replace a known one. A restarted node reports its results again, and may not know
      // them any more.
      if (digest !== '' || others?.has(nodeId) !== true) others?.set(nodeId, digest);
      this.#judge(place);
    }
  }

  /**
   * Fails the waiting calls after a checkpoint was installed. The checkpoint may have skipped the reports that they
   * wait for.
   */
  restored(): void {
    for (const { confirmation } of this.#open.values()) confirmation.fail(this.#passedOver());
  }

  endAll(code: ErrorCode, cause?: unknown): void {
    const { groupIdx } = this.#group;
    const error = new GaiosError(code, undefined, { facts: { groupIdx }, cause });
    for (const confirmation of this.#underWay) confirmation.fail(error);
  }

  /**
   * Fails a call whose result cannot be compared. If this node is the only voter, the call succeeds, since the node is
   * a majority by itself.
   */
  #notComparable(confirmation: Confirmation, place: string): void {
    const facts = { groupIdx: this.#group.groupIdx, place };
    if (this.#voters.every((nodeId) => nodeId === this.#nodeId)) confirmation.confirmed();
    else confirmation.fail(new GaiosError('NOT_CONFIRMED', NOT_COMPARABLE, { facts }));
  }

  #passedOver(): GaiosError {
    const { groupIdx } = this.#group;
    const detail = "a checkpoint was installed, and the other nodes' results are not known";
    return new GaiosError('NOT_CONFIRMED', detail, { facts: { groupIdx } });
  }

  get #voters(): readonly number[] {
    return votersOf(this.#group.membership.machine.configuration);
  }

  #isWaitedFor({ instanceId, nowMs }: Operation): boolean {
    const isAtEnd = this.#group.view.chosenUpTo - instanceId < WAITED_FOR_COUNT;
    return isAtEnd || this.#clock.wallMs() - nowMs < WAITED_FOR_MS;
  }

  get #votes(): boolean {
    return this.#voters.includes(this.#nodeId);
  }

  #judge(place: string): void {
    const open = this.#open.get(place);
    if (open === undefined) return;
    const { voters } = open;
    const said = voters.map((nodeId) => (nodeId === this.#nodeId ? open.mine : open.others.get(nodeId)));
    const agreeing = said.filter((digest) => digest === open.mine && digest !== '').length;
    const silent = said.filter((digest) => digest === undefined).length;
    if (isMajority(agreeing, voters)) {
      this.#open.delete(place);
      open.confirmation.confirmed();
    } else if (!isMajority(agreeing + silent, voters)) {
      const { groupIdx } = this.#group;
      open.confirmation.fail(
        new GaiosError('NOT_CONFIRMED', undefined, { facts: { groupIdx, place, agreeing } }),
      );
    }
  }
}

const digestOf = (result: Uint8Array): string => {
  const hash = createHash('sha256').update(result);
  return hash.digest().subarray(0, DIGEST_BYTES).toString('base64url');
};

const asExecuted = (error: unknown): never => {
  if (!(error instanceof GaiosError)) throw error;
  const { code, message, facts, cause } = error;
  throw new GaiosError(code, message, { facts, outcome: 'executed', cause });
};
