/**
 * Repairs a lost quorum from the nodes that are still running, for disks that would vanish if their nodes were stopped.
 * One survivor asks the others for their logs, and plans as the offline repair does (plan.ts). A group without a quorum
 * chooses nothing, so its logs stand still. Each survivor stores its part of the outcome, and applies it at its next start.
 */

import { encodeState } from '@gaios/codec';
import { reasonOf, type OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices } from '@gaios/services/internal';
import { GaiosError, type PeerAddress } from '@gaios/sm-base';
import { outcomeOf, type Outcome } from './compose.ts';
import type { RepairedGroup, RepairPlan, Survivor } from './model.ts';
import type { PendingGroup, PendingRepair } from './pending.ts';
import { planRepair } from './plan.ts';
import { survivorCalls, type SurvivorCalls } from './survivor.ts';
import { lastKept } from './tail.ts';

const TOPIC = 'repair';
const ANSWER_MS = 10_000;
const CHUNK_BYTES = 128 * 1024;

/** A plan without the values of the log, which are users' data. */
export interface OnlinePlan {
  /** '' if there is nothing to repair. */
  readonly hash: string;
  readonly survivors: readonly number[];
  readonly groups: readonly (Pick<RepairedGroup, 'groupIdx' | 'voters' | 'votersLeft'> & {
    /** Whatever was chosen after this instance is lost. */
    readonly keptUpTo: number;
    readonly members: readonly number[];
    readonly removed: readonly PeerAddress[];
  })[];
  /** The groups of which no survivor has any data. */
  readonly withoutCopy: readonly number[];
}

type Call = keyof SurvivorCalls;

export class OnlineRepair {
  readonly #runtime: OperatedRuntime<MachineServices>;
  readonly #own: SurvivorCalls;

  constructor(runtime: OperatedRuntime<MachineServices>, pending: PendingRepair) {
    this.#runtime = runtime;
    this.#own = survivorCalls(runtime, pending);
    runtime.services.answerPeers(TOPIC, {
      accepts: ({ call }) => typeof call === 'string' && Object.hasOwn(this.#own, call),
      answer: (body: { readonly call: Call }) => this.#own[body.call](body as never),
    });
  }

  /** Changes nothing. Rejects with UNAVAILABLE, REPAIR_FOLDERS or REPAIR_UNDECIDED. */
  async plan(): Promise<OnlinePlan> {
    return (await this.#plan()).shown;
  }

  /** `restarts`: the processes that have a part in the repair then exit. Also rejects with REPAIR_NOT_NEEDED or REPAIR_PLAN_CHANGED. */
  async apply(hash: string, restarts: boolean): Promise<OnlinePlan> {
    const { plan, shown } = await this.#plan();
    if (plan.hash === '') throw new GaiosError('REPAIR_NOT_NEEDED');
    if (plan.hash !== hash)
      throw new GaiosError('REPAIR_PLAN_CHANGED', undefined, { facts: { asked: hash } });
    const outcomes = repairedIn(plan).map((group) => outcomeOf(hash, group, plan.survivors));
    try {
      for (const survivor of plan.survivors) {
        const { nodeId } = survivor.identity;
        const groups: PendingGroup[] = [];
        for (const each of outcomes)
          if (each.nodeIds.includes(nodeId)) groups.push(await this.#filled(each, survivor));
        await this.#store(nodeId, groups);
      }
    } catch (error) {
      // A node that applied the repair alone would shut out the other survivors.
      await Promise.allSettled(shown.survivors.map((nodeId) => this.#store(nodeId, [])));
      throw error;
    }
    const concerned = new Set(outcomes.flatMap(({ nodeIds }) => nodeIds));
    if (restarts) await Promise.all([...concerned].map((nodeId) => this.#ask(nodeId, 'exit', {})));
    return shown;
  }

  async #plan(): Promise<{ readonly plan: RepairPlan; readonly shown: OnlinePlan }> {
    const { node, liveness, directory } = this.#runtime;
    const nodeIds = new Set([node.nodeId, ...liveness.nodeIds.filter((each) => liveness.isUp(each))]);
    const reports = await Promise.all([...nodeIds].map((nodeId) => this.#ask(nodeId, 'report', {})));
    // The logs of a group with a leader move on while they are read, and would seem to contradict each other.
    const led = new Set(reports.flatMap((report) => report.led));
    const survivors = reports.map(({ identity, groups }): Survivor => {
      const sights = groups
        .filter(([groupIdx]) => !led.has(groupIdx))
        .map(
          ([groupIdx, sight]) =>
            [
              groupIdx,
              { ...sight, chainAt: new Map([[sight.meta.chosenUpTo, sight.meta.checksum]]) },
            ] as const,
        );
      return { folder: `node ${identity.nodeId}`, identity, groups: new Map(sights) };
    });
    const plan = planRepair(survivors);
    if (plan.begun !== undefined)
      throw new GaiosError(
        'UNAVAILABLE',
        'only some survivors have applied the last repair. Restart the others',
      );
    if (plan.isRestored)
      throw new GaiosError(
        'REPAIR_FOLDERS',
        'a disk was rolled back (docs/recovery.md, "Snapshots and copies of all nodes")',
      );
    const hasCopy = (groupIdx: number): boolean =>
      led.has(groupIdx) || survivors.some(({ groups }) => (groups.get(groupIdx)?.meta.chosenUpTo ?? 0) > 0);
    const withoutCopy = directory
      .show()
      .flatMap(({ groupIdx, state }) =>
        state !== 'live' || directory.awaitsBootstrap(groupIdx) || hasCopy(groupIdx) ? [] : groupIdx,
      );
    const groups = repairedIn(plan).map(summaryOf);
    return {
      plan,
      shown: { hash: plan.hash, survivors: [...nodeIds].toSorted((a, b) => a - b), groups, withoutCopy },
    };
  }

  /** Adds to an outcome the chosen rows that a survivor lacks. */
  async #filled(outcome: Outcome, { identity, groups }: Survivor): Promise<PendingGroup> {
    const { groupIdx, source, upTo, records } = outcome;
    const from = (groups.get(groupIdx)?.meta.chosenUpTo ?? 0) + 1;
    if (from > upTo) return outcome;
    const { rows, hasCheckpoints } = await this.#ask(source, 'read', { groupIdx, from, to: upTo });
    if (rows.length === upTo - from + 1)
      return { ...outcome, records: [...rows.map((row) => ({ ...row, chosen: true })), ...records] };
    if (hasCheckpoints) return { ...outcome, beginsAt: upTo + 1 };
    const detail = `node ${identity.nodeId} is far behind node ${source} in group ${groupIdx}. Try again when it has caught up`;
    throw new GaiosError('UNAVAILABLE', detail, { facts: { groupIdx } });
  }

  async #store(nodeId: number, groups: readonly PendingGroup[]): Promise<void> {
    const all = encodeState(groups);
    for (let index = 0, from = 0; from < all.length; index++, from += CHUNK_BYTES) {
      const to = from + CHUNK_BYTES;
      await this.#ask(nodeId, 'store', { index, bytes: all.subarray(from, to), isLast: to >= all.length });
    }
  }

  async #ask<C extends Call>(
    nodeId: number,
    call: C,
    fields: Parameters<SurvivorCalls[C]>[0],
  ): Promise<Awaited<ReturnType<SurvivorCalls[C]>>> {
    const { node, services } = this.#runtime;
    const body = { groupIdx: 0, call, ...fields };
    try {
      return (await (nodeId === node.nodeId
        ? this.#own[call](body as never)
        : services.askPeer(nodeId, TOPIC, body, { timeoutMs: ANSWER_MS }))) as Awaited<
        ReturnType<SurvivorCalls[C]>
      >;
    } catch (cause) {
      const problem =
        call === 'exit'
          ? 'has stored the repair, but you must restart its process yourself'
          : 'cannot take part in the repair';
      throw new GaiosError('UNAVAILABLE', `node ${nodeId} ${problem}: ${reasonOf(cause)}`, {
        facts: { nodeId },
        cause,
      });
    }
  }
}

const repairedIn = ({ groups }: RepairPlan): RepairedGroup[] =>
  groups.filter((group) => group.kind === 'repair');

const summaryOf = (group: RepairedGroup): OnlinePlan['groups'][number] => ({
  groupIdx: group.groupIdx,
  voters: group.voters,
  votersLeft: group.votersLeft,
  keptUpTo: lastKept(group),
  members: group.members.map(({ nodeId }) => nodeId),
  removed: group.removed.map(({ nodeId, address }) => ({ nodeId, address })),
});
