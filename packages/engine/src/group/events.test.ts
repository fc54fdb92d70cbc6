import { expect, test } from '@jest/globals';
import { eventHandlers } from './events.ts';

type Parts = Parameters<typeof eventHandlers>;

test('a peer belongs to another cluster if it sends another history id to a disk that is bound', () => {
  const met: number[] = [];
  const shared = {
    telemetry: { emit: () => {} },
    listener: { strangerMet: (peer: number) => void met.push(peer) },
  };
  const hear = (peer: number, historyId: number, bound: boolean): void => {
    const group = { groupIdx: 0, view: { bound, configuration: { gid: 7 } } };
    const handlers = eventHandlers(
      group as unknown as Parts[0],
      shared as unknown as Parts[1],
      {} as Parts[2],
    );
    handlers.messageRejected({ peer, message: 'Accept', historyId, reason: '' });
  };
  hear(2, 8, false);
  hear(3, 8, true);
  hear(4, 7, true);
  hear(5, 0, true);
  expect(met).toEqual([3]);
});
