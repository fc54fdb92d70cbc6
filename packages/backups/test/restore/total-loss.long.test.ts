/** Three processes with `discover` lose all their folders, twice. They run a release with messages between its groups. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { freePorts } from '../../../../test/support/ports.ts';
import { IMPORTS, writeProject } from '@gaios/test-harness/shop';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

const MACHINES = `${IMPORTS}
export class Post extends StrictMachine {
  static smId = 1;
  static groups = 3;
  state = { sent: 0, received: 0 };
  send = this.command(unchecked(), ({ from }) => {
    this.state.sent++;
    this.letter.send(1, { key: from + '!' });
  }, { key: ({ from }) => from });
  take = this.internal((count) => void (this.state.received += count));
  letter = this.message(() => Post, 'take');
  counts = this.view(() => this.state);
}`;

/** Sends ten letters, and says when the archive has them. */
const PROGRAM = `import { setTimeout as sleep } from 'node:timers/promises';
import { Node } from 'gaios';
import { Post } from './machines.mjs';
const node = await Node.run({
  ...JSON.parse(process.argv[2]),
  machines: new URL('./machines.mjs', import.meta.url),
  secret: 'the secret of this cluster',
  synchronous: 'off',
  tuning: { silentAfterMs: 2000 },
}).catch((error) => (console.log(error.code, error.message), process.exit(1)));
process.on('SIGTERM', () => node.close().then(() => process.exit(0)));
const post = node.machine(Post);
for (let each = 0; each < 10; each++) await post.send({ from: 'key ' + each });
const sentMs = Date.now();
while (!(node.status().backups.log.restorable?.atMs >= sentMs)) await sleep(50);
console.log('archived', JSON.stringify(node.status().backups));
const total = async () => {
  const groups = await Promise.all([0, 1, 2].map((groupIdx) => node.machine(Post, { groupIdx }).counts()));
  return ['sent', 'received'].map((name) => name + ' ' + groups.reduce((sum, each) => sum + each[name], 0)).join(', ');
};
for (let last; ; await sleep(200)) {
  const now = await total().catch(() => last);
  if (now !== last) console.log((last = now) + '.');
}`;

let scratch: string;

afterEach(async () => {
  await ServerProcess.killAll();
  rmSync(scratch, { recursive: true, force: true });
});

test('new nodes refuse to start beside the backups, and restore them if they may', async () => {
  scratch = mkdtempSync(join(tmpdir(), 'gaios-total-loss-'));
  const [project, to, program] = ['project', 'backups', 'project/program.mjs'].map((name) =>
    join(scratch, name),
  );
  mkdirSync(to);
  writeProject(project, MACHINES);
  writeFileSync(program, PROGRAM);
  const port = await freePorts(3);
  const discover = [0, 1, 2].map((at) => `127.0.0.1:${port + at}`);
  const start = (restore: boolean) => {
    const options = {
      discover,
      dataDir: mkdtempSync(join(scratch, 'data-')),
      backups: { to, logEveryMs: 200, restore },
    };
    return Object.assign(new ServerProcess([process.execPath, program, JSON.stringify(options)]), options);
  };
  const startAll = (restore: boolean) => discover.map(() => start(restore));
  const have = async (nodes: ServerProcess[], letters: number) => {
    for (const node of nodes) await node.prints('archived');
    await nodes[0].prints(`sent ${letters}, received ${letters}.`);
  };
  const lose = async (nodes: ReturnType<typeof start>[]) => {
    await ServerProcess.killAll();
    for (const { dataDir } of nodes) rmSync(dataDir, { recursive: true });
  };

  const first = startAll(false);
  await have(first, 30);
  // A rollout replaces every node, so the archive goes on under other ids, beside absent learners.
  for (const at of first.keys()) {
    await first[at].signal('SIGTERM');
    first[at] = start(false);
    await have([first[at]], 40 + 10 * at);
  }
  await lose(first);
  const verified = await gaios(['checkpoint', 'verify', to, '--json']);
  expect(JSON.parse(verified.out).log).toMatchObject({ problems: [], gaps: [] });

  const refusing = startAll(false);
  const refused = await Promise.race(refusing.map((node) => node.ended.then(() => node)));
  expect(refused.out).toMatch(/^BACKUPS_EXIST .*backups\.restore/);
  await lose(refusing);

  const second = startAll(true);
  await have(second, 90);
  expect(second.filter(({ err }) => err.includes('all nodes were lost'))).toHaveLength(1);
  for (const { out } of second) expect(out).toContain('restoredUpToMs');
  await lose(second);

  await have(startAll(true), 120);
}, 230_000);
