/** What the classes of this folder share, and what they need from the rest of the node. */

import type { GroupDirectory, GroupEntry } from '@gaios/config-sm';
import type { Configuration, StoredReplica } from '@gaios/core';
import type { GroupInfo } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { Group } from '../group/group.ts';
import type { GroupTable } from '../group/table.ts';
import type { PeerLiveness } from '../peers/liveness.ts';
import type { GroupBootstrap } from '../recovery/bootstrap.ts';
import type { Group0 } from './group0.ts';

export interface DirectoryContext extends NodeContext {
  readonly liveness: Pick<PeerLiveness, 'isUp' | 'speaker'>;
  readonly table: GroupTable;
  readonly directory: GroupDirectory;
  readonly group0: Group0;
  readonly host: Pick<GroupHost, 'newGroups'>;
}

/** What the autopilot knows about a group that is about to be created. */
export interface NewGroups {
  /** Whether the voters of group 0 can make the machines of all groups in this node's `groupCount`. */
  readonly canCreateAll: boolean;
  /** Why the creation of the missing groups waits for the end of a rollout. Undefined if it does not wait. */
  readonly whyPostponed: string | undefined;
  /** Returns the nodes that want a replica of every group of this kind. */
  wanting(kind: string): readonly number[];
}

/** The log of a replica that is deleted. */
export interface DroppedLog {
  readonly historyId: number;
  readonly chosenUpTo: number;
  readonly configuration: Configuration | undefined;
}

/** The actions with which the directory's classes start, end and delete groups on this node. */
export interface GroupHost {
  /** Set with the option `discover`. */
  readonly newGroups: NewGroups | undefined;
  readonly pendingRepair: { covers(groupIdx: number): boolean };
  /** Creates and validates the machines that `make` will use, without opening them. @throws as `make` does */
  prepare(groupIdx: number, bootstrap: GroupBootstrap): void;
  /** @throws what the user's `stateMachines` throws */
  make(groupIdx: number, bootstrap: GroupBootstrap, stored: StoredReplica): Group;
  /** Called when the group has started to run on this node. */
  started(group: Group): void;
  /** Called when the group has stopped running on this node. */
  ended(group: Group): void;
  /**
   * Called when the group has ended here because this directory entry removes the node. The group's own replica may not
   * have executed the removal.
   */
  left(group: Group, entry: GroupEntry): void;
  /** Waits for a limited time until the group's machines are idle. Returns false if they are still busy. */
  idle(group: Group): Promise<boolean>;
  /** Waits without a time limit until the group's machines are idle, and then deletes what they have left behind. */
  outlast(group: Group): Promise<void>;
  /** Moves the log and the checkpoints of an ended group aside, so that `drop` does not delete them. */
  setAside(groupIdx: number, historyId: number): Promise<void>;
  /** Deletes everything that the disk has of the group. Calls `dropped` when that is durable. */
  drop(groupIdx: number, log: DroppedLog | undefined, dropped: () => void): Promise<void>;
  /** Deletes a checkpoint of the group that an earlier process has received in part. */
  dropPartial(groupIdx: number): void;
  /** Called when the directory has a new or changed entry for any group of the cluster. */
  listed(group: GroupInfo): void;
}
