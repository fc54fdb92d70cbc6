import { Socket } from 'node:net';
import { afterEach, expect, jest, test } from '@jest/globals';
import { realClock } from '../test/support.ts';
import { connectTcp } from './tcp.ts';

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

test.each([0, 3])('attempts are renewed beside the first, until attempt %d connects', (winner) => {
  jest.useFakeTimers();
  const sockets: Socket[] = [];
  jest.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket) {
    sockets.push(this);
    return this;
  });
  const connected: Socket[] = [];
  connectTcp({
    target: { host: '127.0.0.1', port: 1 },
    addresses: [{ address: '127.0.0.1', family: 4 }],
    retryMs: 200,
    clock: realClock,
    onConnect: (socket) => connected.push(socket),
    onError: () => {},
  });
  jest.advanceTimersByTime(600);
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([false, true, true, false]);
  sockets[winner]?.emit('connect');
  jest.advanceTimersByTime(600);
  expect(sockets.flatMap(({ destroyed }, at) => (destroyed ? [] : at))).toEqual([winner]);
  expect(connected.map((socket) => sockets.indexOf(socket))).toEqual([winner]);
});
