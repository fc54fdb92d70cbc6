/** A user's project under `gaios dev`, whose files a test edits. */

import { mkdirSync, mkdtempSync, realpathSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freeDevPort } from '../../../../test/support/ports.ts';
import { until } from '@gaios/test-harness/sockets';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';

const IMPORTS = `import { StrictMachine, unchecked } from 'gaios';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
`;

export class DevProject {
  /** What `start` gives to the command. */
  module = 'machines.ts';
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'gaios-project-')));
  process!: ServerProcess;
  /** `host:port` of the first node's client port. */
  address = '';

  constructor() {
    mkdirSync(join(this.folder, 'node_modules/@gaios'), { recursive: true });
    for (const [name, from] of [
      ['gaios', 'node'],
      ['@gaios/sm-sqlite', 'typed/sm-sqlite'],
    ])
      symlinkSync(
        fileURLToPath(new URL(`../../../${from}`, import.meta.url)),
        join(this.folder, 'node_modules', name),
      );
    this.write('package.json', '{ "type": "module" }');
  }

  /** As editors do: by a rename. A file of code gets the imports of Gaios as its first two lines. */
  write(name: string, text: string): void {
    writeFileSync(join(this.folder, 'saving'), name.endsWith('.ts') ? IMPORTS + text : text);
    renameSync(join(this.folder, 'saving'), join(this.folder, name));
  }

  gaios(...args: string[]): ServerProcess {
    return new ServerProcess([...GAIOS, ...args], {}, this.folder);
  }

  async start(...args: string[]): Promise<void> {
    this.process = this.gaios('dev', this.module, '--port', `${await freeDevPort()}`, ...args);
    await this.process.prints('GAIOS_SECRET_FILE');
    [, this.address] = /ws:\/\/(\S+)/.exec(this.process.out)!;
  }

  /** The standard error, without the warnings of nodes on a busy machine. */
  get said(): string {
    return this.process.err.replaceAll(/^warning: .*\n/gm, '');
  }

  /** Returns what the command has said from the beginning of `act` up to `text`. */
  async says(text: string, act: () => unknown): Promise<string> {
    const from = this.said.length;
    await act();
    await until(text, () => this.said.includes(text, from), { facts: () => this.process.err });
    return this.said.slice(from);
  }

  edit(code: string, name = 'machines.ts'): Promise<string> {
    return this.says('The nodes serve the new code.\n', () => this.write(name, code));
  }
}
