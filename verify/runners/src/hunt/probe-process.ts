/** Starts and controls a process that runs detectors (probe.ts). */

import { fork, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT, type Mutation } from '@gaios/verify/mutation/loader';
import { bundle } from './bundle.ts';
import type { ProbeAnswer, ProbeOrder } from './probe.ts';

/** A process is considered to hang if it has not answered after this many times its limit of processor time. */
const GRACE = 10;
const PROGRAM = 'probe.mjs';

export class ProbeProcess {
  readonly #process: ChildProcess;
  readonly #directory: string;

  /**
   * Starts a process with these mutations, or with the sound sources if there are none.
   * @throws Error if a mutation does not apply
   */
  static async start(mutations: readonly Mutation[] = []): Promise<ProbeProcess> {
    const directory = mkdtempSync(join(tmpdir(), 'gaios-planted-'));
    try {
      await bundle('verify/runners/src/hunt/probe.ts', mutations, join(directory, PROGRAM));
      // The program finds better-sqlite3 there.
      symlinkSync(
        join(ROOT, 'packages/typed/sm-sqlite/node_modules'),
        join(directory, 'node_modules'),
        'dir',
      );
      return new ProbeProcess(directory);
    } catch (error) {
      rmSync(directory, { recursive: true, force: true });
      throw error;
    }
  }

  private constructor(directory: string) {
    this.#directory = directory;
    this.#process = fork(join(directory, PROGRAM), [], { cwd: ROOT, execArgv: [] });
  }

  ask(order: ProbeOrder): Promise<ProbeAnswer> {
    return new Promise((resolve) => {
      const end = (answer: ProbeAnswer): void => {
        clearTimeout(timer);
        this.#process.removeAllListeners();
        resolve(answer);
      };
      const timer = setTimeout(
        () => {
          this.close();
          end({ error: `the process hangs: no answer within ${order.seconds * GRACE} s` });
        },
        order.seconds * GRACE * 1000,
      );
      this.#process.once('message', (answer: ProbeAnswer) => end(answer));
      this.#process.once('exit', (code, signal) =>
        end({ error: `the process ended with ${signal ?? code}` }),
      );
      this.#process.send(order);
    });
  }

  close(): void {
    this.#process.kill('SIGKILL');
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
