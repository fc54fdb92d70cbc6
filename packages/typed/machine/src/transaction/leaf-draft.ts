/**
 * The draft of bytes or of a date. Native functions refuse a proxy of these, so the handler gets a copy, which the
 * commit writes back. The copy also hides how the base lies in memory, which differs after a snapshot.
 */

import { encodeValue } from '@gaios/codec';
import type { WriteHash } from '../hashes/writes.ts';
import type { Change } from './draft.ts';
import { notEncodable, pathTo, type PathNode } from './path.ts';

export type LeafKind = 'bytes' | 'buffer' | 'date';

export const isLeaf = (kind: string): kind is LeafKind =>
  kind === 'bytes' || kind === 'buffer' || kind === 'date';

/** Has the codec judge a value that holds no others, so that a snapshot and a commit have one rule and one message. */
export const checkWithCodec = (value: unknown, parent: PathNode | undefined, at: unknown): void => {
  encodeValue(value, { name: pathTo(parent, at), bytesMax: Infinity, exact: true });
};

/** Taken now, since the global is replaced by handlers and by fake timers. */
const NativeDate = Date;

/** The codec takes all bytes up to this length. */
const BYTES_UNCHECKED_MAX = 2 ** 30;

export const checkLeaf = (kind: LeafKind, leaf: object, parent: PathNode | undefined, at: unknown): void => {
  const isUsual =
    kind === 'date' ? Reflect.ownKeys(leaf).length === 0 : (leaf as Uint8Array).length <= BYTES_UNCHECKED_MAX;
  if (!isUsual) checkWithCodec(leaf, parent, at);
};

export const copyLeaf = (kind: LeafKind, leaf: object): object => {
  if (kind === 'date') return new NativeDate((leaf as Date).getTime());
  const { length } = leaf as Uint8Array;
  const copy = kind === 'buffer' ? Buffer.alloc(length) : new Uint8Array(length);
  // Even copying nothing fails if the memory of the source was transferred.
  if (length > 0) copy.set(leaf as Uint8Array);
  return copy;
};

export class LeafDraft implements Change {
  readonly base: object;
  readonly visible: object;
  readonly #kind: LeafKind;
  readonly #parent: PathNode | undefined;
  readonly #at: unknown;

  constructor(kind: LeafKind, base: object, parent: PathNode | undefined, at: unknown) {
    this.base = base;
    this.visible = copyLeaf(kind, base);
    this.#kind = kind;
    this.#parent = parent;
    this.#at = at;
  }

  get isChanged(): boolean {
    const { base, visible } = this;
    if (this.#kind === 'date') return !Object.is(Number(base), Number(visible));
    return Buffer.compare(base as Uint8Array, visible as Uint8Array) !== 0;
  }

  prepare(): void {
    const { base, visible } = this;
    checkLeaf(this.#kind, visible, this.#parent, this.#at);
    if (this.#kind !== 'date' && (visible as Uint8Array).length !== (base as Uint8Array).length)
      throw notEncodable(this.#parent, this.#at, 'its memory was transferred; transfer a copy');
  }

  hashRest(writes: WriteHash): void {
    if (this.isChanged) writes.value(this.visible, this.#parent, this.#at);
  }

  apply(): void {
    const { base, visible } = this;
    if (this.#kind === 'date') (base as Date).setTime(Date.prototype.getTime.call(visible));
    else if ((base as Uint8Array).length > 0) (base as Uint8Array).set(visible as Uint8Array);
  }
}
