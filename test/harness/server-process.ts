/** The built `gaios` command as a process of its own, for what only a process shows: signals and exit codes. */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { until } from './sockets.ts';

export const GAIOS = [
  process.execPath,
  fileURLToPath(new URL('../../packages/cli/dist/main.js', import.meta.url)),
];

/** The header with the token that `gaios dev` has named in its output. */
export const devAuthorization = ({ out }: ServerProcess): Record<string, string> => {
  const [, file] = /GAIOS_CLIENTS_TOKEN_FILE='(.*)'/.exec(out) ?? [];
  return file === undefined ? {} : { authorization: `Bearer ${readFileSync(file, 'utf8').trim()}` };
};

export class ServerProcess {
  static readonly #all: ServerProcess[] = [];
  out = '';
  err = '';
  /** The exit code, or the signal that ended the process. */
  readonly ended: Promise<number | string>;
  hasEnded = false;
  readonly #child: ChildProcess;

  constructor([program, ...args]: readonly string[], env: Record<string, string> = {}, cwd?: string) {
    const { PATH, NODE_COMPILE_CACHE } = process.env;
    this.#child = spawn(program, args, {
      cwd,
      env: { PATH, NODE_COMPILE_CACHE, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child.stdout!.on('data', (data) => (this.out += data));
    this.#child.stderr!.on('data', (data) => (this.err += data));
    this.ended = once(this.#child, 'close').then(([code, signal]) => {
      this.hasEnded = true;
      return code ?? signal;
    });
    ServerProcess.#all.push(this);
  }

  static async killAll(): Promise<void> {
    await Promise.all(ServerProcess.#all.splice(0).map((each) => each.signal('SIGKILL')));
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  async prints(text: string): Promise<void> {
    await until(text, () => this.out.includes(text) || this.hasEnded, { facts: () => this.out + this.err });
    if (!this.out.includes(text)) throw new Error(`ended without printing ${text}:\n${this.out}${this.err}`);
  }

  signal(name: NodeJS.Signals): Promise<number | string> {
    this.#child.kill(name);
    return this.ended;
  }
}
