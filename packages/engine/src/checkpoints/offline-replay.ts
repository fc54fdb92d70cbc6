/**
 * Applies the rules of execution to a log that is read without a running node (`gaios log`). It uses the same code as a
 * node, but without a replica, a transport or a clock.
 */

import { DIRECTORY_SM_ID, SYSTEM_SM_ID } from '@gaios/sm-base';
import { replaceCodePointAt } from '@gaios/sm-base/internal';
import { encodeConcluded, type Configuration, type ReplicaView } from '@gaios/core';
import { encodeMembership, GroupDirectory } from '@gaios/config-sm';
import { frameworkPieces } from '@gaios/proto';
import type { FrozenGroup, ReplayOperation, StoredCheckpoint } from '@gaios/checkpoint';
import { declarationOf } from '../execution/declarations.ts';
import { freezeFramework, restoreFramework } from '../execution/framework-state.ts';
import { ReplayState } from '../execution/replay-state.ts';
import { CheckpointMarker } from './marker.ts';
import { SecondState } from './replay.ts';
import { baseOf, candidates } from './startup.ts';

/**
 * Returns an empty framework state. Its node id is 0, so that no proposal counts as this process's own. The members
 * come from the log's first configuration.
 */
const emptyState = (life: number): ReplayState => {
  replaceCodePointAt();
  return new ReplayState({ nodeId: 0, storageId: '', boot: 0 }, { members: [], life });
};

const emptyDirectory = (): GroupDirectory =>
  new GroupDirectory({ replayedUpTo: Infinity, onGroup: () => {} });

/** The checkpoints from which a node would continue this log, newest first. */
export const usableCheckpoints = (
  stored: readonly StoredCheckpoint[],
  log: Pick<ReplicaView, 'configuration' | 'chosenUpTo' | 'minChosen'>,
): readonly StoredCheckpoint[] => candidates(stored, log).usable;

/** Decides which operations the users' machines execute, and at what time. */
export class OfflineState {
  readonly #state: ReplayState;
  readonly #second: SecondState;
  readonly #groupIdx: number;

  /** `more` lists the built-in machines, with reserved ids, that the services run in this group. */
  constructor(groupIdx: number, life: number, more: SecondState['builtIn'] = []) {
    this.#state = emptyState(life);
    this.#second = new SecondState(
      this.#state,
      groupIdx,
      groupIdx === 0 ? [emptyDirectory(), ...more] : more,
    );
    this.#groupIdx = groupIdx;
  }

  /** The agreed time of the last instance. */
  get nowMs(): number {
    return this.#state.nowMs;
  }

  get configuration(): Configuration {
    return this.#state.configuration;
  }

  /** The version of a machine that is in force after the last instance. */
  versionOf(smId: number): number {
    return declarationOf(this.#state.declarations, smId).version;
  }

  /**
   * Overwrites a machine's version in force, and its `versionSteps`. Only `gaios dev` may do that, since it makes a new
   * cluster for each edit.
   */
  redeclare(smId: number, version: number, versionSteps: number): void {
    const snapshot = this.#state.snapshot();
    const declarations = snapshot.declarations.map((each) =>
      each.smId === smId ? { ...each, version, versionSteps } : each,
    );
    this.#state.restore({ ...snapshot, declarations });
  }

  get slots(): ReplayState['slots'] {
    return this.#state.slots;
  }

  get checksum(): number {
    return this.#state.checksum;
  }

  /**
   * Loads the framework's state from a checkpoint. @throws GaiosError CHECKPOINT_DAMAGED, STORAGE_DAMAGED,
   * STORAGE_NEWER_FORMAT
   */
  restore(checkpoint: StoredCheckpoint, framework: Uint8Array): void {
    this.#second.restore(framework, baseOf(checkpoint));
  }

  /**
   * Returns the operations of an instance that the users' machines must execute. Call once for each instance, in order.
   */
  open(instanceId: number, value: Uint8Array): readonly ReplayOperation[] {
    return this.#second.open(instanceId, value);
  }

  /**
   * Like `open`, for a caller that executes each operation before it takes the next. `result` must return the result of
   * the operation that was executed last.
   */
  each(instanceId: number, value: Uint8Array, result: () => unknown): Iterable<ReplayOperation> {
    return this.#second.each(instanceId, value, result);
  }

  /** Freezes the state for a checkpoint of the last instance, from which a new cluster is made. */
  freeze(instanceId: number): Omit<FrozenGroup, 'lastOperations'> {
    const { configuration, configurationBallot: ballot } = this.#state;
    const membership = {
      smId: SYSTEM_SM_ID,
      encodeState: () => encodeMembership(configuration),
      loadState: () => {},
    };
    const state = freezeFramework(instanceId, this.#state, [
      ...this.#second.builtIn,
      membership,
      new CheckpointMarker(),
    ]);
    return {
      groupIdx: this.#groupIdx,
      gid: configuration.gid,
      instanceId,
      checksum: state.checksum,
      configuration: encodeConcluded({ configuration, ballot }),
      framework: frameworkPieces(state),
      versionOf: (smId) => this.versionOf(smId),
    };
  }
}

/** Follows the log of group 0, which alone records the kinds of the other groups. */
export class OfflineDirectory {
  readonly #state = emptyState(0);
  readonly #directory = emptyDirectory();

  restore(checkpoint: StoredCheckpoint, framework: Uint8Array): void {
    restoreFramework(framework, baseOf(checkpoint), this.#state, [this.#directory]);
  }

  open(instanceId: number, value: Uint8Array): void {
    for (const { smId, value: command, batchIndex, nowMs } of this.#state.open(instanceId, value, 0)
      .operations) {
      if (smId === DIRECTORY_SM_ID)
        this.#directory.execute(command, { groupIdx: 0, instanceId, batchIndex, nowMs });
    }
  }

  /** The groups that exist. Without a directory, these are the initial ones. */
  groups(initialGroups: number): number[] {
    const { entries } = this.#directory;
    if (entries.length === 0) return Array.from({ length: initialGroups }, (_, groupIdx) => groupIdx);
    return entries.filter(({ state }) => state === 'live').map(({ groupIdx }) => groupIdx);
  }

  get hasMovedSlots(): boolean {
    return this.#directory.entries.some(({ hasSlots }) => hasSlots);
  }

  incarnationOf(groupIdx: number): number {
    return this.#directory.get(groupIdx)?.life ?? 0;
  }

  /** The kind of a group, or undefined if the directory does not know this incarnation of it. */
  kindOf(groupIdx: number, life: number): string | undefined {
    const entry = this.#directory.get(groupIdx);
    return entry?.life === life ? entry.kind : undefined;
  }
}
