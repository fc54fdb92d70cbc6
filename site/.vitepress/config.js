/** The site shows the repository's Markdown files where they are, so their links to each other work unchanged. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineConfig } from 'vitepress';
import { root, sections } from './contents.js';
import { asInRepository, FRONT, linkedFiles, slugify } from './markdown.js';
import { writeRedirects } from './redirects.js';

const { description } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));

/** In the format of llmstxt.org. Its links lead to the Markdown of the pages. */
const llmsText = () =>
  [
    `# Gaios\n\n> ${description}\n\nStart with the [README](README.md).\n`,
    ...sections.map(({ title, pages }) => {
      const lines = pages.map(
        (page) => `- [${page.title}](${page.path})${page.summary && `: ${page.summary}`}\n`,
      );
      return `## ${title}\n\n${lines.join('')}`;
    }),
  ].join('\n');

/** The pages lie outside this folder, and would not find Vue. The bundle that renders them is written to this folder. */
const vueOfThisFolder = {
  name: 'vue-of-this-folder',
  enforce: 'pre',
  resolveId: (id, _importer, { ssr }) => (ssr && /^vue(\/|$)/.test(id) ? { id, external: true } : undefined),
};

/** A search shows the guides first, and the past and the internals last. The browser gets this function as text. */
const boostDocument = (id) =>
  /CHANGELOG|internals|versions/.test(id) ? 0.3 : id.includes('reference') ? 0.6 : 1;

export default defineConfig({
  title: 'Gaios',
  description,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  srcDir: root,
  srcExclude: ['site/**', '**/data/**'],
  rewrites: FRONT,
  outDir: 'dist',
  cacheDir: 'node_modules/.cache',
  // test/site.long.test.ts follows every link, also those to files, which VitePress does not know.
  ignoreDeadLinks: [/\.txt$/],
  markdown: { anchor: { slugify }, attrs: { disable: true }, config: asInRepository },
  themeConfig: {
    nav: [
      { text: 'Get started', link: '/docs/engine' },
      { text: 'Contents', link: '/docs/README' },
      { text: 'Recover', link: '/docs/recovery' },
      { text: 'Reference', link: '/docs/README#reference' },
    ],
    sidebar: sections.map(({ title, pages }, index) => ({
      text: title,
      collapsed: index > 1,
      items: pages.map((page) => ({ text: page.title, link: `/${FRONT[page.path] ?? page.path}` })),
    })),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: { detailedView: true, miniSearch: { searchOptions: { boostDocument } } },
    },
  },
  vite: {
    plugins: [vueOfThisFolder],
    build: { chunkSizeWarningLimit: 4096 },
  },
  buildEnd: ({ outDir, pages }) => {
    for (const page of pages) cpSync(join(root, page), join(outDir, page));
    for (const file of linkedFiles) cpSync(join(root, file), join(outDir, `${file}.txt`));
    writeFileSync(join(outDir, 'llms.txt'), llmsText());
    writeRedirects(outDir);
  },
});
