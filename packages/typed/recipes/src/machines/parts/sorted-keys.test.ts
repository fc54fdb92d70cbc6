import { SeededRandom } from '@gaios/testkit';
import { expect, test } from '@jest/globals';
import { sortedNames } from './pages.ts';
import { deleteKey, insertKey, keysWith, sortedKeysOf } from './sorted-keys.ts';

const random = new SeededRandom(1);
const draw = () => random.below(6_000).toString(7).slice(random.below(2));

test('the keys are those of a sorted set, while leaves split and vanish', () => {
  const twin = new Set(Array.from({ length: 600 }, draw));
  const keys = sortedKeysOf([...twin].toSorted());
  const expectAlike = () => {
    for (const [prefix, after] of [[''], ['1'], ['', draw()], ['2', '1'], ['3', '34'], ['4', '5']])
      expect([...keysWith(keys, prefix, after)].join()).toBe(
        [...twin]
          .filter((key) => key.startsWith(prefix) && !(key <= after))
          .toSorted()
          .join(),
      );
  };
  for (const _ of [1, 2]) {
    for (const key of Array.from({ length: 6_000 }, draw))
      if (twin.size < twin.add(key).size) insertKey(keys, key);
    expectAlike();
    expect(Math.max(...keys.leaves.map(({ length }) => length))).toBeLessThanOrEqual(512);
    for (const key of twin) if (key < '4' && twin.delete(key)) deleteKey(keys, key);
    expectAlike();
    expect(keys.leaves.slice(1).filter(({ length }) => length === 0)).toEqual([]);
  }
});

test('a page of names is the beginning of all names in order', () => {
  const names = new Set(Array.from({ length: 9_000 }, draw));
  const expected = [...names]
    .filter((name) => name > '1')
    .toSorted()
    .slice(0, 1_001);
  expect(sortedNames(names, { prefix: '', after: '1' }).slice(0, 1_001).join()).toBe(expected.join());
});
