/** `bench http`: commands over HTTP, in turns with the calls of a virtual object in Restate. */

import { gaiosWithCallers, withCallers } from '../clients/callers.ts';
import type { Build } from '../harness/builds.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { leftOut, packageVersion, programVersion } from '../harness/programs.ts';
import { compareInTurns, ownSides, type Side } from '../harness/turns.ts';
import { startRestate } from '../peers/restate.ts';

const all = [100, 1].map((clients) => ({ id: `http/c${clients}`, clients }));
type Row = (typeof all)[number];

const NODE_CHILD = new URL('node-child.js', import.meta.url);
const callers = { program: new URL('caller-child.js', import.meta.url), start: {} };

const restateSide = (plan: Plan, packages: string, node: string): Side<Row> => ({
  name: 'Restate',
  isPeer: true,
  start: async () => {
    const { servers, addresses } = await startRestate(packages, node, plan.folder);
    return withCallers(plan, servers, { ...callers, start: { system: 'Restate', address: addresses } });
  },
});

/** Returns remarks. */
export const runHttp = async (
  plan: Plan,
  builds: readonly Build[],
  comparisons: Comparisons,
): Promise<string[]> => {
  const rows = all.filter(({ id }) => plan.wants(id));
  if (rows.length === 0) return [];
  const { restate, 'restate-node': node = process.execPath } = plan.peers;
  const sides = ownSides<Row>(builds, (build) => gaiosWithCallers(plan, build, NODE_CHILD, callers));
  if (restate !== undefined) sides.push(restateSide(plan, restate, node));
  await compareInTurns(plan, rows, sides, comparisons);
  if (restate === undefined) return leftOut(plan, 'Restate', ['restate']);
  const [server, sdk] = ['server', 'sdk'].map((part) =>
    packageVersion(restate, `@restatedev/restate-${part}`),
  );
  return [
    `Restate ${server}: three nodes, replication 2. Its SDK ${sdk} ran under Node ${programVersion(node)}.`,
  ];
};
