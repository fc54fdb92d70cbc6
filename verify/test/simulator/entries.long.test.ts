/** Our own runs have the checkers of consensus, and the runs of users need a class. */

import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import * as testkit from '@gaios/testkit/sim';
import { StrictMachine } from 'gaios';
import { KvMachine } from '../../src/sim/kv/machine.ts';
import { KvWorkload } from '../../src/sim/kv/workload.ts';
import { simulate } from '../../src/sim/run.ts';

const PLAIN_RUN =
  /import \{[^}]*\b(simulate|runScenario|runWithOutsiders)\b[^}]*\} from '(@gaios\/testkit|.*typed-link)/;

test.each(['verify', 'verify/runners', 'packages/typed/verify'])(
  'no search in %s takes its runs from the testkit, where they lack the checkers of consensus; use src/sim/run.ts',
  (folder) => {
    const sources = new URL(`../../../${folder}/src/`, import.meta.url);
    const files = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((file) =>
      file.endsWith('.ts'),
    );
    expect(files).not.toEqual([]);
    expect(files.filter((file) => PLAIN_RUN.test(readFileSync(new URL(file, sources), 'utf8')))).toEqual([]);
  },
);

class Counter extends StrictMachine {
  static readonly smId = 1;
  state = { total: 0 };
  add = this.command(() => ++this.state.total);
}

test.each([
  ['on bytes', { stateMachine: () => new KvMachine(), workload: new KvWorkload() }],
  ['that is typed', { machines: [Counter], clients: [({ machine }) => machine(Counter).add()] }],
])('the checkers of consensus change nothing in the run of a machine %s', async (_, own) => {
  const options = { seed: 4, nodes: 3, groups: 1, simulatedMs: 500, mix: 'default', ...own } as const;
  const plain = await testkit.simulate(options);
  expect(plain.failure).toBeUndefined();
  expect(await simulate(options)).toMatchObject({ ...plain, readmissions: 0 });
});
