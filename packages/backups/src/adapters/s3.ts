/** The few calls of the S3 API that backups need, for one bucket. */

import { createHash } from 'node:crypto';
import { GaiosError } from '@gaios/sm-base';
import type { S3Settings } from '../api/backup-types.ts';
import { Requests, type Answer, type S3Ports } from './s3-requests.ts';
import { hasWhole, parsePage, textsOf } from './s3-xml.ts';

/** S3 takes at most 10,000 parts, of at least 5 MiB. Some servers want them all of one size. */
const PART_BYTES_MIN = 8 * 1024 * 1024;
const PARTS = 3_000;
/** `fetch` does not show the progress of a request, so a part gets the time that it needs at this rate. */
const SLOWEST_BYTES_PER_MS = 50;
/** Some servers are silent while they join the parts. */
const JOIN_MS_PER_PART = 1_000;

interface ListOptions {
  readonly after?: string | undefined;
  /** Whether to list folders too, that is, the names that lead to further objects. */
  readonly folders?: boolean;
}

/** Every method rejects with GaiosError S3_FAILED, or with the reason of the signal. */
export class Bucket {
  readonly #requests: Requests;

  constructor(name: string, options: S3Settings, ports: S3Ports) {
    this.#requests = new Requests(name, options, ports);
  }

  /** False also if these credentials may only write. */
  async has(key: string): Promise<boolean> {
    const { ok, status } = await this.#head(key);
    if (status !== 400) return ok;
    // The answer to HEAD has no body, so only another request can name the cause, such as an expired token.
    const again = { method: 'GET', key, headers: { range: 'bytes=0-0' }, also: [403, 404, 416] };
    return ![403, 404].includes((await this.#requests.send(again)).status);
  }

  /** The names of the objects directly below a prefix, without it. `after` is such a name. */
  async list(prefix: string, { after, folders }: ListOptions = {}): Promise<string[]> {
    const names: string[] = [];
    for (let next: object = after === undefined ? {} : { 'start-after': prefix + after }; ;) {
      const query = { 'list-type': '2', delimiter: '/', prefix, ...next };
      const { xml } = await this.#requests.send({
        method: 'GET',
        key: '',
        query,
        isWhole: (text) => parsePage(text) !== undefined,
      });
      const { keys, prefixes, token } = parsePage(xml)!;
      names.push(...keys.map((key) => key.slice(key.lastIndexOf('/') + 1)));
      const below = folders === true ? prefixes.map((each) => each.slice(prefix.length, -1)) : [];
      names.push(...below.filter((name) => name !== ''));
      if (token === undefined) return names;
      next = { 'continuation-token': token };
    }
  }

  /** Uploads a small object in one request. */
  async put(key: string, body: Uint8Array<ArrayBuffer>): Promise<void> {
    const headers = { 'content-md5': createHash('md5').update(body).digest('base64') };
    const extraMs = Math.ceil(body.length / SLOWEST_BYTES_PER_MS);
    await this.#requests.send({ method: 'PUT', key, body, headers, extraMs });
  }

  async delete(key: string): Promise<void> {
    await this.#requests.send({ method: 'DELETE', key, also: [404] });
  }

  download(key: string): AsyncGenerator<Uint8Array> {
    return this.#requests.download(key);
  }

  /**
   * Uploads what `fill` writes. The object exists only once `fill` has resolved and all parts are there.
   * `expectedBytes` is asked at the first write, and may be wrong by a factor of three.
   */
  async upload<T>(
    key: string,
    expectedBytes: () => number,
    fill: (write: (bytes: Uint8Array) => Promise<void>) => Promise<T>,
  ): Promise<T> {
    const { xml } = await this.#requests.send({
      method: 'POST',
      key,
      query: { uploads: '' },
      headers: { 'content-type': 'application/x-tar' },
      isWhole: (text) => hasWhole(text, 'UploadId'),
    });
    const [uploadId = ''] = textsOf(xml, 'UploadId');
    const sent: SentPart[] = [];
    const parts = new Parts(expectedBytes, async (body, md5) => {
      const { headers } = await this.#requests.send({
        method: 'PUT',
        key,
        query: { partNumber: String(sent.length + 1), uploadId },
        body,
        headers: { 'content-md5': md5 },
        extraMs: Math.ceil(body.length / SLOWEST_BYTES_PER_MS),
      });
      sent.push({ etag: headers.get('etag') ?? '', bytes: body.length });
    });
    try {
      const result = await fill((bytes) => parts.write(bytes));
      await parts.flush();
      await this.#complete(key, uploadId, sent);
      return result;
    } catch (error) {
      // The parts would stay invisible, but not free of charge.
      await this.#requests.sendLast({ method: 'DELETE', key, query: { uploadId } });
      throw error;
    }
  }

  async #complete(key: string, uploadId: string, parts: readonly SentPart[]): Promise<void> {
    const list = parts.map(
      ({ etag }, at) => `<Part><PartNumber>${at + 1}</PartNumber><ETag>${etag}</ETag></Part>`,
    );
    try {
      await this.#requests.send({
        method: 'POST',
        key,
        query: { uploadId },
        body: new TextEncoder().encode(`<CompleteMultipartUpload>${list.join('')}</CompleteMultipartUpload>`),
        headers: { 'content-type': 'application/xml' },
        isWhole: (text) => hasWhole(text, 'CompleteMultipartUploadResult'),
        extraMs: parts.length * JOIN_MS_PER_PART,
      });
    } catch (error) {
      if (!(error instanceof GaiosError) || error.facts['s3Code'] !== 'NoSuchUpload') throw error;
      // An earlier attempt may have completed the upload, and lost its answer.
      const { ok, headers } = await this.#head(key);
      const bytes = parts.reduce((sum, part) => sum + part.bytes, 0);
      if (!ok || headers.get('content-length') !== String(bytes)) throw error;
    }
  }

  #head(key: string): Promise<Answer> {
    return this.#requests.send({ method: 'HEAD', key, also: [400, 403, 404] });
  }
}

interface SentPart {
  readonly etag: string;
  readonly bytes: number;
}

/** Gathers bytes into parts of one size. */
class Parts {
  readonly #expectedBytes: () => number;
  readonly #send: (part: Uint8Array<ArrayBuffer>, md5: string) => Promise<void>;
  #part: Uint8Array<ArrayBuffer> | undefined;
  #length = 0;
  #md5 = createHash('md5');

  constructor(
    expectedBytes: () => number,
    send: (part: Uint8Array<ArrayBuffer>, md5: string) => Promise<void>,
  ) {
    this.#expectedBytes = expectedBytes;
    this.#send = send;
  }

  async write(bytes: Uint8Array): Promise<void> {
    const part = (this.#part ??= new Uint8Array(
      Math.max(PART_BYTES_MIN, Math.ceil(this.#expectedBytes() / PARTS)),
    ));
    for (let at = 0; at < bytes.length;) {
      const piece = bytes.subarray(at, at + part.length - this.#length);
      part.set(piece, this.#length);
      this.#md5.update(piece);
      this.#length += piece.length;
      at += piece.length;
      if (this.#length === part.length) await this.flush();
    }
  }

  async flush(): Promise<void> {
    if (this.#part === undefined || this.#length === 0) return;
    await this.#send(this.#part.subarray(0, this.#length), this.#md5.digest('base64'));
    this.#length = 0;
    this.#md5 = createHash('md5');
  }
}
