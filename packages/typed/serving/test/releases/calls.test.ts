/** Calls follow the release in force, whatever code their node was started with. */

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { decodeValue, encodeValue } from '@gaios/codec';
import { replicaOf } from '@gaios/machine';
import type { AttemptOptions } from '@gaios/handles/internal';
import { SMCtx, type StateMachine } from '@gaios/sm-base';
import { Node, type PerformerExport } from '../../../../node/src/index.ts';
import { nodeLoader } from '../../../plugin/src/release-loader.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { MachineServices } from '../../../../services/src/serving/machine-services.ts';
import { RELEASES_SM_ID } from '../../../../services/src/releases/registry.ts';
import { asClasses, counter, fleets, release, TABLE, titles, type Calls } from './fleet.ts';

const start = fleets();
afterEach(closeAll);

const ONE = release(counter(1, "static smName = 'counter'; old = this.view(() => 'old');"));
const NEXT = release(
  counter(
    10,
    "static smName = 'tally'; reset = this.command(unchecked(), (to) => { this.emit(to); return (this.state.total = to); });",
  ),
);

test("a command of the node's own release waits for the switch, and running callers then learn it", async () => {
  const fleet = await start({
    voters: 1,
    learners: 1,
    machines: ONE,
    clients: {},
    node: { holdUpgrades: true },
  });
  const { cluster } = fleet;
  const client = await cluster.connect({ via: [2] });
  const handle = client.machine(1) as unknown as Calls;
  expect(await cluster.complete(handle['add'](1))).toBe(1);
  await cluster.deploy(NEXT, { nodeIds: [1] });
  await expect(fleet.call('reset', 5)).rejects.toMatchObject({
    code: 'NOT_DEPLOYED',
    outcome: 'not-executed',
  });
  expect([await fleet.call('old'), fleet.machine(1, 0)?.smName]).toEqual(['old', 'counter']);
  const event = (cluster.node(2).machine(1) as unknown as { watch(): AsyncIterator<{ event: unknown }> })
    .watch()
    .next();

  await fleet.upgrade();
  await fleet.inForce(2);
  expect(await cluster.complete(handle['add'](1))).toBe(11);
  expect(await cluster.complete(handle['reset'](5))).toBe(5);
  expect((await cluster.complete(event)).value).toMatchObject({ event: 5 });
  await expect(fleet.call('old')).rejects.toMatchObject({ code: 'UNKNOWN_NAME' });
  expect(fleet.machine(2, 0)?.smName).toBe('tally');
  await cluster.complete(client.close());
});

test('a command is checked again if a switch falls between its check for another node and its entry', async () => {
  const fleet = await start({ voters: 1, learners: 1, machines: ONE, node: { holdUpgrades: true } });
  const { cluster } = fleet;
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [1] }));
  await fleet.inForce(1);
  const started = jest.spyOn(MachineServices.prototype, 'started');
  await cluster.deploy(NEXT);
  const { service } = started.mock.contexts.at(-1) as MachineServices;
  started.mockRestore();
  await cluster.advance(2_000);
  const guard = jest.fn(async () => void (await cluster.node(1).machineAdmin(1, { groupIdx: 1 }).upgrade()));
  const call = {
    kind: 'command',
    groupIdx: 1,
    smId: 1,
    name: 'add',
    argument: encodeValue(1),
    sequence: undefined,
  } as const;
  const { value } = await cluster.complete(
    service.request(call, { timeoutMs: 5_000, guard } as AttemptOptions),
  );
  expect([decodeValue(value), guard.mock.calls.length]).toEqual([10, 2]);
});

test('the option performers does the work of effects', async () => {
  const mailer = release(
    counter(
      1,
      'mail = this.effect((outcome) => { this.state.total = outcome.value; }); send = this.command(() => void this.mail.add(4));',
    ),
  );
  const Mailer = asClasses(mailer)()[0].constructor;
  const performers = [[Mailer, 'mail', (n: number) => 2 * n, {}]] as unknown as PerformerExport[];
  const fleet = await start({ voters: 1, machines: mailer, node: { performers } });
  await fleet.call('send');
  await fleet.cluster.until('the effect is done', () => fleet.machine(1, 0)?.effects === 0);
  expect(await fleet.call('total')).toBe(8);
});

test('raw values are refused for a released machine and for the registry', async () => {
  const { cluster } = await start({ voters: 1, machines: ONE });
  const node = cluster.node(1);
  const value = Uint8Array.of(1);
  const calls = [
    node.propose(0, value, 1),
    node.propose(0, value, new SMCtx(1)),
    node.batchPropose(0, [value], 1),
    node.batchPropose(0, [value, value], [0, new SMCtx(1)]),
    node.propose(0, value, RELEASES_SM_ID),
  ];
  for (const result of await cluster.complete(Promise.allSettled(calls)))
    expect(result).toMatchObject({ reason: { code: 'INVALID_ARGUMENT', outcome: 'not-executed' } });
  await cluster.complete(node.propose(0, value, 0));
});

describe('a real node', () => {
  test('keeps its databases in the data folder, has as many groups as its classes need, and lists what is in force', async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'gaios-releases-'));
    closesLater(() => rmSync(dataDir, { recursive: true, force: true }));
    const spread = release(
      titles([TABLE]).replace('static smId', "static groups = 2; static smName = 'titles'; static smId"),
    );
    const node = await runAlone({ dataDir, machines: spread, clients: { address: '127.0.0.1:0' } });
    const base = node.clientUrl!.replace('ws', 'http');
    const headers = { 'content-type': 'application/json' };
    const answer = await fetch(`${base}/machines/titles/add?key=a`, { method: 'POST', headers, body: '"a"' });
    expect(answer.status).toBe(200);
    expect(readdirSync(join(dataDir, 'machines')).toSorted()).toEqual(['0-0', '1-0']);
    expect(await (await fetch(`${base}/machines`)).json()).toMatchObject({
      machines: [{ smName: 'titles', groups: 2, groupIdxs: [0, 1] }],
    });
  });

  test('stalls at once if the release in its database cannot be loaded, although the group is idle', async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'gaios-releases-'));
    closesLater(() => rmSync(dataDir, { recursive: true, force: true }));
    const options = { dataDir, machines: release(titles([TABLE])) };
    const first = await runAlone(options);
    await (first.machine(1) as unknown as Calls)['add']('a');
    const nodes = first.showMembership(0).members.map(({ nodeId, address }) => ({ nodeId, address }));
    await first.close();
    const releasedMachine = (
      _group: number,
      _smId: number,
      make: (directory: string) => StateMachine,
    ): StateMachine => {
      const machine = make(join(dataDir, 'machines', '0-0'));
      replicaOf(machine)!.loadRelease = (bytes, hash) => nodeLoader()(bytes.subarray(1), hash);
      return machine;
    };
    const node = await Node.run({ nodeId: 1, nodes, ...options, ports: { releasedMachine } });
    closesLater(() => node.close());
    expect(node.status().groups[0]).toMatchObject({
      state: 'stalled',
      reason: expect.stringContaining('cannot be used'),
    });
  });

  test('needs a secret beside other nodes', async () => {
    const nodes = [1, 2].map((nodeId) => ({ nodeId, address: `127.0.0.1:${nodeId}` }));
    await expect(
      Node.run({ nodeId: 1, nodes, dataDir: join(tmpdir(), 'unused'), machines: ONE }),
    ).rejects.toMatchObject({
      code: 'INVALID_OPTIONS',
      message: expect.stringContaining('secret = undefined: is required with `machines`'),
    });
  });

  test('admits no peer without a secret', async () => {
    const node = await runAlone({ machines: ONE, bootstrap: true });
    await expect(node.addLearner(0, 2, '127.0.0.1:2')).rejects.toMatchObject({ code: 'TRANSPORT_INSECURE' });
    expect(node.showMembership(0).members).toHaveLength(1);
  });

  test('refuses a release that does not fit into a proposal', async () => {
    await expect(runAlone({ machines: ONE, tuning: { valueBytesMax: 1_000 } })).rejects.toThrow(
      'the release goes into the log',
    );
  });
});
