/** Tells clients that send plain HTTP to a TLS port what is wrong. OpenSSL would hang up on them without a word. */

import type { Socket } from 'node:net';
import type { Server } from 'node:tls';

const body = `${JSON.stringify({ error: 'this port speaks TLS, and the request was plain HTTP' })}\n`;
/** The response to plain HTTP, as RFC 2817 section 4.2 defines it. */
const answer = [
  'HTTP/1.1 426 Upgrade Required',
  'upgrade: TLS/1.3, HTTP/1.1',
  'connection: upgrade, close',
  'content-type: application/json',
  `content-length: ${body.length}`,
  '',
  body,
].join('\r\n');

export interface PlainHttpOptions {
  /** A client that sends nothing for this long is disconnected, ms. */
  readonly timeoutMs: number;
  readonly onPlain: () => void;
  /**
   * Whether to serve plain HTTP like HTTPS, instead of answering 426. This is for browsers and health probes, which
   * cannot use a pre-shared key.
   */
  readonly servesPlain: boolean;
}

/** Makes an HTTPS server answer plain HTTP, by default with 426. Call it before adding listeners for `connection`. */
export function answerPlainHttp<S extends Server>(server: S, options: PlainHttpOptions): S {
  const { timeoutMs, onPlain, servesPlain } = options;
  const startTls = server.listeners('connection');
  server.removeAllListeners('connection');
  server.on('connection', (socket: Socket) => {
    const destroy = (): void => void socket.destroy();
    socket.on('error', destroy).setTimeout(timeoutMs, destroy);
    socket.once('readable', () => {
      const bytes = socket.read() as Buffer | null;
      if (bytes === null) return destroy();
      // Tell the protocols apart by the first byte. An HTTP request begins with its method, and a TLS handshake with
      // the byte 22.
      const isPlain = servesPlain ? bytes[0] !== 22 : /[A-Z]/.test(bytes.toString('latin1', 0, 1));
      if (isPlain && !servesPlain) {
        onPlain();
        socket.resume().end(answer, destroy);
        return;
      }
      socket.setTimeout(0, destroy).unshift(bytes);
      // Hand a plain socket straight to the server's HTTP layer, which begins its work at the event `secureConnection`.
      if (isPlain) server.emit('secureConnection', socket);
      else for (const listener of startTls) listener.call(server, socket);
    });
  });
  return server;
}
