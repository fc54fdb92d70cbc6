/** The ports of a client in Node.js. Its timers keep the process alive and its sockets do not, so an idle client lets it end. */

import { createSecureContext, type SecureContext } from 'node:tls';
import type { FrameHandlers, FrameSocket } from '@gaios/proto/client';
import { cleanPem, GaiosError } from '@gaios/sm-base';
import { asksForTls } from '@gaios/sm-base/internal';
import { WebSocket, type ClientOptions } from 'ws';
import { clearTimeout, monotonicMs, setImmediate, setTimeout } from './node-timers.ts';
import { rotatingLookup } from './rotating-lookup.ts';
import { systemRandom } from './system-random.ts';
import type { ClientPorts, ClientTls } from './types.ts';

/** Shorter timers still hold the process after `close`, since a call may need them to learn that it has ended, ms. */
const BRIEF_MS = 250;
/** What Node.js and OpenSSL call the failures of a handshake. */
const TLS_FAILURE = /CERT|SSL|TLS|EPROTO|SIGNATURE/;

/** @throws GaiosError INVALID_OPTIONS */
export const nodePorts = (tls: ClientTls | undefined): ClientPorts => {
  const timers = new Set<NodeJS.Timeout>();
  let isReleased = false;
  const clock: ClientPorts['clock'] = {
    monotonicMs,
    defer: (callback) => void setImmediate(callback),
    setTimer: (delayMs, callback) => {
      const timer = setTimeout(() => {
        timers.delete(timer);
        callback();
      }, delayMs);
      if (delayMs > BRIEF_MS) timers.add(isReleased ? timer.unref() : timer);
      return {
        cancel: () => {
          timers.delete(timer);
          clearTimeout(timer);
        },
      };
    },
  };
  const options = { perMessageDeflate: false, lookup: rotatingLookup(clock), ...(tls && tlsOptionsOf(tls)) };
  return {
    random: systemRandom,
    openSocket: (url, handlers) => openSocket(url, handlers, options),
    clock,
    release: () => {
      isReleased = true;
      for (const timer of timers) timer.unref();
    },
  };
};

/** Bun replaces `ws` with its own, whose older versions know only the option `tls`. */
const tlsOptionsOf = (tls: ClientTls): { readonly secureContext: SecureContext; readonly tls: ClientTls } => {
  try {
    const texts = Object.entries(tls).flatMap(([name, pem]: [string, ClientTls['ca']]) => {
      if (pem === undefined) return [];
      const text = cleanPem(pem);
      if (!text.includes('-----BEGIN ')) throw new Error(`${name} must be PEM text, not a file name`);
      return [[name, text] as const];
    });
    if ((tls.cert === undefined) !== (tls.key === undefined))
      throw new Error('cert and key must be given together');
    const pems = Object.fromEntries(texts);
    return { secureContext: createSecureContext({ ...pems, allowPartialTrustChain: true }), tls: pems };
  } catch (cause) {
    throw new GaiosError(
      'INVALID_OPTIONS',
      `connect: the option tls is invalid: ${(cause as Error).message}`,
      {
        cause,
      },
    );
  }
};

const openSocket = (url: string, handlers: FrameHandlers, options: ClientOptions): FrameSocket => {
  const socket = new WebSocket(url, options);
  const early: Uint8Array[] = [];
  socket.on('upgrade', (response) => response.socket.unref());
  socket.on('open', () => early.splice(0).forEach((frame) => socket.send(frame)));
  socket.on('message', (frame: Buffer) => handlers.received(frame));
  socket.on('close', (code) => handlers.closed(`the connection was closed (${code})`));
  socket.on('error', ({ code = '', message }: NodeJS.ErrnoException) =>
    handlers.closed(message.trim() || code, TLS_FAILURE.test(code)),
  );
  socket.on('unexpected-response', (_, response) => {
    const { statusCode = 0, statusMessage = '', headers } = response;
    // Any other answer may pass: it comes from a proxy, or from a server to which the node is not attached yet.
    handlers.closed(
      `HTTP ${statusCode} ${statusMessage}`,
      asksForTls(response) || 'gaios-refusal' in headers,
    );
  });
  return {
    send: (frame) =>
      socket.readyState === WebSocket.CONNECTING ? void early.push(frame) : socket.send(frame),
    close: () => socket.terminate(),
    get bufferedBytes() {
      return socket.bufferedAmount;
    },
  };
};
