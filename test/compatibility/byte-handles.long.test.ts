/** Handles for state machines on bytes, beside members of 0.6.0 and 0.7.0, which lack the rules of their sessions. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { killAll, Service, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

/** A group remembers this many clients. */
const CLIENTS_MAX = 10_000;
const STEP = 500;

/**
 * How many values a process has appended to its first list. A read cannot tell this: a replica refuses reads if it has stalled
 * in the middle of an instance, and the nodes' own entries may share an instance with any other.
 */
const appendsOf = async (service) => (await service.call('executed'))[1];

const scratch = mkdtempSync(join(tmpdir(), 'gaios-byte-handles-'));
afterEach(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

needs('git')(
  'a member of 0.6.0 that was down when a session opened stalls, and catches up once it is upgraded',
  async () => {
    const release = await buildRelease(COMMITS['0.6.0']);
    const port = await freePorts(3);
    const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
    const start = (checkout, nodeId) =>
      Service.start(checkout, { nodeId, nodes, dataDir: join(scratch, `${nodeId}`), timeoutMs: 60_000 });
    const [first, , down] = await Promise.all([
      start(thisCheckout, 1),
      start(thisCheckout, 2),
      start(release, 3),
    ]);
    await down.call('propose', 0, Buffer.from('a'), 1);
    await down.kill();

    // The group forgets the session, so it refuses the second value, and the handle sends that again in a new session.
    await first.call('proposeByHandle', Buffer.from('b'), 1);
    for (let from = 0; from <= CLIENTS_MAX; from += STEP) {
      const requestIds = Array.from({ length: STEP }, (_, at) => ({ clientId: `${from + at}`, number: 1 }));
      await Promise.all(
        requestIds.map((requestId) => first.call('propose', 0, Buffer.of(), 2, { requestId })),
      );
    }
    expect(await first.call('proposeByHandle', Buffer.from('c'), 1)).toBe(3);

    const old = await start(release, 3);
    await until('it stalls or goes on', async () => old.faults.length > 0 || (await appendsOf(old)) > 2);
    expect(await appendsOf(old)).toBe(1);
    expect(old.faults).toMatchObject([{ name: 'stalled' }]);

    await old.kill();
    const upgraded = await start(thisCheckout, 3);
    expect((await upgraded.list(0, 1)).map(atob)).toEqual(['a', 'b', 'c']);
  },
  600_000,
);

needs('git')(
  'handles work beside a member of 0.7.0, which stalls if it returns after the table of sessions has begun',
  async () => {
    const release = await buildRelease(COMMITS['0.7.0']);
    const port = await freePorts(3);
    const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
    const start = (checkout, nodeId) =>
      Service.start(checkout, { nodeId, nodes, dataDir: join(scratch, `${nodeId}`), timeoutMs: 60_000 });
    const [first, , old] = await Promise.all([
      start(thisCheckout, 1),
      start(thisCheckout, 2),
      start(release, 3),
    ]);
    await first.call('proposeByHandle', Buffer.from('a'), 1);
    await old.call('proposeByHandle', Buffer.from('b'), 1);
    expect((await old.list(0, 1)).map(atob)).toEqual(['a', 'b']);
    await old.close();

    // A new session begins the table, and the first one goes on in it.
    const upgraded = await start(thisCheckout, 3);
    await until('it has met all members', async () =>
      (await upgraded.call('status')).peers.every(({ state }) => state === 'up'),
    );
    await upgraded.call('readBarrier', 0);
    await upgraded.call('proposeByHandle', Buffer.from('c'), 1);
    await upgraded.close();
    expect(await first.call('proposeByHandle', Buffer.from('d'), 1)).toBe(4);

    const returned = await start(release, 3);
    await until('it stalls', async () => (await returned.call('status')).groups[0].state === 'stalled');
    expect(await appendsOf(returned)).toBe(2);
  },
  600_000,
);
