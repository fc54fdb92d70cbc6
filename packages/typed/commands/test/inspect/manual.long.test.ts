/** Runs the examples of docs/typed/data.md. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, jest, test } from '@jest/globals';
import type { Node } from 'gaios';
import { CALL, newFolder, withNode } from '@gaios/test-harness/log-folders';
import { SECRET } from '@gaios/test-harness/live-nodes';
import { IMPORTS, writeProject } from '@gaios/test-harness/shop';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(120_000);

const page = readFileSync(new URL('../../../../../docs/typed/data.md', import.meta.url), 'utf8');
const [, REFUND] = /```ts\n(.*?)```/s.exec(page);
const [SQL, SHOW, CORRECT] = Array.from(page.matchAll(/^gaios (\w.* (?:Bank|Wallet) .*)$/gm), ([, line]) =>
  Array.from(line.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word),
);
const ZOD = fileURLToPath(new URL('../../../testkit/node_modules/zod/index.js', import.meta.url));

const MACHINES = `${IMPORTS}
import { reject } from 'gaios';
import { z } from ${JSON.stringify(ZOD)};
export class Wallet extends StrictMachine {
  static smId = 1;
  static groups = 2;
  state = { accounts: new Map() };
  open = this.command(unchecked(), ([name, cents]) => void this.state.accounts.set(name, { cents }));
  ${REFUND}
}
export class Bank extends StrictSqliteMachine {
  static smId = 2;
  static groups = 2;
  migrations = ['CREATE TABLE accounts (name TEXT PRIMARY KEY, cents INTEGER NOT NULL)'];
  open = this.command(unchecked(), (row) => void this.database.run('INSERT INTO accounts VALUES (?, ?)', ...row));
}`;

test("an operator looks at a customer's data, and corrects them", async () => {
  const folder = newFolder();
  for (const name of ['secret', 'operator-token', 'other-token'])
    writeFileSync(
      join(folder, name),
      name === 'secret' ? SECRET : `the content of ${name}`.replaceAll(' ', '-'),
    );
  const act = async (node: Node): Promise<void> => {
    const env = {
      GAIOS_ADMIN: node.adminAddress,
      GAIOS_CLIENTS: node.clientUrl,
      GAIOS_SECRET_FILE: join(folder, 'secret'),
    };
    const look = async (args: string[]) =>
      (await gaios([...args, '--key', 'ann', '--timeout', 60], { env })).out;
    const correct = (token: string) => gaios([...CORRECT.slice(0, -1), join(folder, token)], { env });
    for (const smId of [1, 2])
      await (node.machine(smId, { key: 'ann', groups: 2 }) as never as { open(row): Promise<void> }).open([
        'ann',
        2000,
      ]);
    expect(await look(SQL)).toBe('name  cents\nann    2000\n');
    expect(await correct('other-token')).toMatchObject({ code: 4 });
    expect(await look(SHOW)).toBe('{ cents: 2000 }\n');
    expect(await correct('operator-token')).toMatchObject({ code: 0 });
    expect(await look(SHOW)).toBe('{ cents: 2500 }\n');
  };
  await withNode(newFolder(), act, {
    stateMachines: undefined,
    groupCount: 2,
    secret: SECRET,
    adminAddress: '127.0.0.1:0',
    clients: {
      address: '127.0.0.1:0',
      authenticate: ({ token }) => ({ subject: token, isOperator: token.endsWith('operator-token') }),
    },
    machines: writeProject(folder, MACHINES, { usesReleases: false }),
    ...CALL,
  });
});
