/** What baselines are made of: the least that a program without Gaios needs to store a call, and to serve it. */

import { once } from 'node:events';
import { closeSync, fdatasyncSync, openSync, writeSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import Database from 'better-sqlite3';
import { WebSocket, WebSocketServer } from 'ws';
import { httpCallOf, type Call, type Interface } from './interfaces.ts';
import type { Baseline } from './row.ts';
import type { Scene } from './scene.ts';

export type Serve = (argument: never) => unknown;

/** All callers of one turn of the event loop share one `commit`. */
const grouped = (commit: () => void): (() => Promise<void>) => {
  let pending: Promise<void> | undefined;
  const commitSoon = async (): Promise<void> => {
    await nextTurn();
    pending = undefined;
    commit();
  };
  return () => (pending ??= commitSoon());
};

/** Returns a function that appends JSON to a file, and resolves when that is synced. */
export const syncedLog = (scene: Scene, name = 'log'): ((entry: unknown) => Promise<void>) => {
  const file = openSync(scene.path(name), 'a');
  scene.defer(() => closeSync(file));
  const lines: string[] = [];
  const synced = grouped(() => {
    writeSync(file, lines.splice(0).join('\n'));
    fdatasyncSync(file);
  });
  return (entry) => {
    lines.push(JSON.stringify(entry));
    return synced();
  };
};

/** A database in which a transaction is always open. `commit` resolves when that is synced. */
export const syncedDatabase = (
  scene: Scene,
  schema: string,
): { database: Database.Database; commit: () => Promise<void> } => {
  const database = new Database(scene.path('bare.db'));
  scene.defer(() => database.close());
  database.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; ${schema}; BEGIN`);
  return { database, commit: grouped(() => database.exec('COMMIT; BEGIN')) };
};

export const listen = async (
  scene: Scene,
  listener?: RequestListener,
): Promise<{ server: Server; address: string }> => {
  const server = createServer(listener).listen({ host: '127.0.0.1', port: 0, backlog: 4_096 });
  scene.defer(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return { server, address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
};

const serveWebSocket = async (scene: Scene, serve: Serve): Promise<string> => {
  const { server, address } = await listen(scene);
  new WebSocketServer({ server }).on('connection', (socket) => {
    const answer = async ([id, argument]: [number, never]): Promise<void> =>
      socket.send(JSON.stringify([id, await serve(argument)]));
    socket.on('message', (bytes: Buffer) => void answer(JSON.parse(bytes.toString()) as [number, never]));
  });
  return `ws://${address}`;
};

const callOver = async (socket: WebSocket): Promise<Call> => {
  await once(socket, 'open');
  const waiting = new Map<number, (result: unknown) => void>();
  let lastId = 0;
  socket.on('message', (bytes: Buffer) => {
    const [id, result] = JSON.parse(bytes.toString()) as [number, unknown];
    waiting.get(id)!(result);
    waiting.delete(id);
  });
  return (_, argument) =>
    new Promise((resolve) => {
      waiting.set(++lastId, resolve);
      socket.send(JSON.stringify([lastId, argument]));
    });
};

const overWebSocket = async (scene: Scene, serve: Serve): Promise<Call> => {
  const socket = new WebSocket(await serveWebSocket(scene, serve));
  scene.defer(() => socket.terminate());
  return callOver(socket);
};

/** Each call has a connection of its own. */
export const overNewWebSockets = async (scene: Scene, serve: Serve): Promise<Call> => {
  const url = await serveWebSocket(scene, serve);
  return async (name, argument) => {
    const socket = new WebSocket(url);
    const call = await callOver(socket);
    return call(name, argument).finally(() => socket.terminate());
  };
};

const serveHttp = async (scene: Scene, serve: Serve): Promise<string> => {
  const { address } = await listen(scene, (request, response) => {
    let body = '';
    const answer = async (): Promise<unknown> =>
      response.end(JSON.stringify({ result: await serve(JSON.parse(body) as never) }));
    request.on('data', (bytes: Buffer) => (body += bytes.toString())).on('end', () => void answer());
  });
  return address;
};

const POST = `http.request(process.argv[1], { method: 'POST' }, (answer) => answer.pipe(process.stdout)).end(process.argv[2])`;

/** The counterpart of each of `interfaces`, around a plain function. */
export const bareInterfaces: Record<
  Interface | 'node',
  { readonly suffix: string; readonly open: (scene: Scene, serve: Serve) => Call | Promise<Call> }
> = {
  node: { suffix: '', open: (scene, serve) => bareInterfaces.handle.open(scene, serve) },
  handle: { suffix: '', open: (_, serve) => (__, argument) => Promise.resolve(serve(argument as never)) },
  client: { suffix: ', ws', open: overWebSocket },
  http: {
    suffix: ', node:http',
    open: async (scene, serve) => httpCallOf(scene, await serveHttp(scene, serve), 1),
  },
  command: {
    suffix: ', node -e',
    open: async (scene, serve) => {
      const url = `http://${await serveHttp(scene, serve)}`;
      return async (_, argument) => {
        const body = await scene.exec(process.execPath, ['-e', POST, url, JSON.stringify(argument)]);
        return (JSON.parse(body) as { result: unknown }).result;
      };
    },
  },
};

/** A baseline whose result needs no check. `open` sets it up, and returns the part that is timed. */
export const bare = (
  name: string,
  open: (scene: Scene) => (() => unknown) | Promise<() => unknown>,
  itemsOf = (size: number): number => size,
): Baseline[] => [
  {
    name,
    prepare: async (scene) => ({ run: await open(scene), check: () => {}, items: itemsOf(scene.size) }),
  },
];
