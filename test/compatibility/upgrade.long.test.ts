/** Follows docs/upgrading.md with three processes under load: from the release to this build, and back. */

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect } from '@jest/globals';
import { freePorts } from '../../examples/kv/test/support/ports.ts';
import { needs } from '../support/needs.ts';
import { EAGER_CLEANING, killAll, Service, thisCheckout, until } from './processes.ts';
import { buildRelease } from './release.ts';

const RELEASE = 'd9f09a4';
const NODES = [1, 2, 3];
/** Group 2 is created at run time. */
const GROUPS = [0, 1, 2];

const scratch = mkdtempSync(join(tmpdir(), 'gaios-upgrade-'));
afterAll(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

class Cluster {
  running = new Map();
  /** Including those that have ended. */
  services = [];

  constructor(port) {
    this.nodes = NODES.map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
  }

  async start(nodeId, checkout) {
    const service = await Service.start(checkout, {
      nodeId,
      nodes: this.nodes,
      dataDir: join(scratch, `node-${nodeId}`),
      groupCount: 2,
      secret: 'not a secret at all',
      timeoutMs: 30_000,
      tuning: { ...EAGER_CLEANING, auditInterval: 50 },
    });
    this.services.push(service);
    this.running.set(nodeId, service);
    return service;
  }

  async stop(nodeId, ending) {
    const service = this.running.get(nodeId);
    this.running.delete(nodeId);
    await service[ending]();
  }

  ask(method, ...args) {
    return Promise.all(NODES.map((nodeId) => this.running.get(nodeId).call(method, ...args)));
  }

  mayRestart() {
    return until('any node may be restarted', async () =>
      (await this.ask('readiness', { forRestart: true })).every(({ ready }) => ready),
    );
  }
}

/** The only writer of one list. It goes from node to node, and repeats a request until it is acknowledged. */
class Client {
  acknowledged = [];
  /** Acknowledgements with another length of the list than the number of the request. */
  wrong = [];
  isStopped = false;

  constructor(cluster, groupIdx, smId) {
    Object.assign(this, { groupIdx, smId });
    this.done = this.write(cluster);
  }

  async write(cluster) {
    for (let attempt = 0; !this.isStopped; attempt++) {
      const service = cluster.running.get(NODES[attempt % NODES.length]);
      const requestId = { clientId: `client ${this.smId}`, number: this.acknowledged.length + 1 };
      const value = Buffer.from(`group ${this.groupIdx}, machine ${this.smId}, request ${requestId.number}`);
      const reply = await service
        ?.call('propose', this.groupIdx, value, this.smId, { requestId, timeoutMs: 2000 })
        // A SQLite machine that was restarted knows that it has executed the request, but not the result.
        .catch(({ code }) => (code === 'RESULT_LOST' ? { result: requestId.number } : undefined));
      if (reply !== undefined) {
        this.acknowledged.push(value.toString('base64'));
        if (reply.result !== requestId.number) this.wrong.push({ requestId, reply });
        this.isStopped ||= this.isLast;
      }
      await sleep(5);
    }
  }

  /** Ends after an acknowledgement, so that no request has an unknown outcome. */
  async finish() {
    this.isLast = true;
    await until('the last request is acknowledged', () => this.isStopped);
    await this.done;
  }
}

let clients = [];
afterAll(() => {
  for (const client of clients) client.isStopped = true;
});

const progress = () => {
  const goals = clients.map(({ acknowledged }) => acknowledged.length + 15);
  return until('all clients have made progress', () =>
    clients.every(({ acknowledged }, index) => acknowledged.length >= goals[index]),
  );
};

/** Leadership can move at any time on a busy machine, so a transfer may have to be repeated. */
const makeMaster = (cluster, groupIdx, nodeId) =>
  until(`node ${nodeId} is master of group ${groupIdx}`, async () => {
    const master = (await cluster.ask('isMaster', groupIdx)).indexOf(true) + 1;
    if (master === nodeId) return true;
    await cluster.running
      .get(master)
      ?.call('transferMaster', groupIdx, nodeId)
      .catch(() => undefined);
    return false;
  });

/**
 * Node 1 comes back when the others have deleted the log that it lacks, so it needs checkpoints from the other build.
 * Node 2 is killed, so the other build recovers its journal.
 */
const replace = async (cluster, nodeId, checkout) => {
  await cluster.mayRestart();
  const { storageId } = await cluster.running.get(nodeId).call('status');
  await cluster.stop(nodeId, nodeId === 2 ? 'kill' : 'close');
  await progress();
  if (nodeId === 1) await deleteLogs(cluster);

  const service = await cluster.start(nodeId, checkout);
  await cluster.mayRestart();
  expect(await service.call('status')).toMatchObject({ storageId });
  if (nodeId === 1) {
    await until('node 1 has installed a checkpoint of each group from a peer', () =>
      GROUPS.every((groupIdx) =>
        service.installed.some((each) => each.groupIdx === groupIdx && each.from > 1),
      ),
    );
  }
  // Each node leads a group, so each build leads the other and follows it.
  for (const groupIdx of GROUPS)
    await makeMaster(cluster, groupIdx, NODES[(nodeId + groupIdx) % NODES.length]);
  await progress();
  // All replicas make this checkpoint at the same instance, and compare it.
  for (const groupIdx of GROUPS) await service.call('checkpoint', groupIdx);
  await progress();
  await expectAcknowledged(cluster);
};

const deleteLogs = async (cluster) => {
  for (const groupIdx of GROUPS) {
    for (const service of cluster.running.values()) {
      await service.deleteLog(groupIdx, await service.call('readBarrier', groupIdx));
    }
  }
};

/** Each node has all that was acknowledged, once and in order. While a client writes, more may follow. */
const expectAcknowledged = async (cluster) => {
  const faults = cluster.services.flatMap((service) => service.faults);
  // A peer may speak of the created group before this node has executed its creation.
  expect(faults.filter(({ event }) => event.reason !== 'there is no group 2 here')).toEqual([]);
  for (const { groupIdx, smId, acknowledged, wrong, isStopped } of clients) {
    expect(wrong).toEqual([]);
    const expected = [...acknowledged];
    for (const service of cluster.running.values()) {
      const list = await service.list(groupIdx, smId);
      expect(isStopped ? list : list.slice(0, expected.length)).toEqual(expected);
    }
  }
};

needs('git')(
  `a cluster under load goes from ${RELEASE} to this build and back, and no operation is lost or repeated`,
  async () => {
    const release = await buildRelease(RELEASE);
    const cluster = new Cluster(await freePorts(NODES.length));
    const [first] = await Promise.all(NODES.map((nodeId) => cluster.start(nodeId, release)));
    await cluster.mayRestart();
    await first.call('createGroup', { groupIdx: 2, members: NODES, kind: 'created' });
    clients = GROUPS.flatMap((groupIdx) => [1, 2].map((smId) => new Client(cluster, groupIdx, smId)));
    await progress();

    for (const checkout of [thisCheckout, release]) {
      for (const nodeId of NODES) await replace(cluster, nodeId, checkout);
    }

    await Promise.all(clients.map((client) => client.finish()));
    await expectAcknowledged(cluster);
    const files = readdirSync(scratch, { recursive: true, encoding: 'utf8' });
    expect(files.filter((path) => path.includes('set-aside'))).toEqual([]);
  },
  900_000,
);
