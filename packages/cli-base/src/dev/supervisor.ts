/** Keeps the nodes of `gaios dev` running with the newest code that loads. */

import { relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { printable } from '@gaios/sm-base';
import { CliError } from '../failure.ts';
import { SAME_SIGNAL_MS, type CliIo } from '../io.ts';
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

/** Code that crashes its process at each start must not be started for ever. */
const RESTARTS_MAX = 5;
const RESTARTS_WINDOW_MS = 60_000;

const errorOf = ({ message, exit, code }: Failure): CliError =>
  new CliError(message, { exit, ...(code === undefined ? {} : { code }) });

export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #io: CliIo;
  readonly #aborted: Promise<undefined>;
  #running: Generation | undefined;
  #stamps: Stamps = {};
  /** Those of the code that has served on the nodes' folders. Undefined while other code takes the data over. */
  #servedStamps: Stamps | undefined;
  /** When the nodes were started again after a kill, within the window and since the last edit. */
  #restartsMs: number[] = [];
  #hasServed = false;
  #hasReloaded = false;

  constructor(options: SupervisorOptions, io: CliIo) {
    this.#options = options;
    this.#io = io;
    this.#aborted = whenAborted(io.signal);
  }

  /** Resolves after Ctrl-C. Rejects only if the first code fails before it serves, since an end may delete the data. */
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
      this.#restartsMs = [];
      this.#say(`${printable(relative('', event.path) || '.')} has changed.`);
      return this.#tell(await this.#reload());
    }
    this.#running = undefined;
    let { failure } = event;
    if (failure !== undefined && !this.#hasServed && !this.#hasReloaded) throw errorOf(failure);
    while (failure?.isKilled === true && this.#takeRestart()) {
      this.#hasReloaded = true;
      this.#say(`error: ${failure.message}. The nodes start again on the same data.`);
      failure = await this.#reload();
    }
    this.#tell(failure);
  }

  /** Counts a restart, unless there were too many of late. */
  #takeRestart(): boolean {
    const nowMs = performance.now();
    this.#restartsMs = this.#restartsMs.filter((atMs) => nowMs - atMs < RESTARTS_WINDOW_MS);
    return !this.#io.signal.aborted && this.#restartsMs.push(nowMs) <= RESTARTS_MAX;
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
    const isSameCode = isDeepStrictEqual(loaded.stamps, this.#servedStamps);
    // The old process may be at a breakpoint, so only Ctrl-C ends the wait for it.
    this.#tell(await this.#running?.stop({ saves: true }, settings.inspector && this.#aborted), false);
    this.#running = next;
    if (!isSameCode) this.#servedStamps = undefined;
    if (!this.#io.signal.aborted) next.start({ isSameCode });
    void next.ready.then(() => this.#ready(loaded.stamps, isSameCode));
    return undefined;
  }

  #ready(stamps: Stamps, isSameCode: boolean): void {
    this.#servedStamps = stamps;
    if (this.#hasServed) this.#say(isSameCode ? 'The nodes serve again.' : 'The nodes serve the new code.');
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
    const hasFiles = this.#options.settings.path !== undefined;
    this.#say(`${state}. ${hasFiles ? 'Save a file to try again' : 'Ctrl-C ends the command'}.`);
  }

  #say(text: string): void {
    this.#io.err(
      this.#options.settings.json ? `${JSON.stringify({ level: 'info', msg: text })}\n` : `${text}\n`,
    );
  }

  async #stopForGood(): Promise<void> {
    const running = this.#running;
    // A second signal must not leave the nodes behind.
    const sameUntilMs = performance.now() + SAME_SIGNAL_MS;
    const kill = (): void => {
      if (performance.now() > sameUntilMs) running?.kill();
    };
    const signals = ['SIGINT', 'SIGTERM'] as const;
    for (const name of signals) process.on(name, kill);
    const failure = await running?.stop({ saves: this.#options.isKept });
    for (const name of signals) process.off(name, kill);
    if (failure !== undefined) throw errorOf(failure);
  }
}
