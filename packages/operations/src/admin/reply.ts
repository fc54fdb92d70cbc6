/**
 * Sends one answer. If an action reports progress, the answer is 200 and consists of lines of JSON: `{"progress": …}`
 * for each step, and `{"done": …}` or `{"error": …}` at the end. Otherwise it is a single JSON object with its own
 * status.
 */

import type { ServerResponse } from 'node:http';
import { errorAnswer, toJson, type Answer } from './answer.ts';
import { PROOF_SCHEME } from './access/proof.ts';

const HEADERS = { 'cache-control': 'no-store', connection: 'close', 'x-content-type-options': 'nosniff' };
/** If the client does not read, further progress is dropped beyond this limit. Later lines tell the state again. */
const UNREAD_BYTES_MAX = 1024 * 1024;

export class Reply {
  readonly #response: ServerResponse;
  readonly #bodyless: boolean;
  #inLines = false;

  constructor(response: ServerResponse, bodyless: boolean) {
    this.#response = response;
    this.#bodyless = bodyless;
  }

  answer({ code, body, type, headers }: Answer): void {
    const authenticate = code === 401 ? { 'www-authenticate': `Bearer, ${PROOF_SCHEME}` } : {};
    const content = { 'content-type': type ?? 'application/json; charset=utf-8' };
    const text = type === undefined ? `${toJson(body)}\n` : String(body);
    this.#response.writeHead(code, { ...HEADERS, ...content, ...authenticate, ...headers });
    this.#response.end(this.#bodyless ? undefined : text);
  }

  progress(event: unknown, name: 'progress' | 'underWay' = 'progress'): void {
    if (this.#response.destroyed || this.#response.writableLength > UNREAD_BYTES_MAX) return;
    if (!this.#inLines)
      this.#response.writeHead(200, { ...HEADERS, 'content-type': 'application/x-ndjson; charset=utf-8' });
    this.#inLines = true;
    this.#response.write(`${toJson({ [name]: event })}\n`);
  }

  done(result: unknown): void {
    if (this.#inLines) this.#response.end(`${toJson({ done: result })}\n`);
    else this.answer({ code: 200, body: { done: result } });
  }

  failed(error: unknown): void {
    const answer = errorAnswer(error);
    if (!this.#inLines) return this.answer(answer);
    this.#response.end(`${toJson(answer.body)}\n`);
  }
}
