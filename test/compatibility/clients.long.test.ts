/**
 * A cluster that this build has bootstrapped may differ from one that was upgraded. Clients of 0.2.0 work with it, too.
 * And what a node of 0.2.0 would not understand is refused, and never done in part.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { connect } from '../../packages/client/src/index.ts';
import { Node } from '../../packages/node/src/index.ts';
import { MapMachine } from '../../packages/recipes/src/index.ts';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { Clients } from './clients.ts';
import { upgradeRecipes } from './ledgers-service.ts';
import { alone, killAll, Service, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-clients-'));
afterAll(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

needs('git')(
  'a client of 0.2.0 and one of this build share the machines and recipes of a new cluster',
  async () => {
    const release = await buildRelease(COMMITS['0.2.0']);
    const [address, mailbox] = [`127.0.0.1:${await freePorts(1)}`, join(scratch, 'mailbox')];
    const options = { ...alone(join(scratch, 'data')), clients: { address }, hasLedgers: true };
    const node = await Service.start(thisCheckout, options);
    await node.call('perform', mailbox);
    const clients = await Clients.start(node, [address], { old: release, new: thisCheckout });
    for (let round = 0; round < 4; round++) await clients.progress();
    await clients.finish([node], mailbox);
    expect(node.faults).toEqual([]);
  },
  900_000,
);

needs('git')(
  'a node of 0.2.0 refuses feeds and idempotency keys, whether it is asked directly or through a node of this build',
  async () => {
    const release = await buildRelease(COMMITS['0.2.0']);
    const port = await freePorts(4);
    const optionsOf = (nodeId) => ({
      nodeId,
      nodes: [1, 2].map((each) => ({ nodeId: each, address: `127.0.0.1:${port + each - 1}` })),
      groupCount: 2,
      dataDir: join(scratch, `mixed-${nodeId}`),
    });
    // Nobody can reach what the nodes advertise, so each client stays with its own.
    const clientsOf = (nodeId) => ({
      address: `127.0.0.1:${port + nodeId + 1}`,
      advertise: `ws://127.0.0.1:${port + nodeId + 1}/nowhere`,
    });
    const authorize = (call) => call.name !== 'delete' || call.argument.key === 'a';
    const [, node] = await Promise.all([
      Service.start(release, {
        ...optionsOf(1),
        clients: { ...clientsOf(1), path: '/own' },
        hasLedgers: true,
      }),
      Node.run({
        ...optionsOf(2),
        clients: { ...clientsOf(2), path: '/own', authorize },
        stateMachines: () => [new MapMachine()],
      }),
    ]);
    const clients = await Promise.all([1, 2].map((nodeId) => connect(`${clientsOf(nodeId).address}/own`)));
    try {
      await node.readBarrier(1, { timeoutMs: 60_000 });
      await node.leave(1, { timeoutMs: 60_000 });
      const maps = clients.map((client) => client.machine(MapMachine, { groupIdx: 1 }));
      await until(
        'the new node passes calls on',
        async () =>
          (await maps[1]
            .watch('any')
            .next()
            .catch(({ code }) => code)) === 'NOT_DEPLOYED',
      );
      const tooOld = {
        code: 'NOT_DEPLOYED',
        outcome: 'not-executed',
        message: expect.stringContaining('too old'),
      };
      for (const map of maps) {
        await expect(map.watch('any').next()).rejects.toMatchObject(tooOld);
        await expect(map.set({ key: 'a', value: 1 }, { idempotencyKey: 'a' })).rejects.toMatchObject(tooOld);
        await map.set({ key: 'a', value: 2 });
      }
      await expect(maps[1].delete({ key: 'a' })).rejects.toMatchObject(tooOld);
      expect(await maps[1].get({ key: 'a' })).toMatchObject({ value: 2, version: 2 });
    } finally {
      await Promise.all(clients.map((client) => client.close()));
      await node.close();
    }
  },
  900_000,
);

needs('git')(
  'both go on while the recipes of a cluster that 0.2.0 has bootstrapped switch to version 2',
  async () => {
    const release = await buildRelease(COMMITS['0.2.0']);
    const [address, mailbox] = [`127.0.0.1:${await freePorts(1)}`, join(scratch, 'other mailbox')];
    const options = { ...alone(join(scratch, 'other data')), clients: { address }, hasLedgers: true };
    const old = await Service.start(release, options);
    const clients = await Clients.start(old, [address], { old: release, new: thisCheckout });
    await clients.progress();
    await old.close();
    const node = await Service.start(thisCheckout, options);
    await node.call('perform', mailbox);
    await clients.progress();
    await Promise.all([clients.progress(), upgradeRecipes(node)]);
    for (let round = 0; round < 3; round++) await clients.progress();
    await clients.finish([node], mailbox);
    expect(node.faults).toEqual([]);
  },
  900_000,
);
