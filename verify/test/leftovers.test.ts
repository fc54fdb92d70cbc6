/** The walk through a node's memory, on which the search for leftovers depends. */

import { expect, test } from '@jest/globals';
import { contentsOf } from '../src/leftovers/contents.ts';
import { leftOnDisk } from '../src/leftovers/outside.ts';

test('the walk finds tables in private and inherited fields, calls no getter, and stops at foreign objects', () => {
  class Port {
    hidden = [1];
  }
  class Base {
    readonly #rows = new Map([[1, { waiting: new Set([1, 2, 3]) }]]);
    get rows() {
      throw new Error(`a getter was called, with ${this.#rows.size} rows`);
    }
  }
  class Part extends Base {
    readonly parts = { port: new Port(), self: this, list: [1, 2] };
  }
  const tables = contentsOf(new Part(), (_, className) => className === 'Port')
    .filter(({ size }) => size !== undefined)
    .map(({ place, size }) => [place, size]);
  expect(Object.fromEntries(tables)).toEqual({
    'Part.#rows': 1,
    'Part.#rows[].waiting': 3,
    'Part.parts.list': 2,
  });
});

test('each temporary folder or file is named once', () => {
  const paths = ['/c/0/.making/a', '/c/0/.making/b/c', '/c/0/7-a/manifest', '/skips.json', '/skips.json.new'];
  expect(leftOnDisk(paths).map(({ what }) => what.split(' ').at(-1))).toEqual([
    '/c/0/.making',
    '/skips.json.new',
  ]);
});
