import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { GaiosError } from './errors.ts';
import { SYSTEM_SM_ID } from './state-machine.ts';
import {
  BatchReader,
  changesConfiguration,
  decodeBatch,
  encodeBatch,
  everySmId,
  type Batch,
  type Proposal,
} from './value.ts';

const storageId = fc.stringMatching(/^[0-9a-f]{32}$/);
const proposal: fc.Arbitrary<Proposal> = fc.record({
  nodeId: fc.integer({ min: 1, max: 65_535 }),
  storageId,
  boot: fc.integer({ min: 1, max: 2 ** 32 - 1 }),
  seq: fc.maxSafeNat(),
  floor: fc.maxSafeNat(),
  smId: fc.constantFrom(0, 1, 99_999_999, SYSTEM_SM_ID),
  payload: fc.uint8Array({ maxLength: 50 }),
});
const batch: fc.Arbitrary<Batch> = fc.record({
  timeMs: fc.maxSafeNat(),
  proposals: fc.array(proposal, { maxLength: 8 }),
});

/**
 * Decodes the bytes and encodes them again. Returns `canonical` if the result is no longer than the input, and the
 * error's code if decoding fails.
 */
const fateOf = (bytes: Uint8Array): string => {
  try {
    return encodeBatch(decodeBatch(bytes)).length <= bytes.length ? 'canonical' : 'grew';
  } catch (error) {
    return error instanceof GaiosError ? error.code : 'another error';
  }
};

describe('value framing', () => {
  test('decoding returns the encoded batch', () => {
    fc.assert(fc.property(batch, (value) => expect(decodeBatch(encodeBatch(value))).toEqual(value)));
  });

  test('a frame may be anywhere in a buffer, and errors name positions relative to the frame', () => {
    const inside = (frame: Uint8Array, before: number): Uint8Array => {
      const memory = new Uint8Array(before + frame.length + 3).fill(255);
      memory.set(frame, before);
      return memory.subarray(before, before + frame.length);
    };
    fc.assert(
      fc.property(batch, fc.nat(50), (value, before) =>
        expect(decodeBatch(inside(encodeBatch(value), before))).toEqual(value),
      ),
    );
    // Makes the time, which follows the first two bytes, NaN.
    const damaged = inside(encodeBatch({ timeMs: 1, proposals: [] }).fill(255, 2, 10), 5);
    expect(() => decodeBatch(damaged)).toThrow(
      expect.objectContaining({ code: 'STORAGE_DAMAGED', facts: { part: 'number', at: 2 } }),
    );
  });

  test('`nextInRun` reads what `next` reads, also in a damaged frame, and stops where a run ends', () => {
    const read = (bytes: Uint8Array, takesRuns: boolean) => {
      const found = [];
      const inRuns = [];
      try {
        const reader = new BatchReader(bytes);
        for (let isInRun = false; isInRun || reader.next(); isInRun = takesRuns && reader.nextInRun()) {
          const { nodeId, seq, floor, smId, payload } = reader;
          found.push({ nodeId, seq, floor, smId, payload });
          inRuns.push(isInRun);
        }
      } catch (error) {
        return { found, inRuns, error: String(error) };
      }
      return { found, inRuns };
    };
    const change = fc.constantFrom({}, {}, { nodeId: 2 }, { seq: 99 }, { floor: 2 }, { smId: 7 });
    const changes = fc.array(change, { minLength: 1, maxLength: 8 });
    const first = { nodeId: 1, storageId: 'ab'.repeat(16), boot: 1, floor: 1, smId: 1 };
    fc.assert(
      fc.property(changes, fc.nat(), fc.nat(255), (all, at, byte) => {
        const proposals = all.map((own, index) => ({
          ...first,
          seq: index + 1,
          payload: new Uint8Array(index).fill(index),
          ...own,
        }));
        const bytes = encodeBatch({ timeMs: 1, proposals });
        const continues = proposals.map(({ nodeId, seq, floor, smId }, index) => {
          const last = proposals[index - 1];
          return (
            last?.nodeId === nodeId && last.seq === seq - 1 && last.floor === floor && last.smId === smId
          );
        });
        expect(read(bytes, true)).toEqual({ found: read(bytes, false).found, inRuns: continues });
        for (const damaged of [bytes.with(at % bytes.length, byte), bytes.slice(0, at % bytes.length)])
          expect({ ...read(damaged, true), inRuns: [] }).toEqual({ ...read(damaged, false), inRuns: [] });
      }),
      { numRuns: 500 },
    );
  });

  test('proposals of the same origin share its encoding', () => {
    const one: Proposal = {
      nodeId: 1,
      storageId: 'ab'.repeat(16),
      boot: 1,
      seq: 1,
      floor: 1,
      smId: 1,
      payload: new Uint8Array(100),
    };
    const alone = encodeBatch({ timeMs: 0, proposals: [one] }).length;
    const both = encodeBatch({ timeMs: 0, proposals: [one, { ...one, seq: 2 }] }).length;
    expect(both - alone).toBe(126);
  });

  test('payloads are views, not copies', () => {
    const bytes = encodeBatch({
      timeMs: 1,
      proposals: [
        {
          nodeId: 1,
          storageId: '0'.repeat(32),
          boot: 1,
          seq: 1,
          floor: 1,
          smId: 1,
          payload: Uint8Array.of(7),
        },
      ],
    });
    expect(decodeBatch(bytes).proposals[0]?.payload.buffer).toBe(bytes.buffer);
  });

  test('storageIds are read correctly from memory that is reused', () => {
    const idOf = (disk: number): string => disk.toString(16).padStart(32, '0');
    const rest = { nodeId: 1, boot: 1, seq: 1, floor: 1, smId: 1, payload: Uint8Array.of(7) };
    const frameOf = (id: string): Uint8Array =>
      encodeBatch({ timeMs: 1, proposals: [{ ...rest, storageId: id }] });
    const readIn = (bytes: Uint8Array): string | undefined => decodeBatch(bytes).proposals[0]?.storageId;
    const frames = Array.from({ length: 40 }, (_, disk) => frameOf(idOf(disk)));
    const memory = new Uint8Array(frames[0]?.length ?? 0);
    for (let round = 0; round < 2; round++) {
      for (const [disk, frame] of frames.entries()) {
        memory.set(frame);
        expect([readIn(memory), frameOf(idOf(disk))]).toEqual([idOf(disk), frame]);
      }
    }
    // A frame does not preserve the case of the hex digits.
    expect(readIn(frameOf('AB'.repeat(16)))).toBe('ab'.repeat(16));
  });

  test('the flag says whether a frame may change the configuration', () => {
    fc.assert(
      fc.property(batch, (value) =>
        expect(changesConfiguration(encodeBatch(value))).toBe(
          value.proposals.some(({ smId }) => smId === SYSTEM_SM_ID),
        ),
      ),
    );
  });

  test('invalid bytes are refused with STORAGE_DAMAGED and no other error', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), (bytes) =>
        expect(['canonical', 'STORAGE_DAMAGED']).toContain(fateOf(bytes)),
      ),
    );
    fc.assert(
      fc.property(batch, fc.nat(), fc.nat(255), (value, at, byte) => {
        const bytes = encodeBatch(value);
        bytes[at % bytes.length] = byte;
        expect(['canonical', 'STORAGE_DAMAGED']).toContain(fateOf(bytes));
      }),
    );
    fc.assert(
      fc.property(batch, fc.nat(), (value, cut) => {
        const bytes = encodeBatch(value);
        expect(fateOf(bytes.subarray(0, cut % bytes.length))).toBe('STORAGE_DAMAGED');
      }),
    );
  });
});

describe('everySmId', () => {
  test('agrees with the decoded proposals, also for a frame in the middle of its memory', () => {
    fc.assert(
      fc.property(batch, fc.constantFrom(0, 1, SYSTEM_SM_ID), ({ timeMs, proposals }, refused) => {
        const bytes = encodeBatch({ timeMs, proposals }, (size) => new Uint8Array(size + 9).subarray(5, -4));
        const expected = proposals.length > 0 && proposals.every(({ smId }) => smId !== refused);
        expect(everySmId(bytes, (smId) => smId !== refused)).toBe(expected);
      }),
    );
  });

  test('is false for a frame that is cut off before the head of an entry', () => {
    const [one] = fc.sample(proposal, 1);
    const bytes = encodeBatch({ timeMs: 1, proposals: [{ ...one, payload: new Uint8Array(0) }] });
    for (let length = 0; length < bytes.length; length++)
      expect(everySmId(bytes.slice(0, length), () => true)).toBe(false);
  });
});
