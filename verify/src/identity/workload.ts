/**
 * The workload `identity`: an operator makes mistakes with addresses, snapshots and old computers, while production serves
 * (verify/README.md, "Identity"). It has a network of its own, on which processes have addresses. Everything
 * follows from the seed, so the faults and operations of a scenario do not apply.
 */

import {
  drawScenario,
  type BaseRunOptions,
  type Scenario,
  type ScenarioOptions,
} from '@gaios/testkit-base/internal';
import { NOTHING_ELSE, Tally, type WorkloadReport } from '../harness/run.ts';
import { searchForLeftovers } from '../leftovers/search.ts';
import { Estate } from './estate.ts';
import {
  copyThatRunsOn,
  returningComputer,
  rollbackBeforeMove,
  rolledBackMajority,
  rolledBackNode,
  wipedInitialVoters,
} from './old-disks.ts';
import {
  clonedCluster,
  newCluster,
  partlyRestored,
  restoredCluster,
  reusedAddress,
} from './second-clusters.ts';
import { grownSingleNode, lostLogs, pendingRepair, repairedClone } from './second-starts.ts';

/** In the order in which a run makes them. The last three change the members, which the others take for the initial voters. */
const mistakes = {
  'new cluster': newCluster,
  'restored cluster': restoredCluster,
  'partly restored': partlyRestored,
  'reused address': reusedAddress,
  'cloned cluster': clonedCluster,
  'rolled-back node': rolledBackNode,
  'rolled-back majority': rolledBackMajority,
  'copy that runs on': copyThatRunsOn,
  'grown single node': grownSingleNode,
  'lost logs': lostLogs,
  'pending repair': pendingRepair,
  'repaired clone': repairedClone,
  'rollback before a move': rollbackBeforeMove,
  'returning computer': returningComputer,
  'wiped initial voters': wipedInitialVoters,
} satisfies Record<string, (estate: Estate) => Promise<void>>;

export type Mistake = keyof typeof mistakes;

export const mistakeNames = Object.keys(mistakes) as Mistake[];

export const drawIdentityScenario = (options: ScenarioOptions): Scenario => ({
  ...drawScenario(options),
  faults: [],
  operations: [],
});

const drawMistakes = ({ random }: Estate): Mistake[] => {
  const [plain, changing] = [mistakeNames.slice(0, -3), mistakeNames.slice(-3)];
  return [random.pick(plain), random.pick(random.chance(0.4) ? changing : plain)];
};

interface IdentityOptions extends Pick<BaseRunOptions, 'print'> {
  readonly only?: Mistake;
  /** Set if production is searched for leftovers in the end. */
  readonly leftovers?: { readonly looksInside: boolean };
}

const POLL_MS = 50;

/** Production's callers never stop, and its clock does not list its timers. */
const checkLeftovers = async (estate: Estate, looksInside: boolean): Promise<void> => {
  const { production, clock } = estate;
  const nodes = production.flatMap(({ node, paths }) =>
    node === undefined ? [] : { node, isRunning: () => true, paths, timers: () => [], isAtWork: () => true },
  );
  const isAllGone = searchForLeftovers(nodes, { looksInside, startMs: clock.monotonicMs() });
  while (!isAllGone(clock.monotonicMs())) await estate.pass(POLL_MS);
};

export const runIdentity = async (
  { seed }: Pick<Scenario, 'seed'>,
  { print, only, leftovers }: IdentityOptions = {},
): Promise<WorkloadReport> => {
  const estate = new Estate(seed, print);
  const { happened, count } = new Tally();
  const startMs = estate.clock.monotonicMs();
  try {
    await estate.begin();
    for (const name of only === undefined ? drawMistakes(estate) : [only]) {
      estate.tell(`the operator's mistake: ${name}`);
      await mistakes[name](estate);
      await estate.settle();
      count(name);
    }
    if (leftovers !== undefined) await checkLeftovers(estate, leftovers.looksInside);
  } catch (error) {
    const { check = 'error', message, stack } = error as Error & { readonly check?: string };
    estate.fail(check, check === 'error' ? (stack ?? message) : message.replace(`${check}: `, ''));
  }
  estate.end();
  const { failure, traceHash, calls, ledger, clock } = estate;
  return {
    ...NOTHING_ELSE,
    seed,
    failure,
    traceHash,
    simulatedMs: clock.monotonicMs() - startMs,
    executed: ledger.size,
    clients: { ...NOTHING_ELSE.clients, proposals: calls, acknowledged: ledger.size },
    happened,
  };
};
