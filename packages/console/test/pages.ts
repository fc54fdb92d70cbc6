/** Opens the console in Chromium, and notes everything that a page must never do. */

import { afterAll, afterEach, expect } from '@jest/globals';
import type { Browser, Locator, Page } from 'playwright-core';
import { launchBrowser } from '../../../test/support/browser.ts';
import { closeAll, closesLater } from '@gaios/test-harness/alone';

export const TEST_MS = 180_000;
const WAIT_MS = 60_000;

let browser: Promise<Browser> | undefined;
const offences: string[] = [];

afterEach(async () => {
  await closeAll();
  // oxlint-disable-next-line jest/no-standalone-expect -- it holds for every test
  expect(offences.splice(0)).toEqual([]);
}, TEST_MS);

afterAll(async () => (await browser)?.close(), TEST_MS);

/** An error of the script, a breach of the policy, and a request that is no `GET` to the node fail the test. */
export const openConsole = async (address: string | undefined, width = 1280, path = ''): Promise<Page> => {
  const page = await (await (browser ??= launchBrowser())).newPage({ viewport: { width, height: 900 } });
  closesLater(() => page.close());
  page.setDefaultTimeout(WAIT_MS);
  page.on('pageerror', (error) => offences.push(String(error)));
  page.on('request', (request) => {
    if (request.method() !== 'GET' || !request.url().startsWith(`http://${address}/`))
      offences.push(`${request.method()} ${request.url()}`);
  });
  await page.exposeFunction('noteOffence', (offence: string) => offences.push(offence));
  await page.addInitScript(
    `addEventListener('securitypolicyviolation', (event) => noteOffence(event.violatedDirective))`,
  );
  await page.goto(`http://${address}/${path}`);
  return page;
};

export const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });

/** Waits until the element has the text. If it never has, the error says what it had. */
export const expectText = async (element: Locator, text: string | RegExp): Promise<void> => {
  try {
    await element.filter({ hasText: text }).first().waitFor();
  } catch (cause) {
    throw new Error(`${String(text)} is not in: ${(await element.allInnerTexts()).join('\n')}`, { cause });
  }
};
