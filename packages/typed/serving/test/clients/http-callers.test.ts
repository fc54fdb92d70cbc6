import { afterEach, expect, test } from '@jest/globals';
import { groupOfKey } from '../../../../node/src/index.ts';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { MemoryNumbers } from '@gaios/test-harness/strict';
import { accountsOn } from './users.ts';

afterEach(closeAll);

class Accounts extends accountsOn(MemoryNumbers) {
  static groups = 2;
}

const serve = async (clients = {}, Class = Accounts) => {
  const tokens = [];
  const authenticate = ({ token, headers }) => {
    const subject = token ?? /user=(\w+)/.exec(headers.cookie ?? '')?.[1];
    tokens.push(token);
    return subject && { subject, expiresMs: subject === 'brief' ? Date.now() + 1_000 : undefined };
  };
  const node = await runAlone({
    stateMachines: () => [new Class()],
    groupCount: 2,
    adminAddress: undefined,
    clients: { address: '127.0.0.1:0', authenticate, ...clients },
  });
  const open = (path, headers = {}, body?) =>
    fetch(`${node.clientUrl.replace('ws', 'http')}/machines/1${path}`, {
      headers,
      ...(body && { method: 'POST', body }),
    });
  const ask = async (...parameters) => {
    const response = await open(...parameters);
    const { result, error } = await response.json();
    return [response.status, result ?? error?.message];
  };
  return { node, tokens, open, ask };
};

const ann = { authorization: 'Bearer ann' };

test('a request has a caller, and needs only a key', async () => {
  const { ask, tokens } = await serve();
  expect(await ask('/add?key=ann', ann, '5')).toEqual([200, 5]);
  expect(await ask(`/all?groupIdx=${groupOfKey('ann', 2)}`, ann)).toEqual([200, { ann: 5 }]);
  expect(await ask('/add', ann, '5')).toEqual([400, expect.stringContaining('needs the parameter key')]);
  expect((await ask('/add?key=ann&groups=1', ann, '5'))[0]).toBe(409);
  expect((await ask('', ann))[0]).toBe(200);
  expect((await ask('/add?key=ann', {}, '5'))[0]).toBe(401);
  const huge = 'x'.repeat(9_000);
  expect(await ask('', { authorization: `Bearer ${huge}` })).toEqual([
    401,
    'a token may have at most 8192 characters',
  ]);
  expect(tokens).not.toContain(huge);
});

test('a stream takes its token from the URL, and ends when that expires', async () => {
  const { open, ask } = await serve();
  await ask('/add?key=a', ann, '1');
  const stream = await open('/watch?key=a&access_token=brief', { accept: 'text/event-stream' });
  expect(await stream.text()).toMatch(/^id: .*event: failure\ndata: {"error":{"code":"UNAUTHENTICATED"/s);
  expect(await ask('/add?key=a&access_token=ann', {}, '1')).toEqual([
    400,
    expect.stringContaining('only for watching'),
  ]);
});

test('only the pages of a listed origin can use cookies', async () => {
  const { open } = await serve({ origins: ['https://app.example', '*'] });
  const from = async (origin) => {
    const { status, headers } = await open('/whoReads?key=a', { origin, cookie: 'user=ann' });
    return [status, headers.get('access-control-allow-credentials')];
  };
  expect(await from('https://app.example')).toEqual([200, 'true']);
  expect(await from('https://other.example')).toEqual([401, null]);
});

test('a feed is a stream of its caller’s events, which goes on behind an id', async () => {
  class WithFeed extends Accounts {
    static unfilteredWatch = false;
    mine = this.feed({ by: ({ subject }) => subject, key: ({ caller }) => caller.subject });
  }
  const { open, ask } = await serve({}, WithFeed);
  const stream = await open('/mine?key=a&access_token=bob');
  for (const subject of ['ann', 'bob', 'ann', 'bob', 'ann'])
    await ask('/add?key=a', { authorization: `Bearer ${subject}` }, '1');
  const reader = stream.body.getReader();
  const [, id] = /^id: (.*)/.exec(Buffer.from((await reader.read()).value).toString());
  await reader.cancel();
  const text = await (
    await open('/mine?key=a', { cookie: 'user=ann', 'last-event-id': id })
  ).body
    .getReader()
    .read();
  const data = 'data: {"subject":"ann","amount":1}';
  expect(Buffer.from(text.value).toString()).toBe(
    [1, 3, 5].map((n) => `id: ${id.replace(/0$/, n)}\n${data}\n\n`).join(''),
  );
  expect((await ask('/watch?key=a', ann))[0]).toBe(403);
});

test('Idempotency-Key makes a repeat safe, also for a handle', async () => {
  const { ask, node } = await serve();
  const add = (key, amount = '5') => ask('/add?key=a', { ...ann, 'idempotency-key': key }, amount);
  expect([await add('one'), await add('"one"', ' 5.0 '), await add('two')]).toEqual([
    [200, 5],
    [200, 5],
    [200, 10],
  ]);
  expect(
    await node.machine(Accounts, { key: 'a', caller: { subject: 'ann' } }).add(5, { idempotencyKey: 'one' }),
  ).toBe(5);
  expect([(await add('one', '6'))[0], (await add(''))[0], (await add('x'.repeat(300)))[0]]).toEqual([
    409, 400, 400,
  ]);
});
