/**
 * Turns the checkpoint of a group into the first state of that group in a new cluster:
 * - The group gets a new random gid, so it refuses all messages of the old cluster and of other imports.
 * - It gets new members with new disks. The old disks become former disks, so their proposals are skipped.
 * - It has no former generations. After a repair, these let old nodes learn the log; here the old nodes are another
 *   cluster.
 *
 * Everything else stays: results of client requests, the agreed time, and the master record.
 */

import { DIRECTORY_SM_ID, GaiosError, MASTER_SM_ID, SYSTEM_SM_ID } from '@gaios/sm-base';
import { ballotAbove, decodeConcluded, type ConcludedConfiguration, type Member } from '@gaios/core';
import {
  decodeDirectory,
  encodeDirectory,
  encodeMembership,
  toTarget,
  type DirectoryState,
  type GroupEntry,
} from '@gaios/config-sm';
import { MasterStateMachine } from '@gaios/master';
import { decodeFrameworkState, encodeFrameworkState, type FrameworkState } from '@gaios/proto';
import type { Manifest } from '@gaios/checkpoint';

export interface OldGroup {
  readonly manifest: Manifest;
  readonly concluded: ConcludedConfiguration;
  readonly state: FrameworkState;
}

export interface NewGroup {
  readonly groupIdx: number;
  readonly instanceId: number;
  readonly checksum: number;
  readonly concluded: ConcludedConfiguration;
  /** The encoded framework state for the new checkpoint. */
  readonly framework: Uint8Array;
}

/** @throws GaiosError CHECKPOINT_DAMAGED */
export const oldGroup = (manifest: Manifest, framework: Uint8Array): OldGroup => {
  const concluded = decodeConcluded(manifest.configuration);
  const state = readState(framework, manifest);
  if (concluded === undefined || concluded.configuration.gid !== manifest.gid || manifest.instanceId < 1) {
    throw damaged(manifest, 'its configuration cannot be read');
  }
  if (state.instanceId !== manifest.instanceId || state.checksum !== manifest.checksum) {
    throw damaged(manifest, 'the state of the framework belongs to another instance');
  }
  return { manifest, concluded, state };
};

const readState = (framework: Uint8Array, manifest: Manifest): FrameworkState => {
  try {
    return decodeFrameworkState(framework);
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw damaged(manifest, `the state of the framework cannot be read: ${why}`);
  }
};

const damaged = ({ groupIdx, instanceId }: Manifest, why: string): GaiosError =>
  new GaiosError('CHECKPOINT_DAMAGED', `group ${groupIdx}: ${why}`, { facts: { groupIdx, instanceId } });

export interface NewIncarnationOptions {
  readonly members: readonly Member[];
  /** Returns a random positive gid. */
  readonly drawGid: () => number;
}

/**
 * Converts all groups at once, because the directory in group 0 names them all.
 * @throws GaiosError CHECKPOINT_INCOMPLETE if the directory knows of groups that are not here
 */
export const newIncarnations = (
  old: readonly OldGroup[],
  { members, drawGid }: NewIncarnationOptions,
): NewGroup[] => {
  checkNamed(old);
  const concluded = new Map(
    old.map((group) => [group.manifest.groupIdx, concludedIn(group, members, drawGid)]),
  );
  return old.map(({ manifest, state }) => {
    const { groupIdx, instanceId, checksum } = manifest;
    const own = concluded.get(groupIdx)!;
    const membership = encodeMembership(own.configuration);
    const machines = state.machines.map(({ smId, state: bytes }) => {
      if (smId === SYSTEM_SM_ID) return { smId, state: membership };
      if (smId === DIRECTORY_SM_ID) return { smId, state: newDirectory(bytes, concluded) };
      return { smId, state: bytes };
    });
    const framework = encodeFrameworkState({ ...state, configuration: membership, machines });
    return { groupIdx, instanceId, checksum, concluded: own, framework };
  });
};

/**
 * Checks that the directory in group 0 names the present incarnation of each group. A group that was created at run
 * time would not start otherwise, so the checkpoint of group 0 must not be older than the group.
 * @throws GaiosError CHECKPOINT_INCOMPLETE
 */
export const checkNamed = (old: readonly OldGroup[]): void => {
  const directory = old
    .find(({ manifest }) => manifest.groupIdx === 0)
    ?.state.machines.find(({ smId }) => smId === DIRECTORY_SM_ID);
  const entries = directory === undefined ? undefined : decodeDirectory(directory.state).entries;
  const groups = old
    .filter(({ manifest: { groupIdx }, concluded: { configuration } }) => {
      const { life = 0 } = configuration;
      return (entries?.get(groupIdx)?.life ?? 0) !== life;
    })
    .map(({ manifest }) => manifest.groupIdx);
  if (groups.length === 0) return;
  const detail = `the checkpoint of group 0 does not match that of group ${groups.join(', ')}: make a new one of group 0 after the others (\`gaios checkpoint create\`)`;
  throw new GaiosError('CHECKPOINT_INCOMPLETE', detail, { facts: { groups } });
};

const concludedIn = (
  { manifest, concluded, state }: OldGroup,
  members: readonly Member[],
  drawGid: () => number,
): ConcludedConfiguration => {
  const {
    gid,
    life,
    initialGroups,
    formerDisks = [],
    formerEras = [],
    members: before,
    outgoing = [],
  } = concluded.configuration;
  const used = new Set([gid, ...formerEras.map((each) => each.gid)]);
  let drawn = drawGid();
  while (used.has(drawn)) drawn = drawGid();
  const lost = [...before, ...outgoing].map(({ storageId }) => storageId).filter((disk) => disk !== '');
  const former = [...new Set([...formerDisks, ...lost])];
  const voter = members.find(({ role }) => role === 'voter');
  return {
    configuration: {
      gid: drawn,
      ...(life === undefined ? {} : { life }),
      ...(initialGroups === undefined ? {} : { initialGroups }),
      version: manifest.instanceId,
      members,
      ...(former.length === 0 ? {} : { formerDisks: former }),
    },
    // A new master record counts only if its ballot is above that of the recorded one.
    ballot: ballotAbove(voter?.nodeId ?? 1, concluded.ballot, recordedBallot(state)),
  };
};

const recordedBallot = ({ machines }: FrameworkState): number => {
  const machine = new MasterStateMachine();
  const recorded = machines.find(({ smId }) => smId === MASTER_SM_ID);
  if (recorded !== undefined) machine.loadState(recorded.state);
  return machine.recorded?.ballot ?? 0;
};

/**
 * The directory for the new cluster. It forgets which kinds the nodes have announced; the new nodes announce theirs.
 */
const newDirectory = (
  bytes: Uint8Array,
  concluded: ReadonlyMap<number, ConcludedConfiguration>,
): Uint8Array => {
  const { entries } = decodeDirectory(bytes);
  const missing = [...entries.values()]
    .filter(({ state, groupIdx }) => state !== 'destroyed' && !concluded.has(groupIdx))
    .map(({ groupIdx }) => groupIdx);
  if (missing.length > 0) {
    const detail = `there is no checkpoint of group ${missing.join(', ')}, which the directory of groups names`;
    throw new GaiosError('CHECKPOINT_INCOMPLETE', detail, { facts: { groups: missing } });
  }
  const renewed: DirectoryState['entries'] = new Map(
    [...entries].map(([groupIdx, entry]) => [groupIdx, newEntry(entry, concluded.get(groupIdx))]),
  );
  return encodeDirectory({ entries: renewed, announced: new Map() });
};

const newEntry = (entry: GroupEntry, concluded: ConcludedConfiguration | undefined): GroupEntry => {
  if (entry.state === 'destroyed' || concluded === undefined) return entry;
  const { gid, version, members } = concluded.configuration;
  const { drained, formerGids: _former, ...rest } = entry;
  const moved = { ...rest, gid, version, members: toTarget(members) };
  return drained === undefined ? moved : { ...moved, drained: [] };
};
