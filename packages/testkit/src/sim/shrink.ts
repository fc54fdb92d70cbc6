/**
 * Shrinks a failing scenario: fewer nodes, groups, faults and operations, and less time, as long as the same check
 * still fails. Uses delta debugging: it first removes halves, then smaller and smaller parts.
 */

import { faultRow } from './faults/faults.ts';
import type { Scenario } from './scenario.ts';
import { nodeIdsOf } from './cluster/shape.ts';

/** Runs a scenario. Returns the name of the check that fails, or undefined. */
export type Attempt = (scenario: Scenario) => Promise<string | undefined>;

export interface ShrinkOptions {
  /** Maximum number of runs. Default 400. */
  readonly attemptsMax?: number;
  readonly progress?: (scenario: Scenario) => void;
}

export const shrink = async (
  scenario: Scenario,
  failedCheck: Attempt,
  { attemptsMax = 400, progress }: ShrinkOptions = {},
): Promise<Scenario> => {
  const check = await failedCheck(scenario);
  if (check === undefined) return scenario;
  let best = scenario;
  let attempts = 0;
  const attempt = async (smaller: Scenario): Promise<boolean> => {
    if (attempts++ >= attemptsMax || (await failedCheck(smaller)) !== check) return false;
    best = smaller;
    progress?.(best);
    return true;
  };
  for (let before = Infinity; sizeOf(best) < before;) {
    before = sizeOf(best);
    await attempt(cutToEnd(best));
    await leaveOut(attempt, () => best, 'faults');
    await leaveOut(attempt, () => best, 'operations');
    await attempt({ ...best, tuning: {} });
    for (const smaller of fewer(best)) await attempt(smaller);
  }
  return best;
};

const sizeOf = ({
  voters,
  learners,
  spares = 0,
  groups,
  faults,
  operations,
  simulatedMs,
}: Scenario): number =>
  (voters + learners + spares + groups) * 1_000 +
  (faults.length + operations.length) * 10 +
  simulatedMs / 1_000;

/** Removes the time after the last event. */
const cutToEnd = (scenario: Scenario): Scenario => {
  const ends = [
    ...scenario.faults.map(({ atMs, durationMs }) => atMs + durationMs),
    ...scenario.operations.map(({ atMs }) => atMs),
  ];
  return { ...scenario, simulatedMs: Math.min(scenario.simulatedMs, Math.ceil(Math.max(0, ...ends)) + 1) };
};

const leaveOut = async (
  attempt: (scenario: Scenario) => Promise<boolean>,
  best: () => Scenario,
  what: 'faults' | 'operations',
): Promise<void> => {
  for (let size = best()[what].length; size >= 1; size = Math.floor(size / 2)) {
    for (let at = 0; at < best()[what].length;) {
      const scenario = best();
      const items: readonly unknown[] = scenario[what];
      const left = [...items.slice(0, at), ...items.slice(at + size)];
      if (!(await attempt({ ...scenario, [what]: left }))) at += size;
    }
  }
};

/** Scenarios with one node or group less, and without what concerned it. */
const fewer = (scenario: Scenario): Scenario[] => {
  const { voters, learners, spares = 0, groups } = scenario;
  const smaller: Scenario[] = [];
  if (groups > 1) smaller.push({ ...scenario, groups: groups - 1 });
  if (spares > 0) smaller.push({ ...scenario, spares: spares - 1 });
  if (learners > 0) smaller.push({ ...scenario, learners: learners - 1 });
  if (voters > 1) smaller.push({ ...scenario, voters: voters - 1 });
  return smaller.map(fitting);
};

const fitting = (scenario: Scenario): Scenario => {
  const nodes = nodeIdsOf(scenario).length;
  return {
    ...scenario,
    operations: scenario.operations.filter(
      ({ nodeId, groupIdx }) => nodeId <= nodes && groupIdx < scenario.groups,
    ),
    faults: scenario.faults.flatMap((fault) => {
      if (faultRow(fault.kind).namesGroup === true)
        return (fault.nodes[0] ?? 0) < scenario.groups ? [fault] : [];
      const left = fault.nodes.filter((nodeId) => nodeId <= nodes);
      return left.length === fault.nodes.length || left.length > 1 ? [{ ...fault, nodes: left }] : [];
    }),
  };
};
