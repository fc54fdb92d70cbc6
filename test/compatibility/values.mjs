/** Values of each kind that 0.2.0 can encode, and a form in which any difference between two values shows. */

const twice = { shared: true };

/** Archives hold these, so only append. */
const VALUES = [
  ['zażółć 🐢', '', '\0', '\ud800'],
  [0, -0, 0.1, -1, 2 ** 53 - 1, 2 ** 53, 1e300, Number.NaN, -Infinity],
  [0n, -1n, 2n ** 64n],
  { z: undefined, a: null, 1: true, '\udc00': false },
  Object.assign(Object.create(null), { bare: [] }),
  new Map([
    ['b', 1],
    [2, new Set([3, 'c', 1n])],
    [{ key: 1 }, new Map()],
  ]),
  [Uint8Array.of(0, 255), new Uint8Array(0)],
  [twice, twice],
];

/** What a caller sends with its call of this number. */
export const sent = (number) => ({ value: VALUES[number % VALUES.length], bytes: Buffer.of(number % 256) });

/** What a handler gets for it, and everybody else from then on. */
export const received = (number) => ({ ...sent(number), bytes: Uint8Array.of(number % 256) });

/** Text that tells types, and the order of entries, apart. Unlike that of `inspect`, it is the same in all Node.js. */
export const shown = (value) => {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : String(value);
  if (value instanceof Date) return `Date(${value.getTime()})`;
  const items =
    Symbol.iterator in value
      ? Array.from(value, shown)
      : Object.entries(value).map(([key, each]) => `${shown(key)}: ${shown(each)}`);
  return `${Object.getPrototypeOf(value)?.constructor.name ?? ''}(${items.join(', ')})`;
};
