import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { decodeState, encodeState } from '../src/index.ts';

test('a doubly linked list of a million comes back', () => {
  type Link = { previous?: Link; next?: Link };
  const head: Link = {};
  for (let link = head, count = 1; count < 1e6; count++) link = link.next = { previous: link };
  let count = 1;
  for (let link = decodeState(encodeState(head)) as Link; link.next?.previous === link; link = link.next)
    count++;
  expect(count).toBe(1e6);
}, 120_000);

/** In a process of its own, where the heap can be limited and loops are not slowed by the test runner. */
const outputOf = async (script: string, heapMiB: number): Promise<string> => {
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [`--max-old-space-size=${heapMiB}`, '--input-type=module', '-e', script],
    { cwd: fileURLToPath(new URL('..', import.meta.url)), timeout: 100_000 },
  );
  return stdout;
};

test('in pieces, neither the limit of entries nor that of a bigint applies', async () => {
  const script = `
    import { encodeInPieces, measureState, PieceDecoder } from './dist/index.js';
    const list = [1n << BigInt(8 * 2 ** 20)];
    while (list.length <= 2 ** 24) list.push(0);
    const steps = measureState(list);
    let step = steps.next();
    while (!step.done) step = steps.next();
    const reading = new PieceDecoder().state();
    let read = reading.next();
    for (const piece of encodeInPieces([step.value.bytes])) if (!read.done) read = reading.next(piece);
    console.log(read.value.length - 2 ** 24, read.value[0] === list[0]);`;
  expect(await outputOf(script, 1024)).toBe('1 true\n');
}, 120_000);

test('the costliest inputs of 1 MiB are decoded or refused within a heap of 384 MiB', async () => {
  const script = `
    import { decodeState, decodeValue } from './dist/index.js';
    const filled = (item) => Buffer.from('9f' + item.repeat(Math.floor(2 ** 21 / item.length) - 2) + 'ff', 'hex');
    // Empty bytes, empty objects, empty maps, { 1000: 0 }, and nested arrays that each claim 65535 elements.
    for (const item of ['40', 'a0', 'd90103a0', 'a1643130303000', '99ffff'])
      for (const decode of [decodeValue, decodeState])
        try {
          decode(filled(item));
          console.log('read');
        } catch (error) {
          console.log(error.code);
        }`;
  expect(await outputOf(script, 384)).toBe(`${'read\n'.repeat(8)}VALUE_TOO_LARGE\nNOT_DECODABLE\n`);
}, 120_000);
