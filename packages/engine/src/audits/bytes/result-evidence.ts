/**
 * What the results of a machine without a hash say about its state. A correct program may return other results at the proposer
 * of an operation, or on every node. So the results are compared for each proposer apart, and a machine whose results have once
 * differed on every node, or with equal files, is never stopped by them. A result may also differ on just one node,
 * so a stop needs a second witness: the files of a checkpoint, or one of witnesses.ts.
 */

import type { HashRow } from '../comparison-values.ts';
import type { HashReport, Round, RowVerdict } from '../round.ts';
import { CONTEXT, PROPOSED_BY } from './aspects.ts';
import { NumberDrift, verdictOfFields } from './witnesses.ts';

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
  /** The first round like `#inOthers` that has a witness. */
  #witnessed: Outvoting | undefined;
  #drift = new NumberDrift();
  /** The last round in which a majority had the fields of this replica. */
  #fieldsAgreedAt = 0;
  /** The last marker at which a majority had the files of this replica. */
  #filesAgreedAt = 0;

  /** Whether a majority has had other results for the operations of another node. */
  get isOutvoted(): boolean {
    return this.#inOthers !== undefined;
  }

  /** Set if the results and their witness suffice to stop this replica, unless a checkpoint can decide. */
  get proof(): Outvoting | undefined {
    return this.variesByNode ? undefined : this.#witnessed;
  }

  /** Whether the results differ without a `proof`, so that a stop relies on the files. */
  get restsOnFiles(): boolean {
    return this.#witnessed === undefined && (this.#inOthers ?? this.#inOwn) !== undefined;
  }

  /**
   * Whether the results confirm that files which a majority outvotes are those of another state. A program may have other results on
   * one node, and other bytes after a load. It must not stop again and again, so after a reload, the files must have agreed.
   */
  confirmsFiles(hasReloaded: boolean): boolean {
    if (this.variesByNode) return false;
    if (!this.restsOnFiles) return this.#witnessed !== undefined;
    return (this.isOutvoted || !this.variesAtProposer) && (!hasReloaded || this.#filesAgreedAt > 0);
  }

  /** Call when a round has heard a report. */
  weigh(round: Round, weighing: Weighing): void {
    const verdicts = round.verdicts().filter(({ smId }) => smId === weighing.smId);
    const fields = verdictOfFields(verdicts);
    if (fields === 'equal') this.#fieldsAgreedAt = Math.max(this.#fieldsAgreedAt, round.instanceId);
    const hasWitness = (): boolean =>
      fields === undefined ? this.#drift.shows(round, verdicts) : fields === 'outvoted';
    for (const verdict of verdicts)
      if (verdict.aspect.startsWith(PROPOSED_BY)) this.#weighRow(verdict, round, weighing, hasWitness);
    this.#clear();
  }

  /** A majority has made the same files as this replica at that marker. */
  filesAgreed(instanceId: number): void {
    this.#filesAgreedAt = Math.max(this.#filesAgreedAt, instanceId);
    this.#clear();
  }

  /** A fork was resolved, so what has differed before says nothing about the class. */
  forget(): void {
    this.variesByNode = this.variesAtProposer = false;
    this.replaced();
  }

  /** A checkpoint has replaced the state. */
  replaced(): void {
    this.#inOthers = this.#inOwn = this.#witnessed = undefined;
    this.#drift = new NumberDrift();
    this.#filesAgreedAt = this.#fieldsAgreedAt = 0;
  }

  #weighRow(
    { aspect, kind, majority }: RowVerdict,
    round: Round,
    { smId, nodeId, isLive }: Weighing,
    hasWitness: () => boolean,
  ): void {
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
    const isWitnessed = hasWitness();
    if (proposer === nodeId) {
      // An `smCtx` explains other results here, and a load explains other files.
      if (isWitnessed || !round.hasAny(smId, CONTEXT)) this.#inOwn ??= outvoting;
      return;
    }
    this.#inOthers ??= outvoting;
    if (isWitnessed) this.#witnessed ??= outvoting;
  }

  /** Drops the differences after which the files or the fields have agreed. */
  #clear(): void {
    const isUpTo = (outvoting: Outvoting | undefined, instanceId: number): boolean =>
      outvoting !== undefined && outvoting.instanceId <= instanceId;
    this.variesByNode ||= isUpTo(this.#inOthers, this.#filesAgreedAt);
    this.variesAtProposer ||= isUpTo(this.#inOwn, this.#filesAgreedAt);
    const agreedAt = Math.max(this.#filesAgreedAt, this.#fieldsAgreedAt);
    if (isUpTo(this.#inOthers, agreedAt)) this.#inOthers = undefined;
    if (isUpTo(this.#inOwn, agreedAt)) this.#inOwn = undefined;
    if (isUpTo(this.#witnessed, agreedAt)) this.#witnessed = undefined;
  }
}
