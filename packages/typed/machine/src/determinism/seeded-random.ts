/** The seeded random generator for handlers. Logs are replayed with it, so its output for a seed must never change. */

import { hash } from 'node:crypto';

// In hexadecimal digits: Node.js returns a hash faster as text than as bytes.
const NUMBER_DIGITS = 16;
const UUID_DIGITS = 32;

const BLOCK_BYTES = 64;
const COUNTER_BYTES = 8;
const HEAD_BYTES = COUNTER_BYTES + 4;

/**
 * A cryptographic generator, which is a hash in counter mode. Block `n`, from 0, is the SHA-512 of `n` (8 bytes), the
 * length of `seed` (4 bytes), `seed` and `stream` (UTF-8), with the numbers in big-endian order. What one stream yields
 * tells nothing about the seed or about another stream.
 */
export class SeededRandom {
  readonly #seed: Uint8Array;
  readonly #stream: string;
  #input: Buffer | undefined;
  #counter = 0;
  /** What is left of the last block. */
  #digits = '';

  /** Does no work, since most handlers draw nothing. It does not copy `seed`, which must not change. */
  constructor(seed: Uint8Array, stream: string) {
    this.#seed = seed;
    this.#stream = stream;
  }

  /** A number from 0 up to, but not including, 1. It has the first 53 bits of the next 8 bytes. */
  next(): number {
    const hex = this.#take(NUMBER_DIGITS);
    const high = Number.parseInt(hex.slice(0, 8), 16);
    const low = Number.parseInt(hex.slice(8), 16);
    return (high * 2 ** 21 + (low >>> 11)) / 2 ** 53;
  }

  /** A UUID of version 4 (RFC 9562, section 5.4) in lower case, made of the next 16 bytes. */
  uuid(): string {
    const hex = this.#take(UUID_DIGITS);
    const variant = '89ab'[Number.parseInt(hex[16]!, 16) % 4]!;
    return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20)}`;
  }

  bytes(count: number): Buffer {
    const bytes = Buffer.alloc(count);
    for (let at = 0; at < count; at += BLOCK_BYTES)
      bytes.set(Buffer.from(this.#take(2 * Math.min(BLOCK_BYTES, count - at)), 'hex'), at);
    return bytes;
  }

  #take(count: number): string {
    const digits = this.#digits.length >= count ? this.#digits : this.#digits + this.#nextBlock();
    this.#digits = digits.slice(count);
    return digits.slice(0, count);
  }

  #nextBlock(): string {
    if (this.#input === undefined) {
      const [seed, stream] = [this.#seed, Buffer.from(this.#stream)];
      this.#input = Buffer.alloc(HEAD_BYTES + seed.length + stream.length);
      this.#input.writeUInt32BE(seed.length, COUNTER_BYTES);
      this.#input.set(seed, HEAD_BYTES);
      this.#input.set(stream, HEAD_BYTES + seed.length);
    }
    this.#input.writeUIntBE(this.#counter++, COUNTER_BYTES - 6, 6);
    return hash('sha512', this.#input, 'hex');
  }
}
