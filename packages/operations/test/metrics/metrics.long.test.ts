/** Every declared metric moves, and to the right value. Time is virtual, except where files or TLS are needed. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { advised } from '../../../../test/advice/list.ts';
import { clusterHealth } from '../../src/health/cluster.ts';
import { decodePayload } from '@gaios/proto';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { StrictMachine, type Node } from '../../../node/src/index.ts';
import { Registry } from '../../src/metrics/registry.ts';
import { connect } from '../../../typed/client/src/index.ts';
import { Authority } from '@gaios/test-harness/certificates';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { LOG, LogMachine, tuning as checkpointTuning } from '@gaios/test-harness/checkpoint-cluster';
import { COUNTER, Counter, text } from '@gaios/test-harness/machines';
import { Queue } from '@gaios/test-harness/queue';
import { metricsOf } from './metrics-of-tests.ts';
import { sampleOf } from './scrape.ts';
import { until } from '@gaios/test-harness/sockets';

/** The interval at which the option `metrics` gets the gauges. */
const GAUGES_MS = 5_000;
/** For the tests that count instances. */
const WITHOUT_ROUNDS = { tuning: { compareIntervalMs: 0 } };

let cluster: TestCluster;
let registries: Map<number, Registry>;
const moved = new Set<string>();

beforeEach(() => {
  moved.clear();
  registries = new Map([1, 2, 3].map((nodeId) => [nodeId, new Registry()]));
  for (const registry of registries.values()) {
    for (const method of ['count', 'gauge', 'observe'] as const) {
      const report = registry[method].bind(registry);
      registry[method] = (name: string, value: number | undefined, labels?: Record<string, string>) => {
        if (Math.abs(value ?? 1) > 0) moved.add(name);
        report(name, value ?? 1, labels);
      };
    }
  }
});

const unmoved = (names: readonly string[]): string[] => names.filter((name) => !moved.has(name));

const boot = (nodeId: number): Promise<Node> => cluster.boot(nodeId, { metrics: registries.get(nodeId) });

const start = async (options: TestClusterOptions = {}): Promise<void> => {
  cluster = new TestCluster({ stateMachines: () => [new Counter()], ...options });
  closesLater(() => cluster.close());
  await cluster.complete(Promise.all(cluster.nodeIds.map(boot)));
  await cluster.waitForLeaders();
  await cluster.advance(GAUGES_MS);
};

const at = (nodeId: number, series: string): number | undefined =>
  sampleOf(registries.get(nodeId)!.text(), series);
const overAll = (series: string): number =>
  cluster.nodeIds.reduce((sum, id) => sum + (at(id, series) ?? 0), 0);
const propose = (nodeId: number, smId = COUNTER): Promise<unknown> =>
  cluster.complete(cluster.node(nodeId).propose(0, text('x'), smId));
/** The leader of group 0 first. */
const roles = (): number[] => {
  const leader = cluster.leaderOf(0)!.nodeId;
  return [leader, ...cluster.nodeIds.filter((id) => id !== leader)];
};

afterEach(closeAll);

test('proposals, reads and commits', async () => {
  await start({ diskMs: [4, 4], node: WITHOUT_ROUNDS });
  const [, follower] = roles();
  cluster.network.setBehaviour({ delayMs: [10, 10] });
  for (let i = 0; i < 3; i++) await propose(follower);
  await cluster.complete(cluster.node(follower).read(0, COUNTER, 'count'));
  await cluster.advance(GAUGES_MS);
  const value = (series: string): number => at(follower, series)!;
  const { executedUpTo } = cluster.node(follower).status().groups[0];
  expect(value('gaios_executed_total')).toBe(executedUpTo);
  expect(value('gaios_log_instances')).toBe(executedUpTo);
  expect(value('gaios_proposals_total{end="ok"}')).toBe(3);
  expect(value('gaios_propose_seconds_sum')).toBeGreaterThan(0);
  expect(value('gaios_reads_total{end="ok"}')).toBe(1);
  expect(value('gaios_read_seconds_sum')).toBeCloseTo(0.02, 6);
  expect(value('gaios_commit_seconds_sum') / value('gaios_commits_total')).toBeCloseTo(0.004, 6);
  expect(unmoved(metricsOf.calls)).toEqual([]);
});

test('a cluster loses its quorum, and gets it back', async () => {
  await start({ groupCount: 4, node: { timeoutMs: 60_000, useMaster: true } });
  const [leader, second, third] = roles();
  const gauges = (nodeId: number) =>
    ['groups', 'groups_without_leader', 'peers_up', 'proposals_waiting', 'reads_waiting'].map((name) =>
      at(nodeId, `gaios_${name}`),
    );
  expect(overAll('gaios_groups_led')).toBe(4);
  expect(gauges(leader)).toEqual([4, 0, 2, 0, 0]);
  cluster.partition([[leader], [second], [third]], { silent: true });
  await cluster.advance(2_000);
  const calls = [cluster.node(leader).propose(0, text('x'), COUNTER), cluster.node(leader).readBarrier(0)];
  await cluster.advance(GAUGES_MS);
  expect(gauges(leader)).toEqual([4, 4, 0, 1, 1]);
  expect(gauges(second)).toEqual([4, 4, 0, 0, 0]);
  expect(at(leader, `gaios_peer_up{peer="${second}"}`)).toBe(0);
  cluster.heal();
  await cluster.complete(Promise.all(calls));
  await cluster.advance(2 * GAUGES_MS);
  expect(gauges(leader)).toEqual([4, 0, 2, 0, 0]);
  expect(at(leader, 'gaios_slow_proposals_total{stage="quorum"}')).toBe(1);
  expect(unmoved(metricsOf.quorum)).toEqual([]);
});

test('round trips longer than a heartbeat, a wrong clock, and a peer that is removed', async () => {
  await start();
  cluster.crash(3);
  registries.set(3, new Registry());
  const view = cluster.clock.view.bind(cluster.clock);
  cluster.clock.view = () => view({ wallOffsetMs: 300 });
  cluster.network.setBehaviour({ delayMs: [120, 120] });
  await cluster.complete(boot(3));
  await cluster.advance(2 * GAUGES_MS);
  expect(at(1, 'gaios_peer_clock_offset_seconds{peer="3"}')).toBeCloseTo(0.3, 2);
  expect(at(3, 'gaios_peer_clock_offset_seconds{peer="1"}')).toBeCloseTo(-0.3, 2);
  expect(at(1, 'gaios_peer_clock_offset_seconds{peer="2"}')).toBeCloseTo(0, 2);
  const [sum, count] = ['sum', 'count'].map((part) =>
    at(3, `gaios_peer_round_trip_seconds_${part}{peer="1"}`)!,
  );
  expect(sum / count).toBeCloseTo(0.24, 3);
  await cluster.complete(cluster.node(1).removeMember(0, 3));
  await cluster.retire(3);
  await cluster.advance(20 * GAUGES_MS);
  expect(at(1, 'gaios_peer_up{peer="2"}')).toBe(1);
  expect(at(1, 'gaios_peer_up{peer="3"}')).toBeUndefined();
  expect(at(1, 'gaios_peer_clock_offset_seconds{peer="3"}')).toBeUndefined();
  expect(unmoved(metricsOf.peers)).toEqual([]);
});

test('a follower falls behind, and catches up', async () => {
  await start();
  const [leader, second, third] = roles();
  const lags = () => [second, third].map((id) => at(leader, `gaios_follower_lag_instances{peer="${id}"}`));
  cluster.network.filter = ({ to, payload }) => to !== third || decodePayload(payload).kind === 'pair';
  for (let i = 0; i < 7; i++) await propose(leader);
  await cluster.advance(GAUGES_MS);
  expect(lags()).toEqual([0, 7]);
  cluster.network.filter = undefined;
  await cluster.advance(3 * GAUGES_MS);
  expect(lags()).toEqual([0, 0]);
  for (let i = 0; i < 7; i++) await propose(leader);
  await cluster.advance(GAUGES_MS);
  expect(lags()).toEqual([0, 0]);
  expect(unmoved(metricsOf.follower)).toEqual([]);
});

test('a machine cannot execute', async () => {
  const machines = [0, 1, 2, 3].map(() => new Counter());
  await start({ stateMachines: (_groupIdx, nodeId) => [machines[nodeId]], node: WITHOUT_ROUNDS });
  const [leader, follower] = roles();
  const gauges = () => [at(follower, 'gaios_groups_stalled'), at(follower, 'gaios_execution_lag_instances')];
  machines[follower].broken = () => true;
  for (let i = 0; i < 5; i++) await propose(leader);
  await cluster.advance(3 * GAUGES_MS);
  expect(gauges()).toEqual([1, 5]);
  machines[follower].broken = () => false;
  await cluster.waitForConvergence();
  await cluster.advance(GAUGES_MS);
  expect(gauges()).toEqual([0, 0]);
  expect(unmoved(metricsOf.stall)).toEqual(['gaios_groups_stalled_everywhere']);
  for (const machine of machines) machine.broken = () => true;
  await propose(leader).catch(() => {});
  await cluster.advance(3 * GAUGES_MS);
  expect(overAll('gaios_groups_stalled_everywhere')).toBe(3);
});

test('a node comes back with an empty disk', async () => {
  await start();
  await propose(1);
  cluster.loseDisk(3);
  cluster.partition([[1, 2], [3]]);
  await cluster.complete(boot(3));
  await cluster.advance(2 * GAUGES_MS);
  expect([1, 2, 3].map((nodeId) => at(nodeId, 'gaios_groups_joining'))).toEqual([0, 0, 1]);
  const lacking = () =>
    [1, 2, 3].reduce((sum, nodeId) => sum + at(nodeId, 'gaios_groups_under_replicated'), 0);
  expect(lacking()).toBe(1);
  cluster.heal();
  await cluster.advance(2 * GAUGES_MS);
  expect([at(3, 'gaios_groups_joining'), lacking()]).toEqual([0, 0]);
});

test('the process does not run', async () => {
  await start({ voters: 1 });
  const monotonicMs = cluster.clock.monotonicMs.bind(cluster.clock);
  cluster.clock.monotonicMs = () => monotonicMs() + 2_000;
  await cluster.advance(200);
  expect(at(1, 'gaios_event_loop_delay_seconds_sum')).toBeCloseTo(2, 1);
  expect(unmoved(metricsOf.pause)).toEqual([]);
});

test('checkpoints are made, fail, and are sent', async () => {
  let breaks = true;
  const stateMachines = () => [Object.assign(new LogMachine(), { breaks: () => breaks })];
  await start({ stateMachines, node: { tuning: checkpointTuning } });
  const executed = (nodeId: number): number => cluster.node(nodeId).status().groups[0].executedUpTo;
  cluster.crash(3);
  await cluster.waitForLeaders();
  for (let i = 0; i < 30; i++) await propose(1, LOG);
  await cluster.advance(2 * GAUGES_MS);
  expect(at(1, 'gaios_checkpoint_lag_instances')).toBe(executed(1));
  expect(at(1, 'gaios_checkpoint_age_seconds')).toBeGreaterThanOrEqual(15);
  breaks = false;
  await cluster.until('the logs are cleaned', () =>
    cluster.nodes.every((n) => n.getMinChosenInstanceId(0) > 20),
  );
  await cluster.advance(GAUGES_MS);
  expect([at(1, 'gaios_checkpoint_lag_instances'), at(1, 'gaios_checkpoint_age_seconds')]).toEqual([0, 0]);
  expect(at(1, 'gaios_log_instances')).toBe(executed(1) - at(1, 'gaios_cleaned_instances_total')!);
  await cluster.complete(boot(3));
  await cluster.waitForConvergence();
  await cluster.advance(GAUGES_MS);
  // What the checkpoint holds was not executed here.
  expect(at(3, 'gaios_executed_total')).toBeLessThan(executed(3) - 20);
  expect(unmoved(metricsOf.checkpoints)).toEqual([]);
});

test('a replica is not compared while the others make no checkpoint', async () => {
  const machines = [1, 2, 3].map(() => new LogMachine());
  await start({ stateMachines: (_: number, nodeId: number) => [machines[nodeId - 1]] });
  await propose(1, LOG);
  const afterCheckpoint = async (): Promise<unknown[]> => {
    await cluster.complete(cluster.node(1).checkpoint(0));
    await cluster.advance(20_000);
    const { notCompared } = cluster.node(1).status().groups[0].checkpoints!.comparison!;
    return [at(1, 'gaios_groups_not_compared'), notCompared];
  };
  for (const each of machines.slice(1)) Object.assign(each, { beginSnapshot: () => undefined });
  expect(await afterCheckpoint()).toEqual([1, [1, 2, 3]]);
  const remarks = (): string => clusterHealth([cluster.node(1).status()]).remarks.join('\n');
  expect(advised('not compared', remarks())).toEqual(['checkpoint', 'create']);
  Reflect.deleteProperty(machines[1], 'beginSnapshot');
  expect(await afterCheckpoint()).toEqual([0, [3]]);
  expect(remarks()).not.toContain('not compared');
  expect(unmoved(metricsOf.comparison)).toEqual([]);
});

test('a replica differs, and reloads', async () => {
  let isOdd = true;
  const stateMachines = (_: number, nodeId: number) => [
    Object.assign(new LogMachine(), { stateHash: () => Uint8Array.of(Number(nodeId === 3 && isOdd)) }),
  ];
  await start({ stateMachines, node: { tuning: { compareIntervalMs: 100 } } });
  cluster.node(3).on('stalled', () => (isOdd = false));
  // The others have just made a checkpoint, and rest for longer than the gauges take to be read.
  await cluster.complete(cluster.node(1).checkpoint(0));
  await propose(1, LOG);
  await cluster.advance(20_000);
  expect([1, 2, 3].map((nodeId) => at(nodeId, 'gaios_fork_reloads_total'))).toEqual([0, 0, 1]);
  expect(at(3, 'gaios_groups_forked')).toBe(0);
  expect(unmoved(metricsOf.fork)).toEqual([]);
});

test('a damaged value is repaired', async () => {
  await start();
  for (let i = 0; i < 8; i++) await propose(1);
  await cluster.advance(GAUGES_MS);
  cluster.crash(3);
  cluster.disk(3).damage(0, 5);
  await cluster.complete(boot(3));
  await cluster.waitForConvergence();
  expect(at(3, 'gaios_log_repairs_total')).toBe(1);
  expect(unmoved(metricsOf.repair)).toEqual([]);
});

test('a group is created again while a member is away', async () => {
  await start();
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 5, members: [1, 2, 3], kind: '' }));
  await cluster.advance(1_000);
  cluster.partition([[1, 2], [3]]);
  await cluster.advance(GAUGES_MS);
  await cluster.complete(cluster.node(1).destroyGroup(5));
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 5, members: [1, 2], kind: '' }));
  cluster.network.filter = ({ to, payload }) => {
    const decoded = decodePayload(payload);
    return to !== 3 || decoded.kind !== 'messages' || decoded.messages.every((each) => each.groupIdx !== 0);
  };
  cluster.heal();
  await cluster.until('node 3 is refused', () => overAll('gaios_rejected_messages_total') > 0);
  expect(unmoved(metricsOf.lives)).toEqual([]);
});

test('a group stops', async () => {
  await start({ voters: 1 });
  cluster.disk(1).failCommit({ commit: cluster.disk(1).commits + 1, code: 'STORAGE_FULL' });
  await propose(1).catch(() => {});
  expect(at(1, 'gaios_groups_stopped')).toBe(1);
  expect(unmoved(metricsOf.stop)).toEqual([]);
});

test('commands, timers and effects of a Machine', async () => {
  await start({ groupCount: 2, stateMachines: () => [new Queue()], node: { useMaster: true } });
  const queues = [0, 1].map((groupIdx) => cluster.node(1).machine(Queue, { groupIdx }));
  const gauges = () =>
    ['timers_overdue', 'effects_waiting'].map((name) => at(1, `gaios_machine_${name}{sm_id="1"}`));
  for (const queue of queues) {
    for (let i = 0; i < 3; i++)
      await cluster.complete(queue.finish(await cluster.complete(queue.add('job'))));
    await cluster.complete(queue.add('job'));
    await cluster.complete(queue.take(2_000));
  }
  // What a caller names becomes no label.
  const unknown = (queues[0] as unknown as { invented(): Promise<unknown> }).invented();
  await expect(cluster.complete(unknown)).rejects.toMatchObject({ code: 'UNKNOWN_NAME' });
  const page = registries.get(1)!.text();
  expect(page.match(/^gaios_machine_commands_total.*/gm)).toEqual([
    'gaios_machine_commands_total{sm_id="1",command="add"} 8',
    'gaios_machine_commands_total{sm_id="1",command="finish"} 6',
    'gaios_machine_commands_total{sm_id="1",command="take"} 2',
  ]);
  cluster.partition([[1], [2], [3]]);
  await cluster.advance(2 * GAUGES_MS);
  expect(gauges()).toEqual([2, 3]);
  cluster.heal();
  for (const node of cluster.nodes) node.perform(Queue, 'notify', () => {});
  await cluster.advance(2 * GAUGES_MS);
  expect(gauges()).toEqual([0, 0]);
  expect(unmoved(metricsOf.machines)).toEqual([]);
});

test('a timer of a strict machine fails, and its messages find no receiver', async () => {
  class Sender extends StrictMachine {
    static smId = 1;
    state = {};
    begin = this.command(() => {
      this.ring.after('once', 100, null);
      for (let i = 0; i < 2; i++) this.greet.send(null, { groupIdx: 1 });
    });
    ring = this.timer(() => {
      throw new Error('a bug');
    });
    take = this.internal(() => {});
    greet = this.message(() => Sender, 'take');
  }
  await start({ groupCount: 2, stateMachines: () => [new Sender()] });
  // The leader counts how long messages are blocked, so the leaders must be balanced first.
  await cluster.advance(2 * GAUGES_MS);
  cluster.network.filter = ({ payload }) => {
    const decoded = decodePayload(payload);
    return decoded.kind !== 'messages' || decoded.messages.every((each) => each.groupIdx !== 1);
  };
  await cluster.complete(cluster.node(1).machine(Sender, { groupIdx: 0 }).begin());
  await cluster.advance(6 * GAUGES_MS);
  const value = (series: string) => at(roles()[0], `gaios_machine_${series}`);
  expect(value('failures_total{sm_id="1",name="ring"}')).toBe(1);
  expect(value('dead_letters{sm_id="1"}')).toBe(1);
  expect(value('messages_waiting{sm_id="1"}')).toBe(2);
  expect(value('messages_blocked_seconds{sm_id="1"}')).toBeGreaterThanOrEqual(20);
  expect(unmoved(metricsOf.strict)).toEqual([]);
});

test('a real folder, certificates, clients and backups', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-metrics-'));
  closesLater(() => rmSync(folder, { recursive: true, force: true }));
  const authority = new Authority();
  const validity = { fromMs: Date.UTC(2020, 0, 1), toMs: Date.UTC(2090, 0, 1) };
  const { cert, key } = authority.node(1, undefined, validity);
  const [caFile, certFile, keyFile] = [authority.pem, cert, key].map((pem, index) => {
    writeFileSync(join(folder, `${index}.pem`), pem);
    return join(folder, `${index}.pem`);
  });
  const node = await runAlone({
    metrics: registries.get(1),
    tls: { caFile, certFile, keyFile },
    clients: { address: '127.0.0.1:0', allowAnonymous: true },
    backups: { to: join(folder, 'backups'), everyMs: 3_600_000, logEveryMs: 500 },
    tuning: { clientConnectionsMax: 1 },
  });
  const client = await connect(node.clientUrl!);
  closesLater(() => client.close());
  await expect(connect(node.clientUrl!, { timeoutMs: 300 })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  writeFileSync(certFile, 'half a file');
  await until('all have moved', () => unmoved(metricsOf.real).length === 0, {
    limitMs: 20_000,
    facts: () => unmoved(metricsOf.real).join(),
  });
  expect(at(1, 'gaios_certificate_expiry_timestamp_seconds{node_id="1"}')).toBe(validity.toMs / 1000);
  expect(at(1, 'gaios_certificate_reload_failing{port="peers"}')).toBe(1);
  expect(at(1, 'gaios_client_connections_max')).toBe(1);
  expect(at(1, 'gaios_backup_interval_seconds')).toBe(3_600);
  expect(at(1, 'gaios_backup_log_interval_seconds')).toBe(0.5);
});
