/** A user's module whose keys can move: a list of numbers for each key. A page has one key. */

import {
  slotOfKey,
  SnapshotStateMachine,
  type ExecuteContext,
  type SlotPage,
  type Snapshot,
} from 'gaios/engine';

const encode = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
const decode = (bytes: Uint8Array): unknown => JSON.parse(Buffer.from(bytes).toString());

export class Shards extends SnapshotStateMachine<number> {
  static readonly groups = 2;
  readonly smId = 1;
  lists = new Map<string, number[]>();

  keysOf(slot: number | undefined): string[] {
    return [...this.lists.keys()].filter((key) => slotOfKey(key, Shards.groups) === slot).toSorted();
  }

  /** A value is `[key, ...numbers]` as JSON, and so is a page. */
  execute(value: Uint8Array, { slot, move }: ExecuteContext): number {
    if (move === 'drop')
      return this.keysOf(slot).filter((key, at) => at < 8 && this.lists.delete(key)).length;
    const [key, ...numbers] = decode(value) as [string, ...number[]];
    const list = [...(this.lists.get(key) ?? []), ...numbers];
    this.lists.set(key, list);
    return list.length;
  }

  /** Without a key, all lists of the group. */
  override query(key?: string): unknown {
    return key === undefined ? Object.fromEntries(this.lists) : [...(this.lists.get(key) ?? [])];
  }

  override exportSlot(slot: number, after: string | undefined): SlotPage | undefined {
    const last = this.keysOf(slot).find((key) => after === undefined || key > after);
    return last === undefined ? undefined : { bytes: encode([last, ...this.lists.get(last)!]), last };
  }

  override beginSnapshot(): Snapshot {
    const bytes = encode([...this.lists].toSorted(([a], [b]) => (a < b ? -1 : 1)));
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(bytes);
    };
    return { bytes: pieces(), abort: () => {} };
  }

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of bytes) pieces.push(piece);
    this.lists = new Map(decode(Buffer.concat(pieces)) as [string, number[]][]);
  }
}
