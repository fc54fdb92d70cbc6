/**
 * A client of the engine template that runs on any build since 0.11.0: `chat-client.mjs CHECKOUT OPTIONS`. It posts to each of
 * its rooms, which nobody else uses, and reads each message back.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { answerParent } from './parent.mjs';
import { inTypedPackage } from './packages.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { rooms, addresses, pauseMs } = JSON.parse(optionsJson);
const { connect } = await import(pathToFileURL(inTypedPackage(checkout, 'client/dist/index.js')).href);

const [MESSAGES, PRESENCE] = [1, 2];
const encode = (operation) => Buffer.from(JSON.stringify(operation));

const client = await connect(addresses);
const posts = Object.fromEntries(rooms.map((room) => [room, []]));
const failures = [];
const stopping = new AbortController();

const chat = async (room) => {
  const [messages, presence] = [MESSAGES, PRESENCE].map((smId) => client.stateMachine(smId, { key: room }));
  for (let count = 1; !stopping.signal.aborted; count++) {
    const number = await messages.propose(encode({ room, user: 'ann', text: `${count}` }));
    await presence.propose(encode({ kind: 'visit', room, user: 'ann' }));
    posts[room].push([number, (await messages.read(room)).at(-1)?.text]);
    await sleep(pauseMs);
  }
};
const chatting = Promise.all(
  rooms.map((room) => chat(room).catch((error) => failures.push(`${room}: ${error}`))),
);

answerParent({
  record: () => ({ posts, failures }),
  stop: async () => {
    stopping.abort();
    await chatting;
  },
});
