/** The membership changes of the command line. `member` has a sub-command for each, and so has `member plan`. */

import { Argument, type Command } from 'commander';
import type { MembershipOperation, TargetMember } from 'gaios/engine';
import { address as parseAddress, member, nodeId as parseNode, repeated } from '../../parse.ts';

/** `leave`: the node that is asked removes itself. */
export type TypedOperation = MembershipOperation | { readonly kind: 'leave' };

export interface OperationRow {
  readonly name: string;
  readonly description: string;
  readonly args: readonly (() => Argument)[];
  /** Example arguments, for the help. */
  readonly example: string;
  readonly build: (...args: never[]) => TypedOperation;
}

const node = (): Argument => new Argument('<node>', 'id of the node').argParser(parseNode);
const at = (): Argument =>
  new Argument('<address>', 'host:port at which the other nodes reach the new node').argParser(parseAddress);
const members = (): Argument =>
  new Argument('<members...>', 'id=host:port, or id=host:port/learner').argParser(repeated(member));

export const operationRows: readonly OperationRow[] = [
  {
    name: 'add',
    description: 'add a voter; it joins as a learner, and votes once it has caught up',
    args: [node, at],
    example: '4 10.0.0.4:7000',
    build: (nodeId: number, address: string) => ({ kind: 'addMember', nodeId, address }),
  },
  {
    name: 'add-learner',
    description: 'add a learner, which follows the log and does not vote',
    args: [node, at],
    example: '4 10.0.0.4:7000',
    build: (nodeId: number, address: string) => ({ kind: 'addLearner', nodeId, address }),
  },
  {
    name: 'remove',
    description: 'remove a member; do not stop its process before the command has finished',
    args: [node],
    example: '3',
    build: (nodeId: number) => ({ kind: 'removeMember', nodeId }),
  },
  {
    name: 'replace',
    description: 'replace a node with a new node, which takes over its role',
    args: [() => new Argument('<old>', 'id of the node to replace').argParser(parseNode), node, at],
    example: '3 4 10.0.0.4:7000',
    build: (from: number, nodeId: number, address: string) => ({
      kind: 'changeMember',
      from,
      to: { nodeId, address },
    }),
  },
  {
    name: 'promote',
    description: 'make a learner a voter; it must have caught up',
    args: [node],
    example: '4',
    build: (nodeId: number) => ({ kind: 'promote', nodeId }),
  },
  {
    name: 'demote',
    description: 'make a voter a learner',
    args: [node],
    example: '3',
    build: (nodeId: number) => ({ kind: 'demote', nodeId }),
  },
  {
    name: 'move',
    description: 'change the address of a node, even while it is down; its disk stays the same',
    args: [node, at],
    example: '3 10.0.0.9:7000',
    build: (nodeId: number, address: string) => ({ kind: 'changeAddress', nodeId, address }),
  },
  {
    name: 'set',
    description: 'replace the whole membership with these members',
    args: [members],
    example: '1=10.0.0.1:7000 4=10.0.0.4:7000 5=10.0.0.5:7000/learner',
    build: (target: readonly TargetMember[]) => ({ kind: 'changeMembership', target }),
  },
  {
    name: 'leave',
    description: 'remove the node that --admin names',
    args: [],
    example: '--admin 10.0.0.3:7201',
    build: () => ({ kind: 'leave' }),
  },
  {
    name: 'take-back',
    description: 'cancel a joint change that cannot be completed, and return to the old members',
    args: [],
    example: '',
    build: () => ({ kind: 'takeBack' }),
  },
];

export const addOperation = (parent: Command, { name, description, args }: OperationRow): Command => {
  const command = parent.command(name).description(description);
  for (const arg of args) command.addArgument(arg());
  return command;
};
