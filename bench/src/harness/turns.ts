/**
 * Measures Gaios and others under the same load, in turns of about a second. The speed of a machine changes by a factor
 * between minutes, but hardly within two seconds. So the ratio of neighbouring turns shows differences of a few percent,
 * which two separate runs cannot show.
 */

import type { Build } from './builds.ts';
import { ALONE, isOfRow, isWorse, nodeName, NOTHING, type Comparisons, type Figures } from './comparisons.ts';
import type { Plan } from './plan.ts';

/** Loads one side for one turn. If it throws, the row has failed. */
export type Load = () => Promise<Figures>;

export interface Running<Row> {
  /**
   * The steps of a long warm-up after the start. The sides take their steps in turns, because V8 drops compiled code and
   * shrinks the heap in a process that idles while another side warms up.
   */
  readonly warmUp?: readonly (() => Promise<unknown>)[];
  /** Warms up with the row's own load. */
  readonly prepare: (row: Row) => Promise<Load>;
  readonly stop: () => Promise<void>;
}

export interface Side<Row> {
  readonly name: string;
  /** Whether it is another version of Gaios, which this one must not fall behind. */
  readonly isVersion?: boolean;
  /** Whether it is another system. Gaios is compared with it under every Node. */
  readonly isPeer?: boolean;
  /** The version of Node, if it is not the one that runs the benchmark. */
  readonly node?: string | undefined;
  /** One of several ways to do the work with Gaios. Its figures are those of the row `<id>/<variant>`. */
  readonly variant?: string;
  /** Default: all rows. */
  readonly measures?: (row: Row) => boolean;
  readonly start: () => Promise<Running<Row>>;
}

interface Named {
  readonly id: string;
}

type Starter<Row> = (build: Build) => Promise<Running<Row>>;

/** Stops what has started if the rest of the start fails, so that it takes no time from later rows. */
export const orStop = <T>(started: { stop(): Promise<void> }, rest: Promise<T>): Promise<T> =>
  rest.catch(async (error: unknown) => {
    await started.stop();
    throw error;
  });

/** Gaios, once for each build. */
export const ownSides = <Row>(builds: readonly Build[], start: Starter<Row>): Side<Row>[] =>
  builds.map((build) => ({
    name: build.name,
    isVersion: build.isVersion ?? false,
    node: build.node?.version,
    start: () => start(build),
  }));

/**
 * Compares the first side with each other one. One start of a process can be slower than the next, so rows that are
 * worse in the only round get a second one.
 */
export const compareInTurns = async <Row extends Named>(
  plan: Pick<Plan, 'rounds' | 'turns' | 'quick' | 'say'>,
  rows: readonly Row[],
  sides: readonly Side<Row>[],
  comparisons: Comparisons,
): Promise<void> => {
  for (let round = 0; round < plan.rounds; round++) await runRound(plan, round, rows, sides, comparisons);
  if (plan.rounds > 1 || plan.quick) return;
  const worse = rows.filter(({ id }) => comparisons.all.some((each) => isOfRow(each, id) && isWorse(each)));
  await runRound(plan, 1, worse, sides, comparisons);
};

/** The sides alternate in starting first and in going first, because either may be an advantage. */
const inOrder = <T>(sides: readonly T[], at: number): readonly T[] =>
  at % 2 === 0 ? sides : sides.toReversed();

const titleOf = ({ name, node, variant }: Side<never>): string =>
  `${name}${variant === undefined ? '' : ` (${variant})`}${node === undefined ? '' : ` on ${nodeName(node)}`}`;

const blaming = <T>(side: Side<never>, work: Promise<T>): Promise<T> =>
  work.catch((cause: unknown) => {
    throw new Error(`${titleOf(side)}: ${(cause as Error).message}`, { cause });
  });

const runRound = async <Row extends Named>(
  plan: Pick<Plan, 'turns' | 'say'>,
  round: number,
  all: readonly Row[],
  sides: readonly Side<Row>[],
  comparisons: Comparisons,
): Promise<void> => {
  const rows = all.filter(({ id }) => !comparisons.failures.has(id));
  const sidesOf = (some: readonly Row[]): Side<Row>[] =>
    sides.filter(({ measures = () => true }) => some.some(measures));
  const fail = ({ id }: Row, error: unknown): void => {
    plan.say(`${id} has failed`);
    comparisons.fail(id, (error as Error).message);
  };
  const running = new Map<Side<Row>, Running<Row>>();
  try {
    for (const side of inOrder(sidesOf(rows), round)) running.set(side, await blaming(side, side.start()));
    await warmInTurns(running);
    for (const row of rows) {
      const own = sidesOf([row]);
      plan.say(`${row.id}: ${own.map(titleOf).join(', ')} (round ${round + 1})`);
      await runRow(plan.turns, row, own, running, comparisons).catch((error: unknown) => fail(row, error));
    }
  } catch (error) {
    for (const row of rows) fail(row, error);
  } finally {
    await Promise.all([...running.values()].map(({ stop }) => stop()));
  }
};

const warmInTurns = async <Row>(running: ReadonlyMap<Side<Row>, Running<Row>>): Promise<void> => {
  const steps = Math.max(0, ...[...running.values()].map(({ warmUp = [] }) => warmUp.length));
  for (let at = 0; at < steps; at++)
    for (const [side, { warmUp }] of running) {
      const step = warmUp?.[at];
      if (step !== undefined) await blaming(side, step());
    }
};

const runRow = async <Row extends Named>(
  turns: number,
  row: Row,
  sides: readonly Side<Row>[],
  running: ReadonlyMap<Side<Row>, Running<Row>>,
  comparisons: Comparisons,
): Promise<void> => {
  const loads = new Map<Side<Row>, Load>();
  // Peers warm up first. V8 drops compiled code in an idle process, and Gaios has far more of it.
  for (const [side, { prepare }] of [...running].toSorted(([a], [b]) => peersLast(b, a)))
    if (sides.includes(side)) loads.set(side, await blaming(side, prepare(row)));
  for (let turn = 0; turn < turns; turn++) {
    const found = new Map<Side<Row>, Figures>();
    for (const side of inOrder(sides, turn)) found.set(side, await blaming(side, loads.get(side)!()));
    for (const variant of new Set(sides.filter(({ isPeer }) => !isPeer).map((side) => side.variant))) {
      const compared = sides.filter((side) => side.variant === variant || side.isPeer);
      record(row.id, compared, found, comparisons);
    }
  }
};

/** The first side under each Node is compared with the others under that Node, with the peers, and with the first of all. */
const record = <Row>(
  row: string,
  sides: readonly Side<Row>[],
  found: ReadonlyMap<Side<Row>, Figures>,
  comparisons: Comparisons,
): void => {
  const { variant } = sides[0]!;
  for (const node of new Set(sides.map((side) => side.node))) {
    const [first, ...others] = sides.filter((side) => side.node === node || side.isPeer).toSorted(peersLast);
    const add = (against: Pick<Side<Row>, 'name' | 'isVersion'>, other: Figures): void =>
      comparisons.add(row, against, { own: found.get(first!)!, other }, { node, variant });
    for (const side of others) add(side, found.get(side)!);
    if (node !== undefined) add({ name: nodeName(process.versions.node) }, found.get(sides[0]!)!);
    else if (others.length === 0) add({ name: ALONE }, NOTHING);
  }
};

const peersLast = (a: Side<never>, b: Side<never>): number => Number(a.isPeer ?? 0) - Number(b.isPeer ?? 0);
