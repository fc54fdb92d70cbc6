/**
 * Puts together the parts of the directory of groups on this node: the state machine in group 0, the groups that run
 * according to it, what this node reports to it, and the user's calls.
 */

import { Alarm } from '@gaios/checkpoint';
import { DIRECTORY_SM_ID, GaiosError, type StateMachine } from '@gaios/sm-base';
import {
  encodeCommand,
  GroupDirectory,
  toTarget,
  type DirectoryResult,
  type TargetMember,
} from '@gaios/config-sm';
import { boundStorage, memberOf } from '@gaios/core';
import type { CallOptions, GroupInfo, NodeEvents, ProposeResult } from '../api/types.ts';
import type { Deadlines } from '../util/deadlines.ts';
import { noneInGroup0 } from './leaving.ts';
import { DirectoryCalls } from './calls.ts';
import { DirectoryReports } from './reports.ts';
import type { FrameworkMachine } from '../execution/framework-state.ts';
import type { Group } from '../group/group.ts';
import { initialCount } from '../recovery/bootstrap.ts';
import { GroupReconciler, type GroupReconcilerParts } from './reconciler.ts';
import type { CheckedOptions } from '../api/options.ts';
import { StartBarrier } from './start-barrier.ts';

export interface DirectoryManagerParts extends Pick<
  GroupReconcilerParts,
  | 'bootstrap'
  | 'hadLog'
  | 'stored'
  | 'table'
  | 'telemetry'
  | 'make'
  | 'started'
  | 'stopped'
  | 'idle'
  | 'outlast'
  | 'drop'
> {
  readonly options: CheckedOptions;
  readonly deadlines: Deadlines;
  readonly nowMs: () => number;
  readonly nextInteger: () => number;
  readonly isUp: (nodeId: number) => boolean;
  /** Tells the user. */
  readonly groupChanged: (group: GroupInfo) => void;
}

/** Time until a group that met a shortage is started again. */
const START_RETRY_MS = 1_000;

export class DirectoryManager {
  readonly machine: GroupDirectory;
  readonly calls: DirectoryCalls;
  readonly reconciler: GroupReconciler;
  readonly #parts: DirectoryManagerParts;
  readonly #reports: DirectoryReports;
  readonly #startBarrier: StartBarrier;
  readonly #retry: Alarm;
  readonly #replayTo: number;
  #isRead = false;

  constructor(parts: DirectoryManagerParts) {
    const { options, stored, table, deadlines, nowMs, isUp, telemetry } = parts;
    const { nodeId, tuning, groupKinds: kinds } = options;
    const groupCount = initialCount(options.groupCount, stored);
    this.#parts = parts;
    this.#replayTo = stored.get(0)?.stored?.meta.chosenUpTo ?? 0;
    const directory = new GroupDirectory({
      replayedUpTo: this.#replayTo,
      onGroup: (entry) => this.#heard(entry),
    });
    this.machine = directory;
    const changed = (groupIdx: number): void => this.calls.check(groupIdx);
    const awaitBarrier = (groupIdx: number): void => this.#startBarrier.add(groupIdx);
    const postponed = new Set<number>();
    const retry = new Alarm({ deadlines, nowMs }, () => {
      const due = [...postponed];
      postponed.clear();
      for (const groupIdx of due) this.#safely(() => this.reconciler.reconcile(groupIdx));
    });
    this.#retry = retry;
    const reconcileLater = (groupIdx: number): void => {
      postponed.add(groupIdx);
      if (!retry.isSet) retry.in(START_RETRY_MS);
    };
    this.reconciler = new GroupReconciler({
      ...parts,
      nodeId,
      groupCount,
      directory,
      changed,
      awaitBarrier,
      reconcileLater,
    });
    this.#startBarrier = new StartBarrier({
      deadlines,
      nowMs,
      retryMs: tuning.heartbeatIntervalMs,
      // Only with a bound disk: a disk that group 0 will never bind has to be emptied, and that would end a group that
      // was founded on it.
      barrier: () => this.#barrier({ timeoutMs: tuning.timeoutMs }, true),
      passed: (groupIdx) => this.#safely(() => this.reconciler.barrierPassed(groupIdx)),
    });
    this.#reports = new DirectoryReports({
      nodeId,
      kinds,
      directory,
      table,
      deadlines,
      limits: tuning,
      nowMs,
      isUp,
      groupCount: () => this.reconciler.groupCount,
      maySpeak: () => table.at(0)?.refusal(true) === undefined,
      propose: async (command) => {
        try {
          const { result } = await this.#propose(encodeCommand(command), { timeoutMs: tuning.timeoutMs });
          const { done } = result;
          if (!done) telemetry.log('debug', 'the directory did not accept a report', { command, result });
        } catch (error) {
          // It is proposed again as long as it is true.
          telemetry.log('debug', 'a report to the directory failed, and will be repeated', {
            command,
            error,
          });
        }
      },
      ticked: () => this.calls.checkAll(),
    });
    this.calls = new DirectoryCalls({
      directory,
      deadlines,
      limits: tuning,
      groupCount: () => this.reconciler.groupCount,
      nowMs,
      newGid: () => Math.max(1, parts.nextInteger()),
      isUp: (id) => id === nodeId || isUp(id),
      nodes: () => toTarget(table.at(0)?.members ?? []),
      barrier: (call) => this.#barrier(call),
      propose: async (command, call) => (await this.#propose(encodeCommand(command), call)).result,
      holds: (groupIdx, incarnation) => this.reconciler.holds(groupIdx, incarnation),
      progress: (event: NodeEvents['groupProgress'][0]) => telemetry.emit('groupProgress', event),
    });
  }

  builtIn(groupIdx: number): readonly (StateMachine & FrameworkMachine)[] {
    return groupIdx === 0 ? [this.machine] : [];
  }

  /** A group has executed up to `upTo`. Only group 0 matters here. */
  executed(groupIdx: number, upTo: number): void {
    if (groupIdx !== 0 || upTo < this.#replayTo) return;
    this.calls.check(0);
    if (this.#isRead) return;
    this.#isRead = true;
    this.machine.started();
    this.#safely(() => this.reconciler.directoryRead());
  }

  /**
   * Refuses a change after which no voter of the group could propose in group 0. Nobody could tell the directory about
   * new members of such a group, so it would never get one.
   * @throws GaiosError LAST_VOTER
   */
  checkMembers(groupIdx: number, members: readonly TargetMember[]): void {
    const { table } = this.#parts;
    const [zero, group] = [table.at(0)?.view.configuration, table.at(groupIdx)?.view.configuration];
    if (zero === undefined || group === undefined || this.machine.get(groupIdx) === undefined) return;
    // A node that was added to group 0 again with its former disk cannot propose there.
    const speaks = ({ nodeId, role }: TargetMember): boolean =>
      role === 'voter' &&
      memberOf(zero, nodeId) !== undefined &&
      zero.formerDisks?.includes(boundStorage(group, nodeId)) !== true;
    if (members.some(speaks) || !group.members.some(speaks)) return;
    const voters = members.filter(({ role }) => role === 'voter');
    throw noneInGroup0(
      groupIdx,
      voters.map(({ nodeId }) => nodeId),
    );
  }

  /** The leader or the members of the group may have changed. */
  check({ groupIdx }: Pick<Group, 'groupIdx'>): void {
    if (groupIdx !== 0) this.#reports.check(groupIdx);
    else
      for (const entry of this.machine.entries)
        if (entry.state === 'draining') this.#reports.check(entry.groupIdx);
  }

  /** The node closes, or group 0 has stopped. */
  end(code: 'CLOSED' | 'GROUP_STOPPED', cause?: unknown): void {
    this.#reports.stop();
    this.#startBarrier.stop();
    this.#retry.cancel();
    this.calls.endAll(code, cause);
  }

  /** All groups. Without a directory, these are the groups that run here. */
  show(): GroupInfo[] {
    const { table } = this.#parts;
    const entries = this.machine.entries;
    if (entries.length > 0) return entries.map((entry) => this.info(entry));
    return table.all.map(({ groupIdx, view, bootstrap, members }) => {
      const { gid, configuration } = view;
      const { life, kind } = bootstrap;
      const { version } = configuration;
      return {
        groupIdx,
        gid,
        life,
        kind,
        state: 'live',
        version,
        members: toTarget(members),
        runsHere: true,
      };
    });
  }

  #heard(entry: Omit<GroupInfo, 'runsHere'>): void {
    this.#safely(() => {
      this.reconciler.reconcile(entry.groupIdx);
      this.#reports.check(entry.groupIdx);
      if (entry.groupIdx === 0) this.#reports.checkSelf();
      this.calls.check(entry.groupIdx);
      this.#parts.groupChanged(this.info(entry));
    });
  }

  /** Completes an entry of the directory with what this node knows. */
  info(entry: Omit<GroupInfo, 'runsHere'>): GroupInfo {
    const group = this.#parts.table.at(entry.groupIdx);
    const runsHere = group !== undefined && group.bootstrap.life === entry.life;
    // The directory learns the gid of an initial group only with the first change that is reported of it.
    const gid = entry.gid === 0 && runsHere ? group.gid : entry.gid;
    if (entry.groupIdx !== 0 || group === undefined) return { ...entry, gid, runsHere };
    // For the members of group 0, its own log is the source. Every node has it.
    const { version } = group.view.configuration;
    return { ...entry, gid, version, members: toTarget(group.members), runsHere };
  }

  /** Runs `work` during an execution, which must not fail because of it. */
  #safely(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#parts.telemetry.log('error', 'a group could not be started or ended', { error });
    }
  }

  async #barrier(options: CallOptions, isBound = false): Promise<void> {
    const group = this.#speaker(isBound);
    await group.reads.start({ smId: 0, query: undefined, options });
  }

  async #propose(payload: Uint8Array, options: CallOptions): Promise<ProposeResult<DirectoryResult>> {
    const group = this.#speaker(true);
    const requests = [{ smId: DIRECTORY_SM_ID, payload }];
    const call = {
      requests,
      contexts: [undefined],
      single: true,
      options: { ...options, waitForRoom: true },
    };
    return (await group.proposals.start(call)) as ProposeResult<DirectoryResult>;
  }

  #speaker(forProposal: boolean): Group {
    const group = this.#parts.table.at(0);
    const refusal = group?.refusal(forProposal);
    if (group === undefined || refusal !== undefined) throw refusal ?? new GaiosError('UNKNOWN_GROUP');
    return group;
  }
}
