/**
 * Measures Gaios and others under the same load, in turns of about a second. The speed of a machine changes by a factor
 * between minutes, but hardly within two seconds. So the ratio of neighbouring turns shows differences of a few percent,
 * which two separate runs cannot show.
 */

import { isWorse, type Comparisons, type Figures } from './comparisons.ts';
import type { Plan } from './plan.ts';

/** Loads one side for one turn. */
export type Load = () => Promise<Figures>;

export interface Running<Row> {
  /** Warms up with the row's own load. */
  readonly prepare: (row: Row) => Promise<Load>;
  readonly stop: () => Promise<void>;
}

export interface Side<Row> {
  readonly name: string;
  /** Whether it is another version of Gaios, which this one must not fall behind. */
  readonly isVersion?: boolean;
  readonly start: () => Promise<Running<Row>>;
}

interface Named {
  readonly id: string;
}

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
  const worse = rows.filter(({ id }) => comparisons.all.some((each) => each.row === id && isWorse(each)));
  if (worse.length > 0) await runRound(plan, 1, worse, sides, comparisons);
};

/** The sides alternate in starting first and in going first, because either may be an advantage. */
const runRound = async <Row extends Named>(
  plan: Pick<Plan, 'turns' | 'say'>,
  round: number,
  rows: readonly Row[],
  sides: readonly Side<Row>[],
  comparisons: Comparisons,
): Promise<void> => {
  const running = new Map<Side<Row>, Running<Row>>();
  const inOrder = (at: number): readonly Side<Row>[] => (at % 2 === 0 ? sides : sides.toReversed());
  try {
    for (const side of inOrder(round)) running.set(side, await side.start());
    for (const row of rows) {
      plan.say(`${row.id}: ${sides.map(({ name }) => name).join(', ')} in turns (round ${round + 1})`);
      const loads = new Map<Side<Row>, Load>();
      for (const [side, { prepare }] of running) loads.set(side, await prepare(row));
      for (let turn = 0; turn < plan.turns; turn++) {
        const found = new Map<Side<Row>, Figures>();
        for (const side of inOrder(turn)) found.set(side, await loads.get(side)!());
        const own = found.get(sides[0]!)!;
        for (const side of sides.slice(1)) comparisons.add(row.id, side, { own, other: found.get(side)! });
      }
    }
  } finally {
    await Promise.all([...running.values()].map(({ stop }) => stop()));
  }
};
