/**
 * Keeps the identity of the objects of a state. Whether an object is shared shows only after it was written, so a first
 * walk counts the occurrences, and a second one writes the tags. Objects that occur once get no tag.
 */

import * as cbor from './format.ts';
import { LargeMap, LargeSet } from './large-map.ts';
import type { Pinned } from './lazy.ts';
import { headLength, LimitExceeded, type Writer } from './writer.ts';

export interface Sharing {
  /** Called before an object is written. Returns true if it occurred before, so that a reference takes its place. */
  isRepeated(object: object, writer: Writer): boolean;
}

const OBJECTS_PER_STEP = 8192;

/** For the first walk, which writes neither tags nor references. */
export class Occurrences implements Sharing {
  private readonly seen: LargeSet;
  /** How often each shared object has occurred after its first time. */
  private readonly repeats: LargeMap<object, number>;

  constructor(pinned?: Pinned) {
    this.seen = new LargeSet(pinned);
    this.repeats = new LargeMap(pinned);
  }

  get hasRepeats(): boolean {
    return this.repeats.size > 0;
  }

  isRepeated(object: object, writer: Writer): boolean {
    const { seen, repeats } = this;
    if (seen.add(object)) {
      if (writer.isBounded && seen.size > cbor.ENTRIES_MAX)
        throw new LimitExceeded(cbor.ENTRIES_MAX, 'objects');
      return false;
    }
    const count = repeats.get(object);
    if (count === undefined) repeats.add(object, 1);
    else repeats.replace(object, count + 1);
    return true;
  }

  /** Numbers the shared objects in the order of their first occurrence, and yields now and then. */
  *number(tags: Tags): Generator<void> {
    if (!this.hasRepeats) return;
    // The numbers take the place of the counts, which spares a second map.
    tags.numbers = this.repeats;
    let passed = 0;
    for (const object of this.seen) {
      const count = this.repeats.get(object);
      if (count !== undefined) this.repeats.replace(object, tags.add(count));
      if (++passed % OBJECTS_PER_STEP === 0) yield;
    }
  }
}

/** Not linear, so that wrong references are unlikely to cancel out. */
const weightOf = (number: number): number => {
  const spread = Math.imul(number + 1, 0x9e3779b1);
  return Math.imul(spread ^ (spread >>> 15), 0x85ebca6b);
};

/** For the second walk. */
export class Tags implements Sharing {
  /** The bytes of all tags and references. */
  length = 0;
  numbers: LargeMap<object, number> | undefined;
  /** Where each tag and reference begins and ends in the present piece. */
  readonly spans: number[] = [];
  private count = 0;
  private marked = 0;
  /** The weights of the references that are still to come. */
  private owed = 0;
  private isInOrder = true;

  /** Whether the second walk has met the shared objects as the first one did. */
  get isComplete(): boolean {
    return this.isInOrder && this.marked === this.count && this.owed === 0;
  }

  /** Returns the number of the next shared object. */
  add(references: number): number {
    const number = this.count++;
    this.length += headLength(cbor.TAG_SHAREABLE);
    this.length += references * (headLength(cbor.TAG_SHARED_REFERENCE) + headLength(number));
    this.owed = (this.owed + Math.imul(references, weightOf(number))) | 0;
    return number;
  }

  isRepeated(object: object, writer: Writer): boolean {
    const number = this.numbers?.get(object);
    if (number === undefined) return false;
    const start = writer.length;
    const isFirst = number === this.marked;
    if (isFirst) {
      this.marked++;
      writer.head(cbor.TAG, cbor.TAG_SHAREABLE);
    } else {
      this.isInOrder &&= number < this.marked;
      this.owed = (this.owed - weightOf(number)) | 0;
      writer.head(cbor.TAG, cbor.TAG_SHARED_REFERENCE);
      writer.head(cbor.UNSIGNED, number);
    }
    if (!writer.isBounded) this.spans.push(start, writer.length);
    return !isFirst;
  }
}
