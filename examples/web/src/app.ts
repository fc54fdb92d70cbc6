/** One replica: the application of examples/web/README.md, with logins, a rate limit and a cache. */
// oxlint-disable oxc/no-async-endpoint-handlers -- Express 5 handles their rejections

import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { LockMachine, Locks, MapMachine, ReplicatedMap } from '@gaios/recipes';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import session, { type Session } from 'express-session';
import { Node, readOptions } from 'gaios';
import { Keyv } from 'keyv';
import { KeyvStore } from './keyv-store.ts';
import { RateLimitStore } from './rate-limit-store.ts';
import { SessionStore } from './session-store.ts';

type Login = Session & { user?: string };

const MINUTE_MS = 60_000;
const { HOST = '127.0.0.1', PORT, SESSION_SECRET, RATE_LIMIT = '100' } = process.env;
if (!PORT || !SESSION_SECRET) throw new Error('set the variables PORT and SESSION_SECRET');

const node = await Node.run({
  ...readOptions(),
  stateMachines: () => [new LockMachine(), new MapMachine()],
});
const locks = new Locks(node);
const settings = new ReplicatedMap(node);
const cache = new Keyv<number>({ store: new KeyvStore(node), ttl: MINUTE_MS });
cache.on('error', (error) => console.error('the cache has failed:', error));
const app = express();

// It comes first, so that probes need no session and do not count as hits.
app.get('/ready', (_, response) => {
  const { ready, reasons } = node.readiness({ forTraffic: true });
  response.status(ready ? 200 : 503).json(reasons);
});

app.use(
  rateLimit({
    store: new RateLimitStore(node, 'hits/'),
    windowMs: 15 * MINUTE_MS,
    limit: Number(RATE_LIMIT),
  }),
  express.json(),
  session({
    store: new SessionStore(node),
    secret: SESSION_SECRET,
    cookie: { maxAge: 15 * MINUTE_MS, sameSite: 'lax', secure: 'auto' },
    rolling: true,
    resave: false,
    saveUninitialized: false,
  }),
);

// Logins. A real application checks a password here.
app.post('/login/:user', async (request, response) => {
  await promisify(request.session.regenerate.bind(request.session))();
  (request.session as Login).user = request.params.user;
  // Otherwise express-session would send the status before it knows whether the session is stored.
  await promisify(request.session.save.bind(request.session))();
  response.sendStatus(204);
});
app.get('/me', (request, response) => {
  const { user } = request.session as Login;
  if (user === undefined) response.sendStatus(401);
  else response.json({ user });
});
app.post('/logout', async (request, response) => {
  await promisify(request.session.destroy.bind(request.session))();
  response.sendStatus(204);
});

// A cache.
app.get('/prices/:item', async ({ params: { item } }, response) => {
  let price = await cache.get(item);
  if (price === undefined) {
    price = await sleep(500, randomInt(1_000_000)); // your slow query
    await cache.set(item, price);
  }
  response.json({ price });
});

// A leader.
node.whileMaster(0, ({ signal }) => {
  console.log(`the replica on port ${PORT} leads`);
  const timer = setInterval(() => console.log('cleaning up'), MINUTE_MS);
  signal.addEventListener('abort', () => clearInterval(timer));
});

// A lock.
app.post('/report', async (_, response) => {
  const lock = await locks.tryAcquire('report');
  if (lock === undefined) return response.status(409).send('a report is under way');
  try {
    await sleep(3_000); // your work
  } finally {
    await lock.release();
  }
  return response.send('done');
});

// Settings. They share the map with the sessions and counts, which the prefix keeps out of a visitor's reach.
app.put('/settings/:key', async (request, response) => {
  await settings.set(`settings/${request.params.key}`, request.body);
  response.sendStatus(204);
});
app.get('/settings/:key', async (request, response) => {
  const entry = await settings.get(`settings/${request.params.key}`);
  response.json(entry?.value ?? null);
});

// A clean stop: finish the requests, then hand over the lead.
const server = app.listen(Number(PORT), HOST);
server.on('listening', () => console.log(`http://${HOST}:${PORT} is served by the pid ${process.pid}`));
const stop = (): void => {
  server.close(() => void node.close());
  setTimeout(() => server.closeAllConnections(), 10_000).unref(); // for connections that stay busy
};
process.on('SIGINT', stop).on('SIGTERM', stop);
