/** An answer that consists of bytes instead of JSON, and may be larger than memory. */

import type { ServerResponse } from 'node:http';

/** A client that reads nothing for this long loses its connection, so that what it holds is released. */
const SILENCE_MS = 120_000;

export interface DownloadParts {
  readonly bytes: number;
  readonly headers: Readonly<Record<string, string | number>>;
  /** Read only as fast as the client takes them. The memory of a piece may be reused once the next piece is requested. */
  readonly pieces: AsyncIterable<Uint8Array>;
  /** Called once, however the download ends. */
  readonly release: () => void;
}

/** Resolves when the socket no longer needs the piece. Node.js does not always call back once a connection has ended. */
const writePiece = (response: ServerResponse, piece: Uint8Array): Promise<void> =>
  new Promise((resolve, reject) => {
    const closed = (): void => reject(new Error('the client has disconnected'));
    response.once('close', closed).write(piece, (error) => {
      response.off('close', closed);
      if (error) reject(error);
      else resolve();
    });
  });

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
      for await (const piece of pieces) await writePiece(response, piece);
      response.end();
    } catch {
      response.destroy();
    } finally {
      release();
    }
  }
}
