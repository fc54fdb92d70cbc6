/** Keeps the nodes of `gaios dev` running with the newest code that loads. */

import { relative, resolve } from 'node:path';
import { printable } from '@gaios/sm-base';
import { CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { whenAborted } from '../server/service.ts';
import { Generation } from './generation.ts';
import type { DevSettings, Failure, Stamps } from './protocol.ts';
import { nextChange, stampOf } from './watch.ts';

export interface SupervisorOptions {
  readonly settings: DevSettings;
  /** Whether the data outlast the command. */
  readonly isKept: boolean;
  /** Called when the nodes serve for the first time. */
  readonly welcome: () => void;
}

const errorOf = ({ message, exit, code }: Failure): CliError =>
  new CliError(message, { exit, ...(code === undefined ? {} : { code }) });

export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #io: CliIo;
  readonly #aborted: Promise<undefined>;
  #running: Generation | undefined;
  #stamps: Stamps = {};
  #hasServed = false;
  #hasReloaded = false;

  constructor(options: SupervisorOptions, io: CliIo) {
    this.#options = options;
    this.#io = io;
    this.#aborted = whenAborted(io.signal);
  }

  /** Resolves after Ctrl-C. Rejects if the first code fails. Later code that fails only has to be edited again. */
  async run(): Promise<void> {
    try {
      const failure = await this.#reload();
      if (failure !== undefined) throw errorOf(failure);
      while (!this.#io.signal.aborted) await this.#followOneEvent();
    } finally {
      await this.#stopForGood();
    }
  }

  async #followOneEvent(): Promise<void> {
    const over = new AbortController();
    const ended = this.#running?.ended.then((failure) => ({ failure })) ?? this.#aborted;
    const changed = nextChange(this.#stamps, over.signal).then((path) => ({ path }));
    const event = await Promise.race([this.#aborted, ended, changed]).finally(() => over.abort());
    if (event === undefined || this.#io.signal.aborted) return;
    if ('path' in event) {
      this.#hasReloaded = true;
      this.#say(`${printable(relative('', event.path) || '.')} has changed.`);
      return this.#tell(await this.#reload());
    }
    this.#running = undefined;
    if (event.failure !== undefined && !this.#hasReloaded) throw errorOf(event.failure);
    this.#tell(event.failure);
  }

  /** The old nodes serve until the new code has loaded. */
  async #reload(): Promise<Failure | undefined> {
    const { settings } = this.#options;
    const paths = [
      ...Object.keys(this.#stamps),
      ...(settings.path === undefined ? [] : [resolve(settings.path)]),
    ];
    const before = Object.fromEntries(paths.map((path) => [path, stampOf(path)]));
    const next = new Generation({ ...settings, isReload: this.#hasReloaded });
    const loaded = await Promise.race([next.loaded, this.#aborted]);
    if (loaded === undefined || loaded.failure !== undefined) {
      next.kill();
      await next.ended;
      this.#stamps = { ...before, ...loaded?.stamps };
      return loaded?.failure;
    }
    this.#stamps = loaded.stamps;
    // The old process may be at a breakpoint, so only Ctrl-C ends the wait for it.
    this.#tell(await this.#running?.stop({ saves: true }, settings.inspector && this.#aborted), false);
    this.#running = next;
    if (!this.#io.signal.aborted) next.start();
    void next.ready.then(() => this.#ready());
    return undefined;
  }

  #ready(): void {
    if (this.#hasServed) this.#say('The nodes serve the new code.');
    else this.#options.welcome();
    this.#hasServed = true;
  }

  #tell(failure: Failure | undefined, saysWhatFollows = true): void {
    if (failure === undefined) return;
    this.#say(`error: ${failure.message}`);
    if (!saysWhatFollows) return;
    const state =
      this.#running === undefined
        ? 'The nodes have stopped, and the data is kept'
        : 'The nodes serve the old code';
    this.#say(`${state}. Save a file to try again.`);
  }

  #say(text: string): void {
    this.#io.err(
      this.#options.settings.json ? `${JSON.stringify({ level: 'info', msg: text })}\n` : `${text}\n`,
    );
  }

  async #stopForGood(): Promise<void> {
    const running = this.#running;
    // A second signal must not leave the nodes behind.
    const kill = (): void => running?.kill();
    const signals = ['SIGINT', 'SIGTERM'] as const;
    for (const name of signals) process.once(name, kill);
    const failure = await running?.stop({ saves: this.#options.isKept });
    for (const name of signals) process.off(name, kill);
    if (failure !== undefined) throw errorOf(failure);
  }
}
