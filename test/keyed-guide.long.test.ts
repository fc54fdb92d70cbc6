/** The service of docs/keyed-state-machine.md does what that page says, and grows under load while a master is killed. */

import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { Served } from '@gaios/test-harness/served';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { until } from '@gaios/test-harness/sockets';
import { codeBlocks, Project, root, typeCheck } from './install/project.ts';

const PAGE = 'docs/keyed-state-machine.md';
const TSX = `node ${root}packages/cli/node_modules/tsx/dist/cli.mjs`;

const folder = mkdtempSync(join(tmpdir(), 'gaios-keyed-guide-'));
symlinkSync(join(root, 'examples/bank/node_modules'), join(folder, 'node_modules'));
const project = new Project(folder);
afterEach(() => ServerProcess.killAll());
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** In the workspace, these entries of `gaios` are packages of their own. */
const ENTRIES = {
  'gaios/client': 'typed/client/dist/index.js',
  'gaios/testkit': 'typed/testkit/dist/index.js',
  'gaios/testkit/sim': 'typed/testkit/dist/sim/index.js',
};

const save = (change = (text) => text): string[] => {
  project.write('package.json', '{ "type": "module" }');
  return codeBlocks(PAGE, 'ts').map((block) => {
    const [, file] = /^\/\/ (\S+\.ts)/.exec(block);
    const found = (name) => (name in ENTRIES ? join(root, 'packages', ENTRIES[name]) : name);
    project.write(file, change(block).replaceAll(/(?<= from ')[^']+/g, found));
    return file;
  });
};

const code = (env = {}) => ({ module: join(folder, 'server.ts'), env: { GAIOS_GROUP_COUNT: '4', ...env } });

test('the files compile as strict TypeScript, and their tests pass', async () => {
  const flags = '--skipLibCheck --noImplicitOverride --allowImportingTsExtensions';
  expect(await project.run(`${typeCheck(`${flags} ${save().join(' ')}`)} || true`)).toBe('');
  expect(await project.run(`${TSX} --test leases.test.ts`)).toMatch(/pass 2\n.*fail 0\n/);
}, 300_000);

test('the client and the commands print what the page says', async () => {
  const served = await Served.in(join(folder, 'single'), [1]);
  const [{ client }] = served.addresses;
  save((text) => text.replace('127.0.0.1:7301', client));
  await served.startAll(code({ WEBHOOK: 'data:,' }));
  expect(await project.run(`${TSX} client.ts`)).toBe(codeBlocks(PAGE, 'text')[0]);

  const [propose, read, watch] = codeBlocks(PAGE, 'sh')[0]
    .split('\n')
    .map(
      (line) => `${line.replace('npx gaios', `node ${root}packages/cli/dist/main.js`)} --clients ${client}`,
    );
  expect(JSON.parse(await project.run(propose))).toBe(true);
  expect(JSON.parse(await project.run(read))).toEqual({ door: 'ann' });
  expect(JSON.parse(await project.run(`${watch} --count 1`))).toEqual({ door: 'ann' });
}, 300_000);

test('the service grows from 4 to 8 groups under load, a master is killed, and every lease ends in a webhook', async () => {
  const received = new Set<string>();
  let calls = 0;
  const receive = async (request, response) => {
    // A master that is killed may send only a part of the body.
    const hook = await json(request).catch(() => undefined);
    const fails = hook === undefined || ++calls % 20 === 0;
    if (!fails) received.add(hook.id.replace(/\/\d+$/, ''));
    response.writeHead(fails ? 500 : 200).end();
  };
  const webhook = createServer((...given) => void receive(...given)).listen(0, '127.0.0.1');
  await once(webhook, 'listening');
  save();
  const served = await Served.in(join(folder, 'cluster'));
  const withWebhook = code({ WEBHOOK: `http://127.0.0.1:${webhook.address().port}/` });
  await served.startAll(withWebhook);
  const client = await served.connect();

  const granted = new Set<string>();
  let isOver = false;
  const tenants = Array.from({ length: 24 }, (_, number) => `tenant-${number}`);
  const load = Promise.all(
    tenants.map(async (tenant) => {
      for (let number = 0; ; number++) {
        if (isOver) return;
        // Most leases outlast a step of the test, so that their alarms move or fail over.
        const lease = {
          type: 'acquire',
          name: `job-${number}`,
          holder: 'runner',
          ttlMs: 1 + (number % 5) * 2_000,
        };
        expect(await client.keyed(1, tenant).propose(lease)).toBe(true);
        granted.add(`${tenant}/${lease.name}`);
        await sleep(1_000);
      }
    }),
  );
  const within = { limitMs: 240_000 };
  const progress = (least = received.size + 30) =>
    Promise.race([load, until('more webhooks', () => received.size >= least, within)]);
  const spread = (nodeIds) => served.admin(['slots', 'spread', '--groups', 8], nodeIds);
  try {
    await progress();
    // Each node is the master of some group. The victim dies when the first keys have moved, and the others finish the spread.
    const interrupted = spread([1]).catch(() => {});
    const hasMoved = () => [...served.processes.values()].some(({ out }) => out.includes('a slot has moved'));
    await until('a slot has moved', hasMoved, within);
    const { groups } = await (await fetch(`http://${served.addresses[0].admin}/status`)).json();
    const victim = groups[0].leader;
    await served.processes.get(victim).signal('SIGKILL');
    await progress();
    served.start(victim, withWebhook);
    await interrupted;
    await served.admin(['ready', '--wait', 120]);
    await spread([2]);
    await progress();
  } finally {
    isOver = true;
    await load;
  }

  const lost = () => [...granted].filter((id) => !received.has(id));
  await until('every webhook has come', () => lost().length === 0, { ...within, facts: () => lost().join() });
  expect(received).toEqual(granted);
  for (const tenant of tenants)
    for await (const outbox of client.keyed(1, tenant).live({ type: 'outbox' }))
      if (outbox.length === 0) break;
  const places = await Promise.all(
    tenants.map((key) => served.admin(['slots', 'show', '--key', key, '--json'])),
  );
  expect(new Set(places.map((text) => JSON.parse(text).groupIdx)).size).toBeGreaterThan(4);
  await served.untilStatus('eight groups', ({ groups }) => groups.length === 8);
  await served.admin(['status', '--check']);
  expect(served.errors.filter((line) => !line.includes('an alarm has failed'))).toEqual([]);
  await client.close();
  webhook.close();
  webhook.closeAllConnections();
}, 900_000);
