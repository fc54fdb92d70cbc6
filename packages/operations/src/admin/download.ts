/** An answer that consists of bytes instead of JSON, and may be larger than memory. */

import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';

/** A client that reads nothing for this long loses its connection, so that what it holds is released. */
const SILENCE_MS = 120_000;

export interface DownloadParts {
  readonly bytes: number;
  readonly headers: Readonly<Record<string, string | number>>;
  /** Read only as fast as the client takes them. */
  readonly pieces: AsyncIterable<Uint8Array>;
  /** Called once, however the download ends. */
  readonly release: () => void;
}

export class Download {
  readonly #parts: DownloadParts;

  constructor(parts: DownloadParts) {
    this.#parts = parts;
  }

  /** Never rejects. After a failure the connection ends, and the client has fewer bytes than it was promised. */
  async send(response: ServerResponse): Promise<void> {
    const { bytes, headers, pieces, release } = this.#parts;
    try {
      response.setTimeout(SILENCE_MS, () => response.destroy());
      response.writeHead(200, {
        'cache-control': 'no-store',
        connection: 'close',
        'content-type': 'application/octet-stream',
        'content-length': bytes,
        ...headers,
      });
      await pipeline(pieces, response);
    } catch {
      response.destroy();
    } finally {
      release();
    }
  }
}
