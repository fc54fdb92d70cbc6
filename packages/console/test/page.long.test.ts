/** The page in Chromium, against one real node. */

import { expect } from '@jest/globals';
import { StateMachine, StrictMachine, unchecked } from 'gaios';
import { needs } from '../../../test/support/needs.ts';
import { freePorts } from '../../../test/support/ports.ts';
import { runAlone } from '@gaios/test-harness/alone';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';
import { until } from '@gaios/test-harness/sockets';
import { card, expectText, openConsole, TEST_MS } from './pages.ts';

const SECRET = 'the secret of the nödes';
const TOKEN = 'a tøken of sixteen bytes €';
const MARKUP = '<img src=x onerror=alert(1)><i>x</i>';
const stateMachines = () => [new Counter()];

needs('chromium')(
  'asks for the token, and shows values for the secret, which it neither sends nor stores',
  async () => {
    const node = await runAlone({ secret: SECRET, adminToken: TOKEN, stateMachines });
    await node.propose(0, text('a private value'), COUNTER);
    const page = await openConsole(node.adminAddress);
    const sent: string[] = [];
    page.on('request', (request) => sent.push(JSON.stringify([request.url(), request.headers()])));
    const enter = async (label: string, value: string) => {
      await page.getByLabel(label).fill(value);
      await page.keyboard.press('Enter');
    };
    await enter('Admin token', 'a wrong token');
    await expectText(page.getByRole('alert'), 'refused that token');
    await enter('Admin token', ` ${TOKEN} `);
    const log = page.getByRole('table', { name: 'Log' });
    await expectText(log, /Counter.*hidden/);
    await expectText(card(page, 'State machines'), new RegExp(`Counter id ${COUNTER}\\s*1\\s*0$`));

    await enter('Secret of the nodes', 'a wrong secret');
    await expectText(page.getByRole('alert'), 'refused that secret');
    await enter('Secret of the nodes', `${SECRET} `);
    await expectText(log, 'a private value');
    await node.propose(0, text('a later value'), COUNTER);
    await expectText(log, /a later value.*a private value/);
    expect(sent.filter((request) => request.includes('secret of'))).toEqual([]);
    expect(await page.evaluate('localStorage.length + sessionStorage.length + document.cookie.length')).toBe(
      0,
    );

    await page.getByRole('button', { name: 'Hide values' }).click();
    await expectText(log, 'hidden');
    expect(await page.content()).not.toContain('private value');
  },
  TEST_MS,
);

needs('chromium')(
  'markup in names, values and errors stays text, and fits a phone',
  async () => {
    const machine = new Counter();
    const node = await runAlone({
      clusterName: MARKUP,
      adminShowsValues: true,
      stateMachines: (groupIdx) => [groupIdx === 0 ? new Counter() : machine],
    });
    await node.createGroup({ groupIdx: 7, members: [1], kind: MARKUP });
    await node.propose(7, text(MARKUP + 'w'.repeat(300)), COUNTER);
    const page = await openConsole(node.adminAddress, 360);
    await expectText(page.getByRole('banner'), MARKUP);
    await page.getByLabel('Go to group').fill('7');
    await page.keyboard.press('Enter');
    await expectText(card(page, 'Group 7').getByRole('heading'), MARKUP);
    await expectText(page.getByRole('table', { name: 'Log' }), MARKUP);

    machine.broken = () => {
      // The page shows only the code of what a machine throws.
      throw Object.assign(new Error(MARKUP), { code: 'SQLITE_IOERR' });
    };
    node.propose(7, text('stalls'), COUNTER).catch(() => {});
    await expectText(page.getByRole('status'), /is stalled on node 1.*SQLITE_IOERR/);
    await expectText(card(page, 'Events'), 'SQLITE_IOERR');
    expect(await page.getByRole('status').innerText()).not.toContain('<img');
    expect(await page.locator('main img, header img[src=x], i').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    machine.broken = () => false;
  },
  TEST_MS,
);

class Shop extends StrictMachine {
  static readonly smId = 1;
  state = { orders: 0 };
  order = this.command(unchecked(), () => ++this.state.orders);
}

needs('chromium')(
  'shows the commands of a StrictMachine as calls, and the checkpoints',
  async () => {
    const node = await runAlone({ adminShowsValues: true, stateMachines: () => [new Shop()] });
    await node.machine(Shop).order({ items: new Map([[MARKUP, 2n]]) });
    const { id } = await node.checkpoint(0);
    const page = await openConsole(node.adminAddress);
    await expectText(
      page.getByRole('table', { name: 'Log' }),
      `order({ items: Map(1) { '${MARKUP}' => 2n } })`,
    );
    await expectText(page.getByRole('table', { name: 'Checkpoints' }), id);
    await expectText(card(page, 'Group 0'), 'gaios checkpoint create 0');
    await expectText(card(page, 'Events'), 'Checkpoint made');
  },
  TEST_MS,
);

class OrdersV1 extends StrictMachine {
  static smId = 1;
  state = {};
  order = this.command(unchecked<string>(), (user) => {
    this.remind.set('now', 0);
    this.remind.set('later', Infinity);
    this.ship.add(user);
  });
  cancel = this.command(unchecked<string>(), (user) => {
    throw new Error(`no order of ${user}`);
  });
  remind = this.timer(() => JSON.parse('{'));
  ship = this.effect<string>();
}

class Orders extends OrdersV1 {
  static version = 2;
  static previous = OrdersV1;
}

needs('chromium')(
  'shows machines by name, and the stacks of their failures for the secret',
  async () => {
    const node = await runAlone({
      secret: SECRET,
      holdUpgrades: true,
      groupCount: 2,
      stateMachines: () => [new Orders()],
    });
    await node.machine(Orders).order('ann');
    await expect(node.machine(Orders).cancel(MARKUP)).rejects.toThrow('no order');
    const page = await openConsole(node.adminAddress, 360);
    const machines = card(page, 'Machines');
    await expectText(machines.getByRole('row'), /^Orders id 1none yet \(1 group\), 1 \(1 group\)21101$/);
    await expectText(machines, /to version 2 in group 0 and 1 more is held.*gaios machine upgrade Orders/);
    await expectText(machines, /Orders\.cancel has failed 1 time.*1 dead letter in group 0/);
    await expectText(card(page, 'Events'), 'The handler cancel of machine Orders has failed');
    expect(await page.content()).not.toContain('no order');

    await machines.getByLabel('Secret of the nodes').fill(SECRET);
    await page.keyboard.press('Enter');
    await machines.getByText(`no order of ${MARKUP}`).click();
    await expectText(machines.locator('details[open] pre'), 'page.long.test');
    await expectText(page.getByRole('table', { name: 'Log' }), "order('ann') [version 1]");
    expect(await page.locator('main img, i').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    await machines.getByRole('button', { name: 'Hide stacks' }).click();
    await machines.getByLabel('Secret of the nodes').waitFor();
    expect(await page.content()).not.toContain('no order');
  },
  TEST_MS,
);

needs('chromium')(
  'shows who makes the load, and subjects and keys only for the secret',
  async () => {
    const node = await runAlone({ secret: SECRET, stateMachines: () => [new Orders()] });
    const orders = node.machine(Orders, { key: 'a private key', groups: 1, caller: { subject: MARKUP } });
    const calls = setInterval(() => void orders.order('ann').catch(() => {}), 50);
    try {
      const page = await openConsole(node.adminAddress, 360);
      const load = card(page, 'Load');
      await expectText(load.getByRole('table', { name: 'Methods' }), 'Orders order');
      expect(await page.content()).not.toContain('private key');

      await load.getByLabel('Secret of the nodes').fill(SECRET);
      await page.keyboard.press('Enter');
      await expectText(load.getByRole('table', { name: 'Subjects' }), MARKUP);
      await expectText(load.getByRole('table', { name: 'Keys' }), 'Orders a private key');
      expect(await page.locator('main img, i').count()).toBe(0);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
      await load.getByRole('button', { name: 'Hide subjects and keys' }).click();
      await load.getByLabel('Secret of the nodes').waitFor();
      expect(await page.content()).not.toContain('private key');
    } finally {
      clearInterval(calls);
    }
  },
  TEST_MS,
);

class Thrower extends StateMachine {
  smId = 2;
  execute = () => JSON.parse('{');
}

needs('chromium')(
  'shows the machines of a stalled group',
  async () => {
    const node = await runAlone({ stateMachines: () => [new Shop(), new Thrower()] });
    await node.machine(Shop).order(1);
    void node.propose(0, text('stalls'), 2).catch(() => {});
    const machines = card(await openConsole(node.adminAddress), 'Machines');
    await expectText(machines.getByRole('row'), /^Shop id 1unknown1\?{4}$/);
    await expectText(machines, 'Shop is stalled or stopped on this node in group 0');
  },
  TEST_MS,
);

needs('chromium')(
  'a link shows the card of its group, N finds the groups in trouble, and a long error leaves room',
  async () => {
    const machines = Array.from({ length: 400 }, () => new Counter());
    const node = await runAlone({ groupCount: 400, stateMachines: (groupIdx) => [machines[groupIdx]] });
    const page = await openConsole(node.adminAddress, 1280, 'console#group-377');
    const expectInView = async (name) => {
      await card(page, name).getByRole('table', { name: 'Members' }).waitFor();
      await page.waitForTimeout(1_500);
      const { y, height } = await card(page, name).getByRole('table', { name: 'Members' }).boundingBox();
      expect([y >= 0, y + height <= 900]).toEqual([true, true]);
    };
    await expectInView('Group 377');

    for (const groupIdx of [5, 390]) {
      machines[groupIdx].broken = () => {
        throw Object.assign(new Error('long '.repeat(500)), { code: 'SQLITE_IOERR' });
      };
      node.propose(groupIdx, text('stalls'), COUNTER).catch(() => {});
    }
    await expectText(card(page, 'Groups'), 'stalled on all voters: 2');
    expect(await card(page, 'Groups').innerText()).not.toContain('lags');
    for (const name of ['Group 390', 'Group 5']) {
      await page.keyboard.press('n');
      await expectInView(name);
    }
    // Group 5 is open already.
    await page.getByRole('status').getByRole('link', { name: 'group 5' }).click();
    await expectInView('Group 5');
    await expectText(page.getByRole('status'), 'prints the error to the standard error');
    expect(await page.locator('.sentence').innerText()).toBe('2 of 400 groups are stalled on node 1.');
    expect((await page.getByRole('status').boundingBox()).height).toBeLessThan(300);
    for (const machine of machines) machine.broken = () => false;
  },
  TEST_MS,
);

needs('chromium')(
  'charts the calls, in the colours of the scheme',
  async () => {
    const node = await runAlone({ stateMachines });
    const page = await openConsole(node.adminAddress);
    const load = setInterval(() => void node.propose(0, text('a'), COUNTER).catch(() => {}), 50);
    try {
      await expectText(card(page, 'Calls per second'), /proposals: [1-9]/);
      await expectText(card(page, 'Latency'), /p50: [\d.]+ m?s/);
    } finally {
      clearInterval(load);
    }
    const colour = `document.querySelector('.grid').getContext('2d').getImageData(10, 10, 1, 1).data.join()`;
    expect(await page.evaluate(colour)).toBe('47,107,224,255');
    await page.emulateMedia({ colorScheme: 'dark' });
    while ((await page.evaluate(colour)) !== '102,153,255,255') await page.waitForTimeout(50);
  },
  TEST_MS,
);

needs('chromium')(
  'shows 10,000 groups with few elements and a small answer, and walks them by keyboard',
  async () => {
    const node = await runAlone({ groupCount: 10_000, checkpoints: false, timeoutMs: TEST_MS });
    const page = await openConsole(node.adminAddress);
    await expectText(page.getByRole('status'), 'all 10,000 groups have a master');
    expect(await page.locator('*').count()).toBeLessThan(1000);
    const answer = await (await fetch(`http://${node.adminAddress}/console/overview`)).text();
    expect(answer.length).toBeLessThan(80_000);

    await page.getByLabel('Go to group').focus();
    for (const key of ['Tab', 'End', 'ArrowLeft']) await page.keyboard.press(key);
    await expectText(card(page, 'Groups'), 'Group 9998: master is node 1');
    await page.keyboard.press('Enter');
    await expectText(card(page, 'Group 9998'), /1master/);
    await page.getByLabel('Go to group').fill('10000');
    await page.keyboard.press('Enter');
    await expectText(card(page, 'Group 10000').locator('.error'), /group/i);
  },
  TEST_MS,
);

needs('chromium')(
  'says why a node waits for its cluster, and then shows the cluster',
  async () => {
    const port = await freePorts(2);
    const [address, adminAddress] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`];
    let [hasAsked, isKnown] = [false, false];
    const discover = () => {
      hasAsked = true;
      if (isKnown) return [address];
      throw new Error(MARKUP);
    };
    const tuning = { silentAfterMs: 1_000 };
    const running = runAlone({
      nodeId: undefined,
      nodes: undefined,
      listenAddress: address,
      discover,
      replicas: 1,
      tuning,
      adminAddress,
      adminToken: TOKEN,
      stateMachines,
    });
    await until('the node has started', () => hasAsked);
    const page = await openConsole(adminAddress);
    await page.getByLabel('Admin token').fill(TOKEN);
    await page.keyboard.press('Enter');
    await expectText(
      page.getByRole('status'),
      /This node waits for its cluster.*gives no addresses: <img src=x/,
    );
    isKnown = true;
    await running;
    await expectText(card(page, 'Nodes'), address);
  },
  TEST_MS,
);
