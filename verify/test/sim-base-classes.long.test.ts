/** `simulate` accepts a correct machine of every base class, in every mix, with and without each optional method. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { mixes, type Workload } from '@gaios/testkit/sim';
import { simulate } from '../src/sim/run.ts';
import { share } from '../../test/support/share.ts';
import { kinds, withOptions } from './byte-machines.ts';

const workloadFor = (machines: number): Workload => ({
  operation: (index, random) => {
    const smId = 1 + random.below(machines);
    if (random.chance(0.25))
      return { kind: 'read', smId, query: '', consistency: random.pick(['local', 'linearizable'] as const) };
    const values = Array.from({ length: random.pick([1, 1, 3]) }, (_, at) => Buffer.from(`${at} ${index}`));
    return { kind: 'propose', smId, values };
  },
});

const run = async (seed, mix, machines) => {
  const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
  const made = [];
  const { failure, traceHash } = await simulate({
    seed,
    mix,
    simulatedMs: 2_000,
    operationsPerSecond: 20,
    ...(machines.some(({ hasCheckpoints }) => !hasCheckpoints) && { atLeast: { checkpoints: 0 } }),
    stateMachine: (groupIdx, nodeId, disk) =>
      machines.map(({ Class, chosen }, at) => {
        made.push(
          Object.assign(new Class(join(root, `${nodeId}-${disk}-${groupIdx}-${at}`)), { smId: at + 1 }),
        );
        return withOptions(made.at(-1), chosen);
      }),
    workload: workloadFor(machines.length),
  });
  for (const machine of made) machine.close?.();
  rmSync(root, { recursive: true, force: true, maxRetries: 3 });
  return { failure: failure?.message, traceHash };
};

const cases = kinds
  .flatMap((kind) => {
    const names = Object.keys(kind.options);
    return [[], ...names.map((name) => [name]), names].flatMap((chosen) =>
      mixes.map((mix) => ({
        ...kind,
        mix,
        title: `${kind.Class.name} with ${chosen === names ? 'all options' : (chosen[0] ?? 'no option')}`,
        chosen: chosen.map((name) => kind.options[name]),
      })),
    );
  })
  .map((each, at) => ({ ...each, seed: at + 1 }));

const sample = cases.filter(
  ({ title, mix }) => mix === 'checkpoints' && /all options|with stateHash/.test(title),
);

test.each(share(sample, cases))('$title, in the mix $mix', async ({ seed, mix, ...machine }) => {
  expect((await run(seed, mix, [machine])).failure).toBeUndefined();
});

test.each(share(mixes.slice(-1), mixes))(
  'all classes in one group, twice alike, in the mix %s',
  async (mix) => {
    const machines = kinds
      .filter(({ hasCheckpoints }) => hasCheckpoints)
      .map((kind) => ({ ...kind, chosen: Object.values(kind.options) }));
    const first = await run(1, mix, machines);
    expect(first.failure).toBeUndefined();
    expect(await run(1, mix, machines)).toEqual(first);
  },
);
