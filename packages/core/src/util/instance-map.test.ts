import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { InstanceMap } from './instance-map.ts';

const step = fc.record({
  what: fc.constantFrom('set', 'delete', 'clear'),
  instanceId: fc.integer({ min: 1, max: 12 }),
  item: fc.string({ maxLength: 2 }),
});

test('behaves like a Map sorted by instance', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const own = new InstanceMap<string>();
      const map = new Map<number, string>();
      for (const { what, instanceId, item } of steps) {
        if (what === 'set') [own, map].forEach((each) => each.set(instanceId, item));
        const deleted = what === 'delete' ? [own, map].map((each) => each.delete(instanceId)) : [];
        if (what === 'clear' && item === '') [own, map].forEach((each) => each.clear());
        expect(deleted[0]).toBe(deleted[1]);
        const sorted = [...map].toSorted(([a], [b]) => a - b);
        expect([...own]).toEqual(sorted);
        expect(own.keys()).toEqual(sorted.map(([id]) => id));
        expect(own.values()).toEqual(sorted.map(([, value]) => value));
        expect([own.size, own.get(instanceId)]).toEqual([map.size, map.get(instanceId)]);
      }
    }),
  );
});

test('items may be replaced during iteration', () => {
  const own = new InstanceMap([
    [3, 'a'],
    [5, 'b'],
  ]);
  for (const [instanceId, item] of own) own.set(instanceId, `${item}!`);
  expect([...own]).toEqual([
    [3, 'a!'],
    [5, 'b!'],
  ]);
});
