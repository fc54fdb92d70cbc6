/** A node of this build joins a cluster of 0.6.0, and the other way round. */

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { EAGER_CLEANING, killAll, Service, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-joining-'));
afterEach(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

needs('git')(
  'a new node fetches only its own groups from a node of 0.6.0, and then adds such a node as a voter',
  async () => {
    const release = await buildRelease(COMMITS['0.6.0']);
    const port = await freePorts(3);
    const addressOf = (nodeId) => `127.0.0.1:${port + nodeId - 1}`;
    const start = (checkout, nodeId) =>
      Service.start(checkout, {
        nodeId,
        nodes: [1, 2, 3]
          .slice(0, nodeId)
          .map((id) => ({ nodeId: id, address: addressOf(id), role: id === 1 ? 'voter' : 'learner' })),
        groupCount: 3,
        dataDir: join(scratch, `${nodeId}`),
        timeoutMs: 60_000,
        tuning: EAGER_CLEANING,
      });
    const old = await start(release, 1);
    for (const groupIdx of [0, 1, 2]) await old.call('propose', groupIdx, Buffer.from('a'), 1);
    await old.deleteLog(1, 1);

    const added = await start(thisCheckout, 2);
    for (const groupIdx of [0, 1]) await old.call('addMember', groupIdx, 2, addressOf(2));
    expect(await added.list(1, 1)).toEqual(await old.list(1, 1));
    const outside = async () => (await added.call('status')).groups[2];
    await until('it knows that it is no member', async () => /not a member/.test((await outside()).reason));
    const to = join(scratch, 'backup');
    await added.call('backup', { to });
    expect(readdirSync(to)).toEqual(expect.arrayContaining(['0', '1', '2']));

    const last = await start(release, 3);
    for (const groupIdx of [0, 1]) await added.call('addMember', groupIdx, 3, addressOf(3));
    await old.kill();
    expect(await last.call('propose', 1, Buffer.from('b'), 1)).toMatchObject({ result: 2 });
    expect(await outside()).toMatchObject({ chosenUpTo: 0 });
  },
  600_000,
);
