/** The page of the project that `gaios init` writes, in a browser. Needs a build. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect } from '@jest/globals';
import { launchBrowser } from '../../../../../test/support/browser.ts';
import { needs } from '../../../../../test/support/needs.ts';
import { freeDevPort, freePort } from '../../../../../test/support/ports.ts';
import { closeAll, closesLater } from '@gaios/test-harness/alone';
import { newFolder } from '@gaios/test-harness/log-folders';
import { gaios } from '@gaios/test-harness/command';

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));

afterEach(closeAll);

needs('chromium')(
  'it stays current through a restart and a new release',
  async () => {
    const folder = join(newFolder(), 'wallet');
    expect((await gaios(['init', folder, '--gaios', 'unused'])).code).toBe(0);
    // It has gaios and zod.
    symlinkSync(path('../../../../../examples/bank/node_modules'), join(folder, 'node_modules'));
    const edit = (name, before, after) => {
      const text = readFileSync(join(folder, name), 'utf8');
      expect(text).toContain(before);
      writeFileSync(join(folder, name), text.replace(before, after));
    };
    /** Resolves with what matches, and a function that ends the process. */
    const run = (pattern, ...args) => {
      const child = spawn(process.execPath, args, { cwd: folder });
      const ended = once(child, 'exit');
      const stop = async () => void (await (child.kill('SIGTERM'), ended));
      closesLater(stop);
      let output = '';
      return new Promise((resolve, reject) => {
        void ended.then(() => reject(new Error(output)));
        for (const stream of [child.stdout, child.stderr])
          stream.on('data', (bytes) => {
            const found = pattern.exec((output += bytes));
            if (found !== null) resolve({ found, stop });
          });
      });
    };
    const [pagePort, devPort] = [await freePort(), await freeDevPort()];
    edit('package.json', '127.0.0.1:7600', `127.0.0.1:${pagePort}`);
    const { scripts } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    const flags = [...scripts.dev.split(' ').slice(1), '--port', `${devPort}`];
    const dev = () => run(/ws:\/\/([\d.:]+)\D/, path('../../../../cli/dist/main.js'), ...flags);
    const first = await dev();
    edit('src/page.html', '127.0.0.1:7301', first.found[1]);
    await run(
      /The page is at/,
      '--import',
      path('../../../../cli/node_modules/tsx/dist/loader.mjs'),
      'src/page.ts',
      `${pagePort}`,
    );

    const browser = await launchBrowser();
    closesLater(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(90_000);
    const shows = (text) => page.getByText(text).waitFor();
    await page.goto(`http://127.0.0.1:${pagePort}/`);
    await shows('Ann has 0 cents');
    await page.getByRole('button').click();
    await shows('Ann has 100 cents');

    await first.stop();
    await shows('Not connected.');
    await dev();
    await page.getByText('Not connected.').waitFor({ state: 'hidden' });
    await page.getByRole('button').click();
    await shows('Ann has 200 cents');

    edit(
      'src/machines.ts',
      '(name) => this.state.cents.get(name) ?? 0',
      '(name) => `${this.state.cents.get(name)} new`',
    );
    await shows('Ann has 200 new cents');
  },
  300_000,
);
