/**
 * The directory of groups, as a state machine of group 0, of which every node is a member
 * (docs/internals/subsystems.md, "The directory of groups"). It lists the groups. The runtime starts and stops their
 * replicas.
 */

import { DIRECTORY_SM_ID, GaiosError, StateMachine, type ExecuteContext } from '@gaios/sm-base';
import type { Speaker } from '@gaios/core';
import { decodeCommand } from './directory-commands.ts';
import {
  decodeDirectory,
  encodeDirectory,
  executeCommand,
  NO_AUTOPILOT,
  type Announcement,
  type AutopilotState,
  type DirectoryChange,
  type GroupEntry,
} from './directory-state.ts';

/** The result of a command, for its proposer. */
export type DirectoryResult = DirectoryChange;

export interface DirectoryOptions {
  /**
   * The instance of group 0 up to which the log on disk is replayed at the start of the process. Changes up to it are
   * not reported one by one. `started` reports their result.
   */
  readonly replayedUpTo: number;
  /**
   * Called for each entry that is new or has changed. Normally it is called once for each change, in order. After the
   * start and after loading a checkpoint, it is called for every entry that differs from what was reported before.
   */
  readonly onGroup: (entry: GroupEntry) => void;
}

export class GroupDirectory extends StateMachine<DirectoryResult> {
  readonly smId = DIRECTORY_SM_ID;
  readonly #options: DirectoryOptions;
  #entries = new Map<number, GroupEntry>();
  #announced = new Map<number, Announcement>();
  #founders = new Map<number, readonly Speaker[]>();
  #autopilot = NO_AUTOPILOT;
  #started = false;
  /** The last reported entry of each index, as JSON. */
  readonly #lastReported = new Map<number, string>();

  constructor(options: DirectoryOptions) {
    super();
    this.#options = options;
  }

  /** All entries in order of index, including those of destroyed groups. */
  get entries(): GroupEntry[] {
    return [...this.#entries.values()].toSorted((a, b) => a.groupIdx - b.groupIdx);
  }

  /** The number of groups that are not destroyed. */
  get count(): number {
    let count = 0;
    for (const { state } of this.#entries.values()) if (state !== 'destroyed') count++;
    return count;
  }

  get(groupIdx: number): GroupEntry | undefined {
    return this.#entries.get(groupIdx);
  }

  /** The kinds that a node has announced; undefined: it has announced nothing yet. */
  announced(nodeId: number): Announcement | undefined {
    return this.#announced.get(nodeId);
  }

  /**
   * Returns the disks that may bootstrap a group. Returns undefined if the group is already bootstrapped, or if its
   * bootstrap needs all voters.
   */
  founders(groupIdx: number): readonly Speaker[] | undefined {
    return this.#founders.get(groupIdx);
  }

  get autopilot(): AutopilotState {
    return this.#autopilot;
  }

  /** Whether the log that was on disk at the start is executed. */
  get hasStarted(): boolean {
    return this.#started;
  }

  override execute(value: Uint8Array, { instanceId }: ExecuteContext): DirectoryResult {
    const command = decodeCommand(value);
    if (command === undefined) return { done: false, code: 'INVALID_ARGUMENT', facts: {} };
    if (instanceId > this.#options.replayedUpTo) this.started();
    const change = executeCommand(
      { entries: this.#entries, announced: this.#announced, autopilot: this.#autopilot },
      command,
    );
    if (!change.done) return change;
    this.#autopilot = change.autopilot ?? this.#autopilot;
    if (change.announced !== undefined) this.#announced.set(change.announced.nodeId, change.announced);
    for (const entry of change.entries) {
      this.#entries.set(entry.groupIdx, entry);
      if (entry.version > 0 || entry.state === 'destroyed') this.#founders.delete(entry.groupIdx);
    }
    if (command.op === 'create' && command.founders !== undefined)
      this.#founders.set(command.groupIdx, command.founders);
    if (this.#started) for (const entry of change.entries) this.#tell(entry);
    return change;
  }

  /** Call when the log that was on disk at the start is executed. Reports the entries once. */
  started(): void {
    if (this.#started) return;
    this.#started = true;
    for (const entry of this.entries) this.#tell(entry);
  }

  override query(): GroupEntry[] {
    return this.entries;
  }

  encodeState(): Uint8Array {
    return encodeDirectory({
      entries: this.#entries,
      announced: this.#announced,
      founders: this.#founders,
      autopilot: this.#autopilot,
    });
  }

  /**
   * Replaces the state by that of a checkpoint.
   *
   * @throws GaiosError STORAGE_DAMAGED
   */
  loadState(bytes: Uint8Array): void {
    const { entries, announced, founders, autopilot = NO_AUTOPILOT } = decodeDirectory(bytes);
    this.#autopilot = autopilot;
    this.#entries = new Map(entries);
    this.#announced = new Map(announced);
    this.#founders = new Map(founders);
    if (this.#started) for (const entry of this.entries) this.#tell(entry);
  }

  #tell(entry: GroupEntry): void {
    const text = JSON.stringify(entry);
    if (this.#lastReported.get(entry.groupIdx) === text) return;
    this.#lastReported.set(entry.groupIdx, text);
    this.#options.onGroup(entry);
  }
}

/** The error that the proposer of a refused command gets. */
export const errorOf = (result: DirectoryResult): GaiosError | undefined =>
  result.done ? undefined : new GaiosError(result.code, undefined, { facts: result.facts });
