/** One side of a comparison: a built checkout, with the process that plays it. */

import { fork, type ChildProcess } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Played } from './player.ts';
import { endedEarly, type Result, type World } from './world.ts';

export const thisCheckout = fileURLToPath(new URL('../../..', import.meta.url));

const PLAYER = join(thisCheckout, 'verify/dist/worlds/player.js');
/** A world takes about a second, so a player that has not answered by now is in an endless loop. */
const ANSWER_MS_MAX = 300_000;

/** The text of a module, and of all that it imports by a relative path. */
const sourceOf = (file: string): string => {
  const text = readFileSync(file, 'utf8');
  const imported = [...text.matchAll(/ from '(\.[^']+)'/g)].map(([, path]) => join(dirname(file), path!));
  return text + imported.map(sourceOf).join('');
};

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 20);

export class Version {
  readonly name: string;
  /** The CPU time of all worlds that were played so far. */
  cpuMs = 0;
  readonly #checkout: string;
  /** The folder with the results of this commit and this player. */
  readonly #cache: string | undefined;
  #player: ChildProcess | undefined;

  /** Give the `commit` of a checkout that never changes, so that its results are kept. */
  constructor({ name, checkout, commit }: { name: string; checkout: string; commit?: string }) {
    this.name = name;
    this.#checkout = checkout;
    if (commit !== undefined)
      this.#cache = join(thisCheckout, 'node_modules/.cache/worlds', `${commit}-${hashOf(sourceOf(PLAYER))}`);
  }

  async play(world: World): Promise<Result> {
    const file = this.#cache && join(this.#cache, `${hashOf(JSON.stringify(world))}.json`);
    if (file !== undefined && existsSync(file)) return JSON.parse(readFileSync(file, 'utf8')) as Result;
    const answer = await this.#ask(world);
    if (typeof answer === 'string') return endedEarly(answer);
    this.cpuMs += answer.cpuMs;
    if (file !== undefined) {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(`${file}.${process.pid}`, JSON.stringify(answer.result));
      renameSync(`${file}.${process.pid}`, file);
    }
    return answer.result;
  }

  close(): void {
    this.#player?.kill('SIGKILL');
  }

  /** Resolves with a reason if the player has ended. The next world then gets a new one. */
  #ask(world: World): Promise<Played | string> {
    // A larger young generation, and no helper threads for the collector, save CPU time.
    const execArgv = ['--min-semi-space-size=64', '--single-threaded-gc'];
    const player = (this.#player ??= fork(PLAYER, [this.#checkout], { execArgv }));
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.close(), ANSWER_MS_MAX);
      const end = (answer: Played | string): void => {
        clearTimeout(timer);
        player.removeAllListeners('message').removeAllListeners('exit');
        resolve(answer);
      };
      player.once('message', (played: Played) => end(played));
      player.once('exit', (code, signal) => {
        this.#player = undefined;
        end(`the player ended with ${signal ?? code}`);
      });
      player.send(world);
    });
  }
}
