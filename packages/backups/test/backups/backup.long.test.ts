/** `gaios backup` against real nodes with sockets and folders, in this process. */

import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { MapMachine, ReplicatedMap } from '../../../typed/recipes/src/index.ts';
import { Node, proveRequest, StrictMachine, unchecked, type QueryContext } from '../../../node/src/index.ts';
import { SqliteStateMachine, type MachineDatabase } from '../../../typed/sm-sqlite/src/index.ts';
import { ATTACHMENT_KINDS, attachmentOf } from '../../../../verify/src/harness/attachments.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { List } from '@gaios/test-harness/list';
import { SqliteJournal } from '@gaios/test-harness/modules/journals';
import { LiveNodes, SECRET } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

const LONG_MS = 120_000;
const CALL = { timeoutMs: 30_000 };
/** Group 5 runs on node 3 alone, and has more bytes than the buffers of a socket hold. */
const GROUPS = [0, 1, 5];
const BLOBS = 40;

class Blobs extends SqliteStateMachine<void> {
  readonly smId = 2;
  readonly migrations = ['CREATE TABLE blobs (content BLOB NOT NULL) STRICT'];

  protected override apply(database: MachineDatabase, value: Uint8Array): void {
    database.run('INSERT INTO blobs VALUES (?)', value);
  }

  override query(_query: unknown, { groupIdx }: QueryContext): string {
    return Buffer.from(this.digest(groupIdx)).toString('hex');
  }
}

let live: LiveNodes;
const databases: Blobs[] = [];
const directory = mkdtempSync(join(tmpdir(), 'gaios-backup-'));
const at = (...names: string[]) => join(directory, ...names);

const machinesIn = (name: string) => () => {
  databases.push(new Blobs({ directory: at(name) }));
  return [new List(), databases.at(-1)!];
};

const statesOf = (node: Node) =>
  Promise.all(
    GROUPS.flatMap((group) => [1, 2].map(async (smId) => (await node.read(group, smId, '', CALL)).result)),
  );

beforeAll(async () => {
  live = await LiveNodes.start({ options: (id) => ({ stateMachines: machinesIn(`machines-${id}`) }) });
  const node = live.node(3);
  await node.createGroup({ groupIdx: 5, members: [3], kind: '' }, CALL);
  await until('group 5', () =>
    node.status().groups.some(({ groupIdx, state }) => groupIdx === 5 && state === 'running'),
  );
  for (const group of GROUPS) {
    await node.propose(group, Buffer.from(`item of ${group}`), 1, CALL);
    for (let i = 0; i < (group === 5 ? BLOBS : 1); i++)
      await node.propose(group, randomBytes(500_000), 2, CALL);
  }
}, LONG_MS);

afterAll(async () => {
  await live.close();
  for (const each of databases) each.close();
  rmSync(directory, { recursive: true });
});

const fetchFrom = async (id: number, fields: unknown, secret?: string): Promise<IncomingMessage> => {
  const origin = `http://${live.adminOf(id)}`;
  const call = { method: 'POST', path: '/checkpoint/fetch', body: JSON.stringify(fields) };
  const { challenge } = (await (await fetch(`${origin}/challenge`)).json()) as { challenge: string };
  const headers = secret === undefined ? {} : { authorization: proveRequest(secret, challenge, call) };
  return new Promise((resolve, reject) =>
    request(origin + call.path, { method: 'POST', headers }, resolve)
      .on('error', reject)
      .end(call.body),
  );
};

test(
  'a backup takes each group from a node that runs it, and a new cluster starts from it',
  async () => {
    const made = await live.run(['backup', '--to', at('whole'), '--json']);
    expect(made).toMatchObject({ code: 0, err: '' });
    expect(JSON.parse(made.out).checkpoints).toMatchObject([
      { groupIdx: 0, from: live.adminOf(1) },
      { groupIdx: 1, from: live.adminOf(1) },
      { groupIdx: 5, from: live.adminOf(3) },
    ]);
    expect(await gaios(['checkpoint', 'verify', at('whole')])).toMatchObject({ code: 0 });

    const nodes = await localAddresses([7]);
    const member = `7=${nodes[0].address}`;
    expect(
      await gaios([
        'checkpoint',
        'import',
        '--as',
        'production',
        at('whole'),
        '--node',
        member,
        '--out',
        at('new'),
      ]),
    ).toMatchObject({ code: 0 });
    const restored = await Node.run({
      nodeId: 7,
      nodes,
      dataDir: at('new', 'node-7'),
      groupCount: 2,
      synchronous: 'off',
      stateMachines: machinesIn('machines-7'),
    });
    try {
      const states = await statesOf(restored);
      expect(states[4]).toEqual(['item of 5']);
      expect(states).toEqual(await statesOf(live.node(3)));
    } finally {
      await restored.close();
    }
  },
  LONG_MS,
);

test(
  'a backup without a node of some group fails, and leaves nothing',
  async () => {
    const ran = await live.run(['backup', '--admin', live.adminOf(1), '--to', at('partial')]);
    expect(ran.code).toBe(1);
    expect(ran.err).toMatch(/CHECKPOINT_INCOMPLETE: .*none of the nodes that answered runs group 5/);
    expect(readdirSync(directory).filter((name) => name.startsWith('partial'))).toEqual([]);
  },
  LONG_MS,
);

test(
  'a checkpoint is sent only for the proof that changes need, and only by its id',
  async () => {
    const { id } = await live.node(1).checkpoint(0, CALL);
    const statusOf = async (fields: unknown, secret?: string) =>
      (await fetchFrom(1, fields, secret)).resume().statusCode;
    expect(await statusOf({ group: 0, id })).toBe(401);
    expect(await statusOf({ group: 0, id }, `not ${SECRET}`)).toBe(401);
    expect((await fetch(`http://${live.adminOf(1)}/checkpoint/fetch`)).status).toBe(405);
    expect(await statusOf({ group: 0, id: 'manifest' }, SECRET)).toBe(400);
    expect(await statusOf({ group: 0, id }, SECRET)).toBe(200);
    expect(
      await live.run(['backup', '--to', at('unproved')], { env: { GAIOS_SECRET_FILE: '' } }),
    ).toMatchObject({ code: 2 });
  },
  LONG_MS,
);

test.each(['finishes', 'disconnects'])(
  'a checkpoint is kept until its reader %s',
  async (end) => {
    const node = live.node(3);
    const { id, bytes } = await node.checkpoint(5, CALL);
    const isKept = () => node.listCheckpoints(5).some((each) => each.id === id);
    const response = await fetchFrom(3, { group: 5, id }, SECRET);
    for (let i = 0; i < 2; i++) await node.checkpoint(5, CALL);
    expect(isKept()).toBe(true);
    const length = end === 'finishes' ? (await buffer(response)).length : void response.destroy();
    expect(length).toBe(
      end === 'finishes' ? bytes + Number(response.headers['gaios-manifest-bytes']) : undefined,
    );
    await until('its removal', () => !isKept());
  },
  LONG_MS,
);

test(
  'a damaged checkpoint is replaced by that of another node',
  async () => {
    const node = live.node(1);
    const damage = ({ groupIdx, id }: { groupIdx: number; id: string }) => {
      if (groupIdx !== 1) return;
      const path = join(live.directory, 'node-1', 'checkpoints', '1', id, 'sm-2', 'state.db');
      writeFileSync(path, readFileSync(path).fill(0, 8192, 9000));
    };
    node.on('checkpointMade', damage);
    const ran = await live
      .run(['backup', '--to', at('healed')])
      .finally(() => node.off('checkpointMade', damage));
    expect(ran.err).toMatch(/group 1: .*state\.db of machine 2 does not match its hash; trying again/);
    expect(ran.out).toMatch(new RegExp(`^ +1 .* ${live.adminOf(2)}$`, 'm'));
    expect(await gaios(['checkpoint', 'verify', at('healed')])).toMatchObject({ code: 0 });
  },
  LONG_MS,
);

test(
  'a backup that is under way cannot be imported, and an interrupted one leaves nothing',
  async () => {
    const stop = new AbortController();
    const watch = setInterval(() => {
      if (stop.signal.aborted || !existsSync(at('stopped.part', '5'))) return;
      cpSync(at('stopped.part'), at('as-if-killed'), { recursive: true });
      stop.abort();
    }, 1);
    const ran = await live.run(['backup', '--to', at('stopped')], { signal: stop.signal });
    clearInterval(watch);
    expect(ran.code).toBe(130);
    expect(readdirSync(directory).filter((name) => name.startsWith('stopped'))).toEqual([]);
    const imported = await gaios([
      'checkpoint',
      'import',
      '--as',
      'production',
      at('as-if-killed'),
      '--node',
      '1=127.0.0.1:1',
      '--out',
      at('never'),
    ]);
    // The copy may have been taken before any group was complete.
    expect(imported.err).toMatch(/no checkpoint of group 0|no complete checkpoint/);
  },
  LONG_MS,
);

class Outbox extends StrictMachine {
  static smId = 1;
  state = {};
  post = this.command(unchecked(), (letter) => void this.letter.add(letter));
  letter = this.effect();
}

test(
  'long texts and bytes are restored as they were sent: in a map, in rows and in effects',
  async () => {
    const sent = Array.from({ length: ATTACHMENT_KINDS }, (_, number) => attachmentOf(number));
    const optionsOf = (name: string) => ({
      timeoutMs: CALL.timeoutMs,
      stateMachines: () => [new Outbox(), new SqliteJournal({ directory: at(name) }), new MapMachine()],
    });
    const first = await LiveNodes.start({ ids: [1], groupCount: 1, options: () => optionsOf('first') });
    try {
      const [node, map] = [first.node(1), new ReplicatedMap(first.node(1))];
      await Promise.all(
        sent.flatMap((each) => [
          map.set(`${each.number}`, each),
          node.machine(SqliteJournal).add(each.text),
          node.machine(Outbox).post(each),
        ]),
      );
      expect(await first.run(['backup', '--to', at('texts')])).toMatchObject({ code: 0 });
    } finally {
      await first.close();
    }

    const nodes = await localAddresses([1]);
    const args = [
      'checkpoint',
      'import',
      '--as',
      'production',
      at('texts'),
      '--node',
      `1=${nodes[0].address}`,
      '--out',
      at('second'),
    ];
    expect(await gaios(args)).toMatchObject({ code: 0 });
    const node = await Node.run({
      nodeId: 1,
      nodes,
      dataDir: at('second', 'node-1'),
      ...optionsOf('second-rows'),
    });
    try {
      const performed = new Map();
      node.perform(Outbox, 'letter', (letter) => void performed.set(letter.number, letter));
      const map = new ReplicatedMap(node);
      expect(await Promise.all(sent.map(async ({ number }) => (await map.get(`${number}`))?.value))).toEqual(
        sent,
      );
      expect(await node.machine(SqliteJournal).texts()).toEqual(sent.map(({ text }) => text));
      await until('the effects', () => performed.size === sent.length, CALL.timeoutMs);
      expect(sent.map(({ number }) => performed.get(number))).toEqual(sent);
    } finally {
      await node.close();
    }
  },
  LONG_MS,
);
