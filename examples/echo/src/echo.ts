/**
 * phxpaxos's echo example. Three nodes run in this process, each with its own folder and port. A text that is written
 * to one of them goes through the log, and all three execute it. The proposer finds the result in its `SMCtx`.
 */

import { join } from 'node:path';

import { Node, SMCtx, StateMachine, type ExecuteContext } from 'gaios/engine';

const ECHO_SM_ID = 1;

/** The object that the proposer passes to its own `execute`. No other node sees it. */
export interface EchoContext {
  readonly askedAtMs: number;
  executedAtMs?: number;
}

export class EchoMachine extends StateMachine<string> {
  readonly smId = ECHO_SM_ID;
  readonly #nodeId: number;
  readonly #say: (line: string) => void;

  constructor(nodeId: number, say: (line: string) => void) {
    super();
    this.#nodeId = nodeId;
    this.#say = say;
  }

  override execute(value: Uint8Array, context: ExecuteContext): string {
    const text = Buffer.from(value).toString('utf8');
    const mine = context.smCtx as SMCtx<EchoContext, string> | undefined;
    this.#say(
      `  node ${this.#nodeId} executes instance ${context.instanceId}: ${text}${mine ? ' (mine)' : ''}`,
    );
    if (mine !== undefined) mine.ctx.executedAtMs = performance.now();
    return text;
  }
}

/** Proposes a text at a node. Resolves with the context, which then holds the result. */
export const echo = async (node: Node, text: string): Promise<SMCtx<EchoContext, string>> => {
  const context = new SMCtx<EchoContext, string>(ECHO_SM_ID, { askedAtMs: performance.now() });
  await node.propose(0, Buffer.from(text, 'utf8'), context);
  return context;
};

export interface EchoOptions {
  /** Port of node 1. Nodes 2 and 3 use the next two ports. */
  readonly firstPort: number;
  /** Each node gets its own folder in this one. */
  readonly dataDir: string;
  /** Lets the cluster manage its own members. */
  readonly discovers?: boolean;
  readonly say: (line: string) => void;
}

const FIRST_NODES = [1, 2, 3];

/** Starts the node with this number. With `discovers`, the cluster gives out the ids, and further nodes can join. */
export const startNode = (
  number: number,
  { firstPort, dataDir, discovers, say }: EchoOptions,
): Promise<Node> => {
  const addressOf = (each: number): string => `127.0.0.1:${firstPort + each - 1}`;
  return Node.run({
    ...(discovers
      ? { discover: FIRST_NODES.map(addressOf), address: addressOf(number), placement: 'everywhere' }
      : { nodeId: number, nodes: FIRST_NODES.map((nodeId) => ({ nodeId, address: addressOf(nodeId) })) }),
    dataDir: join(dataDir, `node-${number}`),
    clusterName: 'echo',
    stateMachines: () => [new EchoMachine(number, say)],
  });
};

/** Starts three nodes with one group. Resolves when the group has a leader. */
export const startNodes = async (options: EchoOptions): Promise<Node[]> => {
  const started = await Promise.all(FIRST_NODES.map((number) => startNode(number, options)));
  await Promise.all(started.map((node) => node.waitFor({ groupIdx: 0, leader: true })));
  return started;
};
