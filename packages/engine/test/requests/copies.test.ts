/** A caller and a machine share no values, queries or results. */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { CHECK_VALUE, SMCtx, StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

/** Returns its state itself. */
class Numbers extends StateMachine<{ all: number[] }> {
  smId = 1;
  state = { all: [] as number[] };
  execute([number]: Uint8Array) {
    this.state.all.push(number);
    return this.state;
  }
  query(query?: { at?: number; isLate?: boolean }) {
    if (query?.at !== undefined) return this.state.all[query.at];
    return query?.isLate ? Promise.resolve(this.state) : this.state;
  }
}

/** Its proposals wait for the check. */
class Checked extends Numbers {
  smId = 2;
  async [CHECK_VALUE](value: Uint8Array) {
    await Promise.resolve();
    return value[0] === 0 ? 'it is 0' : undefined;
  }
}

let cluster: TestCluster;
let node;
beforeEach(async () => {
  cluster = await TestCluster.start({ voters: 1, stateMachines: () => [new Numbers(), new Checked()] });
  node = cluster.node(1);
});
afterEach(() => cluster.close());

const resultOf = async (call) => (await call).result;
const state = (smId = 1) => cluster.complete(resultOf(node.read(0, smId)));

const ways = {
  propose: (value, smId) => resultOf(node.propose(0, value, smId)),
  batchPropose: async (value, smId) => (await node.batchPropose(0, [value], smId))[0].result,
  'a request id': (value, smId) =>
    resultOf(node.propose(0, value, smId, { requestId: { clientId: `${value[0]}`, number: smId } })),
  'an SMCtx': async (value, smId) => {
    const smCtx = new SMCtx(smId);
    await node.propose(0, value, smCtx);
    return smCtx.result;
  },
  'a handle': (value, smId) => node.stateMachine(smId, { groupIdx: 0 }).propose(value),
};

test.each(Object.keys(ways))('with %s, a caller may reuse its buffer and edit its result', async (way) => {
  for (const smId of [1, 2]) {
    const buffer = Buffer.alloc(1);
    const calls = [1, 2, 3].map((number) => ways[way](buffer.fill(number), smId));
    buffer.fill(0);
    const results = await cluster.complete(Promise.all(calls));
    expect(results).toEqual([{ all: [1] }, { all: [1, 2] }, { all: [1, 2, 3] }]);
    results[0].all.length = 0;
    expect(await state(smId)).toEqual({ all: [1, 2, 3] });
  }
});

test('a reader may reuse its query, and edit its result', async () => {
  await cluster.complete(node.batchPropose(0, [Uint8Array.of(7), Uint8Array.of(8)], 1));
  const query = { at: 0 };
  const reads = [0, 1].map((at) => resultOf(node.read(0, 1, Object.assign(query, { at }))));
  expect(await cluster.complete(Promise.all(reads))).toEqual([7, 8]);
  for (const isLate of [false, true])
    (await cluster.complete(resultOf(node.read(0, 1, { isLate })))).all.pop();
  expect(await state()).toEqual({ all: [7, 8] });
});

test('a proposal that names no machine is refused, and one for 0 executes nothing', async () => {
  const value = Uint8Array.of(1);
  const refusal = {
    code: 'INVALID_ARGUMENT',
    outcome: 'not-executed',
    message: expect.stringContaining('names no state machine'),
  };
  await expect(node.propose(0, value)).rejects.toMatchObject(refusal);
  await expect(node.batchPropose(0, [value])).rejects.toMatchObject(refusal);
  await expect(node.batchPropose(0, [value], [undefined])).rejects.toMatchObject(refusal);
  expect(await cluster.complete(node.propose(0, value, 0))).toMatchObject({ result: undefined });
  expect(await state()).toEqual({ all: [] });
});

const outcomesOf = (calls) =>
  cluster.complete(Promise.all(calls.map((call) => resultOf(call).catch(({ code }) => code))));

test('each value of a turn is checked, also if the check is synchronous', async () => {
  class CheckedAtOnce extends Numbers {
    smId = 3;
    [CHECK_VALUE](value: Uint8Array) {
      return value[0] === 0 ? 'it is 0' : undefined;
    }
  }
  node.addStateMachine(0, new CheckedAtOnce());
  const calls = [1, 0, 2].map((number) => node.propose(0, Uint8Array.of(number), 3));
  expect(await outcomesOf(calls)).toEqual([{ all: [1] }, 'INVALID_ARGUMENT', { all: [1, 2] }]);
});

test('a call does not join an open run past a held call, or after close', async () => {
  const propose = (smId) => node.propose(0, Uint8Array.of(1), smId);
  const [, held, behind] = await cluster.complete(Promise.all([1, 2, 1].map(propose)));
  expect(behind.instanceId - held.instanceId || behind.batchIndex - held.batchIndex).toBeGreaterThan(0);

  const before = propose(1);
  const closed = node.close();
  expect(await outcomesOf([before, propose(1)])).toEqual([{ all: [1, 1, 1] }, 'CLOSED']);
  await cluster.complete(closed);
});

test('the calls of a run have their own values and contexts', async () => {
  const buffer = Buffer.alloc(1);
  const targets = [1, new SMCtx(1), 1, new SMCtx(1)];
  const calls = targets.map((target, at) => node.propose(0, buffer.fill(at + 1), target));
  buffer.fill(0);
  const results = [[1], [1, 2], [1, 2, 3], [1, 2, 3, 4]].map((all) => ({ all }));
  expect(await outcomesOf(calls)).toEqual(results);
  expect([targets[1].result, targets[3].result]).toEqual([results[1], results[3]]);
});

test('a batchCount that is lowered in a turn ends the open run', async () => {
  const propose = () => node.propose(0, Uint8Array.of(1), 1);
  const calls = Array.from({ length: 4 }, propose);
  node.setBatchCount(0, 2);
  const [first, , , , late] = await cluster.complete(Promise.all([...calls, propose()]));
  expect(late.instanceId).toBeGreaterThan(first.instanceId);
});
