import { describe, expect, jest, test } from '@jest/globals';
import fc from 'fast-check';
import { ReplayState } from './replay-state.ts';
import { decodeResult, encodeResult, encodeToRemember, RESULT_BYTES_MAX } from './result-bytes.ts';

const roundTrip = (result: unknown): unknown => {
  const bytes = encodeResult(result);
  return bytes === undefined ? 'none' : decodeResult(bytes);
};

const plain = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(undefined, null, true, false, -0, Number.NaN, Infinity),
    fc.double(),
    fc.string({ unit: 'binary' }),
    fc.bigInt(),
    fc.uint8Array(),
    fc.array(tie('value'), { maxLength: 4 }),
    fc.dictionary(fc.string(), tie('value'), { maxKeys: 4 }),
    fc.uniqueArray(fc.string(), { maxLength: 4 }).map((items) => new Set(items)),
    fc.array(fc.tuple(fc.string(), tie('value')), { maxLength: 3 }).map((pairs) => new Map(pairs)),
  ),
})).value;

describe('an encoded result', () => {
  test('decodes to the same value', () => {
    fc.assert(
      fc.property(plain, (result) => {
        expect(roundTrip(result)).toEqual(result);
      }),
    );
  });

  test('does not depend on the order of keys, nor on later changes to the object', () => {
    const result = { b: [1, 2], a: 'x' };
    const bytes = encodeResult(result);
    expect(encodeResult({ a: 'x', b: [1, 2] })).toEqual(bytes);
    result.b.push(3);
    expect(decodeResult(bytes as Uint8Array)).toEqual({ a: 'x', b: [1, 2] });
  });

  test('is not remembered if UTF-8 would change one of its texts', () => {
    const half = 'Привет😀'.slice(0, 7);
    for (const result of [half, [{ preview: half }], { [half]: 1 }, new Map([[half, 1]])])
      expect(encodeToRemember(result)).toBeUndefined();
    expect(decodeResult(encodeToRemember({ '😀': 'Привет😀' }) as Uint8Array)).toEqual({ '😀': 'Привет😀' });
  });

  test('is the same for every NaN', () => {
    const [odd] = new Float64Array(new Uint8Array(8).fill(255).buffer);
    expect(encodeResult(odd)).toEqual(encodeResult(Number.NaN));
    expect(roundTrip(odd)).toBeNaN();
  });

  test('does not exist for values that are not plain data, too deep or too large', () => {
    const loop: unknown[] = [];
    loop.push(loop);
    const wide = (depth: number): unknown => (depth === 0 ? 1 : [wide(depth - 1), wide(depth - 1)]);
    const shared = Array.from({ length: 30 }).reduce((inner) => [inner, inner], 'x' as unknown);
    for (const result of [
      loop,
      Object.create({ own: 1 }),
      new Date(4),
      () => 1,
      Symbol('s'),
      new Error('e'),
      shared,
      {
        get broken(): never {
          throw new Error('a getter');
        },
      },
    ]) {
      expect(encodeResult(result)).toBeUndefined();
    }
    expect(encodeResult(new Uint8Array(RESULT_BYTES_MAX + 1))).toBeUndefined();
    expect(encodeResult(new Uint8Array(RESULT_BYTES_MAX - 100))).toBeDefined();
    expect(roundTrip(wide(5))).toEqual(wide(5));
  });

  test('turns a Buffer into a Uint8Array, and treats no key specially', () => {
    expect(roundTrip(Buffer.from('ab'))).toEqual(Uint8Array.of(97, 98));
    const odd = JSON.parse('{"__proto__": {"x": 1}}') as object;
    expect(Object.keys(roundTrip(odd) as object)).toEqual(['__proto__']);
  });

  test('is refused if it is not valid', () => {
    const codeOf = (bytes: Uint8Array): string => {
      try {
        decodeResult(bytes);
        return 'STORAGE_DAMAGED';
      } catch (error) {
        return (error as { code: string }).code;
      }
    };
    fc.assert(fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => codeOf(bytes) === 'STORAGE_DAMAGED'));
    const bytes = encodeResult([{ a: [1, 'two', 3n, new Map([[5, 6]])] }]) as Uint8Array;
    for (let at = 0; at < bytes.length; at++) {
      expect(() => decodeResult(bytes.subarray(0, at))).toThrow('not a result');
    }
    expect(() => decodeResult(Uint8Array.of(...bytes, 0))).toThrow('not a result');
    expect(() => decodeResult(Uint8Array.of(7, 255, 255, 255, 255))).toThrow('not a result');
  });
});

describe.each([
  ['a request id', false],
  ['a session', true],
])('the remembered result of %s', (_name, isOfSession) => {
  const remembered = (clusterVersion: number, result: unknown): Uint8Array | undefined => {
    const self = { nodeId: 1, storageId: '1'.repeat(32), boot: 1 };
    const state = new ReplayState(self, { members: [{ ...self, address: 'a:1', role: 'voter' }], life: 0 });
    jest.spyOn(state.sessions, 'covers').mockReturnValue(isOfSession);
    const record = jest.spyOn(isOfSession ? state.sessions : state.clients, 'record').mockReturnValue();
    state.record({ requestId: { clientId: 'a', number: 1 }, clusterVersion } as never, result);
    return record.mock.calls[0][1].result;
  };
  const nested = (levels: number): unknown => (levels === 0 ? 1 : [nested(levels - 1)]);

  test('may have a Date or 64 levels only from cluster version 3 on', () => {
    for (const result of [
      new Date(-5),
      new Map([[new Date(1), [new Date(8.64e15)]]]),
      nested(33),
      nested(64),
    ]) {
      expect(remembered(2, result)).toBeUndefined();
      expect(decodeResult(remembered(3, result)!)).toEqual(result);
    }
    expect(remembered(3, nested(32))).toEqual(remembered(2, nested(32)));
    expect(remembered(3, nested(65))).toBeUndefined();
  });

  test('has fixed bytes for a Date, also for an invalid one', () => {
    expect(remembered(3, new Date(2))).toEqual(Uint8Array.of(15, 0, 0, 0, 0, 0, 0, 0, 0x40));
    expect(remembered(3, new Date(Number.NaN))).toEqual(Uint8Array.of(15, 0, 0, 0, 0, 0, 0, 0xf8, 0x7f));
  });

  test('is lost if a Date has more than its time', () => {
    expect(remembered(3, new (class extends Date {})(1))).toBeUndefined();
    expect(remembered(3, Object.assign(new Date(1), { zone: 'UTC' }))).toBeUndefined();
  });
});
