/**
 * Records the faults that explain why checkpoints fail, or replicas differ. A cause applies to one node, and to one group if the fault
 * affected a single group.
 */

export type FailureCause =
  /** A checkpoint file was damaged or lost. */
  | 'damage'
  /** File operations were made to fail, or the volume was full. */
  | 'files'
  /** State machines were made to fail. */
  | 'machines'
  /** Chunks that the node sends are changed on their way. */
  | 'chunks'
  /** Has no effect, since databases that differ only in their free space count as equal. */
  | 'pages'
  /** A purge may stop keeping log for a receiver that has it already, or is not a member. */
  | 'purge'
  /** The state of a replica was changed. Others may take it over. */
  | 'fork'
  /** The state of this very replica was changed, perhaps while a snapshot was reading it. */
  | 'victim';

export class ExpectedFailures {
  readonly #expected = new Set<string>();

  /** Expects failures of this kind on a node: in one group, or in all if none is given. */
  give(kind: FailureCause, nodeId: number, groupIdx?: number): void {
    this.#expected.add(nameOf(kind, nodeId, groupIdx));
  }

  /** Whether failures of this kind are expected of one of these nodes in this group. */
  has(kind: FailureCause, nodeIds: readonly number[], groupIdx: number): boolean {
    return nodeIds.some(
      (nodeId) =>
        this.#expected.has(nameOf(kind, nodeId, groupIdx)) ||
        this.#expected.has(nameOf(kind, nodeId, undefined)),
    );
  }
}

const nameOf = (kind: FailureCause, nodeId: number, groupIdx: number | undefined): string =>
  `${kind} ${nodeId}/${groupIdx ?? '*'}`;
