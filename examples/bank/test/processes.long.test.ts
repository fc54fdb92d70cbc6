// The bank on three processes, as in the README's "When nodes fail".

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect } from '@jest/globals';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { needs } from '../../../test/support/needs.ts';
import { freePorts } from '../../../test/support/ports.ts';
import { node, withUsers } from './users.ts';

const path = (name) => fileURLToPath(new URL(`../${name}`, import.meta.url));
const IDS = [1, 2, 3];

const folder = mkdtempSync(join(tmpdir(), 'gaios-bank-'));
afterAll(async () => {
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true });
});

needs('chromium')(
  'a transfer is made once although its node is killed, and the page does not need node 1',
  async () => {
    const port = await freePorts(10);
    const url = `http://127.0.0.1:${port}`;
    const env = { BANK_SERVICES: url, GAIOS_SECRET_FILE: join(folder, 'secret') };
    writeFileSync(env.GAIOS_SECRET_FILE, randomBytes(32).toString('hex'), { mode: 0o600 });
    const serve = (id) => {
      const flags = {
        'node-id': id,
        'data-dir': join(folder, `${id}`),
        nodes: IDS.map((each) => `${each}=127.0.0.1:${port + 3 + each}`).join(','),
        'admin-address': `127.0.0.1:${port + 6 + id}`,
        'log-level': 'warn',
        'clients-address': `127.0.0.1:${port + id}`,
        'clients-origins': url,
      };
      const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
      return node([GAIOS[1], 'serve', path('src/server.ts'), ...args], env);
    };
    const nodes = new Map(IDS.map((id) => [id, serve(id)]));
    const demo = [path('dist/demo.js'), IDS.map((id) => `127.0.0.1:${port + id}`).join(',')];
    await node(demo, env).prints('The bank is at');
    const untilServing = async (id) => {
      const admin = `--admin=127.0.0.1:${port + 6 + id}`;
      expect(await node([GAIOS[1], 'ready', '--wait=120', admin], env).ended).toBe(0);
    };
    await untilServing(1);

    const second = node(demo, env);
    expect(await second.ended).toBe(1);
    expect(second.err).toMatch(/^error: .*address already in use.*set BANK_SERVICES.*\n$/);

    const output = () => [...nodes.values()].map(({ out, err }) => out + err).join('\n');
    await withUsers(output, async (signIn) => {
      const [ann, bob] = [await signIn(url, 'ann'), await signIn(url, 'bob')];
      await ann.topUp('50');
      await ann.has('€50.00');

      const killing = ann.killDuring((at) =>
        bob.has('€10.00').then(() => nodes.get(at - port).signal('SIGKILL')),
      );
      await ann.transfer('bob', '10');
      const killed = (await killing) - port;
      await ann.sees('Transfer of €10.00 to bob: sent.');

      if (killed !== 1) {
        nodes.set(killed, serve(killed));
        await untilServing(killed);
        await nodes.get(1).signal('SIGKILL');
      }
      await ann.topUp('5');
      await ann.has('€45.00');
      const again = await signIn(url, 'bob');
      expect(await again.texts()).toEqual(['Transfer from ann', 'Account opened']);
    });
  },
  300_000,
);
