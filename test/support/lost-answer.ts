/** Lets a test kill a page's node at the worst moment: when a call has run, and the page does not have its answer. */

import { decodeClientFrame, requestFromWire } from '@gaios/proto/client';
import type { Page, WebSocketRoute } from 'playwright-core';

/**
 * From its next command on, the page gets no frames until `kill` has resolved. `kill` gets the port to which the command
 * went. It should wait until the command has run, and then kill the node.
 */
export type KillDuring = (kill: (port: number) => Promise<unknown>) => Promise<number>;

const hasCommand = (frame: Buffer): boolean =>
  decodeClientFrame(frame).requests.some((wire) => requestFromWire(wire).kind === 'command');

/** Call this before the page loads. */
export const killsDuringCalls = async (page: Page): Promise<KillDuring> => {
  let onCommand: ((port: number) => void) | undefined;
  /** While frames are lost, the sockets that have lost one. */
  let broken: Set<WebSocketRoute> | undefined;
  await page.routeWebSocket(/./, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((frame) => {
      if (onCommand !== undefined && hasCommand(frame as Buffer)) {
        onCommand(Number(new URL(socket.url()).port));
        [onCommand, broken] = [undefined, new Set()];
      }
      server.send(frame);
    });
    server.onMessage((frame) => (broken === undefined ? socket.send(frame) : broken.add(socket)));
  });
  return async (kill) => {
    const port = await new Promise<number>((resolve) => (onCommand = resolve));
    await kill(port);
    for (const socket of broken ?? []) await socket.close();
    broken = undefined;
    return port;
  };
};
