/** The page in Chromium during a spread, with a cut link, and on volumes that are really full. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, jest } from '@jest/globals';
import { closesLater } from '@gaios/test-harness/alone';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { SilentProxy } from '../../../test/clients/proxy.ts';
import { needs } from '../../../test/support/needs.ts';
import { freePorts } from '../../../test/support/ports.ts';
import { card, expectText, openConsole, TEST_MS } from './pages.ts';

jest.setTimeout(TEST_MS);

const IDS = [1, 2, 3];
const HEALTHY = 'The cluster is healthy';

const start = async (options) => {
  const live = await LiveNodes.start({ options: (id) => ({ timeoutMs: 30_000, ...options(id) }) });
  closesLater(() => live.close());
  return live;
};

/** Notes each sentence that the page shows from now on, and each figure of failed calls. */
const record = async (page) => {
  await page.evaluate(`{
    window.shown = new Set();
    const note = () => {
      shown.add(document.querySelector('.sentence').textContent);
      for (const item of document.querySelectorAll('.legend li')) shown.add(item.textContent);
    };
    new MutationObserver(note).observe(document.body, { subtree: true, childList: true, characterData: true });
  }`);
  return () => page.evaluate('[...shown]');
};

needs('chromium')('a spread shows its progress on another node, and is no fault', async () => {
  let deletes = true;
  class Keeping extends Shards {
    execute(value, context) {
      return context.move === 'drop' && !deletes ? 0 : super.execute(value, context);
    }
  }
  // On a busy computer, the default would cause elections, which the page rightly shows.
  const tuning = { electionTimeoutMs: 3_000 };
  const live = await start(() => ({ stateMachines: () => [new Keeping()], tuning }));
  const write = (key) => live.node(2).stateMachine(SHARDS, { key }).propose(valueOf(key, 1));
  const keys = Array.from({ length: 600 }, (_, at) => `key-${at}`);
  await Promise.all(keys.map(write));
  const page = await openConsole(live.adminOf(2));
  const status = page.getByRole('status');
  await expectText(status, HEALTHY);
  const shown = await record(page);

  const stop = new AbortController();
  const writeAll = async () => {
    for (let at = 0; !stop.signal.aborted; at += 20, await sleep(20))
      await Promise.all(keys.slice(at % keys.length, (at % keys.length) + 20).map(write));
  };
  const writing = writeAll();
  try {
    const spread = live.run([
      'slots',
      'spread',
      '--groups',
      3,
      '--concurrency',
      1,
      '--admin',
      live.adminOf(1),
    ]);
    await expectText(status, /changing: machine 1 is being spread over 3 groups.* \d+ of \d+ slots moved/);
    await page.getByRole('progressbar', { name: 'Spread of machine 1 over 3 groups' }).waitFor();
    expect(await spread).toMatchObject({ code: 0 });
  } finally {
    stop.abort();
    await writing;
  }
  await expectText(status, HEALTHY);
  const alarms = /degraded|has no|have no|not serving|^failed: [1-9]|^failed: 0\./;
  expect((await shown()).filter((text) => alarms.test(text))).toEqual([]);
  expect(await shown()).toContainEqual(expect.stringMatching(/^redirected: [1-9]|^redirected: 0\./));

  deletes = false;
  await write(keysIn(0, 1)[0]);
  const { groupIdx } = await live.node(1).locateSlot(SHARDS, 0);
  await live.node(1).moveSlot(SHARDS, 0, (groupIdx + 1) % 3);
  const follower = live.all.find((node) => !node.isMaster(groupIdx));
  await expectText(
    (await openConsole(follower.adminAddress)).getByRole('status'),
    /degraded: .*drop seems to delete nothing.*correct the class.*"A move does not end"/,
  );
  deletes = true;
  await expectText(status, HEALTHY);
});

needs('chromium')('a cut link shows at its end and at the third node, until it is back', async () => {
  const port = await freePorts(4);
  const proxies = await Promise.all(IDS.map((id) => SilentProxy.to(port + id)));
  closesLater(() => proxies.forEach((proxy) => proxy.close()));
  const nodes = IDS.map((nodeId) => ({ nodeId, address: proxies[nodeId - 1].address }));
  const live = await start((id) => ({ nodes, listenAddress: `127.0.0.1:${port + id}` }));
  const [third, end] = [await openConsole(live.adminOf(3)), await openConsole(live.adminOf(2))];
  await expectText(third.getByRole('status'), HEALTHY);

  // Nodes 1 and 2 can still dial node 3, but not each other.
  for (const proxy of proxies.slice(0, 2)) proxy.cut();
  for (const page of [third, end]) {
    await expectText(page.getByRole('status'), 'degraded: nodes 1 and 2 do not reach each other.');
    await page.getByRole('img', { name: '2 of 3 links are up' }).waitFor();
    expect(await page.getByRole('status').innerText()).not.toContain('member remove');
  }
  await expectText(card(end, 'Nodes').getByRole('row'), /^1.*cut off/);

  for (const proxy of proxies) proxy.heal();
  for (const page of [third, end]) await expectText(page.getByRole('status'), HEALTHY);
});

/** Writes a file until the volume has no room for another byte. */
const fill = async (disk) => {
  const pieces = Array(100).fill(Buffer.alloc(2 ** 24));
  await expect(writeFile(join(disk, 'other'), pieces)).rejects.toMatchObject({ code: 'ENOSPC' });
};

needs('chromium', 'root')('two volumes that another program has filled show in the grid', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-console-'));
  closesLater(() => rmSync(folder, { recursive: true, force: true }));
  const diskOf = (id) => join(folder, `${id}`);
  for (const disk of [diskOf(2), diskOf(3)]) {
    mkdirSync(disk);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=400m', 'gaios-test', disk]);
    closesLater(() => execFileSync('umount', ['--lazy', disk]));
  }
  const live = await start((id) => ({ dataDir: join(diskOf(id), 'data') }));
  const page = await openConsole(live.adminOf(1));
  const status = page.getByRole('status');
  await expectText(status, HEALTHY);

  for (const id of [2, 3]) await fill(diskOf(id));
  await expectText(status, 'All 2 groups refuse commands, because the disk is full on nodes 2 and 3.');
  await expectText(status, 'Grow the volume');
  await expectText(card(page, 'Groups'), 'disks full, commands refused: 2');
  await expectText(card(page, 'Nodes').getByRole('row'), /^3.*up, disk full/);
  await expectText(page.getByRole('table', { name: 'Members' }).getByRole('row'), /^2.*disk full$/);
  const colour = `document.querySelector('.grid').getContext('2d').getImageData(10, 10, 1, 1).data.join()`;
  expect(await page.evaluate(colour)).toBe('207,34,46,255');
  await expect(live.node(1).propose(0, Uint8Array.of(1), 1)).rejects.toMatchObject({ code: 'NO_SPACE' });

  for (const id of [2, 3]) rmSync(join(diskOf(id), 'other'));
  await expectText(status, HEALTHY);
  await live.node(1).propose(0, Uint8Array.of(1), 1);
});
