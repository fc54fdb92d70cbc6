/**
 * The state of the directory of groups, as a pure function of the log of group 0. The entry of a destroyed group
 * remains, so that the next group under the same index gets a new incarnation number, and messages of the old group are
 * refused.
 */

import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import type { Speaker } from '@gaios/core';
import { isCount } from '@gaios/sm-base/internal';
import {
  areGids,
  areSpeakers,
  isComparison,
  problemOf,
  type DirectoryCommand,
  type DirectoryCommandKind,
  type DirectoryCommandMap,
} from './directory-commands.ts';
import { fromBytes, isRecord, toBytes } from '../json-bytes.ts';
import type { Target } from '../members.ts';
import { isTarget } from '../validate.ts';

export type GroupState = 'live' | 'draining' | 'destroyed';

export interface GroupEntry {
  readonly groupIdx: number;
  /** The group's history id, or 0 for an initial group that has not reported it yet. */
  readonly gid: number;
  /** How many groups were created under this index so far; 0: this is an initial group. */
  readonly life: number;
  readonly state: GroupState;
  /** The last reported version of the group's membership; 0: its initial members. */
  readonly version: number;
  readonly members: Target;
  /** Determines which state machines the group has; '' for initial groups. */
  readonly kind: string;
  /** The history ids of earlier generations, which were ended by offline repairs. Absent: none. */
  readonly formerGids?: readonly number[];
  /** While the group is draining: the members that have finished all their work for it. */
  readonly drained?: readonly number[];
  /**
   * Set if slots have moved from or to the group. It then cannot be destroyed, since it may own such slots, or know
   * where they went.
   */
  readonly hasSlots?: true;
  /**
   * The result of comparing the owners of slots after a repair or a restore. `disputed` lists the slots that another
   * group claims as well, and `gid` is the history id that this group had at the comparison.
   */
  readonly compared?: {
    readonly gid: number;
    readonly disputed: readonly (readonly [smId: number, slot: number])[];
  };
}

/**
 * Whether the group was created, and has not reported its bootstrap yet. `createGroup` succeeds only after that report.
 */
export const awaitsBootstrap = ({ life, version }: Pick<GroupEntry, 'life' | 'version'>): boolean =>
  life > 0 && version === 0;

/** The kinds of groups for which a node has state machines, as last announced. */
export interface Announcement {
  readonly nodeId: number;
  /** The kinds of groups that the node accepts. If this is absent, it accepts every kind. */
  readonly kinds?: readonly string[];
}

/** The state of the autopilot that must survive a change of the leader of group 0. */
export interface AutopilotState {
  readonly isPaused: boolean;
  /**
   * The disks that the autopilot has most recently removed, oldest first. Any other former disk counts as removed by an
   * operator.
   */
  readonly forgotten: readonly string[];
}

export const NO_AUTOPILOT: AutopilotState = { isPaused: false, forgotten: [] };

const FORGOTTEN_MAX = 1_024;

export interface DirectoryState {
  readonly entries: ReadonlyMap<number, GroupEntry>;
  readonly announced: ReadonlyMap<number, Announcement>;
  /**
   * For each group that has not reported its bootstrap yet, the disks that may bootstrap it. They are kept outside
   * `entries`, because replicas compare the entries, and a node that has run Gaios 0.5.0 may lack these disks. No
   * command depends on them.
   */
  readonly founders?: ReadonlyMap<number, readonly Speaker[]>;
  /** The state of the autopilot. Replicas do not compare it, since a node that has run Gaios 0.8.0 may lack it. */
  readonly autopilot?: AutopilotState;
}

/** The entries that a command has created or changed, or the reason why it had no effect. */
export type DirectoryChange =
  | {
      readonly done: true;
      readonly entries: readonly GroupEntry[];
      readonly announced?: Announcement;
      readonly autopilot?: AutopilotState;
    }
  | { readonly done: false; readonly code: ErrorCode; readonly facts: Readonly<Record<string, unknown>> };

type Entries = ReadonlyMap<number, GroupEntry>;
type Executions = {
  readonly [K in DirectoryCommandKind]: (
    entries: Entries,
    command: DirectoryCommandMap[K],
    announced: DirectoryState['announced'],
    autopilot: AutopilotState,
  ) => DirectoryChange;
};

/** Decides what a command does. The caller stores the returned entries. */
export const executeCommand = (
  { entries, announced, autopilot = NO_AUTOPILOT }: DirectoryState,
  command: DirectoryCommand,
): DirectoryChange => {
  if (entries.size === 0 && command.op !== 'found') return refused('NO_DIRECTORY');
  const execute = executions[command.op] as (
    ...args: [Entries, DirectoryCommand, DirectoryState['announced'], AutopilotState]
  ) => DirectoryChange;
  return execute(entries, command, announced, autopilot);
};

const executions: Executions = {
  found: (entries, { groupCount, members }) => {
    // Only the first `found` counts. Each leader of group 0 may have proposed one, perhaps with different values.
    if (entries.size > 0) return refused('GROUP_EXISTS', { groupCount: entries.size });
    const rows = Array.from({ length: groupCount }, (_, groupIdx) => groupIdx);
    return done(...rows.map((groupIdx) => newborn({ groupIdx, gid: 0, members, kind: '' }, 0)));
  },
  create: (entries, command, announced) => {
    const { groupIdx, gid, members, kind } = command;
    const last = entries.get(groupIdx);
    if (last?.state === 'live') return refused('GROUP_EXISTS', { groupIdx, gid: last.gid });
    if (last?.state === 'draining') return refused('GROUP_DRAINING', { groupIdx, gid: last.gid });
    // Refuse the history id of the previous incarnation, since its messages must be distinguishable from those of the
    // new group.
    if (last?.gid === gid) return refused('INVALID_ARGUMENT', { groupIdx, gid });
    const nodeIds = members.map(({ nodeId }) => nodeId).filter((id) => !takes(announced.get(id), kind));
    if (nodeIds.length > 0) return refused('UNKNOWN_KIND', { groupIdx, kind, nodeIds });
    return done(newborn(command, (last?.life ?? 0) + 1));
  },
  destroy: (entries, { groupIdx, gid, life }) => {
    const entry = entries.get(groupIdx);
    if (entry === undefined || entry.state === 'destroyed') return refused('UNKNOWN_GROUP', { groupIdx });
    if (!isMeant(entry, gid, life)) {
      return refused('UNKNOWN_GROUP', { groupIdx, gid, life, present: entry.gid });
    }
    if (entry.hasSlots === true) return refused('GROUP_HAS_SLOTS', { groupIdx });
    return entry.state === 'draining' ? done(entry) : done({ ...entry, state: 'draining', drained: [] });
  },
  keep: (entries, { groupIdx }) => {
    const entry = entries.get(groupIdx);
    return entry?.state === 'live'
      ? done({ ...entry, hasSlots: true })
      : refused('UNKNOWN_GROUP', { groupIdx });
  },
  compared: (entries, { groupIdx, gid, disputed }) => {
    const entry = entries.get(groupIdx);
    if (entry === undefined || entry.state === 'destroyed') return refused('UNKNOWN_GROUP', { groupIdx });
    const before = new Set((entry.compared?.gid === gid ? entry.compared.disputed : disputed).map(String));
    return done({
      ...entry,
      compared: { gid, disputed: disputed.filter((each) => before.has(String(each))) },
    });
  },
  drained: (entries, { groupIdx, gid, life, nodeId }) => {
    const entry = entries.get(groupIdx);
    if (entry?.state !== 'draining' || !isMeant(entry, gid, life)) {
      return refused('UNKNOWN_GROUP', { groupIdx, gid });
    }
    const drained = [...new Set([...(entry.drained ?? []), nodeId])].toSorted((a, b) => a - b);
    const isDone = entry.members.every((member) => drained.includes(member.nodeId));
    return done(isDone ? destroyed(entry) : { ...entry, drained });
  },
  drop: (entries, { groupIdx, gid, life }) => {
    const entry = entries.get(groupIdx);
    if (entry?.state !== 'draining' || !isMeant(entry, gid, life)) {
      return refused('UNKNOWN_GROUP', { groupIdx, gid });
    }
    return done(destroyed(entry));
  },
  update: (entries, { groupIdx, gid, version, members, formerGids = [] }) => {
    const entry = entries.get(groupIdx);
    const isRepaired = entry !== undefined && formerGids.includes(entry.gid);
    if (entry === undefined || entry.state === 'destroyed' || !(isRepaired || isMeant(entry, gid))) {
      return refused('UNKNOWN_GROUP', { groupIdx, gid });
    }
    // Refuse an outdated report, unless the group was repaired since. Versions of different generations cannot be
    // compared, since a repaired group may continue from an earlier instance.
    if (!isRepaired && version <= entry.version) {
      return refused('VERSION_CONFLICT', { groupIdx, expected: version, actual: entry.version });
    }
    // Take the history id from the report if the entry has none. An initial group gets its history id only when it is
    // bootstrapped.
    const changed = { ...entry, version, members };
    if (isRepaired) return done({ ...changed, gid, formerGids });
    return done({ ...changed, gid: entry.gid === 0 ? gid : entry.gid });
  },
  announce: (_, { nodeId, kinds }) => {
    const announced = kinds === undefined ? { nodeId } : { nodeId, kinds };
    return { done: true, entries: [], announced };
  },
  pause: (_entries, { isPaused }, _announced, autopilot) => ({
    done: true,
    entries: [],
    autopilot: { ...autopilot, isPaused },
  }),
  forget: (_entries, { storageId, isForgotten }, _announced, autopilot) => {
    const others = autopilot.forgotten.filter((disk) => disk !== storageId);
    const forgotten = isForgotten ? [...others, storageId].slice(-FORGOTTEN_MAX) : others;
    return { done: true, entries: [], autopilot: { ...autopilot, forgotten } };
  },
};

const takes = (announcement: Announcement | undefined, kind: string): boolean =>
  announcement?.kinds === undefined || announcement.kinds.includes(kind);

const destroyed = (entry: GroupEntry): GroupEntry => {
  const { groupIdx, gid, life, version, members, kind } = entry;
  return { groupIdx, gid, life, state: 'destroyed', version, members, kind };
};

/**
 * Whether a command's history id and incarnation number refer to this entry. A history id of 0, in the command or in
 * the entry, is not known yet and matches any history id.
 */
const isMeant = (entry: GroupEntry, gid: number, life = entry.life): boolean =>
  life === entry.life && (gid === 0 || entry.gid === 0 || entry.gid === gid);

const newborn = (
  { groupIdx, gid, members, kind }: DirectoryCommandMap['create'],
  life: number,
): GroupEntry => ({ groupIdx, gid, life, state: 'live', version: 0, members, kind });

const done = (...entries: readonly GroupEntry[]): DirectoryChange => ({ done: true, entries });

const refused = (code: ErrorCode, facts: Readonly<Record<string, unknown>> = {}): DirectoryChange => ({
  done: false,
  code,
  facts,
});

const FORMAT = 1;

export const encodeDirectory = ({
  entries,
  announced,
  founders = new Map(),
  autopilot = NO_AUTOPILOT,
}: DirectoryState): Uint8Array =>
  toBytes({
    format: FORMAT,
    entries: [...entries.values()].toSorted((a, b) => a.groupIdx - b.groupIdx),
    announced: [...announced.values()].toSorted((a, b) => a.nodeId - b.nodeId),
    ...(founders.size === 0 ? {} : { founders: [...founders].toSorted(([a], [b]) => a - b) }),
    ...(autopilot.isPaused || autopilot.forgotten.length > 0 ? { autopilot } : {}),
  });

/** Returns an encoded directory without `founders` and `autopilot`, so that the bytes are equal on all replicas. */
export const comparableDirectory = (bytes: Uint8Array): Uint8Array => {
  const { founders, autopilot, ...rest } = fromBytes(bytes) ?? {};
  return founders === undefined && autopilot === undefined ? bytes : toBytes(rest);
};

/** @throws GaiosError STORAGE_DAMAGED if the bytes are not a directory */
export const decodeDirectory = (bytes: Uint8Array): DirectoryState => {
  const { format, entries, announced, founders = [], autopilot = NO_AUTOPILOT } = fromBytes(bytes) ?? {};
  if (format !== FORMAT || !Array.isArray(entries) || !entries.every(isEntry)) throw damaged();
  const found = new Map(entries.map((entry) => [entry.groupIdx, entry]));
  if (found.size !== entries.length || !Array.isArray(announced) || !announced.every(isAnnouncement)) {
    throw damaged();
  }
  if (!Array.isArray(founders) || !founders.every(isFoundersRow) || !isAutopilot(autopilot)) throw damaged();
  return {
    entries: found,
    announced: new Map(announced.map((each) => [each.nodeId, each])),
    founders: new Map(founders),
    autopilot,
  };
};

const isAutopilot = (value: unknown): value is AutopilotState =>
  isRecord(value) &&
  typeof value['isPaused'] === 'boolean' &&
  Array.isArray(value['forgotten']) &&
  value['forgotten'].every((disk) => typeof disk === 'string');

const isFoundersRow = (row: unknown): row is [groupIdx: number, readonly Speaker[]] =>
  Array.isArray(row) && isCount(row[0]) && areSpeakers(row[1]);

const isAnnouncement = (value: unknown): value is Announcement =>
  isRecord(value) && problemOf({ ...value, op: 'announce' }) === undefined;

const STATES: ReadonlySet<unknown> = new Set<GroupState>(['live', 'draining', 'destroyed']);

const isEntry = (entry: unknown): entry is GroupEntry => {
  if (!isRecord(entry)) return false;
  const { groupIdx, gid, life, state, version, members, kind, drained = [], formerGids, compared } = entry;
  if (!areGids(formerGids) || (compared !== undefined && !isComparison(compared))) return false;
  if (!Array.isArray(drained) || !drained.every(isCount)) return false;
  if (![groupIdx, gid, life, version].every(isCount) || !STATES.has(state) || typeof kind !== 'string') {
    return false;
  }
  return isTarget(members);
};

const damaged = (): GaiosError => new GaiosError('STORAGE_DAMAGED', 'not a directory of groups');
