/** For runs and tests of an upgrade that is not finished. */

import { ClusterVersions } from '@gaios/engine/internal';
import { decodePayload, encodePayload } from '@gaios/proto';
import { CLUSTER_VERSION } from '@gaios/sm-base/internal';
import type { MemoryNetwork } from '@gaios/testkit-base';

/**
 * Lets the nodes for which `isOld` holds speak the wire version of the last release, so that their groups keep the cluster
 * version 2. Call it before the nodes start.
 */
export const speakAsLastRelease = (network: MemoryNetwork, isOld: (nodeId: number) => boolean): void => {
  const carry = network.carry.bind(network);
  network.carry = (transport, to, sent) => {
    // Such a node runs today's code, so it must not hear of the new version either.
    const isMixed = isOld(to) || isOld(transport.self?.nodeId ?? to);
    const decoded = isMixed ? decodePayload(sent.payload) : undefined;
    if (decoded?.kind !== 'pair' || decoded.message.kind !== 'Heartbeat') return carry(transport, to, sent);
    const message = { ...decoded.message, wireVersion: CLUSTER_VERSION - 1 };
    return carry(transport, to, { ...sent, payload: encodePayload({ kind: 'pair', message }) });
  };
};

/**
 * Keeps all groups of this thread at an old cluster version, so that a test gets a log as an earlier release wrote it. No
 * running node can keep a group below the version of the last release. Call the result to let the groups be raised.
 */
export const keepClusterVersion = (version: number): (() => void) => {
  const { prototype } = ClusterVersions;
  const original = Object.getOwnPropertyDescriptor(prototype, 'commonVersion')!;
  prototype.commonVersion = () => version;
  return () => void Object.defineProperty(prototype, 'commonVersion', original);
};
