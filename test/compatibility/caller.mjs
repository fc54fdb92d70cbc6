/**
 * A client that was written against 0.3.0, and runs unchanged on any build: `caller.mjs CHECKOUT OPTIONS`. It signs in as
 * its subject, uses every wallet, and records what it is told (`callers.ts`). No call may fail because of the nodes.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { answerParent } from './parent.mjs';
import { sent, shown } from './values.mjs';
import { inTypedPackage } from './packages.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { subject, addresses, wallets } = JSON.parse(optionsJson);
const { connect } = await import(pathToFileURL(inTypedPackage(checkout, 'client/dist/index.js')).href);

const client = await connect(addresses, { token: subject, timeoutMs: 120_000 });

const ENDINGS = ['returns', 'returns', 'rejects', 'returns', 'throws'];
/** A key is used again so many steps later, when other nodes run. */
const REPEAT_STEPS = 7;

/** The result, or the code of the rejection or of the failure of a handler. */
const answerOf = (call) =>
  call.then(
    (result) => result?.code ?? result,
    (error) => (error.code === 'COMMAND_FAILED' ? error.code : Promise.reject(error)),
  );

const users = wallets.map(({ groupIdx, smId, after, probes }) => {
  const wallet = client.machine(smId, { groupIdx });
  const record = { steps: 0, bookings: [], repeats: [], events: [] };
  const book = async (number) => {
    const [id, ending] = [`${subject} ${number}`, ENDINGS[number % ENDINGS.length]];
    const booking = { id, data: sent(number), to: 1 - groupIdx, inMs: 200 * (number % 3), ending };
    const answer = await answerOf(wallet.book(booking, number % 2 === 0 ? { idempotencyKey: id } : {}));
    return { id, ending, answer };
  };
  /** Its calls are under way together, and must keep their order. */
  const step = async (index) => {
    const [first, second, repeat] = await Promise.all([
      book(2 * index),
      book(2 * index + 1),
      index >= REPEAT_STEPS && book(2 * (index - REPEAT_STEPS)),
      answerOf(wallet.probe(probes[index % probes.length])),
    ]);
    record.bookings.push(first, second);
    if (repeat) record.repeats.push(repeat);
  };
  void (async () => {
    for await (const { event } of wallet.watch('mine', { after })) record.events.push(shown(event));
  })();
  return { record, step };
});

const PAUSE_MS = 150;
let isStopped = false;
/** Each loop waits at this step, so that a slow run does not write more than a fast one. */
let limits = users.map(() => 0);
const running = Promise.all(
  users.map(async ({ record, step }, index) => {
    for (;;) {
      if (isStopped) return;
      if (record.steps < limits[index]) {
        await step(record.steps);
        record.steps++;
      }
      await sleep(PAUSE_MS);
    }
  }),
);

answerParent({
  allow: (count) => void (limits = users.map(({ record }) => record.steps + count)),
  steps: () => users.map(({ record }) => record.steps),
  stop: async () => {
    isStopped = true;
    await running;
  },
  watched: (index) => users[index].record.events.length,
  record: (index) => users[index].record,
});
