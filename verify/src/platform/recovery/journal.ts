/** A `StateMachine` with a `stateHash` that keeps all its entries, and that an image may get wrong. */

import { createHash } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { SnapshotStateMachine, type Snapshot } from '@gaios/sm-base';
import type { Image } from '../images.ts';

export const JOURNAL = 105;

/** An entry ends with a semicolon, so that none is a part of another. */
export const entryOf = (serial: number): string => `entry-${serial};`;

export const entriesIn = (bytes: Uint8Array | string): string[] =>
  Buffer.from(bytes)
    .toString('latin1')
    .match(/entry-\d+;/g) ?? [];

export class Journal extends SnapshotStateMachine<void> {
  readonly smId = JOURNAL;
  entries: string[] = [];
  /** The bug of its image has cost it an entry. */
  hasDropped = false;
  readonly #drops: Image['drops'];

  constructor({ drops }: Image) {
    super();
    this.#drops = drops;
  }

  execute(value: Uint8Array): void {
    this.entries.push(...this.#kept(entriesIn(value), 'commands'));
  }

  override stateHash(): Uint8Array {
    return createHash('sha256').update(this.entries.join('')).digest();
  }

  beginSnapshot(): Snapshot {
    const copy = Buffer.from(this.entries.join(''));
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(copy);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    this.hasDropped = false;
    this.entries = this.#kept(entriesIn(await text(bytes)), 'checkpoints');
  }

  #kept(entries: string[], source: Image['drops']): string[] {
    if (this.#drops !== source) return entries;
    const kept = entries.filter((entry) => !/[05];$/.test(entry));
    this.hasDropped ||= kept.length < entries.length;
    return kept;
  }
}
