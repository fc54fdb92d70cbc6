/**
 * Commands for the directory of groups, and their encoding. The proposer checks a command and gets an error for each
 * mistake. Invalid bytes in the log have no effect, on any replica.
 */

import { GaiosError } from '@gaios/sm-base';
import type { Speaker } from '@gaios/core';
import { isCount } from '@gaios/sm-base/internal';
import { fromBytes, isRecord, toBytes } from '../json-bytes.ts';
import { toTarget, type Target } from '../members.ts';
import { isNodeId, isTarget, NODE_ID_MAX, requireTarget } from '../validate.ts';

/** Limit for the name of a kind. The kind determines which state machines a group has. */
export const GROUP_KIND_LENGTH_MAX = 64;
/** The most kinds that a node may announce. Every node keeps the directory, so it must stay small. */
export const GROUP_KINDS_MAX = 256;
export const GROUP_IDX_MAX = 65_535;

/** Identifies the incarnation of a group that a command is to destroy. */
interface Ending {
  readonly groupIdx: number;
  /** The history id of the group, or 0 to match any history id. */
  readonly gid: number;
  /**
   * The incarnation number (`GroupEntry.life`). It tells incarnations apart while the directory does not know the
   * history id of an initial group. If it is absent, any incarnation matches.
   */
  readonly life?: number;
}

export interface DirectoryCommandMap {
  /**
   * Initializes the directory with the groups 0 … groupCount-1, which were bootstrapped with the cluster. Only the
   * first such command has an effect.
   */
  found: { readonly groupCount: number; readonly members: Target };
  /**
   * Creates a group. The proposer picks a random `gid`. The group is bootstrapped with this history id, which tells it
   * apart from other incarnations of the same index.
   */
  create: {
    readonly groupIdx: number;
    readonly gid: number;
    readonly members: Target;
    readonly kind: string;
    /** See `Configuration.founders` in the core. */
    readonly founders?: readonly Speaker[];
  };
  /**
   * Begins to destroy a group: it accepts no more proposals, and its members finish its remaining work (they drain it).
   */
  destroy: Ending;
  /** Marks a group as one that can never be destroyed, because slots are about to move from or to it. */
  keep: { readonly groupIdx: number };
  /**
   * Records which slots of the group another group claims as well (`GroupEntry.compared`). A further command with the
   * same history id can only remove slots from that list, so a late command does no harm.
   */
  compared: {
    readonly groupIdx: number;
    readonly gid: number;
    readonly disputed: readonly (readonly [smId: number, slot: number])[];
  };
  /**
   * Reports that a member has finished all its work for a group that is being destroyed. When all members have
   * reported, the group's data may be deleted.
   */
  drained: Ending & { readonly nodeId: number };
  /**
   * Completes the destruction of a group, even if some members have not reported `drained`. Its data may then be
   * deleted.
   */
  drop: Ending;
  /** Records the members that a group has at this version. The group's own log has decided them. */
  update: {
    readonly groupIdx: number;
    readonly gid: number;
    readonly version: number;
    readonly members: Target;
    /**
     * The history ids that the group had before offline repairs (`Configuration.formerEras` in the core). Absent: none.
     */
    readonly formerGids?: readonly number[];
  };
  /** Records the kinds of groups for which a node has state machines. Without `kinds`, the node accepts every kind. */
  announce: { readonly nodeId: number; readonly kinds?: readonly string[] };
  /** Pauses or resumes the autopilot, which changes the members of a cluster with `discover`. */
  pause: { readonly isPaused: boolean };
  /**
   * Adds a disk to `AutopilotState.forgotten`, because the autopilot is about to remove its node from group 0. With
   * `isForgotten: false`, it takes the disk off that list again.
   */
  forget: { readonly storageId: string; readonly isForgotten: boolean };
}

export type DirectoryCommandKind = keyof DirectoryCommandMap;
export type DirectoryCommand = {
  [K in DirectoryCommandKind]: { readonly op: K } & DirectoryCommandMap[K];
}[DirectoryCommandKind];

/**
 * Validates and encodes a command.
 *
 * @throws GaiosError INVALID_ARGUMENT if the command is invalid, or the errors of `requireTarget` if its members are
 */
export const encodeCommand = (command: DirectoryCommand): Uint8Array => {
  const problem = problemOf(command);
  if (problem !== undefined) throw new GaiosError('INVALID_ARGUMENT', problem, { facts: { ...command } });
  return toBytes('members' in command ? { ...command, members: requireTarget(command.members) } : command);
};

/** Returns undefined if the bytes are not a valid command. */
export const decodeCommand = (bytes: Uint8Array): DirectoryCommand | undefined => {
  const command = fromBytes(bytes);
  if (command === undefined || problemOf(command) !== undefined) return undefined;
  const { op, members } = command as unknown as { op: DirectoryCommandKind; members: unknown };
  if (!WITH_MEMBERS.has(op)) return command as unknown as DirectoryCommand;
  return isTarget(members)
    ? ({ ...command, members: toTarget(members) } as unknown as DirectoryCommand)
    : undefined;
};

const WITH_MEMBERS: ReadonlySet<DirectoryCommandKind> = new Set(['found', 'create', 'update']);

type Problem = string | undefined;
type Checks = {
  readonly [K in DirectoryCommandKind]: (command: Readonly<Record<string, unknown>>) => Problem;
};

const checks: Checks = {
  found: ({ groupCount }) =>
    isCount(groupCount) && groupCount >= 1 && groupCount <= GROUP_IDX_MAX + 1
      ? undefined
      : `groupCount is an integer from 1 to ${GROUP_IDX_MAX + 1}`,
  create: (command) =>
    indexProblem(command) ?? historyIdProblem(command, 1) ?? kindProblem(command) ?? foundersProblem(command),
  destroy: (command) => endingProblem(command),
  drop: (command) => endingProblem(command),
  keep: (command) => indexProblem(command),
  compared: (command) =>
    indexProblem(command) ??
    (isComparison(command) ? undefined : 'a comparison has a gid and a list of slots'),
  drained: (command) => endingProblem(command) ?? nodeProblem(command),
  announce: (command) => nodeProblem(command) ?? kindsProblem(command),
  pause: ({ isPaused }) => (typeof isPaused === 'boolean' ? undefined : 'isPaused is true or false'),
  forget: ({ storageId, isForgotten }) =>
    typeof storageId === 'string' && typeof isForgotten === 'boolean'
      ? undefined
      : 'a disk is forgotten or not',
  update: (command) =>
    indexProblem(command) ??
    historyIdProblem(command, 0) ??
    (isCount(command['version']) ? undefined : 'a version is an integer') ??
    (areGids(command['formerGids']) ? undefined : 'former gids are integers'),
};

/** Describes what is wrong with a command, or returns undefined if it is valid. It does not check the members. */
export const problemOf = (command: unknown): Problem => {
  const op = isRecord(command) ? command['op'] : undefined;
  if (!isRecord(command) || typeof op !== 'string' || !Object.hasOwn(checks, op)) return 'no such command';
  return checks[op as DirectoryCommandKind](command);
};

/**
 * Checks the group index of a command. Most commands must not name group 0, which holds the directory and can be
 * neither created nor destroyed.
 */
const indexProblem = ({ op, groupIdx }: Readonly<Record<string, unknown>>): Problem => {
  const min = op === 'update' || op === 'compared' ? 0 : 1;
  if (isCount(groupIdx) && groupIdx >= min && groupIdx <= GROUP_IDX_MAX) return undefined;
  return `groupIdx is an integer from ${min} to ${GROUP_IDX_MAX}`;
};

const historyIdProblem = ({ gid }: Readonly<Record<string, unknown>>, min: number): Problem =>
  isCount(gid) && gid >= min ? undefined : `a gid is an integer from ${min} to 2^53-1`;

const endingProblem = (command: Readonly<Record<string, unknown>>): Problem =>
  indexProblem(command) ??
  historyIdProblem(command, 0) ??
  (command['life'] === undefined || isCount(command['life']) ? undefined : 'an incarnation is an integer');

const kindProblem = ({ kind }: Readonly<Record<string, unknown>>): Problem =>
  typeof kind === 'string' && kind.length <= GROUP_KIND_LENGTH_MAX
    ? undefined
    : `a group needs a kind: a string of at most ${GROUP_KIND_LENGTH_MAX} characters, which may be empty`;

const nodeProblem = ({ nodeId }: Readonly<Record<string, unknown>>): Problem =>
  isNodeId(nodeId) ? undefined : `a node id is an integer from 1 to ${NODE_ID_MAX}`;

const kindsProblem = ({ kinds }: Readonly<Record<string, unknown>>): Problem => {
  if (kinds === undefined) return undefined;
  if (!Array.isArray(kinds) || kinds.length > GROUP_KINDS_MAX) {
    return `kinds is a list of at most ${GROUP_KINDS_MAX}`;
  }
  return kinds.map((kind: unknown) => kindProblem({ kind })).find((problem) => problem !== undefined);
};

const foundersProblem = ({ founders }: Readonly<Record<string, unknown>>): Problem =>
  founders === undefined || areSpeakers(founders) ? undefined : 'founders is a list of nodes and their disks';

export const areSpeakers = (speakers: unknown): speakers is readonly Speaker[] =>
  Array.isArray(speakers) &&
  speakers.every(
    (each) => isRecord(each) && isNodeId(each['nodeId']) && typeof each['storageId'] === 'string',
  );

export const isComparison = (value: unknown): boolean =>
  isRecord(value) &&
  isCount(value['gid']) &&
  Array.isArray(value['disputed']) &&
  value['disputed'].every((each) => Array.isArray(each) && each.length === 2 && each.every(isCount));

/** Whether the value is a list of history ids, or undefined. */
export const areGids = (gids: unknown): boolean =>
  gids === undefined || (Array.isArray(gids) && gids.every(isCount));
