/** The store of the soak, which runs on a thread. It counts its values, and is slow enough that its queue is never empty. */

import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FolderStateMachine } from 'gaios/engine';

const OPERATION_MS = 10;
const NEVER_CHANGES = new Int32Array(new SharedArrayBuffer(4));

const read = (file: string): { readonly count: number; readonly position?: string } =>
  existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as { count: number }) : { count: 0 };

export class Store extends FolderStateMachine<string, number> {
  readonly smId = 2;

  protected openStore(folder: string): string {
    return join(folder, 'count.json');
  }

  protected closeStore(): void {}

  protected readPosition(file: string): string | undefined {
    return read(file).position;
  }

  protected applyBatch(file: string, operations: readonly unknown[], position: string): number[] {
    const { count } = read(file);
    Atomics.wait(NEVER_CHANGES, 0, 0, OPERATION_MS * operations.length);
    writeFileSync(`${file}.new`, JSON.stringify({ count: count + operations.length, position }));
    renameSync(`${file}.new`, file);
    return operations.map((_, index) => count + index + 1);
  }

  override query(): number {
    return read(this.store).count;
  }
}
