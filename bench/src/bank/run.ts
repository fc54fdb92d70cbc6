/** `bench bank`: transfers between accounts and reads of them, in memory and on SQLite, in turns with PostgreSQL and bare Node.js. */

import { serverWithCallers, withCallers, type Callers } from '../clients/callers.ts';
import type { Build } from '../harness/builds.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { compareInTurns, ownSides, type Running, type Side } from '../harness/turns.ts';
import { postgresOf, startPostgres } from '../peers/postgres.ts';
import { CALLERS_MAX } from './bank.ts';
import { startBare } from './bare.ts';
import type { Work } from './caller-child.ts';
import type { GaiosTarget } from './gaios.ts';
import type { PostgresTarget } from './postgres.ts';

interface Row extends Work {
  readonly id: string;
  readonly clients: number;
  readonly stores: readonly GaiosTarget['store'][];
  readonly ways: readonly PostgresTarget['way'][];
  readonly hasBareSide?: boolean;
}

const ACCOUNTS = 100_000;
const ACCOUNTS_QUICK = 5_000;
const STORES = ['memory', 'sqlite', 'drizzle', 'prepared'] as const;
const WAYS = ['procedure', 'statements'] as const;

const USUAL = { spread: 'even', clients: CALLERS_MAX, stores: ['memory', 'sqlite'], ways: WAYS } as const;
const ROWS: readonly Row[] = [
  { ...USUAL, id: 'bank/hot', spread: 'hot' },
  { ...USUAL, id: 'bank/even', stores: STORES, hasBareSide: true },
  { ...USUAL, id: 'bank/shared', sharesClient: true, ways: ['procedure'] },
  { ...USUAL, id: 'bank/one', clients: 1, hasBareSide: true },
  { ...USUAL, id: 'bank/read', reads: true, ways: ['statements'] },
];

const accountsOf = ({ quick }: Plan): number => (quick ? ACCOUNTS_QUICK : ACCOUNTS);

const callersOf = (plan: Plan, target: object): Callers => ({
  program: new URL('caller-child.js', import.meta.url),
  start: { ...target, accounts: accountsOf(plan) },
});

const starter =
  (plan: Plan, store: GaiosTarget['store']) =>
  (build: Build): Promise<Running<Row>> =>
    serverWithCallers(
      plan,
      build,
      callersOf(plan, { store }),
      new URL(`${store === 'prepared' ? 'drizzle' : store}-server.js`, import.meta.url),
    );

/** Drizzle runs only on this checkout, since a version without the adapter would fail all rows. */
const buildsFor = (builds: readonly Build[], store: GaiosTarget['store']): Build[] =>
  builds.filter(({ isVersion }) => !isVersion || store === 'memory' || store === 'sqlite');

const gaiosSides = (plan: Plan, builds: readonly Build[], store: GaiosTarget['store']): Side<Row>[] =>
  ownSides(buildsFor(builds, store), starter(plan, store)).map((side) => ({
    ...side,
    variant: store,
    measures: ({ id, stores }) => stores.includes(store) && plan.wants(`${id}/${store}`),
  }));

const postgresSide = (
  plan: Plan,
  program: string,
  packages: string,
  way: PostgresTarget['way'],
): Side<Row> => ({
  name: `PostgreSQL, ${way}`,
  isPeer: true,
  measures: ({ ways }) => ways.includes(way) && (way === 'procedure' || !plan.isHeadline),
  start: async () => {
    const { servers, address } = await startPostgres(program, packages, plan.folder);
    return withCallers(plan, servers, callersOf(plan, { system: 'PostgreSQL', way, ...address }));
  },
});

const bareSide = (plan: Plan): Side<Row> => ({
  name: 'bare Node.js',
  isPeer: true,
  measures: ({ hasBareSide = false }) => hasBareSide && !plan.alone && !plan.isHeadline,
  start: async () => {
    const { servers, target } = await startBare(plan.folder, accountsOf(plan));
    return withCallers(plan, servers, callersOf(plan, target));
  },
});

/** Returns remarks. */
export const runBank = async (
  plan: Plan,
  builds: readonly Build[],
  comparisons: Comparisons,
): Promise<string[]> => {
  const rows = ROWS.filter(({ id, stores }) => stores.some((store) => plan.wants(`${id}/${store}`)));
  if (rows.length === 0) return [];
  const { peer, remarks } = postgresOf(plan);
  const sides = [
    ...STORES.flatMap((store) => gaiosSides(plan, builds, store)),
    ...(peer === undefined ? [] : WAYS.map((way) => postgresSide(plan, peer.program, peer.packages, way))),
    bareSide(plan),
  ];
  await compareInTurns(plan, rows, sides, comparisons);
  return remarks;
};
