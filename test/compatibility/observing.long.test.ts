/** `gaios top`, tracing and a purge beside a node of 0.3.0, which knows none of them. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import * as api from '@opentelemetry/api';
import { NodeTracerProvider } from '@opentelemetry/sdk-trace-node';
import { gaios } from '@gaios/test-harness/command';
import { connect } from '../../packages/client/src/index.ts';
import { groupOfKey, Node } from '../../packages/node/src/index.ts';
import { MapMachine } from '../../packages/recipes/src/index.ts';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { killAll, Service } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-observing-'));
afterAll(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

needs('git')(
  'a node of 0.3.0 serves traced calls with keys, `gaios top` names it as missing, and a purge is refused',
  async () => {
    new NodeTracerProvider().register();
    const release = await buildRelease(COMMITS['0.3.0']);
    const port = await freePorts(5);
    const [oldAdmin, newAdmin, address] = [2, 3, 4].map((at) => `127.0.0.1:${port + at}`);
    const optionsOf = (nodeId) => ({
      nodeId,
      nodes: [1, 2].map((each) => ({ nodeId: each, address: `127.0.0.1:${port + each - 1}` })),
      groupCount: 2,
      dataDir: join(scratch, `${nodeId}`),
    });
    const [, node] = await Promise.all([
      Service.start(release, {
        ...optionsOf(1),
        adminAddress: oldAdmin,
        clients: { address },
        hasLedgers: true,
      }),
      Node.run({
        ...optionsOf(2),
        adminAddress: newAdmin,
        tracing: api,
        stateMachines: () => [new MapMachine()],
      }),
    ]);
    const client = await connect(address, { tracing: api, timeoutMs: 60_000 });
    try {
      await node.readBarrier(1, { timeoutMs: 60_000 });
      await node.leave(1, { timeoutMs: 60_000 });
      const key = ['a', 'b', 'c', 'd', 'e'].find((each) => groupOfKey(each, 2) === 1);
      // The new node forwards its own calls.
      for (const [value, caller] of [client, node].entries()) {
        const map = caller.machine(MapMachine, { key, groups: 2 });
        await map.set({ key, value }, { timeoutMs: 60_000 });
        expect(await map.get({ key })).toMatchObject({ value });
      }
      const { code, out } = await gaios(['top', '--seconds', 1, '--admin', `${oldAdmin},${newAdmin}`]);
      expect([code, out]).toEqual([0, expect.stringMatching(/on node 2\.\nNode 1 runs an older version/)]);
      expect((await gaios(['top', '--admin', oldAdmin])).err).toContain('runs an older release');

      await expect(node.purge()).rejects.toMatchObject({ code: 'NOT_DEPLOYED', facts: { nodeIds: [1] } });
      expect(node.getMinChosenInstanceId(0)).toBe(1);
    } finally {
      await client.close();
      await node.close();
    }
  },
  900_000,
);
