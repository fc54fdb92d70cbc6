/**
 * A cluster of the last release is upgraded node by node and under faults, and some nodes go back. The simulator's own clients and
 * checkers run throughout, so they also cover the entry at which the rules change.
 */

import { CLUSTER_VERSION } from '@gaios/sm-base/internal';
import {
  RollingRestarts,
  violated,
  type BaseRunOptions,
  type Outsiders,
  type Scenario,
  type World,
} from '@gaios/testkit-base/internal';
import { runWithOutsiders } from '../sim/run.ts';
import { speakAsLastRelease } from '../harness/last-release.ts';
import { Tally, type WorkloadReport } from '../harness/run.ts';

export const runUpgrade = async (
  scenario: Scenario,
  options: Pick<BaseRunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  const report = await runWithOutsiders(
    scenario,
    options,
    (world) => (workload = new Workload(scenario, world)),
  );
  return { ...report, happened: workload.happened };
};

class Workload extends Tally implements Outsiders {
  readonly #world: World;
  readonly #restarts: RollingRestarts;
  /** By group: the highest instance that a replica has executed under the old version, and the lowest under the new one. */
  readonly #seen = new Map<number, { old: number; raised: number }>();

  readonly phases = [{ name: 'the cluster version must rise', check: 'upgrade', lacks: () => this.#lack() }];

  constructor({ seed }: Scenario, world: World) {
    super();
    this.#world = world;
    const attend = (): void => this.#check();
    this.#restarts = new RollingRestarts({ seed, first: 0, last: 1, goesBack: true, world, attend });
    speakAsLastRelease(world.network, (nodeId) => this.#restarts.stageOf(world.node(nodeId)) === 0);
  }

  #check(): void {
    const { living, watcher } = this.#world;
    for (const groupIdx of watcher.logs.keys())
      for (const node of living) {
        const status = node.status(groupIdx);
        if (status === undefined) continue;
        const seen = this.#seen.get(groupIdx) ?? { old: 0, raised: Infinity };
        this.#seen.set(groupIdx, seen);
        if (status.clusterVersion < CLUSTER_VERSION) seen.old = Math.max(seen.old, status.executedUpTo);
        else seen.raised = Math.min(seen.raised, status.executedUpTo);
        if (seen.raised <= seen.old)
          violated(
            'upgrade',
            `group ${groupIdx} had the new cluster version at ${seen.raised}, and the old one at ${seen.old}`,
          );
        if (status.clusterVersion < CLUSTER_VERSION) continue;
        if (this.#restarts.stageOf(node) === 0) this.count('went back too late');
        const voter = this.#restarts.voterWithout(groupIdx, (stage) => stage > 0);
        if (voter !== undefined && !this.#wasAlone(groupIdx))
          violated(
            'upgrade',
            `the new cluster version is in force, and voter ${voter.nodeId} was never upgraded`,
          );
      }
  }

  /** An old node runs today's code, and only its peers' heartbeats keep it from raising the version. */
  #wasAlone(groupIdx: number): boolean {
    const { watcher, roster } = this.#world;
    const past = watcher.logs[groupIdx]?.applied.map(({ before }) => before) ?? [];
    return [...past, roster.configuration(groupIdx)].some(
      ({ members }) => members.filter(({ role }) => role === 'voter').length === 1,
    );
  }

  #lack(): string | undefined {
    const { living, roster, watcher } = this.#world;
    if (!this.#restarts.isDone) return 'the upgrade has not finished';
    for (const node of living)
      for (const groupIdx of watcher.logs.keys())
        if (
          roster.isMember(node.nodeId, groupIdx) &&
          node.status(groupIdx)?.clusterVersion !== CLUSTER_VERSION
        )
          return `group ${groupIdx} has the old cluster version on node ${node.nodeId}`;
    return undefined;
  }
}
