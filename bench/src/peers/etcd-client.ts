/** One connection to etcd: gRPC over Node's http2. The few messages are encoded by hand, after etcd's rpc.proto. */

import { connect, type ClientHttp2Session, type ClientHttp2Stream } from 'node:http2';

/** What gRPC puts before a message: a flag (not compressed) and the length. */
const HEAD_BYTES = 5;
const VARINT = 0;
const BYTES = 2;

const varint = (value: number): number[] =>
  value < 128 ? [value] : [(value % 128) + 128, ...varint(Math.floor(value / 128))];

const field = (number: number, value: Uint8Array | string | number): Buffer => {
  if (typeof value === 'number') return Buffer.from([number * 8 + VARINT, ...varint(value)]);
  const bytes = typeof value === 'string' ? Buffer.from(value) : value;
  return Buffer.concat([Buffer.from([number * 8 + BYTES, ...varint(bytes.length)]), bytes]);
};

/** The values of one field. The messages that are read here have only bytes and varints. */
const fieldOf = (message: Buffer, number: number): { bytes: Buffer[]; numbers: number[] } => {
  const bytes: Buffer[] = [];
  const numbers: number[] = [];
  let at = 0;
  const next = (): number => {
    const byte = message.readUInt8(at++);
    return byte < 128 ? byte : byte - 128 + 128 * next();
  };
  while (at < message.length) {
    const [tag, value] = [next(), next()];
    if (tag === number * 8 + VARINT) numbers.push(value);
    if (tag === number * 8 + BYTES) bytes.push(message.subarray(at, at + value));
    if (tag % 8 === BYTES) at += value;
  }
  return { bytes, numbers };
};

const valuesOf = (message: Buffer, number: number): Buffer[] => fieldOf(message, number).bytes;

const framed = (fields: readonly Buffer[]): Buffer => {
  const frame = Buffer.concat([Buffer.alloc(HEAD_BYTES), ...fields]);
  frame.writeUInt32BE(frame.length - HEAD_BYTES, 1);
  return frame;
};

export const PUT_PATH = '/etcdserverpb.KV/Put';
export const RANGE_PATH = '/etcdserverpb.KV/Range';
export const GRPC_HEADERS = { 'content-type': 'application/grpc', te: 'trailers' };

export const putRequest = (key: string, value: Uint8Array): Buffer =>
  framed([field(1, key), field(2, value)]);
/** Linearizable, because `serializable` is not set. */
export const rangeRequest = (key: string): Buffer => framed([field(1, key)]);

const onMessages = (stream: ClientHttp2Stream, handle: (message: Buffer) => void): void => {
  let rest: Buffer = Buffer.alloc(0);
  stream.on('data', (bytes: Buffer) => {
    rest = rest.length === 0 ? bytes : Buffer.concat([rest, bytes]);
    while (rest.length >= HEAD_BYTES) {
      const end = HEAD_BYTES + rest.readUInt32BE(1);
      if (rest.length < end) return;
      handle(rest.subarray(HEAD_BYTES, end));
      rest = rest.subarray(end);
    }
  });
};

export class EtcdClient {
  readonly #session: ClientHttp2Session;

  constructor(url: string) {
    // Each call reports the error too.
    this.#session = connect(url).on('error', () => {});
  }

  /** Resolves with the revision of the store, which each write raises by one. */
  async put(key: string, value: Uint8Array): Promise<number> {
    const [header] = valuesOf(await this.#send(PUT_PATH, putRequest(key, value)), 1);
    return fieldOf(header!, 3).numbers[0]!;
  }

  async get(key: string): Promise<Buffer | undefined> {
    const [entry] = valuesOf(await this.#send(RANGE_PATH, rangeRequest(key)), 2);
    return entry && valuesOf(entry, 5)[0];
  }

  async grantLease(id: number, seconds: number): Promise<void> {
    await this.#call('/etcdserverpb.Lease/LeaseGrant', field(1, seconds), field(2, id));
  }

  /** Waits at the lock service, which runs etcd's own mutex in the server. Resolves with the function that unlocks. */
  async lock(name: string, leaseId: number): Promise<() => Promise<unknown>> {
    const [key] = valuesOf(await this.#call('/v3lockpb.Lock/Lock', field(1, name), field(2, leaseId)), 2);
    return () => this.#call('/v3lockpb.Lock/Unlock', field(1, key!));
  }

  /** Resolves when the watch is in place. `prefix` consists of ASCII. */
  watch(prefix: string, changed: (key: string) => void): Promise<void> {
    const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
    return new Promise((resolve, reject) => {
      const stream = this.#open('/etcdserverpb.Watch/Watch').on('error', reject);
      onMessages(stream, (response) => {
        resolve();
        for (const event of valuesOf(response, 11)) changed(String(valuesOf(valuesOf(event, 2)[0]!, 1)[0]));
      });
      stream.write(framed([field(1, Buffer.concat([field(1, prefix), field(2, end)]))]));
    });
  }

  close(): void {
    this.#session.destroy();
  }

  #open(path: string): ClientHttp2Stream {
    return this.#session.request({ ':method': 'POST', ':path': path, ...GRPC_HEADERS });
  }

  #call(path: string, ...fields: Buffer[]): Promise<Buffer> {
    return this.#send(path, framed(fields));
  }

  #send(path: string, request: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const stream = this.#open(path);
      let headers: Record<string, unknown> = {};
      let answer: Buffer | undefined;
      // The status is in the trailers, or in the headers if there is no answer.
      for (const event of ['response', 'trailers'])
        stream.on(event, (last: Record<string, unknown>) => (headers = last));
      onMessages(stream, (message) => (answer = message));
      stream.on('error', reject);
      stream.on('end', () => {
        if (headers['grpc-status'] === '0' && answer !== undefined) resolve(answer);
        else reject(new Error(`${path}: ${String(headers['grpc-message'])}`));
      });
      stream.end(request);
    });
  }
}
