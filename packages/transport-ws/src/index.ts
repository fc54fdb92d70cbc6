/** `@gaios/transport-ws`: the `Transport` port over mutually authenticated WebSockets. */
export { WebSocketTransport } from './transport.ts';
export type { TransportPorts } from './options.ts';
export {
  transportOptionRows,
  type OptionRow,
  type TransportOptionName,
  type TransportOptions,
  type TransportTls,
} from './options.ts';
export { isLoopbackHost, isLoopbackIp } from './loopback.ts';
export { namesNode } from './tls.ts';
export { closeCodes, type CloseName } from './close-codes.ts';
// For tests that act as a hostile or broken peer.
export { frameTypes, frameVersion, sealFrame, type FrameFault, type FrameFields } from './frames/frame.ts';
export { chunkHeader, FrameReceiver, type Received, type ReceiverOptions } from './frames/receiver.ts';
export { Handshake, type HandshakeOptions, type HandshakeResult, type HandshakeStep } from './handshake.ts';
export { protocolVersions, type Hello } from './hello.ts';
export { upgradePath } from './socket-options.ts';
