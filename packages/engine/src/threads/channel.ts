/**
 * Calls in both directions between the main thread and a worker. Messages are serialized by `node:v8`, since
 * `postMessage` alone would copy the whole buffer behind each array of bytes, and turn a Buffer into a Uint8Array.
 */

import { isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import { reasonOf } from '../util/errors.ts';

export interface Port {
  postMessage(message: Uint8Array): void;
  on(event: 'message', listener: (message: Uint8Array) => void): unknown;
}

type Message = readonly [kind: 'call' | 'return' | 'throw', id: number, body: unknown];

/** A result that knows a substitute, in case it cannot be copied. */
export class Salvageable {
  readonly value: unknown;
  readonly salvage: () => unknown;

  constructor(value: unknown, salvage: () => unknown) {
    this.value = value;
    this.salvage = salvage;
  }
}

export const canCross = (value: unknown): boolean => {
  try {
    return serialize(value).length > 0;
  } catch {
    return false;
  }
};

/** Whether `copy` is what would arrive if `value` crossed. */
export const isCopyOf = (value: unknown, copy: unknown): boolean => {
  try {
    return isDeepStrictEqual(deserialize(serialize(value)), copy);
  } catch {
    return false;
  }
};

export class Channel<Outgoing, Incoming> {
  readonly #port: Port;
  readonly #serve: (request: Incoming) => unknown;
  readonly #waiting = new Map<number, { resolve(value: unknown): void; reject(error: unknown): void }>();
  #lastId = 0;
  #ended: Error | undefined;

  constructor(port: Port, serve: (request: Incoming) => unknown) {
    this.#port = port;
    this.#serve = serve;
    port.on('message', (bytes) => this.#receive(deserialize(bytes) as Message));
  }

  get hasEnded(): boolean {
    return this.#ended !== undefined;
  }

  /** Calls are served in order. Rejects with what the other side throws, or with INVALID_ARGUMENT. */
  call<T>(request: Outgoing): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#ended !== undefined) throw this.#ended;
      this.#send(['call', ++this.#lastId, request]);
      this.#waiting.set(this.#lastId, { resolve, reject });
    });
  }

  /** The other side is gone. */
  end(error: Error): void {
    this.#ended ??= error;
    for (const call of this.#waiting.values()) call.reject(this.#ended);
    this.#waiting.clear();
  }

  #send(message: Message): void {
    try {
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is no window
      this.#port.postMessage(serialize(message));
    } catch (cause) {
      const detail = `only plain data can pass to and from a machine on a thread: ${reasonOf(cause)}`;
      throw new GaiosError('INVALID_ARGUMENT', detail, { cause });
    }
  }

  #receive([kind, id, body]: Message): void {
    if (kind === 'call') return void this.#answer(id, body as Incoming);
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (kind === 'return') waiting?.resolve(body);
    else waiting?.reject(fromThrown(body as Thrown));
  }

  async #answer(id: number, request: Incoming): Promise<void> {
    try {
      const result = await this.#serve(request);
      if (!(result instanceof Salvageable)) return this.#send(['return', id, result]);
      try {
        this.#send(['return', id, result.value]);
      } catch {
        this.#send(['return', id, result.salvage()]);
      }
    } catch (error) {
      this.#send(['throw', id, toThrown(error)]);
    }
  }
}

/** What was thrown. A copy of an error would lose its name, its `code` and its other fields. */
type Thrown =
  | { readonly value: unknown }
  | {
      readonly name: string;
      readonly message: string;
      readonly stack: string | undefined;
      readonly fields: Readonly<Record<string, unknown>>;
      readonly cause: Thrown | undefined;
    };

/** The most causes of an error that are copied between threads. The limit also ends a cycle. */
const CAUSES_MAX = 8;

const toThrown = (error: unknown, depth = 0): Thrown => {
  if (!(error instanceof Error)) return { value: canCross(error) ? error : reasonOf(error) };
  const { name, message, stack, cause } = error;
  const fields = Object.fromEntries(Object.entries(error).filter(([, value]) => canCross(value)));
  const hasCause = cause !== undefined && depth < CAUSES_MAX;
  return { name, message, stack, fields, cause: hasCause ? toThrown(cause, depth + 1) : undefined };
};

const fromThrown = (thrown: Thrown): unknown => {
  if ('value' in thrown) return thrown.value;
  const { name, message, stack, fields } = thrown;
  const options = thrown.cause && { cause: fromThrown(thrown.cause) };
  const error =
    name === 'GaiosError'
      ? new GaiosError(fields['code'] as ErrorCode, message, options)
      : new Error(message, options);
  return Object.assign(error, fields, { name, stack });
};
