// Follows the README in a browser, on a copy of the example that the test may edit.

import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect } from '@jest/globals';
import { until } from '@gaios/test-harness/sockets';
import { groupOfKey } from 'gaios';
import { lowContrasts } from '../../../test/support/contrast.ts';
import { needs } from '../../../test/support/needs.ts';
import { freeDevPort } from '../../../test/support/ports.ts';
import { unreliableService } from '../../../test/support/unreliable-service.ts';
import { addFee, copyExample } from './copy.ts';
import { node, withUsers } from './users.ts';

const BANK = fileURLToPath(new URL('../../../scripts/bank-processes.mjs', import.meta.url));
const DOUBLE = { clickCount: 2, delay: 60 };

let folder, port, url, bank;

beforeEach(async () => {
  folder = copyExample();
  mkdirSync(join(folder, 'examples'));
  symlinkSync(folder, join(folder, 'examples/bank'));
  port = await freeDevPort();
  url = `http://127.0.0.1:${port}`;
});
afterEach(async () => {
  await bank?.signal('SIGTERM');
  rmSync(folder, { recursive: true });
});

const start = (flags = [], env = {}) => {
  bank = node([BANK, '--port', `${port}`, ...flags], { BANK_SERVICES: url, ...env }, folder);
  return until('the start', () => bank.out.includes('The bank is at'), { limitMs: 120_000, facts: output });
};
const output = () => bank.out + bank.err;
const total = async () => (await fetch(`${url}/total`)).json();

const firstChildOf = (pid) => parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
const signalNodes = (signal) => process.kill(firstChildOf(firstChildOf(bank.pid)), signal);

needs('chromium')(
  'users top up and transfer, see only their own account, and go on after a restart and an edit',
  async () => {
    await start(['--data-dir', 'data']);
    await withUsers(output, async (signIn) => {
      const ann = await signIn(`${url}/?from=mail`, 'ann');
      const bob = await signIn(`http://localhost:${port}`, '<b>bob</b>');
      await ann.topUp('50', DOUBLE);
      await ann.has('€50.00');
      await ann.topUp('600');
      await ann.sees('Top-up declined');
      await ann.transfer('<b>bob</b>', '10', DOUBLE);
      await ann.sees('Transfer of €10.00 to <b>bob</b>: sent.');
      await bob.has('€10.00');
      await ann.transfer('nobody', '5');
      await ann.sees('Returned: nobody has no account');
      await ann.sees('Transfer of €5.00 to nobody: returned.');
      expect(await ann.page.getByRole('log').innerText()).not.toContain('sent');
      await bob.transfer('ann', '10,01');
      await bob.sees('Transfer of €10.01 to ann: refused. You do not have enough money.');
      expect(await bob.typed()).toEqual(['ann', '10,01']);
      expect(await lowContrasts(bob.page)).toEqual([]);
      // The browser sends no form with an amount that is unclear or out of range.
      for (const amount of ['1,500', '1.000,50', '1e2', '0', '10000.01']) {
        await ann.transfer('<b>bob</b>', amount);
        expect(await ann.typed()).toEqual(['<b>bob</b>', amount]);
      }

      // Neither another group nor the second half of a transfer is open to a user.
      const signedIn = await fetch(`${url}/sign-in`, { method: 'POST', body: '{"name":"ann"}' });
      const { token } = await signedIn.json();
      const statusOf = async (path, init = { method: 'POST' }, bearer = token) => {
        const headers = { authorization: `Bearer ${bearer}` };
        return (await fetch(`http://127.0.0.1:${port + 201}/machines/${path}`, { ...init, headers })).status;
      };
      expect(await statusOf('wallet/balance')).toBe(200);
      expect(await statusOf('wallet/balance', undefined, `${token}x`)).toBe(401);
      expect(await statusOf(`wallet/open?groupIdx=${(groupOfKey('ann', 8) + 1) % 8}`)).toBe(409);
      expect(await statusOf('wallet/total?groupIdx=0')).toBe(403);
      const body = '{"from":"x","to":"ann","cents":10000}';
      expect(await statusOf('wallet/credit?key=ann', { method: 'POST', body })).toBe(404);
      expect(await statusOf(`statement/newest/live?groupIdx=${(groupOfKey('ann', 8) + 1) % 8}`, {})).toBe(
        409,
      );

      expect(await bank.signal('SIGTERM')).toBe(0);
      await bob.topUp('5');
      await start(['--data-dir', 'data']);
      await bob.has('€15.00');
      expect(await total()).toEqual({ cents: 5_500 });

      addFee(folder);
      await until('the reload', () => bank.err.includes('The nodes serve the new code.'), {
        limitMs: 120_000,
      });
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
      expect(await total()).toEqual({ cents: 5_500 });
    });
  },
  300_000,
);

needs('chromium', '/proc')(
  'while all nodes are killed, the page says so, and then tells what has become of each call',
  async () => {
    const wallet = join(folder, 'src/wallet.ts');
    const frozen = "if (to === 'frozen') return reject('FROZEN');\n$&";
    writeFileSync(wallet, readFileSync(wallet, 'utf8').replace('// A rejection undoes', frozen));
    await start();
    await withUsers(output, async (signIn) => {
      const [ann, bob] = [await signIn(url, 'ann'), await signIn(url, 'bob')];
      await ann.topUp('50');
      await ann.has('€50.00');

      // Paused, `gaios dev` cannot start the nodes again before the test has looked.
      const dev = firstChildOf(bank.pid);
      process.kill(dev, 'SIGSTOP');
      try {
        const killed = ann.killDuring(() => bob.has('€10.00').then(() => signalNodes('SIGKILL')));
        await ann.transfer('bob', '10');
        await killed;
        await ann.sees('Not connected.');
        await ann.sees('Transfer of €10.00 to bob: waiting');
        expect(await ann.page.getByLabel('Receiver').inputValue()).toBe('');
        await ann.transfer('frozen', '1');
        await ann.transfer('bob', '45');
        await ann.transfer(' ', '2');
        // The first transfer has run, and the others have not.
        await ann.page.reload();
        await ann.sees('Transfer of €10.00 to bob: waiting');
      } finally {
        process.kill(dev, 'SIGCONT');
      }
      await ann.sees('Transfer of €10.00 to bob: sent.');
      await ann.sees('Transfer of €1.00 to frozen: refused. The reason is FROZEN.');
      await ann.sees('Transfer of €45.00 to bob: refused. You do not have enough money.');
      await ann.sees('Transfer of €2.00 to : unclear');
      await ann.transfer(' ', '3');
      await ann.sees('Transfer of €3.00 to : failed');
      await ann.has('€40.00');
      await bob.has('€10.00');
      expect(await ann.page.getByRole('status').textContent()).toBe('');

      for (let tabs = 2; tabs < 7; tabs++) await signIn(url, 'bob');
      await bob.transfer('ann', '3');
      await ann.has('€43.00');
      expect(await total()).toEqual({ cents: 5_000 });

      await ann.page.getByRole('button', { name: 'Sign out' }).click();
      await ann.page.getByLabel('Your name').waitFor();
    });
  },
  300_000,
);

needs('chromium')(
  'a top-up is booked once, although the payment service first fails and then hangs',
  async () => {
    const payments = await unreliableService();
    try {
      await start([], { BANK_PAYMENTS: payments.url });
      await withUsers(output, async (signIn) => {
        const ann = await signIn(url, 'ann');
        await ann.topUp('50');
        await ann.sees('Top-up of €50.00: ordered.');
        await ann.has('€50.00');
        expect(await ann.texts()).toEqual(['Top-up', 'Account opened']);
        const [attempts, ...others] = payments.attempts.values();
        const charge = { account: 'ann', cents: 5_000 };
        expect(attempts.slice(0, 3)).toEqual([charge, charge, charge]);
        expect(others).toEqual([]);
      });
    } finally {
      payments.close();
    }
  },
  300_000,
);
