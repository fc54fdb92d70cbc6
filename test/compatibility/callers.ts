/** Runs `caller.mjs` on several builds, and compares what each was told with the wallets of every node. */

// oxlint-disable jest/no-standalone-expect -- tests call these methods

import { expect } from '@jest/globals';
import { Service, until } from './processes.ts';
import { expectBookingsEnded, forksOf, idsIn } from './wallets-checks.ts';
import { PROBES, untilHold, WALLETS } from './wallets-service.ts';

const rowsOf = async (node, where) => (await node.call('use', where, 'rows')).rows;

export class Callers {
  /** `checkouts` are by the subjects of the clients. Nothing may have been written to the wallets yet. */
  static async start(node, addresses, checkouts) {
    const wallets = [];
    for (const where of WALLETS) {
      const { cursor } = await node.call('use', where, 'rows');
      wallets.push({ ...where, after: cursor, probes: PROBES[where.smId] });
    }
    const start = async ([subject, checkout]) => ({
      subject,
      client: await Service.start(checkout, { subject, addresses, wallets }, 'caller.mjs'),
    });
    return Object.assign(new Callers(), { all: await Promise.all(Object.entries(checkouts).map(start)) });
  }

  /** Waits until each client has made a step in each wallet. The clients then go on for a while. */
  async progress() {
    const steps = async () => (await this.#ask('steps')).flat();
    const before = await steps();
    await this.#ask('allow', 3);
    await until('the callers have made progress', async () =>
      (await steps()).every((count, index) => count > before[index]),
    );
  }

  /** While the clients run: no node lacks or has changed a row that another node had before. */
  async expectAlike(nodes) {
    for (const where of WALLETS) {
      const rows = await rowsOf(nodes[0], where);
      const migrated = await nodes[0].call('show', where, 'afterMigration');
      for (const node of nodes.slice(1)) {
        expect((await rowsOf(node, where)).slice(0, rows.length)).toEqual(rows);
        expect(await node.call('show', where, 'afterMigration')).toBe(migrated);
      }
    }
    for (const node of nodes) expect(await forksOf(node)).toEqual([]);
  }

  /** Stops the clients, waits for all messages, timers and effects, and checks the whole run. */
  async finish(nodes) {
    await this.#ask('stop');
    await untilHold(nodes[0], WALLETS, { messages: 0, timers: 0, effects: 0, deadLetters: 0 });
    await expectBookingsEnded(nodes[0]);
    await this.expectAlike(nodes);
    for (const [index, where] of WALLETS.entries()) {
      const rows = await rowsOf(nodes[0], where);
      for (const { subject, client } of this.all) {
        const own = rows.filter((row) => row.includes(`"subject": "${subject}"`));
        await until(
          `${subject} has seen all its events`,
          async () => (await client.call('watched', index)) >= own.length,
        );
        expectRecord(await client.call('record', index), rows, own);
      }
    }
  }

  #ask(method, ...args) {
    return Promise.all(this.all.map(({ client }) => client.call(method, ...args)));
  }
}

const CODES = { rejects: 'REFUSED', throws: 'COMMAND_FAILED' };

/** `own` are the rows that name the client's subject. */
const expectRecord = ({ bookings, repeats, events }, rows, own) => {
  expect(events).toEqual(own);
  const booked = bookings.filter(({ ending }) => ending === 'returns');
  expect(idsIn(own, 'booked')).toEqual(booked.map(({ id }) => id));
  for (const { id, answer } of booked) expect(idsIn([rows[answer - 1]], 'booked')).toEqual([id]);
  for (const { ending, answer } of bookings) if (ending !== 'returns') expect(answer).toBe(CODES[ending]);
  expect(repeats.length).toBeGreaterThan(0);
  for (const repeat of repeats) expect(repeat).toEqual(bookings.find(({ id }) => id === repeat.id));
};
