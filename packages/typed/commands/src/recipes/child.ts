/**
 * Runs the program of `gaios lock`. It gets a process group of its own, so that a signal also reaches what a script has
 * started, and so that Ctrl-C arrives only once.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { printable } from '@gaios/sm-base';
import { CliError, type CliIo } from '@gaios/cli-base/calls/internal';

export interface Program {
  readonly argv: readonly string[];
  readonly env: CliIo['env'];
  /** Sends SIGTERM, and SIGKILL after `killAfterMs`. */
  readonly stop: AbortSignal;
  readonly killAfterMs: number;
}

const ENDING_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;
const OTHER_SIGNALS = ['SIGUSR1', 'SIGUSR2', 'SIGWINCH'] as const;
/** How often to look whether the group is empty, since there is no event for it, ms. */
const POLL_MS = 20;

/** Resolves with the exit code as a shell reports it. Rejects with CliError if the program cannot be started. */
export const runProgram = async ({ argv, env, stop, killAfterMs }: Program, io: CliIo): Promise<number> => {
  const [file = '', ...args] = argv;
  let group: ProcessGroup | undefined;
  const end = (): void => group?.stop(killAfterMs);
  const listeners = [
    ...ENDING_SIGNALS.map((name) => io.onSignal?.(name, () => group?.askToEnd(name))),
    ...OTHER_SIGNALS.map((name) => io.onSignal?.(name, () => group?.signal(name))),
    // Ctrl-Z would pause the renewals of the lock, and not the program.
    io.onSignal?.('SIGTSTP', () => {}),
  ];
  stop.addEventListener('abort', end);
  try {
    const child = spawn(file, args, { env, stdio: 'inherit', detached: true });
    if (child.pid !== undefined) group = new ProcessGroup(child.pid);
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    await group?.close(killAfterMs);
    return code ?? 128 + constants.signals[signal];
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const shown = `the program "${printable(file)}"`;
    if (code !== 'ENOENT')
      throw new CliError(`${shown} cannot be started (${code ?? printable(message)})`, { exit: 'cannotRun' });
    const advice = file.includes(' ') ? '; for a line of shell, write sh -c before it' : '';
    throw new CliError(`${shown} was not found${advice}`, { exit: 'notFound' });
  } finally {
    stop.removeEventListener('abort', end);
    for (const remove of listeners) remove?.();
  }
};

class ProcessGroup {
  readonly #id: number;
  readonly #dismissWatchdog: () => void;
  #isEnding = false;
  #killTimer: NodeJS.Timeout | undefined;
  #isKilled = false;

  constructor(id: number) {
    this.#id = id;
    this.#dismissWatchdog = startWatchdog(id);
  }

  /** Returns whether a process has got it. 0 only asks that. */
  signal(name: NodeJS.Signals | 0): boolean {
    try {
      return process.kill(-this.#id, name);
    } catch {
      return false;
    }
  }

  askToEnd(name: NodeJS.Signals): void {
    this.#isEnding = true;
    this.signal(name);
  }

  stop(killAfterMs: number): void {
    this.askToEnd('SIGTERM');
    this.#killAfter(killAfterMs);
  }

  /**
   * Call it when the first process has ended. A shell dies of a signal at once, while its programs still clean up, so they
   * are waited for. What a program leaves behind of its own accord, such as a daemon, is left alone.
   */
  async close(killAfterMs: number): Promise<void> {
    if (this.#isEnding) {
      this.#killAfter(killAfterMs);
      // Not beyond SIGKILL, since a zombie that nobody reaps stays in its group.
      while (!this.#isKilled && this.signal(0)) await sleep(POLL_MS);
    }
    clearTimeout(this.#killTimer);
    this.#dismissWatchdog();
  }

  #killAfter(delayMs: number): void {
    this.#killTimer ??= setTimeout(() => {
      this.#isKilled = true;
      this.signal('SIGKILL');
    }, delayMs);
  }
}

/**
 * If this process is killed, the program must not outlive the lock. Node.js cannot ask the kernel for that, so a shell waits
 * for the end of a pipe. Returns a function that dismisses it. An image without a shell has no watchdog.
 */
const startWatchdog = (groupId: number): (() => void) => {
  const script = `read -r line || kill -s KILL -- -${groupId}`;
  const shell = spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  shell.on('error', () => {}).unref();
  shell.stdin?.on('error', () => {});
  return () => void shell.stdin?.end('\n');
};
