/** The ports of a client in a browser, or wherever else the standard WebSocket is. */

import type { FrameHandlers, FrameSocket } from '@gaios/proto/client';
import { GaiosError } from '@gaios/sm-base';
import { systemRandom } from './system-random.ts';
import type { ClientPorts, ClientTls } from './types.ts';

/** What is used of the standard class, whose types this package is not compiled with. */
declare const WebSocket: new (url: string) => {
  binaryType: string;
  readonly readyState: number;
  readonly bufferedAmount: number;
  addEventListener(type: string, listener: (event: { readonly data: ArrayBuffer }) => void): void;
  send(frame: Uint8Array): void;
  close(): void;
};

const CONNECTING = 0;
/** A browser tells a page nothing about why. */
const NOT_OPENED = 'the node is away, or the origin of this page is not in its option clients.origins';

/** @throws GaiosError INVALID_OPTIONS */
export const browserPorts = (tls: ClientTls | undefined): ClientPorts => {
  if (Object.values(tls ?? {}).some((pem) => pem !== undefined))
    throw new GaiosError(
      'INVALID_OPTIONS',
      'connect: a browser uses its own certificates; write wss:// and omit tls',
    );
  return {
    random: systemRandom,
    openSocket,
    clock: {
      monotonicMs: () => performance.now(),
      // Not a timer, which a tab in the background delays by a second or more.
      defer: (callback) => queueMicrotask(callback),
      setTimer: (delayMs, callback) => {
        const timer = setTimeout(callback, delayMs);
        return { cancel: () => clearTimeout(timer) };
      },
    },
  };
};

const openSocket = (url: string, handlers: FrameHandlers): FrameSocket => {
  let socket: InstanceType<typeof WebSocket>;
  try {
    socket = new WebSocket(url);
  } catch (error) {
    // For example ws:// from a page with https://.
    queueMicrotask(() => handlers.closed((error as Error).message, true));
    return { send: () => {}, close: () => {}, bufferedBytes: 0 };
  }
  const early: Uint8Array[] = [];
  let reason = NOT_OPENED;
  socket.binaryType = 'arraybuffer';
  socket.addEventListener('open', () => {
    reason = 'the connection was closed';
    for (const frame of early.splice(0)) socket.send(frame);
  });
  socket.addEventListener('message', ({ data }) => handlers.received(new Uint8Array(data)));
  socket.addEventListener('close', () => handlers.closed(reason));
  return {
    send: (frame) => (socket.readyState === CONNECTING ? void early.push(frame) : socket.send(frame)),
    close: () => socket.close(),
    get bufferedBytes() {
      return socket.bufferedAmount;
    },
  };
};
