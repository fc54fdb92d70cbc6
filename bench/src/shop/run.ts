/** `bench shop`: the SQLite template over HTTP, in turns with the same routes on PostgreSQL. */

import { withCallers } from '../clients/callers.ts';
import type { Build } from '../harness/builds.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { compareInTurns, ownSides, type Running } from '../harness/turns.ts';
import { postgresOf } from '../peers/postgres.ts';
import { oneZone, type FromAfar } from '../peers/relay.ts';
import type { Servers } from '../peers/servers.ts';
import type { Shop, Work } from './caller-child.ts';
import { startGaiosShop } from './gaios.ts';
import { makeProject } from '../start/template.ts';
import { startPostgresShop } from './postgres.ts';

interface Row {
  readonly id: string;
  readonly work: Work;
  readonly clients: number;
}

const USERS = 10_000;
const USERS_QUICK = 200;

const rowOf = (prefix: string, work: Work, clients: number): Row => ({
  id: `${prefix}/${work}/c${clients}`,
  work,
  clients,
});

/** The rows that are to be measured, among those whose names begin with `prefix`. */
export const shopRows = (plan: Plan, prefix: string): Row[] =>
  [50, 1]
    .flatMap((clients) => [rowOf(prefix, 'order', clients), rowOf(prefix, 'list', clients)])
    .filter(({ id }) => plan.wants(id));

/** Returns remarks. */
export const compareShops = async (
  plan: Plan,
  rows: readonly Row[],
  builds: readonly Build[],
  comparisons: Comparisons,
  fromAfar: FromAfar = oneZone,
): Promise<string[]> => {
  if (rows.length === 0) return [];
  const users = plan.quick ? USERS_QUICK : USERS;
  const run = (
    build: Build,
    { servers, ports }: { servers: Pick<Servers, 'pids' | 'stop'>; ports: number[] },
  ): Promise<Running<Row>> => {
    const start: Shop = { users, addresses: ports.map((port) => `127.0.0.1:${port}`) };
    const program = new URL('caller-child.js', import.meta.url);
    return withCallers(plan, servers, { program, start }, build);
  };
  const projects = new Map(builds.map((build) => [build, makeProject(build, plan.folder)]));
  const sides = ownSides(builds, async (build) =>
    run(build, await startGaiosShop(build, projects.get(build)!, plan.folder, users, fromAfar)),
  );
  const { peer, remarks } = postgresOf(plan);
  if (peer !== undefined) {
    // Its routes run on Node.js, too. As a build, it gets as long a warm-up as Gaios.
    const build = { name: 'PostgreSQL' };
    const start = async (): Promise<Running<Row>> =>
      run(build, await startPostgresShop(peer.program, peer.packages, plan.folder, users, fromAfar));
    sides.push({ name: build.name, isPeer: true, start });
  }
  await compareInTurns(plan, rows, sides, comparisons);
  return remarks;
};
