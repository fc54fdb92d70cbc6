/**
 * Rewrites the reference pages from the tables and the doc comments of the packages. With `--check` it
 * writes nothing, and fails if a page is out of date. Either way, it fails if an error code is not explained, or an
 * export has no place on a page. Needs a build.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { metricRows, optionRows } from '../packages/node/dist/index.js';
import { apiPages } from './reference/api.mjs';
import { Declarations } from './reference/declarations.mjs';
import { errorsPage } from './reference/errors.mjs';
import { eventsPage, metricsPage } from './reference/monitoring.mjs';
import { optionsPage, tuningPage } from './reference/options.mjs';
import { root } from './workspace.mjs';

const { values } = parseArgs({ options: { check: { type: 'boolean' } } });

const complain = (problem) => {
  console.error(problem);
  process.exitCode = 1;
};

const declarations = new Declarations();

/** The pages that are not generated. Any other file in docs/reference/ is deleted. */
const WRITTEN = [
  'slots',
  'limits',
  'admin',
  'commands',
  'self-managing',
  'state-machines',
  'requests',
  'installing',
  'operations',
  'forks',
];

/** The path of each page in docs/, and its text. */
const pages = [
  ...apiPages(declarations, complain),
  ['reference/errors', errorsPage(complain)],
  ['reference/options', optionsPage(declarations)],
  ['reference/tuning', tuningPage(optionRows)],
  ['reference/metrics', metricsPage(metricRows)],
  ['reference/events', eventsPage(declarations)],
  ...WRITTEN.map((name) => [
    `reference/${name}`,
    readFileSync(join(root, `docs/reference/${name}.md`), 'utf8'),
  ]),
];

const wanted = new Map(pages.map(([name, text]) => [`docs/${name}.md`, text]));

const folder = join(root, 'docs/reference');
const present = existsSync(folder) ? readdirSync(folder).map((name) => `docs/reference/${name}`) : [];
const read = (path) => (existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : undefined);
const outdated = [...new Set([...wanted.keys(), ...present])].filter(
  (path) => read(path) !== wanted.get(path),
);

if (values.check) {
  for (const path of outdated) complain(`${path} is out of date: run pnpm reference`);
} else if (!process.exitCode) {
  mkdirSync(folder, { recursive: true });
  for (const path of outdated) {
    if (wanted.has(path)) writeFileSync(join(root, path), wanted.get(path));
    else rmSync(join(root, path));
  }
}
