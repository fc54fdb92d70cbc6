/** Many groups on one node. What a start keeps in memory is the heap of a group. */

import { deepEqual, equal, ok } from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import type { Node } from 'gaios';
import { bare, listen, syncedLog } from '../bare.ts';
import { throughEach } from '../interfaces.ts';
import { TALLY, Tally } from '../machines/tally.ts';
import { Tenant } from '../machines/tenant.ts';
import { runNode, startNode, type Options, type Served } from '../nodes.ts';
import type { Row } from '../row.ts';
import { inFlight, listOf, type Scene } from '../scene.ts';

interface Kind {
  readonly options: Options;
  /** Writes to a group, and resolves with the number of its writes. */
  readonly write: (node: Node, groupIdx: number, text: string) => Promise<unknown>;
}

const note: Kind['write'] = (node, groupIdx, text) => node.machine(Tenant, { groupIdx }).note({ text });

const kinds = {
  engine: {
    options: { stateMachines: () => [new Tally()] },
    write: async (node, groupIdx, text) => (await node.propose(groupIdx, Buffer.from(text), TALLY)).result,
  },
  class: { options: { stateMachines: () => [new Tenant()] }, write: note },
  release: { options: { machines: new URL('../machines/tenant.js', import.meta.url) }, write: note },
} satisfies Record<string, Kind>;

const writeToAll = (scene: Scene, node: Node, { write }: Kind): Promise<unknown[]> =>
  Promise.all(listOf(scene.size, (groupIdx) => write(node, groupIdx, scene.text(20))));

const startGroups = (scene: Scene, { options }: Kind): Promise<Served> =>
  startNode(scene, () => ({ ...options, groupCount: scene.size }));

const aFileEach = bare('a synced file', (scene) => () => {
  mkdirSync(scene.path('groups'));
  return inFlight(scene.size, 50, (at) => syncedLog(scene, `groups/${at}`)(scene.text(20)));
});

/** Until each group has taken a write. */
const start = (name: keyof typeof kinds, isRestart: boolean, size: number): Row => ({
  id: `${isRestart ? 'restart' : 'start'}/${name}/node`,
  item: 'group',
  size,
  prepare: async (scene) => {
    const kind = kinds[name];
    const before = isRestart ? await startGroups(scene, kind) : undefined;
    if (before !== undefined) await writeToAll(scene, before.node, kind);
    await before?.node.close();
    let counts: unknown[] = [];
    return {
      run: async () => {
        const node =
          before === undefined ? (await startGroups(scene, kind)).node : await runNode(scene, before.options);
        counts = await writeToAll(scene, node, kind);
      },
      check: () => deepEqual(new Set(counts), new Set([isRestart ? 2 : 1])),
    };
  },
  baselines: aFileEach,
});

const creation: Row = {
  id: 'groups/create/node',
  item: 'group',
  size: 10,
  prepare: async (scene) => {
    const { node } = await startNode(scene, () => kinds.engine.options);
    return {
      run: () => inFlight(scene.size, 4, (at) => node.createGroup({ groupIdx: at + 1, kind: '' })),
      check: () => equal(node.showGroups().length, scene.size + 1),
    };
  },
  baselines: aFileEach,
};

const fetchText = async (url: string): Promise<string> => (await fetch(url)).text();

const reports = {
  // Each report has its own turn of the event loop, as it has through the other interfaces.
  node: (_, { node }) => setImmediate(JSON.stringify(node.status())),
  http: (_, { adminAddress }) => fetchText(`http://${adminAddress}/status`),
  metrics: (_, { adminAddress }) => fetchText(`http://${adminAddress}/metrics`),
  command: (scene, { variables }) => scene.gaios(['status', '--json'], variables),
} satisfies Record<string, (scene: Scene, served: Served) => Promise<string>>;

const status = throughEach({ node: 30, http: 30, metrics: 30, command: 30 }, (via) => {
  const times = via === 'command' ? 1 : 5;
  const itemsOf = (size: number): number => times * size;
  return {
    id: 'status',
    item: 'group',
    isBackground: true,
    prepare: async (scene) => {
      const served = await startGroups(scene, kinds.class);
      await writeToAll(scene, served.node, kinds.class);
      let text = '';
      return {
        items: itemsOf(scene.size),
        run: () => inFlight(times, 1, async () => (text = await reports[via](scene, served))),
        check: () => ok(text.includes(via === 'metrics' ? 'gaios_groups' : `"groupIdx"`), text),
      };
    },
    baselines: bare(
      via === 'command' ? 'node -e' : 'JSON, node:http',
      async (scene) => {
        const groups = listOf(scene.size, () =>
          Object.fromEntries(listOf(40, (at) => [`field${at}`, scene.below(1e6)])),
        );
        const url = `http://${(await listen(scene, (_, response) => response.end(JSON.stringify(groups)))).address}`;
        const script = `http.get('${url}', (answer) => answer.pipe(process.stdout))`;
        return () =>
          inFlight(times, 1, () =>
            via === 'command' ? scene.exec(process.execPath, ['-e', script]) : fetchText(url),
          );
      },
      itemsOf,
    ),
  };
});

export const rows: Row[] = [
  start('engine', false, 50),
  start('class', false, 30),
  start('release', false, 20),
  start('release', true, 20),
  creation,
  ...status,
];
