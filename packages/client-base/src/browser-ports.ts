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
const NOT_OPENED =
  "the node is unreachable, or this page's origin is not in the node's option clients.origins";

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
      setTimer: unchainedTimers(),
    },
  };
};

const isHidden = (): boolean =>
  (globalThis as { readonly document?: { readonly hidden: boolean } }).document?.hidden === true;

/**
 * In a hidden tab, Chrome runs a chain of timers, each set by the one before, only once a minute. Other timers run once a
 * second. So there the callback runs in the task of a message, which ends the chain.
 */
const unchainedTimers = (): ClientPorts['clock']['setTimer'] => {
  /** So that no browser collects one before its message has arrived. */
  const channels = new Set<object>();
  const inOwnTask = (callback: () => void): void => {
    const channel = new MessageChannel();
    channels.add(channel);
    channel.port1.addEventListener('message', () => {
      channels.delete(channel);
      channel.port1.close();
      callback();
    });
    channel.port1.start();
    channel.port2.postMessage(undefined);
  };
  return (delayMs, callback) => {
    let isCancelled = false;
    const run = (): void => void (isCancelled || callback());
    const timer = setTimeout(() => (isHidden() ? inOwnTask(run) : run()), delayMs);
    return {
      cancel: () => {
        isCancelled = true;
        clearTimeout(timer);
      },
    };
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
