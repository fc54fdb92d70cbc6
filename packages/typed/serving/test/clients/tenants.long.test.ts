/** Over real sockets: what one signed-in user can learn of the others, and take from them. */

import { inspect } from 'node:util';
import { afterEach, expect, test } from '@jest/globals';
import { GaiosError, StrictMachine, unchecked } from '../../../../node/src/index.ts';
import { connect } from '../../../client/src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { decodeEntry } from '../../../machine/src/index.ts';

afterEach(closeAll);

const notesOn = (Base) =>
  class Notes extends Base {
    static smId = 1;
    static unfilteredWatch = true;
    state = {};
    hello = this.view(() => 'hello');
    take = this.command(unchecked(), () => 'taken');
    read = this.view(() => BigInt('the note of ann'));
    spoil = this.command(() => BigInt('the note of ann'));
  };

const serve = async ({
  Base = StrictMachine,
  authenticate = ({ token }) => ({ subject: token }),
  ...more
} = {}) => {
  const lines = [];
  const Notes = notesOn(Base);
  const node = await runAlone({
    stateMachines: () => [new Notes()],
    logger: { log: (...line) => void lines.push(inspect(line, { depth: 5 })) },
    clients: { address: '127.0.0.1:0', authenticate },
    ...more,
  });
  const ask = async (name, { body, ...headers } = {}) => {
    const response = await fetch(`${node.clientUrl.replace('ws', 'http')}/machines/1/${name}`, {
      headers: { authorization: 'Bearer bob', ...headers },
      ...(body !== undefined && { method: 'POST', body }),
    });
    return { status: response.status, text: await response.text() };
  };
  const as = async (token, timeoutMs = 10_000) => {
    const client = await connect(node.clientUrl, { token, timeoutMs });
    closesLater(() => client.close());
    return client;
  };
  return { node, ask, as, log: () => lines.join() };
};

test('the error of a view goes to the log, and not to the client', async () => {
  const { node, ask, as, log } = await serve();
  const { text } = await ask('read');
  const error = await (await as('bob')).machine(1).read().catch(inspect);
  for (const told of [text, error]) {
    expect(told).toContain('MACHINE_QUERY_FAILED');
    expect(told).not.toContain('note of ann');
  }
  expect(log()).toContain('note of ann');
  await expect(node.machine(1).read()).rejects.toThrow('note of ann');
});

test('so does the error that has stalled a group', async () => {
  class Stalling extends StrictMachine {
    execute(value, context) {
      return decodeEntry(value).commands?.[0].name === 'spoil'
        ? BigInt('the note of ann')
        : super.execute(value, context);
    }
  }
  const { ask, log } = await serve({ Base: Stalling });
  const told = [(await ask('spoil?timeoutMs=100', { body: '' })).text];
  while (!told.at(-1).includes('GROUP_STALLED')) told.push((await ask('hello?timeoutMs=100')).text);
  expect(told.join()).not.toContain('note of ann');
  expect(log()).toContain('note of ann');
});

test('one subject cannot take all connections', async () => {
  const { ask, as } = await serve({ tuning: { clientConnectionsMax: 20 } });
  const held = [];
  for (let count = 0; count < 18; count++) held.push(await as('ann'));
  expect((await ask('hello', { authorization: 'Bearer ann' })).status).toBe(429);
  await expect(as('ann', 300)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  expect((await ask('hello')).status).toBe(200);
  expect(await (await as('bob')).machine(1).hello()).toBe('hello');
  await Promise.all(held.slice(0, 2).map((client) => client.close()));
  expect(await (await as('ann')).machine(1).hello()).toBe('hello');
});

test('colliding keys are refused on each way in', async () => {
  const { ask, as } = await serve();
  const keys = Array.from({ length: 3_000 }, (_, n) => BigInt(n) << 64n);
  const tagged = keys.map((key) => ({ $bigint: `${key}` }));
  // The unknown tag at the end shows that the refusal comes while the JSON is read.
  for (const collection of [{ $set: tagged }, { $map: tagged.map((key) => [key, 0]) }])
    expect(await ask('take', { body: JSON.stringify([collection, { $bigint: 'x' }]) })).toEqual({
      status: 400,
      text: expect.stringContaining('the same hash'),
    });
  const notes = (await as('bob')).machine(1);
  for (const options of [{}, { idempotencyKey: 'a' }])
    await expect(notes.take(new Set(keys), options)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      outcome: 'not-executed',
    });
  expect(await notes.take(keys)).toBe('taken');
});

test('an outage of authenticate is a 503, and its log has no credential', async () => {
  const authenticate = ({ headers }) => {
    throw new GaiosError('UNAVAILABLE', 'no store', {
      cause: new Error(`cannot look up ${headers['x-key']}`),
    });
  };
  const { ask, log } = await serve({ authenticate });
  expect((await ask('hello', { 'x-key': 'Zx81kQp0aVb7' })).status).toBe(503);
  expect(log()).toContain('cannot look up [hidden]');
  expect(log()).not.toContain('Zx81');
});

test('an EventSource is not turned away for good while its token has only just expired', async () => {
  const { ask } = await serve({
    authenticate: ({ token }) => ({ subject: 'a', expiresMs: Date.now() - Number(token) }),
  });
  const watch = (agoMs) => ask('watch', { authorization: `Bearer ${agoMs}`, accept: 'text/event-stream' });
  expect(await watch(1)).toEqual({ status: 200, text: expect.stringMatching(/^event: failure/) });
  expect((await watch(60_000)).status).toBe(401);
  expect((await ask('hello', { authorization: 'Bearer 1' })).status).toBe(401);
});
