/** Reads docs/README.md, the manual's table of contents. The sidebar and `llms.txt` are made from it. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../../', import.meta.url));

/** Each `##` heading is a section, and each `- [title](path): summary` below it is a page. Paths start at the root. */
export const sections = readFileSync(`${root}docs/README.md`, 'utf8')
  .split(/^## /m)
  .slice(1)
  .map((section) => ({
    title: section.slice(0, section.indexOf('\n')),
    pages: [...section.matchAll(/^- \[(.+?)\]\((.+?)\):?(.*(?:\n {2}.*)*)/gm)].map(
      ([, title, path, summary]) => ({
        title: title.replaceAll('`', ''),
        path: posix.join('docs', path),
        summary: summary.replaceAll(/\s+/g, ' ').trim(),
      }),
    ),
  }))
  .filter(({ pages }) => pages.length > 0);
