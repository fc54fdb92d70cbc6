/** Runs `npm run docs`, which builds the manual's site and serves its files, and reads the site in a browser. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { launchBrowser } from './support/browser.ts';
import { needs } from './support/needs.ts';
import { freePort } from './support/ports.ts';

jest.setTimeout(120_000);

const root = fileURLToPath(new URL('../', import.meta.url));
const site = join(root, 'site', 'dist');
const filesIn = (folder, extension) =>
  readdirSync(folder, { recursive: true }).filter((path) => extname(path) === extension);

const fileOf = (pathname) => {
  const file = join(site, decodeURIComponent(pathname).replace(/\/$/, '/index.html'));
  return existsSync(file) && statSync(file).isFile() ? file : undefined;
};

let server;
let closed;
let front;

beforeAll(async () => {
  const port = await freePort();
  front = `http://127.0.0.1:${port}/`;
  server = spawn('npm', ['run', 'docs', '--', '--port', `${port}`], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  closed = once(server, 'close');
  let errors = '';
  server.stderr.on('data', (text) => (errors += text));
  await new Promise((resolve, reject) => {
    server.stdout.on('data', (text) => `${text}`.includes('http://127.0.0.1:') && resolve());
    void closed.then(() => reject(new Error(errors)));
  });
  // VitePress ends with 0 even if a page could not be rendered.
  if (errors.includes('Error')) throw new Error(errors);
}, 600_000);

afterAll(async () => {
  server.kill('SIGTERM');
  await closed;
});

/** Fails if the page logs an error, misses a file, or asks another host for anything. */
const browse = async (use, viewport = { width: 1280, height: 800 }) => {
  const browser = await launchBrowser();
  try {
    const page = await browser.newPage({ viewport });
    const faults = [];
    page.on('pageerror', ({ message }) => faults.push(message));
    page.on('console', (message) => message.type() === 'error' && faults.push(message.text()));
    page.on('request', (request) => request.url().startsWith(front) || faults.push(request.url()));
    await page.goto(front);
    // Until Vue has mounted, the buttons do nothing.
    await page.waitForFunction("'__vue_app__' in document.querySelector('#app')");
    await use(page);
    expect(faults).toEqual([]);
  } finally {
    await browser.close();
  }
};

needs('chromium')('a search finds an error code in the reference, and leads there', () =>
  browse(async (page) => {
    expect(await page.locator('h1').innerText()).toContain('Gaios');
    await page.getByRole('button', { name: 'Search' }).click();
    await page.locator('#localsearch-input').fill('FOREIGN_SESSION');
    // The excerpts come after the results. They move the results, and have links of their own that cannot be clicked.
    await page.locator('.VPLocalSearchBox .excerpt').first().waitFor();
    await page.locator('.VPLocalSearchBox a.result[href*="reference/errors"]').first().click();
    await page.locator('main', { hasText: 'FOREIGN_SESSION' }).waitFor();
    expect(page.url()).toContain(`/docs/reference/errors.html`);
  }),
);

needs('chromium')('no example of the front page is cut off on a laptop', () =>
  browse(
    async (page) => {
      const hidden = await page
        .locator('main [class*="language-"] pre')
        .evaluateAll((all) => all.map((each) => each.scrollWidth - each.clientWidth));
      expect(new Set(hidden)).toEqual(new Set([0]));
    },
    { width: 1366, height: 768 },
  ),
);

needs('chromium')('every diagram is drawn, and no page with one is wider than a phone', () =>
  browse(
    async (page) => {
      const drawn = filesIn(site, '.md').filter((path) =>
        readFileSync(join(site, path), 'utf8').includes('```mermaid'),
      );
      expect(drawn).toContain('ARCHITECTURE.md');
      for (const path of drawn) {
        await page.goto(front + (path === 'README.md' ? '' : path.replace(/md$/, 'html')));
        await page.locator('.diagram svg').first().waitFor();
        await page.locator('pre.diagram').first().waitFor({ state: 'detached' });
        expect([path, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([path, 375]);
      }
    },
    { width: 375, height: 700 },
  ),
);

needs('chromium')(
  'no link is dead, no page loads from another host, and the sidebar has every page of docs/',
  () =>
    browse(async (page) => {
      const pages = new Map();
      for (const path of filesIn(site, '.html')) {
        const parse = (html) => {
          const parsed = new DOMParser().parseFromString(html, 'text/html');
          const all = (selector, name) =>
            [...parsed.querySelectorAll(selector)].map((each) => each.getAttribute(name));
          const loads = [...all('[src]', 'src'), ...all('link[href]', 'href')].filter(
            (url) => !url.startsWith('data:'),
          );
          return {
            ids: all('[id]', 'id'),
            links: all('a[href]', 'href'),
            loads,
            sidebar: all('.VPSidebar a', 'href'),
          };
        };
        pages.set(join(site, path), {
          path,
          ...(await page.evaluate(parse, readFileSync(join(site, path), 'utf8'))),
        });
      }
      const isDead = (link, from) => {
        const url = new URL(link, front + from);
        const file = url.href.startsWith(front) ? fileOf(url.pathname) : undefined;
        return (
          file === undefined ||
          (url.hash !== '' && !pages.get(file).ids.includes(decodeURI(url.hash.slice(1))))
        );
      };
      const dead = [...pages.values()].flatMap(({ path, links, loads }) =>
        [...links.filter((link) => !/^https?:/.test(link)), ...loads]
          .filter((link) => isDead(link, path))
          .map((link) => `${path}: ${link}`),
      );
      expect(dead).toEqual([]);

      const manual = filesIn(`${root}docs`, '.md').filter((path) => path !== 'README.md');
      expect(pages.get(join(site, 'index.html')).sidebar).toEqual(
        expect.arrayContaining(manual.map((path) => `/docs/${path.replace(/md$/, 'html')}`)),
      );
    }),
);

test('llms.txt leads to the Markdown of every page', async () => {
  const get = async (path) => (await fetch(front + path)).text();
  const links = [...(await get('llms.txt')).matchAll(/\]\((.+?)\)/g)].map(([, link]) => link);
  expect(links.length).toBeGreaterThanOrEqual(filesIn(`${root}docs`, '.md').length);
  for (const link of links) expect(await get(link)).toBe(readFileSync(root + link, 'utf8'));
});
