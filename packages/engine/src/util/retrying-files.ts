/**
 * Wraps a `FileSystem`, and retries the calls that fail for a lack of file descriptors or kernel memory. Such a failure
 * says nothing about the data, so the callers should not see it and take it for damage or for a failed disk.
 */

import {
  GaiosError,
  type Clock,
  type FileStat,
  type FileSystem,
  type OpenFile,
  type OpenMode,
} from '@gaios/sm-base';
import { isShortage, NO_DESCRIPTOR } from './errors.ts';
import { sleep } from './sleep.ts';

const RETRY_MS = 100;

export class PatientFiles implements FileSystem {
  /**
   * How long a call keeps retrying before it fails after all. A change also applies to calls that are already retrying.
   */
  patienceMs: number;
  readonly #inner: FileSystem;
  readonly #clock: Clock;
  readonly #warn: (error: GaiosError) => void;
  #waiting = 0;

  /** `warn` is called once for each shortage. */
  constructor(
    inner: FileSystem,
    options: {
      readonly clock: Clock;
      readonly patienceMs: number;
      readonly warn: (error: GaiosError) => void;
    },
  ) {
    this.#inner = inner;
    this.#clock = options.clock;
    this.#warn = options.warn;
    this.patienceMs = options.patienceMs;
  }

  makeFolder(path: string): Promise<void> {
    return this.#call(() => this.#inner.makeFolder(path));
  }

  list(path: string): Promise<readonly string[]> {
    return this.#call(() => this.#inner.list(path));
  }

  stat(path: string): Promise<FileStat | undefined> {
    return this.#call(() => this.#inner.stat(path));
  }

  open(path: string, mode: OpenMode): Promise<OpenFile> {
    return this.#call(() => this.#inner.open(path, mode));
  }

  rename(from: string, to: string): Promise<void> {
    return this.#call(() => this.#inner.rename(from, to));
  }

  remove(path: string): Promise<void> {
    return this.#call(() => this.#inner.remove(path));
  }

  /**
   * Syncs a folder, and retries only if the folder could not be opened. A failed sync itself is never repeated, since
   * the second one may succeed without having written anything.
   */
  syncFolder(path: string): Promise<void> {
    return this.#call(() => this.#inner.syncFolder(path), NO_DESCRIPTOR);
  }

  freeBytes(path: string): Promise<number> {
    return this.#call(async () => (await this.#inner.freeBytes?.(path)) ?? Infinity);
  }

  async link(from: string, to: string): Promise<boolean> {
    return (await this.#inner.link?.(from, to)) ?? false;
  }

  isSameFile(one: string, other: string): Promise<boolean> {
    return this.#call(async () => (await this.#inner.isSameFile?.(one, other)) ?? false);
  }

  async #call<T>(act: () => Promise<T>, codes?: readonly unknown[]): Promise<T> {
    let waitedMs = 0;
    try {
      for (; ; waitedMs += RETRY_MS) {
        try {
          return await act();
        } catch (error) {
          const passes = error instanceof GaiosError && isShortage(error, codes);
          if (!passes || waitedMs >= this.patienceMs) throw error;
          if (waitedMs === 0 && this.#waiting++ === 0) this.#warn(error);
        }
        await sleep(this.#clock, RETRY_MS);
      }
    } finally {
      if (waitedMs > 0) this.#waiting--;
    }
  }
}
