/** Each of three processes prints which node is master of which group. Two commands change the master. */

import { Node } from 'gaios/engine';

export const GROUPS = 3;
const NODE_IDS = [1, 2, 3];

export interface ElectionOptions {
  readonly nodeId: number;
  /** Port of node 1. Nodes 2 and 3 use the next two ports. */
  readonly firstPort: number;
  readonly dataDir: string;
  /** Lets the cluster manage its own members. It then gives out the ids, and `nodeId` only chooses the port. */
  readonly discovers?: boolean;
  readonly say: (line: string) => void;
}

/** Groups have masters by default, even without a state machine. */
export const startNode = ({ nodeId, firstPort, dataDir, discovers, say }: ElectionOptions): Promise<Node> => {
  const addressOf = (id: number): string => `127.0.0.1:${firstPort + id - 1}`;
  return Node.run({
    ...(discovers
      ? { discover: NODE_IDS.map(addressOf), address: addressOf(nodeId), placement: 'everywhere' }
      : { nodeId, nodes: NODE_IDS.map((id) => ({ nodeId: id, address: addressOf(id) })) }),
    dataDir,
    clusterName: 'election',
    groupCount: GROUPS,
    // Give a returning node its share of the groups back, after 500 ms instead of the default 5 s.
    tuning: { balanceAfterMs: 500 },
    onMasterChange: (groupIdx, master, version) => {
      say(`* group ${groupIdx}: node ${master} is master, version ${version}`);
    },
  });
};

const masterOf = (node: Node, groupIdx: number): string => {
  const master = node.getMaster(groupIdx);
  if (master === 0) return 'nobody';
  // `getMaster` is only a hint. Act only on `isMaster`.
  return node.isMaster(groupIdx) ? `node ${master}, that is me` : `node ${master}`;
};

/** Executes one line of input. */
export const obey = async (node: Node, line: string, say: (line: string) => void): Promise<void> => {
  const [command, group, to] = line.trim().split(/\s+/);
  try {
    if (command === 'who') {
      const groups = Array.from({ length: GROUPS }, (_, groupIdx) => groupIdx);
      say(groups.map((groupIdx) => `group ${groupIdx}: ${masterOf(node, groupIdx)}`).join('; '));
    } else if (command === 'drop') {
      node.dropMaster(Number(group));
      say('dropped');
    } else if (command === 'give') {
      await node.transferMaster(Number(group), Number(to));
      say('given');
    } else if (command !== '') say('commands: who, drop <group>, give <group> <node>');
  } catch (error) {
    say(String(error));
  }
};
