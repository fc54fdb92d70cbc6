/** A node for transfers.long.test.ts. It transfers money between accounts until every group has had its share. */

import { setTimeout as sleep } from 'node:timers/promises';
import { groupOfKey, isRejection, Node, reject, StrictMachine, unchecked } from 'gaios';

const options = JSON.parse(process.argv[2]);
const GROUPS = options.groupCount;
const CALLERS = 20;
const ACCOUNTS = Array.from({ length: 200 }, (_, index) => `account ${index}`);

class Wallet extends StrictMachine {
  static smId = 1;
  static groups = GROUPS;
  /** `sent`, `taken` and `answered` count by the other group. `wrong` counts what came out of its turn. */
  state = { cents: new Map(), sent: {}, taken: {}, answered: {}, refused: 0, wrong: 0 };

  transfer = this.command(unchecked(), ({ from, to, cents, perGroup }) => {
    const { sent } = this.state;
    if (Object.values(sent).reduce((a, b) => a + b, 0) >= perGroup) return reject('ENOUGH');
    const group = groupOfKey(to, GROUPS);
    sent[group] = (sent[group] ?? 0) + 1;
    this.#add(from, -cents);
    return void this.pay.send({ from, to, cents, number: sent[group] }, { key: to });
  });

  credit = this.internal(({ from, to, cents, number }) => {
    const { taken } = this.state;
    const group = groupOfKey(from, GROUPS);
    if (number <= (taken[group] ?? 0)) this.state.wrong++;
    taken[group] = number;
    this.#add(to, cents);
    return cents % 10 === 0 ? reject('ROUND') : undefined;
  });

  pay = this.message(
    () => Wallet,
    'credit',
    ({ status }, { from, to, cents, number }) => {
      const { answered } = this.state;
      const group = groupOfKey(to, GROUPS);
      answered[group] = (answered[group] ?? 0) + 1;
      if (number !== answered[group] || status !== (cents % 10 === 0 ? 'refused' : 'done'))
        this.state.wrong++;
      if (status !== 'refused') return;
      this.state.refused++;
      this.#add(from, cents);
    },
  );

  totals = this.view(() => {
    const { cents, sent, answered, refused, wrong } = this.state;
    const sum = (numbers) => [...numbers].reduce((a, b) => a + b, 0);
    return {
      cents: sum(cents.values()),
      sent: sum(Object.values(sent)),
      answered: sum(Object.values(answered)),
      refused,
      wrong,
    };
  });

  #add(account, cents) {
    this.state.cents.set(account, (this.state.cents.get(account) ?? 0) + cents);
  }
}

const node = await Node.run({ ...options, stateMachines: () => [new Wallet()] });
const below = (count) => Math.floor(Math.random() * count);

/** A call that fails may have been executed. The groups count, so the caller need not know. */
const call = async (perGroup) => {
  for (let open = ACCOUNTS; open.length > 0;) {
    const [from, to] = [open[below(open.length)], ACCOUNTS[below(ACCOUNTS.length)]];
    const result = await node
      .machine(Wallet, { key: from })
      .transfer({ from, to, cents: 1 + below(99), perGroup })
      .catch(() => sleep(50));
    if (isRejection(result))
      open = open.filter((each) => groupOfKey(each, GROUPS) !== groupOfKey(from, GROUPS));
  }
};

/** A busy machine may keep a group without a leader for long. */
const totalsOf = (groupIdx) =>
  node
    .machine(Wallet, { groupIdx })
    .totals()
    .catch((error) => (error.retryable ? totalsOf(groupIdx) : Promise.reject(error)));

const orders = {
  transfer: (perGroup) => void Array.from({ length: CALLERS }, () => call(perGroup)),
  totals: () => Promise.all(Array.from({ length: GROUPS }, (_, groupIdx) => totalsOf(groupIdx))),
};

const obey = async ([order, argument]) => process.send({ answer: await orders[order](argument) });
process.on('message', (order) => void obey(order));
process.on('disconnect', () => process.exit());
process.send({ answer: node.adminAddress });
