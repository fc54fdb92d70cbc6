/** `@gaios/transport-ws/secrets/internal`: TLS with a secret, for the admin port and the `gaios` command. It loads no WebSockets. */
export { isLoopbackIp } from '../loopback.ts';
export { clientPsk, mismatchOf, provedPsk, pskOf } from './psk.ts';
