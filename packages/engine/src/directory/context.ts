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
  /** Why the missing groups wait for the end of a rollout, if they do. */
  readonly whyPostponed: string | undefined;
  /** The nodes that ask for every group of this kind. */
  wanting(kind: string): readonly number[];
}

/** The log of a replica that is deleted. */
export interface DroppedLog {
  readonly gid: number;
  readonly chosenUpTo: number;
  readonly configuration: Configuration | undefined;
}

/** Carries out what the directory means for this node. */
export interface GroupHost {
  /** Set with the option `discover`. */
  readonly newGroups: NewGroups | undefined;
  readonly pendingRepair: { covers(groupIdx: number): boolean };
  /** Gets and checks the machines that `make` will use, and opens none. @throws as `make` does */
  prepare(groupIdx: number, bootstrap: GroupBootstrap): void;
  /** @throws what the user's `stateMachines` throws */
  make(groupIdx: number, bootstrap: GroupBootstrap, stored: StoredReplica): Group;
  /** The group runs from now on. */
  started(group: Group): void;
  /** The group no longer runs. */
  ended(group: Group): void;
  /** The group has ended here because of this entry, which its replica may not have reached. */
  left(group: Group, entry: GroupEntry): void;
  /** Waits for the group's machines, but not for ever. Returns false if they are still busy. */
  idle(group: Group): Promise<boolean>;
  /** Waits for the group's machines as long as it takes, and deletes what they left. */
  outlast(group: Group): Promise<void>;
  /** Keeps the log and the checkpoints of a group that has ended, where `drop` does not reach them. */
  setAside(groupIdx: number, gid: number): Promise<void>;
  /** Deletes everything that the disk has of the group. Calls `dropped` when that is durable. */
  drop(groupIdx: number, log: DroppedLog | undefined, dropped: () => void): Promise<void>;
  /** Deletes a checkpoint of the group that an earlier process has received in part. */
  dropPartial(groupIdx: number): void;
  /** The directory has a new entry for some group of the cluster. */
  listed(group: GroupInfo): void;
}
