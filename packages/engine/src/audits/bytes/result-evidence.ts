/**
 * What the results of a machine without a hash say about its state. A correct program may return other results at the proposer
 * of an operation, or on every node. So the results are compared for each proposer apart, and a machine whose results have once
 * differed on every node, or with equal files, is never stopped by them.
 */

import type { HashRow } from '../comparison-values.ts';
import type { HashReport, Round, RowVerdict } from '../round.ts';
import { PROPOSED_BY } from './aspects.ts';

export interface Outvoting {
  readonly instanceId: number;
  /** The reports of the other nodes that agree. */
  readonly majority: readonly HashReport[];
}

interface Weighing {
  readonly smId: number;
  /** This node. */
  readonly nodeId: number;
  /** If not, the round is replayed. It then counts only if an earlier process of this node had the same results. */
  readonly isLive: boolean;
}

const isOfProposer = ([, aspect]: HashRow): boolean => aspect.startsWith(PROPOSED_BY);

export class ResultEvidence {
  /** Whether results have differed on every node, or although the files were equal. */
  variesByNode = false;
  /** Whether the results of another proposer have differed, or those of this one although the files were equal. */
  variesAtProposer = false;
  /** The first round in which this replica was outvoted in the operations of another node. */
  #inOthers: Outvoting | undefined;
  /** The same for the operations that this node has proposed. */
  #inOwn: Outvoting | undefined;
  /** The last marker at which a majority had the files of this replica. */
  #filesAgreedAt = 0;

  /** Set if the results suffice to stop this replica, unless a checkpoint can decide. */
  get proof(): Outvoting | undefined {
    return this.variesByNode ? undefined : this.#inOthers;
  }

  /** Whether only the results of this node's own operations differ, so that a stop relies on the files. */
  get restsOnFiles(): boolean {
    return this.#inOthers === undefined && this.#inOwn !== undefined;
  }

  /**
   * Whether the results confirm that files which a majority outvotes are those of another state. A program may have other results at
   * the proposer, and other bytes after a load. It must not stop again and again, so after a reload, the files must have agreed.
   */
  confirmsFiles(hasReloaded: boolean): boolean {
    if (this.variesByNode) return false;
    if (!this.restsOnFiles) return this.#inOthers !== undefined;
    return !this.variesAtProposer && (!hasReloaded || this.#filesAgreedAt > 0);
  }

  /** Call when a round has heard a report. */
  weigh(round: Round, weighing: Weighing): void {
    for (const verdict of round.verdicts())
      if (verdict.smId === weighing.smId && verdict.aspect.startsWith(PROPOSED_BY))
        this.#weighRow(verdict, round, weighing);
    this.#clearByFiles();
  }

  /** A majority has made the same files as this replica at that marker. */
  filesAgreed(instanceId: number): void {
    this.#filesAgreedAt = Math.max(this.#filesAgreedAt, instanceId);
    this.#clearByFiles();
  }

  /** A fork was resolved, so what has differed before says nothing about the class. */
  forget(): void {
    this.variesByNode = this.variesAtProposer = false;
    this.replaced();
  }

  /** A checkpoint has replaced the state. */
  replaced(): void {
    this.#inOthers = this.#inOwn = undefined;
    this.#filesAgreedAt = 0;
  }

  #weighRow({ aspect, kind, majority }: RowVerdict, round: Round, { smId, nodeId, isLive }: Weighing): void {
    const proposer = Number(aspect.slice(PROPOSED_BY.length));
    const differs = (id: number): boolean => round.agreesWith(id, smId, aspect) === false;
    // Of two voters, one is the proposer.
    if (kind === 'split' && round.voters.length > 2) this.variesByNode = true;
    if (kind === 'agreed' && proposer !== nodeId && differs(proposer)) this.variesAtProposer = true;
    if (kind !== 'outvoted' || (!isLive && round.agreesWith(nodeId, smId, aspect) !== true)) return;
    const others = majority.filter((each) => each.nodeId !== nodeId);
    const nodeIds = others.map((each) => each.nodeId);
    // A single voter cannot show that equal states have equal results.
    if (others.length < 2 || !round.hasEqualMajority(nodeIds, isOfProposer)) return;
    const outvoting = { instanceId: round.instanceId, majority: others };
    if (proposer === nodeId) this.#inOwn ??= outvoting;
    else this.#inOthers ??= outvoting;
  }

  #clearByFiles(): void {
    const isCleared = (outvoting: Outvoting | undefined): boolean =>
      outvoting !== undefined && outvoting.instanceId <= this.#filesAgreedAt;
    if (isCleared(this.#inOthers)) [this.variesByNode, this.#inOthers] = [true, undefined];
    if (isCleared(this.#inOwn)) [this.variesAtProposer, this.#inOwn] = [true, undefined];
  }
}
