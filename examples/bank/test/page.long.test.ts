// Follows the README in a browser, on a copy of the example that the test may edit.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect } from '@jest/globals';
import { groupOfKey } from 'gaios';
import { launchBrowser } from '../../../test/support/browser.ts';
import { needs } from '../../../test/support/needs.ts';
import { freeDevPort } from '../../../test/support/ports.ts';
import { addFee, copyExample } from './copy.ts';

const gaios = fileURLToPath(new URL('../../../packages/cli/dist/main.js', import.meta.url));
const WAIT_MS = 90_000;

const until = async (condition) => {
  const endMs = performance.now() + WAIT_MS;
  while (!(await condition())) {
    if (performance.now() > endMs) throw new Error(`never: ${condition.toString()}`);
    await sleep(100);
  }
};

needs('chromium')(
  'users top up and transfer, see only their own account, and go on after a restart and an edit',
  async () => {
    const folder = copyExample();
    const port = await freeDevPort();
    const url = `http://127.0.0.1:${port}`;
    let output = '';
    /** Returns a function that stops the bank. */
    const start = () => {
      const flags = ['--port', `${port}`, '--clients-origins', url, '--data-dir', 'data'];
      const dev = spawn(process.execPath, [gaios, 'dev', 'src/demo.ts', ...flags], {
        cwd: folder,
        env: { ...process.env, BANK_SERVICES: url },
      });
      const ended = once(dev, 'exit');
      for (const stream of [dev.stdout, dev.stderr]) stream.on('data', (bytes) => (output += bytes));
      return () => (dev.kill('SIGTERM'), ended);
    };
    let stop = start();
    const browser = await launchBrowser();
    const signIn = async (name) => {
      const page = await browser.newPage();
      page.setDefaultTimeout(WAIT_MS);
      await page.goto(url);
      await page.getByLabel('Your name').fill(name);
      await page.getByRole('button', { name: 'Sign in' }).click();
      await page.getByText('Account opened').waitFor();
      return {
        page,
        has: (balance) => page.locator('#balance').getByText(balance, { exact: true }).waitFor(),
        texts: () => page.locator('td:nth-child(2)').allTextContents(),
        topUp: async (euros) => {
          await page.getByLabel('Top-up in euros').fill(euros);
          await page.getByRole('button', { name: 'Top up' }).click();
        },
        transfer: async (to, euros) => {
          await page.getByLabel('Receiver').fill(to);
          await page.getByLabel('Transfer in euros').fill(euros);
          await page.getByRole('button', { name: 'Transfer' }).click();
        },
      };
    };
    try {
      await until(() => output.includes('The bank is at'));
      const [ann, bob] = [await signIn('ann'), await signIn('<b>bob</b>')];
      await ann.topUp('50');
      await ann.has('€50.00');
      await ann.topUp('600');
      await ann.page.getByText('Top-up declined').waitFor();
      await ann.transfer('<b>bob</b>', '10');
      await bob.has('€10.00');
      await ann.transfer('nobody', '5');
      await ann.page.getByText('Returned: nobody has no account').waitFor();
      await bob.transfer('ann', '10.01');
      await bob.page.getByText('You do not have enough money.').waitFor();

      // Neither another group nor the second half of a transfer is open to a user.
      const signedIn = await fetch(`${url}/sign-in`, { method: 'POST', body: '{"name":"ann"}' });
      const { bank, token } = await signedIn.json();
      const statusOf = async (path, init = { method: 'POST' }, bearer = token) =>
        (await fetch(`${bank}/machines/${path}`, { ...init, headers: { authorization: `Bearer ${bearer}` } }))
          .status;
      expect(await statusOf('wallet/balance')).toBe(200);
      expect(await statusOf('wallet/balance', undefined, `${token}x`)).toBe(401);
      expect(await statusOf(`wallet/open?groupIdx=${(groupOfKey('ann', 8) + 1) % 8}`)).toBe(409);
      expect(await statusOf('wallet/total?groupIdx=0')).toBe(403);
      const body = '{"from":"x","to":"ann","cents":10000}';
      expect(await statusOf('wallet/credit?key=ann', { method: 'POST', body })).toBe(404);
      expect(await statusOf(`statement/newest/live?groupIdx=${(groupOfKey('ann', 8) + 1) % 8}`, {})).toBe(
        409,
      );

      await stop();
      stop = start();
      await bob.topUp('5');
      await bob.has('€15.00');

      addFee(folder);
      await until(() => output.includes('The nodes serve the new code.'));
      await ann.transfer('<b>bob</b>', '1');
      await ann.has('€38.75');
      await bob.has('€16.00');
      expect(await bob.texts()).toEqual([
        'Transfer from ann',
        'Top-up',
        'Transfer from ann',
        'Account opened',
      ]);
      expect((await ann.texts()).slice(0, 2)).toEqual(['Transfer to <b>bob</b>', 'Fee']);
      expect(await (await fetch(`${url}/total`)).json()).toEqual({ cents: 5_475 });
    } catch (error) {
      const pages = browser.contexts().flatMap((context) => context.pages());
      const said = await Promise.all(pages.map((page) => page.locator('#status').allTextContents()));
      throw new Error(`${error.message}\nThe pages say: ${said.join(' | ')}\n${output}`, { cause: error });
    } finally {
      await browser.close();
      await stop();
      rmSync(folder, { recursive: true });
    }
  },
  300_000,
);
