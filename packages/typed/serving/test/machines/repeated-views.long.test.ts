/** A view that is sent again because a node fell silent must not block the next node. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { decodeValue, encodeValue } from '@gaios/codec';
import { requestToWire } from '@gaios/proto/client';
import { GaiosError } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { nodePorts } from '../../../../client-base/src/node-ports.ts';
import { RemoteService } from '../../../../client-base/src/remote-service.ts';
import { Tokens } from '../../../../client-base/src/tokens.ts';
import { StrictMachine, unchecked } from '../../../../node/src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { StrictSqliteMachine } from '../../../sm-sqlite/src/index.ts';
import { decodeRequest, encodeRequest } from '../../../../services/src/machines/forward-codec.ts';
import { Views } from '../../src/machines/views/views.ts';

afterEach(async () => {
  jest.restoreAllMocks();
  await closeAll();
});

class Counter extends StrictMachine {
  static smId = 1;
  state = { count: 0 };
  add = this.command(() => ++this.state.count);
  countDown = this.view(unchecked<number>(), (from) => {
    while (from !== 0) from -= 1;
    return this.state.count;
  });
  matches = this.view(unchecked<string>(), (text) => /^(a+)+$/.test(text));
  imitate = this.view(() => {
    throw Object.assign(new Error('its own'), { code: 'ERR_SCRIPT_EXECUTION_TIMEOUT' });
  });
}

class Table extends StrictSqliteMachine {
  static smId = 2;
  migrations = [];
  one = this.view(() => this.database.value('SELECT 1'));
}

describe('a handle', () => {
  /** Each node that gets the view does what the next of `fates` says. Returns the silences that each was told. */
  const call = async (caller: 'client' | 'node', fates: ('crash' | 'cut' | 'busy' | 'refuse')[]) => {
    const cluster = await TestCluster.start({ voters: 6, clients: {}, stateMachines: () => [new Counter()] });
    closesLater(() => cluster.close());
    await cluster.complete(cluster.node(6).createGroup({ groupIdx: 1, members: [1, 2, 3, 4, 5], kind: '' }));
    const from = caller === 'node' ? cluster.node(6) : await cluster.connect({ via: [1, 2, 3, 4, 5] });
    const counter = from.machine(Counter, { groupIdx: 1 });
    await cluster.complete(counter.add());
    const told: unknown[] = [];
    const read = Reflect.get(Views.prototype, 'read');
    jest.spyOn(Views.prototype, 'read').mockImplementation(function (this: Views, view) {
      const fate = fates[told.push(view.unansweredAttempts) - 1];
      const { nodeId } = view.machine.shared.options;
      if (fate === undefined) return read.call(this, view);
      if (fate === 'busy') throw new GaiosError('OVERLOADED');
      if (fate === 'refuse') throw new GaiosError('NOT_DEPLOYED');
      if (fate === 'crash') cluster.clock.defer(() => cluster.crash(nodeId));
      return new Promise(() => {});
    });
    const result = counter.countDown(1, { timeoutMs: 60_000 }).catch((error) => error);
    return { result: await cluster.complete(result, 60_000), told };
  };

  test.each(['client', 'node'] as const)(
    'of a %s counts silent nodes, and no other failures',
    async (caller) => {
      expect(await call(caller, ['busy', 'crash', 'busy', 'crash'])).toEqual({
        result: 1,
        told: [0, 0, 1, 1, 2],
      });
    },
  );

  test('of a node counts a peer that is up and does not answer', async () => {
    expect(await call('node', ['cut'])).toEqual({ result: 1, told: [0, 1] });
  });

  test('gives up when a node refuses the third attempt', async () => {
    const { result, told } = await call('client', ['crash', 'crash', 'refuse']);
    expect(told).toEqual([0, 1, 2]);
    expect(result).toMatchObject({ code: 'UNAVAILABLE', facts: { reason: 'NOT_REPEATED' } });
  });
});

test('only the first two attempts have the usual kind', () => {
  const view = { kind: 'view', groupIdx: 0, smId: 1, name: 'a', argument: Uint8Array.of(0) } as const;
  const views = [0, 1, 2].map((silences) => ({ ...view, silences }));
  expect(views.map((each) => requestToWire(1, each, 1).kind)).toEqual([5, 5, 10]);
  expect(views.map((each) => decodeValue(encodeRequest(each)).kind)).toEqual(['view', 'view', 'boundedView']);
  expect(views.map((each) => decodeRequest(encodeRequest(each)))).toEqual(views);
});

describe('a node', () => {
  const start = async ({ development = false } = {}) => {
    const directory = mkdtempSync(join(tmpdir(), 'gaios-views-'));
    closesLater(() => rmSync(directory, { recursive: true, force: true }));
    const stateMachines = () => [new Counter(), new Table({ directory })];
    const clients = { address: '127.0.0.1:0', allowAnonymous: true };
    const node = await runAlone({ stateMachines, development, clients });
    const ports = nodePorts(undefined);
    const service = new RemoteService([node.clientUrl], new Tokens(undefined, ports.clock), ports);
    closesLater(() => service.close(new GaiosError('CLOSED')));
    const ask = (smId: number, name: string, silences: number, value?: unknown) =>
      service
        .request(
          { kind: 'view', groupIdx: 0, smId, name, argument: encodeValue(value), silences },
          { timeoutMs: 20_000 },
        )
        .then(
          (reply) => decodeValue(reply.value),
          (error) => error.facts.reason ?? error.code,
        );
    return { node, ask };
  };

  test('stops a loop and a regular expression in memory, and goes on as before', async () => {
    const { node, ask } = await start();
    const { setTimeout: before } = globalThis;
    expect(await ask(1, 'countDown', 1, 0.5)).toBe('TIME_LIMIT');
    expect(await ask(1, 'matches', 2, `${'a'.repeat(99)}b`)).toBe('TIME_LIMIT');
    expect(globalThis.setTimeout).toBe(before);
    expect(await node.machine(Counter).add()).toBe(1);
    expect(await ask(1, 'countDown', 2, 3)).toBe(1);
    expect(await ask(1, 'imitate', 1)).toBe('MACHINE_QUERY_FAILED');
  });

  test('also stops the trial that a view has in development', async () => {
    const { node, ask } = await start({ development: true });
    expect(await ask(1, 'countDown', 1, 0.5)).toBe('TIME_LIMIT');
    expect(await node.machine(Counter).add()).toBe(1);
  });

  test('runs a view on SQLite without a release again only once', async () => {
    const { ask } = await start();
    expect([await ask(2, 'one', 1), await ask(2, 'one', 2)]).toEqual([1, 'NOT_DEPLOYED']);
  });
});
