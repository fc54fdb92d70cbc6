/** The recipes store a value as its bytes. Users' code still gets it decoded. */

import { unchecked } from '@gaios/machine';
import { MapMachine, Queue, ReplicatedMap } from '@gaios/recipes';
import { afterEach, expect, test } from '@jest/globals';
import { start } from './stage.ts';

const ORDER = { id: 1, value: { body: 'é' }, lines: [{ value: 2 }] };
const MIXED = { value: ORDER, tags: new Set(['a']), 7: 10n };

let stage;
afterEach(() => stage.cluster.close());

test('values come back from every command that stores them', async () => {
  stage = await start();
  const client = await stage.cluster.connect();
  const [map, queue] = [new ReplicatedMap(client), new Queue(client, 'jobs')];
  const values = [ORDER, MIXED, ORDER];
  await stage.run(map.set('a', ORDER));
  await stage.run(
    map.transaction({ changes: values.map((value, at) => ({ type: 'set', key: `b${at}`, value })) }),
  );
  expect((await stage.run(map.range(''))).entries.map(({ value }) => value)).toEqual([ORDER, ...values]);
  await stage.run(queue.add(ORDER));
  await stage.run(queue.addAll(values.map((body) => ({ body }))));
  expect((await stage.run(queue.jobs('ready'))).map(({ body }) => body)).toEqual([ORDER, ...values]);
});

test('a value that is too large, or has a Date, is still refused', async () => {
  stage = await start();
  const map = new ReplicatedMap(await stage.cluster.connect());
  expect((await stage.failureOf(map.set('a', 'x'.repeat(300_000)))).message).toContain('is larger than');
  expect((await stage.failureOf(map.set('a', { at: new Date(0) }))).code).toBe('NOT_ENCODABLE');
});

test('authorize, and a subclass that wraps a command, get the decoded value', async () => {
  const seen = [];
  class Guarded extends MapMachine {
    static smId = MapMachine.smId;
    constructor() {
      super();
      const { schema, handler } = this.set;
      this.set = this.command(schema, (argument, at) => (seen.push(argument.value), handler(argument, at)));
      const own = this.transaction.schema['~standard'];
      const validate = (argument) => (seen.push(argument.changes[0].value), own.validate(argument));
      this.transaction = this.command(
        { '~standard': { ...unchecked()['~standard'], validate } },
        this.transaction.handler,
      );
    }
  }
  const authorize = ({ name, argument }) => (name === 'set' && seen.push(argument.value), true);
  stage = await start({ stateMachines: () => [new Guarded()], clients: { authorize } });
  const map = new ReplicatedMap(await stage.cluster.connect());
  await stage.run(map.set('a', ORDER));
  await stage.run(map.transaction({ changes: [{ type: 'set', key: 'b', value: ORDER }] }));
  expect(seen).toEqual([ORDER, ORDER, ORDER]);
  expect((await stage.run(map.get('b'))).value).toEqual(ORDER);
});
