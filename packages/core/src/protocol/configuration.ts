/**
 * The configuration of a group: who votes, who learns, and which disk is bound to each member. Only an instance of the
 * log replaces it (rule 4). Instance 1 makes the first one from the initial voters (docs/internals/protocol.md,
 * "Instance 1").
 */

import type { Proposal } from '@gaios/sm-base';
import type { Ballot } from './ballot.ts';
import type { Speaker } from './messages.ts';
import { once } from '../util/once.ts';

/**
 * The reserved id of the membership machine. Repeats `SYSTEM_SM_ID` of sm-base, from which the core imports only types.
 */
export const SYSTEM_SM_ID_CORE = 100_000_000;

export type Role = 'voter' | 'learner';

export interface Member {
  readonly nodeId: number;
  readonly address: string;
  readonly role: Role;
  /** The disk that votes and proposes for this member; '' while none is bound. */
  readonly storageId: string;
}

export interface Configuration {
  /**
   * The history id, which identifies this incarnation of the group and its current generation; 0 before instance 1. The
   * field is named `gid`, because a configuration is stored as JSON with these keys.
   */
  readonly gid: number;
  /**
   * The incarnation number of the group. A group index can be used again after its group was destroyed, and this number
   * tells the uses apart. The node that starts the replica supplies it. It is absent for the first incarnation, which
   * the options define. The number is on disk before the group is bootstrapped and has a history id, so that the
   * group's files are never mistaken for the files of another incarnation.
   */
  readonly life?: number;
  /**
   * The number of groups that were bootstrapped together with the cluster, according to the node that bootstrapped
   * group 0. Only group 0 has this field. If it is absent, only group 0 was bootstrapped. Without this field, a node
   * that is a member of group 0 alone would not know that the other groups exist.
   */
  readonly initialGroups?: number;
  /**
   * For a group that was created at run time: the disks that group 0 had on record for its voters at that moment. A
   * majority of these disks is enough to bootstrap the group. The field exists only before instance 1. If it is absent,
   * the bootstrap needs the votes of all voters.
   */
  readonly founders?: readonly Speaker[];
  /** The instance that made this configuration; 0 for the initial one. */
  readonly version: number;
  readonly members: readonly Member[];
  /**
   * The old members, while a joint change is under way. A decision then needs a quorum of the old members and a quorum
   * of the new `members`. Each of the two lists is called a side.
   */
  readonly outgoing?: readonly Member[];
  /**
   * Disks that have lost their binding, in the order in which they lost it. They are not bound again, unless a
   * change readmits them. Absent: none.
   */
  readonly formerDisks?: readonly string[];
  /**
   * Earlier generations of this group, each ended by an offline repair, oldest first (generations.ts). Absent: none.
   */
  readonly formerEras?: readonly FormerEra[];
}

/**
 * A former generation of the group. It ended when the group had lost its quorum for good, and an offline repair
 * continued the group under another history id.
 */
export interface FormerEra {
  readonly gid: number;
  /** Up to this instance, the repair certainly kept every value that was chosen in the former generation. */
  readonly certainUpTo: number;
  /** The instance that ended the generation: the change of configuration made by the repair. */
  readonly upTo: number;
  /** Hash of the plan of the repair. */
  readonly plan: string;
}

/** What an offline repair adds to a change: the history id from the next instance on, and what it did to the log. */
export type Repair = Pick<FormerEra, 'gid' | 'certainUpTo' | 'plan'>;

/**
 * A configuration, and the ballot at which the change to it was chosen. No lower ballot is used afterwards (rule 4).
 */
export interface ConcludedConfiguration {
  readonly configuration: Configuration;
  readonly ballot: Ballot;
  /**
   * The first configuration in which this replica takes part (`StoredReplica.joinsAt`). The field is only stored in the
   * replica's own meta row, and only until the replica has reached that configuration.
   */
  readonly joinsAt?: Version;
}

/** Names one configuration of a group. */
export type Version = Pick<Configuration, 'gid' | 'version'>;

/**
 * Whether `configuration` is the given version or a later one. Any later generation counts as later, whatever its
 * version number, because a repair may continue the log from an earlier instance.
 */
export const hasReached = (configuration: Configuration, { gid, version }: Version): boolean =>
  configuration.gid === gid
    ? configuration.version >= version
    : formerGenerationsOf(configuration).some((generation) => generation.gid === gid);

/** Whether `later` has readmitted a disk that the first configuration lists among its `formerDisks`. */
export const hasReadmitted = ({ formerDisks = [] }: Configuration, later: Configuration): boolean =>
  formerDisks.some((disk) => later.formerDisks?.includes(disk) !== true);

/** The content of a change: the whole next configuration, and the version that it was made from. */
export interface ConfigurationChange {
  readonly gid: number;
  readonly fromVersion: number;
  /** Sets `Configuration.initialGroups`. Only the change that bootstraps the group has it. */
  readonly initialGroups?: number;
  readonly members: readonly Member[];
  readonly outgoing?: readonly Member[];
  /**
   * A former disk that this change may bind again (docs/internals/subsystems.md, "Returning to a group"). On nodes that
   * do not know this field, the change has no effect.
   */
  readonly readmits?: string;
  /**
   * Marks the change as an offline repair. The repair writes such a change directly into the log; no node proposes it.
   */
  readonly repair?: Repair;
}

export const initialConfiguration = (
  members: readonly Member[],
  life = 0,
  founders?: readonly Speaker[],
): Configuration => ({
  gid: 0,
  ...(life === 0 ? {} : { life }),
  ...(founders === undefined ? {} : { founders }),
  version: 0,
  members: shared(members.map((member) => ({ ...member, storageId: '' }))),
});

export const isInitial = (configuration: Configuration): boolean => configuration.version === 0;

export const memberOf = ({ members, outgoing }: Configuration, nodeId: number): Member | undefined =>
  memberAmong(members, nodeId) ?? (outgoing === undefined ? undefined : memberAmong(outgoing, nodeId));

/** Finds a member by its node id. It uses a loop and no closure, because it runs for every message of every group. */
const memberAmong = (members: readonly Member[], nodeId: number): Member | undefined => {
  for (const member of members) if (member.nodeId === nodeId) return member;
  return undefined;
};

/** The disk that is bound to a node; '' if none is. */
export const boundStorage = (configuration: Configuration, nodeId: number): string =>
  memberOf(configuration, nodeId)?.storageId ?? '';

/**
 * Returns the disk with which a node may bootstrap the group. Returns '' if `founders` has no disk for the node, and
 * undefined if there are no `founders`, in which case any disk may be used.
 */
export const bootstrapStorage = ({ founders }: Configuration, nodeId: number): string | undefined =>
  founders && (founders.find((disk) => disk.nodeId === nodeId)?.storageId ?? '');

/** Whether the disk is one of the `founders`. */
export const isOnRecord = (configuration: Configuration, { nodeId, storageId }: Speaker): boolean =>
  storageId !== '' && bootstrapStorage(configuration, nodeId) === storageId;

const voterIds = (members: readonly Member[]): number[] =>
  members.filter((member) => member.role === 'voter').map((member) => member.nodeId);

const votersAmong = once(voterIds);
const votersOfBoth = once(({ members, outgoing = [] }: Configuration) => [
  ...new Set([...voterIds(members), ...voterIds(outgoing)]),
]);

/** Node ids of all voters; of both sides if the configuration is joint. */
export const votersOf = (configuration: Configuration): readonly number[] =>
  configuration.outgoing === undefined ? votersAmong(configuration.members) : votersOfBoth(configuration);

/** Whether the configuration has no voter besides this node. */
export const isOnlyVoter = (configuration: Configuration, nodeId: number): boolean =>
  votersOf(configuration).every((voter) => voter === nodeId);

const idsOf = once((members: readonly Member[]) => members.map((member) => member.nodeId));
const idsOfBoth = once(({ members, outgoing = [] }: Configuration) => [
  ...new Set([...members, ...outgoing].map((member) => member.nodeId)),
]);

/** Node ids of all members, which all follow the log. */
export const membersOf = (configuration: Configuration): readonly number[] =>
  configuration.outgoing === undefined ? idsOf(configuration.members) : idsOfBoth(configuration);

/**
 * Whether both sides of a joint configuration bind each node to the same disk. They must, since a node has only one
 * disk.
 */
const sidesAgree = (members: readonly Member[], outgoing: readonly Member[] = []): boolean =>
  outgoing.every((old) =>
    members.every((member) => member.nodeId !== old.nodeId || member.storageId === old.storageId),
  );

/**
 * Whether a list of members is a valid side of a configuration: it has a voter, and names no node twice. Without a
 * voter there is no quorum, and the group could never change again.
 */
const isSide = (members: readonly Member[]): boolean =>
  voterIds(members).length > 0 && new Set(members.map(({ nodeId }) => nodeId)).size === members.length;

const disksOf = (members: readonly Member[], outgoing: readonly Member[] = []): string[] => [
  ...new Set([...members, ...outgoing].map(({ storageId }) => storageId).filter((disk) => disk !== '')),
];

/** Whether a change results in a valid configuration (M2, M3). */
const isSound = ({ members, outgoing }: ConfigurationChange, former: readonly string[]): boolean => {
  if (!isSide(members) || (outgoing !== undefined && !isSide(outgoing))) return false;
  return sidesAgree(members, outgoing) && !disksOf(members, outgoing).some((disk) => former.includes(disk));
};

/**
 * Applies a change at an instance. A change has no effect if it was made from another version or for another
 * incarnation of the group (phxpaxos: history id and version conflict). It has none either if its sides contradict each
 * other or have no voters, or if it binds a disk that has lost its binding before and is not readmitted.
 */
export const applyChange = (
  current: Configuration,
  change: ConfigurationChange,
  instanceId: number,
): Configuration => {
  const sameIncarnation = isInitial(current) || change.gid === current.gid;
  const { members, outgoing } = change;
  const former = (current.formerDisks ?? []).filter((disk) => disk !== change.readmits);
  if (!sameIncarnation || change.fromVersion !== current.version || !isSound(change, former)) return current;
  if (change.repair !== undefined && !startsGeneration(current, change.repair)) return current;
  const bound = disksOf(members, outgoing);
  const lost = disksOf(current.members, current.outgoing).filter((disk) => !bound.includes(disk));
  const formerEras = generationsAfter(current, change, instanceId);
  const { initialGroups } = isInitial(current) ? change : current;
  return {
    gid: change.repair?.gid ?? change.gid,
    ...(current.life === undefined ? {} : { life: current.life }),
    ...(initialGroups === undefined ? {} : { initialGroups }),
    version: instanceId,
    members,
    ...(outgoing === undefined ? {} : { outgoing }),
    ...(former.length + lost.length === 0 ? {} : { formerDisks: [...former, ...lost] }),
    ...(formerEras.length === 0 ? {} : { formerEras }),
  };
};

/**
 * Whether a repair may start a new generation: the group must be bootstrapped, and the repair's history id must never
 * have been used. Reusing an old history id would let the nodes back in that an earlier repair has shut out.
 */
const startsGeneration = (current: Configuration, { gid }: Repair): boolean =>
  !isInitial(current) &&
  gid !== current.gid &&
  !formerGenerationsOf(current).some((generation) => generation.gid === gid);

const formerGenerationsOf = ({ formerEras = [] }: Configuration): readonly FormerEra[] => formerEras;

const generationsAfter = (
  current: Configuration,
  { repair }: ConfigurationChange,
  instanceId: number,
): readonly FormerEra[] => {
  if (repair === undefined) return formerGenerationsOf(current);
  const { certainUpTo, plan } = repair;
  return [...formerGenerationsOf(current), { gid: current.gid, certainUpTo, upTo: instanceId, plan }];
};

/** The configuration after an instance that holds these proposals. */
export const configurationAfter = (
  current: Configuration,
  instanceId: number,
  proposals: readonly Proposal[],
): Configuration => {
  let configuration = current;
  for (const proposal of proposals) {
    if (proposal.smId !== SYSTEM_SM_ID_CORE) continue;
    const change = decodeChange(proposal.payload);
    if (change !== undefined) configuration = applyChange(configuration, change, instanceId);
  }
  return configuration;
};

export const encodeChange = (change: ConfigurationChange): Uint8Array => toBytes(change);

/**
 * Decodes a change of configuration. Returns undefined if the bytes are not a valid change. Every replica ignores such
 * a log entry.
 */
export const decodeChange = (bytes: Uint8Array): ConfigurationChange | undefined => {
  const change = fromBytes(bytes) as Partial<ConfigurationChange> | undefined;
  if (change === undefined || !isId(change.gid) || !isId(change.fromVersion)) return undefined;
  if (!areMembers(change.members)) return undefined;
  if (change.outgoing !== undefined && !areMembers(change.outgoing)) return undefined;
  if (change.repair !== undefined && !isRepair(change.repair)) return undefined;
  if (change.initialGroups !== undefined && !isId(change.initialGroups)) return undefined;
  const { members, outgoing } = change;
  return { ...(change as ConfigurationChange), members: shared(members), ...sharedSide(outgoing) };
};

export const encodeConcluded = (concluded: ConcludedConfiguration): Uint8Array => toBytes(concluded);

export const decodeConcluded = (bytes: Uint8Array): ConcludedConfiguration | undefined => {
  const concluded = fromBytes(bytes) as Partial<ConcludedConfiguration> | undefined;
  if (concluded?.configuration === undefined || !isId(concluded.ballot)) return undefined;
  const { configuration, ballot, joinsAt } = concluded;
  if (!areMembers(configuration.members)) return undefined;
  const members = shared(configuration.members);
  return {
    configuration: { ...configuration, members, ...sharedSide(configuration.outgoing) },
    ballot,
    ...(isId(joinsAt?.gid) && isId(joinsAt.version) ? { joinsAt } : {}),
  };
};

/** The cache of `shared`: lists of members, keyed by their JSON text. */
const known = new Map<string, readonly Member[]>();
const KNOWN_MAX = 64;

/**
 * Interns a list of members: returns the cached list with the same content, if there is one. Most groups of a process
 * have the same members, and every message of every group reads them. A single shared list stays in the processor's
 * cache, and the values that `once` derives from it are computed only once.
 */
const shared = (members: readonly Member[]): readonly Member[] => {
  const text = JSON.stringify(members);
  const same = known.get(text);
  if (same !== undefined) return same;
  if (known.size === KNOWN_MAX) known.clear();
  known.set(text, members);
  return members;
};

const sharedSide = (outgoing: readonly Member[] | undefined): Pick<Configuration, 'outgoing'> =>
  outgoing === undefined ? {} : { outgoing: shared(outgoing) };

const isId = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

const isRepair = (repair: Partial<Repair> | null): boolean =>
  isId(repair?.gid) && repair.gid > 0 && isId(repair.certainUpTo) && typeof repair.plan === 'string';

const areMembers = (members: unknown): members is readonly Member[] =>
  Array.isArray(members) &&
  members.every(
    (member: Partial<Member> | null) =>
      isId(member?.nodeId) &&
      typeof member?.address === 'string' &&
      typeof member.storageId === 'string' &&
      (member.role === 'voter' || member.role === 'learner'),
  );

/**
 * Encodes a value as JSON with sorted keys, in ASCII. ASCII is used because the core has no text encoder, and
 * configurations are small and rarely written. Equal values must give equal bytes on every node, because the id of a
 * checkpoint depends on these bytes.
 */
const toBytes = (value: unknown): Uint8Array => {
  const text = JSON.stringify(value, inOrder).replace(
    /[\u007f-\uffff]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return Uint8Array.from(text, (char) => char.charCodeAt(0));
};

/** Sorts the fields of objects by name. */
const inOrder = (_key: string, value: unknown): unknown =>
  typeof value !== 'object' || value === null || Array.isArray(value)
    ? value
    : Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));

/**
 * The deepest nesting of JSON that `fromBytes` accepts, since anything deeper could not be encoded again. This copies
 * the limit of `parseJson` in sm-base, because the core imports only types from that package.
 */
const DEPTH_MAX = 32;

const isDeeper = (value: unknown, levels: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((each) => isDeeper(each, levels - 1)));

/**
 * How many bytes `fromBytes` converts at a time. Each byte is an argument of one call, and the number of arguments is
 * limited.
 */
const SLICE_BYTES = 4_096;

const fromBytes = (bytes: Uint8Array): unknown => {
  let text = '';
  for (let at = 0; at < bytes.length; at += SLICE_BYTES)
    text += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + SLICE_BYTES)) as string;
  try {
    const value: unknown = JSON.parse(text);
    return isDeeper(value, DEPTH_MAX) ? undefined : (value ?? undefined);
  } catch {
    return undefined;
  }
};
