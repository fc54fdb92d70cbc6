/** Runs `client.mjs` on several builds, and compares what each was told with the feeds and states of every node. */

// oxlint-disable jest/no-standalone-expect -- tests call these methods

import { expect } from '@jest/globals';
import { effectsOf, eventsOf, feedsOf, LEDGERS, MACHINES } from './ledgers-service.ts';
import { performedIn, TITLES, untilCounts } from './ledgers-service.ts';
import { Service, until } from './processes.ts';
import { received, shown } from './values.mjs';

const upTo = (count) => Array.from({ length: count }, (_, index) => index);
const by = (key) => (a, b) => (a[key] < b[key] ? -1 : 1);

export class Clients {
  /** `checkouts` are by the names of the clients, which are their tokens if they sign in. Nothing may have been written to the machines yet. */
  static async start(node, addresses, checkouts, { signsIn = false } = {}) {
    const feeds = await feedsOf(node);
    const start = ([name, checkout]) =>
      Service.start(checkout, { name, addresses, feeds, ...(signsIn && { token: name }) }, 'client.mjs');
    return Object.assign(new Clients(), {
      feeds,
      all: await Promise.all(Object.entries(checkouts).map(start)),
    });
  }

  /** Waits until each loop of each client has begun and ended a step. The loops then go on for a while. */
  async progress() {
    const steps = async () => (await this.#ask('steps')).flatMap((each) => Object.values(each));
    const before = await steps();
    await this.#ask('allow', 4);
    await until('the clients have made progress', async () =>
      (await steps()).every((count, index) => count >= before[index] + 2),
    );
  }

  /** While the clients run: each node has the same events, and the rows that go with them. */
  async expectAlike(nodes) {
    for (const title of TITLES) {
      const feed = this.feeds[title];
      const events = await eventsOf(nodes[0], feed);
      for (const node of nodes) {
        expect(await node.call('feed', feed, feed.after, events.length)).toEqual(events);
        if (!LEDGERS.includes(title)) continue;
        const { rows } = await node.call('use', feed, 'rows');
        expect(rows.slice(0, events.length)).toEqual(events.map(({ text }) => text));
      }
    }
  }

  /** Stops the clients, waits for all timers and effects, and checks the whole run. */
  async finish(nodes, mailbox) {
    await this.#ask('stop');
    const [node] = nodes;
    const feeds = {};
    for (const title of TITLES) {
      // The leases of a client of this build outlast its locks and jobs.
      if (title !== 'locks' && title !== 'queues') await untilCounts(node, title, { timers: 0, effects: 0 });
      feeds[title] = await eventsOf(node, this.feeds[title]);
      await until(`the clients have seen all events of "${title}"`, async () =>
        (await this.#ask('watched', title)).every((count) => count >= feeds[title].length),
      );
    }
    const records = await this.#ask('record');
    for (const title of TITLES) {
      for (const each of nodes) expect(await eventsOf(each, this.feeds[title])).toEqual(feeds[title]);
      for (const { feeds: watched } of records)
        expect(watched[title].map(({ cursor, text }) => ({ cursor, text }))).toEqual(feeds[title]);
    }
    const events = (title) => records[0].feeds[title].map(({ event }) => event);
    const rows = (title) => feeds[title].map(({ text }) => text);
    for (const title of LEDGERS) expectLedger(title, records, rows(title), events(title));
    expect(performedIn(mailbox)).toEqual(effectsOf(LEDGERS.flatMap(rows)));
    const counter = expectMap(records, events('map'), rows('map'));
    expectLocks(records, events('locks'));
    expectQueue(records, events('queues'));

    for (const each of nodes) {
      const use = (title, ...call) => each.call('use', MACHINES[title], ...call);
      for (const title of LEDGERS) expect((await use(title, 'rows')).rows).toEqual(rows(title));
      expect((await use('map', 'range', { prefix: '' })).entries).toEqual([{ key: 'counter', ...counter }]);
      expect((await use('locks', 'holder', { name: 'lock' })).holder).toBeUndefined();
      const counts = await use('queues', 'counts', { queue: 'jobs' });
      expect(counts).toMatchObject({ delayed: 0, ready: 0, taken: 0, dead: 0 });
    }
  }

  #ask(method, ...args) {
    return Promise.all(this.all.map((client) => client.call(method, ...args)));
  }
}

/** The rows are those of the replies, in call order, and one for each timer, which fired once and not early. */
const expectLedger = (title, records, rows, events) => {
  const expected = [];
  for (const { name, bookings } of records) {
    expect(bookings[title].map(({ number }) => number)).toEqual(upTo(bookings[title].length));
    expect(bookings[title].toSorted(by('position'))).toEqual(bookings[title]);
    for (const { number, code, position, text } of bookings[title]) {
      const [id, data, { nowMs }] = [`${name} ${number}`, received(number), events[position - 1]];
      const isRefused = number % 7 === 0;
      expected[position - 1] = shown({ booked: id, nowMs, data });
      expect([code, text]).toEqual([isRefused ? 'REFUSED' : undefined, expected[position - 1]]);
      if (isRefused) continue;
      const index = events.findIndex(({ settled }) => settled === id);
      expect(events[index]?.nowMs).toBeGreaterThanOrEqual(nowMs + 300 * (number % 3));
      expected[index] = shown({
        settled: id,
        nowMs: events[index].nowMs,
        data,
        effectId: events[index].effectId,
      });
    }
  }
  expect(rows).toEqual(expected);
  const times = events.map(({ nowMs }) => nowMs);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  const effectIds = events.flatMap(({ effectId }) => effectId ?? []);
  expect([...new Set(effectIds)]).toEqual(effectIds);
};

/** Versions have no gaps, each increment was told to one client, and each brief key came and went. Returns the counter. */
const expectMap = (records, events, texts) => {
  expect(events.map(({ version }) => version - 1)).toEqual(upTo(events.length));
  const increments = records.flatMap((record) => record.increments).toSorted(by('version'));
  expect(increments.map(({ value }) => value - 1)).toEqual(upTo(increments.length));
  const expected = [];
  const add = (event) => (expected[event.version - 1] = shown(event));
  for (const { value, version } of increments) add({ type: 'set', key: 'counter', value, version });
  for (const { name, steps } of records) {
    for (const step of upTo(steps.increment)) {
      const key = `brief/${name} ${step}`;
      const [set, expired] = events.filter((event) => event.key === key);
      add({ type: 'set', key, value: received(step), version: set?.version });
      add({ type: 'expired', key, version: expired?.version });
    }
  }
  expect(texts).toEqual(expected);
  return increments.at(-1);
};

/** Holders followed each other in the order of their tokens, and no term of an election was interrupted. */
const expectLocks = (records, events) => {
  const holdersOf = (lock) => events.filter(({ name }) => name === lock).map(({ holder }) => holder);
  const grants = records.flatMap((record) => record.grants).toSorted(by('token'));
  const holders = grants.map(({ token, name }) => ({ token, value: name }));
  expect(grants.map(({ holder }) => holder)).toEqual(holders);
  expect(holdersOf('lock').filter(Boolean)).toEqual(holders);
  expect(grants.filter(({ since }, index) => index > 0 && since < grants[index - 1].until)).toEqual([]);
  for (const { name, term } of records) {
    const leader = { token: term.token, value: name };
    expect(term).toMatchObject({ isHeld: true, leader });
    expect(holdersOf(`term of ${name}`)).toEqual([leader, undefined]);
  }
};

/** Each job was taken once, with its body, and finished. */
const expectQueue = (records, events) => {
  const added = records.flatMap((record) => record.added).toSorted(by('id'));
  expect(added.map(({ id }) => id - 1)).toEqual(upTo(added.length));
  expect(records.flatMap((record) => record.taken).toSorted(by('id'))).toEqual(
    added.map(({ id, number }) => ({ id, attempt: 1, text: shown(received(number)), isFinished: true })),
  );
  const lives = added.map(({ id, number }) =>
    [...(number % 2 === 1 ? ['delayed'] : []), 'ready', 'taken', 'finished'].map((type) => ({
      queue: 'jobs',
      id,
      type,
    })),
  );
  expect(events.toSorted((a, b) => a.id - b.id)).toMatchObject(lives.flat());
};
