/** Links between the documents lead somewhere, and so do the pages that comments and messages name. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { REDIRECTS } from '../site/.vitepress/redirects.js';

const root = fileURLToPath(new URL('..', import.meta.url));
const NOT_OURS = new Set(['.git', 'node_modules', 'dist', 'data', 'coverage']);

const filesIn = (folder: string): string[] =>
  readdirSync(root + folder, { withFileTypes: true })
    .filter(({ name }) => !NOT_OURS.has(name))
    .flatMap((entry) => (entry.isDirectory() ? filesIn(`${folder}${entry.name}/`) : [folder + entry.name]));

const files = filesIn('');
const read = (path: string): string => readFileSync(root + path, 'utf8');
const proseOf = (markdown: string): string => markdown.replaceAll(/^ *```[^]*?^ *```/gm, '');

/** As GitHub makes them from headings. */
const anchorsOf = (markdown: string): string[] =>
  [...proseOf(markdown).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );

/** The links of a page that lead into the repository. */
const linksOf = (page: string, markdown: string) =>
  [...proseOf(markdown).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, link = '']) => link)
    .filter((link) => !/^[a-z]+:/.test(link))
    .map((link) => {
      const [path = '', anchor] = link.split('#');
      return { link, anchor, target: path === '' ? page : posix.join(posix.dirname(page), path) };
    });

const brokenLinks = (page: string, markdown: string): string[] =>
  linksOf(page, markdown)
    .filter(
      ({ target, anchor }) =>
        !existsSync(root + target) || (anchor !== undefined && !anchorsOf(read(target)).includes(anchor)),
    )
    .map(({ link }) => link);

test('a missing page and a missing heading are found', () => {
  const markdown = '[a](recovery.md#a-disk-is-lost) [b](recovery.md#lost) [c](none.md) [d](../LICENSE)';
  expect(brokenLinks('docs/master.md', markdown)).toEqual(['recovery.md#lost', 'none.md']);
});

test.each(files.filter((path) => path.endsWith('.md')))('the links of %s lead somewhere', (page) => {
  expect(brokenLinks(page, read(page))).toEqual([]);
});

test('the site redirects only from pages that are gone, and to places that exist', () => {
  expect(Object.keys(REDIRECTS).filter((page) => files.includes(`docs/${page}.md`))).toEqual([]);
  const links = Object.values(REDIRECTS).map((place) => `[moved](${place.replace(/#|$/, '.md$&')})`);
  expect(brokenLinks('docs/README.md', links.join())).toEqual([]);
});

test("the templates' READMEs link to the installed manual", () => {
  const readmes = files.filter((path) => path.endsWith('/README.md.template'));
  const text = readmes.map(read).join('\n');
  expect(text).toContain('](node_modules/gaios/docs/');
  expect(brokenLinks('README.md', text.replaceAll('](node_modules/gaios/', ']('))).toEqual([]);
});

test('no link of the installed package leads out of it', () => {
  // npm always adds the first two. `gaios init` packs the list again, and expands no patterns.
  const packed = ['README.md', 'LICENSE', ...JSON.parse(read('package.json')).files];
  expect(packed.filter((path) => path !== 'dist' && !existsSync(root + path))).toEqual([]);
  const isPacked = (path) => packed.some((each) => `${path}/`.startsWith(`${each}/`));
  const leaving = files
    .filter((page) => page.endsWith('.md') && isPacked(page))
    .flatMap((page) =>
      linksOf(page, read(page))
        .filter(({ target }) => !isPacked(target))
        .map(({ target }) => `${page} links to ${target}, which "files" in package.json lacks`),
    );
  expect(leaving).toEqual([]);
});

test('the table of contents has every page of the manual once, in the form that the sidebar is made from', () => {
  const lines = read('docs/README.md')
    .replace(/^[^]*?^## /m, '## ')
    .replace(/^## Imports$[^]*/m, '')
    .split('\n');
  const entries = lines.filter((line) => line !== '' && !line.startsWith('## '));
  const listed = entries.map((line) => posix.join('docs', /^- \[.+?\]\((\S+\.md)\): \S/.exec(line)![1]));
  const pages = files.filter((path) => /^docs\/[^.]+\.md$/.test(path) && path !== 'docs/README.md');
  const counts = pages.map((page) => [page, listed.filter((path) => path === page).length]);
  expect(counts).toEqual(pages.map((page) => [page, 1]));
});

const PAGE = String.raw`(docs/[\w/-]+\.md|(?:packages/(?:typed/)?[\w-]+|verify|deploy/helm/gaios)/README\.md|ARCHITECTURE\.md|CHANGELOG\.md|CONTRIBUTING\.md)`;
const REFERENCE = new RegExp(String.raw`(?:"([^"\n]+)" in )?\b${PAGE}(?:, "([^"]+)"|#([\w-]+))?`, 'g');

/** A comment or a message names a heading before or after its page, and may wrap anywhere. */
const brokenReferences = (source: string): string[] => {
  const text = source
    .replaceAll(/['`] \+\n\s*['`]/g, '')
    .replaceAll(/\n\s*(?:(?:\*|\/\/|#) )?/g, ' ')
    .replaceAll('\\"', '"');
  return [...text.matchAll(REFERENCE)]
    .filter(([, before, page = '', after, anchor]) => {
      if (!files.includes(page)) return true;
      const heading = before ?? after ?? anchor;
      return heading !== undefined && !anchorsOf(read(page)).includes(anchorsOf(`# ${heading}`)[0] ?? '');
    })
    .map(([reference]) => reference);
};

test.each([
  'see "A disk is\n    HEADING" in PAGE',
  '(PAGE,\n * "A disk is HEADING")',
  'PAGE#a-disk-is-HEADING',
])('a missing heading is found in %j', (form) => {
  const naming = (word: string) => form.replace('PAGE', 'docs/recovery.md').replace('HEADING', word);
  expect(brokenReferences(naming('lost'))).toEqual([]);
  expect(brokenReferences(naming('gone'))).toHaveLength(1);
});

test('the pages that sources, alerts, charts and templates name exist, with their headings', () => {
  const wrong = files
    .filter((path) => /\.(tsx?|mjs|proto|ya?ml|tpl|service|template)$|Dockerfile$/.test(path))
    .flatMap((path) => brokenReferences(read(path)).map((reference) => `${path}: ${reference}`));
  expect(wrong).toEqual([]);
});
