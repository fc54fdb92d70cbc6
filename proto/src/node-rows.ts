/**
 * The types of all fields of messages that are not for a replica. Each of these messages has its own payload. They are
 * documented in pair-messages.ts and lead-messages.ts of packages/master, fact-messages.ts of packages/config-sm,
 * messages.ts of packages/checkpoint, and protocol/repair-messages.ts of packages/core.
 */

import type { CheckpointMessage, CheckpointMessageMap, FailReason } from '@gaios/checkpoint';
import type { FactMessage, FactMessageMap } from '@gaios/config-sm';
import type { RowMessage, RowMessageMap } from '@gaios/core';
import type { LeadMessage, LeadMessageMap, PairMessage, PairMessageMap } from '@gaios/master';
import { SENTENCE_LENGTH_MAX } from '@gaios/sm-base/internal';
import { gaios } from '#proto';
import { type AutopilotMessage, type AutopilotMessageMap, type Phase } from './node-messages/autopilot.ts';
import { type Body, bodyOf } from './bodies.ts';
import type { ClientUrlMessage } from './node-messages/client-url.ts';
import {
  ballotOrNone,
  boot,
  bytes,
  bytesUpTo,
  counter,
  counterIfAny,
  counterOrNone,
  duration,
  type Field,
  flag,
  flagIfSet,
  gid,
  group,
  instance,
  instanceOrNone,
  list,
  node,
  nodeOrNone,
  oneOf,
  type Spec,
  struct,
  formed,
  unsigned32,
} from './fields.ts';
import type { ForwardMessage, ForwardMessageMap } from './node-messages/forward-messages.ts';
import {
  CHUNK_BYTES_MAX,
  FORWARDED_ANSWER_BYTES_MAX,
  FORWARDED_REQUEST_BYTES_MAX,
  HASH_PAGE_BYTES,
  MANIFEST_BYTES_MAX,
} from './limits.ts';
import type { DiskSpaceMessage, LagMessage, LagMessageMap, SlowDiskMessage } from './node-messages/lag.ts';
import type {
  FlowMessage,
  FlowMessageMap,
  ProbeMessage,
  ProbeMessageMap,
  SteadyLinksMessage,
} from './node-messages/links.ts';
import { instanceValue } from './rows.ts';
import type { StallsMessage } from './node-messages/stalls.ts';

/** Tells a peer the sender's `masterPriority` (packages/engine, leadership/priorities.ts). Replaces the last such message. */
export interface PrioritiesMessage {
  readonly kind: 'Priorities';
  /** The priority in all groups that are not listed. */
  readonly priority: number;
  readonly groups: readonly { readonly groupIdx: number; readonly priority: number }[];
}

type Schema = typeof gaios.v1;
export type NodeMessage =
  | PairMessage
  | LeadMessage
  | FactMessage
  | CheckpointMessage
  | RowMessage
  | ForwardMessage
  | ClientUrlMessage
  | DiskSpaceMessage
  | StallsMessage
  | LagMessage
  | PrioritiesMessage
  | SlowDiskMessage
  | SteadyLinksMessage
  | ProbeMessage
  | AutopilotMessage
  | FlowMessage;
export type NodeMessageKind = NodeMessage['kind'];
type Specs<M extends object> = {
  readonly [K in keyof M]: Spec<
    M[K],
    K extends keyof Schema & NodeMessageKind ? InstanceType<Schema[K]> : never
  >;
};

/** Support between nodes, independent of groups. */
const pairSpecs: Specs<PairMessageMap> = {
  Heartbeat: {
    seq: counter,
    echo: counterOrNone,
    supports: list(node, 0),
    commits: counterOrNone,
    wallMs: counterIfAny,
    agreedMs: counterIfAny,
    echoAgeMs: counterIfAny,
    flowVersion: counterIfAny,
    slowHashes: { decode: (smIds) => (smIds.length === 0 ? undefined : smIds) },
    firstHashes: counterIfAny,
    failedChecks: counterIfAny,
    sqliteVersion: counterIfAny,
    wireVersion: counterIfAny,
  },
  HeartbeatAnswer: { boot, seq: counter, epoch: counterOrNone, durationMs: duration },
  DropSupport: { epoch: counter },
  SupportDropped: { boot, epoch: counter },
};

/** Which node leads a group. */
const leadSpecs: Specs<LeadMessageMap> = {
  AskToLead: { groupIdx: group, priority: unsigned32 },
  RefuseToYield: { groupIdx: group },
  GivenByUser: { groupIdx: group },
};

/** Facts for changes of the membership. */
const factSpecs: Specs<FactMessageMap> = {
  AskForFacts: { groupIdx: group, gid, version: instanceOrNone },
  Facts: {
    groupIdx: group,
    gid,
    leader: nodeOrNone,
    chosenUpTo: instanceOrNone,
    executedUpTo: instanceOrNone,
    fortifiers: list(node, 0),
    configuration: bytes,
    bytesDone: counterIfAny,
    bytesTotal: counterIfAny,
    loadSteps: counterIfAny,
    storedUpTo: counterIfAny,
    cannotLead: flagIfSet,
  },
};

const reason = oneOf<FailReason>(
  {
    none: 0,
    'unknown-transfer': 1,
    gone: 2,
    busy: 3,
    damaged: 4,
    hash: 5,
    manifest: 6,
    chunk: 7,
    checksum: 8,
    full: 9,
    io: 10,
    aborted: 11,
    other: 12,
  },
  'other',
);
const checkpointIdOrNone = formed(/^(\d{15}-[0-9a-f]{16})?$/, 32);
/** One bit for each block of a chunk (BLOCK_BYTES is 4096). */
const bitmap = bytesUpTo(CHUNK_BYTES_MAX / 4096 / 8);

/** Sending a checkpoint. */
const checkpointSpecs: Specs<CheckpointMessageMap> = {
  AskForCheckpoint: { groupIdx: group, gid, round: counterOrNone, chosenUpTo: instanceOrNone },
  CheckpointOffer: {
    groupIdx: group,
    gid,
    round: counterOrNone,
    id: checkpointIdOrNone,
    instanceId: instanceOrNone,
    minChosen: instance,
    bytes: counterOrNone,
    load: unsigned32,
    isLeader: flag,
  },
  TakeCheckpoint: {
    groupIdx: group,
    gid,
    transfer: counterOrNone,
    id: checkpointIdOrNone,
    fileIdx: unsigned32,
    offset: counterOrNone,
    hasBase: flag,
  },
  SendFile: {
    groupIdx: group,
    transfer: counterOrNone,
    seq: counterOrNone,
    flag: oneOf({ begin: 1, ing: 2, end: 3 }),
    fileIdx: unsigned32,
    offset: counterOrNone,
    length: unsigned32,
    kept: bitmap,
    encoding: oneOf({ plain: 1, deflate: 2 }),
    data: bytesUpTo(MANIFEST_BYTES_MAX),
    crc: unsigned32,
  },
  SendFileAck: {
    groupIdx: group,
    transfer: counterOrNone,
    verdict: oneOf({ ok: 1, fail: 2 }),
    next: counterOrNone,
    reason,
  },
  AskForHashes: { groupIdx: group, transfer: counterOrNone, fileIdx: unsigned32, block: counterOrNone },
  BlockHashes: {
    groupIdx: group,
    transfer: counterOrNone,
    fileIdx: unsigned32,
    block: counterOrNone,
    hashes: bytesUpTo(HASH_PAGE_BYTES),
    crc: unsigned32,
  },
  RefuseCheckpoint: { groupIdx: group, transfer: counterOrNone, reason },
  InstalledCheckpoint: {
    groupIdx: group,
    gid,
    transfer: counterOrNone,
    chosenUpTo: instanceOrNone,
    caughtUp: flag,
  },
};

/** Restoring damaged values. */
const rowSpecs: Specs<RowMessageMap> = {
  AskForRows: { groupIdx: group, life: unsigned32, gid, from: instance, to: instance, ballot: ballotOrNone },
  Rows: {
    groupIdx: group,
    life: unsigned32,
    gid,
    from: instance,
    minChosen: instance,
    entries: list(instanceValue, 0),
  },
};

/** Calls of machines whose group runs on another node. */
const forwardSpecs: Specs<ForwardMessageMap> = {
  ForwardedRequest: {
    id: counter,
    timeoutMs: duration,
    body: bytesUpTo(FORWARDED_REQUEST_BYTES_MAX),
    seenMs: counterIfAny,
  },
  ForwardedAnswer: {
    id: counter,
    leader: nodeOrNone,
    isError: flag,
    body: bytesUpTo(FORWARDED_ANSWER_BYTES_MAX),
    seenMs: counterIfAny,
  },
};

const stallSpecs: Specs<{ readonly Stalls: Omit<StallsMessage, 'kind'> }> = {
  Stalls: {
    reports: list(
      struct({
        groupIdx: group,
        smId: counterOrNone,
        instanceId: instanceOrNone,
        cause: unsigned32,
        isShared: flag,
      }),
      0,
    ),
  },
};

const lagSpecs: Specs<LagMessageMap> = {
  Lagging: { groups: list(struct({ groupIdx: group, instanceId: instanceOrNone }), 0) },
  Current: { groupIdxs: list(group, 0) },
};

const prioritySpecs: Specs<{ Priorities: Omit<PrioritiesMessage, 'kind'> }> = {
  Priorities: { priority: unsigned32, groups: list(struct({ groupIdx: group, priority: unsigned32 }), 0) },
};

const flowSpecs: Specs<FlowMessageMap> = {
  Mark: { id: counter, isAlive: flag },
  Ack: { id: counter, isAlive: flag },
  Fragment: {
    id: counter,
    isAlive: flag,
    payloadId: counter,
    oldestId: counter,
    offset: unsigned32,
    totalBytes: unsigned32,
    data: bytes,
  },
  Backlog: { lanes: list(unsigned32, 0) },
};

const probeSpecs: Specs<ProbeMessageMap> = {
  AskForProbe: { bytesPerSecond: counterOrNone, nodeIds: pairSpecs.Heartbeat.supports },
  ProbeResult: { nodeIds: pairSpecs.Heartbeat.supports },
  Padding: { data: bytes },
};

const phase = oneOf<Phase>({ serving: 0, new: 1, stopping: 2 });
const sentence = formed(/^/, SENTENCE_LENGTH_MAX);
const nodes = pairSpecs.Heartbeat.supports;

const autopilotSpecs: Specs<AutopilotMessageMap> = {
  Presence: {
    address: sentence,
    zone: sentence,
    phase,
    unfit: list(group, 0),
    groups: list(
      struct({
        groupIdx: group,
        version: instance,
        voters: nodes,
        learners: nodes,
        outgoing: nodes,
        isChanging: flag,
        isSmall: flag,
        hasOldAddress: flag,
        problem: sentence,
        gid,
        isStalled: flag,
        machines: sentence,
        returning: nodes,
        mayReadmit: flag,
      }),
      0,
    ),
    isEverywhere: flag,
    hasFixedMachines: flag,
    groupCount: unsigned32,
    groupLimit: unsigned32,
  },
  Orders: {
    orders: list(
      struct({
        groupIdx: group,
        from: nodes,
        members: list(struct({ nodeId: node, address: sentence, role: oneOf({ voter: 0, learner: 1 }) }), 1),
      }),
      0,
    ),
    phase,
    heldFor: sentence,
    steps: list(struct({ groupIdx: group, reason: sentence }), 0),
    stepsLeft: unsigned32,
    waitsFor: list(sentence, 0),
    samples: list(group, 0),
  },
};

export interface NodeRow extends Body<NodeMessageKind> {
  /** The `kind` of the `PeerPayload`. */
  readonly kind:
    | 'pair'
    | 'lead'
    | 'facts'
    | 'checkpoint'
    | 'rows'
    | 'forward'
    | 'clients'
    | 'space'
    | 'stalls'
    | 'lag'
    | 'priorities'
    | 'disk'
    | 'links'
    | 'probe'
    | 'autopilot'
    | 'flow';
  readonly codec: Field<NodeMessage, object>;
}

const rowOf = (kind: NodeRow['kind'], name: string, codec: object): [NodeMessageKind, NodeRow] => {
  const of = name as NodeMessageKind;
  return [of, { kind, ...bodyOf(gaios.v1.Payload, of), codec: codec as NodeRow['codec'] }];
};

const rowsOf = (kind: NodeRow['kind'], specs: object): [NodeMessageKind, NodeRow][] =>
  Object.entries(specs).map(([name, spec]) =>
    rowOf(kind, name, struct(spec as Spec<NodeMessage, object>, { kind: name } as Partial<NodeMessage>)),
  );

export const nodeRows = Object.fromEntries([
  ...rowsOf('pair', pairSpecs),
  ...rowsOf('lead', leadSpecs),
  ...rowsOf('facts', factSpecs),
  ...rowsOf('checkpoint', checkpointSpecs),
  ...rowsOf('rows', rowSpecs),
  ...rowsOf('forward', forwardSpecs),
  ...rowsOf('clients', { ClientUrl: { url: formed(/^wss?:\/\/\S+$/, 2_048) } }),
  ...rowsOf('space', { DiskSpace: { isFull: flag, freeBytes: counterIfAny } }),
  ...rowsOf('stalls', stallSpecs),
  ...rowsOf('lag', lagSpecs),
  ...rowsOf('priorities', prioritySpecs),
  ...rowsOf('disk', { SlowDisk: { writeMs: counter } }),
  ...rowsOf('links', { SteadyLinks: { nodeIds: pairSpecs.Heartbeat.supports } }),
  ...rowsOf('probe', probeSpecs),
  ...rowsOf('autopilot', autopilotSpecs),
  ...rowsOf('flow', flowSpecs),
]) as Readonly<Record<NodeMessageKind, NodeRow>>;

export const nodeMessageKinds = Object.keys(nodeRows) as readonly NodeMessageKind[];
