/** Arguments that need the schema of a node's own code, while other code is in force. */

import { expect, test } from '@jest/globals';
import { z } from '../../../../node/node_modules/zod/index.js';
import { StrictMachine } from '../../../../node/src/index.ts';
import { fleets, release } from './fleet.ts';

const start = fleets();

/** Like `z.object`, it strips the other fields, also in the array `parts`. */
const posts = (fields, kinds = ['note']) =>
  release(`(() => {
    const pick = (given) => Object.fromEntries(${JSON.stringify(fields)}.filter((key) => key in given)
      .map((key) => [key, key === 'parts' ? given.parts.map(pick) : given[key]]));
    const validate = (given) => ${JSON.stringify(kinds)}.includes(given.kind ?? 'note')
      ? { value: pick(given) } : { issues: [{ message: 'unknown kind' }] };
    const schema = (validate) => ({ '~standard': { version: 1, vendor: 'test', validate } });
    return class Posts extends StrictMachine {
      static smId = 1;
      state = {};
      add = this.command(schema(validate), (post) => post);
      find = this.view(schema(async (given) => validate(given)), (filter) => filter);
    };
  })()`);

const OLD = posts(['title', 'parts', 'kind']);
const NEW = posts(['title', 'parts', 'kind', 'isDraft'], ['note', 'poll']);
const notDeployed = (text) => ({
  code: 'NOT_DEPLOYED',
  outcome: 'not-executed',
  message: expect.stringContaining(text),
});

test('a new field or value waits for the switch, and all else goes on', async () => {
  const fleet = await start({ voters: 1, machines: OLD, node: { holdUpgrades: true } });
  const { cluster } = fleet;
  const keyed = () =>
    cluster.complete(cluster.node(1).machine(1).add({ isDraft: true }, { idempotencyKey: 'a' }));
  expect(await keyed()).toEqual({});
  await cluster.deploy(NEW);
  for (const name of ['add', 'find']) {
    await expect(fleet.call(name, { isDraft: false })).rejects.toMatchObject(notDeployed('field isDraft'));
    await expect(fleet.call(name, { parts: [{}, { isDraft: true }] })).rejects.toMatchObject(
      notDeployed('parts.1.isDraft'),
    );
    await expect(fleet.call(name, { kind: 'poll' })).rejects.toMatchObject(notDeployed('unknown kind'));
    await expect(fleet.call(name, { kind: 'other' })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    expect(await fleet.call(name, { title: 'a', isDraft: undefined, ofNeither: 1 })).toEqual({ title: 'a' });
  }
  // It has run, so its caller must not be told otherwise.
  expect(await keyed()).toEqual({});

  await fleet.upgrade();
  await fleet.inForce(2);
  expect(await fleet.call('add', { isDraft: true, kind: 'poll' })).toEqual({ isDraft: true, kind: 'poll' });
});

test('so does a call that a node with the new code forwards to a node with the old code', async () => {
  const fleet = await start({ voters: 2, machines: OLD });
  const { cluster } = fleet;
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [1] }));
  await fleet.inForce(1);
  await cluster.deploy(NEW, { nodeIds: [2] });
  const where = { nodeId: 2, groupIdx: 1 };
  expect(await fleet.call('add', { title: 'a', ofNeither: 1 }, where)).toEqual({ title: 'a' });
  await expect(fleet.call('add', { isDraft: true }, where)).rejects.toMatchObject(
    notDeployed('field isDraft'),
  );
});

test('so does a field of a later version of a class', async () => {
  const schema = (fields) => z.object({ byName: z.map(z.string(), z.object(fields)) });
  class First extends StrictMachine {
    static smId = 1;
    state = {};
    add = this.command(schema({}), (given) => given);
  }
  class Second extends StrictMachine {
    static smId = 1;
    static version = 2;
    static previous = First;
    state = {};
    add = this.command(schema({ isDraft: z.boolean().optional() }), (given) => given);
  }
  const fleet = await start({ voters: 1, stateMachines: () => [new First()], node: { holdUpgrades: true } });
  const argument = { byName: new Map([['a', { isDraft: true }]]) };
  await fleet.call('add', argument);
  await fleet.cluster.complete(fleet.cluster.stop(1));
  await fleet.cluster.complete(fleet.cluster.boot(1, { stateMachines: () => [new Second()] }));
  await expect(fleet.call('add', argument)).rejects.toMatchObject(notDeployed('isDraft'));
});
