/** Nodes of earlier versions print the names of pages that have since become parts of other pages. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** From a former page of docs/ to its place now. */
export const REDIRECTS = {
  checkpoints: 'capacity#checkpoints',
  console: 'operating#the-console',
  embedding: 'server#a-node-in-your-own-program',
  installing: 'server#installing',
  monitoring: 'operating#metrics',
  overload: 'capacity#overload',
  'point-in-time': 'backups#going-back-to-a-point-in-time',
  scaling: 'membership#more-nodes-than-replicas',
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
    writeFileSync(join(outDir, 'docs', `${former}.html`), pageFor(place));
};
