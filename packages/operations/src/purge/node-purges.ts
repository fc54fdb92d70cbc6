/** The purges that a node runs: for `node.purge`, on the schedule, and again when a missing member is back. */

import { setMaxListeners } from 'node:events';
import { TIMEOUTS } from '@gaios/checkpoint/internal';
import { GaiosError, type Timer } from '@gaios/sm-base';
import {
  currentMembers,
  isByProgress,
  reasonWithoutValues,
  type OperatedRuntime,
} from '@gaios/engine/internal';
import type { MachineServices } from '@gaios/services/internal';
import { purgeViolations } from '../api/purge-options.ts';
import { PURGE_DEFAULTS } from '../api/purge-defaults.ts';
import type { PurgeOptions, PurgeResult, PurgeSchedule } from '../api/purge-types.ts';
import { PurgeMember } from './member.ts';
import { PurgeRun } from './purge-run.ts';
import {
  isPurgeRequest,
  PURGE_TOPIC,
  STEPS,
  type AskMember,
  type PurgedBackups,
  type PurgeRequest,
} from './requests.ts';

/** A scheduled purge that fails is tried at most so often in each interval. */
const ATTEMPTS_PER_INTERVAL = 10;

export class NodePurges {
  readonly #runtime: OperatedRuntime<MachineServices>;
  readonly #schedule: PurgeSchedule | undefined;
  readonly #member: PurgeMember;
  readonly #closing = new AbortController();
  /** A purge that has missed these members. It covers what happened up to `beforeMs`, on the monotonic clock. */
  #unfinished:
    { readonly beforeMs: number; readonly down: readonly number[]; readonly isManual: boolean } | undefined;
  #failure: { readonly reason: string; readonly begunMs: number } | undefined;
  #retryMs = -Infinity;
  /** When an unfinished purge may run again, and how long the wait before that is. */
  #repeat = { atMs: -Infinity, waitMs: 0 };
  #underWay = 0;
  #timer: Timer | undefined;

  constructor(
    runtime: OperatedRuntime<MachineServices>,
    schedule: PurgeSchedule | undefined,
    backups: PurgedBackups,
  ) {
    this.#runtime = runtime;
    this.#schedule = schedule;
    this.#member = new PurgeMember(runtime, backups);
    runtime.services.answerPeers(PURGE_TOPIC, {
      accepts: isPurgeRequest,
      answer: (request: PurgeRequest) => this.#member.answer(request),
    });
  }

  /** Why the last purge has failed, until a later one has succeeded, and the folders that wait for a purge. */
  get notices(): readonly string[] {
    const failure = this.#failure;
    const isOver = failure === undefined || failure.begunMs <= this.#member.purgedMs;
    return [...(isOver ? [] : [failure.reason]), ...this.#member.setAside.notices];
  }

  purge(options: PurgeOptions): Promise<PurgeResult> {
    return this.#purge(options, true);
  }

  async #purge(options: PurgeOptions, isManual: boolean): Promise<PurgeResult> {
    const violations = purgeViolations(options);
    if (violations.length > 0) {
      const detail = violations.map(({ option, problem }) => `${option} ${problem}`).join('; ');
      throw new GaiosError('INVALID_ARGUMENT', detail, { facts: { violations } });
    }
    const { node } = this.#runtime;
    const { olderThanMs: ageMs = 0, timeoutMs = PURGE_DEFAULTS.timeoutMs } = options;
    const signal = AbortSignal.any([this.#closing.signal, ...(options.signal ? [options.signal] : [])]);
    // The requests to all members listen to it at once.
    setMaxListeners(0, signal);
    const [beforeMs, begunMs] = [node.clock.monotonicMs() - ageMs, node.clock.wallMs()];
    const byProgress = options.timeoutMs === undefined || isByProgress(options);
    const run = new PurgeRun({
      node,
      ask: this.#ask,
      absentLearners: this.#runtime.absentLearners,
      ageMs,
      shrink: options.shrink === true,
      isManual,
      timeoutMs,
      byProgress,
      signal,
    });
    const ended = node.longOperations.begin({ kind: 'purge' }, () => ({
      done: run.stepsDone,
      total: STEPS.length,
    }));
    this.#underWay++;
    try {
      const result = await run.run();
      if (beforeMs >= (this.#unfinished?.beforeMs ?? Infinity)) this.#unfinished = undefined;
      this.#repeat = { atMs: -Infinity, waitMs: 0 };
      node.telemetry.log('info', 'all members are purged', { olderThanMs: ageMs });
      return result;
    } catch (cause) {
      if (signal.aborted)
        throw new GaiosError(this.#closing.signal.aborted ? 'CLOSED' : 'ABORTED', undefined, { cause });
      this.#failure = { reason: reasonWithoutValues(cause), begunMs };
      node.telemetry.log('error', 'a purge has failed', { error: cause });
      const down = [...run.down, ...run.skipped];
      if (down.length > 0)
        this.#unfinished = {
          beforeMs: Math.max(beforeMs, this.#unfinished?.beforeMs ?? -Infinity),
          down,
          // An operator's order reaches no further than its own time.
          isManual:
            beforeMs >= (this.#unfinished?.beforeMs ?? -Infinity) ? isManual : this.#unfinished!.isManual,
        };
      throw cause;
    } finally {
      ended();
      this.#underWay--;
      this.start();
    }
  }

  /** A node without a schedule or an unfinished purge has no timer. */
  start(): void {
    this.#timer?.cancel();
    if (this.#closing.signal.aborted || (this.#schedule ?? this.#unfinished) === undefined) return;
    this.#timer = this.#runtime.node.clock.setTimer(TIMEOUTS.purge.dueMs, () => {
      // `purge` has logged its failure.
      void this.#repeatOrStartPurge()
        .catch(() => {})
        .then(() => this.start());
    });
  }

  close(): void {
    this.#closing.abort();
    this.#timer?.cancel();
  }

  async #repeatOrStartPurge(): Promise<void> {
    const { node, liveness } = this.#runtime;
    const unfinished = this.#unfinished;
    if (this.#underWay > 0) return;
    const nowMs = node.clock.monotonicMs();
    const isBack = (nodeId: number): boolean => liveness.isUp(nodeId) || !liveness.isPeer(nodeId);
    if (unfinished?.down.every(isBack) === true && nowMs >= this.#repeat.atMs) {
      const waitMs = Math.min(
        2 * Math.max(TIMEOUTS.purge.dueMs, this.#repeat.waitMs),
        TIMEOUTS.purge.repeatMaxMs,
      );
      this.#repeat = { atMs: nowMs + waitMs, waitMs };
      this.#unfinished = undefined;
      await this.#purge({ olderThanMs: Math.floor(nowMs - unfinished.beforeMs) }, unfinished.isManual);
    } else if (this.#schedule !== undefined) await this.#purgeIfDue(this.#schedule);
  }

  /** The leader of group 0 runs one purge in each interval. Intervals count from 1970. */
  async #purgeIfDue({ olderThanMs, everyMs = PURGE_DEFAULTS.everyMs }: PurgeSchedule): Promise<void> {
    const { node, groups } = this.#runtime;
    const member = this.#member;
    const intervalOf = (wallMs: number): number => Math.floor(wallMs / everyMs);
    const isDue = (): boolean => intervalOf(member.purgedMs) !== intervalOf(node.clock.wallMs());
    if (groups.at(0)?.leads !== true || !isDue() || node.clock.monotonicMs() < this.#retryMs) return;
    // This process may have started after the last purge.
    const { nodeIds } = await currentMembers(this.#runtime, 0);
    const surveys = await Promise.allSettled(nodeIds.map((nodeId) => this.#ask(nodeId, { ask: 'survey' })));
    for (const each of surveys)
      if (each.status === 'fulfilled' && isDue()) member.purgedMs = each.value.purgedMs;
    if (!isDue()) return;
    this.#retryMs = node.clock.monotonicMs() + everyMs / ATTEMPTS_PER_INTERVAL;
    await this.#purge({ olderThanMs }, false);
  }

  readonly #ask = (async (nodeId: number, request: PurgeRequest, signal?: AbortSignal): Promise<unknown> => {
    const { node, liveness, services } = this.#runtime;
    if (nodeId === node.nodeId) return this.#member.answer(request);
    if (!liveness.isUp(nodeId)) {
      const unknown = 'this node has no link to it; add it to group 0, or remove it from its groups';
      throw new GaiosError('UNAVAILABLE', liveness.isPeer(nodeId) ? 'it is down' : unknown);
    }
    const timeoutMs = request.ask === 'finish' ? TIMEOUTS.purge.finishMs : TIMEOUTS.purge.answerMs;
    return services.askPeer(nodeId, PURGE_TOPIC, { ...request, groupIdx: 0 }, { timeoutMs, signal });
  }) as AskMember;
}
