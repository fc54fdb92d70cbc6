/** The machines, callers and destinations of the test that loses a whole site. */

import { once } from 'node:events';
import { mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { IMPORTS, writeProject } from '@gaios/test-harness/shop';
import { BUCKET, KEYS, startS3 } from '@gaios/test-harness/s3-server';

/** Each machine notes the id of a command with its agreed time, and returns that time. */
export type Note = [id: number, nowMs: number];

/** The second release renames where the notes are kept. */
const release = (isSecond: boolean): string => {
  const name = isSecond ? 'notes' : 'old';
  return `${IMPORTS}
const depthOf = (levels) => (levels === 0 ? 0 : 1 + depthOf(levels - 1));
export class Memory extends StrictMachine {
  static smId = 1;
  ${isSecond ? 'static migrations = { rename: ({ old }) => ({ notes: old }) };' : ''}
  state = { ${name}: [] };
  note = this.command(unchecked(), (id, { nowMs }) => (this.state.${name}.push([id, nowMs]), nowMs));
  nest = this.command(unchecked(), (levels) => (this.state.${name}.push([-1, -1]), depthOf(levels)));
  all = this.view(() => this.state.${name});
}
export class Rows extends StrictSqliteMachine {
  static smId = 2;
  static smName = 'rows';
  migrations = ['CREATE TABLE old (id INTEGER, ms INTEGER)', ${isSecond ? "'ALTER TABLE old RENAME TO notes'" : ''}];
  note = this.command(unchecked(), (id, { nowMs }) => (this.database.run('INSERT INTO ${name} VALUES (?, ?)', id, nowMs), nowMs));
  all = this.view(() => this.database.all('SELECT * FROM ${name} ORDER BY rowid').map(({ id, ms }) => [id, ms]));
}`;
};

const BYTES = `import { SnapshotStateMachine } from 'gaios';
export class Bytes extends SnapshotStateMachine {
  smId = 3;
  state = { notes: [] };
  execute(value, { nowMs }) {
    this.state.notes.push([Number(Buffer.from(value).toString()), nowMs]);
    return nowMs;
  }
  query() { return this.state.notes; }
  beginSnapshot() {
    const bytes = Buffer.from(JSON.stringify(this.state));
    return { bytes: (async function* () { yield bytes; })(), abort() {} };
  }
  async loadSnapshot(_groupIdx, bytes) {
    const pieces = [];
    for await (const piece of bytes) pieces.push(Buffer.from(piece));
    this.state = JSON.parse(Buffer.concat(pieces).toString());
  }
}`;

/** Only a node can call a machine on bytes, so each has a port for that: /GROUP/ID proposes, /GROUP reads, and /create/GROUP creates a group. */
const SERVER = `import { createServer } from 'node:http';
export { Bytes } from './bytes.mjs';
export const machines = new URL('./machines.mjs', import.meta.url);
export const start = (node) => void createServer(async ({ url }, response) => {
  if (url.startsWith('/create/'))
    return node.createGroup({ groupIdx: Number(url.slice(8)), members: [1, 2, 3], kind: '' }, { timeoutMs: 120000 }).then(() => response.end('true'));
  const [group, id] = url.slice(1).split('/').map(Number);
  const requestId = { clientId: 'caller', number: id };
  const call = async () => id ? node.propose(group, Buffer.from(String(id)), 3, { requestId }) : node.read(group, 3, '');
  await call().then(({ result }) => response.end(JSON.stringify(result)), () => response.destroy());
}).listen(Number(process.env.BYTES_PORT), '127.0.0.1').unref();`;

export const writeSite = (folder: string, isSecond: boolean) => {
  const server = writeProject(folder, release(isSecond));
  writeFileSync(server, SERVER);
  writeFileSync(join(folder, 'bytes.mjs'), BYTES);
  return { server, bytes: join(folder, 'bytes.mjs') };
};

/** Asks the nodes in turn until one answers, or `isOver` holds. */
export const askBytes = async (ports: readonly number[], path: string, isOver = () => false) => {
  for (let at = 0; !isOver(); at++, await sleep(50)) {
    const answer = await fetch(`http://127.0.0.1:${ports[at % ports.length]}/${path}`)
      .then((response) => response.json())
      .catch(() => undefined);
    if (answer !== undefined) return answer;
  }
  throw new Error('the cluster is gone');
};

export interface Destination {
  readonly to: string;
  /** For the nodes and for the commands. */
  readonly env: Record<string, string>;
  readonly setAway: (isAway: boolean) => void;
  close(): Promise<void>;
}

/** A link, which leads to a file while the destination is away. */
export const inFolder = (folder: string): Promise<Destination> => {
  const to = join(folder, 'backups');
  mkdirSync(join(folder, 'disk'));
  writeFileSync(join(folder, 'away'), '');
  const setAway = (isAway: boolean): void => {
    symlinkSync(isAway ? 'away' : 'disk', `${to}.new`);
    renameSync(`${to}.new`, to);
  };
  setAway(false);
  return Promise.resolve({ to, env: {}, setAway, close: () => Promise.resolve() });
};

/** A proxy, which drops all connections while the destination is away. */
export const inS3 = async (): Promise<Destination> => {
  const s3 = await startS3();
  const sockets = new Set<Socket>();
  let isAway = false;
  const proxy = createServer((socket) => {
    if (isAway) {
      socket.destroy();
      return;
    }
    const server = connect(Number(new URL(s3.endpoint).port), '127.0.0.1');
    for (const [one, other] of [
      [socket, server],
      [server, socket],
    ]) {
      sockets.add(one);
      one.on('error', () => other.destroy()).on('close', () => (sockets.delete(one), other.end()));
      one.pipe(other);
    }
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const setAway = (away: boolean): void => {
    isAway = away;
    if (away) for (const socket of sockets) socket.destroy();
  };
  return {
    to: `s3://${BUCKET}/site`,
    env: {
      AWS_ENDPOINT_URL: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
      AWS_ACCESS_KEY_ID: KEYS.accessKeyId,
      AWS_SECRET_ACCESS_KEY: KEYS.secretAccessKey,
      AWS_REGION: 'us-east-1',
    },
    setAway,
    close: () => (setAway(true), proxy.close(), s3.stop()),
  };
};
