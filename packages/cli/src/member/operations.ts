/** The membership changes of the command line. `member` has a sub-command for each, and so has `member plan`. */

import { Argument, type Command } from 'commander';
import type { MembershipOperation, TargetMember } from 'gaios';
import { address, member, nodeId } from '../parse.ts';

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

const node = (): Argument => new Argument('<node>', 'id of the node').argParser(nodeId);
const at = (): Argument =>
  new Argument('<address>', 'host:port at which the other nodes reach the new node').argParser(address);

export const operationRows: readonly OperationRow[] = [
  {
    name: 'add',
    description: 'add a voter; it joins as a learner, and votes once it has caught up',
    args: [node, at],
    example: '4 10.0.0.4:7000',
    build: (id: number, where: string) => ({ kind: 'addMember', nodeId: id, address: where }),
  },
  {
    name: 'add-learner',
    description: 'add a learner, which follows the log and does not vote',
    args: [node, at],
    example: '4 10.0.0.4:7000',
    build: (id: number, where: string) => ({ kind: 'addLearner', nodeId: id, address: where }),
  },
  {
    name: 'remove',
    description: 'remove a member; do not stop its process before the command has finished',
    args: [node],
    example: '3',
    build: (id: number) => ({ kind: 'removeMember', nodeId: id }),
  },
  {
    name: 'replace',
    description: 'replace a node with a new node, which takes over its role',
    args: [() => new Argument('<old>', 'id of the node to replace').argParser(nodeId), node, at],
    example: '3 4 10.0.0.4:7000',
    build: (from: number, id: number, where: string) => ({
      kind: 'changeMember',
      from,
      to: { nodeId: id, address: where },
    }),
  },
  {
    name: 'promote',
    description: 'make a learner a voter; it must have caught up',
    args: [node],
    example: '4',
    build: (id: number) => ({ kind: 'promote', nodeId: id }),
  },
  {
    name: 'demote',
    description: 'make a voter a learner',
    args: [node],
    example: '3',
    build: (id: number) => ({ kind: 'demote', nodeId: id }),
  },
  {
    name: 'move',
    description: 'change the address of a node, even while it is down; its disk stays the same',
    args: [node, at],
    example: '3 10.0.0.9:7000',
    build: (id: number, where: string) => ({
      kind: 'changeAddress',
      nodeId: id,
      address: where,
    }),
  },
  {
    name: 'set',
    description: 'replace the whole membership with these members',
    args: [
      () =>
        new Argument('<members...>', 'id=host:port, or id=host:port/learner').argParser(
          (text: string, before: readonly TargetMember[] | undefined) => [...(before ?? []), member(text)],
        ),
    ],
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
