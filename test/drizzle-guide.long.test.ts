/** The files of docs/typed/drizzle.md run, with the migrations that drizzle-kit itself writes. */

import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { buildRelease } from '../packages/typed/releases/src/build.ts';
import { unpackRelease } from '../packages/typed/releases/src/pack.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { codeBlocks, root } from './install/project.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-drizzle-guide-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
const install = (name: string, from = '.') =>
  symlinkSync(join(root, from, 'node_modules', name), join(folder, 'node_modules', name));
const generate = (schema: string) => {
  write('schema.ts', schema);
  execFileSync(process.execPath, [join(root, 'node_modules/drizzle-kit/bin.cjs'), 'generate'], {
    cwd: folder,
  });
};

/** Drizzle turns the keys on again after the first table that it rebuilds, so two parents are rebuilt. */
const CHILDREN = `
  export const replies = sqliteTable('replies', {
    id: integer().primaryKey(), text: text(), note: integer().references(() => notes.id, { onDelete: 'cascade' }) });
  export const votes = sqliteTable('votes', { reply: integer().references(() => replies.id, { onDelete: 'cascade' }) });`;
const MEMBERS = `
  prepared = this.db.prepare(() => this.db.select().from(schema.votes));
  votes = this.view(() => this.prepared.all());
  clear = this.command(() => this.db.delete(schema.notes).run());
  vote = this.command(() => this.db.transaction((tx) => {
    tx.insert(schema.replies).values({ text: 'yes', note: 1 }).run();
    tx.insert(schema.votes).values({ reply: 1 }).run();
  }));
}
export { Tags } from './tags.ts';`;

test('the guide runs, and a generated rebuild keeps the rows of child tables', async () => {
  const [config, schema, notes, ...members] = codeBlocks('docs/typed/drizzle.md', 'ts');
  const tags = members.pop();
  const machines = join(folder, 'machines.ts');
  mkdirSync(join(folder, 'node_modules'));
  install('zod', 'packages/node');
  install('kysely');
  write('drizzle.config.ts', config);
  write('tags.ts', tags);
  write(
    'machines.ts',
    notes.replace('{ eq }', '{ eq, inArray }').replace(/\}\s*$/, members.join('') + MEMBERS),
  );
  await expect(buildRelease(machines)).rejects.toThrow('npm install drizzle-orm');
  install('drizzle-orm');
  generate(schema + CHILDREN);

  const cluster = await TestCluster.start({ machines });
  const handle = () => cluster.node(1).machine(1);
  expect(await cluster.complete(handle().add('milk'))).toEqual({ id: 1, text: 'milk' });
  await cluster.complete(handle().vote());
  expect(await cluster.complete(cluster.node(1).machine(2).add())).toEqual([{ name: 'new' }]);

  generate((schema + CHILDREN).replaceAll('text()', 'text().notNull()'));
  await cluster.deploy(machines);
  await cluster.waitForRelease();
  expect(await cluster.complete(handle().list())).toEqual([{ id: 1, text: 'milk' }]);
  expect(await cluster.complete(handle().votes())).toEqual([{ reply: 1 }]);
  await cluster.complete(handle().clear());
  expect(await cluster.complete(handle().votes())).toEqual([]);
  for (const text of ['tea', 'rice']) expect(await cluster.complete(handle().save({ id: 2, text }))).toBe(1);
  expect(await cluster.complete(handle().note(2))).toEqual({ id: 2, text: 'rice' });
  await cluster.complete(
    handle().addPairs([
      [1, 2],
      [3, 4],
    ]),
  );
  expect(await cluster.complete(handle().some([1, 3]))).toEqual([{ id: 3, text: 'paired' }]);

  // The same queries serve a database that has come from another node's checkpoint.
  await cluster.complete(cluster.node(1).reloadState(0, 2));
  await cluster.complete(cluster.node(2).keepState(0));
  await cluster.waitForConvergence();
  await cluster.complete(handle().save({ id: 2, text: 'oats' }));
  expect(await cluster.complete(handle().note(2))).toEqual({ id: 2, text: 'oats' });
  await cluster.close();

  write('package.json', '{ "type": "module" }');
  const register = join(root, 'packages/typed/releases/dist/register.js');
  const script = "import('./drizzle/migrations.js').then((all) => console.log(all.default.migrations.m0001))";
  expect(
    String(execFileSync(process.execPath, ['--import', register, '-e', script], { cwd: folder })),
  ).toContain('foreign_keys=OFF');

  const { code, hash } = unpackRelease(await buildRelease(machines));
  expect(code.match(/DROP TABLE/g)).toHaveLength(2);
  expect(new Set(code.match(/(?<=require\(")[^"]+/g))).toEqual(new Set(['gaios/sqlite']));
  for (const name of readdirSync(join(folder, 'drizzle'), { recursive: true, encoding: 'utf8' }).filter(
    (each) => each !== 'meta',
  ))
    write(`drizzle/${name}`, readFileSync(join(folder, 'drizzle', name), 'utf8').replaceAll('\n', '\r\n'));
  expect(unpackRelease(await buildRelease(machines)).hash).toBe(hash);
}, 120_000);
