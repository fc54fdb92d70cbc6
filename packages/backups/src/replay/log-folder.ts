/** Logs that were found in a data folder, a backup or an archive, as a source for replays. */

import { GaiosError } from '@gaios/sm-base';
import { decodeConcluded } from '@gaios/core';
import { OfflineDirectory } from '@gaios/engine/internal';
import type { Found, FoundCheckpoint } from './find.ts';
import { GroupLog, type GroupLogParts } from './group-log.ts';
import { unknownGroup, type LogSource } from './source.ts';

export interface FolderGroup extends GroupLogParts {
  /** The number of groups with which the cluster began. It matters only in group 0. */
  readonly initialGroups: number | undefined;
}

interface Context extends Pick<LogSource, 'kind' | 'signal' | 'scratch'> {
  /** The directory of groups. Default: the directory at the end of the log of group 0. */
  readonly directory?: OfflineDirectory;
}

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

  /** Whether slots may have moved. A folder without group 0 cannot rule that out. */
  async hasMovedSlots(): Promise<boolean> {
    return !this.#groups.has(0) || (await this.#readDirectory()).hasMovedSlots;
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
