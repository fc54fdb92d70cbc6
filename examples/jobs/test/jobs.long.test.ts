import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { launchBrowser } from '../../../test/support/browser.ts';
import { needs } from '../../../test/support/needs.ts';
import { freePorts } from '../../../test/support/ports.ts';

const source = fileURLToPath(new URL('../src/', import.meta.url));
const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const WAIT_MS = 90_000;

const until = async (condition: () => unknown) => {
  const endMs = performance.now() + WAIT_MS;
  while (!(await condition())) {
    if (performance.now() > endMs) throw new Error(`never: ${condition.toString()}`);
    await sleep(100);
  }
};

const runs = (pid: number) => {
  try {
    return process.kill(pid, 0) && !/^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
};

test('the example is short enough to read', () => {
  const lines = readdirSync(source).flatMap((file) => readFileSync(join(source, file), 'utf8').split('\n'));
  expect(lines.length).toBeLessThanOrEqual(150);
});

needs('chromium', '/proc')(
  'jobs from the page are finished and reported, although its server and a worker are killed',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'gaios-jobs-'));
    const firstPort = await freePorts(7);
    const main = spawn(process.execPath, [MAIN, folder, `${firstPort}`]);
    const ended = once(main, 'exit');
    let output = '';
    for (const stream of [main.stdout, main.stderr]) stream.on('data', (bytes) => (output += bytes));
    const pids = (who = '.*') =>
      [...output.matchAll(new RegExp(`${who} has the pid (\\d+)`, 'g'))].map(([, pid]) => Number(pid));
    const browser = await launchBrowser();
    try {
      const page = await browser.newPage();
      page.setDefaultTimeout(WAIT_MS);
      await until(() => page.goto(/Open (\S+)/.exec(output)?.[1] ?? '').catch(() => false));
      await page.locator('#ready', { hasText: '0' }).waitFor();
      await page.getByRole('button', { name: 'Add ten' }).click();
      await page.getByText('job 10: ready').waitFor();
      await page
        .getByText(/taken$/)
        .nth(2)
        .waitFor();
      for (const who of ['server 1', 'worker 1']) process.kill(pids(who)[0], 'SIGKILL');
      await page.getByText('This server does not answer').waitFor();

      await until(() => output.match(/^web hook/gm)?.length === 10);
      const reported = [...output.matchAll(/^web hook: (.*)/gm)].map(([, job]) => JSON.parse(job));
      expect(reported.toSorted((a, b) => a.id - b.id)).toEqual(
        Array.from({ length: 10 }, (_, i) => ({ id: i + 1, body: 'resize cat.png' })),
      );
      await page.getByText('job 10: finished').waitFor();
      await page.locator('#taken', { hasText: '0' }).waitFor();
      expect(await page.locator('#status').textContent()).toBe('');
    } finally {
      await browser.close();
      main.kill('SIGKILL');
      await ended;
      await until(() => !pids().some(runs));
      rmSync(folder, { recursive: true });
    }
  },
  300_000,
);
