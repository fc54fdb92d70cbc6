/** Measures what a node writes for a checkpoint of a store whose large files have not changed. */

import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FolderStateMachine, Node } from 'gaios/engine';
import { serveChild } from '../harness/serve-child.ts';
import { writtenBytesOf } from '../harness/usage.ts';

const TABLES = 100;

/** A machine whose only operation writes tables that never change, as LevelDB and RocksDB keep them. */
class Tables extends FolderStateMachine<string, void> {
  readonly smId = 1;

  protected openStore(folder: string): string {
    return folder;
  }

  protected closeStore(): void {}

  protected readPosition(folder: string): string | undefined {
    const path = join(folder, 'position');
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  }

  protected applyBatch(
    folder: string,
    operations: readonly { value: Uint8Array }[],
    position: string,
  ): void[] {
    for (const { value } of operations) {
      const [name = '', bytes] = Buffer.from(value).toString().split(' ');
      writeFileSync(join(folder, name), randomBytes(Number(bytes)), { flush: true });
    }
    writeFileSync(join(folder, 'position'), position);
    return operations.map(() => {});
  }

  protected override isImmutable(file: string): boolean {
    return file.endsWith('.sst');
  }
}

interface Asked {
  readonly folder: string;
  readonly address: string;
  readonly bytes: number;
}

const written = (): number => writtenBytesOf(readFileSync('/proc/self/io', 'utf8'));

const measure = async ({ folder, address, bytes }: Asked): Promise<unknown> => {
  const node = await Node.run({
    nodeId: 1,
    nodes: [{ nodeId: 1, address }],
    dataDir: folder,
    timeoutMs: 600_000,
    stateMachines: () => [new Tables({ directory: join(folder, 'machines') })],
  });
  try {
    for (let table = 0; table < TABLES; table++)
      await node.propose(0, Buffer.from(`${table}.sst ${Math.ceil(bytes / TABLES)}`), 1);
    await node.checkpoint(0);
    const before = written();
    await node.checkpoint(0);
    const cost = written() - before;
    const note = `${cost} bytes for a store of ${bytes} bytes in ${TABLES} tables`;
    return { values: { 'checkpoint/unchanged': (100 * cost) / bytes }, note };
  } finally {
    await node.close();
  }
};

serveChild({ measure });
