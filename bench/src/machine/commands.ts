/** The rows of `bench machine` about what a command costs: beside a proposal, under a release, and when it fails. */

import { Cluster } from '../cluster/cluster.ts';
import { proposeSides } from '../cluster/compare.ts';
import { figuresOf, PLAIN_ROW, SETTLE_MS, WARM_TIMES } from '../cluster/rows.ts';
import type { Build } from '../harness/builds.ts';
import type { Comparisons, Figures } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { compareInTurns, ownSides, referenceSides, type Running, type Side } from '../harness/turns.ts';
import { warmRow } from '../cluster/warm-up.ts';

export const STRICT_CHILD = new URL('strict-child.js', import.meta.url);

const starter =
  (plan: Plan, nodeChild: URL, call: 'command' | 'throws' | 'rejects') =>
  async (build: Build): Promise<Running<unknown>> => {
    const { groups, leader, clients } = PLAIN_ROW;
    const { folder: parentFolder, pin } = plan;
    const cluster = await Cluster.start({ ...build, parentFolder, pin, groups, leader, nodeChild });
    const options = { clients, groups, warmMs: SETTLE_MS, pids: cluster.pids };
    const load = async (measureMs: number): Promise<Figures> =>
      figuresOf(await cluster.ask(call, { ...options, measureMs }, measureMs));
    return {
      prepare: async () => {
        // As long as `propose` is warmed up.
        await warmRow(plan, clients, load, WARM_TIMES * plan.warmMs + plan.rowWarmMs);
        return () => load(plan.turnMs);
      },
      stop: () => cluster.stop(),
    };
  };

export const compareCommands = async (
  plan: Plan,
  builds: readonly Build[],
  comparisons: Comparisons,
): Promise<void> => {
  const strict = starter(plan, STRICT_CHILD, 'command');
  const success = referenceSides(plan, builds, 'success', strict);
  const rows: Record<string, Side<unknown>[]> = {
    'machine/strict/c100': [...ownSides(builds, strict), ...proposeSides(plan, builds)],
    'machine/release/c100': [
      ...ownSides(builds, starter(plan, new URL('release-child.js', import.meta.url), 'command')),
      ...referenceSides(plan, builds, 'class', strict),
    ],
    'machine/throws/c100': [...ownSides(builds, starter(plan, STRICT_CHILD, 'throws')), ...success],
    'machine/rejects/c100': [...ownSides(builds, starter(plan, STRICT_CHILD, 'rejects')), ...success],
  };
  for (const [id, sides] of Object.entries(rows))
    if (plan.wants(id)) await compareInTurns(plan, [{ id }], sides, comparisons);
};
