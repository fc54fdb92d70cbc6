/** `gaios machine`, and what `gaios status` says about machines, against running nodes. */

import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { advised } from '../../../../../test/advice/list.ts';
import { StrictMachine, unchecked, type NodeOptions } from 'gaios';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

const SLOW_MS = 120_000;
const NO_SECRET = { env: { GAIOS_SECRET_FILE: '' } };

class OrdersV1 extends StrictMachine {
  static smId = 1;
  state = { reminded: 0, poison: '' };
  order = this.command(unchecked<string[]>(), (users) => {
    for (const user of users) this.remind.set(user, 0, { user, cents: 5n });
  });
  poison = this.command(unchecked<string>(), (text) => void (this.state.poison = text));
  remind = this.timer(({ user }: { user: string; cents: bigint }): void => {
    throw new Error(`no address of ${user}`);
  });
  reminded = this.view(() => this.state.reminded);
}

class Orders extends OrdersV1 {
  static version = 2;
  static previous = OrdersV1;
  static migrate(old: OrdersV1['state']) {
    if (old.poison !== '') throw new Error(`cannot migrate ${old.poison}`);
    return old;
  }
  override remind = this.timer(({ user }: { user: string; cents: bigint }): void => {
    if (user.startsWith('lost')) throw new Error(`still no address of ${user}`);
    this.state.reminded++;
  });
}

let live: LiveNodes;
const code = new Map<number, typeof OrdersV1>();
afterEach(() => live.close());

const start = async (ids: number[], first: typeof OrdersV1, more: Partial<NodeOptions> = {}) => {
  for (const id of ids) code.set(id, first);
  const tuning = { cleanSettleMs: 0, cleanIntervalMs: 20 };
  live = await LiveNodes.start({
    ids,
    groupCount: 3,
    options: (id) => ({ stateMachines: () => [new (code.get(id)!)()], timeoutMs: 30_000, tuning, ...more }),
  });
};

const orders = (groupIdx: number) => live.node(1).machine(OrdersV1, { groupIdx });

/** Waits until the command prints this, and returns its output. */
const prints = async (args: (string | number)[], text: string | RegExp): Promise<string> => {
  for (const endMs = Date.now() + SLOW_MS / 4; ; await sleep(50)) {
    const { out } = await live.run(args);
    if (typeof text === 'string' ? out.includes(text) : text.test(out)) return out;
    if (Date.now() > endMs) throw new Error(`${String(text)} is not in:\n${out}`);
  }
};

test(
  'an upgrade is followed from the first node to the end of the old class',
  async () => {
    await start([1, 2, 3], OrdersV1, { holdUpgrades: true });
    for (const groupIdx of [0, 1]) await orders(groupIdx).order([]);
    await prints(['machine', 'list'], /\nOrdersV1 +1 +0-2 +none yet \(2\), 1 \(0-1\) +0 +0 +0 +0\n$/);
    const deploy = async (id: number) => {
      code.set(id, Orders);
      await live.restart(id);
    };

    await deploy(1);
    await prints(
      ['status'],
      /\nOrders: the upgrade to version 2 in groups 0-2 is held, and waits until .* nodes 2-3\.\n/,
    );
    await deploy(2);
    await prints(['status'], 'runs on node 3');
    expect(await live.run(['machine', 'upgrade'])).toMatchObject({
      code: 1,
      err: expect.stringMatching(/NOT_DEPLOYED: nothing was changed.* node 3/),
    });
    await deploy(3);
    await prints(['status'], 'is held. Release it with `gaios machine upgrade Orders`');

    const release = advised('upgrade held', (await live.run(['status'])).out);
    expect(await live.run(release, NO_SECRET)).toMatchObject({ code: 2 });
    for (const groupIdx of [0, 1])
      expect((await live.run([...release, '--group', groupIdx])).out).toBe(
        `Orders: version 2 is in force in group ${groupIdx}.\n`,
      );
    await prints(['machine', 'list'], /keep the class of version 1\. It was never called in group 2/);
    expect((await live.run(['status'])).out).not.toContain('You can delete');
    const upgrade = advised('never called', (await live.run(['machine', 'list'])).out);
    expect(JSON.parse((await live.run([...upgrade, '--json'])).out)).toEqual({
      groups: [{ machine: 'Orders', smId: 1, groupIdx: 2, version: 2 }],
    });
    await prints(['status'], 'Orders: no replica needs version 1 any more. You can delete the old class.');

    const two = ['--admin', `${live.adminOf(1)},${live.adminOf(2)}`];
    expect((await live.run(['status', ...two])).out).not.toContain('You can delete');
    expect(JSON.parse((await live.run(['machine', 'list', '--json', ...two])).out).machines).toMatchObject([
      {
        name: 'Orders',
        versions: [{ version: 2, groups: [0, 1, 2] }],
        oldClasses: { canGo: false, unheard: [3] },
      },
    ]);
    expect((await live.run(['machine', 'upgrade'])).out).toContain('already in force');
  },
  SLOW_MS,
);

test(
  'dead letters are listed, retried and dropped, and only the secret shows what they hold',
  async () => {
    await start([1], Orders, { holdUpgrades: true });
    await orders(0).order(['ann\u001b', 'lost bob']);
    await orders(2).order(['cy']);
    const status = await prints(['status'], 'Orders: 3 dead letters in groups 0,2');
    expect(status).toContain('Orders: handlers have failed: remind (3 times)');

    expect((await live.run(['machine', 'dead-letters'])).out).toMatch(
      /\nOrders +0\/1 +\S+Z +timer +remind +'ann\\x1B' +\{ user: 'ann\\x1B', cents: 5n \}\n.*0\/2.*\n.*2\/1.*\n$/,
    );
    expect(
      JSON.parse((await live.run(['machine', 'dead-letters', '--json', '--limit', 1])).out),
    ).toMatchObject({
      deadLetters: [{ groupIdx: 0, id: 1, payload: { cents: { $bigint: '5' } } }],
      total: 3,
    });
    expect((await live.run(['machine', 'failures'])).out).toMatch(
      /^Orders\.remind has failed 3 times, .* group 2\.\n  the timer OrdersV1\.remind threw: no address of cy\n +at .*machine\.long\.test/,
    );
    const reading = [
      ['status', '--json'],
      ['machine', 'dead-letters'],
      ['machine', 'failures'],
      ['machine', 'list', '--json'],
    ];
    for (const args of reading) {
      const { code: exit, out } = await live.run(args, NO_SECRET);
      expect({ exit, out }).toEqual({ exit: 0, out: expect.stringContaining('remind') });
      expect(out).not.toMatch(/ann|bob|no address/);
    }
    const overview = await (await fetch(`http://${live.adminOf(1)}/console/overview`)).text();
    expect(overview).toContain('remind');
    expect(overview).not.toContain('no address');

    await live.run(['machine', 'upgrade']);
    expect(await live.run(['machine', 'retry', 'Orders', '--all'])).toMatchObject({
      code: 1,
      out: expect.stringMatching(/^Retried 2 dead letters with success\.\nFailed again, and kept: 0\/2\./),
    });
    expect([await orders(0).reminded(), await orders(2).reminded()]).toEqual([1, 1]);
    const drop = await live.run(['machine', 'drop', 'Orders', '0/2', '2/1', '--json']);
    expect([drop.code, JSON.parse(drop.out)]).toEqual([
      1,
      { removed: [{ groupIdx: 0, id: 2 }], failed: [], missing: [{ groupIdx: 2, id: 1 }] },
    ]);
    expect((await live.run(['machine', 'dead-letters'])).out).toBe('There are no dead letters.\n');

    for (const [args, exit, text] of [
      [['drop', 'Orders', '--all'], 2, 'add --yes'],
      [['drop', 'Orders'], 2, 'either name dead letters'],
      [['retry', 'Orders', '7'], 2, 'such as 0/7'],
      [['retry', 'Orders', '9/1'], 1, 'in group 9'],
      [['retry', 'Order', '0/1'], 1, 'no machine Order; they have Orders (1)'],
    ] as const)
      expect(await live.run(['machine', ...args])).toMatchObject({
        code: exit,
        err: expect.stringContaining(text),
      });
  },
  SLOW_MS,
);

test(
  'a retry of all reaches the letters behind a page of those that fail again',
  async () => {
    await start([1], Orders, { holdUpgrades: true, adminShowsValues: true });
    await orders(0).order([...Array.from({ length: 1001 }, (_, at) => `lost ${at}`), 'last']);
    await prints(['status'], '1002 dead letters');
    expect((await live.run(['machine', 'dead-letters', '--limit', 1], NO_SECRET)).out).toMatch(
      /'lost 0'[^]*1 of 1002/,
    );
    await live.run(['machine', 'upgrade']);
    expect((await live.run(['machine', 'retry', 'Orders', '--all'])).out).toMatch(
      /^Retried 1 dead letter with/,
    );
    expect((await live.run(['machine', 'drop', 'Orders', '--all', '--yes'])).out).toBe(
      'Dropped 1001 dead letters.\n',
    );
  },
  SLOW_MS,
);

test(
  'a migration that fails is named in the status, and explained for the secret',
  async () => {
    await start([1], OrdersV1);
    await orders(1).poison('a private row');
    code.set(1, Orders);
    await live.restart(1);
    await prints(['status'], 'Orders: the upgrade to version 2 in group 1 fails in its migration.');
    expect((await live.run(['status', '--json'])).out).not.toContain('private');
    expect((await live.run(['machine', 'failures'])).out).toMatch(
      /^The migration of Orders fails in group 1\.\n.*a private row/,
    );
    expect(await live.run(['machine', 'upgrade'])).toMatchObject({
      code: 1,
      out: expect.stringMatching(/group 1 failed: .*\nLater groups were not tried/),
    });
  },
  SLOW_MS,
);
