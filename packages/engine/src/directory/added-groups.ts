/**
 * Creates the groups that `groupCount` names and the cluster lacks, because the option was raised after the first start.
 * They are created as by `createGroup`, so they need only a majority, and do not depend on the history of any disk.
 */

import { toTarget, type TargetMember } from '@gaios/config-sm';
import { quorumSystem } from '@gaios/core';
import { GaiosError } from '@gaios/sm-base';
import { bootstrappedCount } from '../recovery/bootstrap.ts';
import type { Due } from '../util/deadlines.ts';
import { waitUntil } from '../util/sleep.ts';
import type { DirectoryCalls } from './calls.ts';
import type { DirectoryContext } from './context.ts';
import type { GroupReconciler } from './reconciler.ts';

/** How many groups are created at the same time. The limit leaves group 0 room for its other work. */
const AT_ONCE = 64;
const RETRY_MS = 1_000;
/** The longest that a start waits for new groups, in election timeouts. It may take an election to create them. */
const START_TIMEOUTS = 3;
const FIRST_DIAL_MS = 10;
/** The error codes of a refused creation that do not go away until an operator acts. */
const LASTING: ReadonlySet<string> = new Set(['GROUP_LIMIT', 'UNKNOWN_KIND']);

export class AddedGroups implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #context: DirectoryContext;
  readonly #reconciler: Pick<GroupReconciler, 'groupCount' | 'failed'>;
  readonly #calls: Pick<DirectoryCalls, 'create' | 'bootstrap'>;
  #state: 'waiting' | 'working' | 'done' = 'waiting';
  /** A creation has been refused for a lasting reason. */
  #isRefused = false;

  constructor(
    context: DirectoryContext,
    reconciler: Pick<GroupReconciler, 'groupCount' | 'failed'>,
    calls: Pick<DirectoryCalls, 'create' | 'bootstrap'>,
  ) {
    this.#context = context;
    this.#reconciler = reconciler;
    this.#calls = calls;
  }

  /** Starts creating the missing groups, as soon as the log of group 0 says which groups the cluster has. */
  check(): void {
    if (this.#state !== 'waiting' || !this.#context.directory.hasStarted) return;
    if (bootstrappedCount(this.#context.table.at(0)?.view.configuration) === undefined) return;
    this.#state = 'working';
    this.#continueIn(0);
  }

  stop(): void {
    this.#state = 'done';
    this.#context.deadlines.remove(this);
  }

  onDue(): void {
    this.#createSome().then(
      () => this.#continueIn(0),
      (error: unknown) => {
        this.#warn(error);
        this.#continueIn(RETRY_MS);
      },
    );
  }

  /**
   * Whether a group that `groupCount` includes does not run here yet, but will start as soon as group 0 has a quorum.
   */
  isComing(groupIdx: number): boolean {
    const { table, directory, group0, host, options, nodeId } = this.#context;
    const isNamed = Number.isInteger(groupIdx) && groupIdx > 0 && groupIdx < options.groupCount;
    if (table.at(groupIdx) !== undefined || !isNamed || !group0.mayPropose) return false;
    const entry = directory.get(groupIdx);
    if (entry === undefined) return !this.#isRefused && host.newGroups?.whyPostponed === undefined;
    const isMember = entry.members.some((member) => member.nodeId === nodeId);
    return (
      entry.state === 'live' && entry.life > 0 && isMember && !this.#reconciler.failed.includes(groupIdx)
    );
  }

  /**
   * Waits briefly for the groups that are about to start (`isComing`). It does not wait while group 0 lacks a quorum,
   * since the program may be about to start the other nodes itself.
   */
  arrived(): Promise<void> {
    const { clock, options, table, transport, nodeId: self } = this.#context;
    const { electionTimeoutMs } = options.tuning;
    const named = Array.from({ length: options.groupCount }, (_, groupIdx) => groupIdx);
    const beganMs = clock.monotonicMs();
    const mayHaveQuorum = (): boolean => {
      const waitedMs = clock.monotonicMs() - beganMs;
      const peers = transport
        .peers()
        .filter(({ state }) => state === 'up' || (state === 'connecting' && waitedMs < electionTimeoutMs));
      const reached = new Set([self, ...peers.map(({ nodeId }) => nodeId)]);
      // Assume a quorum for the first few ms, because not every transport reports that its first dial is under way.
      return waitedMs < FIRST_DIAL_MS || quorumSystem(table.at(0)!.view.configuration).isQuorum(reached);
    };
    const isOver = (): boolean => !named.some((groupIdx) => this.isComing(groupIdx)) || !mayHaveQuorum();
    return waitUntil(clock, isOver, START_TIMEOUTS * electionTimeoutMs);
  }

  /**
   * The groups of `groupCount` that the directory lacks. A destroyed group keeps its entry, so it is not created again.
   */
  get #missing(): number[] {
    const { directory, options } = this.#context;
    const first = directory.get(0) === undefined ? this.#reconciler.groupCount : 1;
    const named = Array.from({ length: options.groupCount - first }, (_, at) => first + at);
    return named.filter((groupIdx) => directory.get(groupIdx) === undefined);
  }

  #continueIn(delayMs: number): void {
    const { deadlines, clock } = this.#context;
    if (this.#state === 'done' || this.#missing.length === 0) this.stop();
    else deadlines.set(this, clock.monotonicMs() + delayMs);
  }

  async #createSome(): Promise<void> {
    const { group0, table, options } = this.#context;
    const allowance = { timeoutMs: options.tuning.timeoutMs };
    // Catch up with group 0 first, because this node's copy of the directory may be too old to tell which groups are
    // missing.
    await group0.barrier(allowance, true);
    if (this.#missing.length === 0) return;
    await this.#calls.bootstrap(allowance);
    const members = this.#membersOfNewGroup(toTarget(table.at(0)?.members ?? []));
    const create = (groupIdx: number): Promise<unknown> =>
      this.#calls.create({ groupIdx, members, kind: '' }, allowance);
    await Promise.all(this.#missing.slice(0, AT_ONCE).map(create));
  }

  /**
   * Chooses the members of a new group among the members of group 0. With `discover`, the group begins on the voters of
   * group 0 only, and the autopilot spreads it later.
   */
  #membersOfNewGroup(nodes: readonly TargetMember[]): readonly TargetMember[] {
    const { discover, replicas } = this.#context.options;
    if (discover === undefined) return nodes;
    const voters = nodes.filter(({ role }) => role === 'voter');
    if (voters.length < Math.min(2, replicas))
      throw new GaiosError('NO_QUORUM', 'the first node is still alone');
    if (this.#context.host.newGroups?.canCreateAll === false)
      throw new GaiosError('NOT_DEPLOYED', 'some voter may lack the code of a new group');
    return voters;
  }

  #warn(error: unknown): void {
    if (this.#isRefused || !(error instanceof GaiosError) || !LASTING.has(error.code)) return;
    this.#isRefused = true;
    const { telemetry, options } = this.#context;
    const detail = 'some of the groups in `groupCount` do not exist, and cannot be created';
    telemetry.log('warn', detail, { groupCount: options.groupCount, error });
  }
}
