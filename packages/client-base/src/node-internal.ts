/** `@gaios/client-base/node/internal`: the sockets and timers of a client in Node.js. */
export { nodePorts } from './node-ports.ts';
