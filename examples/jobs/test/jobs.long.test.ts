import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { connect } from '@gaios/client';
import { Queue, Queues } from '@gaios/recipes/client';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { until } from '@gaios/test-harness/sockets';
import { launchBrowser } from '../../../test/support/browser.ts';
import { lowContrasts } from '../../../test/support/contrast.ts';
import { killsDuringCalls } from '../../../test/support/lost-answer.ts';
import { needs } from '../../../test/support/needs.ts';
import { freePorts } from '../../../test/support/ports.ts';
import { unreliableService } from '../../../test/support/unreliable-service.ts';

const source = fileURLToPath(new URL('../src/', import.meta.url));
const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const WAIT_MS = 90_000;
const DEAD = 104;

let folder: string;
let firstPort: number;
let main: ServerProcess | undefined;

const start = (env = {}, port = `${firstPort}`) =>
  (main = new ServerProcess([process.execPath, MAIN, folder, port], env));
const pids = (who = '.*') =>
  [...(main?.out ?? '').matchAll(new RegExp(`${who} has the pid (\\d+)`, 'g'))].map(([, pid]) => Number(pid));
const kill = (who: string) => process.kill(pids(who).at(-1), 'SIGKILL');

const runs = (pid: number) => {
  try {
    return process.kill(pid, 0) && !/^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
};

/** Returns the address that the example prints, and a client. */
const serving = async () => {
  await main.prints('and add jobs');
  const [, url, token] = /Open (\S+#(\S+))/.exec(main.out);
  // The address works as soon as it is printed, also with a query.
  expect((await fetch(url.replace('#', '?from=mail#'))).status).toBe(200);
  return { url, client: await connect(`127.0.0.1:${firstPort + 1}/gaios`, { token, timeoutMs: WAIT_MS }) };
};

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-jobs-'));
  firstPort = await freePorts(7);
});
afterEach(async () => {
  await main?.signal('SIGKILL');
  await until('the end of all children', () => !pids().some(runs));
  rmSync(folder, { recursive: true });
}, WAIT_MS);

test("apart from the page's script, the example is short enough to read", () => {
  const files = readdirSync(source).filter((file) => file !== 'page.ts');
  const lines = files.flatMap((file) => readFileSync(join(source, file), 'utf8').split('\n'));
  expect(lines.length).toBeLessThanOrEqual(150);
});

test(
  'a port that is in use, or is no port, is a short error, and no process is started',
  async () => {
    for (const offset of [0, 2, 6]) {
      const other = createServer().listen(firstPort + offset, '127.0.0.1');
      await once(other, 'listening');
      const code = await start().ended;
      other.close();
      expect([code, main.out]).toEqual([1, '']);
      expect(main.err).toMatch(
        new RegExp(`^error: .*already in use 127.0.0.1:${firstPort + offset}\n.*FIRST_PORT\n$`),
      );
    }
    expect(await start({}, 'x').ended).toBe(1);
    expect(main.err).toMatch(/^error: "x" is not a port\n.*\n$/);
  },
  WAIT_MS,
);

needs('chromium', '/proc')(
  'the page adds exactly ten jobs although its servers and a worker are killed, and shows what has become of them',
  async () => {
    start();
    const { url, client } = await serving();
    const browser = await launchBrowser();
    const context = await browser.newContext();
    context.setDefaultTimeout(WAIT_MS);
    const page = await context.newPage();
    const sees = (text: string) => page.getByText(text).first().waitFor();
    const counts = (id: string, count: number) =>
      page.locator(id).getByText(`${count}`, { exact: true }).waitFor();
    const addTen = (click?) => page.getByRole('button', { name: 'Add ten' }).click(click);
    const added = (count: number) =>
      page
        .locator('#calls .done')
        .nth(count - 1)
        .waitFor();
    try {
      const killDuring = await killsDuringCalls(page);
      await page.goto(url.replace('127.0.0.1', 'localhost'));
      await counts('#ready', 0);

      const queue = new Queue(client, 'jobs');
      const hasRun = queue.watch({ after: (await queue.counts()).cursor }).next();
      const killing = killDuring(async (port) => {
        await hasRun;
        kill(`server ${port - firstPort}`);
      });
      await addTen({ clickCount: 2, delay: 60 });
      await page.getByLabel('Job').fill('typed meanwhile');
      const killed = (await killing) - firstPort;
      await sees('10 jobs "resize cat.png": added.');
      await sees(': taken');
      kill('worker 1');
      await counts('#ended', 10);
      await until('ten web hooks', () => main.out.match(/^web hook/gm)?.length >= 10);
      const reported = [...main.out.matchAll(/^web hook: (.*)/gm)].map(([, job]) => JSON.parse(job));
      expect(reported.toSorted((a, b) => a.id - b.id)).toEqual(
        Array.from({ length: 10 }, (_, i) => ({ id: i + 1, body: 'resize cat.png' })),
      );
      expect(await queue.counts()).toMatchObject({ ready: 0, taken: 0, delayed: 0 });

      // Paused, the main process cannot start the servers again before the test has looked.
      await until('the return of the server', () => pids(`server ${killed}`).length === 2);
      void main.signal('SIGSTOP');
      kill('server 1');
      await addTen();
      await sees('10 jobs "typed meanwhile": added.');
      for (const id of [2, 3]) kill(`server ${id}`);
      await addTen();
      await sees('Not connected.');
      await sees('10 jobs "typed meanwhile": waiting');
      void main.signal('SIGCONT');
      await queue.add('fail', { attemptsMax: 1 });
      await added(3);
      await counts('#ended', 30);
      await counts('#dead', 1);
      expect(await page.getByRole('status').textContent()).toBe('');

      await new Queues(client).setLimits({ queueJobsMax: 5 });
      await addTen();
      await sees('10 jobs "typed meanwhile": not added');
      for (let tabs = 1; tabs < 7; tabs++) {
        const tab = await context.newPage();
        await tab.goto(url.replace('127.0.0.1', 'localhost'));
        await tab.locator('#ended', { hasText: '30' }).waitFor();
      }
      await page.getByRole('button', { name: 'Add', exact: true }).click();
      await counts('#ended', 31);
      expect(await page.locator('.failed').count()).toBe(1);

      await sees(': finished');
      expect(await lowContrasts(page)).toEqual([]);

      await page.reload();
      await counts('#ended', 31);
      await sees(': "fail" (this job always fails)');

      expect(await page.locator('#moreDead').isVisible()).toBe(false);

      // The example's workers would take a minute for these jobs, so the test helps them.
      await new Queues(client).setLimits({ queueJobsMax: 1_000 });
      await queue.addAll(Array.from({ length: DEAD }, () => ({ body: 'fail', attemptsMax: 1 })));
      const stop = new AbortController();
      const failing = queue.work(() => Promise.reject(new Error('no')), {
        concurrency: 20,
        signal: stop.signal,
      });
      await sees(`The list shows only the first 100 of ${DEAD + 1} dead letters.`);
      stop.abort();
      await failing;

      await page.goto(url.replace(/#.*/, ''));
      await sees('Open the whole address');
    } catch (error) {
      const said = await page.locator('body').innerText();
      throw new Error(`${error.message}\nThe page says: ${said}\n${main.out}${main.err}`, { cause: error });
    } finally {
      await browser.close();
      await client.close();
    }
  },
  300_000,
);

needs('/proc')(
  "each job is reported under one key, although the web hook's receiver first fails and then hangs",
  async () => {
    const receiver = await unreliableService();
    start({ JOBS_WEBHOOK: receiver.url });
    const { client } = await serving();
    try {
      await new Queue(client, 'jobs').addAll([{ body: 'a' }, { body: 'b' }]);
      const answered = () => [...receiver.attempts.values()].filter(({ length }) => length >= 3);
      await until('two answers', () => answered().length === 2, { facts: () => main.err });
      expect(receiver.attempts.size).toBe(2);
      expect(answered().map((bodies) => bodies.slice(0, 3))).toEqual(
        expect.arrayContaining(
          [
            { id: 1, body: 'a' },
            { id: 2, body: 'b' },
          ].map((job) => [job, job, job]),
        ),
      );
    } finally {
      await client.close();
      receiver.close();
    }
  },
  300_000,
);
