/** WebSocket close codes. From 4100 on they mean a refusal, which retrying soon cannot change. */

import type { RefusalKind } from '@gaios/sm-base';

export const closeCodes = {
  goingAway: 1001,
  badFrame: 4000,
  /** The connection is closed because the two nodes already have another one for the same channel. */
  duplicate: 4001,
  silent: 4002,
  handshakeTimeout: 4003,
  /** The peer does not speak this handshake. */
  badHandshake: 4004,
  /** The peer was removed from this node's peers. */
  forgotten: 4005,
  version: 4100,
  cluster: 4101,
  unknownNode: 4102,
  wrongNode: 4103,
  /** Wrong secret or certificate. */
  auth: 4104,
  boot: 4105,
  secondProcess: 4106,
  notLoopback: 4107,
  /** This code and the next two mean that the node's handler `TransportHandlers.meets` has refused the peer. */
  otherCluster: 4108,
  otherAddress: 4109,
  refused: 4110,
} as const;

export type CloseName = keyof typeof closeCodes;

export interface Refusal {
  readonly code: CloseName;
  readonly reason: string;
}

export const duplicate: Refusal = { code: 'duplicate', reason: 'there is another connection already' };

const refusalsFrom = 4100;
const refusalsBelow = 4200;
/** RFC 6455 section 5.5: a control frame has at most 125 bytes, two of which are the code. */
const reasonBytesMax = 123;

export function isRefusal(code: number): boolean {
  return code >= refusalsFrom && code < refusalsBelow;
}

export const closeNames: { readonly [K in RefusalKind]: CloseName } = {
  'restored-copy': 'boot',
  'second-process': 'secondProcess',
  'not-a-peer': 'unknownNode',
  'other-cluster': 'otherCluster',
  'other-address': 'otherAddress',
  other: 'refused',
};

/** Converts the name of a close code to the `RefusalKind` that the node's handlers get. */
export function kindOf(name: CloseName | 'other' | undefined): RefusalKind {
  return (Object.keys(closeNames) as RefusalKind[]).find((kind) => closeNames[kind] === name) ?? 'other';
}

/**
 * Returns the name of a close code, for metric labels. Unknown codes become `other`, so that they create no new labels.
 */
export function closeName(code: number): CloseName | 'other' {
  for (const [name, value] of Object.entries(closeCodes)) if (value === code) return name as CloseName;
  return 'other';
}

/**
 * Reduces a reason to printable ASCII that fits into a close frame. This node's own reasons may quote an unknown
 * client, and peers may send anything.
 */
export function cleanReason(reason: string): string {
  return reason.replaceAll(/[^\x20-\x7e]/g, '?').slice(0, reasonBytesMax);
}
