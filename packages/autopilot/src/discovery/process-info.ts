/**
 * What discovered processes tell each other (packages/autopilot/README.md, "Discovery"). A question is the asker's info,
 * and an answer adds to the answerer's. Both are JSON, so that fields can be added.
 */

import { isNodeId } from '@gaios/config-sm/internal';
import { isAddress, isObject, type Affiliation } from '@gaios/engine/internal';
import { parseJson, type PeerAddress } from '@gaios/sm-base';

export interface MemberInfo extends Affiliation {
  readonly nodeId: number;
  readonly storageId: string;
  /** Some group has bound the disk, according to the disk itself. */
  readonly isBound: boolean;
}

/** What an empty node says about bootstrapping a cluster. */
export interface EmptyInfo {
  /** Why no cluster may be bootstrapped beside this node. */
  readonly veto?: string | undefined;
  /** The node has met a cluster, so a new one may begin only from its backups. */
  readonly hasMet?: boolean | undefined;
  /** The token of the node that should bootstrap the cluster, if this node sees no reason against it. */
  readonly backs?: string | undefined;
  /** False until a fresh lookup has confirmed that backing. */
  readonly isConfirmed?: boolean | undefined;
}

export interface ProcessInfo {
  /** Random for each process. It tells nodes apart that have no id, and lets a node recognize itself. */
  readonly token: string;
  readonly address: string;
  /** A node that has neither of these two is opening or restoring its data. */
  readonly empty?: EmptyInfo | undefined;
  readonly member?: MemberInfo | undefined;
  /** The identity of the cluster that an empty node asks to join. */
  readonly joins?: number | undefined;
  /** In a question: the address to which it was sent. */
  readonly dialled?: string | undefined;
}

export interface Answer extends ProcessInfo {
  /** The members of group 0, as of `version`. */
  readonly members?: readonly PeerAddress[] | undefined;
  readonly version?: number | undefined;
  /** The address of the leader of group 0. */
  readonly leader?: string | undefined;
  /** For a node that joins: its id, or what it has to wait for. */
  readonly nodeId?: number | undefined;
  readonly waitsFor?: string | undefined;
  /** For a node with data: the cluster has gone on without its disk, by itself or on an operator's order. */
  readonly standing?: 'forgotten' | 'removed' | undefined;
}

/** Why the disk of a forgotten node is set aside. */
export const FORGOTTEN = 'the cluster had replaced its node';

/** Undefined if the text is not valid. */
export const decodeInfo = (text: string): Answer | undefined => {
  try {
    const value = parseJson(text);
    return isAnswer(value) ? (value as Answer) : undefined;
  } catch {
    return undefined;
  }
};

type Check = (value: unknown) => boolean;

const isText: Check = (value) => typeof value === 'string';
const isFlag: Check = (value) => typeof value === 'boolean';
const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every((item) => check(item));
const objectOf =
  (required: Record<string, Check>, optional: Record<string, Check> = {}): Check =>
  (value) =>
    isObject(value) &&
    Object.entries(required).every(([name, check]) => check(value[name])) &&
    Object.entries(optional).every(([name, check]) => value[name] === undefined || check(value[name]));

const isAnswer = objectOf(
  { token: isText, address: isAddress },
  {
    empty: objectOf({}, { veto: isText, hasMet: isFlag, backs: isText, isConfirmed: isFlag }),
    member: objectOf({
      nodeId: isNodeId,
      storageId: isText,
      isBound: isFlag,
      clusterId: isCount,
      formerIds: listOf(isCount),
      hasLog: isFlag,
      boundAt: isCount,
      repairedIds: (value) => listOf(isCount)(value ?? []),
    }),
    joins: isCount,
    dialled: isText,
    members: listOf(objectOf({ nodeId: isNodeId, address: isAddress })),
    version: isCount,
    leader: isAddress,
    nodeId: isNodeId,
    waitsFor: isText,
    standing: isText,
  },
);
