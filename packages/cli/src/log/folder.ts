/** A data folder or a backup as a source of logs. Whatever needs writing goes to a temporary folder. */

import { resolve } from 'node:path';
import { GaiosError, type StoredGroup } from '@gaios/sm-base';
import { decodeConcluded } from '@gaios/core';
import { ReadOnlyFolder } from '@gaios/storage-sqlite';
import { OfflineDirectory, usableCheckpoints } from '@gaios/engine/internal';
import { findCheckpoints, type Found, type FoundCheckpoint } from '../checkpoint/find.ts';
import { GroupLog, type GroupLogParts } from './group-log.ts';
import { skipsIn } from './skips.ts';
import { unknownGroup, type LogSource } from './source.ts';
import { withScratch } from '../temporary.ts';

/** How much log is read at once. It is small, because Ctrl-C and a closed pipe are noticed only between two pages. */
const PAGE_BYTES = 256 * 1024;

export interface FolderGroup extends GroupLogParts {
  /** The number of groups with which the cluster began. It matters only in group 0. */
  readonly initialGroups: number | undefined;
}

interface Context extends Pick<LogSource, 'kind' | 'signal' | 'scratch'> {
  /** The directory of groups. Default: the directory at the end of the log of group 0. */
  readonly directory?: OfflineDirectory;
}

/**
 * Opens a data folder read-only, and calls `act` with its logs. `backup` adds checkpoints from which the logs may
 * continue; if it is given, checkpoints of a replica that differs are not used. `others` are further data folders of
 * the cluster, whose skips count, too.
 * @throws GaiosError as `ReadOnlyFolder`
 */
export const withLogFolder = <T>(
  path: string,
  signal: AbortSignal,
  act: (folder: LogFolder) => Promise<T>,
  backup?: readonly FoundCheckpoint[],
  others: readonly string[] = [],
): Promise<T> =>
  withScratch(async (scratch) => {
    const storage = new ReadOnlyFolder(path, scratch());
    try {
      const found = await findCheckpoints(resolve(path));
      const checkpoints = [...found.checkpoints, ...(backup ?? [])]
        .filter(({ differs }) => !differs || backup === undefined)
        .toSorted((a, b) => a.manifest.instanceId - b.manifest.instanceId);
      const skips = skipsIn([path, ...others]);
      const groups = storage
        .groups()
        .map((stored) => ({ skips, ...storedGroup(storage, stored, checkpoints) }));
      return await act(new LogFolder(found, groups, { kind: 'folder', signal, scratch }));
    } finally {
      storage.close();
    }
  });

/** Like `withLogFolder`, but also accepts a backup, which has a checkpoint of each group and an empty log after it. */
export const withFolderOrBackup = async <T>(
  path: string,
  signal: AbortSignal,
  act: (folder: LogFolder) => Promise<T>,
): Promise<T> => {
  const found = await findCheckpoints(resolve(path)).catch(() => undefined);
  if (found === undefined || found.isDataFolder || found.groups.length === 0)
    return withLogFolder(path, signal, act);
  const newest = new Map(found.checkpoints.map((each) => [each.groupIdx, each]));
  const groups = [...newest.values()].map(backedUpGroup);
  return withScratch((scratch) => act(new LogFolder(found, groups, { kind: 'backup', signal, scratch })));
};

const storedGroup = (
  storage: ReadOnlyFolder,
  { groupIdx, meta }: StoredGroup,
  found: readonly FoundCheckpoint[],
): FolderGroup => {
  const { configuration } = (meta.configuration.length > 0 && decodeConcluded(meta.configuration)) || {};
  const own = found.filter((each) => each.groupIdx === groupIdx);
  const usable = configuration === undefined ? [] : usableCheckpoints(own, { ...meta, configuration });
  return {
    groupIdx,
    meta,
    life: configuration?.life ?? 0,
    gid: configuration?.gid ?? 0,
    formerGids: (configuration?.formerEras ?? []).map(({ gid }) => gid),
    initialGroups: configuration?.initialGroups,
    checkpoints: own.filter((each) => usable.includes(each)),
    read: (from, to) => storage.read({ groupIdx, from, to, bytesMax: PAGE_BYTES }),
  };
};

export const backedUpGroup = (checkpoint: FoundCheckpoint): FolderGroup => {
  const { groupIdx, gid, instanceId, checksum } = checkpoint.manifest;
  const { configuration } = decodeConcluded(checkpoint.manifest.configuration) ?? {};
  return {
    groupIdx,
    meta: { minChosen: instanceId + 1, chosenUpTo: instanceId, checksum },
    life: configuration?.life ?? 0,
    gid,
    initialGroups: configuration?.initialGroups,
    checkpoints: [checkpoint],
    read: () => [],
  };
};

export class LogFolder implements LogSource {
  readonly kind: LogSource['kind'];
  readonly groupIdxs: readonly number[];
  readonly signal: AbortSignal;
  readonly scratch: LogSource['scratch'];
  readonly found: Found;
  readonly #groups: ReadonlyMap<number, FolderGroup>;
  #directory: Promise<OfflineDirectory> | undefined;

  constructor(found: Found, groups: readonly FolderGroup[], { kind, signal, scratch, directory }: Context) {
    this.#directory = directory && Promise.resolve(directory);
    this.kind = kind;
    this.signal = signal;
    this.scratch = scratch;
    this.found = found;
    this.#groups = new Map(groups.map((group) => [group.groupIdx, group]));
    this.groupIdxs = [...this.#groups.keys()].toSorted((a, b) => a - b);
  }

  /** @throws GaiosError UNKNOWN_GROUP */
  group(groupIdx: number): GroupLog {
    const group = this.#groups.get(groupIdx);
    if (group === undefined) throw unknownGroup(this, groupIdx);
    return new GroupLog(group, this.signal);
  }

  open(groupIdx: number): Promise<GroupLog> {
    return Promise.resolve().then(() => this.group(groupIdx));
  }

  async kindOf({ groupIdx, life }: GroupLog): Promise<string> {
    if (life === 0) return '';
    // In an archive, the group may be a later incarnation than the one in the backup.
    const listed =
      this.kind === 'archive'
        ? undefined
        : this.found.contents?.groups.find((each) => each.groupIdx === groupIdx);
    const kind = listed?.kind ?? (await this.#readDirectory()).kindOf(groupIdx, life);
    if (kind !== undefined) return kind;
    const detail = `group 0 in this folder does not record the kind of group ${groupIdx}`;
    throw new GaiosError('UNKNOWN_GROUP', detail, { facts: { groupIdx } });
  }

  async lacking(): Promise<number[]> {
    const zero = this.#groups.get(0);
    const named = zero === undefined ? [0] : (await this.#readDirectory()).groups(zero.initialGroups ?? 1);
    const listed = this.found.contents?.groups.map(({ groupIdx }) => groupIdx) ?? [];
    const destroyed = this.kind === 'archive' ? undefined : this.found.contents?.destroyed;
    return [...new Set([...named, ...listed])].filter(
      (groupIdx) =>
        !this.#groups.has(groupIdx) && destroyed?.some((each) => each.groupIdx === groupIdx) !== true,
    );
  }

  #readDirectory(): Promise<OfflineDirectory> {
    return (this.#directory ??= readDirectory(this.group(0)));
  }
}

/** The groups of the cluster after this instance of group 0. */
export const readDirectory = async (
  zero: GroupLog,
  upTo = zero.meta.chosenUpTo,
): Promise<OfflineDirectory> => {
  const directory = new OfflineDirectory();
  const base = await zero.restore(directory, upTo);
  const records = zero.records((base?.manifest.instanceId ?? 0) + 1, upTo);
  for await (const { instanceId, value } of records) directory.open(instanceId, value);
  return directory;
};
