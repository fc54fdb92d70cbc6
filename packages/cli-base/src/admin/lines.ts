/** Cuts an answer into lines. `node:readline` would also cut at U+2028 and U+2029, which JSON leaves in its strings. */

import type { Readable } from 'node:stream';

export async function* linesIn(stream: Readable): AsyncGenerator<string> {
  let rest = '';
  for await (const piece of stream.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = piece.split('\n');
    lines[0] = rest + (lines[0] as string);
    rest = lines.pop() as string;
    yield* lines;
  }
  if (rest !== '') yield rest;
}
