/** A process that either records the log of a node, or replays it. It gets one job, and answers with the outcome. */

import { once } from 'node:events';
import { Readable } from 'node:stream';
import { decodeValue, encodeValue } from '@gaios/codec';
import { replicaOf } from '@gaios/machine';
import { delayCommits } from '@gaios/sm-base/internal';
import { describeRelease } from '@gaios/releases/internal';
import { TestCluster } from '@gaios/testkit/cluster';
import { nodeLoader } from 'gaios/internal';
import { makeReleased } from '@gaios/serving/internal';

const viewOf = (machine) =>
  decodeValue(replicaOf(machine).view(0, { name: 'all', argument: encodeValue(undefined), gid: 1 }).value);

const hex = (bytes) => Buffer.from(bytes).toString('hex');
const shown = (reply) => reply.replies?.map(shown) ?? `${reply.status} ${hex(reply.value)}`;
const outcomeOf = (machine, replies) => ({ replies, view: viewOf(machine), hash: hex(machine.stateHash(0)) });

const record = async ({ releases }) => {
  const machines = [];
  const logs = [new Map(), new Map()];
  const releasedMachine = (groupIdx, smId, make) => {
    const replica = replicaOf((machines[smId - 1] = make('machines')));
    const execute = replica.execute.bind(replica);
    replica.execute = (store, value, nowMs, instanceId, batchIndex) => {
      const reply = execute(store, value, nowMs, instanceId, batchIndex);
      const [log, key] = [logs[smId - 1], `${instanceId} ${batchIndex}`];
      const context = { groupIdx, instanceId, batchIndex, nowMs };
      if (!log.has(key)) log.set(key, { value: Uint8Array.from(value), context, reply: shown(reply) });
      return reply;
    };
    return machines[smId - 1];
  };
  const cluster = new TestCluster({ voters: 1 });
  for (const release of releases) {
    if (cluster.isRunning(1)) await cluster.stop(1);
    await cluster.complete(cluster.boot(1, { machines: release, ports: { releasedMachine } }));
    await cluster.waitForRelease();
    for (let round = 0; round < 5; round++) {
      const texts = ['ann@example.org', 'Iİı', 'reject', 'throw'].map((text) => text.repeat(round + 1));
      const calls = [1, 2].flatMap((smId) => texts.map((text) => cluster.node(1).machine(smId).note(text)));
      await cluster.complete(Promise.allSettled(calls));
      await cluster.advance(40);
    }
  }
  const entries = logs.map((log) => [...log.values()]);
  const outcomes = machines.map((machine, index) =>
    outcomeOf(
      machine,
      entries[index].map(({ reply }) => reply),
    ),
  );
  await cluster.close();
  return { entries, outcomes };
};

const replay = async ({ own, batchSize = 1, servesViews, restarts }, log, smId) => {
  let load = nodeLoader();
  const start = () => makeReleased(load(own, describeRelease(own).hash), smId, 'machines', load);
  let machine = start();
  if (smId === 2) delayCommits(machine, { setTimer: () => ({ cancel: () => {} }) });
  const replies = [];
  for (let from = 0; from < log.length; from += batchSize) {
    const batch = log.slice(from, from + batchSize);
    const [values, contexts] = [batch.map(({ value }) => value), batch.map(({ context }) => context)];
    replies.push(
      ...(machine.executeBatch?.(values, contexts) ??
        values.map((value, at) => machine.execute(value, contexts[at]))),
    );
    if (servesViews) {
      replicaOf(machine).trySwitch(0, { release: load(own, describeRelease(own).hash), to: 100, nowMs: 1 });
      viewOf(machine);
    }
    if (!restarts) continue;
    const old = machine;
    load = nodeLoader();
    machine = start();
    if (smId === 2) old.close();
    else await machine.loadSnapshot(0, Readable.from(old.beginSnapshot().bytes));
  }
  return outcomeOf(machine, replies.map(shown));
};

const [job] = await once(process, 'message');
const answer = job.releases
  ? await record(job)
  : [await replay(job, job.entries[0], 1), await replay(job, job.entries[1], 2)];
process.send(answer, () => process.exit());
