/**
 * The elements of an array with its pending changes, as a piece table: a list of pieces, each a range of the base or an
 * array of its own. So inserting and removing cost nothing for the elements that only move.
 *
 * A range that lies beyond the end of the base is a *gap*. Its elements are holes until they are assigned, so a far index
 * or a great length takes no memory.
 */

import { ABSENT } from './draft.ts';

interface Range {
  readonly start: number;
  readonly length: number;
}

type Piece = Range | unknown[];

/** More pieces are joined into one array. That costs less than the splices that made them would on a plain array. */
const PIECES_MAX = 32;
/** Arguments lie on the stack. */
const SPREAD_MAX = 1024;

/** Adds holes. V8 would reserve memory for them if the length were assigned, but does not for a far index. */
export const lengthen = (array: unknown[], length: number): unknown[] => {
  if (array.length >= length) return array;
  array[length - 1] = undefined;
  Reflect.deleteProperty(array, length - 1);
  return array;
};

const splice = (array: unknown[], start: number, count: number, items: readonly unknown[]): void => {
  const isAtEnd = start + count === array.length;
  // V8 shifts without moving the other elements, if it can.
  if (start === 0 && count === 1 && items.length === 0) array.shift();
  else if (!isAtEnd && items.length <= SPREAD_MAX) array.splice(start, count, ...items);
  else {
    const rest = array.slice(start + count);
    if (start < array.length) array.length = start;
    for (const item of items) array.push(item);
    // `forEach` passes over holes, so they stay.
    const restStart = array.length;
    rest.forEach((item, index) => (array[restStart + index] = item));
    if (!isAtEnd) array.length = restStart + rest.length;
  }
};

export class Elements {
  length: number;
  readonly #base: unknown[];
  /** The ranges of the base are in its order. */
  #pieces: Piece[];
  /** New values within the ranges, by their index in the base. `ABSENT` is a hole. */
  #changed: Map<number, unknown> | undefined;
  /** Where the next gap starts. */
  #gapsEnd: number;

  constructor(base: unknown[]) {
    this.#base = base;
    this.length = base.length;
    // Beyond the base even if that is empty.
    this.#gapsEnd = base.length + 1;
    this.#pieces = [{ start: 0, length: base.length }];
  }

  /** Whether it may have far more holes than elements. */
  get isSparse(): boolean {
    return this.#pieces.some((piece) => this.#isGap(piece));
  }

  /** `ABSENT` for a hole, and beyond the end. */
  get(index: number): unknown {
    let offset = index;
    for (const piece of this.#pieces) {
      if (offset >= piece.length) offset -= piece.length;
      else if (Array.isArray(piece)) return offset in piece ? piece[offset] : ABSENT;
      else {
        const at = piece.start + offset;
        if (this.#changed?.has(at) === true) return this.#changed.get(at);
        return at < this.#base.length ? this.#base[at] : ABSENT;
      }
    }
    return ABSENT;
  }

  /** Visits the elements from `start` up to `end` that are no holes. A gap costs only as much as was assigned. */
  forEach(start: number, end: number, visit: (value: unknown, index: number) => void): void {
    const visitAt = (index: number): void => {
      const value = this.get(index);
      if (value !== ABSENT) visit(value, index);
    };
    let offset = 0;
    for (const piece of this.#pieces) {
      const from = Math.max(start, offset);
      const to = Math.min(end, offset + piece.length);
      const shift = offset;
      if (this.#isGap(piece) && to - from > (this.#changed?.size ?? 0))
        Array.from(this.#changed?.keys() ?? [], (at) => shift + at - (piece as Range).start)
          .filter((index) => index >= from && index < to)
          .toSorted((a, b) => a - b)
          .forEach(visitAt);
      else for (let index = from; index < to; index++) visitAt(index);
      offset += piece.length;
    }
  }

  /** `ABSENT` makes a hole. */
  set(index: number, value: unknown): void {
    if (index === this.length && !this.#isGap(this.#pieces.at(-1))) this.replace(index, 0, [undefined]);
    else if (index >= this.length) this.resize(index + 1);
    // A map is slower than an array, so many changes pay for a copy.
    const changes = this.#changed?.size ?? 0;
    if (changes > PIECES_MAX && changes > this.length / 8) this.join();
    let offset = index;
    for (const piece of this.#pieces) {
      if (offset < piece.length) {
        if (!Array.isArray(piece)) (this.#changed ??= new Map()).set(piece.start + offset, value);
        else if (value === ABSENT) Reflect.deleteProperty(piece, offset);
        else piece[offset] = value;
        return;
      }
      offset -= piece.length;
    }
  }

  resize(length: number): void {
    if (length <= this.length) return this.replace(length, this.length - length, []);
    const last = this.#pieces.at(-1) as Range | undefined;
    const gap = this.#newGap(length - this.length);
    if (this.#isGap(last) && last!.start + last!.length === gap.start)
      this.#pieces[this.#pieces.length - 1] = { start: last!.start, length: last!.length + gap.length };
    else this.#pieces.push(gap);
    this.length = length;
  }

  /** Makes the pieces one array, which the caller may rearrange. That takes memory for each hole, too. */
  join(): unknown[] {
    const [first] = this.#pieces;
    const all =
      this.#pieces.length === 1 && Array.isArray(first)
        ? first
        : ([] as unknown[]).concat(...this.#pieces.map((piece) => this.#listed(piece)));
    this.#pieces = [all];
    this.#changed = undefined;
    return all;
  }

  /** As `splice`, with bounds that lie within the array. It may keep `items`. */
  replace(start: number, count: number, items: unknown[]): void {
    const { length } = this;
    this.length += items.length - count;
    let offset = start;
    for (const piece of this.#pieces) {
      if (Array.isArray(piece) && offset >= 0 && offset + count <= piece.length)
        return splice(piece, offset, count, items);
      offset -= piece.length;
    }
    const pieces: Piece[] = [];
    this.#cut(0, start, pieces);
    if (items.length > 0) pieces.push(items);
    this.#cut(start + count, length, pieces);
    this.#pieces = pieces;
    if (pieces.length <= PIECES_MAX) return;
    if (this.isSparse) this.#joinInGap();
    else this.join();
  }

  /** Exchanges every element that is not in the base at its place. A hole is passed as `ABSENT`, and `exchange` must throw. */
  mapChanged(exchange: (value: unknown, index: number) => unknown): void {
    const changed = this.#changed;
    this.#changed = changed && new Map();
    let offset = 0;
    this.#pieces.forEach((piece, position) => {
      if (Array.isArray(piece))
        for (let at = 0; at < piece.length; at++)
          piece[at] = exchange(at in piece ? piece[at] : ABSENT, offset + at);
      else if (this.#isGap(piece)) {
        const filled: unknown[] = (this.#pieces[position] = []);
        for (let at = piece.start; filled.length < piece.length; at++)
          filled.push(exchange(changed?.has(at) === true ? changed.get(at) : ABSENT, offset + filled.length));
      } else if (changed !== undefined)
        for (const [at, value] of changed)
          if (at >= piece.start && at < piece.start + piece.length)
            this.#changed!.set(at, exchange(value, offset + at - piece.start));
      offset += piece.length;
    });
  }

  /** The ranges of the base that stay. */
  get kept(): Range[] {
    return this.#pieces.filter((piece): piece is Range => !Array.isArray(piece));
  }

  /** Writes the changes to the base. `mapChanged` must have passed. */
  apply(): void {
    const base = this.#base;
    this.#changed?.forEach((value, at) => (base[at] = value));
    // From the back, so that the ranges in front stay where they are.
    let end = base.length;
    let items: unknown[] = [];
    const fillFrom = (start: number): void => {
      if (start < end || items.length > 0) splice(base, start, end - start, items);
    };
    for (const piece of this.#pieces.toReversed()) {
      if (Array.isArray(piece)) items = items.length === 0 ? piece : piece.concat(items);
      else {
        fillFrom(piece.start + piece.length);
        end = piece.start;
        items = [];
      }
    }
    fillFrom(0);
  }

  #isGap(piece: Piece | undefined): boolean {
    return piece !== undefined && !Array.isArray(piece) && piece.start > this.#base.length;
  }

  #newGap(length: number): Range {
    const start = this.#gapsEnd;
    this.#gapsEnd += length;
    return { start, length };
  }

  #joinInGap(): void {
    const changed = new Map<number, unknown>();
    const start = this.#base.length + 1;
    this.forEach(0, this.length, (value, index) => changed.set(start + index, value));
    this.#gapsEnd = start;
    this.#pieces = [this.#newGap(this.length)];
    this.#changed = changed;
  }

  /** Adds the pieces for the elements from `start` up to `end` to a list. */
  #cut(start: number, end: number, into: Piece[]): void {
    let offset = 0;
    for (const piece of this.#pieces) {
      const from = Math.max(start - offset, 0);
      const to = Math.min(end - offset, piece.length);
      offset += piece.length;
      if (from >= to) continue;
      if (to - from === piece.length) into.push(piece);
      else
        into.push(
          Array.isArray(piece) ? piece.slice(from, to) : { start: piece.start + from, length: to - from },
        );
    }
  }

  #listed(piece: Piece): unknown[] {
    if (Array.isArray(piece)) return piece;
    const { start, length } = piece;
    const items = lengthen(this.#base.slice(start, start + length), length);
    this.#changed?.forEach((value, at) => {
      if (at < start || at >= start + length) return;
      if (value === ABSENT) Reflect.deleteProperty(items, at - start);
      else items[at - start] = value;
    });
    return items;
  }
}
