/**
 * Turns the bytes of a connection into requests.
 *
 * Requests are parsed by redis-parser, the most widely used RESP parser for Node, which is fast and binary safe. It is
 * made for replies, and a request has the form of a reply: an array of bulk strings. But it knows neither inline
 * commands nor limits, and would allocate any length that a client claims.
 *
 * So `RequestReader` first scans the bytes. It reads only the length lines, skips the values, and detects protocol
 * errors. It passes only complete and valid arrays of bulk strings to the parser. The parser never gets a part of a
 * request, which it would have to join in a buffer pool that all connections share.
 */

import RedisParser from 'redis-parser';

import { splitInline } from './inline.ts';
import {
  ARGUMENT_OVERHEAD_BYTES,
  ARGUMENT_SLOT_BYTES,
  BULK_BYTES_MAX,
  INLINE_BYTES_MAX,
  MULTIBULK_MAX,
  REQUEST_BYTES_MAX,
  UNAUTHENTICATED_BULK_BYTES_MAX,
  UNAUTHENTICATED_MULTIBULK_MAX,
} from './limits.ts';

export interface RequestHandlers {
  /** `bytes` is the memory that the request uses, overhead included. */
  onRequest(args: readonly Buffer[], bytes: number): void;
  /** The receiver must answer all earlier requests, then send this error and close. Called at most once. */
  onProtocolError(text: string): void;
}

const CR = 0x0d;
const LF = 0x0a;
const ASTERISK = 0x2a;
const DOLLAR = 0x24;
const MINUS = 0x2d;
const ZERO = 0x30;
const NINE = 0x39;

/** The part of a request to which the next byte belongs. */
type ParserState =
  'start' | 'inline' | 'count' | 'count-lf' | 'dollar' | 'length' | 'length-lf' | 'body' | 'failed';

export class RequestReader {
  /** While false, only small requests are accepted. */
  isAuthenticated = true;
  readonly #handlers: RequestHandlers;
  readonly #parser: RedisParser;
  #state: ParserState = 'start';
  /** The length line being read. */
  readonly #length = new LengthLine();
  /** Pieces of the inline command being read. */
  #inline: Buffer[] = [];
  #inlineBytes = 0;
  /** Remaining bulk strings of the array, the current one included. */
  #bulksLeft = 0;
  /** Remaining bytes of the current bulk string, its line end included. */
  #bodyLeft = 0;
  /** Pieces of the array being read. */
  #pieces: Buffer[] = [];
  /** Memory of the request being read. */
  #bytes = 0;

  constructor(handlers: RequestHandlers) {
    this.#handlers = handlers;
    this.#parser = new RedisParser({
      returnBuffers: true,
      returnReply: (reply: unknown) => this.#onArray(reply),
      returnError: () => this.#fail('ERR Protocol error: unexpected input'),
    });
  }

  /** Memory held for a request that is not complete yet. */
  get partialBytes(): number {
    return this.#bytes;
  }

  /** Ignores all further input, and drops an incomplete request. */
  stop(): void {
    this.#state = 'failed';
    this.#inline = [];
    this.#pieces = [];
    this.#bytes = 0;
  }

  push(chunk: Buffer): void {
    let at = 0;
    while (at < chunk.length && this.#state !== 'failed') {
      at =
        this.#state === 'start' || this.#state === 'inline'
          ? this.#readStart(chunk, at)
          : this.#readArrays(chunk, at);
    }
  }

  /** Reads from the first byte of a request, or continues an inline command. */
  #readStart(chunk: Buffer, at: number): number {
    if (this.#state === 'start' && chunk[at] === ASTERISK) return this.#readArrays(chunk, at);
    const end = chunk.indexOf(LF, at);
    const piece = chunk.subarray(at, end === -1 ? chunk.length : end);
    this.#state = 'inline';
    this.#inlineBytes += piece.length;
    this.#bytes += piece.length + ARGUMENT_OVERHEAD_BYTES;
    if (this.#inlineBytes > INLINE_BYTES_MAX) return this.#fail('ERR Protocol error: too big inline request');
    this.#inline.push(piece);
    if (end === -1) {
      if (this.#bytes > REQUEST_BYTES_MAX) return this.#fail('ERR Protocol error: too big inline request');
      return chunk.length;
    }
    this.#inlineDone();
    return end + 1;
  }

  #inlineDone(): void {
    const line = this.#inline.length === 1 ? this.#inline[0] : Buffer.concat(this.#inline);
    const bytes = this.#bytes;
    this.#inline = [];
    this.#inlineBytes = 0;
    this.#bytes = 0;
    this.#state = 'start';
    const args = splitInline(line ?? Buffer.alloc(0));
    if (args === undefined) this.#fail('ERR Protocol error: unbalanced quotes in request');
    else if (args.length > 0) {
      this.#handlers.onRequest(args, bytes + args.length * ARGUMENT_OVERHEAD_BYTES);
    }
  }

  /** Scans to the end of the chunk, or of the last array in it. Passes each complete array to the parser. */
  #readArrays(chunk: Buffer, start: number): number {
    let at = start;
    let pieceStart = start;
    while (at < chunk.length) {
      if (this.#state === 'start') {
        if (chunk[at] !== ASTERISK) break;
        this.#state = 'count';
        this.#length.clear();
        at++;
      } else if (this.#state === 'body') {
        const taken = Math.min(this.#bodyLeft, chunk.length - at);
        this.#bodyLeft -= taken;
        at += taken;
        if (this.#bodyLeft === 0) this.#bulkDone();
      } else {
        const error = this.#readHeaderByte(chunk[at++] ?? 0);
        if (error !== undefined) return this.#fail(error);
      }
      if (this.#isAtStart()) {
        // Most chunks are exactly one request, which needs no subarray.
        this.#arrayRead(at - pieceStart === chunk.length ? chunk : chunk.subarray(pieceStart, at));
        pieceStart = at;
        // The receiver may have called `stop`.
        if (!this.#isAtStart()) break;
      }
    }
    if (at === pieceStart) return at;
    this.#pieces.push(chunk.subarray(pieceStart, at));
    this.#bytes += at - pieceStart + ARGUMENT_OVERHEAD_BYTES;
    return this.#bytes > REQUEST_BYTES_MAX ? this.#fail('ERR Protocol error: request too large') : at;
  }

  #arrayRead(lastPiece: Buffer): void {
    let whole = lastPiece;
    if (this.#pieces.length > 0) {
      whole = Buffer.concat([...this.#pieces, lastPiece]);
      this.#pieces = [];
    }
    this.#bytes += lastPiece.length;
    this.#parser.execute(whole);
    this.#bytes = 0;
  }

  #isAtStart(): boolean {
    return this.#state === 'start';
  }

  /** Reads one byte outside of values and inline commands. Returns the text of a protocol error, if there is one. */
  #readHeaderByte(byte: number): string | undefined {
    const state = this.#state;
    if (state === 'count' || state === 'length') return this.#readLengthByte(state, byte);
    if (state === 'count-lf') this.#state = this.#bulksLeft > 0 ? 'dollar' : 'start';
    else if (state === 'length-lf') this.#state = 'body';
    else if (byte === DOLLAR) {
      this.#length.clear();
      this.#state = 'length';
    } else return `ERR Protocol error: expected '$', got '${String.fromCharCode(byte)}'`;
    return undefined;
  }

  #readLengthByte(state: 'count' | 'length', byte: number): string | undefined {
    if (byte === CR) {
      this.#state = state === 'count' ? 'count-lf' : 'length-lf';
      return state === 'count' ? this.#countDone() : this.#lengthDone();
    }
    this.#length.add(byte);
    if (this.#length.bytes <= INLINE_BYTES_MAX) return undefined;
    return `ERR Protocol error: too big ${state === 'count' ? 'mbulk' : 'bulk'} count string`;
  }

  #countDone(): string | undefined {
    const count = this.#length.value;
    if (count === undefined || count > MULTIBULK_MAX) return 'ERR Protocol error: invalid multibulk length';
    if (!this.isAuthenticated && count > UNAUTHENTICATED_MULTIBULK_MAX) {
      return 'ERR Protocol error: unauthenticated multibulk length';
    }
    this.#bulksLeft = Math.max(0, count);
    this.#bytes += this.#bulksLeft * ARGUMENT_SLOT_BYTES;
    return undefined;
  }

  #lengthDone(): string | undefined {
    const length = this.#length.value;
    if (length === undefined || length < 0 || length > BULK_BYTES_MAX) {
      return 'ERR Protocol error: invalid bulk length';
    }
    if (!this.isAuthenticated && length > UNAUTHENTICATED_BULK_BYTES_MAX) {
      return 'ERR Protocol error: unauthenticated bulk length';
    }
    this.#bodyLeft = length + 2;
    this.#bytes += ARGUMENT_OVERHEAD_BYTES;
    return undefined;
  }

  #bulkDone(): void {
    this.#bulksLeft--;
    this.#state = this.#bulksLeft > 0 ? 'dollar' : 'start';
  }

  /** Ignores empty and null arrays, as Redis does. */
  #onArray(reply: unknown): void {
    const args = reply as Buffer[] | null;
    if (args !== null && args.length > 0) this.#handlers.onRequest(args, this.#bytes);
  }

  /** Returns a position after the end of any chunk, which ends the scan. */
  #fail(text: string): number {
    this.stop();
    this.#handlers.onProtocolError(text);
    return Number.POSITIVE_INFINITY;
  }
}

/** Numbers with more digits are above every limit. */
const DIGITS_MAX = 18;

/**
 * Parses the number of a length line byte by byte. Collecting a string would allocate for each byte. As strict as
 * Redis: no plus sign, and no leading zeros.
 */
class LengthLine {
  bytes = 0;
  #number = 0;
  #digits = 0;
  #isNegative = false;
  #isValid = true;

  clear(): void {
    this.bytes = 0;
    this.#number = 0;
    this.#digits = 0;
    this.#isNegative = false;
    this.#isValid = true;
  }

  add(byte: number): void {
    if (byte === MINUS && this.bytes === 0) this.#isNegative = true;
    else if (byte >= ZERO && byte <= NINE) this.#addDigit(byte - ZERO);
    else this.#isValid = false;
    this.bytes++;
  }

  /** Undefined if the line is not a valid number. */
  get value(): number | undefined {
    if (!this.#isValid || this.#digits === 0) return undefined;
    return this.#isNegative ? -this.#number : this.#number;
  }

  #addDigit(digit: number): void {
    const hasLeadingZero = this.#digits > 0 ? this.#number === 0 : this.#isNegative && digit === 0;
    if (hasLeadingZero || this.#digits === DIGITS_MAX) this.#isValid = false;
    else {
      this.#number = this.#number * 10 + digit;
      this.#digits++;
    }
  }
}
