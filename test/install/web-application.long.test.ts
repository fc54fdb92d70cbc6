/** The program of examples/web/README.md, with the real Express, in three processes. */

import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { archive, install, LONG_MS } from './installation.ts';
import { codeBlocks, freePorts, type Running } from './project.ts';

const PAGE = 'examples/web/README.md';

/** Resolves with the first result that is truthy. */
const poll = async <T>(what: string, attempt: () => T | Promise<T>): Promise<T> => {
  for (const endMs = Date.now() + 120_000; Date.now() < endMs; await sleep(20)) {
    const result = await attempt();
    if (result) return result;
  }
  throw new Error(`not in time: ${what}`);
};

test(
  'the replicas share a leader, a lock and a map, and a rollout that waits for readiness loses nothing',
  async () => {
    const project = await install('web', `npm install ${await archive()} express@5`);
    const moved = await freePorts();
    project.write('app.mjs', codeBlocks(PAGE, 'js')[0]);
    const [, once, variables, line] = /^(.*?\n)(.*)for n in 1 2 3; do (.*) & done/s.exec(
      codeBlocks(PAGE, 'sh')[0],
    )!;
    await project.run(once);

    const replicas = new Map<number, Running>();
    const start = (id: number): void => {
      const command = `${variables}n=${id}; echo $$ > pid-$n; exec env ${line.replace('720$n', `720${id}`)}`;
      replicas.set(id, project.start(moved(command)));
    };
    const request = (id: number, path: string, init?: RequestInit): Promise<Response> =>
      fetch(`http://localhost:${moved(`720${id}`)}${path}`, init);
    const ready = (id: number): Promise<unknown> =>
      poll(`replica ${id} is ready`, async () => (await request(id, '/ready').catch(() => {}))?.ok === true);
    const theme = async (id: number): Promise<unknown> => (await request(id, '/settings/theme')).json();
    const leaders = (): number[] =>
      [...replicas].flatMap(([id, { stdout }]) => (/leads/.test(stdout) ? id : []));
    const stop = async (id: number): Promise<void> => {
      await project.run(`kill $(cat pid-${id})`);
      expect(await replicas.get(id)!.exitCode).toBe(0);
      replicas.delete(id);
    };

    start(1);
    await poll('replica 1 says what it waits for', () =>
      /waits for its cluster/.test(replicas.get(1)!.stderr),
    );
    await expect(request(1, '/ready')).rejects.toThrow('fetch failed');
    [2, 3].forEach(start);
    await Promise.all([1, 2, 3].map(ready));

    const body = JSON.stringify({ dark: true });
    await request(1, '/settings/theme', {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body,
    });
    expect(await theme(2)).toEqual({ dark: true });
    const reports = await Promise.all([1, 3].map((id) => request(id, '/report', { method: 'POST' })));
    expect(new Set(reports.map((each) => each.status))).toEqual(new Set([200, 409]));

    await poll('a replica leads', () => leaders().length > 0);
    // Even the disks are replaced here, which is the hardest case for readiness.
    for (const id of [1, 2, 3]) {
      await stop(id);
      await poll('another replica leads', () => leaders().length > 0);
      await project.run(`rm -r data/${id}`);
      start(id);
      await ready(id);
    }
    expect(await theme(3)).toEqual({ dark: true });
  },
  LONG_MS,
);
