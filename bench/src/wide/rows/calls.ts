/** Commands and views of typed machines. */

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { join } from 'node:path';
import * as tracing from '@opentelemetry/api';
import { isRejection } from 'gaios';
import { auditedCount, OPENING_CENTS, type Transfer } from '../../bank/accounts.ts';
import { DrizzleBank } from '../../bank/drizzle-bank.ts';
import { MemoryBank } from '../../bank/memory-bank.ts';
import { SqliteBank } from '../../bank/sqlite-bank.ts';
import { Counter } from '../../machine/counter.ts';
import { overNewWebSockets, syncedDatabase, syncedLog } from '../bare.ts';
import { callRows, type Calls } from '../calls.ts';
import { interfaces, type Interface } from '../interfaces.ts';
import { Refuser, Visits } from '../machines/small.ts';
import { clientOf, startNode, type Options } from '../nodes.ts';
import type { Row } from '../row.ts';
import { listOf, waitUntil, type Scene } from '../scene.ts';

type Feature = Omit<Calls<Interface>, 'id' | 'sizes'>;
type OptionsOf = (dataDir: string) => Options;

const inMemory: OptionsOf = () => ({ stateMachines: () => [new MemoryBank()] });
const onSqlite =
  (Bank: typeof SqliteBank | typeof DrizzleBank): OptionsOf =>
  (dataDir) => ({ stateMachines: () => [new Bank({ directory: join(dataDir, 'machines') })] });
const asRelease: OptionsOf = () => ({ machines: new URL('../../bank/memory-bank.js', import.meta.url) });
const traced: OptionsOf = (dataDir) => ({ ...inMemory(dataDir), tracing });
/** Checking a signed token costs about one HMAC. */
const withTokens: OptionsOf = (dataDir) => ({
  ...inMemory(dataDir),
  clients: {
    token: 'a-token-that-no-caller-sends',
    authenticate: ({ token = '' }) => ({ subject: createHmac('sha256', 'key').update(token).digest('hex') }),
    authorize: ({ caller }) => caller !== undefined,
  },
});

const accountsOf = ({ size }: Scene): number[] => listOf(size + 1, (id) => id);

const bareBanks = {
  memory: (scene: Scene) => {
    const accounts = new Map(accountsOf(scene).map((id) => [id, { cents: OPENING_CENTS }]));
    const append = syncedLog(scene);
    return {
      transfer: (transfer: Transfer) => {
        accounts.get(transfer.from)!.cents -= transfer.cents;
        accounts.get(transfer.to)!.cents += transfer.cents;
        return append(transfer);
      },
      balance: (id: number) => accounts.get(id)!.cents,
    };
  },
  sqlite: (scene: Scene) => {
    const { database, commit } = syncedDatabase(
      scene,
      'CREATE TABLE accounts (id INTEGER PRIMARY KEY, cents INTEGER)',
    );
    const insert = database.prepare('INSERT INTO accounts VALUES (?, ?)');
    for (const id of accountsOf(scene)) insert.run(id, OPENING_CENTS);
    const select = database.prepare('SELECT cents FROM accounts WHERE id = ?').pluck();
    const add = database.prepare('UPDATE accounts SET cents = cents + ? WHERE id = ?');
    return {
      transfer: ({ from, to, cents }: Transfer) => {
        select.get(from);
        add.run(-cents, from);
        add.run(cents, to);
        return commit();
      },
      balance: (id: number) => select.get(id),
    };
  },
};
type Store = keyof typeof bareBanks;

const openBank = async (scene: Scene, via: Interface, optionsOf: OptionsOf) => {
  const served = await startNode(scene, optionsOf);
  const bank = served.node.machine<MemoryBank>(1);
  await bank.open(accountsOf(scene));
  return { bank, call: await interfaces[via](scene, served, MemoryBank) };
};

const transfers = (store: Store, optionsOf: OptionsOf): Feature => ({
  open: async (scene, via) => {
    const { bank, call } = await openBank(scene, via, optionsOf);
    return {
      call,
      check: async ({ length }) => equal(auditedCount(await bank.totals(), scene.size + 1), length),
    };
  },
  member: 'transfer',
  argumentOf: (scene): Transfer => {
    const from = scene.below(scene.size + 1);
    return { from, to: (from + 1 + scene.below(scene.size)) % (scene.size + 1), cents: 1 + scene.below(100) };
  },
  bare: {
    name: store === 'memory' ? 'synced file' : 'better-sqlite3',
    open: (scene) => bareBanks[store](scene).transfer,
  },
});

const balances = (store: Store, optionsOf: OptionsOf): Feature => ({
  open: async (scene, via) => ({
    call: (await openBank(scene, via, optionsOf)).call,
    check: (results) => deepEqual(new Set(results), new Set([OPENING_CENTS])),
  }),
  member: 'balance',
  argumentOf: (scene) => scene.below(scene.size),
  bare: {
    name: store === 'memory' ? 'Map' : 'better-sqlite3',
    open: (scene) => bareBanks[store](scene).balance,
  },
});

const texts = {
  argumentOf: (scene: Scene) => `${scene.text(6)}@${scene.text(6)}`,
  bare: { name: 'synced file', open: syncedLog },
};

/** A key function is called before a command joins a batch, so one caller shows its cost best. */
const keyed = (member: 'plain' | 'lowered' | 'calling'): Feature => ({
  ...texts,
  member,
  callers: 1,
  open: async (scene, via) => {
    const served = await startNode(scene, () => ({
      groupCount: Visits.groups,
      stateMachines: () => [new Visits()],
    }));
    const total = async (): Promise<number> =>
      (await served.node.allGroups(Visits).count()).reduce((sum, { result = NaN }) => sum + result, 0);
    await total();
    return {
      call: await interfaces[via](scene, served, Visits),
      check: async ({ length }) => equal(await total(), length),
    };
  },
});

const failing = (member: 'rejects' | 'throws'): Feature => ({
  ...texts,
  member,
  open: async (scene, via) => {
    const served = await startNode(scene, () => ({ stateMachines: () => [new Refuser()] }));
    const call = await interfaces[via](scene, served, Refuser);
    return {
      call: (name, argument) => call(name, argument).catch((error: Error) => error.message),
      check: async (results) => {
        for (const result of results)
          if (member === 'rejects') ok(isRejection(result));
          else match(result as string, /REFUSED/);
        equal(await served.node.machine(Refuser).last(), '');
      },
    };
  },
});

/** The size is also that of the timers that are pending. */
const besideTimers: Feature = {
  ...texts,
  member: 'add',
  open: async (scene, via) => {
    const served = await startNode(scene, () => ({ stateMachines: () => [new Counter()] }));
    const counter = served.node.machine(Counter);
    await counter.arm({ from: 0, count: scene.size });
    return {
      call: await interfaces[via](scene, served, Counter),
      check: async ({ length }) => equal(await counter.total(), scene.size + length),
    };
  },
};

/** For each ten accounts, a live view shows the balance of one. */
const besideLiveViews: Feature = {
  ...transfers('memory', inMemory),
  open: async (scene, via) => {
    const { bank, call } = await openBank(scene, via, inMemory);
    const controller = new AbortController();
    const seen: unknown[] = [];
    const follow = async (id: number): Promise<void> => {
      for await (const cents of bank.live('balance', id, { signal: controller.signal })) seen[id] = cents;
    };
    const views = listOf(Math.ceil(scene.size / 10), follow);
    scene.defer(() => Promise.all(views));
    scene.defer(() => controller.abort());
    const areCurrent = async (): Promise<void> => {
      const now = await Promise.all(views.map((_, id) => bank.balance(id)));
      await waitUntil(() => now.every((cents, id) => seen[id] === cents));
    };
    await areCurrent();
    return { call, check: areCurrent };
  },
};

/** Each call connects with the token, makes one command, and leaves. */
const connections: Feature = {
  ...texts,
  member: 'add',
  callers: 10,
  open: async (scene) => {
    const { node, address } = await startNode(scene, () => ({ stateMachines: () => [new Counter()] }));
    return {
      call: async (_, text) => {
        const client = await clientOf(scene, address);
        await client.machine(Counter).add(Buffer.from(text as string));
        await client.close();
      },
      check: async ({ length }) => equal(await node.machine(Counter).total(), length),
    };
  },
};

const memory = transfers('memory', inMemory);
const sqlite = transfers('sqlite', onSqlite(SqliteBank));
const drizzle = transfers('sqlite', onSqlite(DrizzleBank));
const served = { handle: 1_000, client: 600, http: 300 };

export const rows: Row[] = [
  callRows({ ...memory, id: 'command/memory', sizes: { ...served, command: 1_000 } }),
  callRows({ ...sqlite, id: 'command/sqlite', sizes: served }),
  callRows({ ...memory, id: 'command/one-caller', callers: 1, sizes: { handle: 60, client: 50, http: 50 } }),
  callRows({ ...drizzle, id: 'command/drizzle', sizes: { handle: 1_000 } }),
  callRows({
    ...drizzle,
    id: 'command/drizzle-unprepared',
    member: 'transferUnprepared',
    sizes: { handle: 200 },
  }),
  callRows({ ...transfers('memory', asRelease), id: 'command/release', sizes: { handle: 1_000 } }),
  callRows({ ...transfers('memory', traced), id: 'command/tracing', sizes: { handle: 1_000 } }),
  callRows({ ...transfers('memory', withTokens), id: 'command/tokens', sizes: { client: 600, http: 300 } }),
  callRows({ ...besideTimers, id: 'command/beside-timers', sizes: { handle: 1_000 } }),
  callRows({ ...besideLiveViews, id: 'command/beside-live-views', sizes: { handle: 1_000 } }),
  callRows({ ...connections, id: 'connect', reachBare: overNewWebSockets, sizes: { client: 30 } }),
  callRows({ ...failing('rejects'), id: 'command/rejects', sizes: { handle: 1_000 } }),
  callRows({ ...failing('throws'), id: 'command/throws', sizes: { handle: 300 } }),
  callRows({ ...memory, id: 'idempotency/memory', hasIdempotencyKeys: true, sizes: { handle: 600 } }),
  callRows({
    ...sqlite,
    id: 'idempotency/sqlite',
    hasIdempotencyKeys: true,
    sizes: { handle: 600, client: 400, http: 250 },
  }),
  callRows({ ...balances('memory', inMemory), id: 'view/memory', sizes: { ...served, command: 1_000 } }),
  callRows({ ...balances('sqlite', onSqlite(SqliteBank)), id: 'view/sqlite', sizes: served }),
  callRows({ ...keyed('plain'), id: 'key/plain', sizes: { handle: 50, client: 40, http: 40 } }),
  callRows({ ...keyed('lowered'), id: 'key/lower-case', sizes: { handle: 50 } }),
  callRows({ ...keyed('calling'), id: 'key/calling', sizes: { handle: 50, client: 40 } }),
].flat();
