/**
 * Runs one query for every slot of a machine (docs/growing.md, "Visit all keys"). Each request is an ordinary read of the first
 * slot that is still open, so it follows moves and is repeated like any other. It also names the other open slots, and the
 * group answers for those that it owns.
 */

import { decodeValue } from '@gaios/codec';
import { ScannedSlots } from '../call.ts';
import type { SlotResult } from '../types.ts';

/** A request names at most this many slots, which are all slots of a class with 256 first groups. */
const SLOTS_NAMED_MAX = 65_536;

/** Reads `slot`. Bit `n` of `openSlots`, counted from the lowest bit of the first byte, stands for the slot `slot + n`. */
type Read = (slot: number, openSlots: Uint8Array) => Promise<unknown>;

export async function* scanSlots(slotCount: number, read: Read): AsyncGenerator<SlotResult, undefined> {
  const isVisited = new Uint8Array(slotCount);
  for (let first = 0; first >= 0; first = isVisited.indexOf(0, first)) {
    const named = isVisited.subarray(first, first + SLOTS_NAMED_MAX);
    const openSlots = new Uint8Array(Math.ceil(named.length / 8));
    for (const [at, visited] of named.entries()) if (visited === 0) openSlots[at >> 3]! |= 1 << (at & 7);
    const answer = await read(first, openSlots);
    if (answer instanceof ScannedSlots)
      for (const [slot, bytes] of answer.results) {
        isVisited[slot] = 1;
        yield { slot, result: decodeValue(bytes) };
      }
    else {
      // The result fills an answer by itself, or the node runs Gaios 0.12.0.
      isVisited[first] = 1;
      yield { slot: first, result: answer };
    }
  }
}
