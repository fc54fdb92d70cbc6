/** The alerts of a real Prometheus that scrapes real nodes. Each test goes on where the one before ended. */

import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, jest } from '@jest/globals';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';
import { connect } from '../../packages/typed/client/src/index.ts';
import { Node, StrictMachine, unchecked } from '../../packages/node/src/index.ts';
import { until } from '@gaios/test-harness/sockets';
import { Authority } from '@gaios/test-harness/certificates';
import { needs } from '../support/needs.ts';
import { freePort } from '../support/ports.ts';
import { startPrometheus } from './prometheus.ts';

jest.setTimeout(180_000);

const IDS = [1, 2, 3];
/** These depend on the machine that runs the test. */
const OF_THE_HOST =
  'GaiosSlow.*|GaiosEventLoopBlocked|GaiosDiskFillsUp|GaiosHeapTooSmall|GaiosFrequentElections|GaiosProposalsFail|GaiosOverloaded';

const folder = mkdtempSync(join(tmpdir(), 'gaios-alerts-'));
const address = async () => `127.0.0.1:${await freePort()}`;
const places = {};
for (const id of IDS)
  places[id] = { peer: await address(), admin: await address(), clients: await address() };
const admins = (...ids) => ids.map((id) => places[id].admin);

const certificate = new Authority().node(1, ['IP:127.0.0.1']);
const tls = { certFile: join(folder, 'tls.crt'), keyFile: join(folder, 'tls.key') };
writeFileSync(tls.certFile, certificate.cert);
writeFileSync(tls.keyFile, certificate.key);

/** The nodes on which `credit` overflows the stack, which stalls its group. */
const overflowing = new Set();
const overflow = () => overflow() + 1;

const bankOf = (nodeId) =>
  class Bank extends StrictMachine {
    static smId = 1;
    state = {};
    fail = this.command(unchecked(), () => this.state.missing.field);
    wake = this.command(unchecked(), (_, at) => this.alarm.set('key', at.nowMs));
    alarm = this.timer(() => this.state.missing.field);
    transfer = this.command(unchecked(), () => this.pay.send(1, { groupIdx: 1 }));
    credit = this.internal(() => void (overflowing.has(nodeId) && overflow()));
    pay = this.message(() => Bank, 'credit');
  };

const nodes = new Map();
const start = async (nodeId) => {
  const Bank = bankOf(nodeId);
  const node = await Node.run({
    nodeId,
    nodes: IDS.map((id) => ({ nodeId: id, address: places[id].peer })),
    dataDir: join(folder, `${nodeId}`),
    groupCount: 2,
    stateMachines: () => [new Bank()],
    synchronous: 'off',
    timeoutMs: 60_000,
    adminAddress: places[nodeId].admin,
    clients: { address: places[nodeId].clients, allowAnonymous: true, ...(nodeId === 1 && { tls }) },
    tuning: { clientConnectionsMax: 1, compareIntervalMs: 0 },
  });
  nodes.set(nodeId, node);
};
const stop = async (nodeId) => {
  await nodes.get(nodeId).close();
  nodes.delete(nodeId);
};
const status = (...ids) => gaios(['status', '--check', '--admin', admins(...ids).join()]);

let prometheus;

/** Each alert with its node, if it has one. */
const firing = async (filter = '') => {
  const found = await prometheus.query(`ALERTS{alertstate="firing",alertname!~"${OF_THE_HOST}"${filter}}`);
  const nodeOf = (instance) => IDS.find((id) => places[id].admin === instance) ?? '';
  return found.map(({ metric }) => `${metric.alertname} ${nodeOf(metric.instance)}`.trim()).toSorted();
};

const critical = () => firing(',severity="critical"');

const eventually = async (look, expected) => {
  const untilMs = performance.now() + 60_000;
  let found = await look();
  for (; `${found}` !== `${expected}` && performance.now() < untilMs; found = await look()) await sleep(100);
  expect(found).toEqual(expected);
};

const valuesOf = async (query) => (await prometheus.query(query)).map(({ value }) => Number(value[1]));

afterAll(async () => {
  await ServerProcess.killAll();
  await Promise.all([...nodes.keys()].map(stop));
  rmSync(folder, { recursive: true, force: true });
});

needs('prometheus')(
  'a Prometheus without targets raises the alarm, and a healthy cluster ends it',
  async () => {
    prometheus = await startPrometheus(folder);
    await Promise.all([eventually(firing, ['GaiosClusterDown']), ...IDS.map(start)]);
    prometheus.discover(admins(...IDS));
    await eventually(() => valuesOf('sum(up) + sum(gaios_groups_led)'), [5]);
    await eventually(firing, []);
  },
);

needs('prometheus')('a stall of all replicas is one alert, and no lost quorum', async () => {
  for (const id of IDS) overflowing.add(id);
  await nodes.get(1).machine(1).transfer();
  await eventually(firing, ['GaiosGroupStalled', 'GaiosMessagesWait']);
  const { out } = await status(...IDS);
  expect(out.match(/Maximum call stack|rolling restart|no leader for/g)).toEqual([
    'Maximum call stack',
    'rolling restart',
  ]);
  expect(out).toContain('The cluster is not healthy:\n  group 1 is stalled on all voters\n');

  const mend = async (id) => {
    const ready = (...args) => gaios(['ready', '--wait', '60', ...args]);
    expect(await ready('--for-restart', '--admin', admins(...IDS).join())).toMatchObject({ code: 0 });
    await stop(id);
    overflowing.delete(id);
    await start(id);
    expect(await ready('--for-traffic', '--admin', places[id].admin)).toMatchObject({ code: 0 });
  };
  for (const id of [1, 2]) await mend(id);
  await eventually(critical, ['GaiosReplicaStalled 3']);
  await mend(3);
  await eventually(firing, []);
});

needs('prometheus')('handlers, dead letters, certificates and clients give warnings', async () => {
  const bank = nodes.get(1).machine(1);
  await bank.wake();
  writeFileSync(tls.certFile, 'not a certificate');
  const client = await connect(places[2].clients);
  await eventually(() => valuesOf('sum(gaios_client_connections)'), [1]);
  const troubled = async () => {
    await expect(bank.fail()).rejects.toMatchObject({ code: 'COMMAND_FAILED' });
    await fetch(`http://${places[2].clients}/machines/1/none`).catch(() => {});
    return firing(',severity="warning"');
  };
  await eventually(troubled, [
    'GaiosCertificateNotReloaded 1',
    'GaiosClientsRefused 2',
    'GaiosDeadLetters',
    'GaiosHandlerFails',
  ]);

  await client.close();
  writeFileSync(tls.certFile, certificate.cert);
  const admin = nodes.get(1).machineAdmin(1, { groupIdx: 0 });
  await admin.dropDeadLetters((await admin.deadLetters()).map(({ id }) => id));
  await eventually(firing, []);
});

needs('prometheus')(
  'a node that has lost its vote, and then vanishes from discovery, is noticed',
  async () => {
    // Once a new disk is bound, the old one never votes again.
    await stop(3);
    renameSync(join(folder, '3'), join(folder, 'old'));
    await start(3);
    await until('the new disk is bound', () => nodes.get(3).readiness().ready);
    await stop(3);
    rmSync(join(folder, '3'), { recursive: true });
    renameSync(join(folder, 'old'), join(folder, '3'));
    await start(3);
    await eventually(firing, ['GaiosNodeJoining 3', 'GaiosUnderReplicated']);

    prometheus.discover(admins(1, 2));
    await eventually(firing, ['GaiosNodeMissing', 'GaiosUnderReplicated']);
  },
);

needs('prometheus')('from a lost quorum to a total outage, a critical alert fires all the time', async () => {
  await stop(2);
  await eventually(critical, ['GaiosNoLeader 1']);
  const { out } = await status(1);
  expect(out).toContain('groups 0-1 have no quorum without nodes 2-3. Start those nodes');
  expect(out).not.toContain('running');

  const neverNone = async () => {
    const found = await critical();
    expect(found).not.toEqual([]);
    return found;
  };
  await stop(1);
  await eventually(neverNone, ['GaiosClusterDown']);
  prometheus.discover([]);
  await eventually(() => neverNone().then(() => valuesOf('up')), []);
  await sleep(1_000);
  expect(await firing()).toEqual(['GaiosClusterDown']);
});
