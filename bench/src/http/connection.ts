/**
 * One HTTP/1.1 connection that stays open, with one request at a time. It does as little as it can, because the callers
 * share the cores with the servers. Node's own client would take more time for a call than the server does.
 */

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { AUTHORIZATION } from '../harness/work-dir.ts';

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
}

/** Undefined while a part is missing. Throws unless the answer has a length. */
export const answerOf = (text: string): HttpAnswer | undefined => {
  const bodyAt = text.indexOf('\r\n\r\n') + 4;
  if (bodyAt < 4) return undefined;
  const length = /\r\ncontent-length: *(\d+)\r\n/i.exec(text.slice(0, bodyAt))?.[1];
  if (length === undefined) throw new Error(`the answer is ${JSON.stringify(text)}`);
  if (text.length < bodyAt + Number(length)) return undefined;
  return { status: Number(text.slice(9, 12)), body: text.slice(bodyAt) };
};

export class HttpConnection {
  readonly #address: string;
  readonly #socket: Socket;
  #received = '';
  #waiting: { resolve: (answer: HttpAnswer) => void; reject: (error: unknown) => void } | undefined;

  /** `address`: host:port. */
  constructor(address: string) {
    const [host = '', port] = address.split(':');
    this.#address = address;
    // In latin1, a character is a byte.
    this.#socket = connect({ host, port: Number(port), noDelay: true }).setEncoding('latin1');
    this.#socket.on('data', (text: string) => this.#receive(text));
    this.#socket.on('error', (error) => this.#waiting?.reject(error));
    this.#socket.on('close', () => this.#waiting?.reject(new Error('the connection has closed')));
  }

  get isClosed(): boolean {
    return !this.#socket.writable;
  }

  /** `json` consists of ASCII. Resolves with the body of the answer, and rejects unless its status is 200. */
  async post(path: string, json: string): Promise<string> {
    const { status, body } = await this.request(path, json, AUTHORIZATION);
    if (status !== 200) throw new Error(`the answer is ${status} ${body}`);
    return body;
  }

  close(): void {
    this.#socket.destroy();
  }

  async opened(): Promise<void> {
    if (this.#socket.connecting) await once(this.#socket, 'connect');
  }

  /** Without `json`, it is a GET. `header` is a line such as `name: value`. */
  request(path: string, json?: string, header?: string): Promise<HttpAnswer> {
    const head = `${path} HTTP/1.1\r\nhost: ${this.#address}\r\n${header === undefined ? '' : `${header}\r\n`}`;
    return new Promise((resolve, reject) => {
      if (this.isClosed) throw new Error('the connection has closed');
      this.#waiting = { resolve, reject };
      this.#received = '';
      this.#socket.write(
        json === undefined
          ? `GET ${head}\r\n`
          : `POST ${head}content-type: application/json\r\ncontent-length: ${json.length}\r\n\r\n${json}`,
      );
    });
  }

  #receive(text: string): void {
    try {
      const answer = answerOf((this.#received += text));
      if (answer !== undefined) this.#waiting?.resolve(answer);
    } catch (error) {
      this.#waiting?.reject(error);
    }
  }
}
