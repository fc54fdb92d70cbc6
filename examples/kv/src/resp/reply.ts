/**
 * Replies as values, and their encoding in RESP2 and RESP3. The state machine returns such replies, too, and the client gets them as
 * is.
 */

import type { Writable } from 'node:stream';

import { REPLIES_BYTES_MAX, REPLY_BYTES_MAX, REPLY_JOIN_BYTES_MAX } from './limits.ts';

/**
 * `text` begins with a code: `ERR syntax error`. It has one character per byte, because Redis's errors quote binary
 * input.
 */
export class ErrorReply {
  readonly text: string;

  constructor(text: string) {
    // A line break would end the reply early. Redis writes a space as well.
    this.text = text.replaceAll(/[\r\n]/g, ' ');
  }
}

/** A bulk string, as text with one character per byte. */
export class BulkText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  get length(): number {
    return this.text.length;
  }
}

export type Bulk = Buffer | BulkText;

export const bytesOf = (bulk: Bulk): Buffer =>
  bulk instanceof BulkText ? Buffer.from(bulk.text, 'latin1') : bulk;

/** Keys and values in turn. RESP2 has no maps, and gets this list. */
export class MapReply {
  readonly items: readonly Reply[];

  constructor(items: readonly Reply[]) {
    this.items = items;
  }
}

/** Text that RESP3 marks as meant for people, so that redis-cli prints it without quotes. */
export class VerbatimText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Protocol = 2 | 3;

/** A string is a simple string, a number or bigint is an integer, and null is the null bulk string. */
export type Reply =
  string | number | bigint | Bulk | null | ErrorReply | MapReply | VerbatimText | readonly Reply[];

export const OK = 'OK';

export const REPLY_TOO_LARGE = new ErrorReply(
  `ERR the reply is larger than ${REPLY_BYTES_MAX} bytes; request fewer values at once`,
);

/** The size of the bulk strings in a reply. */
export const bytesIn = (reply: Reply): number => {
  if (Buffer.isBuffer(reply) || reply instanceof BulkText) return reply.length;
  return Array.isArray(reply) ? (reply as Reply[]).reduce<number>((sum, each) => sum + bytesIn(each), 0) : 0;
};

/** Limits the size of a list that a request could make arbitrarily long. */
export const withinBounds = (list: readonly Reply[]): Reply =>
  bytesIn(list) > REPLY_BYTES_MAX ? REPLY_TOO_LARGE : list;

export const bulk = (text: string): Buffer => Buffer.from(text, 'utf8');

/**
 * Collects the replies of one turn of the event loop. Small replies are joined into one latin1 string. Large buffers
 * are written as they are, to avoid copies.
 */
export class ReplyWriter {
  #parts: (string | Buffer)[] = [];
  #text = '';
  /** Total size of `#parts`. */
  #partBytes = 0;

  /** Whether the caller should write before it adds more. */
  get isFull(): boolean {
    return this.#partBytes + this.#text.length > REPLIES_BYTES_MAX;
  }

  add(reply: Reply, protocol: Protocol = 2): void {
    if (typeof reply === 'string') this.#text += `+${reply}\r\n`;
    else if (reply === null) this.#text += protocol === 2 ? '$-1\r\n' : '_\r\n';
    else if (typeof reply === 'number' || typeof reply === 'bigint') this.#text += `:${reply}\r\n`;
    else if (reply instanceof BulkText) this.#text += `$${reply.length}\r\n${reply.text}\r\n`;
    else if (Buffer.isBuffer(reply)) this.#addBulk(reply);
    else if (reply instanceof ErrorReply) this.#text += `-${reply.text}\r\n`;
    else if (reply instanceof VerbatimText) {
      if (protocol === 2) this.#addBulk(bulk(reply.text));
      else this.#addBulk(bulk(`txt:${reply.text}`), '=');
    } else if (reply instanceof MapReply) {
      const { items } = reply;
      this.#text += protocol === 2 ? `*${items.length}\r\n` : `%${items.length / 2}\r\n`;
      for (const item of items) this.add(item, protocol);
    } else {
      this.#text += `*${reply.length}\r\n`;
      for (const element of reply) this.add(element, protocol);
    }
  }

  /** Writes everything that was added since the last call. */
  writeTo(stream: Writable): void {
    const text = this.#text;
    this.#text = '';
    if (this.#parts.length === 0) {
      if (text !== '') stream.write(text, 'latin1');
      return;
    }
    const parts = this.#parts;
    this.#parts = [];
    this.#partBytes = 0;
    stream.cork();
    for (const part of parts) {
      if (typeof part === 'string') stream.write(part, 'latin1');
      else stream.write(part);
    }
    stream.write(text, 'latin1');
    stream.uncork();
  }

  #addBulk(bytes: Buffer, type = '$'): void {
    this.#text += `${type}${bytes.length}\r\n`;
    if (bytes.length <= REPLY_JOIN_BYTES_MAX) {
      this.#text += bytes.toString('latin1');
      this.#text += '\r\n';
      return;
    }
    this.#parts.push(this.#text, bytes);
    this.#partBytes += this.#text.length + bytes.length;
    this.#text = '\r\n';
  }
}
