/** One node of the store. It reads commands from its standard input, and prints one line of JSON for each. */

import { createInterface } from 'node:readline';
import { Node, type NodeAddress, type SmId } from 'gaios/engine';
import { encode, groupOf, GROUPS, type Write } from './operations.ts';
import type { Shard } from './store.ts';

const SHARD: SmId<Shard> = 1;
const USAGE = 'commands: put KEY VALUE [VERSION], delete KEY [VERSION], get KEY, checkpoint, add NODE';

const [id = '', dataDir = `store-data/${id}`, basePort = '7000'] = process.argv.slice(2);
const nodeId = Number(id);
const addressOf = (each: number): string => `127.0.0.1:${Number(basePort) + each}`;
const groups = Array.from({ length: GROUPS }, (_, groupIdx) => groupIdx);
const report = (groupIdx: number, text: string): void => console.error(`group ${groupIdx}: ${text}`);

const nodes: NodeAddress[] = [1, 2, 3].map((each) => ({ nodeId: each, address: addressOf(each) }));
if (nodeId > 3) nodes.push({ nodeId, address: addressOf(nodeId), role: 'learner' });

const node = await Node.run({
  nodeId,
  nodes,
  dataDir,
  groupCount: GROUPS,
  threads: { module: new URL('./store.js', import.meta.url) },
  onMasterChange: (groupIdx, master) => report(groupIdx, `master ${master}`),
  onMembershipChange: (groupIdx, members) => report(groupIdx, `${members.length} members`),
  logger: { log: (level, message, facts) => level === 'error' && console.error(message, facts) },
  // Old log is deleted at once, so that even in this small example a new node needs a checkpoint.
  tuning: { holdLogCount: 0, holdLogBytes: 0, cleanSettleMs: 0 },
});
node.on('checkpointInstalled', ({ groupIdx, from }) =>
  report(groupIdx, `loaded a checkpoint of node ${from}`),
);

const write = async (key: string, value: Write['value'], version: string | undefined): Promise<unknown> => {
  if (version !== undefined && !/^\d{1,15}$/.test(version)) throw new Error('a version is a whole number');
  const operation = { key, value, ifVersion: version === undefined ? undefined : Number(version) };
  return (await node.propose(groupOf(key), encode(operation), SHARD)).result;
};

const run = async ([command, key, ...rest]: readonly string[]): Promise<unknown> => {
  if (command === 'checkpoint')
    return { made: (await Promise.all(groups.map((each) => node.checkpoint(each)))).length };
  if (key === undefined) throw new Error(USAGE);
  if (command === 'get') return (await node.read(groupOf(key), SHARD, key)).result;
  if (command === 'put' && rest[0] !== undefined) return write(key, rest[0], rest[1]);
  if (command === 'delete') return write(key, undefined, rest[0]);
  if (command !== 'add') throw new Error(USAGE);
  const added = Number(key);
  for (const groupIdx of groups) {
    const isVoter = node
      .showMembership(groupIdx)
      .members.some((each) => each.nodeId === added && each.role === 'voter');
    if (!isVoter) await node.addMember(groupIdx, added, addressOf(added), { timeoutMs: 60_000 });
  }
  return { added };
};

for await (const line of createInterface({ input: process.stdin })) {
  const answer = await run(line.trim().split(/\s+/)).catch((error: Error) => ({ error: error.message }));
  console.log(JSON.stringify(answer));
}
await node.close();
