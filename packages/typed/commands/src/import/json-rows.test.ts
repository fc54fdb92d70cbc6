import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { jsonReader } from './json-rows.ts';

/** The rows before the first error, and its message. */
const read = (text: string, size = Infinity) => {
  const reader = jsonReader(text.trimStart().startsWith('['), () => {});
  const rows = [];
  try {
    for (let at = 0; at < text.length; at += size)
      for (const row of reader(text.slice(at, at + size))) rows.push(row);
    rows.push(...reader(undefined));
    return { rows };
  } catch (error) {
    return { rows, error: error.message };
  }
};

test('any layout gives the same rows, wherever the pieces end', () => {
  const text = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.string({ unit: fc.constantFrom(...'{}[]",:\\ \n\uFEFF'.split('')) }),
  );
  const objects = fc.array(fc.dictionary(text, fc.oneof(text, fc.jsonValue({ maxDepth: 2 }))));
  const layout = fc.constantFrom(
    (rows) => JSON.stringify(rows),
    (rows) => JSON.stringify(rows, null, '\t').replaceAll('\n', '\r\n'),
    (rows) => rows.map((row) => JSON.stringify(row)).join('\n'),
    (rows) => rows.map((row) => `${JSON.stringify(row, null, 2)}\n`).join('\uFEFF'),
    (rows) => rows.map((row) => `[${JSON.stringify(row)}]\n`).join(''),
  );
  fc.assert(
    fc.property(objects, layout, fc.integer({ min: 1, max: 200 }), (given, write, size) => {
      const { rows, error } = read(write(given), size);
      expect(error).toBeUndefined();
      const parsed = rows.map(({ names, cells }) => names.map((name, at) => [name, JSON.parse(cells[at])]));
      expect(JSON.stringify(parsed)).toBe(JSON.stringify(given.map(Object.entries)));
    }),
  );
});

test('a cell keeps its text', () => {
  const [row] = read(String.raw`[{"a": 12345678901234567890.10, "b": "\u00e9", "c": [1.0, {}]}]`).rows;
  expect(row.cells).toEqual(['12345678901234567890.10', String.raw`"\u00e9"`, '[1.0, {}]']);
});

test('a row comes before the rest of the array is read', () => {
  const reader = jsonReader(true, () => {});
  expect([...reader('[{"a":1},{"a"')]).toMatchObject([{ line: 1, cells: ['1'] }]);
  expect([...reader(':2},')]).toMatchObject([{ line: 2, cells: ['2'] }]);
});

test.each([
  ['[{},\r\n\r\n{"a":}]', /^row 2 \(line 3\): the row is not valid JSON \(expected a value\)/],
  ['[{}\n{}]', /^row 2 \(line 2\): .*not valid JSON/],
  ['[{},]', /^row 2 .*not valid JSON/],
  ['[{},\n', /^row 2 .*the array is not closed/],
  ['[{},null,{}]', /^row 2 .*not an object/],
  ['[{},"}",{}]', /^row 2 .*not an object/],
  ['[{},[{}]]', /^row 2 .*not an object/],
  ['[{}] x', /^row 2 .*not valid JSON/],
  ['{} {}', /^line 1: .*second object/],
  ['{}\n5', /^line 2: .*not an object/],
  ['{}\n"', /^line 2: .*not an object/],
  ['{}\n{"a":1\n{"a":2}', /^line 2: .*not valid JSON/],
  ['{}\n{"a":tru}\n{}', /^line 2: .*not valid JSON/],
  ['{}\r{"a":1', /^line 2: the row is not closed/],
])('%j is refused after its first row', (text, message) => {
  for (const size of [1, Infinity])
    expect(read(text, size)).toEqual({ rows: [expect.anything()], error: expect.stringMatching(message) });
});

test('a row that never ends does not fill the memory', () => {
  expect(read(`[{"a":"${'x'.repeat(5_000_000)}`, 65_536).error).toMatch(/^row 1 .*too long/);
});
