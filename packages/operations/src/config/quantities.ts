/** Numbers as people write them: `10_000`, `5s`, `1m30s`, `64MiB`, `10%`. */

import { Unreadable } from './unreadable.ts';

interface Quantity {
  /** By the unit in lower case. */
  readonly factors: Readonly<Record<string, number>>;
  readonly example: string;
}

const sizes = Object.fromEntries(
  ['k', 'm', 'g', 't'].flatMap((prefix, at) => [
    [`${prefix}b`, 1000 ** (at + 1)],
    [`${prefix}ib`, 1024 ** (at + 1)],
    [`${prefix}i`, 1024 ** (at + 1)],
  ]),
) as Quantity['factors'];

const quantities = {
  count: { factors: {}, example: 'a number in digits' },
  ms: {
    factors: { ms: 1, s: 1000, sec: 1000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 },
    example: 'a time, such as 250ms, 5s, 2m or 1h',
  },
  // `64M` is left out: it is binary for Java and nginx, and decimal for Kubernetes.
  bytes: { factors: { b: 1, ...sizes }, example: 'a size, such as 4096, 64KiB, 64MiB or 1GB' },
  percent: { factors: { '%': 1 }, example: 'a percentage, such as 10%' },
  ppm: { factors: { ppm: 1, '%': 10_000 }, example: 'parts per million, such as 500' },
} satisfies Record<string, Quantity>;

/** Helm writes a million as `1e+06`. */
const TERM = /(\d+(?:_\d+)*(?:\.\d+)?(?:e[+-]?\d+)?)\s*([a-z%]*)\s*/gy;
const TEXT_LENGTH_MAX = 64;

/** A number without a unit has that of the option. @throws Unreadable */
export const quantity = (kind: keyof typeof quantities, text: string): number => {
  const { factors, example }: Quantity = quantities[kind];
  const given = text.toLowerCase().replace(/^\+/, '');
  if (/^[1-9]\d{0,2}\.\d{3}$|\d[,' ]\d/.test(given))
    throw new Unreadable(`must be ${example}, without thousands separators or a decimal comma`);
  const terms = given.length > TEXT_LENGTH_MAX ? [] : [...given.matchAll(TERM)];
  const isWhole = terms.map(([term]) => term).join('') === given;
  const values = terms.map(([, digits = '', unit = '']) => {
    const number = Number(digits.replaceAll('_', ''));
    if (unit === '') return terms.length === 1 ? number : Number.NaN;
    // 1.1 × 1000 is not 1100 in binary.
    return Object.hasOwn(factors, unit) ? Number((number * factors[unit]!).toPrecision(15)) : Number.NaN;
  });
  const sum = values.reduce((one, other) => one + other, 0);
  if (!isWhole || terms.length === 0 || (terms.length > 1 && kind !== 'ms') || !Number.isFinite(sum))
    throw new Unreadable(`must be ${example}`);
  return kind === 'bytes' && terms[0]?.[2] !== '' ? Math.round(sum) : sum;
};
