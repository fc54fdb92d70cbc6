/** An operator who purges the cluster at random moments, on any node, and once more when the faults have ended. */

import { GaiosError } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit';
import type { Scenario, ScenarioOptions } from '@gaios/testkit/sim';
import type { Outsiders, World } from '@gaios/testkit-base/internal';
import { checkDisk } from './checkers.ts';

type SimNode = World['nodes'][number];

interface Problem {
  readonly nodeId: number;
  readonly groupIdx?: number;
}

/** A purge waits two seconds before it erases, so a run has to be several times as long. */
const SIZE = { simulatedMs: 7_000, operationsPerSecond: 10 };
const PAUSE_MS = [200, 2_000] as const;
const AGES_MS = [0, 0, 0, 500, 2_500];
const TIMEOUT_MS = 20_000;
const RETRY_MS = 1_000;
/** The last purge may first have to wait two minutes for the hold of a backup whose node has restarted. */
const LAST_LIMIT_MS = 120_000 + 2 * TIMEOUT_MS;

/** The scenario of a workload, in a size that suits purges. */
export const withPurges =
  (draw: (options: ScenarioOptions) => Scenario) =>
  (options: ScenarioOptions): Scenario =>
    draw({ ...SIZE, ...options });

export interface PurgerParts {
  readonly scenario: Scenario;
  readonly world: World;
  readonly count: (what: string) => void;
  /** Called under faults, when a purge of everything begins. */
  readonly begins?: () => void;
}

export class Purger {
  readonly phases: NonNullable<Outsiders['phases']>;
  readonly #parts: PurgerParts;
  readonly #random: SeededRandom;
  #isHealed = false;
  /** Why the last purge is not complete. */
  #lack: string | undefined = 'the last purge does not end';
  #retryMs = 0;

  constructor(parts: PurgerParts) {
    this.#parts = parts;
    this.#random = new SeededRandom(parts.scenario.seed + 2).fork();
    const last = {
      name: 'a purge must succeed',
      limitMs: LAST_LIMIT_MS,
      lacks: () => this.#lack,
      goOn: () => this.#purgeLast(),
    };
    // Without checkpoints, no purge can succeed.
    this.phases = parts.scenario.checkpoints === undefined ? [] : [last];
    // Without a directory, a purge reaches every member, and the last one excuses those that have left a group.
    parts.world.roster.keepsAllInGroup0 = parts.scenario.moves === true;
    this.#goOn();
  }

  heal(): void {
    this.#isHealed = true;
  }

  /** It does not wait for the purge before, so purges overlap. */
  #goOn(): void {
    const { world, count, begins } = this.#parts;
    const random = this.#random;
    world.clock.setTimer(random.between(...PAUSE_MS), () => {
      if (this.#isHealed) return;
      this.#goOn();
      const running = world.nodes.filter(({ isUp }) => isUp);
      if (running.length === 0) return;
      const ageMs = random.pick(AGES_MS);
      this.#purge(random.pick(running), ageMs, (error) => count(error?.code ?? 'purged'));
      if (ageMs === 0) begins?.();
    });
  }

  #purgeLast(): void {
    const { world } = this.#parts;
    const members = world.living.filter(({ nodeId, isUp }) => isUp && world.roster.isMember(nodeId, 0));
    if (world.nowMs < this.#retryMs || members.length === 0) return;
    // Its process may die without an answer.
    this.#retryMs = world.nowMs + 2 * TIMEOUT_MS;
    this.#purge(this.#random.pick(members), 0, (error) => {
      const problems = (error?.facts['problems'] ?? []) as readonly Problem[];
      const isExcused = problems.every((problem) => this.#isLasting(problem));
      if (this.#lack !== undefined) this.#lack = isExcused ? undefined : error?.message;
      this.#retryMs = world.nowMs + RETRY_MS;
    });
  }

  /** Only a run with spares replaces a lost machine, and only one with moves deletes the replica of a former member. */
  #isLasting({ nodeId, groupIdx }: Problem): boolean {
    const { world, scenario } = this.#parts;
    if (!world.changes) return world.node(nodeId).lost;
    return scenario.moves !== true && groupIdx !== undefined && !world.roster.isMember(nodeId, groupIdx);
  }

  #purge({ nodeId, node, process }: SimNode, olderThanMs: number, ended: (error?: GaiosError) => void): void {
    const { world } = this.#parts;
    const { watcher } = world;
    const isMember = (each: SimNode): boolean =>
      watcher.logs.some((_, groupIdx) => world.roster.isMember(each.nodeId, groupIdx));
    const run = async (): Promise<void> => {
      const upTo = watcher.logs.map((_, idx) => watcher.operations.history(idx).at(-1)?.instanceId ?? 0);
      const before = world.nodes.map((each) => ({ each, disks: each.disks, wasMember: isMember(each) }));
      for (const each of world.nodeIds) world.checkpoints.excuses.give('purge', each);
      watcher.tell(nodeId, `purges what is older than ${olderThanMs} ms`);
      const result = await node?.purge({ olderThanMs, timeoutMs: TIMEOUT_MS });
      if (result === undefined || process?.isDead !== false) return;
      watcher.tell(nodeId, `has purged nodes ${result.nodeIds.join(', ')}`);
      for (const { each, disks, wasMember } of olderThanMs === 0 ? before : []) {
        const isCovered = result.nodeIds.includes(each.nodeId) || (wasMember && isMember(each));
        // A disk that was swapped meanwhile may never have been seen.
        if (isCovered && each.disks === disks) checkDisk(each, upTo);
      }
      ended();
    };
    const failed = (error: unknown): void => {
      if (process?.isDead !== false || (error instanceof GaiosError && error.code === 'CLOSED')) return;
      if (!(error instanceof GaiosError) || error.code !== 'PURGE_INCOMPLETE') return watcher.fail(error);
      watcher.tell(nodeId, error.message);
      ended(error);
    };
    process?.enter(() => void run().catch(failed));
  }
}
