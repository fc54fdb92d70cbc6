/** Checks the codec and the hashes in whichever tier of V8 this process allows. Prints a digest of all bytes and hashes. */

import { deepStrictEqual, equal } from 'node:assert/strict';
import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { decodeState, decodeValue, encodeState, encodeValue, measureState } from '@gaios/codec';
import { graphs, hex, show, values } from '../../../../codec/test/support.ts';
import { mixText } from '../../src/hashes/mix.ts';
import { hashState } from '../../src/hashes/state.ts';

const seed = Number(process.argv[2]);
const digest = createHash('sha256');

const finish = (steps) => {
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
};

/** Equal to `text`, and neither a slice nor a concatenation. */
const flat = (text) => JSON.parse(JSON.stringify(text));

/** V8 keeps a slice of 13 units or more as a pointer into its parent, and such a concatenation as a pair of pointers. */
const SHAPES = [
  (parent, start, end) => parent.slice(start, end),
  (parent, start, end) => parent.slice(start).slice(0, end - start),
  (parent, start, end) => parent.slice(start, (start + end) >> 1) + parent.slice((start + end) >> 1, end),
  (parent, start, end) => `${parent.slice(0, end)}\udc00`.slice(start, end),
];

const units = fc.constantFrom('a', '\0', 'é', '水', '🎉', '🎉', '\u{10ffff}', '\ud800', '\udc00');
const parents = fc.oneof(
  ...[units, fc.constantFrom('a', '🎉'), fc.constantFrom('a', 'é'), fc.constant('a')].map((unit) =>
    fc.string({ unit, minLength: 16, maxLength: 100, size: 'max' }),
  ),
);

const expectLikeFlat = (make) => {
  const twin = flat(make());
  // Reading a concatenation flattens it, so each use gets a new one.
  const bytes = encodeValue(make());
  equal(hex(bytes), hex(encodeValue(twin)));
  equal(decodeValue(bytes), twin);
  equal(hex(Buffer.concat([...finish(measureState(make())).bytes.pieces])), hex(bytes));
  deepStrictEqual(decodeState(encodeState({ [make()]: make() })), { [twin]: twin });
  const hashes = [mixText(0, make()), finish(hashState([make()]))];
  deepStrictEqual(hashes, [mixText(0, twin), finish(hashState([twin]))]);
  digest.update(bytes).update(hashes.join());
};

fc.assert(
  fc.property(parents, fc.nat(3), fc.nat(8), (parent, start, rest) => {
    for (const shape of SHAPES) expectLikeFlat(() => shape(parent, start, parent.length - rest));
  }),
  { seed, numRuns: 1_000 },
);

// A text of more than 65,536 units is written in parts.
const long = `a${'🎉'.repeat(33_000)}`;
for (const end of [65_536, 65_537, 65_538]) expectLikeFlat(() => long.slice(0, end));

fc.assert(
  fc.property(fc.oneof(values, graphs), (state) => {
    const bytes = encodeState(state);
    const copy = decodeState(bytes);
    equal(show(copy, new Map()), show(state, new Map()));
    const hash = finish(hashState(state));
    equal(finish(hashState(copy)), hash);
    digest.update(bytes).update(hash);
  }),
  { seed, numRuns: 300 },
);

process.stdout.write(digest.digest('hex'));
