/**
 * Checks how nodes join a group (invariants M4, M9 and O21). A disk is bound only when it holds the configuration, and a
 * member gets its vote only when it has executed its own addition. A node that has never been a member fetches nothing.
 */

import { boundStorage, isInitial, membersOf, votersOf, type Configuration, type Message } from '@gaios/core';
import { violated, type AppliedChange } from '@gaios/testkit-base/internal';
import type { LogChecker } from './log.ts';
import type { OpenDisk } from './readmissions.ts';

interface Joiner {
  readonly nodeId: number;
  readonly disk: { readonly storageId: string };
}

export class Joins {
  readonly #logs: readonly LogChecker[];
  /** By disk and group: the highest instance that the disk has ever executed. */
  readonly #executed = new Map<string, number>();
  /** The processes that were asked for a forced change, with its group. */
  readonly #forced = new Set<string>();
  /** By group: the highest instance that any node has executed. */
  readonly #executedByAny: number[] = [];
  /** By node and group: how far any node had executed the group when the node first asked for its log. */
  readonly #asked = new Map<string, { nodeId: number; groupIdx: number; executed: number }>();
  /** By incarnation and group: the newest configuration that a peer has sent to the process. */
  readonly #told = new Map<string, Configuration>();
  /** By group: how many of its changes are checked. */
  readonly #checked: number[] = [];

  constructor(logs: readonly LogChecker[]) {
    this.#logs = logs;
  }

  executed({ disk }: Joiner, groupIdx: number, upTo: number): void {
    const key = `${disk.storageId}/${groupIdx}`;
    this.#executed.set(key, Math.max(upTo, this.#executed.get(key) ?? 0));
    this.#executedByAny[groupIdx] = Math.max(upTo, this.#executedByAny[groupIdx] ?? 0);
  }

  /** Called when a message leaves a node. Every node needs group 0. */
  sent({ nodeId }: Joiner, groupIdx: number, { kind }: Message): void {
    const log = this.#logs[groupIdx];
    if (kind !== 'AskForLearn' || groupIdx === 0 || log === undefined) return;
    const key = `${nodeId}/${groupIdx}`;
    const executed = Math.max(log.length, this.#executedByAny[groupIdx] ?? 0);
    if (!this.#asked.has(key)) this.#asked.set(key, { nodeId, groupIdx, executed });
  }

  /** A peer's answer with this configuration has reached a process. */
  told(incarnation: string, groupIdx: number, configuration: Configuration): void {
    const key = `${incarnation}/${groupIdx}`;
    if (configuration.version > (this.#told.get(key)?.version ?? 0)) this.#told.set(key, configuration);
  }

  /** Whether the peers have told this process that its node is not a member. Only then may an empty replica refuse reads. */
  isToldOutside(
    { nodeId, incarnation }: { readonly nodeId: number; readonly incarnation: string },
    groupIdx: number,
  ): boolean {
    const told = this.#told.get(`${incarnation}/${groupIdx}`);
    return groupIdx !== 0 && told !== undefined && !membersOf(told).includes(nodeId);
  }

  /** A process is asked for a forced change, which waits for nobody. */
  forced({ storageId, boot }: OpenDisk, groupIdx: number): void {
    this.#forced.add(`${storageId}.${boot}/${groupIdx}`);
  }

  /** Called after each write of a group, which may show that a change is chosen. */
  written(groupIdx: number): void {
    const log = this.#logs[groupIdx];
    const checked = this.#checked[groupIdx] ?? 0;
    if (log === undefined || log.applied.length === checked) return;
    this.#checked[groupIdx] = log.applied.length;
    for (const change of log.applied.slice(checked))
      if (!isInitial(change.before)) this.#check(log, groupIdx, change);
  }

  /** Called at the end of a run, when the logs are complete. */
  finish(): void {
    for (const { nodeId, groupIdx, executed } of this.#asked.values()) {
      const { applied = [] } = this.#logs[groupIdx] ?? {};
      const hasNamed = ({ after }: AppliedChange, at: number): boolean =>
        (at === 0 || after.version <= executed) && membersOf(after).includes(nodeId);
      if (applied.length > 0 && !applied.some(hasNamed))
        violated('join', `node ${nodeId} asks for the log of group ${groupIdx} before it is a member`);
    }
  }

  #check(log: LogChecker, groupIdx: number, { before, after, by }: AppliedChange): void {
    const isForced = this.#forced.has(`${by.storageId}.${by.boot}/${groupIdx}`);
    for (const nodeId of membersOf(after)) {
      const disk = boundStorage(after, nodeId);
      const executed = this.#executed.get(`${disk}/${groupIdx}`) ?? 0;
      const name = `version ${after.version} of group ${groupIdx}`;
      const isNewDisk = disk !== '' && disk !== boundStorage(before, nodeId);
      if (isNewDisk && executed < before.version && !log.held(nodeId, disk, before.version))
        violated('join', `${name} binds a disk of node ${nodeId} that lacks version ${before.version}`);
      if (isForced || votersOf(before).includes(nodeId) || !votersOf(after).includes(nodeId)) continue;
      const added = additionOf(log, nodeId, before.version);
      if (executed < added)
        violated(
          'join',
          `${name} gives node ${nodeId} a vote. It was added at ${added}, but has executed ${executed}`,
        );
    }
  }
}

/** The version that has last added the node, up to `version`. That of an initial voter is 1. */
const additionOf = ({ applied }: LogChecker, nodeId: number, version: number): number =>
  applied.findLast(({ before, after }) => after.version <= version && !membersOf(before).includes(nodeId))
    ?.after.version ?? 1;
