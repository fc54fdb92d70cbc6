/** What a run tells to the checkers of consensus. Only Gaios's own searches have them, in `verify/src/sim`. */

import type { Member } from '@gaios/core';
import type { PeerPayload } from '@gaios/proto';
import type { ExecuteContext, GroupWrite } from '@gaios/sm-base';
import type { ChangeOptions, MembershipOperation, GroupStatus, Node, NodeStatus } from 'gaios/engine';
import type { SimDisk } from '../machine/disk.ts';

/** The parts of a machine and its present incarnation that are watched. */
export interface WatchedNode {
  readonly nodeId: number;
  /** Identifies this incarnation. */
  readonly incarnation: string;
  /** Number of incarnations so far, on whichever disk. */
  readonly incarnations: number;
  readonly disk: SimDisk;
  status(groupIdx: number): GroupStatus | undefined;
}

/** The operator's request for a change of one group. */
export interface ChangeRequest {
  readonly id: number;
  readonly groupIdx: number;
  readonly operation: MembershipOperation;
  readonly options: ChangeOptions;
  /** Whether it is part of a change of all groups. */
  readonly isPart: boolean;
}

export type ChangeEnd =
  | { readonly kind: 'ok'; readonly version: number; readonly members: readonly Member[] }
  /** `done` lists the steps that the error reports as done or possibly done. */
  | { readonly kind: 'failed'; readonly code: string; readonly done: readonly string[] };

/** Each method may throw a `SimViolation`. */
export interface Observer {
  booting(node: WatchedNode): void;
  started(node: WatchedNode, running: Node): void;
  sent(node: WatchedNode, to: number, payload: PeerPayload): void;
  received(node: WatchedNode, from: number, payload: Uint8Array): void;
  /** Called before the log of the group hears of the write. */
  dropped(node: WatchedNode, groupIdx: number): void;
  /** `chosenBefore` is how far the disk was before the write. */
  written(node: WatchedNode, write: GroupWrite, chosenBefore: number): void;
  proposed(groupIdx: number, value: Uint8Array): void;
  executed(node: WatchedNode, value: Uint8Array, context: ExecuteContext): void;
  /** The node reports how far it has executed a group. */
  advanced(node: WatchedNode, groupIdx: number, executedUpTo: number): void;
  changeAsked(node: WatchedNode, request: ChangeRequest): void;
  /** A sound node has not answered yet. */
  changeWaits(id: number): void;
  /** Without `end`, the process has died. */
  changeEnded(id: number, end?: ChangeEnd): void;
  /** Whether the peers have told this process that its node is not a member. */
  isToldOutside(node: Pick<WatchedNode, 'nodeId' | 'incarnation'>, groupIdx: number): boolean;
  /** Called after every event. */
  stepped(): void;
  /** Called a few times in each simulated second, with the status of each running node by its id. */
  look(statuses: ReadonlyMap<number, NodeStatus>): void;
  /** Called at the end of a run, when the logs are complete. */
  finish(): void;
}
