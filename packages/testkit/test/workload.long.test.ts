/** What a run of `simulate` tells its workload and its user while it goes on. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { simulate } from '../src/sim/simulate.ts';
import type { Workload } from '../src/sim/workload/workload.ts';

/** `take` returns a job that only its result names, and `finish` needs that name. */
class Jobs extends StateMachine {
  readonly smId = 1;
  readonly #open = new Set<string>();

  execute(value: Uint8Array, { instanceId, batchIndex }) {
    const [kind, job = `${instanceId}.${batchIndex}`] = String(Buffer.from(value)).split('#')[0].split(' ');
    return kind === 'take' ? (this.#open.add(job), job) : this.#open.delete(job);
  }

  override query() {
    return this.#open.size;
  }
}

const run = (workload: Workload, more = {}) =>
  simulate({
    seed: 3,
    nodes: 3,
    groups: 1,
    simulatedMs: 2_000,
    operationsPerSecond: 40,
    faults: false,
    stateMachine: () => new Jobs(),
    workload,
    ...more,
  });
const propose = (text: string, index: number) =>
  ({ kind: 'propose', smId: 1, values: [Buffer.from(`${text}#${index}`)] }) as const;
const taking: Workload = { operation: (index) => propose('take', index) };

afterEach(() => void jest.restoreAllMocks());

test('a workload sees the results of its calls, and can build on them', async () => {
  const [taken, seen] = [[], new Map<number, unknown>()];
  const report = await run({
    operation: (index) => {
      if (index % 4 === 3) return { kind: 'read', smId: 1, query: 0, consistency: 'linearizable' };
      return propose(taken.length > 0 ? `finish ${taken.shift()}` : 'take', index);
    },
    answered: ({ results: [result] }, index) => {
      seen.set(index, result);
      if (typeof result === 'string') taken.push(result);
    },
  });
  expect(report.failure).toBeUndefined();
  const ofProposals = [...seen].filter(([index]) => index % 4 !== 3).map(([, result]) => result);
  expect(ofProposals).toHaveLength(report.clients.acknowledged);
  expect(ofProposals).toContain(true);
  expect(ofProposals).not.toContain(false);
  expect(seen.size - ofProposals.length).toBe(report.answers.linearizable);
  expect(report.answers.linearizable).toBeGreaterThan(0);
}, 120_000);

test('a workload that throws at a result fails the run', async () => {
  const { failure } = await run({ ...taking, answered: () => JSON.parse('a wrong result') });
  expect(failure?.message).toContain('JSON');
}, 120_000);

test('a long run reports its progress, which does not change the run', async () => {
  const plain = await run(taking, { onProgress: () => {} });
  let seconds = 0;
  jest.spyOn(process, 'uptime').mockImplementation(() => (seconds += 5));
  const reports = [];
  const { traceHash } = await run(taking, { onProgress: (progress) => reports.push(progress) });
  expect(traceHash).toBe(plain.traceHash);
  expect(reports.slice(0, 2)).toMatchObject(
    [10_000, 20_000].map((elapsedMs) => ({ seed: 3, elapsedMs, faultsUntilMs: 2_000 })),
  );
  expect(reports.at(-1).simulatedMs).toBeGreaterThan(reports[0].simulatedMs);
  expect(reports.at(-1).executed).toBeGreaterThan(reports[0].executed);
}, 120_000);
