/**
 * Turns the checkpoint of a group into the first state of that group in a new cluster:
 * - The group gets a new random gid, so it refuses all messages of the old cluster and of other imports.
 * - It gets new members with new disks. The old disks become former disks, so their proposals are skipped.
 * - It has no former generations. After a repair, these let old nodes learn the log; here the old nodes are another
 *   cluster.
 * - It has no recorded number of migrations, so code with later steps can run them on the checkpoint.
 *
 * Everything else stays: results of client requests, the agreed time, and the master record. The versions of later masters are
 * times, so that they repeat none of the old cluster.
 */

import { CHECKPOINT_SM_ID, DIRECTORY_SM_ID, GaiosError, MASTER_SM_ID, SYSTEM_SM_ID } from '@gaios/sm-base';
import { ballotAbove, type ConcludedConfiguration, type Configuration, type Member } from '@gaios/core';
import {
  encodeDirectory,
  encodeMembership,
  toTarget,
  type DirectoryState,
  type GroupEntry,
} from '@gaios/config-sm';
import { awaitsBootstrap } from '@gaios/config-sm/internal';
import {
  disputesOf,
  MasterStateMachine,
  VERSIONS_SM_ID,
  withoutSteps,
  type SlotConflict,
  type SlotTable,
} from '@gaios/engine/internal';
import { encodeFrameworkState, type FrameworkState } from '@gaios/proto';
import type { DestroyedGroup, ListedGroup } from '../backups/contents.ts';
import { directoryOf, slotsOf, type OldGroup } from '../backups/old-group.ts';

export interface NewGroup {
  readonly groupIdx: number;
  readonly instanceId: number;
  readonly checksum: number;
  readonly concluded: ConcludedConfiguration;
  /** The encoded framework state for the new checkpoint. */
  readonly framework: Uint8Array;
}

export interface NewIncarnationOptions {
  readonly members: readonly Member[];
  /** Returns a random positive gid. */
  readonly drawGid: () => number;
  /**
   * Keeps the old gids, so that the clients' sessions and cursors stay valid. That is safe only if the old cluster is
   * gone for good, and had nothing newer.
   */
  readonly keepsGids?: boolean;
  /** The groups in the list of the backup, if it has one. */
  readonly listed: readonly ListedGroup[];
  /** The groups that were destroyed while the backup ran. */
  readonly destroyed?: readonly DestroyedGroup[];
  /** The groups that have no checkpoint, and are to begin empty. */
  readonly lacking: readonly number[];
  /** No group is to serve a slot that has two owners. */
  readonly conflicts?: readonly SlotConflict[];
}

/**
 * Converts all groups at once, because the directory in group 0 names them all.
 * @throws GaiosError CHECKPOINT_INCOMPLETE if a group does not fit the directory
 */
export const newIncarnations = (given: readonly OldGroup[], options: NewIncarnationOptions): NewGroup[] => {
  const { lacking } = options;
  const old = lacking.includes(0) ? [emptyGroup0(), ...given] : given;
  const concluded = new Map(old.map((group) => [group.manifest.groupIdx, concludedIn(group, options)]));
  const tables = new Map(old.map((group) => [group.manifest.groupIdx, slotsOf(group)]));
  const directory = newDirectory(directoryOf(old[0]!), concluded, tables, options);
  return old.map(({ manifest, state }) => {
    const { groupIdx, instanceId, checksum } = manifest;
    const own = concluded.get(groupIdx)!;
    const membership = encodeMembership(own.configuration);
    const machines = state.machines.map(({ smId, state: bytes }) => {
      if (smId === SYSTEM_SM_ID) return { smId, state: membership };
      if (smId === MASTER_SM_ID && options.keepsGids !== true) return { smId, state: restoredMaster(bytes) };
      if (smId === VERSIONS_SM_ID) return { smId, state: withoutSteps(bytes) };
      return { smId, state: smId === DIRECTORY_SM_ID ? directory : bytes };
    });
    const framework = encodeFrameworkState({ ...state, configuration: membership, machines });
    return { groupIdx, instanceId, checksum, concluded: own, framework };
  });
};

/** Group 0 as it was bootstrapped. The other groups need it for their directory. */
const emptyGroup0 = (): OldGroup => {
  const empty = new Uint8Array(0);
  const at = { instanceId: 1, checksum: 0, configuration: empty };
  const machines = [SYSTEM_SM_ID, MASTER_SM_ID, DIRECTORY_SM_ID, CHECKPOINT_SM_ID]
    .toSorted((a, b) => a - b)
    .map((smId) => ({ smId, state: smId === DIRECTORY_SM_ID ? encoded(new Map()) : empty }));
  return {
    manifest: { ...at, groupIdx: 0, gid: 0, machines: [], files: [], bytesTotal: 0 },
    concluded: { configuration: { gid: 0, version: 1, members: [] }, ballot: 0 },
    state: { ...at, format: 1, nowMs: 0, executions: [], clients: [], machines },
  };
};

const concludedIn = (
  { manifest, concluded, state }: OldGroup,
  { members, drawGid, keepsGids }: NewIncarnationOptions,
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
      gid: keepsGids === true && gid !== 0 ? gid : drawn,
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

const restoredMaster = (state: Uint8Array): Uint8Array => {
  const machine = new MasterStateMachine();
  machine.loadState(state);
  machine.restored();
  return machine.encodeState();
};

const recordedBallot = ({ machines }: FrameworkState): number => {
  const machine = new MasterStateMachine();
  const recorded = machines.find(({ smId }) => smId === MASTER_SM_ID);
  if (recorded !== undefined) machine.loadState(recorded.state);
  return machine.recorded?.ballot ?? 0;
};

/** Forgets which kinds the nodes have announced. The new nodes announce theirs. */
const encoded = (entries: DirectoryState['entries']): Uint8Array =>
  encodeDirectory({ entries, announced: new Map() });

const newDirectory = (
  entries: DirectoryState['entries'],
  concluded: ReadonlyMap<number, ConcludedConfiguration>,
  tables: ReadonlyMap<number, SlotTable>,
  { members, drawGid, listed, lacking, destroyed = [], conflicts = [] }: NewIncarnationOptions,
): Uint8Array => {
  const kinds = new Map(listed.map(({ groupIdx, kind }) => [groupIdx, kind]));
  const withSlots = [...tables].flatMap(([groupIdx, table]) => (table.size > 0 ? groupIdx : []));
  const wereCreated =
    [...concluded.values()].some(({ configuration }) => (configuration.life ?? 0) > 0) ||
    lacking.some((groupIdx) => (kinds.get(groupIdx) ?? '') !== '');
  // Without a directory, the nodes bootstrap the lacking groups from their options.
  if (entries.size + withSlots.length === 0 && !wereCreated && !lacking.includes(0) && destroyed.length === 0)
    return encoded(entries);
  const renewed = new Map(entries);
  for (const { groupIdx, life } of destroyed) {
    const { drained: _drained, ...entry } = entryOf(groupIdx, life, entries.get(groupIdx), '');
    renewed.set(groupIdx, { ...entry, state: 'destroyed' });
  }
  for (const [groupIdx, { configuration }] of concluded) {
    const entry = entryOf(groupIdx, configuration.life ?? 0, entries.get(groupIdx), kinds.get(groupIdx));
    renewed.set(groupIdx, moved(entry, configuration));
  }
  // A new incarnation, which its members bootstrap like a group that was just created.
  const notBootstrapped = [...renewed.values()].filter(
    (entry) => entry.state === 'live' && awaitsBootstrap(entry),
  );
  for (const groupIdx of [
    ...lacking.filter((each) => each !== 0),
    ...notBootstrapped.map((entry) => entry.groupIdx),
  ]) {
    const { life = 0, kind = kinds.get(groupIdx) ?? '' } = entries.get(groupIdx) ?? {};
    const initial = { gid: drawGid(), version: 0, members: toTarget(members) };
    renewed.set(groupIdx, { groupIdx, life: life + 1, state: 'live', kind, ...initial });
  }
  // Group 0 may be older than the others, and a group that begins empty may have had slots.
  for (const [groupIdx, entry] of renewed)
    if (groupIdx !== 0 && (withSlots.includes(groupIdx) || entries.get(groupIdx)?.hasSlots === true))
      renewed.set(groupIdx, { ...entry, hasSlots: true });
  for (const [groupIdx, { compared: _old, ...entry }] of renewed) {
    const disputed = disputesOf(conflicts, groupIdx, tables.get(groupIdx));
    renewed.set(groupIdx, {
      ...entry,
      ...(disputed.length > 0 && { compared: { gid: entry.gid, disputed } }),
    });
  }
  return encoded(new Map([...renewed].toSorted(([a], [b]) => a - b)));
};

/** A group that is younger than the checkpoint of group 0 can be added only if the backup lists its kind. */
const entryOf = (
  groupIdx: number,
  life: number,
  entry: GroupEntry | undefined,
  listedKind: string | undefined,
): GroupEntry => {
  if (entry?.life === life) return entry;
  const kind = life === 0 ? '' : listedKind;
  if (kind !== undefined && life >= (entry?.life ?? 0))
    return { groupIdx, life, kind, state: 'live', gid: 0, version: 0, members: [] };
  const detail = `group ${groupIdx} needs a checkpoint of group 0 that was made while it existed: make a new backup of both`;
  throw new GaiosError('CHECKPOINT_INCOMPLETE', detail, { facts: { groups: [groupIdx] } });
};

const moved = (entry: GroupEntry, { gid, version, members }: Configuration): GroupEntry => {
  if (entry.state === 'destroyed') return entry;
  const { drained, formerGids: _former, ...rest } = entry;
  return { ...rest, gid, version, members: toTarget(members), ...(drained && { drained: [] }) };
};
