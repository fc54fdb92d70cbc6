/**
 * Rewrites docs/reference.md and docs/reference/ from the tables and the doc comments of the packages. With `--check` it
 * writes nothing, and fails if a page is out of date. Either way, it fails if an error code is not explained, or an
 * export has no place on a page. Needs a build.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { errorCodes, metricRows, optionRows } from '../packages/node/dist/index.js';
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
  ['errors', 'what each code means, and what to do', errorsPage(declarations, errorCodes, complain)],
  ['options', 'what `Node.run` takes', optionsPage(declarations)],
  [
    'tuning',
    'the few numbers that you may need to change, and the rest',
    tuningPage(declarations, optionRows),
  ],
  ['metrics', 'what Prometheus gets', metricsPage(metricRows)],
  ['events', 'what `node.on` reports', eventsPage(declarations)],
  written('reading-metrics', 'sums and maxima over nodes'),
  written('limits', 'clients, sessions, readers and recipes'),
  written('admin', 'requests, and the proof for changes'),
  written('commands', 'inputs, outputs and exit codes'),
  written('server', 'the module, the build, logs, signals and `gaios dev`'),
  written('chart', 'less common setups, and what is tested'),
  written('self-managing', 'addresses, bootstrap, where votes go, and limits'),
  written('members', 'changes that fail, forwarding, and where leaders go'),
  written('readiness', 'the thresholds, and when a node stays ready'),
  written('backups', 'checks, retention, the log archive, keys and S3'),
  written('damage', 'each file of a data folder, and what a node cannot notice'),
  written('checkpoints', 'methods, holds, failures and folders that were set aside'),
  written('capacity', 'what a checkpoint, a backup or a migration costs, by the size of the state'),
  written('calls', 'the order of calls, fail-over, idempotency keys, and what reads assume'),
  written('releases', 'warnings of the build, the memory of a migration, and voters that are down'),
  written('handlers', 'skips, late work, and faults of Node.js'),
  written('sql', 'steps from a helper, date functions, and mistakes that Gaios cannot detect'),
  written('forks', 'what is compared, hashes and audits'),
  written('security', 'host names, and requests without a token'),
  written('hangs', 'every place where your code runs'),
  written('imports', 'the entries of the package'),
  written('json', 'maps, dates and bigints'),
  written('phxpaxos', 'their equivalents in Gaios'),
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
