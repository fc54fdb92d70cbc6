// Users of the bank's page.

import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { launchBrowser } from '../../../test/support/browser.ts';
import { killsDuringCalls } from '../../../test/support/lost-answer.ts';

const WAIT_MS = 90_000;

export const node = (args, env, cwd?) => new ServerProcess([GAIOS[0], ...args], env, cwd);

/** Gives `use` a function that signs in, in a new tab. A failure quotes the pages and `output()`. */
export const withUsers = async (output, use) => {
  const browser = await launchBrowser();
  // The tabs of one context share the browser's six connections to a server.
  const context = await browser.newContext();
  context.setDefaultTimeout(WAIT_MS);
  const signIn = async (url, name) => {
    const page = await context.newPage();
    const killDuring = await killsDuringCalls(page);
    await page.goto(url);
    await page.getByLabel('Your name').fill(name);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByText('Account opened').waitFor();
    return {
      page,
      killDuring,
      sees: (text) => page.getByText(text).first().waitFor(),
      has: (balance) => page.locator('#balance').getByText(balance, { exact: true }).waitFor(),
      texts: () => page.locator('td:nth-child(2)').allTextContents(),
      typed: () =>
        Promise.all(['Receiver', 'Transfer in euros'].map((label) => page.getByLabel(label).inputValue())),
      topUp: async (euros, click?) => {
        await page.getByLabel('Top-up in euros').fill(euros);
        await page.getByRole('button', { name: 'Top up' }).click(click);
      },
      transfer: async (to, euros, click?) => {
        await page.getByLabel('Receiver').fill(to);
        await page.getByLabel('Transfer in euros').fill(euros);
        await page.getByRole('button', { name: 'Transfer' }).click(click);
      },
    };
  };
  try {
    await use(signIn);
  } catch (error) {
    const said = await Promise.all(context.pages().map((page) => page.locator('body').innerText()));
    throw new Error(`${error.message}\nThe pages say: ${said.join('\n--\n')}\n${output()}`, { cause: error });
  } finally {
    await browser.close();
  }
};
