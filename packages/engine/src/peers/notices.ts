/**
 * Messages about disks and nodes that are not accepted: which peers refuse this node and why, peers of another cluster,
 * replaced disks, and removed nodes.
 */

import { isSameAddress, type LogStorage, type RefusalKind } from '@gaios/sm-base';
import { memberOf, type Configuration } from '@gaios/core';
import type { NodeAddress } from '../api/types.ts';
import { emptyFolderAdvice } from '../util/advice.ts';

type Tell = (nodeId: number, reason: string, kind: RefusalKind) => void;

export class Refusals {
  readonly #nodeId: number;
  readonly #tell: Tell;
  readonly #reasons = new Map<number, string>();

  constructor(nodeId: number, tell: Tell) {
    this.#nodeId = nodeId;
    this.#tell = tell;
  }

  /** Reports each reason once, although the connection is tried again and again. */
  refused(nodeId: number, reason: string, kind: RefusalKind): void {
    const advice = `stop this node, and start it with its newest folder. If that is gone, ${emptyFolderAdvice(this.#nodeId)}`;
    const line = kind === 'restored-copy' ? `${reason} (${advice})` : reason;
    if (this.#reasons.get(nodeId) === line) return;
    this.#reasons.set(nodeId, line);
    this.#tell(nodeId, line, kind);
  }

  connected(nodeId: number): void {
    this.#reasons.delete(nodeId);
  }

  /** Forgets the refusals of nodes that are no longer peers, for example because another node has their address now. */
  setPeers(nodeIds: readonly number[]): void {
    for (const nodeId of this.#reasons.keys()) if (!nodeIds.includes(nodeId)) this.#reasons.delete(nodeId);
  }

  /** A line for people about each peer that refuses this node. */
  get lines(): readonly string[] {
    return [...this.#reasons].map(([nodeId, reason]) => `node ${nodeId} refuses this node: ${reason}`);
  }
}

/** How long a meeting is reported. A node that looks for a leader sends a message every few seconds. */
const STRANGER_MS = 15_000;

/**
 * Peers that have the id and address of a member but belong to another cluster. This happens if a backup was restored
 * on some of the nodes only, or only some of the folders were repaired. Such nodes are connected, but each ignores what
 * the other says about its groups.
 */
export class Strangers {
  readonly #nowMs: () => number;
  readonly #met = new Map<number, { readonly groupIdx: number; readonly atMs: number }>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  met(nodeId: number, groupIdx: number): void {
    this.#met.set(nodeId, { groupIdx, atMs: this.#nowMs() });
  }

  has(nodeId: number): boolean {
    return (this.#met.get(nodeId)?.atMs ?? -Infinity) > this.#nowMs() - STRANGER_MS;
  }

  /** A line for people about each node of another cluster that this node has met lately. */
  get lines(): readonly string[] {
    const sinceMs = this.#nowMs() - STRANGER_MS;
    return [...this.#met]
      .filter(([, { atMs }]) => atMs > sinceMs)
      .map(
        ([nodeId, { groupIdx }]) =>
          `node ${nodeId} belongs to a different cluster (group ${groupIdx}): either that node or this node is running on the wrong data folder`,
      );
  }
}

/**
 * Reports that the data folder was found to be a copy, or to have been moved, at the start (docs/internals/protocol.md,
 * "Restored copies of a disk").
 */
export const replacedLine = (
  nodeId: number,
  { storageId, why, keptIn }: NonNullable<LogStorage['replaced']>,
): string =>
  `disk ${storageId} counts as lost: ${why}; its contents are kept in ${keptIn}. Do not delete them until \`gaios disk check ${nodeId}\` passes. If no other node has the data, restore a backup (docs/recovery.md)`;

/** The other nodes first dial the address on record in the log. An outdated one delays them, and misleads new nodes. */
export const movedLines = (
  { nodeId, address }: NodeAddress,
  configurations: readonly Configuration[],
): readonly string[] => {
  const onRecord = new Set(configurations.flatMap((each) => memberOf(each, nodeId)?.address ?? []));
  return [...onRecord]
    .filter((other) => !isSameAddress(other, address))
    .map(
      (other) =>
        `the options of this node name ${address} as its address, but its groups have ${other} on record; if it has moved: gaios member move ${nodeId} ${address}`,
    );
};

/**
 * What a node is told that is a member of no group here. If its disk was bound once, a change or a repair has removed
 * the node. Must be shorter than 123 bytes, which is the limit for the reason of a closed connection.
 */
export const whyRemoved = (
  configurations: readonly Configuration[],
  { nodeId, storageId }: { readonly nodeId: number; readonly storageId: string },
): string | undefined =>
  configurations.some(({ formerDisks = [] }) => formerDisks.includes(storageId))
    ? `node ${nodeId} is removed. To add it again, ${emptyFolderAdvice(nodeId)}`
    : undefined;
