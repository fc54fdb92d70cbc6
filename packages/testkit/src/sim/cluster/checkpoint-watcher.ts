/**
 * Checks what nodes report and do about their checkpoints. Unless a fault explains it, no checkpoint is damaged, and
 * none differs from the checkpoint of another node.
 */

import { GaiosError, type Logger } from '@gaios/sm-base';
import { MATCHED_LOG_LINES } from '@gaios/sm-base/internal';
import type { Node, NodeEvents } from 'gaios/engine';
import { SimViolation } from '../checkers/violation.ts';
import { ExpectedFailures, type FailureCause } from './expected-failures.ts';
import type { WatchedNode } from './observer.ts';

type CheckpointFailure = NodeEvents['checkpointFailed'][0];

type SeenNode = Pick<WatchedNode, 'nodeId'>;

export interface CheckpointWatcherParts {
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

  constructor(parts: CheckpointWatcherParts) {
    this.#parts = parts;
  }

  started(node: SeenNode, running: Node): void {
    if (!this.isOn) return;
    const { nodeId } = node;
    const tell = (text: string): void => this.#parts.tell(nodeId, text);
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

  /** Called when a node deletes log. */
  cleaned(): void {
    if (this.isOn) this.counts.cleanings++;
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
