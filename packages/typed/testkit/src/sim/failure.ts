/** Turns a failed run of users' machines into an error that says how to repeat it, with as little as it takes to fail. */

import {
  printScenario,
  shrink,
  TOO_LITTLE,
  type Attempt,
  type Failure,
  type Scenario,
} from '@gaios/testkit-base/internal';
import { DIVERGENCE_CAUSES } from './replay.ts';

/** A test should end with its failure, and not with its timeout. */
const ATTEMPTS_MAX = 40;

export const errorOf = async (
  scenario: Scenario,
  failure: Failure,
  attempt: Attempt | undefined,
): Promise<Error> => {
  const { check, message } = failure;
  const lines = [`The simulation with seed ${scenario.seed} failed.`, message];
  if (['state', 'audit', 'checkpoint'].includes(check)) lines.push(DIVERGENCE_CAUSES);
  const small = attempt && check !== TOO_LITTLE ? await shrunk(scenario, failure, attempt) : scenario;
  if (small === scenario)
    lines.push('The same options repeat it. Add `print: console.log` to read the trace.');
  else {
    const replay = `await runScenario(${printScenario(small).trimEnd()}, { ...options, print: console.log });`;
    lines.push('This smaller run fails the same check, and prints its trace:', replay);
  }
  return new Error(lines.join('\n'), { cause: failure });
};

/** First tries without what came after the failure, which makes every other attempt shorter. */
const shrunk = async (scenario: Scenario, { check, atMs }: Failure, attempt: Attempt): Promise<Scenario> => {
  const same: Attempt = async (each) => ((await attempt(each)) === check ? check : undefined);
  const simulatedMs = Math.min(scenario.simulatedMs, Math.ceil(atMs));
  const cut: Scenario = {
    ...scenario,
    simulatedMs,
    faults: scenario.faults.filter((each) => each.atMs <= simulatedMs),
    operations: scenario.operations.filter((each) => each.atMs <= simulatedMs),
  };
  const plain: Scenario = { ...cut, faults: [], learners: 0, spares: 0 };
  const operations = plain.operations.filter(({ nodeId }) => nodeId <= plain.voters);
  for (const start of [{ ...plain, operations }, cut])
    if ((await same(start)) !== undefined) return shrink(start, same, { attemptsMax: ATTEMPTS_MAX });
  return scenario;
};
