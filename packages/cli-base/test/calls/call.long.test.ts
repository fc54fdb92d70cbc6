/** `gaios call` and `gaios watch`, against real nodes. */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';
import { reject, StrictMachine, unchecked } from 'gaios';
import { attachmentOf } from '../../../../verify/src/harness/attachments.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Journal, TOKEN } from '@gaios/test-harness/journal';
import { Wallet } from '@gaios/test-harness/wallet';
import { Authority } from '@gaios/test-harness/certificates';
import { run } from '../../../cli/src/index.ts';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

afterEach(closeAll);

const HOSTILE = 'a\u001B[2J\u009B\u202E\r\nb';

class Chat extends StrictMachine {
  static smId = 3;
  static smName = 'chat';
  state = {};
  say = this.command(unchecked(), (line) => this.emit(line));
  refuse = this.command(unchecked(), (text) => reject(text, { text }));
  room = this.feed(unchecked(), (line, room) => line.room === room);
  odd = this.view(
    {
      '~standard': {
        ...unchecked()['~standard'],
        jsonSchema: { input: () => ({ properties: { [HOSTILE]: {} } }) },
      },
    },
    () => 1,
  );
}

const stateMachines = () => [new Journal(), new Wallet(), new Chat()];
const isText = (output) => !/[\p{Cc}\p{Bidi_Control}]/u.test(output.replaceAll('\n', ''));

let live: LiveNodes;
const startNodes = () =>
  LiveNodes.start({ options: () => ({ stateMachines, clients: { address: '127.0.0.1:0', token: TOKEN } }) });
const envOf = (nodes) => ({
  GAIOS_CLIENTS: nodes.all.map((node) => node.clientUrl).join(),
  GAIOS_TOKEN: TOKEN,
});
const call = (...args) => gaios(['call', ...args], { env: envOf(live) });
const file = (name, text) => {
  writeFileSync(join(live.directory, name), text);
  return join(live.directory, name);
};

beforeAll(async () => void (live = await startNodes()));
afterAll(() => live.close());

/** Resolves when the watcher has connected. */
const watch = async (args, env = envOf(live)) => {
  const stop = new AbortController();
  closesLater(() => stop.abort());
  const said = { out: '', err: '' };
  let connected;
  const isConnected = new Promise((resolve) => (connected = resolve));
  const io = {
    out: (text) => void (said.out += text),
    err: (text) => connected((said.err += text)),
    isTerminal: false,
    env,
    signal: stop.signal,
  };
  const ended = run(['watch', ...args], io).then((code) => ({ code, ...said }));
  await isConnected;
  return { ended, stop, said };
};

/** A server of the test's own. */
const serve = async (respond) => {
  const server = createServer(respond).listen(0, '127.0.0.1');
  await once(server, 'listening');
  closesLater(() => server.close().closeAllConnections());
  return `127.0.0.1:${server.address().port}`;
};

describe('without a name', () => {
  test('they list the machines', async () => {
    const { out } = await call();
    expect(out).toMatch(/^- +1 +Journal +0-1 +append, refuse, echo/m);
    expect(out).toMatch(/^wallet +2 +Wallet +0-1 by key +book, balance, count, mirror, crash$/m);
    expect(out.split('\n')).toHaveLength(5);
    expect(JSON.parse((await call('--json')).out).machines).toHaveLength(3);
    const feeds = await gaios(['watch'], { env: envOf(live) });
    expect(feeds.out).toMatch(/ by key +watch\nchat .* room\n/);
  });

  test('they list the members of one, with their arguments', async () => {
    expect((await call('wallet')).out.split('\n').slice(0, 4)).toEqual([
      'NAME     KIND     ARGUMENT',
      'book     command  {cents: integer, id?: string, due?: {$date: string}}',
      'balance  view     -',
      'count    view     {name: string, folders: […, …]}, or none',
    ]);
    expect((await gaios(['watch', 'chat'], { env: envOf(live) })).out).toMatch(/^room +feed +any$/m);
  });
});

test('the recipes have names, and describe their arguments', async () => {
  const node = await runAlone({
    stateMachines: () => [new LockMachine(), new QueueMachine(), new MapMachine()],
    clients: { address: '127.0.0.1:0' },
  });
  const at = async (...args) => (await gaios(['call', ...args, '--clients', node.clientUrl])).out;
  expect((await at()).match(/^[a-z]+/gm)).toEqual(['locks', 'queues', 'map']);
  expect(await at('map')).toMatch(/^get +view +\{key: string\}$/m);
  await at('map', 'set', '{"key":"b","value":5}');
  expect(JSON.parse(await at('map', 'get', '{"key":"b"}'))).toMatchObject({ value: 5 });
});

describe('gaios call', () => {
  test('calls by name, id or class, and by key or group', async () => {
    expect(await call('wallet', 'book', '{"cents":5}', '--key', 'ann & bob')).toEqual({
      code: 0,
      out: '5\n',
      err: '',
    });
    expect((await call('Wallet', 'balance', '--key', 'ann & bob', '--json')).out).toBe('{"result":5}\n');
    expect((await call(1, 'append', '-5', '--group', 1)).out).toBe('1\n');
    expect((await call('Journal', 'entries', '--group', 1)).out).toBe('[\n  -5\n]\n');
    expect((await call(1, 'entries', '--key', 'a', '--groups', 2)).code).toBe(0);
    expect(await call('chat', 'say', '{}')).toEqual({ code: 0, out: '', err: '' });
  });

  test('passes long texts and bytes on, as does gaios watch', async () => {
    const sent = [1, 5, 6, 49].map(attachmentOf).map(({ text, bytes }) => ({
      room: 'long',
      text,
      bytes: { $bytes: Buffer.from(bytes).toString('base64') },
    }));
    const { ended } = await watch(['chat', 'room', '"long"', '--count', `${sent.length}`]);
    for (const line of sent) {
      const json = JSON.stringify(line);
      expect(JSON.parse((await call(1, 'mirror', json)).out)).toEqual(line);
      // The pieces end within characters.
      const pieces = Buffer.from(json)
        .toString('hex')
        .match(/.{1,202}/g)
        .map((hex) => Buffer.from(hex, 'hex'));
      await gaios(['call', 'chat', 'say', '-'], { env: envOf(live), input: Readable.from(pieces) });
    }
    expect(
      (await ended).out
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toEqual(sent);
  });

  test('reads the argument from a file as people save it', async () => {
    const piped = (bytes) =>
      gaios(['call', 1, 'mirror', '-', '--json'], { env: envOf(live), input: Readable.from([bytes]) });
    expect((await piped(Buffer.from('\uFEFF{"a":\r\n"ä"}\r\n'))).out).toBe('{"result":{"a":"ä"}}\n');
    expect(await piped(Buffer.from('\uFEFF5', 'utf16le'))).toMatchObject({
      code: 2,
      out: expect.stringContaining('not UTF-8'),
    });
  });

  test.each([
    [['wallet', 'book', '{"cents":-99}', '--key', 'a'], 4, 'rejected: NOT_ENOUGH'],
    [['wallet', 'book', '{"cents":"5"}', '--key', 'a'], 1, 'INVALID_ARGUMENT: book: argument.cents'],
    [['wallet', 'crash', '--key', 'a'], 1, 'COMMAND_FAILED'],
    [['wallet', 'secretCredit', '5', '--key', 'a'], 1, 'no command or view secretCredit; it has book,'],
    [
      ['walet', 'balance'],
      1,
      'there is no typed machine walet; the typed machines are 1 (Journal), wallet, chat',
    ],
    [['../x', 'balance'], 1, 'there is no typed machine ../x'],
    [[1, 'append', '1234567890123456789'], 1, 'would become'],
    [[1, 'entries', '--group', 7], 1, 'UNKNOWN_GROUP'],
    [['wallet', 'balance'], 2, 'spread over several groups: choose one with --key'],
    [[1, 'entries', '--key', 'a'], 2, '--key also needs --groups'],
    [[1, 'entries', '--key', 'a', '--group', 1], 2, 'either --key or --group'],
    [[1, 'entries', '--groups', 1], 2, '--groups needs --key'],
    [[1, 'append', 'ann'], 2, `write a string with its quotes`],
    [['chat', 'say', '1', '--idempotency-key', ''], 2, 'takes 1 to 255'],
    [['chat', 'room'], 2, 'use `gaios watch`'],
    [['--clients', 'localhost'], 2, 'is not a valid address'],
    [['--clients', 'http://ann:password@localhost:1'], 2, '"http://localhost:1" must not have a user'],
  ])('%j ends with %i', async (args, code, text) => {
    expect(await call(...args)).toEqual({ code, out: '', err: expect.stringContaining(text) });
    const { out, ...rest } = await call(...args, '--json');
    expect(rest).toEqual({ code, err: '' });
    expect(Object.keys(JSON.parse(out))).toEqual([code === 4 ? 'rejection' : 'error']);
  });

  test('runs a command once for each idempotency key', async () => {
    const book = (key) => call('wallet', 'book', '{"cents":1}', '--group', 1, '--idempotency-key', key);
    const [first, again, other] = [await book('"a" '), await book('"a" '), await book('a')];
    expect([again.out, Number(other.out)]).toEqual([first.out, Number(first.out) + 1]);
  });

  test('repeats a command with an idempotency key after it was renamed', async () => {
    class Old extends StrictMachine {
      static smId = 1;
      state = { held: 0 };
      hold = this.command(unchecked(), (count) => (this.state.held += count));
    }
    class Renamed extends StrictMachine {
      static smId = 1;
      static version = 2;
      static previous = Old;
      state = { held: 0 };
      reserve = this.command(unchecked(), (count) => (this.state.held += count));
    }
    const clients = { address: '127.0.0.1:0', token: TOKEN };
    const node = await runAlone({ stateMachines: () => [new Renamed()], holdUpgrades: true, clients });
    const hold = (key) =>
      gaios(['call', 1, 'hold', '6', '--idempotency-key', key], { env: envOf({ all: [node] }) });
    const first = await hold('a');
    expect(await node.machineAdmin(1).upgrade()).toBe(2);
    expect([first.out, await hold('a')]).toEqual(['6\n', first]);
    expect(await hold('b')).toMatchObject({ code: 1, err: expect.stringContaining('has no command "hold"') });
  });

  test("users' text stays text", async () => {
    const echoed = await call(1, 'mirror', JSON.stringify(HOSTILE));
    expect(JSON.parse(echoed.out)).toBe(HOSTILE);
    const refused = await call('chat', 'refuse', JSON.stringify(HOSTILE));
    const unknown = await call('chat', HOSTILE);
    const { out: listed } = await call('chat');
    expect([refused.err, unknown.err, listed].map((each) => each.split('\n').length)).toEqual([2, 2, 5]);
    expect([echoed.out, refused.err, unknown.err, listed].every(isText)).toBe(true);
  });

  test('takes the token from a file or a variable', async () => {
    const { GAIOS_CLIENTS } = envOf(live);
    const codeWith = async (env, ...args) =>
      (await gaios(['call', ...args], { env: { GAIOS_CLIENTS, ...env } })).code;
    const token = file('token', `\uFEFF${TOKEN}\r\n`);
    expect(await codeWith({ GAIOS_TOKEN: 'wrong' }, '--token-file', token)).toBe(0);
    expect(await codeWith({ GAIOS_CLIENTS_TOKEN_FILE: `${token},${file('old', 'old')}` })).toBe(0);
    expect(await codeWith({ GAIOS_TOKEN: 'wrong' })).toBe(1);
    expect(await codeWith({})).toBe(1);
    for (const text of ['', 'two\nlines'])
      expect(await codeWith({}, '--token-file', file('bad', text))).toBe(2);
    expect(await gaios(['call'])).toMatchObject({
      code: 2,
      err: expect.stringContaining('set GAIOS_CLIENTS'),
    });
  });

  test('speaks TLS, with a certificate if the port needs one', async () => {
    const authority = new Authority();
    const { cert, key } = authority.node(1, ['DNS:localhost']);
    const clients = { address: 'localhost:0', tls: { cert, key, ca: authority.pem } };
    const { clientUrl } = await runAlone({ stateMachines: () => [new Journal()], clients });
    const at = (...args) => gaios(['call', 1, 'append', '1', '--clients', new URL(clientUrl).host, ...args]);
    const ca = ['--tls-ca', file('ca', authority.pem)];
    expect(await at(...ca, '--tls-cert', file('cert', cert), '--tls-key', file('key', key))).toMatchObject({
      code: 0,
      out: '1\n',
    });
    expect(await at(...ca)).toMatchObject({
      code: 1,
      err: expect.stringContaining('needs a client certificate'),
    });
    expect(await at()).toMatchObject({ code: 3, err: expect.stringContaining('the port speaks TLS') });
    expect((await at('--tls-ca', file('other', new Authority('other').pem))).code).toBe(3);
  });

  test('passes over a node that hangs up or hangs', async () => {
    const broken = [await serve(({ socket }) => socket.destroy()), await serve(() => {})];
    expect((await call(1, 'echo', '7', '--clients', [...broken, live.node(1).clientUrl].join())).out).toBe(
      '7\n',
    );
    expect((await call(1, 'echo', '7', '--clients', broken[0])).code).toBe(3);
    expect(await call('--clients', await serve((_, response) => response.end('<html>')))).toMatchObject({
      code: 1,
      err: expect.stringContaining('does not seem to be a Gaios client port'),
    });
  });

  const BUSY = JSON.stringify({
    error: { code: 'OVERLOADED', message: '', outcome: 'not-executed', retryable: true },
  });

  test.each([
    ['command', 'is lost', (response) => response.destroy(), 5, 1],
    ['command', 'is the error of a proxy', (response) => response.writeHead(504).end(), 5, 1],
    ['command', 'says that nothing has run', (response) => response.writeHead(429).end(BUSY), 0, 2],
    ['view', 'is lost', (response) => response.destroy(), 0, 2],
  ])('a %s whose answer %s is repeated only if that is safe', async (kind, _, fail, code, count) => {
    let posts = 0;
    const respond = ({ method }, response) => {
      if (method === 'GET') response.end(JSON.stringify({ members: [{ name: 'it', kind }] }));
      else if (++posts === 1) fail(response);
      else response.end('{}');
    };
    const ran = await call(1, 'it', '--clients', `${await serve(respond)},${await serve(respond)}`);
    expect([ran.code, posts, ran.err.includes('The command may have run')]).toEqual([
      code,
      count,
      code === 5,
    ]);
  });
});

describe('gaios watch', () => {
  test('prints the events that pass a feed, and goes on behind a cursor', async () => {
    const { ended } = await watch(['chat', 'room', '"a&b"', '--count', '2', '--json']);
    for (const [room, text] of [
      ['a&b', 1],
      ['other', 2],
      ['a&b', HOSTILE],
    ])
      await live.node(1).machine(Chat).say({ room, text });
    const { code, out } = await ended;
    const lines = out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect([code, isText(out), ...lines.map(({ event }) => event.text)]).toEqual([0, true, 1, HOSTILE]);
    const later = await watch(['chat', 'room', '"a&b"', '--count', '1', '--after', lines[0].cursor]);
    expect(JSON.parse((await later.ended).out)).toEqual(lines[1].event);
  });

  test('prints the result of a view, and then each new one', async () => {
    const nodes = await startNodes();
    closesLater(() => nodes.close());
    const { ended, said } = await watch(['wallet', 'balance', '--key', 'ann', '--count', '2'], envOf(nodes));
    while (said.out === '') await new Promise((resolve) => setTimeout(resolve, 20));
    await nodes.all[0].machine(Wallet, { key: 'ann' }).book({ cents: 5 }, { timeoutMs: 30_000 });
    expect(await ended).toMatchObject({ code: 0, out: '0\n5\n' });
  });

  test.each([
    [['chat', 'say'], 1, 'has no feed or view say; it has'],
    [['chat', 'watch'], 1, 'only through feeds'],
    [['wallet'], 2, 'choose one with --key'],
    [['1', '--after', 'yesterday'], 1, 'INVALID_ARGUMENT'],
  ])('%j ends with %i', async (args, code, text) => {
    expect(await (await watch(args)).ended).toEqual({ code, out: '', err: expect.stringContaining(text) });
  });

  test('misses and repeats nothing when the only node that it was given stops, and says where to go on', async () => {
    const nodes = await startNodes();
    closesLater(() => nodes.close());
    const [first, , last] = nodes.all;
    const { ended, stop, said } = await watch(['wallet', '--key', 'ann'], envOf({ all: [first] }));
    const book = (cents) => last.machine(Wallet, { key: 'ann' }).book({ cents }, { timeoutMs: 30_000 });
    await book(1);
    await Promise.all([nodes.stop(first.nodeId), book(2)]);
    await book(3);
    while (!said.out.includes('3')) await new Promise((resolve) => setTimeout(resolve, 20));
    stop.abort();
    expect(await ended).toEqual({
      code: 130,
      out: '{"cents":1}\n{"cents":2}\n{"cents":3}\n',
      err: expect.stringMatching(/^watching\n[^]*resume with --after \S+\n$/),
    });
  });

  test('begins while another group is out of reach', async () => {
    const nodes = await startNodes();
    closesLater(() => nodes.close());
    await nodes.node(3).createGroup({ groupIdx: 9, members: [3], kind: '' }, { timeoutMs: 30_000 });
    await nodes.stop(3);
    const env = envOf({ all: [nodes.node(1)] });
    for (const machine of ['chat', '3']) {
      const { ended } = await watch([machine, 'odd', '1', '--count', '1'], env);
      expect(await ended).toMatchObject({ code: 0, out: '1\n' });
    }
  });

  test('says where to go on even if it has printed no event', async () => {
    const { ended, stop } = await watch(['chat', 'room', '"quiet"']);
    stop.abort();
    const [, cursor] = /resume with --after (\S+)\n$/.exec((await ended).err);
    await live.node(1).machine(Chat).say({ room: 'quiet' });
    const later = await watch(['chat', 'room', '"quiet"', '--count', '1', '--after', cursor]);
    expect((await later.ended).out).toBe('{"room":"quiet"}\n');
  });

  test('prints a rejection that a view throws, and goes on', async () => {
    class Door extends StrictMachine {
      static smId = 1;
      state = { isOpen: false };
      open = this.command(() => void (this.state.isOpen = true));
      look = this.view(() => {
        // oxlint-disable-next-line typescript/only-throw-error
        if (!this.state.isOpen) throw reject('SHUT', 5n);
      });
    }
    const token = `${TOKEN} €`;
    const node = await runAlone({
      stateMachines: () => [new Door()],
      clients: { address: '127.0.0.1:0', token },
    });
    const { ended } = await watch(['1', 'look', '--count', '2'], {
      GAIOS_CLIENTS: node.clientUrl,
      GAIOS_TOKEN: token,
    });
    await node.machine(Door).open();
    expect((await ended).out).toBe('{"rejection":{"code":"SHUT","details":{"$bigint":"5"}}}\nnull\n');
  });

  test('says when no node answers, and waits', async () => {
    const node = await runAlone({
      stateMachines: () => [new Journal()],
      clients: { address: '127.0.0.1:0', token: TOKEN },
    });
    const { ended, stop, said } = await watch(['1'], envOf({ all: [node] }));
    await node.close();
    while (!said.err.includes('connecting again')) await new Promise((resolve) => setTimeout(resolve, 20));
    stop.abort();
    expect((await ended).code).toBe(130);
  });

  test('reads the token file again when its token has expired, until it is renewed', async () => {
    let expiresMs;
    let refuse;
    const refused = new Promise((resolve) => (refuse = resolve));
    const authenticate = ({ token }) => {
      if (token === 'second') return { subject: 'ann' };
      expiresMs ??= Date.now() + 3_000;
      if (Date.now() >= expiresMs) refuse();
      return { subject: 'ann', expiresMs };
    };
    class OpenJournal extends Journal {
      static unfilteredWatch = true;
    }
    const node = await runAlone({
      stateMachines: () => [new OpenJournal()],
      clients: { address: '127.0.0.1:0', authenticate },
    });
    const { ended } = await watch(['1', '--count', '1', '--token-file', file('jwt', 'first')], {
      GAIOS_CLIENTS: node.clientUrl,
    });
    await refused;
    file('jwt', 'second');
    await node.machine(OpenJournal).append('later');
    expect(await ended).toMatchObject({ code: 0, out: '"later"\n' });
  });
});

test('gaios machine knows the same names', async () => {
  expect(await live.run(['machine', 'list', 'chat'])).toMatchObject({
    code: 0,
    out: expect.stringContaining('Chat'),
  });
});
