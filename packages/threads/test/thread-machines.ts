/** The machines of threads.test.ts. A value is the text of a command. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { threadId } from 'node:worker_threads';
import { SnapshotStateMachine, type ExecuteContext, type Slices } from '@gaios/sm-base';
import { FolderStateMachine } from '../../sm-folder/src/internal.ts';

/** A worker can serialize this, but the main thread cannot read it. */
const deep = () => JSON.parse(`${'{"a":'.repeat(3000)}1${'}'.repeat(3000)}`);

export class Memory extends SnapshotStateMachine {
  readonly smId = 1;
  #count = 0;
  #hasThrown = 0;
  #hadBuffer = false;
  readonly #given: { kind: string; options: unknown };

  constructor(given: { kind: string; options: unknown }) {
    super();
    this.#given = given;
  }

  execute(value: Uint8Array, { smCtx }: ExecuteContext<{ before?: number }>): unknown {
    const [command, file = ''] = Buffer.from(value).toString().split(' ');
    if (command === 'throw' && this.#hasThrown++ === 0) throw new Error('not now');
    if (command === 'exit' && !existsSync(file)) {
      writeFileSync(file, '');
      process.exit(3);
    }
    if (command === 'wait')
      while (!existsSync(file)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    if (smCtx?.ctx) smCtx.ctx.before = this.#count;
    this.#count++;
    this.#hadBuffer = Buffer.isBuffer(value);
    if (command === 'deep') return deep();
    return command === 'function' ? () => {} : this.#count;
  }

  override query(query: unknown): unknown {
    if (query === 'fail')
      throw Object.assign(new RangeError('no such thing', { cause: new Error('why') }), { code: 7 });
    if (query === 'crash')
      setImmediate(() => {
        throw new Error('uncaught');
      });
    if (query === 'deep') return deep();
    if (query === 'deep error') throw Object.assign(new Error('deep'), { deep: deep() });
    if (query === 'given') return [this.#given.kind, this.#given.options, this.#hadBuffer];
    if (query === 'bytes') return Buffer.from('text');
    return query === 'thread' ? threadId : this.#count;
  }

  beginSnapshot(_groupIdx: number, slices?: Slices) {
    const release = slices?.hold() ?? (() => {});
    const count = () => this.#count;
    async function* bytes() {
      await slices?.pause();
      yield Buffer.from(`${count()}${' '.repeat(600_000)}`);
      release();
    }
    return { bytes: bytes(), abort: release };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>) {
    this.#count = (await json(bytes)) as number;
  }
}

const read = (file: string): { count: number; position?: string } =>
  existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { count: 0 };

export class Stored extends FolderStateMachine<string, number> {
  readonly smId = 2;

  protected openStore(folder: string) {
    return join(folder, 'data');
  }
  protected closeStore(file: string) {
    writeFileSync(`${file}.closed`, '');
  }
  protected readPosition(file: string) {
    return read(file).position;
  }
  protected applyBatch(file: string, operations: readonly unknown[], position: string) {
    const { count } = read(file);
    writeFileSync(file, JSON.stringify({ count: count + operations.length, position }));
    return operations.map((_, at) => count + at + 1);
  }
  override query() {
    return read(this.store).count;
  }
}
