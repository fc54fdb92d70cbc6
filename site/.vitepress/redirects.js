/** Nodes of earlier versions print the names of pages that have since moved, or become parts of other pages. */
import { writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';

const TYPED =
  `changing-machines data determinism drizzle effects events failures getting-started keys live-views
  machines messages recipes sqlite testing timers without-releases`.split(/\s+/);

/** From a former page of docs/ to its place now. */
export const REDIRECTS = {
  ...Object.fromEntries(TYPED.map((page) => [page, `typed/${page}`])),
  callers: 'clients#callers',
  checkpoints: 'capacity#checkpoints',
  console: 'operating#the-console',
  embedding: 'server#a-node-in-your-own-program',
  'getting-rows-back': 'typed/data#getting-rows-back',
  http: 'clients#http',
  'import-export': 'typed/data#import',
  installing: 'server#installing',
  'looking-at-data': 'typed/data#looking-at-data',
  monitoring: 'operating#metrics',
  overload: 'capacity#overload',
  'point-in-time': 'backups#going-back-to-a-point-in-time',
  postgres: 'typed/data#from-postgres',
  reference: 'README#reference',
  'reference/hangs': 'typed/failures#other-code-that-hangs',
  'reference/imports': 'README#imports',
  'reference/json': 'clients#values-in-json',
  'reference/machines': 'typed/machines-reference',
  'reference/recipes': 'typed/recipes-reference',
  scaling: 'membership#more-nodes-than-replicas',
  terminal: 'typed/data#calling-from-a-terminal',
  'web-application': '../examples/web/README',
  'web-backend': 'typed/getting-started#installation',
  zones: 'membership#zones-and-regions',
};

/** Most sections have kept their headings, so an anchor in the old address wins. */
const pageFor = (place) => {
  const [page, anchor] = place.split('#');
  const hash = anchor === undefined ? '' : `#${anchor}`;
  return `<!doctype html>
<meta charset="utf-8" />
<title>This page has moved</title>
<script>location.replace('${page}.html' + (location.hash || '${hash}'));</script>
<a href="${page}.html${hash}">This page has moved.</a>
`;
};

export const writeRedirects = (outDir) => {
  for (const [former, place] of Object.entries(REDIRECTS))
    writeFileSync(
      join(outDir, 'docs', `${former}.html`),
      pageFor(posix.relative(posix.dirname(former), place)),
    );
};
