/**
 * The floor: the least that a program in Node.js must do for `node.propose` on three processes, while nothing fails.
 *
 * It has `ws` over TLS with a pre-shared key, a copy of each value, a promise and a result for each call, a checksum,
 * a sync on the leader and on one follower before the answer, and `execute` with a context on all three. All groups share
 * one message and one sync.
 *
 * It has no elections, recovery, timeouts, flow control or index of the log, and it checks no input. So its rate is a
 * limit for Gaios, and not the rate of a rival. Its processes load nothing of Gaios.
 *
 * This file starts the processes, and serve-floor.ts is their end.
 */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { launch, type Build } from '../harness/builds.ts';
import type { Child } from '../harness/child.ts';
import { orStop } from '../harness/turns.ts';
import { makeFolder, removeFolder } from '../harness/work-dir.ts';
import type { FloorStart } from './serve-floor.ts';

export interface FloorOptions extends Pick<Build, 'flags'> {
  readonly parentFolder: string;
  /** The program of each process, which calls `serveFloor`. */
  readonly child: URL;
  readonly groups: number;
  /** Default true. */
  readonly syncs?: boolean;
}

/** The name of the floor in reports. */
export const FLOOR = 'floor';
const KEY_BYTES = 32;
/** This limit only detects hangs. */
const ASK_MS = 60_000;

export class Floor {
  readonly #folder: string;
  readonly #children: readonly [leader: Child, voter: Child, deferred: Child];

  private constructor(options: FloorOptions) {
    const childFor = (role: string): Child => launch(options, options.child, `${role} of the floor`);
    this.#folder = makeFolder(options.parentFolder);
    this.#children = [childFor('leader'), childFor('voter'), childFor('deferred voter')];
  }

  static async start(options: FloorOptions): Promise<Floor> {
    const floor = new Floor(options);
    await orStop(floor, floor.#connect(options));
    return floor;
  }

  get pids(): number[] {
    return this.#children.map(({ pid }) => pid);
  }

  /** Asks the leader's program for what only its suite knows. */
  ask<T>(name: string, argument: unknown, workMs = 0): Promise<T> {
    return this.#children[0].ask(name, argument, workMs + ASK_MS);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.stop()));
    await removeFolder(this.#folder);
  }

  async #connect({ groups, syncs = true }: FloorOptions): Promise<void> {
    const key = randomBytes(KEY_BYTES);
    const startOf = ({ pid }: Child): FloorStart => ({
      file: join(this.#folder, `journal-${pid}`),
      groups,
      syncs,
      key,
    });
    const [leader, ...followers] = this.#children;
    const ports = await Promise.all(followers.map((child) => child.ask('follow', startOf(child), ASK_MS)));
    await this.ask('lead', { ...startOf(leader), ports });
  }
}
