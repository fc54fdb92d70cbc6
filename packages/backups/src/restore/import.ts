/**
 * Builds the data folders of a new cluster from checkpoints. The nodes must agree on each other's disks and on the gid of
 * each group. So it builds the folders of all nodes at once, or that of one node from a seed (seed.ts). They appear in the
 * output folder when all are complete.
 */

import { randomInt } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { GaiosError, isSameAddress, type GroupWrite } from '@gaios/sm-base';
import { encodeConcluded, type Member } from '@gaios/core';
import type { TargetMember } from '@gaios/config-sm';
import {
  CheckpointStore,
  CheckpointWriter,
  FRAMEWORK_SM_ID,
  join,
  makeDurableFolder,
  nodeFiles as files,
  privateFiles,
} from '@gaios/checkpoint';
import {
  copyIdFor,
  slotConflicts,
  withCopyId,
  type Purpose,
  type SlotConflict,
} from '@gaios/engine/internal';
import { manifestCodec } from '@gaios/proto';
import type { OnBytes } from '../backups/back-up.ts';
import type { ListedGroup } from '../backups/contents.ts';
import { slotsOf } from '../backups/old-group.ts';
import { fillTarget } from '../backups/target.ts';
import { findCheckpoints, type Found, type FoundCheckpoint } from '../replay/find.ts';
import { checkHash, readGroup, unverifiedPieces, type Progress } from '../replay/read.ts';
import { loadable, type LoadableOptions } from './examine.ts';
import { incomplete, lacksOf } from './lacks.ts';
import { newIncarnations, type NewGroup } from './new-incarnation.ts';
import { drawing, seededDisk, seededGids } from './seed.ts';
import { newest } from './select.ts';

export interface ImportOptions extends Pick<LoadableOptions, 'ports' | 'onRebuilt' | 'onUndecodable'> {
  /** Returns the folder of the backup. `scratch` is a place for folders that are removed afterwards. */
  readonly fetch: (scratch: string) => Promise<string>;
  /** The new folder, with a data folder for each node. */
  readonly out: string;
  readonly nodes: readonly TargetMember[];
  readonly as: Purpose;
  /** Builds only the folder of this node, as `out` itself. */
  readonly only?: { readonly nodeId: number; readonly seed: string } | undefined;
  /** Groups without a checkpoint begin empty. */
  readonly partial: boolean;
  /** Keeps the gids of the old cluster. `NewIncarnationOptions` says when that is safe. */
  readonly keepsGids?: boolean;
  /** The checkpoints were just made by machines in this process, and need no examination. */
  readonly isOwn?: boolean;
  readonly signal: AbortSignal;
  readonly onBegin: (bytesTotal: number) => OnBytes;
}

export interface Imported {
  readonly nodes: readonly { readonly nodeId: number; readonly folder: string; readonly storageId: string }[];
  readonly groups: readonly {
    readonly groupIdx: number;
    readonly gid: number;
    readonly instanceId: number;
  }[];
  readonly lacks: readonly ListedGroup[];
  /** Absent unless the groups are from different moments, and that has left slots with two owners or none. */
  readonly slotConflicts?: readonly SlotConflict[];
  /** Set if the cluster is a copy. */
  readonly copyId: number | undefined;
}

/** The number of gids to draw from, large enough that two random ones never collide in practice. */
const GIDS = 2 ** 48 - 1;

export const nodeFolder = (out: string, nodeId: number): string => join(out, `node-${nodeId}`);

/**
 * @throws GaiosError DUPLICATE_MEMBER, ADDRESS_IN_USE, NO_VOTERS; CHECKPOINT_NOT_FOUND, …_INCOMPLETE, …_AHEAD,
 *   …_DAMAGED, …_TARGET; STORAGE_…
 */
export const importCheckpoints = async (options: ImportOptions): Promise<Imported> => {
  checkNodes(options.nodes);
  return fillTarget(options.out, async (part) => {
    // Here there has to be room for the data anyway, which a temporary folder in memory may lack.
    const scratch = join(part, '.scratch');
    await files.makeFolder(part);
    await privateFiles.makeFolder(scratch);
    const imported = await build(await options.fetch(scratch), part, scratch, options);
    await files.remove(scratch);
    return imported;
  });
};

const build = async (
  from: string,
  part: string,
  scratch: string,
  options: ImportOptions,
): Promise<Imported> => {
  const { out, nodes, only } = options;
  const backup = await findCheckpoints(from);
  const found = [...newest(backup, {})];
  const old = await Promise.all(found.map(readGroup));
  const lacks = lacksOf(
    backup,
    old.find(({ manifest }) => manifest.groupIdx === 0),
  );
  checkLacks(backup, lacks, options.partial);
  const place = { ...options, scratch: () => mkdtempSync(join(scratch, 'copy-')) };
  if (options.isOwn !== true)
    for (const [at, each] of found.entries()) found[at] = await loadable(each, place);
  const lacking = lacks.filter(({ id }) => id === undefined).map(({ groupIdx }) => groupIdx);
  const { groups: listed = [], destroyed = [] } = backup.contents ?? {};
  const drawGid = only === undefined ? () => randomInt(1, GIDS) : seededGids(only.seed, nodes, old);
  const storageIds = await (only === undefined
    ? makeDisks(part, options)
    : makeSeededDisk(part, options, only));
  const members = nodes
    .map((node): Member => ({ ...node, storageId: storageIds.get(node.nodeId) ?? '' }))
    .toSorted((a, b) => a.nodeId - b.nodeId);
  const keepsGids = options.keepsGids === true;
  const conflicts = slotConflicts(new Map(old.map((group) => [group.manifest.groupIdx, slotsOf(group)])));
  const groups = newIncarnations(old, { members, listed, destroyed, lacking, conflicts, keepsGids, drawGid });
  const bytes = found.reduce((sum, { manifest }) => sum + manifest.bytesTotal, 0);
  const built = members.filter(({ nodeId }) => only === undefined || nodeId === only.nodeId);
  const folderIn = (folder: string, nodeId: number): string =>
    only === undefined ? nodeFolder(folder, nodeId) : folder;
  const onBytes = options.onBegin(bytes * built.length);
  const copyId = copyIdFor(options.as, groups[0]!.concluded.configuration.gid);
  for (const { nodeId } of built) {
    await fillFolder(folderIn(part, nodeId), nodeId, found, groups, { ...options, onBytes, copyId });
  }
  return {
    nodes: built.map(({ nodeId, storageId }) => ({ nodeId, folder: folderIn(out, nodeId), storageId })),
    groups: groups.map(({ groupIdx, instanceId, concluded }) => ({
      groupIdx,
      gid: concluded.configuration.gid,
      instanceId,
    })),
    lacks,
    ...(conflicts.length > 0 && { slotConflicts: conflicts }),
    copyId,
  };
};

const repeated = <T>(values: readonly T[], isSame: (a: T, b: T) => boolean = Object.is): T | undefined =>
  values.find((value, at) => values.slice(0, at).some((earlier) => isSame(earlier, value)));

const checkNodes = (nodes: readonly TargetMember[]): void => {
  const nodeId = repeated(nodes.map((node) => node.nodeId));
  if (nodeId !== undefined) throw new GaiosError('DUPLICATE_MEMBER', undefined, { facts: { nodeId } });
  const address = repeated(
    nodes.map((node) => node.address),
    isSameAddress,
  );
  if (address !== undefined) throw new GaiosError('ADDRESS_IN_USE', undefined, { facts: { address } });
  if (!nodes.some(({ role }) => role === 'voter')) throw new GaiosError('NO_VOTERS');
};

const checkLacks = ({ contents }: Found, lacks: readonly ListedGroup[], partial: boolean): void => {
  // These may be the leftovers of an interrupted backup, and nothing tells which groups there were.
  if (contents === undefined && lacks[0]?.groupIdx === 0)
    throw incomplete(lacks, 'It has no list of its groups either, so it may have been cut off');
  if (lacks.length > 0 && !partial)
    throw incomplete(
      lacks,
      'To restore it as it is, add --partial; a group without a checkpoint then starts empty',
    );
};

/** Creates the storage of each node, which draws its own disk id. Returns the disk ids by node. */
const makeDisks = async (
  part: string,
  { nodes, ports }: ImportOptions,
): Promise<ReadonlyMap<number, string>> => {
  const disks = new Map<number, string>();
  for (const { nodeId } of nodes) {
    const storage = await ports.openStorage({ dataDir: nodeFolder(part, nodeId), nodeId });
    disks.set(nodeId, storage.identity.storageId);
    await storage.close();
  }
  return disks;
};

/** Creates the storage of one node. Returns the disk ids of all. */
const makeSeededDisk = async (
  dataDir: string,
  { nodes, ports }: ImportOptions,
  { nodeId, seed }: NonNullable<ImportOptions['only']>,
): Promise<ReadonlyMap<number, string>> => {
  const storage = await ports.openStorage({ dataDir, nodeId, random: drawing(seededDisk(seed, nodeId)) });
  await storage.close();
  return new Map(nodes.map((node) => [node.nodeId, seededDisk(seed, node.nodeId)]));
};

const fillFolder = async (
  dataDir: string,
  nodeId: number,
  found: readonly FoundCheckpoint[],
  groups: readonly NewGroup[],
  { ports, copyId, ...progress }: Progress & Pick<ImportOptions, 'ports'> & Pick<Imported, 'copyId'>,
): Promise<void> => {
  const root = join(dataDir, 'checkpoints');
  await makeDurableFolder(files, root);
  const store = await CheckpointStore.open({ files, codec: manifestCodec }, { root });
  const byGroup = new Map(found.map((each) => [each.groupIdx, each]));
  for (const group of groups) await writeCheckpoint(store, byGroup.get(group.groupIdx), group, progress);
  const storage = await ports.openStorage({ dataDir, nodeId, ifMoved: 'refuse' });
  try {
    await storage.commit(groups.map(writeOf), withCopyId(await storage.nodeRecord(), copyId));
  } finally {
    await storage.close();
  }
};

const writeCheckpoint = async (
  store: CheckpointStore,
  found: FoundCheckpoint | undefined,
  { groupIdx, instanceId, checksum, concluded, framework }: NewGroup,
  progress: Progress,
): Promise<void> => {
  const { machines = [], files: named = [] } = found?.manifest ?? {};
  const writer = await CheckpointWriter.begin(store, groupIdx);
  await writer.addFramework([framework]);
  for (const machine of machines) writer.addMachine(machine.smId, machine.instanceId);
  for (const file of named) {
    if (file.smId === FRAMEWORK_SM_ID) continue;
    const { sha256 } = await writer.addFile(file.smId, file.path, unverifiedPieces(found!, file, progress));
    checkHash(found!, file, sha256);
  }
  const configuration = encodeConcluded(concluded);
  await writer.finish({ gid: concluded.configuration.gid, instanceId, checksum, configuration });
};

/** An empty log that begins after the checkpoint. The promise is at least the ballot that chose the configuration. */
const writeOf = ({ groupIdx, instanceId, checksum, concluded }: NewGroup): GroupWrite => ({
  groupIdx,
  meta: {
    promised: concluded.ballot,
    promisedTo: '',
    chosenUpTo: instanceId,
    checksum,
    minChosen: instanceId + 1,
    configuration: encodeConcluded(concluded),
  },
});
