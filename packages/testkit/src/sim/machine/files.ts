/**
 * The files port of one process. File operations take time, return to the process through `Process.enter`, and can be
 * told to fail.
 */

import { GaiosError, type Clock, type FileSystem, type OpenFile } from '@gaios/sm-base';
import type { MemoryFiles } from '../../ports/memory-files.ts';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import type { SimDisk } from './disk.ts';
import type { Process } from './process.ts';

export interface SimFilesParts {
  readonly inner: MemoryFiles;
  readonly process: Process;
  readonly disk: SimDisk;
  /** True time. Its timers enter the process. */
  readonly clock: Clock;
  readonly random: SeededRandom;
  /** Called when an operation was made to fail. */
  readonly failed: () => void;
  /** `shortTransfers`: the probability that a read or write ends early. */
  readonly scarcity?: { readonly shortTransfers: number; readonly noDescriptors: boolean };
}

/** Duration of an operation, ms. */
const OPERATION_MS: readonly [number, number] = [0.01, 0.1];

type Work<T> = () => Promise<T>;

export class SimFiles implements FileSystem {
  readonly #parts: SimFilesParts;

  constructor(parts: SimFilesParts) {
    this.#parts = parts;
  }

  makeFolder(path: string): Promise<void> {
    return this.run(() => this.#parts.inner.makeFolder(path));
  }

  list(path: string): Promise<readonly string[]> {
    return this.run(() => this.#parts.inner.list(path));
  }

  stat(path: string): ReturnType<FileSystem['stat']> {
    // Every start looks for this file. That draws no random number, so that recorded scenarios keep their course.
    if (path === '/skips.json') return this.#parts.inner.stat(path);
    return this.run(() => this.#parts.inner.stat(path));
  }

  open(path: string, mode: Parameters<FileSystem['open']>[1]): Promise<OpenFile> {
    return this.run(async () => {
      if (this.#parts.scarcity?.noDescriptors !== true)
        return new SimFile(this, await this.#parts.inner.open(path, mode));
      this.#parts.failed();
      throw new GaiosError('STORAGE_IO', 'a file operation fails', {
        facts: { injected: true, systemCode: 'EMFILE' },
      });
    });
  }

  rename(from: string, to: string): Promise<void> {
    return this.run(() => this.#parts.inner.rename(from, to));
  }

  remove(path: string): Promise<void> {
    const [, groupIdx, instanceId] =
      /^\/checkpoints\/(\d+)\/(?:\.gone-|damaged-)?(\d+)-\w+$/.exec(path) ?? [];
    return this.run(async () => {
      const { inner, disk } = this.#parts;
      const isWhole = groupIdx !== undefined && disk.volume?.find(`${path}/manifest`) !== undefined;
      await inner.remove(path);
      if (isWhole) disk.onDeleted(Number(groupIdx), Number(instanceId));
    });
  }

  syncFolder(path: string): Promise<void> {
    return this.run(() => this.#parts.inner.syncFolder(path));
  }

  /** @internal Returns how many of these bytes one system call transfers. */
  transferred(length: number): number {
    const { scarcity, random } = this.#parts;
    const chance = scarcity?.shortTransfers ?? 0;
    return length > 1 && chance > 0 && random.chance(chance) ? 1 + random.below(length - 1) : length;
  }

  /** @internal */
  async run<T>(work: Work<T>): Promise<T> {
    if (!this.#parts.process.call()) return new Promise(() => {});
    try {
      return await this.#work(work);
    } finally {
      await this.#passed();
    }
  }

  /** An operation that fails may still have taken effect. */
  async #work<T>(work: Work<T>): Promise<T> {
    const { disk, random, failed } = this.#parts;
    const isBroken = disk.broken !== undefined;
    if (!isBroken && !(disk.fileFailures > 0 && random.chance(disk.fileFailures))) return work();
    failed();
    if (random.chance(0.5)) await work();
    throw new GaiosError(disk.broken ?? 'STORAGE_IO', 'a file operation fails', {
      facts: { injected: true },
    });
  }

  /** Waits for the duration of an operation. Never resolves if the process dies before. */
  #passed(): Promise<void> {
    const { clock, disk, random } = this.#parts;
    const ms = random.between(...OPERATION_MS) * disk.slowness;
    return new Promise((resolve) => void clock.setTimer(ms, resolve));
  }
}

class SimFile implements OpenFile {
  readonly #files: SimFiles;
  readonly #inner: OpenFile;

  constructor(files: SimFiles, inner: OpenFile) {
    this.#files = files;
    this.#inner = inner;
  }

  read(buffer: Uint8Array, position: number): Promise<number> {
    return this.#files.run(() =>
      this.#inner.read(buffer.subarray(0, this.#files.transferred(buffer.length)), position),
    );
  }

  /** The port continues a short write. The disk may fail or fill up, or the process die, before the rest is written. */
  async write(bytes: Uint8Array, position: number): Promise<void> {
    const length = this.#files.transferred(bytes.length);
    await this.#files.run(() => this.#inner.write(bytes.subarray(0, length), position));
    if (length < bytes.length) await this.write(bytes.subarray(length), position + length);
  }

  truncate(size: number): Promise<void> {
    return this.#files.run(() => this.#inner.truncate(size));
  }

  size(): Promise<number> {
    return this.#files.run(() => this.#inner.size());
  }

  sync(): Promise<void> {
    return this.#files.run(() => this.#inner.sync());
  }

  /** Not delayed and never fails, because a failing close would test nothing. */
  close(): Promise<void> {
    return this.#inner.close();
  }
}
