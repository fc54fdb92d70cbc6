/**
 * Rewrites docs/reference.md and docs/reference/ from the tables and the doc comments of the packages. With `--check` it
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
import { page, table } from './reference/markdown.mjs';
import { eventsPage, metricsPage } from './reference/monitoring.mjs';
import { optionsPage, tuningPage } from './reference/options.mjs';
import { root } from './workspace.mjs';

const { values } = parseArgs({ options: { check: { type: 'boolean' } } });

const complain = (problem) => {
  console.error(problem);
  process.exitCode = 1;
};

const declarations = new Declarations();

/** A page that is not generated, and that the index only lists. */
const written = (name, about) => [name, about, readFileSync(join(root, `docs/reference/${name}.md`), 'utf8')];

/** The name of each file, what the index says about it, and its text. */
const pages = [
  ...apiPages(declarations, complain),
  ['errors', 'what each code means, and what to do', errorsPage(complain)],
  ['options', 'what `Node.run` takes', optionsPage(declarations)],
  ['tuning', 'the few numbers that you may need to change', tuningPage(optionRows)],
  ['metrics', 'what Prometheus gets', metricsPage(metricRows)],
  ['events', 'what `node.on` reports', eventsPage(declarations)],
  written('slots', 'the commands, limits and failures of moves'),
  written(
    'limits',
    'clients, request ids, the levels of a full disk, sessions, readers, backups, queues, checkpoints and comparisons',
  ),
  written('admin', 'requests, and the proof for changes'),
  written('commands', 'inputs, outputs and exit codes'),
  written('self-managing', 'lookups, certificates, when a cluster bootstraps, and when a new node is ready'),
  written('hangs', 'what a node does if your code never returns'),
  written('imports', 'the entries of the package'),
  written('json', 'maps, dates, bytes and bigints'),
];

const index = page(
  'Reference',
  table(
    ['page', 'about'],
    pages.map(([name, about, text]) => [`[${/^# (.*)/.exec(text)[1]}](reference/${name}.md)`, about]),
  ),
);

const wanted = new Map([
  ['docs/reference.md', index],
  ...pages.map(([name, , text]) => [`docs/reference/${name}.md`, text]),
]);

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
