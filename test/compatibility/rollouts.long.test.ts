/** Rollouts without disks between 0.12.0 and this build, under load. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect } from '@jest/globals';
import { root } from '../install/project.ts';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { SECRET } from './ledgers-service.ts';
import { buildRelease, COMMITS } from './release.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-rollouts-'));
const children = [];
afterAll(() => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
});

needs('git')(
  'a cluster of 0.12.0 goes back while one of its nodes remains, and then to this build, and no call fails',
  async () => {
    const release = await buildRelease(COMMITS['0.12.0']);
    const port = await freePorts(4);
    const addresses = [0, 1, 2, 3].map((at) => `127.0.0.1:${port + at}`);
    const start = async (checkout) => {
      const { length } = children;
      const options = {
        discover: addresses.slice(0, Math.max(3, length + 1)),
        address: addresses[length % 4],
        secret: SECRET,
        dataDir: join(folder, `${length}`),
      };
      const child = fork(join(root, 'test/compatibility/replica.mjs'), [checkout, JSON.stringify(options)], {
        execArgv: ['--no-warnings'],
      });
      children.push(child);
      await once(child, 'message');
      return child;
    };
    const nodes = await Promise.all([1, 2, 3].map(() => start(release)));
    const results = [];
    const done = new AbortController();
    const load = (async () => {
      for (; !done.signal.aborted; await sleep(50)) {
        const node = nodes.at(-1);
        node.send(results.length % 3);
        const [result] = await once(node, 'message');
        results.push(result);
      }
    })();
    for (const checkout of [root, root, release, release, release, root, root, root]) {
      nodes.push(await start(checkout));
      const old = nodes.shift();
      old.kill('SIGTERM');
      expect(await once(old, 'exit')).toEqual([0, null]);
    }
    done.abort();
    await load;
    expect(results.length).toBeGreaterThan(30);
    expect(results).toEqual(results.map((_, at) => Math.floor(at / 3) + 1));
  },
  600_000,
);
