/** Live views on a real node: as server-sent events. */

import { afterEach, expect, test } from '@jest/globals';
import { MemoryNumbers } from '@gaios/test-harness/strict';
import { reject, unchecked } from '../../../../node/src/index.ts';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { accountsOn } from './users.ts';

afterEach(closeAll);

class Accounts extends accountsOn(MemoryNumbers) {
  upTo = this.view(unchecked(), (most, { caller }) => {
    const number = this.numberOf(caller.subject);
    if (number > 2 * most) throw new Error('a secret');
    return number > most ? reject('TOO_MUCH') : number;
  });
}

test('a stream has each new result once, also after a reconnection, and ends with a failure', async () => {
  const node = await runAlone({
    stateMachines: () => [new Accounts()],
    adminAddress: undefined,
    development: false,
    clients: { address: '127.0.0.1:0', authenticate: ({ token }) => ({ subject: token }) },
  });
  const url = node.clientUrl.replace('ws', 'http');
  const add = (amount) => node.machine(1, { caller: { subject: 'ann' } }).add(amount);
  const open = async (headers = {}) => {
    const response = await fetch(`${url}/machines/1/upTo/live?argument=5&access_token=ann`, { headers });
    expect(response.headers.get('content-type')).toBe('text/event-stream');
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    return { next: async () => (await reader.read()).value, close: () => reader.cancel() };
  };
  const first = await open();
  expect(await first.next()).toMatch(/^id: \S+\ndata: {"result":0}\n\n$/);
  await add(4);
  const [, id] = /^id: (\S+)\ndata: {"result":4}\n\n$/.exec(await first.next());
  await first.close();
  const second = await open({ 'last-event-id': id });
  expect(await second.next()).toBe(':\n\n');
  await add(4);
  expect(await second.next()).toContain('data: {"rejection":{"code":"TOO_MUCH"}}');
  await add(4);
  const failure = await second.next();
  expect(failure).toMatch(/^event: failure\n.*"MACHINE_QUERY_FAILED"/);
  expect(failure).not.toContain('secret');

  const ask = (path, method = 'GET') =>
    fetch(url + path, { method, headers: { authorization: 'Bearer ann' } });
  const wrong = [
    ask('/machines/1/add/live'),
    ask('/machines/1/watch/live'),
    ask('/machines/1/all/live', 'POST'),
  ];
  expect((await Promise.all(wrong)).map(({ status }) => status)).toEqual([400, 400, 405]);
  const { paths } = await (await ask('/openapi.json')).json();
  expect(paths['/machines/1/upTo/live'].get).toMatchObject({ operationId: 'machine1_upTo_live' });
  expect(paths['/machines/1/add/live']).toBeUndefined();
});
