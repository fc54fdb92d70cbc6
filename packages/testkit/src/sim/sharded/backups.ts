/** Lets the nodes make backups, and remembers at which instance each has each group. */

import { Writable } from 'node:stream';
import { GaiosError } from '@gaios/sm-base';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Watcher } from '../cluster/watcher.ts';

const CHECKPOINT_MS = 3_000;

export class Backups {
  /** The instances of each backup, by `groupIdx`. */
  readonly made: ReadonlyMap<number, number>[] = [];
  lastError = '';
  readonly #watcher: Watcher;
  /** The process that is making a backup. */
  #busy: SimNode['process'];

  constructor(watcher: Watcher) {
    this.#watcher = watcher;
  }

  get isBusy(): boolean {
    return this.#busy?.isDead === false;
  }

  /** Does nothing if the node is down, or a backup is under way. */
  begin({ nodeId, node, process, isUp }: SimNode): void {
    if (node === undefined || process === undefined || !isUp || this.isBusy) return;
    const backUp = async (): Promise<void> => {
      const to = new Writable({ write: (_piece, _encoding, done) => done() });
      const { checkpoints } = await node.backup({ to, checkpointTimeoutMs: CHECKPOINT_MS });
      this.made.push(new Map(checkpoints.map(({ groupIdx, instanceId }) => [groupIdx, instanceId])));
      this.#watcher.tell(
        nodeId,
        `has made a backup at ${checkpoints.map(({ instanceId }) => instanceId).join(', ')}`,
      );
    };
    const failed = (error: unknown): void => {
      if (process.isDead) return;
      if (!(error instanceof GaiosError)) return this.#watcher.fail(error);
      this.lastError = error.message;
      this.#watcher.tell(nodeId, `a backup fails: ${error.code}`);
    };
    const ended = (): void => void (this.#busy === process && (this.#busy = undefined));
    this.#busy = process;
    process.enter(() => void backUp().catch(failed).finally(ended));
  }
}
