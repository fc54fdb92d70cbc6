/** What a caller can rely on after the outcome `unknown`, and across the machines of a group. */

import { afterEach, expect, test } from '@jest/globals';
import { StrictMachine, unchecked } from '@gaios/machine';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

let cluster;
let seen = new Set();
let costMs;
afterEach(() => cluster.close());

const sleep = (ms) => new Promise((resolve) => cluster.clock.setTimer(ms, resolve));
const signalAfter = (ms) => {
  const own = new AbortController();
  cluster.clock.setTimer(ms, () => own.abort());
  return own.signal;
};

class Slow extends StateMachine {
  smId = 1;
  execute(value) {
    seen.add(Buffer.from(value).toString());
    return sleep(costMs);
  }
  query(name) {
    return seen.has(name);
  }
}
/** A test may replace it. */
let validate = (value) => ({ value });
const checked = { '~standard': { version: 1, vendor: 'test', validate: (value) => validate(value) } };
const listOf = (smId) =>
  class List extends StrictMachine {
    static smId = smId;
    state = { items: [] };
    add = this.command(checked, (item) => {
      seen.add(item);
      this.state.items.push(item);
    });
    has = this.view(unchecked(), (item) => this.state.items.includes(item));
    all = this.view(() => this.state.items);
  };
const [Rows, Jobs] = [listOf(2), listOf(3)];

const start = async (options = {}) => {
  seen = new Set();
  costMs = 50;
  validate = (value) => ({ value });
  const stateMachines = () => [new Slow(), Object.assign(new Slow(), { smId: 4 }), new Rows(), new Jobs()];
  cluster = await TestCluster.start({ clients: { expose: [1, 4] }, stateMachines, ...options });
  const leader = cluster.leaderOf(0);
  const client = await cluster.connect({ via: [leader.nodeId] });
  const [slow, rows, jobs] = [client.stateMachine(1), client.machine(Rows), client.machine(Jobs)];
  await cluster.complete(Promise.all([slow.propose(Buffer.from('')), rows.add(''), jobs.add('')]));
  return { leader, client, slow, rows, jobs };
};

/** Makes the next calls of a client wait in the admission queue for two seconds. Resolves with a function that waits for the end. */
const makeBusy = async (slow, options) => {
  const propose = (given) => Array.from({ length: 40 }, () => slow.propose(Buffer.from(''), given));
  const first = Promise.allSettled(propose(options));
  // The node learns what these values cost.
  await cluster.advance(1_600);
  const second = Promise.allSettled(propose(options));
  return () => cluster.complete(Promise.all([first, second]));
};

const outcomeOf = (call) => cluster.complete(call.then(() => 'executed').catch(({ outcome }) => outcome));

test('a cancelled command is dropped from the admission queue, and the view after it needs no entry', async () => {
  const { leader, slow, rows } = await start();
  const stop = await makeBusy(slow);
  expect(await outcomeOf(rows.add('счёт', { signal: signalAfter(20) }))).toBe('unknown');
  expect(await cluster.complete(rows.has('счёт'))).toBe(false);
  const { sessions } = leader.status().groups[0].machines.find(({ smId }) => smId === 2);
  await stop();
  await cluster.advance(11_000);
  expect({ sessions, hasRun: seen.has('счёт') }).toEqual({ sessions: 1, hasRun: false });
});

test('a signal ends its call without any time passing', async () => {
  const { rows } = await start();
  cluster.clientNetwork.delayMs = [10, 10];
  const own = new AbortController();
  const call = rows.add('a', { signal: own.signal });
  await cluster.advance(5);
  own.abort();
  await expect(call).rejects.toMatchObject({ code: 'ABORTED', outcome: 'unknown' });
  expect(await cluster.complete(rows.has('a'))).toBe(true);
});

test.each(['rows', 'slow'])(
  'a command of %s that its node still has is void after the next view',
  async (name) => {
    const { leader, slow, rows } = await start();
    const own = new AbortController();
    const options = { signal: own.signal, timeoutMs: 10_000 };
    const stop = await makeBusy(slow, options);
    const call = name === 'rows' ? rows.add('late', options) : slow.propose(Buffer.from('late'), options);
    await cluster.advance(20);
    cluster.clientNetwork.block(leader.nodeId, 'client');
    own.abort();
    expect(await outcomeOf(call)).toBe('unknown');
    await cluster.complete(name === 'rows' ? rows.has('') : slow.read(''));
    const hadRun = seen.has('late');
    await stop();
    await cluster.advance(11_000);
    expect([hadRun, seen.has('late')]).toEqual([false, false]);
    expect(await outcomeOf(name === 'rows' ? rows.add('next') : slow.propose(Buffer.from('next')))).toBe(
      'executed',
    );
  },
);

test('a value on bytes is void after the next read, although a member is 400 ms away', async () => {
  seen = new Set();
  costMs = 0;
  const options = { learners: 1, clients: { expose: [1] }, stateMachines: () => [new Slow()] };
  cluster = await TestCluster.start(options);
  for (const nodeId of [1, 2, 3]) {
    cluster.network.setLink(nodeId, 4, { delayMs: [400, 400] });
    cluster.network.setLink(4, nodeId, { delayMs: [400, 400] });
  }
  const leader = cluster.leaderOf(0);
  const slow = (await cluster.connect({ via: [leader.nodeId] })).stateMachine(1);
  await cluster.complete(slow.propose(Buffer.from('')));
  await cluster.advance(2_000);
  costMs = 50;
  const stop = await makeBusy(leader.stateMachine(1));
  const own = new AbortController();
  const calls = Array.from({ length: 40 }, (_, at) =>
    slow
      .propose(Buffer.from(`late ${at}`), { signal: own.signal, timeoutMs: 10_000 })
      .catch(({ outcome }) => outcome),
  );
  await cluster.advance(20);
  cluster.clientNetwork.block(leader.nodeId, 'client');
  own.abort();
  expect(new Set(await Promise.all(calls))).toEqual(new Set(['unknown']));
  await cluster.complete(slow.read(''));
  const before = [...seen];
  await stop();
  await cluster.advance(11_000);
  expect([...seen]).toEqual(before);
});

test('without a quorum, a view that waits says why, and a read from nearby does not wait', async () => {
  const { leader, rows } = await start();
  cluster.partition([[leader.nodeId]], { silent: true });
  expect(await outcomeOf(rows.add('a', { timeoutMs: 100 }))).toBe('unknown');
  for (const nodeId of cluster.nodeIds) if (nodeId !== leader.nodeId) cluster.crash(nodeId);
  expect(await cluster.complete(rows.has('', { consistency: 'local' }))).toBe(true);
  await expect(cluster.complete(rows.has(''))).rejects.toMatchObject({ code: 'NO_QUORUM' });
});

test('an urgent handle does not wait for a command in doubt', async () => {
  const { client, rows, jobs } = await start();
  const urgent = client.machine(Jobs, { urgent: true });
  await cluster.complete(urgent.add('opening'));
  cluster.clientNetwork.delayMs = [50, 50];
  expect(await outcomeOf(rows.add('in doubt', { signal: signalAfter(5) }))).toBe('unknown');
  const beganMs = cluster.clock.monotonicMs();
  const roundTripsOf = (call) => call.then(() => Math.round((cluster.clock.monotonicMs() - beganMs) / 100));
  const calls = [jobs.add('ordinary'), urgent.add('urgent')];
  expect(await cluster.complete(Promise.all(calls.map(roundTripsOf)))).toEqual([2, 1]);
});

test('commands go on although the view that had them wait has left', async () => {
  const { rows } = await start();
  cluster.clientNetwork.delayMs = [50, 50];
  expect(await outcomeOf(rows.add('in doubt', { signal: signalAfter(5) }))).toBe('unknown');
  const [view, next] = [rows.has('in doubt', { timeoutMs: 10 }), rows.add('next', { timeoutMs: 1_000 })];
  expect(await outcomeOf(view.catch(() => next))).toBe('executed');
});

test('the answer to an idempotency key is no proof, since it may need no entry', async () => {
  const { leader, rows } = await start();
  await cluster.complete(rows.add('old', { idempotencyKey: 'old' }));
  costMs = 200;
  const rivals = [];
  for (let count = 0; count < 40; count++)
    rivals.push((await cluster.connect({ name: 'rival' })).stateMachine(1));
  const keepBusy = async (rival) => {
    for (let count = 0; count < 3; count++) await rival.propose(Buffer.from(''), { timeoutMs: 60_000 });
  };
  const load = Promise.all(rivals.map(keepBusy));
  await cluster.advance(10_000);
  const own = new AbortController();
  const call = rows.add('late', { signal: own.signal, timeoutMs: 30_000 });
  await cluster.advance(20);
  // The cancellation is lost with the connection.
  own.abort();
  cluster.clientNetwork.reset(leader.nodeId, 'client');
  expect(await outcomeOf(call)).toBe('unknown');
  validate = (value) => (value === 'old' ? { issues: [{ message: 'it is too late' }] } : { value });
  expect(await outcomeOf(rows.add('old', { idempotencyKey: 'old' }))).toBe('executed');
  expect(await cluster.complete(rows.has('late'))).toBe(false);
  await cluster.complete(load, 60_000);
  expect(seen.has('late')).toBe(false);
});

test('a schema can read a view of its node while a command of its own session is in doubt', async () => {
  const { leader } = await start();
  const rows = leader.machine(Rows);
  await cluster.complete(rows.add(''));
  cluster.network.setBehaviour({ delayMs: [20, 20] });
  expect(await outcomeOf(rows.add('in doubt', { signal: signalAfter(15) }))).toBe('unknown');
  validate = async (value) => {
    await sleep(1);
    return (await rows.has('')) && { value };
  };
  expect(await outcomeOf(rows.add('next'))).toBe('executed');
});

test('a command does not overtake one that the node has dropped together with a cancelled one', async () => {
  const { slow, rows, jobs } = await start();
  const stop = await makeBusy(slow);
  const [cancelled, earlier] = [rows.add('cancelled', { signal: signalAfter(20) }), jobs.add('earlier')];
  await cluster.complete(Promise.all([earlier, cancelled.catch(() => rows.add('later'))]));
  await stop();
  expect([...seen]).toEqual(['', 'earlier', 'later']);
});

test('views get through while every command of their caller times out', async () => {
  const { rows } = await start();
  cluster.network.setBehaviour({ delayMs: [40, 40] });
  const views = [];
  for (let step = 0; step < 300; step++) {
    rows.add(`row ${step}`, { timeoutMs: 30 }).catch(() => {});
    if (step % 20 === 10) views.push(rows.has('', { timeoutMs: 1_000 }));
    await cluster.advance(10);
  }
  expect(await cluster.complete(Promise.all(views))).toEqual(Array(15).fill(true));
});

test.each([
  ['a busy group', 100, {}],
  ['more rows than the window of a session', 1_500, {}],
  ['a row that is cancelled', 100, { cancelled: 50 }],
])('a command to another machine runs after the earlier ones: %s', async (_, count, { cancelled }) => {
  const { slow, rows, jobs } = await start();
  const stop = count > 100 ? () => {} : await makeBusy(slow);
  const timeoutMs = 120_000;
  const optionsOf = (row) => ({ timeoutMs, signal: row === cancelled ? signalAfter(20) : undefined });
  const added = Array.from({ length: count }, (_item, row) => rows.add(row, optionsOf(row)));
  await cluster.complete(Promise.allSettled([...added, jobs.add('finish', { timeoutMs })]), timeoutMs);
  await stop();
  const expected = Array.from({ length: count }, (_item, row) => row).filter((row) => row !== cancelled);
  expect([...seen]).toEqual(['', ...expected, 'finish']);
});

test('the first call of one machine is not overtaken by a later call of another', async () => {
  await start();
  cluster.clientNetwork.delayMs = [10, 10];
  const client = await cluster.connect();
  await cluster.complete(client.machine(Jobs).add(''));
  await cluster.complete(Promise.all([client.machine(Rows).add('cold'), client.machine(Jobs).add('warm')]));
  expect([...seen]).toEqual(['', 'cold', 'warm']);
});

test('the gaps of refused commands cost the others one repeat in all, and keep their order', async () => {
  const { rows } = await start();
  cluster.network.setBehaviour({ delayMs: [50, 50] });
  validate = (value) => (value % 2 === 0 ? { issues: [{ message: 'it is even' }] } : { value });
  const items = Array.from({ length: 60 }, (_, at) => at);
  await cluster.complete(Promise.allSettled(items.map((item) => rows.add(item, { timeoutMs: 1_000 }))));
  expect([...seen]).toEqual(['', ...items.filter((item) => item % 2 === 1)]);
});

test.each(['cancelled', 'invalid'])(
  'one %s command costs the rest of a large burst a single repeat',
  async (kind) => {
    const { leader, rows } = await start();
    cluster.clientNetwork.delayMs = [100, 100];
    cluster.network.setBehaviour({ delayMs: [10, 10] });
    validate = (value) => (value === 'invalid' ? { issues: [{ message: 'it is invalid' }] } : { value });
    costMs = 0;
    // These fill the log just before the burst arrives, so the cancellation finds its command in the admission queue.
    const others = sleep(99).then(() =>
      Promise.all(Array.from({ length: 100 }, () => leader.propose(0, Buffer.from(''), 1))),
    );
    const first = rows.add(kind, kind === 'cancelled' ? { signal: signalAfter(2) } : {});
    const items = Array.from({ length: 900 }, (_, at) => at);
    const rest = items.map((item) => rows.add(item, { timeoutMs: 650 }));
    await cluster.complete(Promise.all([others, first.catch(() => {}), ...rest]));
    expect([...seen]).toEqual(['', ...items]);
  },
);

test('a command whose reply is lost keeps its number beside a gap', async () => {
  const { leader, rows } = await start();
  cluster.network.setBehaviour({ delayMs: [50, 50] });
  validate = (value) => (value === 'wrong' ? { issues: [{ message: 'it is wrong' }] } : { value });
  const calls = Promise.allSettled(['first', 'wrong', 'last'].map((item) => rows.add(item)));
  await cluster.advance(30);
  cluster.clientNetwork.reset(leader.nodeId, 'client');
  await cluster.complete(calls);
  expect(await cluster.complete(rows.all())).toEqual(['', 'first', 'last']);
});

test.each(['rows', 'slow'])(
  'a command of %s survives the loss of its connection while a view waits for its session',
  async (name) => {
    const { leader, slow, rows } = await start();
    const add = (item, timeoutMs) =>
      name === 'rows' ? rows.add(item, { timeoutMs }) : slow.propose(Buffer.from(item), { timeoutMs });
    costMs = 3_000;
    const busy = leader.propose(0, Buffer.from(''), 1);
    await cluster.advance(300);
    costMs = 1;
    const [hasty, patient] = [add('hasty', 100), add('patient', 30_000)];
    expect(await outcomeOf(hasty)).toBe('unknown');
    const calls = Promise.all([name === 'rows' ? rows.has('') : slow.read(''), patient, busy]);
    calls.catch(() => {});
    await cluster.advance(1_900);
    cluster.clientNetwork.block(leader.nodeId, 'client');
    await cluster.advance(200);
    cluster.clientNetwork.reset(leader.nodeId, 'client');
    await cluster.complete(calls);
    await cluster.complete(add('next', 5_000));
    expect([...seen]).toEqual(['', 'hasty', 'patient', 'next']);
  },
);

const allDisks = (action) => cluster.nodeIds.forEach((nodeId) => cluster.disk(nodeId)[action]());

test('a cancelled command costs no other command its result, however long the disks stall', async () => {
  const { leader, rows } = await start();
  allDisks('hang');
  const cancelled = rows.add('cancelled', { signal: signalAfter(300) });
  const others = Promise.allSettled([rows.add('a'), rows.add('b'), cancelled.catch(() => rows.has(''))]);
  await cluster.advance(3_000);
  cluster.clientNetwork.reset(leader.nodeId);
  await cluster.advance(1_000);
  allDisks('resume');
  expect((await cluster.complete(others)).flatMap(({ reason }) => reason?.code ?? [])).toEqual([]);
});

test.each(['rows', 'slow'])(
  'cancellations during a pause get no other command of %s refused',
  async (name) => {
    const { slow, rows } = await start();
    costMs = 0;
    const add = (item, signal) =>
      name === 'rows' ? rows.add(item, { signal }) : slow.propose(Buffer.from(item), { signal });
    allDisks('hang');
    const patient = [];
    for (let at = 0; at < 1_200; at++)
      if (at % 8 === 7) add('hasty', signalAfter(300 + at / 4)).catch(() => {});
      else patient.push(add('patient', signalAfter(9_000)));
    const ends = Promise.allSettled(patient);
    await cluster.advance(700);
    allDisks('resume');
    expect(new Set((await cluster.complete(ends)).map(({ reason }) => reason?.code ?? 'ok'))).toEqual(
      new Set(['ok']),
    );
  },
);

test.each([
  ['rows', ['jobs', 'slow', 'twin']],
  ['slow', ['rows', 'jobs']],
])('a command of %s in doubt holds up only the views that could show it', async (name, expected) => {
  const { client, slow, rows, jobs } = await start();
  await cluster.advance(300);
  allDisks('hang');
  const options = { signal: signalAfter(50) };
  await outcomeOf(name === 'rows' ? rows.add('a', options) : slow.propose(Buffer.from('a'), options));
  const handles = { rows, jobs, slow, twin: client.stateMachine(4) };
  const served = Object.entries(handles).map(([machine, handle]) =>
    handle[handle === rows || handle === jobs ? 'has' : 'read']('a', { timeoutMs: 300 }).then(
      () => machine,
      () => [],
    ),
  );
  const actual = (await cluster.complete(Promise.all(served))).flat();
  allDisks('resume');
  expect(actual).toEqual(expected);
});
