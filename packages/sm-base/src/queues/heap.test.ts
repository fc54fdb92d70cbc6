import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { Heap } from './heap.ts';

const rank = fc.oneof(fc.nat(5), fc.constant(Infinity));
/** Random steps, each with an item and its new rank. A step without a rank removes the item. */
const steps = fc.array(fc.tuple(fc.nat(20), fc.option(rank)), { maxLength: 100, size: 'max' });

test('agrees with a sorted list, whatever is added, moved and removed', () => {
  fc.assert(
    fc.property(steps, (all) => {
      const heap = new Heap((a, b) => a.id < b.id);
      const items = Array.from({ length: 21 }, (_, id) => ({ id, heapIndex: -1, rank: null }));
      for (const [id, to] of all) {
        items[id].rank = to;
        if (to === null) heap.remove(items[id]);
        else heap.set(items[id], to);
      }
      const sorted = items.filter((each) => each.rank !== null).toSorted((a, b) => a.rank - b.rank || 0);
      expect(heap.firstRank).toBe(sorted[0]?.rank ?? Infinity);
      expect(heap.countUpTo(2, 4)).toBe(Math.min(4, sorted.filter((each) => each.rank <= 2).length));
      expect(Array.from({ length: heap.size }, () => heap.pop())).toEqual(sorted);
      expect(items.filter(({ heapIndex }) => heapIndex !== -1)).toEqual([]);
    }),
  );
});
