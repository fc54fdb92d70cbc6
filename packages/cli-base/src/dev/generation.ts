/** One process that has loaded the module and runs the nodes, as `gaios dev` sees it. */

import { fork, type ChildProcess } from 'node:child_process';
import { extname } from 'node:path';
import { plugged } from '../plugin.ts';
import { withoutInspectFlags } from './inspector.ts';
import type { DevSettings, Failure, Order, Report, Stamps } from './protocol.ts';

/** A handler with an endless loop keeps the process from stopping. The next one takes the data from the log. */
const STOP_MS = 15_000;

const NODES = new URL(`nodes${extname(import.meta.url)}`, import.meta.url);

export class Generation {
  readonly loaded: Promise<{ readonly stamps: Stamps; readonly failure?: Failure | undefined }>;
  /** It stays pending if the nodes never serve. */
  readonly ready: Promise<unknown>;
  /** Resolves with the reason, unless the process was told to stop and did. */
  readonly ended: Promise<Failure | undefined>;
  readonly #child: ChildProcess;
  #isStopping = false;

  constructor(settings: DevSettings) {
    const args = [JSON.stringify({ ...settings, pluginUrl: plugged.url } satisfies DevSettings)];
    const child = (this.#child = fork(NODES, args, withoutInspectFlags()));
    const next = <K extends Report['kind']>(kind: K): Promise<Extract<Report, { kind: K }>> =>
      new Promise((resolve) => {
        child.on(
          'message',
          (report: Extract<Report, { kind: K }>) => report.kind === kind && resolve(report),
        );
      });
    let failure: Failure | undefined;
    void next('failed').then((report) => (failure = report.failure));
    this.ended = new Promise((resolve) => {
      child.on('error', ({ message }) => child.pid === undefined && resolve({ message, exit: 'failed' }));
      child.once('close', (code, signal) => {
        const message = `the process that runs the nodes ended with ${signal ?? `exit code ${code}`}`;
        const isKilled = signal !== null;
        resolve(failure ?? (this.#isStopping ? undefined : { message, exit: 'failed', isKilled }));
      });
    });
    this.loaded = Promise.race([next('loaded'), this.ended.then((why) => ({ stamps: {}, failure: why }))]);
    this.ready = next('ready');
  }

  start({ isSameCode }: { readonly isSameCode: boolean }): void {
    this.#send({ kind: 'start', isSameCode });
  }

  /** The time limit begins when `limitAfter` resolves. */
  async stop(
    { saves }: { readonly saves: boolean },
    limitAfter?: Promise<unknown>,
  ): Promise<Failure | undefined> {
    this.#isStopping = true;
    this.#send({ kind: 'stop', saves });
    await Promise.race([limitAfter, this.ended]);
    const timer = setTimeout(() => this.kill(), STOP_MS);
    return this.ended.finally(() => clearTimeout(timer));
  }

  kill(): void {
    this.#child.kill('SIGKILL');
  }

  #send(order: Order): void {
    // If the process has ended, `ended` says so.
    if (this.#child.connected) this.#child.send(order, () => {});
  }
}
