/** The tests that users write. Each is beside the same commands on `TestMachines`, which runs one replica and no faults. */

import { equal, ok } from 'node:assert/strict';
import { TestCluster } from '@gaios/testkit/cluster';
import { TestMachines } from '@gaios/testkit/machines';
import { simulate } from '@gaios/testkit/sim';
import { Staying, STAYING } from '../../growth/server.ts';
import { bare } from '../bare.ts';
import { MemoryPeople, peopleOf } from '../machines/people.ts';
import type { Row } from '../row.ts';
import { inFlight, type Scene } from '../scene.ts';

const PER_SECOND = 50;

const addEach = (
  scene: Scene,
  people: { add(people: ReturnType<typeof peopleOf>): Promise<unknown> },
): Promise<void> => inFlight(scene.size, 1, () => people.add(peopleOf(scene, 1)));

const onTestMachines = (scene: Scene) => {
  const machines = new TestMachines([MemoryPeople]);
  scene.defer(() => machines.close());
  return machines.machine(MemoryPeople);
};

const baselines = bare('TestMachines', (scene) => {
  const people = onTestMachines(scene);
  return () => addEach(scene, people);
});

/** The size is the number of calls in the time with faults. */
const paced = (scene: Scene) => ({
  seed: scene.below(1e6),
  nodes: 3,
  operationsPerSecond: PER_SECOND,
  simulatedMs: (1_000 * scene.size) / PER_SECOND,
});

const machines: Row = {
  id: 'testkit/machines',
  item: 'call',
  size: 300,
  prepare: (scene) => {
    const people = onTestMachines(scene);
    return { run: () => addEach(scene, people), check: async () => equal(await people.count(), scene.size) };
  },
  baselines: bare(
    'an async function',
    (scene) => () => addEach(scene, { add: (people) => Promise.resolve(structuredClone(people)) }),
  ),
};

const cluster: Row = {
  id: 'testkit/cluster',
  item: 'call',
  size: 30,
  prepare: async (scene) => {
    const test = await TestCluster.start({
      seed: scene.below(1e6),
      voters: 3,
      stateMachines: () => [new MemoryPeople()],
    });
    scene.defer(() => test.close());
    const people = test.node(1).machine(MemoryPeople);
    return {
      run: () => addEach(scene, { add: (added) => test.complete(people.add(added)) }),
      check: async () => equal(await test.complete(people.count()), scene.size),
    };
  },
  baselines,
};

const typed: Row = {
  id: 'testkit/simulate/typed',
  item: 'call',
  size: 10,
  prepare: (scene) => {
    const people = peopleOf(scene);
    let added = 0;
    return {
      run: () =>
        simulate({
          ...paced(scene),
          machines: [MemoryPeople],
          clients: [({ machine, index }) => machine(MemoryPeople).add([people[index % people.length]!])],
          check: (state) => void (added = state.people.size),
        }),
      check: () => ok(added > 0),
    };
  },
  baselines,
};

const sharded: Row = {
  id: 'testkit/simulate/slots',
  item: 'call',
  size: 10,
  prepare: (scene) => {
    let report: Awaited<ReturnType<typeof simulate>>;
    return {
      run: async () => {
        report = await simulate({
          ...paced(scene),
          stateMachine: () => new Staying(),
          workload: {
            operation: (index) => ({
              kind: 'propose',
              smId: STAYING,
              key: `key ${index}`,
              values: [Buffer.from(`value ${index}`)],
            }),
          },
        });
      },
      check: () => {
        equal(report.failure, undefined);
        ok(report.executed > 0);
      },
    };
  },
  baselines,
};

export const rows: Row[] = [machines, cluster, typed, sharded];
