/** The steps of docs/security.md, beside a release that knows only one secret, or only TLS. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { Authority } from '@gaios/test-harness/certificates';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { killAll, Service, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

const [OLD, NEW] = ['the secret of the past', 'the secret of the future'];
const authority = new Authority();

const scratch = mkdtempSync(join(tmpdir(), 'gaios-credentials-'));
afterAll(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

needs('git')(
  'a node with two secrets and TLS works with nodes of 0.1.0 that have any one of them',
  async () => {
    const release = await buildRelease(COMMITS['0.1.0']);
    const port = await freePorts(2);
    const nodes = [1, 2].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
    const start = (checkout, nodeId, options) =>
      Service.start(checkout, {
        nodeId,
        nodes,
        dataDir: join(scratch, `${nodeId}`),
        timeoutMs: 30_000,
        ...options,
      });
    const current = await start(thisCheckout, 1, { secret: [NEW, OLD], tls: authority.node(1) });
    for (const [at, options] of [{ secret: OLD }, { secret: NEW }, { tls: authority.node(2) }].entries()) {
      const released = await start(release, 2, options);
      const both = [current, released];
      await until('both serve', async () =>
        (await Promise.all(both.map((each) => each.call('readiness')))).every(({ ready }) => ready),
      );
      // Two voters choose nothing without each other.
      for (const each of both) await each.call('propose', 0, Buffer.of(at), 1);
      expect(await released.list(0, 1)).toHaveLength(2 * (at + 1));
      expect([...current.faults, ...released.faults]).toEqual([]);
      await released.close();
    }
  },
  900_000,
);
