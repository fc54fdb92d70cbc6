/** Follows docs/typed/data.md, "From Postgres", with a real PostgreSQL. In place of an installation, the project links to this workspace. */

import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  chmodSync,
  chownSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import Database from 'better-sqlite3';
import { closeAll, closesLater } from '@gaios/test-harness/alone';
import { needs, postgresFolder } from '../support/needs.ts';
import { MACHINE, SCHEMA, STEPS, TABLE } from './postgres-steps.ts';
import { codeBlocks, freePorts, Project, root } from './project.ts';

const NOBODY = 65_534;
const ROWS = `INSERT INTO customers VALUES
    (1, 'zoë@example.com', E'a, "b"\\nc', true, 19.99, '{"x,y",z}', '2030-01-31 13:00:00.123456+01'),
    (2, 'bob@example.com', '', false, 0.01, '{}', now());
  INSERT INTO customers SELECT id, id, NULL, true, 1, NULL, now() FROM generate_series(3, 1502) AS id;`;

afterAll(() => Project.killAll().then(closeAll));

const newFolder = (): string => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'gaios-postgres-')));
  closesLater(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
};

/** It listens only on a socket in its folder. Returns the environment of its clients. */
const startPostgres = (): NodeJS.ProcessEnv => {
  const cwd = newFolder();
  const env = {
    PATH: postgresFolder() + delimiter + process.env['PATH'],
    PGHOST: cwd,
    PGPORT: '5432',
    PGUSER: 'postgres',
  };
  // PostgreSQL refuses to run as root.
  const owner = process.getuid!() === 0 && { uid: NOBODY, gid: NOBODY };
  if (owner) chownSync(cwd, NOBODY, NOBODY);
  const run = (line: string): void => void execFileSync('sh', ['-c', line], { cwd, env, ...owner });
  run(`initdb -N -A trust -U postgres -E UTF8 data && pg_ctl -D data -l log -o "-F -h '' -k ${cwd}" start`);
  closesLater(() => run('pg_ctl -D data -m immediate stop'));
  return { ...env, PGHOSTADDR: undefined, PGSERVICE: undefined };
};

const link = async (project: Project): Promise<void> => {
  const modules = join(project.folder, 'node_modules');
  for (const name of ['gaios', '.bin']) mkdirSync(join(modules, name), { recursive: true });
  cpSync(join(root, 'package.json'), join(modules, 'gaios/package.json'));
  await project.run(
    `node -e "import('${root}scripts/assemble.mjs').then((it) => it.assemble('${modules}/gaios/dist'))"`,
  );
  chmodSync(join(modules, 'gaios/dist/bin.js'), 0o755);
  const links = {
    'gaios/node_modules': `${root}node_modules`,
    '@types': `${root}node_modules/@types`,
    'drizzle-orm': `${root}node_modules/drizzle-orm`,
    'drizzle-kit': `${root}node_modules/drizzle-kit`,
    hono: `${root}node_modules/hono`,
    '@hono': `${root}node_modules/@hono`,
    zod: `${root}packages/node/node_modules/zod`,
    '.bin/gaios': '../gaios/dist/bin.js',
    '.bin/drizzle-kit': '../drizzle-kit/bin.cjs',
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(modules, name));
};

needs('postgres', 'openssl')(
  'a dump becomes one node, and then three',
  async () => {
    const movePorts = await freePorts();
    const copy = codeBlocks('docs/typed/data.md', 'sh').find((block) => block.includes('pg_restore'))!;
    const { init, generate, script, single, load, restart, learners, add, call } = Object.fromEntries(
      Object.entries(STEPS).map(([name, step]) => [
        name,
        movePorts(step).replaceAll('npx gaios', 'node_modules/.bin/gaios'),
      ]),
    );

    const parent = new Project(newFolder(), startPostgres());
    parent.write('shop.sql', SCHEMA + ROWS);
    await parent.run('psql postgres -v ON_ERROR_STOP=1 -f shop.sql && pg_dump -Fc -f shop.dump postgres');
    await parent.run(copy);

    await parent.run(
      init
        .replace(/npx --yes \S+/, `node ${root}packages/cli/dist/main.js`)
        .replace('--install', '--gaios linked'),
    );
    const project = parent.within('shop');
    await link(project);
    appendFileSync(join(project.folder, 'src/schema.ts'), TABLE);
    project.write('src/machines.ts', MACHINE);
    project.write('src/server.ts', movePorts(readFileSync(join(project.folder, 'src/server.ts'), 'utf8')));
    await project.run(generate);
    await project.run(`node ${root}node_modules/typescript/bin/tsc`);

    project.write('node.sh', script);
    const first = project.start(single);
    await first.prints(/node runs/);
    expect(await project.run(load)).toMatch(/Imported 1,502 rows.*1502 +152000/s);

    await first.kill();
    const grown = project.start(restart);
    await grown.prints(/node runs/);
    await Promise.all(
      learners
        .trim()
        .split('\n')
        .map((line) => project.start(line).prints(/node runs/)),
    );
    const variables = (load + add).match(/^export .*\n/gm)!.join('');
    await project.run(variables + add);
    await grown.kill();
    expect(JSON.parse(await project.run(`${variables}${call.trim()} --timeout 60`))).toEqual({
      id: 1,
      email: 'zoë@example.com',
      note: 'a, "b"\nc',
      isActive: true,
      cents: 1999,
      tags: ['x,y', 'z'],
      createdAt: { $date: '2030-01-31T12:00:00.123Z' },
    });

    await project.start(restart).prints(/node runs/);
    await project.run(`${variables}node_modules/.bin/gaios ready --wait 60
      node_modules/.bin/gaios export Shop --to shop.sqlite`);
    const exported = new Database(join(project.folder, 'shop.sqlite'));
    closesLater(() => void exported.close());
    expect(exported.prepare('SELECT count(*), count(note), count(tags) FROM customers').raw().get()).toEqual([
      1502, 2, 2,
    ]);
  },
  300_000,
);
