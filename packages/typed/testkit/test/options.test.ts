/** No entry of the testkit ignores an option. */

import { expect, test } from '@jest/globals';
import { checkDeterminism, stateMachineConformance } from '@gaios/testkit';
import { TestCluster } from '@gaios/testkit/cluster';
import { drawScenario, runScenario, simulate } from '@gaios/testkit/sim';
import { Seats } from './seats.ts';

const run = (options: object) => simulate({ seed: 1, machines: [Seats], ...options });
const unused = () => {
  throw new Error('the options should have been refused');
};

test.each([
  ['Pass it as `node: { tuning }`', () => TestCluster.start({ tuning: { holdLogCount: 5 } })],
  ['Pass it as `node: { tuning: { holdLogCount } }`', () => new TestCluster({ holdLogCount: 5 })],
  ['has no option `nodes`. It takes seed, voters', () => TestCluster.start({ nodes: 1 })],
  ['must be an object', () => TestCluster.start(3)],
  ['Pass it as `node: { tuning }`', () => new TestCluster({ discover: true }).rollOut({ tuning: {} })],
  ['has no option `quiet`', () => new TestCluster().partition([[1], [2, 3]], { quiet: true })],
  ['has no option `voters`', () => run({ voters: 5 })],
  ['has no option `invariants`', () => runScenario(drawScenario({ seed: 1 }), { invariants: unused })],
  ['`faults` has no option `kind`', () => run({ faults: { kind: ['crash'] } })],
  ['"crashes" is no kind of fault', () => run({ faults: { kinds: ['crashes'] } })],
  ['"checkpoint" is no mix', () => run({ mix: 'checkpoint' })],
  ['`atLeast` has no option `calls`', () => run({ atLeast: { calls: 100 } })],
  ['needs `machines`, or else `stateMachine` and `workload`', () => simulate({ seed: 1 })],
  [
    'needs `machines`, or else `stateMachine` and `workload`',
    () => simulate({ seed: 1, groups: 1, stateMachine: () => [] }),
  ],
  ['has no option `group`', () => checkDeterminism(unused, [], { group: 1 })],
  [
    'has no option `query`',
    () =>
      stateMachineConformance(
        'x',
        { describe: unused, it: unused },
        { make: unused, operations: [], query: [] },
      ),
  ],
])('a refusal says: %s', async (message, call) => {
  await expect(Promise.resolve().then(call)).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining(message),
  });
});

test('a fixture may have members of its own', () => {
  const titles: string[] = [];
  const framework = { describe: (_, body) => body(), it: (title) => void titles.push(title) };
  stateMachineConformance('x', framework, { make: unused, operations: [], folders: [], queryCount: 0 });
  expect(titles.length).toBeGreaterThan(0);
});
