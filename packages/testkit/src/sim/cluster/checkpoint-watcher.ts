/**
 * Checks what nodes report and do about their checkpoints. Unless a fault explains it, no checkpoint is damaged, and
 * none differs from the checkpoint of another node. No log is cut off without a checkpoint that survives any crash.
 */

import { GaiosError, type GroupWrite, type Logger } from '@gaios/sm-base';
import { MATCHED_LOG_LINES } from '@gaios/sm-base/internal';
import type { Node, NodeEvents } from 'gaios';
import { checkLastCopy, type CopyDisk } from '../checkers/last-copy.ts';
import type { LogChecker } from '../checkers/log.ts';
import type { Shipping, Shipper } from '../checkers/shipping.ts';
import { SimViolation, violated } from '../checkers/violation.ts';
import { ExpectedFailures, type FailureCause } from './expected-failures.ts';
import type { SimDisk } from '../machine/disk.ts';

type CheckpointFailure = NodeEvents['checkpointFailed'][0];

/** A node, its life and its disk. */
type SeenNode = Shipper & {
  readonly disk: Pick<SimDisk, 'storageId' | 'checkpoints' | 'isDamaged'> &
    Partial<Pick<SimDisk, 'damagedPaths' | 'onDeleted'>>;
};

export interface CheckpointWatcherParts {
  readonly logs: readonly LogChecker[];
  readonly shipping: Shipping;
  tell(nodeId: number, text: string): void;
  fail(error: unknown): void;
}

export interface CheckpointCounts {
  made: number;
  sent: number;
  installed: number;
  failed: number;
  cleanings: number;
}

const idsOf = (members: readonly { readonly nodeId: number }[]): number[] =>
  members.map(({ nodeId }) => nodeId);

/** Whether an error was caused by a failing disk. */
const isOfDisk = (error: unknown): boolean =>
  error instanceof GaiosError && (error.code.startsWith('STORAGE_') || isOfDisk(error.cause));

/**
 * Reasons with which a transfer may end. Plain reasons need no explanation. The others are allowed only if files fail
 * or were damaged.
 */
const PLAIN_REASONS = new Set(['silence', 'unknown-transfer', 'gone', 'busy', 'aborted']);
const FILE_REASONS = new Set(['io', 'full', 'damaged']);
const DAMAGE_REASONS = new Set(['hash', 'damaged', 'other']);

export class CheckpointWatcher {
  readonly counts: CheckpointCounts = { made: 0, sent: 0, installed: 0, failed: 0, cleanings: 0 };
  /** Whether the nodes of this run have files. */
  isOn = false;
  readonly excuses = new ExpectedFailures();
  readonly #parts: CheckpointWatcherParts;
  /** The nodes that have booted. */
  readonly #nodes = new Set<SeenNode>();
  /** The node of each disk that has run, by its storage id. */
  readonly #disks = new Map<string, number>();
  /** The disk that has last taken a checkpoint, by sender, group and receiver. */
  readonly #takers = new Map<string, string>();
  /** The files of each node that were damaged when its process booted. A later flip may come after they are read. */
  readonly #damagedAtBoot = new Map<number, readonly string[] | undefined>();
  /** The last version of the members that each process has reported, by life and group. */
  readonly #versions = new Map<string, number>();

  constructor(parts: CheckpointWatcherParts) {
    this.#parts = parts;
  }

  started(node: SeenNode, running: Node): void {
    if (!this.isOn) return;
    const { nodeId, life } = node;
    this.#disks.set(node.disk.storageId, nodeId);
    this.#trusts(node, running);
    const tell = (text: string): void => this.#parts.tell(nodeId, text);
    for (const { groupIdx, membershipVersion } of running.status().groups)
      this.#versions.set(`${life}/${groupIdx}`, membershipVersion);
    running.on('membershipChange', ({ groupIdx, members, version }) => {
      this.#versions.set(`${life}/${groupIdx}`, version);
      this.#parts.shipping.members(life, groupIdx, idsOf(members));
    });
    running.on('checkpointMade', ({ groupIdx, id }) => {
      this.counts.made++;
      tell(`group ${groupIdx}: makes checkpoint ${id}`);
    });
    running.on('checkpointSent', ({ groupIdx, to, id }) => {
      this.counts.sent++;
      tell(`group ${groupIdx}: has sent checkpoint ${id} to ${to}`);
    });
    running.on('checkpointInstalled', ({ groupIdx, from, id }) => {
      this.counts.installed++;
      tell(`group ${groupIdx}: installs checkpoint ${id} of ${from}`);
    });
    running.on('checkpointCaughtUp', ({ groupIdx, from }) =>
      tell(`group ${groupIdx}: has caught up behind the checkpoint of ${from}`),
    );
    running.on('needsCheckpoint', ({ groupIdx, from }) =>
      tell(`group ${groupIdx}: needs a checkpoint: its log misses ${from}`),
    );
    running.on('checkpointFailed', (failure) => this.#failed(node, failure));
    running.on('checkpointDivergence', ({ groupIdx, instanceId, peer, differences }) => {
      if (this.excuses.has('fork', [nodeId], groupIdx)) return;
      this.#fail(
        'checkpoint',
        `nodes ${nodeId} and ${peer} have made different checkpoints of instance ${instanceId} in group ${groupIdx}: ${differences.join('; ')}. ` +
          'If equal states may have different files, give the machine a stateHash. Otherwise the states differ.',
      );
    });
  }

  /** Call when a process boots. Logs what happens at its start, before anybody can listen to events. */
  loggerOf(node: SeenNode): Logger {
    this.#damagedAtBoot.set(node.nodeId, node.disk.damagedPaths);
    this.#nodes.add(node);
    node.disk.onDeleted = (groupIdx, instanceId) => this.#deleted(node, groupIdx, instanceId);
    return {
      log: (_level, message, facts) => {
        if (message !== MATCHED_LOG_LINES.checkpointRemoved) return;
        const { groupIdx, id, error } = facts as { groupIdx: number; id: string; error: Error };
        this.#parts.tell(node.nodeId, `group ${groupIdx}: removes checkpoint ${id}: ${error.message}`);
        if ((['damage', 'fork'] as const).some((kind) => this.excuses.has(kind, [node.nodeId], groupIdx)))
          return;
        this.#fail(
          'checkpoint',
          `node ${node.nodeId} removes ${groupIdx}/${id}, and no file was damaged: ${error.message}`,
        );
      },
    };
  }

  #deleted({ nodeId }: SeenNode, groupIdx: number, instanceId: number): void {
    try {
      checkLastCopy(
        { nodeId, groupIdx, instanceId },
        [...this.#nodes].map(({ disk }) => disk as SeenNode['disk'] & CopyDisk),
      );
    } catch (error) {
      this.#parts.fail(error);
    }
  }

  /** Called when a node asks a sender to begin a transfer. */
  takes({ nodeId, disk }: SeenNode, sender: number, groupIdx: number): void {
    this.#takers.set(`${sender}/${groupIdx}/${nodeId}`, disk.storageId);
  }

  /** Called when a write that may delete log reaches the disk. `chosenBefore` is how far the disk was before it. */
  cleaning(node: SeenNode, { groupIdx, deleteBelow }: GroupWrite, chosenBefore?: number): void {
    if (!this.isOn || deleteBelow === undefined) return;
    const { nodeId, disk } = node;
    const { logs, shipping } = this.#parts;
    const log = logs[groupIdx] as LogChecker;
    const isInstallation = deleteBelow > (chosenBefore ?? log.chosenUpTo(nodeId, disk.storageId)) + 1;
    this.counts.cleanings++;
    const newest = Math.max(0, ...disk.checkpoints(groupIdx));
    if (newest < deleteBelow - 1) {
      violated(
        'cleaning',
        `node ${nodeId} deletes its log of group ${groupIdx} below ${deleteBelow}, but its last checkpoint is at ${newest}`,
      );
    }
    if (isInstallation) return;
    // A sender lets go of a node when its removal is chosen, but reports the removal only when it is executed.
    const reported = this.#versions.get(`${node.life}/${groupIdx}`) ?? 0;
    for (const { version, members, outgoing = [] } of log.applied.map(({ after }) => after))
      if (version > reported) shipping.members(node.life, groupIdx, idsOf([...members, ...outgoing]));
    if (this.excuses.has('purge', [nodeId], groupIdx))
      shipping.members(node.life, groupIdx, this.#membersWithout(nodeId, groupIdx, deleteBelow - 1));
    shipping.cleaned(node, groupIdx, deleteBelow);
  }

  /** The members that have not had the log up to this instance, on the disk that took the sender's checkpoint or a later one. */
  #membersWithout(sender: number, groupIdx: number, instanceId: number): number[] {
    const log = this.#parts.logs[groupIdx] as LogChecker;
    const { members, outgoing = [] } = log.configuration;
    const has = (nodeId: number): boolean => {
      const disks = [...this.#disks].flatMap(([storageId, owner]) => (owner === nodeId ? storageId : []));
      const taker = disks.indexOf(this.#takers.get(`${sender}/${groupIdx}/${nodeId}`) ?? '');
      return disks.slice(Math.max(0, taker)).some((disk) => log.hasConcluded(nodeId, disk, instanceId));
    };
    return [...members, ...outgoing].flatMap(({ nodeId }) => (has(nodeId) ? [] : nodeId));
  }

  /** Checks that a starting process accepts no checkpoint with a damaged manifest. */
  #trusts({ nodeId, disk }: SeenNode, running: Node): void {
    const wasDamaged = (path: string): boolean =>
      disk.isDamaged(path) && this.#damagedAtBoot.get(nodeId)?.includes(path) !== false;
    for (const { groupIdx } of running.status().groups) {
      const trusted = running.listCheckpoints(groupIdx);
      const damaged = trusted.find(({ id }) => wasDamaged(`/checkpoints/${groupIdx}/${id}/manifest`));
      if (damaged === undefined) continue;
      this.#fail(
        'checkpoint',
        `node ${nodeId} starts with ${groupIdx}/${damaged.id}, whose manifest is damaged`,
      );
    }
  }

  #failed({ nodeId }: SeenNode, failure: CheckpointFailure): void {
    const { groupIdx, stage, peer, reason, error } = failure;
    this.counts.failed++;
    this.#parts.tell(nodeId, `group ${groupIdx}: a checkpoint fails (${stage}, ${peer}): ${reason}`);
    if (this.#isExplained(nodeId, failure)) return;
    const cause = error instanceof Error ? `\n${error.stack ?? error.message}` : '';
    this.#fail(
      'checkpoint',
      `a checkpoint of group ${groupIdx} fails on node ${nodeId} at the stage "${stage}": ${reason}${cause}`,
    );
  }

  /** Whether a fault of this node, or of its peer in the transfer, explains the failure. */
  #isExplained(nodeId: number, { groupIdx, stage, peer, reason, error }: CheckpointFailure): boolean {
    const has = (kind: FailureCause, ...nodeIds: number[]): boolean =>
      this.excuses.has(kind, nodeIds, groupIdx);
    if (error instanceof GaiosError && error.code === 'CLOSED') return true;
    if (isOfDisk(error) && has('files', nodeId)) return true;
    if (stage === 'make') return has('machines', nodeId);
    if (reason === 'checksum') return has('chunks', nodeId, peer);
    if (reason === 'install') return has('damage', nodeId);
    // A sender that cannot read its files only reports that they are damaged.
    if (FILE_REASONS.has(reason) && has('files', nodeId, peer)) return true;
    return PLAIN_REASONS.has(reason) || (DAMAGE_REASONS.has(reason) && has('damage', nodeId, peer));
  }

  #fail(check: string, sentence: string): void {
    this.#parts.fail(new SimViolation(check, sentence));
  }
}
