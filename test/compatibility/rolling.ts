/** Three processes of `service.mjs`, and the steps of docs/upgrading.md. */

// oxlint-disable jest/no-standalone-expect -- tests call these methods

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { freePorts } from '../support/ports.ts';
import { SECRET } from './ledgers-service.ts';
import { EAGER_CLEANING, Service, until } from './processes.ts';

export const NODES = [1, 2, 3];
/** Group 2 is created at run time. */
export const GROUPS = [0, 1, 2];

/** Running nodes rename and delete folders of checkpoints, which ends a listing that is under way. */
const filesIn = (folder) => {
  try {
    return readdirSync(folder, { recursive: true, encoding: 'utf8' });
  } catch (error) {
    if (error.code !== 'ENOENT' || error.path === folder) throw error;
    return filesIn(folder);
  }
};

export class Cluster {
  running = new Map();
  /** Including those that have ended. */
  services = [];

  /** With `mailbox`, the nodes have ledgers, perform their effects, and take clients. `options` go to each node. */
  static async start(folder, checkout, mailbox, options = {}) {
    const port = await freePorts(3 * NODES.length);
    const [peers, admins, clients] = [0, 1, 2].map((kind) =>
      NODES.map((nodeId) => `127.0.0.1:${port + kind * NODES.length + nodeId - 1}`),
    );
    const cluster = Object.assign(new this(), { folder, mailbox, options, peers, admins, clients });
    const [first] = await Promise.all(NODES.map((nodeId) => cluster.start(nodeId, checkout)));
    await cluster.mayRestart();
    await first.call('createGroup', { groupIdx: 2, members: NODES, kind: 'created' });
    return cluster;
  }

  async start(nodeId, checkout) {
    const hasLedgers = this.mailbox !== undefined;
    const service = await Service.start(checkout, {
      nodeId,
      nodes: NODES.map((each) => ({ nodeId: each, address: this.peers[each - 1] })),
      dataDir: join(this.folder, `node-${nodeId}`),
      groupCount: 2,
      secret: SECRET,
      adminAddress: this.admins[nodeId - 1],
      timeoutMs: 30_000,
      tuning: EAGER_CLEANING,
      ...(hasLedgers && { hasLedgers, clients: { address: this.clients[nodeId - 1] } }),
      ...this.options,
    });
    if (hasLedgers) await service.call('perform', this.mailbox);
    if (this.options.walletCode !== undefined) await service.call('performMail');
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

  /** No node has reported a fault, such as a difference between replicas, or has set anything aside. */
  expectNoFaults() {
    const faults = this.services.flatMap((service) => service.faults);
    // A peer may speak of a created group before this node has executed its creation.
    expect(faults.filter(({ event }) => !/^there is no group [23] here$/.test(event.reason))).toEqual([]);
    expect(filesIn(this.folder).filter((path) => path.includes('set-aside'))).toEqual([]);
  }
}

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
 * Restarts a node with another build. `progress` waits for the load.
 *
 * Node 1 comes back when the others have deleted the log that it lacks, so it needs checkpoints from the other build.
 * Node 2 is killed, so the other build recovers its journal.
 */
export const replace = async (cluster, nodeId, checkout, progress) => {
  await cluster.mayRestart();
  const { storageId } = await cluster.running.get(nodeId).call('status');
  await progress();
  await cluster.stop(nodeId, nodeId === 2 ? 'kill' : 'close');
  await progress();
  if (nodeId === 1) await deleteLogs(cluster);

  const service = await cluster.start(nodeId, checkout);
  await cluster.mayRestart();
  expect(await service.call('status')).toMatchObject({ storageId });
  if (nodeId === 1) {
    const fromPeers = () => service.installed.filter(({ from }) => from > 1).map(({ groupIdx }) => groupIdx);
    await until('node 1 has installed a checkpoint of each group from a peer', () =>
      GROUPS.every((groupIdx) => fromPeers().includes(groupIdx)),
    ).catch((cause) => {
      throw new Error(`node 1 has installed only ${JSON.stringify(service.installed)}`, { cause });
    });
  }
  // Each node leads a group, so each build leads the other and follows it.
  for (const groupIdx of GROUPS)
    await makeMaster(cluster, groupIdx, NODES[(nodeId + groupIdx) % NODES.length]);
  await progress();
  // All replicas make this checkpoint at the same instance, and compare it.
  for (const groupIdx of GROUPS) await service.checkpoint(groupIdx);
  await progress();
};

const deleteLogs = async (cluster) => {
  for (const groupIdx of GROUPS) {
    for (const service of cluster.running.values()) {
      await service.deleteLog(groupIdx, await service.call('readBarrier', groupIdx));
    }
  }
};
