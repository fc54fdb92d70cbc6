/** Encodes and decodes the frames of schema/client.proto, and describes the socket that carries them. */

import { gaios } from '#client';
import { parse } from './reader.ts';
import { WireError } from './wire-error.ts';

const { ClientFrame, NodeFrame } = gaios.client.v1;

export const CLIENT_VERSION = 1;
/** The largest frame that a node accepts: an argument of 1 MiB, and room for the rest. */
export const CLIENT_FRAME_BYTES_MAX = 1024 * 1024 + 64 * 1024;
/** The most requests of one connection that may be unanswered. */
export const CLIENT_CALLS_MAX = 4_096;
/** The most of them that may wait for an event. */
export const CLIENT_WATCHERS_MAX = 1_024;
/** The longest token. It fits into a hello, and into the headers that Node.js takes. */
export const CLIENT_TOKEN_LENGTH_MAX = 8_192;
/** The `reason` among the facts of a refusal after which the client should get a new token, and try again. */
export const TOKEN_EXPIRED = 'TOKEN_EXPIRED';
/** A request has fewer fields than this. */
const REQUEST_FIELDS = 16;
const NODE_FRAME_FIELDS_MAX = 2 ** 22;

export type Welcome = gaios.client.v1.Welcome;
export type Route = gaios.client.v1.Route;
export interface NodeUrl {
  readonly nodeId: number;
  readonly url: string;
  /** The cluster that advertises the address. */
  readonly clusterId?: number;
}

/** One end of a connection that carries whole frames, in order. Its methods never throw, and call no handler. */
export interface FrameSocket {
  /** May be called while the connection is still being opened. */
  send(frame: Uint8Array): void;
  /** Lets a last small frame out, and waits for nothing. */
  close(): void;
  /** The memory that the socket holds: frames that are not written yet, and one that has partly arrived. */
  readonly bufferedBytes: number;
}

export interface FrameHandlers {
  received(frame: Uint8Array): void;
  /** `isFinal`: the other side was reached, and another attempt would end the same way. */
  closed(reason: string, isFinal?: boolean): void;
}

export const encodeClientFrame = (frame: gaios.client.v1.IClientFrame): Uint8Array =>
  ClientFrame.encode(frame).finish();

export const encodeNodeFrame = (frame: gaios.client.v1.INodeFrame): Uint8Array =>
  NodeFrame.encode(frame).finish();

/** Arguments in the result are views of `bytes`. @throws WireError */
export const decodeClientFrame = (bytes: Uint8Array): gaios.client.v1.ClientFrame => {
  if (bytes.length > CLIENT_FRAME_BYTES_MAX)
    throw new WireError(`a frame may have ${CLIENT_FRAME_BYTES_MAX} bytes, and this has ${bytes.length}`);
  const frame = parse(bytes, ClientFrame, CLIENT_CALLS_MAX * REQUEST_FIELDS);
  if (frame.requests.length > CLIENT_CALLS_MAX)
    throw new WireError(`a frame may have ${CLIENT_CALLS_MAX} requests`);
  return frame;
};

/** @throws WireError */
export const decodeNodeFrame = (bytes: Uint8Array): gaios.client.v1.NodeFrame =>
  parse(bytes, NodeFrame, NODE_FRAME_FIELDS_MAX);
