/**
 * The messages about disks and nodes that are not accepted: which peers refuse this node, which peers this node
 * refuses, replaced disks, and removed nodes. A message may also appear on a clone, or on a node of another cluster. So
 * if a message advises a step that makes a process a member, it must warn of that effect.
 */

import { isSameAddress, printable, type LogStorage, type RefusalKind } from '@gaios/sm-base';
import { memberOf, type Configuration } from '@gaios/core';
import type { NodeAddress } from '../api/types.ts';
import { emptyFolderAdvice } from '../util/advice.ts';
import type { Past } from './node-record.ts';

type Tell = (nodeId: number, reason: string, kind: RefusalKind) => void;

/**
 * Advises `gaios member move`, and spells out its effect. That warning is all that keeps an operator from giving this
 * cluster's data to a node of another cluster.
 */
const moveAdvice = (nodeId: number, address: string): string =>
  `If node ${nodeId} has moved, run \`gaios member move ${nodeId} ${address}\`. That makes the process at this address a member, and gives it the cluster's data`;

const copyAdvice = (nodeId: number): string =>
  `If this node is a clone, stop it for good. If it is the real node ${nodeId}, start it with its newest folder`;

/** What to do if a peer refuses this node. */
const ADVICE: { readonly [K in RefusalKind]?: (nodeId: number) => string } = {
  'restored-copy': (nodeId) =>
    `${copyAdvice(nodeId)}. If that is gone, ${emptyFolderAdvice(nodeId)}; it then takes the place of node ${nodeId}`,
  'other-address': (nodeId) =>
    `That node may belong to another cluster, so check this node's \`nodes\` option. ${moveAdvice(nodeId, 'ADDRESS')}`,
};

export class Refusals {
  readonly #nodeId: number;
  readonly #tell: Tell;
  readonly #reasons = new Map<number, { readonly line: string; readonly kind: RefusalKind }>();

  constructor(nodeId: number, tell: Tell) {
    this.#nodeId = nodeId;
    this.#tell = tell;
  }

  /**
   * Records that a peer has refused this node. Each reason is reported once, although the connection is retried again
   * and again. With `isAdvised`, no advice is added, because another status line already says what to do.
   */
  refused(nodeId: number, reason: string, kind: RefusalKind, isAdvised = false): void {
    const advice = isAdvised ? undefined : ADVICE[kind]?.(this.#nodeId);
    const line = advice === undefined ? reason : `${reason} (${advice})`;
    if (this.reasonOf(nodeId) === line) return;
    this.#reasons.set(nodeId, { line, kind });
    this.#tell(nodeId, line, kind);
  }

  connected(nodeId: number): void {
    this.#reasons.delete(nodeId);
  }

  /** Forgets the refusals of nodes that are no longer peers, for example because another node has their address now. */
  setPeers(nodeIds: readonly number[]): void {
    for (const nodeId of this.#reasons.keys()) if (!nodeIds.includes(nodeId)) this.#reasons.delete(nodeId);
  }

  /** Returns why the peer `nodeId` refuses this node, if it does. */
  reasonOf(nodeId: number): string | undefined {
    return this.#reasons.get(nodeId)?.line;
  }

  /**
   * Returns a status line for each peer that refuses this node. With `wanted`, it returns only the refusals of that
   * kind.
   */
  linesOf(wanted?: RefusalKind): readonly string[] {
    return [...this.#reasons].flatMap(([nodeId, { line, kind }]) =>
      kind === (wanted ?? kind) ? `node ${nodeId} refuses this node: ${line}` : [],
    );
  }
}

/** The most processes that are reported at a time. */
const TURNED_AWAY_MAX = 32;

interface Report {
  readonly nodeId: number;
  readonly line: string;
  readonly isShown: () => boolean;
  untilMs: number;
}

/**
 * Lists the processes that this node refuses, for the status. An entry stays for as long as its process keeps trying.
 */
export class TurnedAway {
  readonly #nowMs: () => number;
  readonly #lastsMs: number;
  /** The reports, keyed by node id and kind of refusal. */
  readonly #reports = new Map<string, Report>();

  /** `lastsMs` is how long a report stays. It must be longer than a refused node waits before it tries again. */
  constructor(nowMs: () => number, lastsMs: number) {
    this.#nowMs = nowMs;
    this.#lastsMs = lastsMs;
  }

  /** Adds a report about a refused process, or renews it. Returns whether the line is new. */
  add(nodeId: number, kind: RefusalKind, line: string, isShown = (): boolean => true): boolean {
    const nowMs = this.#nowMs();
    for (const [key, { untilMs }] of this.#reports) if (untilMs <= nowMs) this.#reports.delete(key);
    const known = this.#reports.get(`${nodeId} ${kind}`);
    const untilMs = nowMs + this.#lastsMs;
    if (known?.line === line) known.untilMs = untilMs;
    else if (known !== undefined || this.#reports.size < TURNED_AWAY_MAX)
      this.#reports.set(`${nodeId} ${kind}`, { nodeId, line, isShown, untilMs });
    return known?.line !== line;
  }

  has(nodeId: number, kind: RefusalKind): boolean {
    return (this.#reports.get(`${nodeId} ${kind}`)?.untilMs ?? -Infinity) > this.#nowMs();
  }

  /**
   * Drops the reports about a node, because one of its processes has connected. Any other process with that node id is
   * reported again at its next attempt.
   */
  forget(nodeId: number): void {
    for (const [key, report] of this.#reports) if (report.nodeId === nodeId) this.#reports.delete(key);
  }

  get lines(): readonly string[] {
    const nowMs = this.#nowMs();
    return [...this.#reports.values()].flatMap(({ line, untilMs, isShown }) =>
      untilMs > nowMs && isShown() ? printable(line) : [],
    );
  }
}

export const strangerLine = (nodeId: number, address: string): string =>
  `a process at ${address} that calls itself node ${nodeId} belongs to a different cluster, and is refused. Either one cluster has an address of the other, or one of the two processes runs on the wrong data folder`;

/**
 * The status line for a peer of another cluster that got through the handshake because it sent no greeting. The two
 * nodes ignore each other's messages.
 */
export const foreignGroupLine = (nodeId: number, groupIdx: number): string =>
  `node ${nodeId} belongs to a different cluster (group ${groupIdx}): either that node or this node is running on the wrong data folder`;

export const secondProcessLine = (nodeId: number, address: string): string =>
  `a second process, whose options name ${address}, tries to connect as node ${nodeId}, and is refused. It may be a clone or a replaced computer, or it may belong to another cluster. Stop it, or correct its \`nodes\` option`;

/**
 * The status line for a process at the wrong address. `hasLog` says that `known` is from the log, not from the options.
 */
export const elsewhereLine = (
  nodeId: number,
  { claimed, known }: { readonly claimed: string; readonly known: string },
  hasLog: boolean,
): string =>
  hasLog
    ? `a process at ${claimed} with an unknown disk tries to connect as node ${nodeId}, whose address is ${known}. It is refused, since it may belong to another cluster. ${moveAdvice(nodeId, claimed)}`
    : `a process at ${claimed} tries to connect as node ${nodeId}, for which the \`nodes\` option has ${known}. It is refused, since it may belong to another cluster. If this node is meant to join that node's cluster, correct the option`;

const REPAIR_ADVICE =
  'stop all nodes, and run `gaios repair plan --restored` on the folders of all of them. The plan says what is lost (docs/recovery.md, "Snapshots and copies of all nodes")';

const ANEW_ADVICE =
  'To begin a new cluster on purpose, stop all nodes, and start the initial voters on new folders';

/**
 * The status line for a peer whose disk is a restored copy. `groupIdx` is a group that has no quorum without that peer,
 * if any.
 */
export const copyLine = (nodeId: number, reason: string, groupIdx: number | undefined): string =>
  groupIdx === undefined
    ? `node ${nodeId} is refused here: ${reason}`
    : `node ${nodeId} is refused here: ${reason}. Group ${groupIdx} has no quorum without it. If neither its newest folder nor another voter can come back, ${REPAIR_ADVICE}`;

export const doubtLine = (nodeId: number, address: string): string =>
  `a process at ${address} that calls itself node ${nodeId} has seen a later state of this node's disk, and is refused. If it is a clone, stop it. If it is the real node ${nodeId}, this node's disk was rolled back: stop this node at once`;

export const leftOutLine = (nodeId: number, address: string): string =>
  `node ${nodeId} at ${address} is no member any more, and is refused. Its folder may hold writes that this cluster has lost in a repair or rollback. Stop the process at ${address}, and keep its folder`;

/**
 * The status line for a group that has lost its quorum to new disks. `nodeIds` are the voters that run on another disk
 * than the bound one.
 */
export const lostQuorumLine = (groupIdx: number, nodeIds: readonly number[]): string =>
  `group ${groupIdx} cannot get a leader, because too many of its voters run on new disks, which have no vote: node ${nodeIds.join(', ')}. If their old folders exist, start them on those. Otherwise stop all nodes, and run \`gaios repair plan\` on their folders, which may lose writes (docs/recovery.md, "A quorum is lost for good"). ${ANEW_ADVICE}`;

/**
 * The status line for a node whose own disk was rolled back. `mayRebuild` says that the storage can set the disk aside
 * by itself.
 */
export const rolledBackLine = (
  self: number,
  { nodeId }: NonNullable<Past['rolledBack']>,
  mayRebuild: boolean,
): string => {
  const rebuild = mayRebuild
    ? 'it rebuilds from the others as soon as they have a quorum'
    : `${emptyFolderAdvice(self)}; it then takes the place of node ${self}`;
  return `this node neither votes nor serves, because its disk is a restored copy: node ${nodeId} has seen a later state of it. ${copyAdvice(self)}. If that is gone, ${rebuild}. If the others cannot get a quorum, ${REPAIR_ADVICE}`;
};

export const SET_ASIDE_LINE =
  'the disk of this node is a restored copy, and the other nodes have a quorum. Restart this node: it then sets its data aside, and rebuilds from the others';

export const claimedLine = ({ nodeId, address }: NonNullable<Past['claimedBy']>): string =>
  printable(
    `this node has no data, and bootstraps no cluster, because node ${nodeId} has it as a member of a cluster that exists. To join that cluster and get its data, add ${nodeId}=${address} to the \`nodes\` option, and restart this node. If most of its voters have lost their disks, it needs a repair first. ${ANEW_ADVICE} (docs/recovery.md, "Nodes refuse each other")`,
  );

/** The status line for an empty node that has met its cluster, but has got no log from any peer. */
export const NO_LOG_LINE = `this node has no data, and bootstraps no cluster, because it has met a cluster that exists. None of its peers has that cluster's data. If a folder with the data is left, start its node. ${ANEW_ADVICE} (docs/recovery.md, "Nodes refuse each other")`;

/**
 * Reports that the data folder was found to be a copy, or to have been moved, at the start (docs/internals/protocol.md,
 * "Restored copies of a disk"). `mayReturn`: the old disk is intact, and no group has bound the new one.
 */
export const replacedLine = (
  nodeId: number,
  { storageId, why, keptIn }: NonNullable<LogStorage['replaced']>,
  mayReturn: boolean,
): string => {
  const kept = `disk ${storageId} counts as lost: ${why}; its contents are kept in ${keptIn}. Do not delete them until \`gaios disk check ${nodeId}\` passes`;
  return mayReturn
    ? `${kept}. If they are the latest copy, and no node will run on another, you can bring the disk back: stop this node, and run \`gaios disk adopt\` on its data folder (docs/recovery.md, "Adopting a folder late")`
    : `${kept}. If no other node has the data, restore a backup (docs/recovery.md)`;
};

/** Whether one of these groups has bound the disk, now or earlier. */
export const wasBound = (configurations: readonly Configuration[], storageId: string): boolean =>
  configurations.some(
    ({ members, outgoing = [], formerDisks = [] }) =>
      formerDisks.includes(storageId) ||
      [...members, ...outgoing].some((each) => each.storageId === storageId),
  );

/**
 * Returns a warning for each address that the log has for this node and that differs from the options. The other nodes
 * dial the address in the log first, so an outdated address delays them, and misleads new nodes.
 */
export const movedLines = (
  { nodeId, address }: NodeAddress,
  configurations: readonly Configuration[],
): readonly string[] => {
  const onRecord = new Set(configurations.flatMap((each) => memberOf(each, nodeId)?.address ?? []));
  return [...onRecord]
    .filter((other) => !isSameAddress(other, address))
    .map(
      (other) =>
        `the options of this node name ${address} as its address, but its groups have ${other} on record. If this node is a clone, stop it. ${moveAdvice(nodeId, address)}`,
    );
};

/**
 * The reason with which a removed node is refused. It must be shorter than 123 bytes, the limit for the reason of a
 * closed connection. The refused node recognizes it by its first sentence (membership/own-removal.ts), so that sentence
 * must stay the same in every release.
 */
export const removedReason = (nodeId: number): string =>
  `node ${nodeId} is removed. To add it again, ${emptyFolderAdvice(nodeId)}`;

/**
 * Returns the reason for refusing a node that is in none of this node's groups, if its disk was once bound. A change or
 * a repair has then removed the node. Otherwise returns undefined.
 */
export const whyRemoved = (
  configurations: readonly Configuration[],
  { nodeId, storageId }: { readonly nodeId: number; readonly storageId: string },
): string | undefined =>
  configurations.some(({ formerDisks = [] }) => formerDisks.includes(storageId))
    ? removedReason(nodeId)
    : undefined;
