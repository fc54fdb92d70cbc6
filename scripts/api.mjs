/**
 * Rewrites `api/`, the report of everything that the published packages export: one file for each public entry. With `--check`
 * it writes nothing, and fails if a file is out of date. It always fails if a user could not name a type. Needs a build.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { apiReports } from './api-report.mjs';
import { unnameableTypes } from './unnameable.mjs';
import { declarationFiles, root } from './workspace.mjs';

const { values } = parseArgs({ options: { check: { type: 'boolean' } } });
const folder = join(root, 'api');

/** `@gaios/testkit/sim` is reported in `@gaios.testkit.sim.txt`. */
const fileOf = (entry) => `${entry.replaceAll('/', '.')}.txt`;
const files = declarationFiles();
// An `internal` entry promises nothing. What users get of it through another entry is in that entry's report.
const entries = new Map([...files].filter(([entry]) => !entry.endsWith('/internal')));
const wanted = new Map([...apiReports(entries)].map(([entry, report]) => [fileOf(entry), report]));

const present = existsSync(folder) ? readdirSync(folder).filter((file) => file.endsWith('.txt')) : [];
const read = (file) => (present.includes(file) ? readFileSync(join(folder, file), 'utf8') : undefined);
const outdated = [...new Set([...wanted.keys(), ...present])].filter(
  (file) => read(file) !== wanted.get(file),
);

if (!values.check) {
  mkdirSync(folder, { recursive: true });
  for (const file of outdated) {
    if (wanted.has(file)) writeFileSync(join(folder, file), wanted.get(file));
    else rmSync(join(folder, file));
  }
} else if (outdated.length > 0) {
  for (const file of outdated) console.error(`api/${file} is out of date`);
  console.error(
    'Run `pnpm api` and review the diff: a program that follows the last manual must keep working.',
  );
  process.exitCode = 1;
}

// The testkit and the recipes' machines also show their insides, which no program passes on.
const OF_PROGRAMS = [
  'gaios',
  '@gaios/client',
  '@gaios/client/react',
  '@gaios/recipes/client',
  '@gaios/sm-sqlite',
  '@gaios/sm-sqlite/drizzle',
];
for (const path of unnameableTypes(OF_PROGRAMS.map((entry) => files.get(entry)))) {
  console.error(`${path}: a public signature names this type, so export it`);
  process.exitCode = 1;
}
