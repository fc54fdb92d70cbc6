/** V8 ends a process whose heap is full. So work that may as well fail asks for room before it takes much. */

import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { GaiosError } from '@gaios/sm-base';
import { heapLimitBytes, oldHeapBytes } from './heap.ts';

const MiB = 2 ** 20;
/** Above the first share of the heap, V8 gives up if collections take most of the time. The gap keeps our own ones rare. */
const COLLECTED_ABOVE = 0.8;
const REFUSED_ABOVE = 0.75;

export interface HeapRoom {
  /** With the garbage. */
  readonly usedBytes: () => number;
  readonly limitBytes: () => number;
  /** @throws GaiosError CHECKPOINT_TOO_LARGE */
  readonly reserve: (bytes: number) => void;
}

const collectGarbage = (): void => {
  if (globalThis.gc !== undefined) return globalThis.gc();
  setFlagsFromString('--expose-gc');
  runInNewContext('globalThis.gc?.()');
  setFlagsFromString('--no-expose-gc');
};

const reserve = (bytes: number): void => {
  const limit = heapLimitBytes();
  // Young objects may all survive, and must still fit after a large allocation.
  const used = bytes >= MiB ? getHeapStatistics().used_heap_size : oldHeapBytes();
  if (used + bytes <= COLLECTED_ABOVE * limit) return;
  // Otherwise the garbage of one attempt would fail all later ones on an idle node.
  collectGarbage();
  const needed = getHeapStatistics().used_heap_size + bytes;
  if (needed <= REFUSED_ABOVE * limit) return;
  throw new GaiosError(
    'CHECKPOINT_TOO_LARGE',
    `the heap is too full: reading the state would fill at least ${Math.round(needed / MiB)} of its ${Math.round(limit / MiB)} MiB. Restart the node with a larger --max-old-space-size in NODE_OPTIONS, or delete data`,
    { facts: { neededBytes: needed, limitBytes: limit } },
  );
};

export const processHeap: HeapRoom = { limitBytes: heapLimitBytes, usedBytes: oldHeapBytes, reserve };
