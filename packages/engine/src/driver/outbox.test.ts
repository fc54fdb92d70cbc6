import { expect, test } from '@jest/globals';
import type { Transport } from '@gaios/sm-base';
import type { MessageOf } from '@gaios/core';
import type { LinkParts } from '../links/link.ts';
import { Links } from '../links/links.ts';
import { Outbox } from './outbox.ts';

const MiB = 1024 * 1024;
const limits = { payloadBytesMax: 2 * MiB, bulkBytes: MiB / 4 };

test('a turn with many small proposals makes no payload that is too large for the transport', () => {
  const sent = { consensus: [0], bulk: [0] };
  const send: Transport['send'] = (_to, channel, payload) => void sent[channel].push(payload.length);
  const outbox = new Outbox({ send } as Transport, new Links({} as LinkParts), limits);
  const proposals = Array.from({ length: 10_000 }, (_, at) => {
    const who = { nodeId: 65_535, storageId: 'ab'.repeat(16), boot: 1000 };
    return { ...who, seq: 1 + at, floor: 1, smId: 1, payload: new Uint8Array(1) };
  });
  const message: MessageOf<'SendNewValue'> = { kind: 'SendNewValue', boot: 1000, units: [proposals] };
  // In each of 20 groups, as many proposals as may wait go to the same new leader.
  for (let groupIdx = 0; groupIdx < 20; groupIdx++) outbox.add(2, { groupIdx, historyId: 1, message });
  outbox.ship();
  expect(Math.max(...sent.consensus)).toBeLessThan(4 * MiB);
  expect(Math.max(...sent.bulk)).toBeLessThan(4 * MiB);
});
