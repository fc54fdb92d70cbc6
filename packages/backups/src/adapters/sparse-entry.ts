/**
 * Reads a file with holes from a tar archive. The tar of macOS stores such a file in the sparse format 1.0 of GNU tar: the
 * real name and size are in the pax header, and the body has a map of the regions with data, followed by that data.
 */

import type { TarHeader } from 'modern-tar';

const BLOCK_BYTES = 512;
const ZEROS = new Uint8Array(64 * 1024);
/** Bounds the memory of the map. It has two numbers for each region. */
const MAP_BYTES_MAX = 64 * 1024 * 1024;

export interface TarFile {
  readonly name: string;
  readonly size: number;
  /** Throws an Error if the entry contradicts itself. */
  readonly pieces: AsyncIterable<Uint8Array>;
}

/** The file that an entry stands for, whether it is sparse or not. @throws Error */
export const fileOf = ({ name, size, pax = {} }: TarHeader, body: AsyncIterable<Uint8Array>): TarFile => {
  if (!Object.keys(pax).some((key) => key.startsWith('GNU.sparse.'))) return { name, size, pieces: body };
  if (pax['GNU.sparse.major'] !== '1' || pax['GNU.sparse.minor'] !== '0')
    throw new Error(`${name} is in an old sparse format. Unpack the archive with tar, and use the folder`);
  const realSize = numberOf(pax['GNU.sparse.realsize']);
  return { name: pax['GNU.sparse.name'] ?? name, size: realSize, pieces: filled(new Body(body), realSize) };
};

const wrongMap = (): Error => new Error('the map of a sparse file does not fit its data');

const numberOf = (text = ''): number => {
  if (!/^\d{1,15}$/.test(text)) throw wrongMap();
  return Number(text);
};

/** Yields the regions, with zeros between them. */
async function* filled(body: Body, size: number): AsyncGenerator<Uint8Array> {
  const map = await readMap(body);
  let at = 0;
  for (let index = 0; index < map.length; index += 2) {
    const [offset = 0, length = 0] = map.slice(index, index + 2);
    if (offset < at || offset + length > size) throw wrongMap();
    yield* zeros(offset - at);
    yield* body.take(length);
    at = offset + length;
  }
  if (await body.hasMore()) throw wrongMap();
  yield* zeros(size - at);
}

/** The map is the number of regions, and then the offset and length of each. Every number is a line, and zeros fill the last block. */
const readMap = async (body: Body): Promise<number[]> => {
  const lines: string[] = [];
  let rest = '';
  for (let bytes = 0; lines.length === 0 || lines.length <= 2 * numberOf(lines[0]); bytes += BLOCK_BYTES) {
    if (bytes > MAP_BYTES_MAX || rest.length > BLOCK_BYTES) throw wrongMap();
    for await (const piece of body.take(BLOCK_BYTES)) rest += Buffer.from(piece).toString('latin1');
    const parts = rest.split('\n');
    rest = parts.pop() ?? '';
    lines.push(...parts);
  }
  return lines.slice(1, 1 + 2 * numberOf(lines[0])).map((line) => numberOf(line));
};

function* zeros(count: number): Generator<Uint8Array> {
  for (let left = count; left > 0; left -= ZEROS.length) yield ZEROS.subarray(0, left);
}

/** Hands out the body of an entry in parts of a given length. */
class Body {
  readonly #pieces: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(pieces: AsyncIterable<Uint8Array>) {
    this.#pieces = pieces[Symbol.asyncIterator]();
  }

  async hasMore(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const next = await this.#pieces.next();
      if (next.done === true) return false;
      this.#rest = next.value;
    }
    return true;
  }

  async *take(count: number): AsyncGenerator<Uint8Array> {
    for (let left = count; left > 0;) {
      if (!(await this.hasMore())) throw wrongMap();
      const piece = this.#rest.subarray(0, left);
      this.#rest = this.#rest.subarray(piece.length);
      left -= piece.length;
      yield piece;
    }
  }
}
