/**
 * Keeps the identity of the objects of a state. Whether an object is shared shows only after it was written, so the
 * tags are inserted at the end. That spares a second walk, and objects that occur once get no tag.
 */

import * as cbor from './format.ts';
import { LimitExceeded, Writer } from './writer.ts';

export class Sharing {
  private readonly offsets = new Map<object, number>();
  /** Where a reference belongs, and where the object that it means begins. Ordered by `at`. */
  private readonly references: { readonly at: number; readonly target: number }[] = [];
  private readonly views = new Map<ArrayBufferLike, Uint8Array[]>();

  /** Notes an object that occurs at this offset. If it occurred before, a reference will take its place. */
  isRepeated(object: object, at: number): boolean {
    const target = this.offsets.get(object);
    if (target !== undefined) this.references.push({ at, target });
    else if (this.offsets.size < cbor.ENTRIES_MAX) this.offsets.set(object, at);
    else throw new LimitExceeded(cbor.ENTRIES_MAX, 'objects');
    return target !== undefined;
  }

  addView(view: Uint8Array): void {
    if (view.length === 0) return;
    const others = this.views.get(view.buffer);
    if (others === undefined) this.views.set(view.buffer, [view]);
    else others.push(view);
  }

  /** A view that shares bytes with another. A write to one would no longer show in the other after decoding. */
  findOverlap(): Uint8Array | undefined {
    for (const views of this.views.values()) {
      let end = 0;
      for (const view of views.toSorted((a, b) => a.byteOffset - b.byteOffset)) {
        if (view.byteOffset < end) return view;
        end = view.byteOffset + view.length;
      }
    }
    return undefined;
  }

  insertTags(plain: Uint8Array): Uint8Array {
    if (this.references.length === 0) return plain;
    const targets = [...new Set(this.references.map(({ target }) => target))].toSorted((a, b) => a - b);
    const indexes = new Map(targets.map((target, index) => [target, index]));
    const writer = new Writer(Infinity);
    let copied = 0;
    let marked = 0;
    const copyUpTo = (end: number): void => {
      if (end > copied) writer.raw(plain.subarray(copied, end));
      copied = end;
    };
    for (const { at, target } of this.references) {
      // A reference has no bytes yet, so an object at the same offset comes after it.
      while ((targets[marked] ?? Infinity) < at) {
        copyUpTo(targets[marked++]!);
        writer.head(cbor.TAG, cbor.TAG_SHAREABLE);
      }
      copyUpTo(at);
      writer.head(cbor.TAG, cbor.TAG_SHARED_REFERENCE);
      writer.head(cbor.UNSIGNED, indexes.get(target)!);
    }
    copyUpTo(plain.length);
    return writer.finish();
  }
}
