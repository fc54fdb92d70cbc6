import { expect, test } from '@jest/globals';
import { decodeValue, encodeValue } from '@gaios/codec';
import { validate } from './validate.ts';

const schemaOf = (convert) => ({
  '~standard': { version: 1, vendor: 'other', validate: (value) => ({ value: convert(value) }) },
});
const numbers = Array.from({ length: 5_000 }, (_, at) => 5_000 - at);
const large = {
  rows: numbers.map((id) => ({ id })),
  byName: Object.fromEntries(numbers.map((id) => [`n${id}`, id])),
  map: new Map(numbers.map((id) => [id, { id }])),
  set: new Set(numbers),
};

test.each([
  ['returns it', (value) => value],
  ['freezes it', (value) => (Object.values(value).forEach(Object.freeze), Object.freeze(value))],
  ['encodes it', (value) => decodeValue(encodeValue(value))],
  ['spreads it', (value) => ({ ...value, rows: [...value.rows], map: new Map(value.map) })],
])('a large argument stays the same if its schema %s', (_, convert) => {
  const argument = encodeValue(large);
  expect(Buffer.compare(validate('add', schemaOf(convert), argument, true), argument)).toBe(0);
});

test('a schema may sort a large argument in place', () => {
  // oxlint-disable-next-line unicorn/no-array-sort -- that is the subject
  const sort = (value) => value.sort((a, b) => a - b);
  const output = validate('add', schemaOf(sort), encodeValue(numbers), true);
  expect(decodeValue(output)).toEqual(numbers.toReversed());
});

test('what the process allocates before an asynchronous schema goes on does not count for it', async () => {
  const check = async (value) => {
    await Promise.resolve([...value]);
    return { value: [...value] };
  };
  const schema = { '~standard': { version: 1, vendor: 'other', validate: check } };
  const output = validate('add', schema, encodeValue(numbers), true);
  const other = Array.from({ length: 20 }, () => 'x'.repeat(2 ** 23).toUpperCase());
  expect(decodeValue(await output)).toEqual(numbers);
  expect(other).toHaveLength(20);
});
