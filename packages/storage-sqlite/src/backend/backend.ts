/** Where the engine runs: in the calling thread or in a worker. Both backends execute calls one at a time, in order. */

import { performance } from 'node:perf_hooks';
import { GaiosError } from '@gaios/sm-base';
import type { ChosenValue, GroupWrite, Identity, LogRecord, ReadRange, StoredGroup } from '@gaios/sm-base';
import { Engine } from '../engine/engine.ts';
import type { EngineOptions, PurgeProgress } from '../engine/engine.ts';

export interface Backend {
  readonly identity: Identity;
  readonly created: boolean;
  /** As far as this thread knows. */
  readonly commits: number;
  commit(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): Promise<void>;
  /** Commits before it returns. Returns false if it cannot, or if it has failed. `commit` then fails in the same way. */
  commitNow?(writes: readonly GroupWrite[], nodeRecord: Uint8Array | undefined): boolean;
  /** Whether `maintain` has anything to do after `commitNow`. */
  readonly needsMaintenance?: boolean;
  /** How many commits may be in flight now. */
  readonly commitsAtOnce: number;
  /** See `LogStorage.diskMs`. */
  readonly diskMs?: number;
  /** Call it after each commit, once the callers waiting for the commit have been answered. */
  maintain(): void;
  nodeRecord(): Promise<Uint8Array>;
  groups(): Promise<readonly StoredGroup[]>;
  read(range: ReadRange): Promise<readonly LogRecord[]>;
  /** See `Engine.repair`. */
  repair(groupIdx: number, offered: readonly ChosenValue[]): Promise<readonly LogRecord[]>;
  /** See `Engine.purge`. */
  purge(): Promise<PurgeProgress>;
  close(): Promise<void>;
}

/** The engine in the calling thread, without a hop. SQLite's work blocks the event loop; a slow disk's syncs do not. */
export class MainThreadBackend implements Backend {
  readonly identity: Identity;
  readonly created: boolean;
  readonly #engine: Engine;
  /** How long the last commit has blocked this thread: for its write, and on a fast disk for its sync. */
  #blockedMs = 0;

  constructor(options: EngineOptions) {
    this.#engine = Engine.open(options);
    this.identity = this.#engine.identity;
    this.created = this.#engine.created;
  }

  get commits(): number {
    return this.#engine.commits;
  }

  get commitsAtOnce(): number {
    return this.#engine.commitsAtOnce;
  }

  get diskMs(): number {
    return this.#blockedMs + this.#engine.diskMs;
  }

  commit(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): Promise<void> {
    return new Promise((resolve, reject) => {
      const sinceMs = performance.now();
      this.#engine.commitThen(writes, nodeRecord, (failure) => {
        if (failure !== undefined) reject(failure);
        else resolve();
      });
      this.#blockedMs = performance.now() - sinceMs;
    });
  }

  commitNow(writes: readonly GroupWrite[], nodeRecord: Uint8Array | undefined): boolean {
    const sinceMs = performance.now();
    if (!this.#engine.commitNow(writes, nodeRecord)) return false;
    this.#blockedMs = performance.now() - sinceMs;
    return true;
  }

  get needsMaintenance(): boolean {
    return this.#engine.needsMaintenance;
  }

  maintain(): void {
    this.#engine.maintain();
  }

  nodeRecord(): Promise<Uint8Array> {
    return attempt(() => this.#engine.nodeRecord());
  }

  groups(): Promise<readonly StoredGroup[]> {
    return attempt(() => this.#engine.groups());
  }

  read(range: ReadRange): Promise<readonly LogRecord[]> {
    return attempt(() => this.#engine.read(range));
  }

  repair(groupIdx: number, offered: readonly ChosenValue[]): Promise<readonly LogRecord[]> {
    return attempt(() => this.#engine.repair(groupIdx, offered));
  }

  purge(): Promise<PurgeProgress> {
    return attempt(() => this.#engine.purge());
  }

  async close(): Promise<void> {
    try {
      this.#engine.close();
    } finally {
      await this.#engine.endThreads();
    }
  }
}

function attempt<T>(body: () => T): Promise<T> {
  return new Promise((resolve) => {
    resolve(body());
  });
}

/** A `GaiosError` as the worker sends it. */
export interface ErrorMessage {
  readonly code: GaiosError['code'];
  readonly message: string;
  readonly facts: Readonly<Record<string, unknown>>;
}

export function fromErrorMessage({ code, message, facts }: ErrorMessage): GaiosError {
  return new GaiosError(code, message, { facts });
}
