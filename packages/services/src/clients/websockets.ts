/** Upgrades requests to WebSockets, and gives each to a `ClientConnection`. */

import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { CLIENT_FRAME_BYTES_MAX, type FrameSocket } from '@gaios/proto/client';
import type { Clock } from '@gaios/sm-base';
import { WebSocketServer, type WebSocket } from 'ws';
import type { Access, Peer } from './access.ts';
import type { Buffers, Holder } from './buffers.ts';
import type { ClientConnection, Seat } from './connection.ts';
import { HELLO_BYTES_MAX, UNREAD_BYTES_MAX } from './limits.ts';
import type { Sockets } from './sockets.ts';

export interface WebSocketsParts {
  readonly access: Access;
  readonly buffers: Buffers;
  readonly sockets: Sockets;
  readonly clock: Pick<Clock, 'setTimer'>;
  readonly accept: (socket: FrameSocket, peer: Peer, seat: Seat) => ClientConnection;
}

/** How long the other side has to read the last frame, ms. */
const LINGER_MS = 1_000;

/**
 * The reason is also the status text, which is all that a WebSocket library reports. The header tells the client that
 * Gaios itself refuses, so that it need not try again.
 */
export const refuseUpgrade = (socket: Socket, status: number, reason: string): void => {
  const head = `HTTP/1.1 ${status} ${reason}\r\ngaios-refusal: 1\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`;
  socket.on('error', () => {}).end(head, () => socket.destroy());
};

export class WebSockets {
  readonly #parts: WebSocketsParts;
  readonly #server = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: CLIENT_FRAME_BYTES_MAX,
  });

  constructor(parts: WebSocketsParts) {
    this.#parts = parts;
  }

  upgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    const why = this.#parts.access.whyForeign(request);
    if (why !== undefined) return refuseUpgrade(socket, 403, why);
    this.#server.handleUpgrade(request, socket, head, (webSocket) => this.#serve(webSocket, socket, request));
  }

  #serve(webSocket: WebSocket, socket: Socket, request: IncomingMessage): void {
    const { buffers, sockets, clock, access, accept } = this.#parts;
    /** What has arrived since the last whole message, or a little more. */
    let partialBytes = 0;
    const linger = (): void => void clock.setTimer(LINGER_MS, () => socket.destroy());
    const frames: FrameSocket & Holder = {
      send: (frame) => {
        webSocket.send(frame);
        buffers.count(frames);
      },
      close: () => {
        webSocket.close();
        linger();
      },
      drop: () => void socket.destroy(),
      get bufferedBytes() {
        return socket.destroyed ? 0 : webSocket.bufferedAmount + partialBytes;
      },
    };
    const connection = accept(frames, access.peerOf(request), (subject) => sockets.trust(socket, subject));
    socket.prependListener('data', ({ length }: Buffer) => {
      if (partialBytes > 0) connection.receiving();
      partialBytes += length;
      // The second bound is for pings of WebSocket itself, whose answers `ws` sends without asking.
      if (frames.bufferedBytes > (connection.isWelcomed ? 3 * UNREAD_BYTES_MAX : HELLO_BYTES_MAX))
        frames.drop();
      else buffers.count(frames);
    });
    webSocket.on('message', (frame: Buffer) => {
      partialBytes = 0;
      connection.received(frame);
    });
    // `ws` has sent the close code that says what is wrong.
    webSocket.on('error', linger);
    webSocket.on('close', () => {
      buffers.forget(frames);
      connection.closed();
    });
  }
}
