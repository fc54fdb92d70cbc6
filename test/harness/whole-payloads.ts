/** For tests whose `network.filter` looks at large payloads. */

import { decodePayload, encodePayload } from '@gaios/proto';
import type { MemoryNetwork } from '@gaios/testkit';
import { Arrivals } from '../../packages/engine/src/links/arrivals.ts';

/** From now on, the network carries a mark in place of each fragment, and the whole payload before the last mark. */
export const carryWholePayloads = (network: MemoryNetwork): void => {
  const carry = network.carry.bind(network);
  const fragments = new Map<string, Arrivals>();
  network.carry = (transport, to, sent) => {
    const decoded = decodePayload(sent.payload);
    if (decoded.kind !== 'flow' || decoded.message.kind !== 'Fragment') return carry(transport, to, sent);
    const direction = `${JSON.stringify(transport.self)} ${to}`;
    const arrivals = fragments.get(direction) ?? new Arrivals();
    fragments.set(direction, arrivals);
    const whole = arrivals.add(decoded.message);
    if (whole !== undefined) carry(transport, to, { ...sent, payload: whole });
    const { id, isAlive } = decoded.message;
    const mark = encodePayload({ kind: 'flow', message: { kind: 'Mark', id, isAlive } });
    return carry(transport, to, { ...sent, payload: mark });
  };
};
