/** A store for the log archive in memory, which records its requests. */

import { GaiosError } from '@gaios/sm-base';
import type { ArchiveStore } from '../../src/archive/store.ts';

export class MemoryStore implements ArchiveStore {
  readonly files = new Map<string, Uint8Array>();
  requests: string[] = [];
  state: 'up' | 'away' | 'hangs' = 'up';

  get pieces(): string[] {
    return [...this.files.keys()].filter((path) => /\/\d{12}-/.test(path)).toSorted();
  }

  async list(folder: string): Promise<string[]> {
    await this.#request('list');
    const below = [...this.files.keys()].filter((path) => path.startsWith(`${folder}/`));
    return [...new Set(below.map((path) => path.slice(folder.length + 1).split('/')[0]))];
  }

  async *read(path: string): AsyncGenerator<Uint8Array> {
    await this.#request('read');
    yield this.files.get(path)!;
  }

  async put(path: string, bytes: Uint8Array): Promise<void> {
    await this.#request('put');
    this.files.set(path, bytes);
  }

  async remove(path: string): Promise<void> {
    await this.#request('remove');
    this.files.delete(path);
  }

  async #request(kind: string): Promise<void> {
    this.requests.push(kind);
    if (this.state === 'away') throw new GaiosError('S3_FAILED', 'no route');
    if (this.state === 'hangs') await new Promise(() => {});
  }
}
