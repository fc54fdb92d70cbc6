/** Nodes of earlier versions print the names of pages that have since become parts of other pages. */
import { writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';

/** From a former page of docs/ to its place now. */
export const REDIRECTS = {
  callers: 'clients#callers',
  checkpoints: 'capacity#checkpoints',
  console: 'operating#the-console',
  embedding: 'server#a-node-in-your-own-program',
  'getting-rows-back': 'data#getting-rows-back',
  http: 'clients#http',
  'import-export': 'data#import',
  installing: 'server#installing',
  'looking-at-data': 'data#looking-at-data',
  monitoring: 'operating#metrics',
  overload: 'capacity#overload',
  'point-in-time': 'backups#going-back-to-a-point-in-time',
  postgres: 'data#from-postgres',
  reference: 'README#reference',
  'reference/hangs': 'failures#other-code-that-hangs',
  'reference/imports': 'README#imports',
  'reference/json': 'clients#values-in-json',
  scaling: 'membership#more-nodes-than-replicas',
  terminal: 'data#calling-from-a-terminal',
  'web-application': '../examples/web/README',
  'web-backend': 'getting-started#installation',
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
