/**
 * Processes of a benchmark. They run plain node, answer requests by name over IPC, and have a time limit. Their stderr
 * is kept for error messages. They never outlive this process: each exits when its channel closes, and the remaining
 * ones are killed by pid at the exit.
 */

import { fork, type ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';

interface Reply {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: string;
}

interface Asked {
  readonly resolve: (value: never) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

const STDERR_KEPT = 8_000;
/** A process that has not exited by itself after this time is killed. */
const STOP_MS = 8_000;
/** The last output on stderr may arrive after the process has ended. */
const LAST_WORDS_MS = 50;

/** The flags with which a process leaves a CPU profile in the folder, if one is named. */
export const profiled = (folder: string | undefined): string[] =>
  folder === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${folder}`];

/** The first core that this process may use. Linux only. */
export const firstCore = (): string =>
  /^Cpus_allowed_list:\s*(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';

/** A command that starts node on that core, with all its threads. */
export const onOneCore = (): readonly string[] => ['taskset', '--cpu-list', firstCore()];

const living = new Set<Child>();
process.on('exit', () => {
  for (const child of living) child.kill();
});

export class Child {
  readonly title: string;
  readonly #process: ChildProcess;
  readonly #asked = new Map<number, Asked>();
  readonly #exited: Promise<void>;
  #lastId = 0;
  #stderr = '';

  /** `entry`: a built file. `through`: a command that starts the program `node`. */
  constructor(
    entry: URL,
    title: string,
    execArgv: readonly string[] = [],
    through: readonly string[] = [],
    node = process.execPath,
  ) {
    this.title = title;
    const [execPath = process.execPath, ...argv] = [...through, node, ...execArgv];
    this.#process = fork(entry, {
      execPath,
      execArgv: argv,
      // JSON would turn NaN into null.
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    living.add(this);
    this.#process.stderr?.on('data', (bytes: Buffer) => {
      this.#stderr = (this.#stderr + bytes.toString()).slice(-STDERR_KEPT);
    });
    this.#process.on('message', (reply: Reply) => this.#settle(reply));
    this.#exited = new Promise((resolve) => {
      // Do not wait for `close`: it also waits for stderr, and is not emitted after a `disconnect` from here.
      this.#process.on('exit', (code, signal) => {
        living.delete(this);
        setTimeout(() => {
          this.#failAll(`ended with ${signal ?? `exit code ${code}`}`);
          resolve();
        }, LAST_WORDS_MS);
      });
    });
    this.#process.on('error', (error) => this.#failAll(error.message));
  }

  get pid(): number {
    return this.#process.pid ?? -1;
  }

  ask<T>(name: string, argument: unknown, timeoutMs: number): Promise<T> {
    const id = ++this.#lastId;
    return new Promise<T>((resolve, reject) => {
      const timer = setTimeout(
        () => this.#fail(id, `did not answer "${name}" within ${timeoutMs} ms`),
        timeoutMs,
      );
      this.#asked.set(id, { resolve, reject, timer });
      if (this.#process.connected) this.#process.send({ id, name, argument });
      else this.#fail(id, 'has ended');
    });
  }

  async stop(): Promise<void> {
    if (this.#process.connected) this.#process.disconnect();
    const timer = setTimeout(() => this.kill(), STOP_MS);
    await this.#exited;
    clearTimeout(timer);
  }

  kill(): void {
    this.#process.kill('SIGKILL');
  }

  #settle({ id, value, error }: Reply): void {
    if (error !== undefined) return this.#fail(id, error);
    const asked = this.#take(id);
    asked?.resolve(value as never);
  }

  #fail(id: number, problem: string): void {
    const said = this.#stderr === '' ? '' : `\n${this.#stderr}`;
    this.#take(id)?.reject(new Error(`${this.title} (pid ${this.pid}): ${problem}${said}`));
  }

  #failAll(problem: string): void {
    for (const id of this.#asked.keys()) this.#fail(id, problem);
  }

  #take(id: number): Asked | undefined {
    const asked = this.#asked.get(id);
    this.#asked.delete(id);
    clearTimeout(asked?.timer);
    return asked;
  }
}
