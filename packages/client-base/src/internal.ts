/** `@gaios/client-base/internal`: the client without typed machines. It runs in a browser, too. */
export { browserPorts } from './browser-ports.ts';
export { connectBase, type Addresses, type BaseClient, type Platform } from './client.ts';
export type { ClientPorts, ClientTls, ConnectOptions } from './types.ts';
