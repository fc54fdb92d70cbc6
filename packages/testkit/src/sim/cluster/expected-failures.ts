/**
 * Records the faults that explain why checkpoints fail. An excuse is valid for one node, and for one group if the fault
 * affected a single group.
 */

export type ExcuseKind =
  /** A checkpoint file was damaged or lost. */
  | 'damage'
  /** File operations were made to fail, or the volume was full. */
  | 'files'
  /** State machines were made to fail. */
  | 'machines'
  /** Chunks that the node sends are changed on their way. */
  | 'chunks';

export class CheckpointExcuses {
  readonly #given = new Set<string>();

  /** Without a group, the excuse is valid in all groups. */
  give(kind: ExcuseKind, nodeId: number, groupIdx?: number): void {
    this.#given.add(nameOf(kind, nodeId, groupIdx));
  }

  /** Whether one of these nodes has the excuse in this group. */
  has(kind: ExcuseKind, nodeIds: readonly number[], groupIdx: number): boolean {
    return nodeIds.some(
      (nodeId) =>
        this.#given.has(nameOf(kind, nodeId, groupIdx)) || this.#given.has(nameOf(kind, nodeId, undefined)),
    );
  }
}

const nameOf = (kind: ExcuseKind, nodeId: number, groupIdx: number | undefined): string =>
  `${kind} ${nodeId}/${groupIdx ?? '*'}`;
