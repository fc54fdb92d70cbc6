import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { GaiosError } from './errors.ts';
import { isSoundValue, unwrapRequest, wrapCondition, wrapRequest, wrapValue } from './request.ts';
import { MASTER_SM_ID, SYSTEM_SM_ID } from './state-machine.ts';

const anyRequest = fc.record({
  clientId: fc
    .string({ minLength: 1, maxLength: 12, unit: 'grapheme' })
    .filter((id) => Buffer.byteLength(id) <= 64),
  number: fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
});
const anyOfSession = fc.tuple(anyRequest, fc.maxSafeNat()).map(([id, openedAt]) => ({ ...id, openedAt }));
const anyValue = fc.record({ smId: fc.nat(99_999_999), payload: fc.uint8Array() });

describe('request ids', () => {
  test('unwrapping returns the wrapped value', () => {
    fc.assert(
      fc.property(anyRequest, anyValue, (requestId, value) => {
        expect(unwrapRequest(wrapRequest(requestId, value))).toEqual({ ...value, requestId });
      }),
    );
  });

  test('all combinations of headers are unwrapped', () => {
    const anyVersion = fc.option(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }), { nil: undefined });
    const anyId = fc.option(fc.oneof(anyRequest, anyOfSession), { nil: undefined });
    const anyMark = fc.constantFrom(true as const, undefined);
    fc.assert(
      fc.property(anyId, anyVersion, anyMark, anyValue, (requestId, ifMasterVersion, toConfirm, value) => {
        const whole = { ...value, requestId, ifMasterVersion, toConfirm };
        expect(unwrapRequest(wrapValue(whole))).toEqual(whole);
        expect(isSoundValue(wrapValue(whole))).toBe(true);
      }),
    );
  });

  test("a user's request id never becomes that of a session", () => {
    const requestId = { clientId: '~gaios~1~a', number: 1 };
    const wrapped = wrapRequest({ ...requestId, openedAt: 1 }, { smId: 1, payload: new Uint8Array(1) });
    expect(unwrapRequest(wrapped).requestId).toEqual(requestId);
  });

  test.each([0, -1, 1.5, Number.NaN, Infinity])('%p is not a valid version of a master', (version) => {
    expect(() => wrapCondition(version, { smId: 1, payload: new Uint8Array(1) })).toThrow(GaiosError);
  });

  test('a value without headers stays unchanged', () => {
    const payload = Uint8Array.of(1, 2);
    expect(unwrapRequest({ smId: 5, payload })).toEqual({ smId: 5, payload, requestId: undefined });
  });

  test.each([
    { clientId: '', number: 1 },
    { clientId: 'x'.repeat(65), number: 1 },
    { clientId: 'é'.repeat(33), number: 1 },
    { clientId: 'a', number: 0 },
    { clientId: 'a', number: 1.5 },
    { clientId: 'a', number: Number.NaN },
  ])('refuses %p', (requestId) => {
    expect(() => wrapRequest(requestId, { smId: 1, payload: new Uint8Array(1) })).toThrow(GaiosError);
  });

  test('a truncated or empty header is reported as damage', () => {
    for (const payload of [new Uint8Array(0), Uint8Array.of(0), Uint8Array.of(5, 1, 2)]) {
      expect(() => unwrapRequest({ smId: 2 ** 31 + 1, payload })).toThrow(GaiosError);
      expect(() => unwrapRequest({ smId: 2 ** 30 + 1, payload })).toThrow(GaiosError);
      expect(() => unwrapRequest({ smId: 2 ** 28 + 1, payload })).toThrow(GaiosError);
    }
  });

  test('a value that no replica could execute is not sound', () => {
    const named = wrapRequest({ clientId: 'a', number: 1 }, { smId: 1, payload: new Uint8Array(3) });
    const unnumbered = Uint8Array.from(named.payload).fill(0xff, 2, 10);
    expect(isSoundValue({ ...named, payload: unnumbered })).toBe(false);
    const requestId = { clientId: 'a', number: 1, openedAt: Number.NaN };
    expect(isSoundValue(wrapValue({ ...unwrapRequest(named), requestId }))).toBe(false);
    expect(isSoundValue({ ...named, payload: new Uint8Array(9) })).toBe(false);
    expect(isSoundValue({ ...named, smId: named.smId + SYSTEM_SM_ID })).toBe(false);
    expect(isSoundValue({ smId: 2 ** 30 + 1, payload: new Uint8Array(7) })).toBe(false);
    expect(isSoundValue({ smId: MASTER_SM_ID, payload: new Uint8Array(31) })).toBe(false);
    expect(isSoundValue({ smId: SYSTEM_SM_ID, payload: new Uint8Array(0) })).toBe(true);
  });
});
