import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { decodeValue, encodeInPieces, encodeState, encodeValue, measureState } from '../src/index.ts';
import { LazyArray, LazyBytes, PieceDecoder } from '../src/index.ts';
import { bytesOf, failureOf, graphs, hex, show, values } from './support.ts';

const measured = (state, inspector?) => {
  const steps = measureState(state, inspector);
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
};

/** Reads a byte string that holds a state. */
const decoded = (bytes, size, objects?) => {
  const decoder = new PieceDecoder();
  const reading = (function* () {
    const state = yield* decoder.state(objects);
    yield* decoder.end();
    return state;
  })();
  reading.next();
  for (let at = 0; at < bytes.length; at += size) reading.next(bytes.subarray(at, at + size));
  return reading.next(undefined).value;
};

const wrapped = (bytes) => encodeValue(bytes, { bytesMax: Infinity });

describe('in pieces', () => {
  test('a state has the bytes that it has at once, and comes back however they are cut', () => {
    fc.assert(
      fc.property(fc.oneof(values, graphs), fc.integer({ min: 1, max: 40 }), (state, size) => {
        const [written, read] = [[], []];
        const { bytes } = measured(state, { object: (each) => void written.push(each), property() {} });
        const whole = Buffer.concat([...bytes.pieces]);
        expect([hex(whole), bytes.length]).toEqual([hex(encodeState(state)), whole.length]);
        const copy = decoded(wrapped(whole), size, read);
        // Both sides number the objects alike.
        expect(show([copy, read], new Map())).toBe(show([state, written], new Map()));
      }),
      { numRuns: 200 },
    );
  });

  test.each([
    ['characters of all widths', `a${'😀é水'.repeat(130_000)}`],
    ['pairs at every border', `a${'😀'.repeat(70_000)}`],
    ['a lone surrogate', `a${'😀'.repeat(70_000)}\ud800`],
    ['bytes', Uint8Array.from({ length: 300_000 }, (_, index) => index % 251)],
  ])('a long item is cut: %s', (_, long) => {
    const state = [long, 1, long];
    const pieces = [...measured(state).bytes.pieces];
    expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(200_000);
    const whole = Buffer.concat(pieces);
    expect(Buffer.compare(whole, encodeState(state))).toBe(0);
    expect(Buffer.compare(encodeState(decoded(wrapped(whole), 8191)), whole)).toBe(0);
  });

  test('lazy items are read only when their turn comes', () => {
    let made = 0;
    const list = new LazyArray(5_000, function* () {
      while (made < 5_000) yield made++;
    });
    const pieces = encodeInPieces([{ list, bytes: new LazyBytes(2, [bytesOf('01'), bytesOf('02')]) }]);
    const first = pieces.next().value;
    expect(made).toBeLessThan(2_000);
    expect(decodeValue(Buffer.concat([first, ...pieces]))).toEqual({
      list: Array.from({ length: 5_000 }, (_, index) => index),
      bytes: bytesOf('0102'),
    });
    expect(failureOf(() => encodeValue(list)).code).toBe('NOT_ENCODABLE');
  });

  test('a state that changes between the two walks is refused', () => {
    const shared = {};
    const state = [shared, shared];
    const { bytes } = measured(state);
    state.push(1);
    expect(failureOf(() => [...bytes.pieces]).message).toContain('it changed while it was read');
  });

  test.each([
    ['42 82 01', 3],
    ['46 82 01 43 0102', 3],
    ['46 82 43 010203 ff', 6],
    ['43 82 01 01 01', 4],
    ['44 82 01 01 01', 1],
    ['44 81 62 c080', 2],
    ['82 01 01', 0],
  ])('%s is refused', (text, offset) => {
    expect(failureOf(() => decoded(bytesOf(text), 100))).toMatchObject({
      code: 'NOT_DECODABLE',
      facts: { offset },
    });
    expect(failureOf(() => decoded(bytesOf(text), 1)).code).toBe('NOT_DECODABLE');
  });
});
