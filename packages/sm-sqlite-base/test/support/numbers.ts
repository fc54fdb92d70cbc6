/**
 * A state machine for tests. It stores numbers by key, and records each operation in a table, so that they can be
 * counted.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecuteContext, QueryContext } from '@gaios/sm-base';
import { makeTemporaryFolder } from '../../../../verify/src/search/temporary-folder.ts';
import {
  SqliteStateMachine,
  type MachineDatabase,
  type Migration,
  type SqliteMachineOptions,
} from '../../src/index.ts';

export const SM_ID = 7;

export const FIRST_STEPS: readonly Migration[] = [
  'CREATE TABLE numbers (key TEXT PRIMARY KEY, number INTEGER NOT NULL) WITHOUT ROWID, STRICT',
  (database) => database.exec('CREATE TABLE done (id INTEGER PRIMARY KEY, at INTEGER, text TEXT)'),
];

/** Operations are texts: `add <key> <number>`, `blob <id> <bytes>` or `fail`. Others have the result `refused`. */
export class Numbers extends SqliteStateMachine<number | string> {
  readonly smId: number;
  readonly migrations: readonly Migration[];
  applied = 0;
  /** The number of `fail` operations that still have to throw. */
  failures = 0;

  constructor(options: SqliteMachineOptions, migrations = FIRST_STEPS, smId = SM_ID) {
    super(options);
    this.migrations = migrations;
    this.smId = smId;
  }

  protected override apply(
    database: MachineDatabase,
    value: Uint8Array,
    context: ExecuteContext,
  ): number | string {
    this.applied++;
    const text = Buffer.from(value).toString();
    const [kind, key = '', number = ''] = text.split(' ');
    database.run('INSERT INTO done (at, text) VALUES (?, ?)', context.nowMs, text.slice(0, 20));
    if (kind === 'fail' && this.failures-- > 0) throw new Error('as it was told');
    if (kind !== 'add') return 'refused';
    database.run(
      'INSERT INTO numbers VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET number = number + excluded.number',
      key,
      Number(number),
    );
    return Number(database.value('SELECT number FROM numbers WHERE key = ?', key));
  }

  override query(query: unknown, { groupIdx }: QueryContext): unknown {
    return this.read(groupIdx, (database) =>
      database.value('SELECT number FROM numbers WHERE key = ?', String(query)),
    );
  }

  override stateHash(groupIdx: number): Uint8Array {
    return this.digest(groupIdx);
  }

  count(groupIdx = 0): number {
    return this.read(groupIdx, (database) => Number(database.value('SELECT count(*) FROM done')));
  }
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

export const at = (instanceId: number, batchIndex = 0, groupIdx = 0): ExecuteContext => ({
  groupIdx,
  instanceId,
  batchIndex,
  nowMs: instanceId * 1000,
});

/** Executes instances with one operation each. */
export const addMany = (machine: Numbers, from: number, to: number): void => {
  for (let instanceId = from; instanceId <= to; instanceId++) {
    machine.execute(bytes(`add key-${instanceId % 100} 1`), at(instanceId));
  }
};

/** The folders and state machines of a test file. `end` closes and removes them. */
export class Bench {
  /** What machines get unless a test says otherwise. */
  static options: Partial<SqliteMachineOptions> = {};
  readonly #folders: string[] = [];
  readonly #machines: SqliteStateMachine[] = [];

  folder(): string {
    const folder = makeTemporaryFolder();
    this.#folders.push(folder);
    return folder;
  }

  open(
    directory = this.folder(),
    migrations = FIRST_STEPS,
    options: Partial<SqliteMachineOptions> = {},
  ): Numbers {
    return this.keep(new Numbers({ directory, ...Bench.options, ...options }, migrations));
  }

  keep<M extends SqliteStateMachine>(machine: M): M {
    this.#machines.push(machine);
    return machine;
  }

  end(): void {
    for (const machine of this.#machines.splice(0)) machine.close();
    for (const folder of this.#folders.splice(0)) rmSync(folder, { recursive: true, force: true });
  }
}

/** The folder of the test's state machine in one group. */
export const machineFolder = (directory: string, groupIdx = 0): string =>
  join(directory, `group-${groupIdx}-sm-${SM_ID}`);

/** Returns the code and the facts of the error that `body` throws, or the code 'nothing'. */
export const failureOf = async (
  body: () => unknown,
): Promise<{ code: string; facts: Readonly<Record<string, unknown>> }> => {
  try {
    await body();
  } catch (error) {
    const { code = String(error), facts = {} } = error as { code?: string; facts?: Record<string, unknown> };
    return { code, facts };
  }
  return { code: 'nothing', facts: {} };
};
