/** The logs and checkpoints of a data folder, as `gaios log` reads them. Whatever needs writing goes to a temporary folder. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { GaiosError, type GroupMeta, type LogRecord, type StoredGroup } from '@gaios/sm-base';
import { decodeConcluded } from '@gaios/core';
import { nodeFiles, type StoredCheckpoint } from '@gaios/checkpoint';
import { ReadOnlyFolder } from '@gaios/storage-sqlite';
import { usableCheckpoints } from 'gaios/internal';
import { findCheckpoints, type Found, type FoundCheckpoint } from '../checkpoint/find.ts';
import { readFramework } from '../checkpoint/read.ts';
import { CliError } from '../failure.ts';
import { ranges } from '../table.ts';

/** Small, because Ctrl-C and a closed pipe are noticed only between two pages. */
const PAGE_BYTES = 256 * 1024;
export const INSTANCE_MAX = 2 ** 47 - 1;

/** What a checkpoint and the instances after it are given to. */
export interface Follower {
  restore(checkpoint: StoredCheckpoint, framework: Uint8Array): void;
}

export interface LogFolder {
  readonly groups: readonly GroupLog[];
  readonly found: Found;
  readonly signal: AbortSignal;
  /** @throws GaiosError UNKNOWN_GROUP */
  group(groupIdx: number): GroupLog;
  /** A new temporary folder. It is removed in the end. */
  scratch(): string;
}

/** @throws GaiosError as `ReadOnlyFolder` */
export const withLogFolder = async <T>(
  path: string,
  signal: AbortSignal,
  act: (folder: LogFolder) => Promise<T>,
): Promise<T> => {
  const temporary = makeTemporary();
  const scratch = (): string => mkdtempSync(join(temporary, 'part-'));
  let storage: ReadOnlyFolder | undefined;
  try {
    const opened = (storage = new ReadOnlyFolder(path, scratch()));
    const found = await findCheckpoints(resolve(path));
    const groups = opened
      .groups()
      .toSorted((a, b) => a.groupIdx - b.groupIdx)
      .map((stored) => new GroupLog(opened, stored, found, signal));
    return await act({ groups, found, signal, scratch, group: (groupIdx) => groupAmong(groups, groupIdx) });
  } finally {
    storage?.close();
    rmSync(temporary, { recursive: true, force: true });
  }
};

const makeTemporary = (): string => {
  try {
    return mkdtempSync(join(tmpdir(), 'gaios-log-'));
  } catch (cause) {
    throw new CliError(`a temporary folder is needed; set TMPDIR: ${(cause as Error).message}`, { cause });
  }
};

const groupAmong = (groups: readonly GroupLog[], groupIdx: number): GroupLog => {
  const group = groups.find((each) => each.groupIdx === groupIdx);
  if (group !== undefined) return group;
  const held = groups.length === 0 ? 'none' : ranges(groups.map((each) => each.groupIdx));
  const detail = `the folder has no log of group ${groupIdx}; its groups: ${held}`;
  throw new GaiosError('UNKNOWN_GROUP', detail, { facts: { groupIdx } });
};

export class GroupLog {
  readonly groupIdx: number;
  readonly meta: GroupMeta;
  readonly life: number;
  readonly gid: number;
  /** Those from which the log continues, oldest first. */
  readonly checkpoints: readonly FoundCheckpoint[];
  readonly #storage: ReadOnlyFolder;
  readonly #signal: AbortSignal;

  constructor(storage: ReadOnlyFolder, { groupIdx, meta }: StoredGroup, found: Found, signal: AbortSignal) {
    this.groupIdx = groupIdx;
    this.meta = meta;
    this.#storage = storage;
    this.#signal = signal;
    const { configuration } = (meta.configuration.length > 0 && decodeConcluded(meta.configuration)) || {};
    this.life = configuration?.life ?? 0;
    this.gid = configuration?.gid ?? 0;
    const own = found.checkpoints.filter((each) => each.groupIdx === groupIdx);
    const usable = configuration === undefined ? [] : usableCheckpoints(own, { ...meta, configuration });
    this.checkpoints = own.filter((each) => usable.includes(each));
  }

  /** Whether the log can be executed without a checkpoint. */
  get isWhole(): boolean {
    return this.meta.minChosen <= 1;
  }

  /**
   * The records in this range. Above `chosenUpTo` there may be gaps. Those before a damaged one are yielded first.
   * @throws GaiosError STORAGE_DAMAGED with `facts.instanceId`, if that is known
   */
  async *records(first: number, to: number): AsyncGenerator<LogRecord, void> {
    for (let from = first; from <= to;) {
      await setImmediate();
      this.#signal.throwIfAborted();
      const page = this.#page(from, to);
      this.#checkNoGap(from, page[0]?.instanceId);
      if (page.length === 0) return;
      for (const record of page) {
        this.#checkNoGap(from, record.instanceId);
        yield record;
        from = record.instanceId + 1;
      }
    }
  }

  /** Gives the follower the newest intact checkpoint up to an instance. Returns undefined if there is none. */
  async restore(follower: Follower, upTo: number): Promise<FoundCheckpoint | undefined> {
    for (const checkpoint of this.checkpoints.toReversed()) {
      if (checkpoint.manifest.instanceId > upTo) continue;
      try {
        follower.restore(checkpoint, await readFramework(nodeFiles, checkpoint));
        return checkpoint;
      } catch (error) {
        if (!isDamage(error)) throw error;
      }
    }
    return undefined;
  }

  #page(from: number, to: number): readonly LogRecord[] {
    try {
      return this.#storage.read({ groupIdx: this.groupIdx, from, to, bytesMax: PAGE_BYTES });
    } catch (error) {
      const at = damagedAt(error);
      if (at === undefined || at <= from || at > to) throw error;
      const before = this.#page(from, at - 1);
      if (before.length === 0) throw error;
      return before;
    }
  }

  #checkNoGap(instanceId: number, found: number | undefined): void {
    if (found === instanceId || instanceId > this.meta.chosenUpTo) return;
    const facts = { groupIdx: this.groupIdx, instanceId };
    throw new GaiosError('STORAGE_DAMAGED', `instance ${instanceId} is missing in the log`, { facts });
  }
}

export const isDamage = (error: unknown): error is GaiosError =>
  error instanceof GaiosError &&
  ['STORAGE_DAMAGED', 'CHECKPOINT_DAMAGED', 'CHECKPOINT_NOT_A_FILE'].includes(error.code);

export const damagedAt = (error: unknown): number | undefined => {
  const instanceId = isDamage(error) ? error.facts['instanceId'] : undefined;
  return typeof instanceId === 'number' ? instanceId : undefined;
};
