/**
 * Lets a server ignore an offer to upgrade, such as the `Upgrade: h2c` that Java sends with ordinary requests.
 *
 * Once a server has a listener for upgrades, Node.js takes every such request off its parser, with the body unread. Node.js
 * 20 has no hook for that decision, but it reads `request.upgrade`. So the server gets a class of requests that decides.
 */

import type { IncomingMessage, Server } from 'node:http';

export const isWebSocket = ({ headers }: IncomingMessage): boolean =>
  headers.upgrade?.toLowerCase() === 'websocket';

/** The offers that `accepts` refuses are served as ordinary requests. Returns a function that ends this. */
export const screenUpgrades = (
  server: Server,
  accepts: (request: IncomingMessage) => boolean,
): (() => void) => {
  // Where the server keeps its option `IncomingMessage`.
  const key = Object.getOwnPropertySymbols(server).find(
    ({ description }) => description === 'IncomingMessage',
  );
  if (key === undefined) return () => {};
  const Base = Reflect.get(server, key) as typeof IncomingMessage;
  // Not a private field, since the constructor of the base class sets it.
  const IS_OFFERED = Symbol('isOffered');
  let isScreening = true;
  class Screened extends Base {
    declare [IS_OFFERED]: boolean;

    get upgrade(): boolean {
      return this[IS_OFFERED] && (!isScreening || this.method === 'CONNECT' || accepts(this));
    }

    set upgrade(isOffered: boolean) {
      this[IS_OFFERED] = isOffered;
    }
  }
  Reflect.set(server, key, Screened);
  return () => {
    isScreening = false;
    if (Reflect.get(server, key) === Screened) Reflect.set(server, key, Base);
  };
};
