/** Outages, late tokens and errors of handlers, as a client sees them, in virtual time. */

import { inspect } from 'node:util';
import { expect, test } from '@jest/globals';
import { GaiosError, StrictMachine } from '../../../../node/src/index.ts';
import { inMemory, MemoryNumbers } from '@gaios/test-harness/strict';
import { accountsOn, authenticate, startUsers, tokenOf } from './users.ts';
import { decodeEntry } from '../../../machine/src/index.ts';

const Accounts = accountsOn(MemoryNumbers);
const withCode = (code, more = {}) => Object.assign(new Error('in private'), { code, ...more });

/** `token` gets the function that makes a token for five seconds. */
const watching = async (clients, token = (fresh) => fresh()) => {
  const run = await startUsers(Accounts, clients);
  const { cluster } = run;
  const fresh = () => tokenOf('ann', { expiresMs: cluster.clock.wallMs() + 5_000 });
  const ann = (await cluster.connect({ token: () => token(fresh) })).machine(1);
  const next = ann
    .watch()
    .next()
    .catch((error) => error);
  await cluster.advance(100);
  const end = async () => {
    await run.done(run.leader.machine(1).add(7));
    return run.done(next);
  };
  return { ...run, ann, end };
};

const event = { value: { event: { amount: 7 } } };

test.each([
  ['authenticate', 'says so', new GaiosError('UNAVAILABLE', 'in private')],
  ['authenticate', 'cannot connect', new TypeError('fetch failed', { cause: withCode('ECONNREFUSED') })],
  ['authenticate', 'calls a stalled machine', new GaiosError('GROUP_STALLED', 'in private')],
  ['authenticate', 'calls a machine on full disks', new GaiosError('NO_SPACE', 'in private')],
  ['authenticate', 'gets no keys from jose', withCode('ERR_JOSE_GENERIC')],
  ['authorize', 'says so', new GaiosError('UNAVAILABLE', 'in private')],
])('a watcher outlasts an outage in which %s %s', async (name, _, error) => {
  let isDown = false;
  const hooks = { authenticate, authorize: () => true };
  const hook = (given) => (isDown ? Promise.reject(error) : hooks[name](given));
  const { cluster, ann, end, failure, logged } = await watching({ [name]: hook });
  isDown = true;
  await cluster.advance(6_000);
  const failed = await failure(ann.add(1, { timeoutMs: 1_000 }));
  expect(failed).toMatchObject({ retryable: true });
  expect(failed.message).not.toContain('in private');
  expect(inspect(logged, { depth: 4, maxArrayLength: null })).toContain('in private');
  isDown = false;
  expect(await end()).toMatchObject(event);
});

test.each([
  ['has the text of an outage', new Error('ECONNREFUSED: UNAVAILABLE')],
  ['wraps an outage in a refusal', withCode('UNAUTHENTICATED', { cause: withCode('ECONNREFUSED') })],
])('an error that %s is final', async (_, error) => {
  const { cluster } = await startUsers(Accounts, { authenticate: () => Promise.reject(error) });
  await expect(cluster.connect({ token: 'a' })).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
});

test.each([
  ['returns the caller', undefined],
  ['throws as jose does', (ms) => withCode('ERR_JWT_EXPIRED', { payload: { exp: ms / 1000 } })],
  ['throws an error of its own', () => new Error('too old')],
])('an expired token may be renewed late, but not never, if authenticate %s', async (_, errorOf) => {
  const source = { cached: undefined, asked: 0, clock: undefined };
  const hook = (given) => {
    const caller = authenticate(given);
    if (errorOf && source.clock?.wallMs() >= caller.expiresMs) throw errorOf(caller.expiresMs);
    return caller;
  };
  const token = (fresh) => (source.asked++, (source.cached ??= fresh()));
  const { cluster, ann, end, failure } = await watching({ authenticate: hook }, token);
  source.clock = cluster.clock;
  await cluster.advance(15_000);
  expect(source.asked).toBeLessThan(100);
  source.cached = undefined;
  expect(await end()).toMatchObject(event);
  const ended = ann.watch().next();
  ended.catch(() => {});
  await cluster.advance(40_000);
  expect(await failure(ended)).toMatchObject({ code: 'UNAUTHENTICATED' });
});

test('a node that forwards a call tells nothing of what a view or a stalled command has thrown', async () => {
  class Faulty extends inMemory(StrictMachine) {
    read = this.view(() => BigInt('in private'));
    spoil = this.command(() => {});
    execute(value, context) {
      return decodeEntry(value).commands?.[0].name === 'spoil'
        ? BigInt('in private')
        : super.execute(value, context);
    }
  }
  const options = { groupCount: 2, node: { development: false } };
  const { cluster, done, failure, leader } = await startUsers(Faulty, {}, options);
  await done(leader.removeMember(1, 3));
  await cluster.advance(5_000);
  for (const other of [1, 2]) cluster.clientNetwork.block(other, 'ann');
  const client = await cluster.connect({ token: tokenOf('ann'), name: 'ann', via: [3] });
  const ann = client.machine(1, { groupIdx: 1 });
  const told = [await failure(ann.read()), await failure(ann.spoil()), await failure(ann.read())];
  expect(told.map(({ message }) => message)).toEqual(
    ['the view read', 'is stalled', 'is stalled'].map((text) => expect.stringContaining(text)),
  );
  expect(inspect(told)).not.toContain('in private');
});
