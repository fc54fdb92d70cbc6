/** What a caller keeps while it stays connected, which events it may see, and which ports would speak in plain text. */

import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { connect } from '../../../client/src/index.ts';
import { GaiosError } from '../../../../node/src/index.ts';
import { MapMachine } from '../../../recipes/src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Journal, stateMachines, TOKEN } from '@gaios/test-harness/journal';
import { MemoryNumbers } from '@gaios/test-harness/strict';
import { accountsOn, startUsers } from './users.ts';

afterEach(closeAll);

const MINUTE_MS = 60_000;
const Accounts = accountsOn(MemoryNumbers);

describe('a caller that stays connected', () => {
  /** One node with few timers, so that minutes pass quickly. */
  const QUIET = { voters: 1, node: { tuning: { heartbeatIntervalMs: 5_000, electionTimeoutMs: 50_000 } } };

  const signIn = async (token: string | (() => string) = 'first') => {
    const provider = { lookUp: (_token: string): object | undefined => ({ subject: 'ann' }), asked: 0 };
    const authenticate = (credentials) => (provider.asked++, provider.lookUp(credentials.token));
    const run = await startUsers(Accounts, { authenticate }, QUIET);
    const ann = (await run.cluster.connect({ token })).machine(1);
    /** Calls often enough that the node does not close the connection as idle. */
    const readAfter = async (minutes: number) => {
      let answer;
      for (let ms = 0; ms < minutes * MINUTE_MS; ms += MINUTE_MS / 2) {
        await run.cluster.advance(MINUTE_MS / 2);
        answer = await run.done(ann.whoReads().catch(({ code }) => code));
      }
      return answer;
    };
    return { ...run, ann, provider, readAfter };
  };

  test.each([undefined, 2e13])(
    'is refused five minutes after a revocation (expiresMs %s)',
    async (expiresMs) => {
      const { cluster, done, provider, readAfter } = await signIn();
      provider.lookUp = () => ({ subject: 'ann', expiresMs });
      const other = (await cluster.connect({ token: 'second' })).machine(1);
      const watching = other
        .watch()
        .next()
        .catch(({ code }) => code);
      provider.lookUp = () => undefined;
      expect(await readAfter(4.5)).toEqual({ subject: 'ann' });
      expect(await readAfter(1)).toBe('UNAUTHENTICATED');
      expect(await done(watching)).toBe('UNAUTHENTICATED');
    },
  );

  test('keeps its connection while its token is good, and is asked about once in five minutes', async () => {
    const token = jest.fn(() => 'first');
    const { provider, readAfter } = await signIn(token);
    expect(await readAfter(11)).toEqual({ subject: 'ann' });
    expect([provider.asked, token.mock.calls.length]).toEqual([3, 1]);
  });

  test('loses a right that was taken away, without a failed call', async () => {
    const { provider, readAfter } = await signIn();
    provider.lookUp = () => ({ subject: 'ann', isAdmin: false });
    expect(await readAfter(5.5)).toEqual({ subject: 'ann', isAdmin: false });
  });

  test('goes on with a new token, if each token is good only once', async () => {
    let count = 0;
    const { provider, readAfter } = await signIn(() => `ticket ${++count}`);
    const used = new Set(['ticket 1']);
    provider.lookUp = (token) => (used.has(token) ? undefined : (used.add(token), { subject: 'ann' }));
    expect([await readAfter(5.5), count]).toEqual([{ subject: 'ann' }, 2]);
  });

  test('stays for an hour while the identity provider is down, and no longer', async () => {
    const { provider, readAfter } = await signIn();
    provider.lookUp = () => {
      throw new GaiosError('UNAVAILABLE', 'the provider is down');
    };
    expect(await readAfter(59)).toEqual({ subject: 'ann' });
    expect(await readAfter(2)).toBe('UNAVAILABLE');
  });

  test.each([
    ['fetch', new DOMException('aborted', 'AbortError')],
    ['AbortSignal.timeout', new DOMException('timed out', 'TimeoutError')],
    ['node:http', Object.assign(new Error(), { name: 'AbortError', code: 'ABORT_ERR' })],
    ['axios', Object.assign(new Error(), { code: 'ECONNABORTED' })],
    ['a wrapper', new Error('no user', { cause: Object.assign(new Error(), { name: 'TimeoutError' }) })],
  ])('stays through a timeout or an abort of %s', async (_, error) => {
    const { provider, readAfter } = await signIn();
    provider.lookUp = () => Promise.reject(error);
    expect(await readAfter(21)).toEqual({ subject: 'ann' });
  });

  const answerAfter = ({ clock }, ms: number, error?: Error) =>
    new Promise((resolve, reject) =>
      clock.setTimer(ms, () => (error ? reject(error) : resolve({ subject: 'ann' }))),
    );

  test.each([
    ['a race with a timer', 0, new Error('timeout')],
    ['a request that was destroyed, after slow answers', 400, new Error('Request timed out')],
    [
      'a wrapper with a code',
      0,
      Object.assign(new Error('no user', { cause: new DOMException('', 'AbortError') }), { code: 'E_USER' }),
    ],
  ])('goes on after a long outage, whose timeouts come from %s', async (_name, usualMs, error) => {
    const { ann, cluster, done, provider, readAfter } = await signIn();
    provider.lookUp = () => answerAfter(cluster, usualMs);
    expect(await readAfter(6)).toEqual({ subject: 'ann' });
    let ended;
    void (async () => {
      for await (const _ of ann.live('whoReads'));
    })().catch(({ code }) => (ended = code));
    provider.lookUp = () => answerAfter(cluster, 500, error);
    await cluster.advance(21 * MINUTE_MS);
    provider.lookUp = () => ({ subject: 'ann' });
    expect([await done(ann.whoReads()), ended]).toEqual([{ subject: 'ann' }, undefined]);
  });

  test.each([
    ['at once', 0, new Error('revoked'), 'UNAUTHENTICATED'],
    ['much later than an acceptance comes', 500, new Error('revoked'), 'UNAUTHENTICATED'],
    ['at once, with a text about time', 0, new Error('the login timed out'), 'UNAUTHENTICATED'],
    ['late, for a session that is over', 500, new Error('The session has timed out'), 'UNAUTHENTICATED'],
    [
      'late, with the code of a refusal',
      500,
      new GaiosError('UNAUTHENTICATED', 'timeout'),
      'UNAUTHENTICATED',
    ],
    ['late, and looks like a timeout', 500, new Error('the user "timeout" is banned'), 'UNAVAILABLE'],
  ])('loses its access by an error that is thrown %s', async (_, errorMs, error, code) => {
    const { cluster, provider, readAfter } = await signIn();
    provider.lookUp = () => answerAfter(cluster, errorMs, error);
    expect(await readAfter(5.5)).toBe(code);
  });

  test('is not asked about after it has left', async () => {
    const { cluster, provider } = await signIn();
    await cluster.advance(11 * MINUTE_MS);
    expect(provider.asked).toBe(1);
  });

  test('gets no more of a stream over HTTP', async () => {
    let isValid = true;
    const provider = new EventEmitter();
    const authenticate = () => (isValid ? { subject: 'ann' } : void provider.emit('refused'));
    const clients = { address: '127.0.0.1:0', authenticate, reauthenticateEveryMs: 100 };
    const node = await runAlone({ stateMachines: () => [new Accounts()], clients });
    const stream = await fetch(`${node.clientUrl.replace('ws', 'http')}/machines/1/watch`);
    isValid = false;
    await once(provider, 'refused');
    await node.machine(1).add(7);
    expect(await stream.text()).toMatch(
      /^id: .*\n\n(id: .*\n\n)*event: failure\ndata: .*UNAUTHENTICATED.*\n\n$/,
    );
  });
});

describe('without a feed', () => {
  class Private extends Accounts {
    static unfilteredWatch = undefined;
    cursor = this.view((at) => at.cursor);
  }

  test('a caller sees no event, but a client with a fixed token does', async () => {
    const { as, cluster, done, failure, leader } = await startUsers(Private, { token: TOKEN });
    const after = await done(leader.machine(1).cursor());
    await done((await as('bob')).add(7));
    for (const ann of [await as('ann'), leader.machine(1, { caller: { subject: 'ann' } })])
      for (const options of [{}, { after }])
        expect(await failure(ann.watch(options).next())).toMatchObject({
          code: 'FORBIDDEN',
          message: expect.stringContaining('Add a feed to the class'),
        });
    const staff = (await cluster.connect({ token: TOKEN })).machine(1);
    expect((await done(staff.watch({ after }).next())).value.event).toEqual({ subject: 'bob', amount: 7 });
  });

  test('the same holds for the recipes, over HTTP', async () => {
    const clients = { address: '127.0.0.1:0', token: TOKEN, authenticate: () => ({ subject: 'ann' }) };
    const node = await runAlone({ stateMachines: () => [new MapMachine()], clients });
    const statusWith = async (token: string) => {
      const url = `${node.clientUrl.replace('ws', 'http')}/machines/map/watch`;
      const { status, body } = await fetch(url, { headers: { authorization: `Bearer ${token}` } });
      await body.cancel();
      return status;
    };
    expect([await statusWith('ann'), await statusWith(TOKEN)]).toEqual([403, 200]);
  });
});

describe("the user's server in plain text", () => {
  /** It listens on loopback, and only says that it is on another network. */
  const ELSEWHERE = '192.0.2.1';

  const listening = async (server = createServer()) => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    closesLater(() => server.close().closeAllConnections());
    return server;
  };

  test('is refused at the start, if it listens off loopback', async () => {
    const server = await listening();
    const bound = server.address() as AddressInfo;
    server.address = () => ({ ...bound, address: ELSEWHERE });
    const clients = { server, token: TOKEN };
    await expect(runAlone({ clients })).rejects.toThrow('would cross the network in plain text');
    expect((await runAlone({ clients, encryptedNetwork: true })).clientUrl).toContain(ELSEWHERE);
  });

  test.each([
    [false, [403, expect.stringContaining('in plain text')]],
    [true, [200, []]],
  ])('serves other computers only with encryptedNetwork (%s)', async (encryptedNetwork, answers) => {
    const server = createServer().on('connection', (socket: Socket) =>
      Object.defineProperty(socket, 'localAddress', { value: ELSEWHERE }),
    );
    const node = await runAlone({ stateMachines, clients: { server, token: TOKEN }, encryptedNetwork });
    await listening(server);
    const headers = { authorization: `Bearer ${TOKEN}` };
    const { status } = await fetch(`${node.clientUrl.replace('ws', 'http')}/machines/1/entries`, { headers });
    const entries = await connect(node.clientUrl, { token: TOKEN }).then(
      (client) => (closesLater(() => client.close()), client.machine(Journal).entries()),
      ({ message }) => message,
    );
    expect([status, entries]).toEqual(answers);
  });
});
