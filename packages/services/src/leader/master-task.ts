/** Runs a task of `node.whileMaster` in one group: once for each mastership, and never twice at the same time. */

import type { ServedGroup, NodeContext } from '@gaios/engine/internal';
import type { MasterTask } from '../api/machine-types.ts';
import { Mastership } from './mastership.ts';

/** The wait before a task that failed is started again, ms. */
const RESTART_MS = 1_000;

export class MasterTaskRunner {
  readonly #group: ServedGroup;
  readonly #shared: NodeContext;
  readonly #task: MasterTask;
  readonly #mastership: Mastership;
  /** Shared with the runner of the group's last life on this node, whose run may outlast it. */
  readonly #turn: { isRunning: boolean };
  /** The mastership for which the task has done its work. */
  #doneFor: AbortSignal | undefined;
  #notBeforeMs = 0;

  constructor(group: ServedGroup, shared: NodeContext, task: MasterTask, earlier?: MasterTaskRunner) {
    this.#turn = earlier === undefined ? { isRunning: false } : earlier.#turn;
    this.#group = group;
    this.#shared = shared;
    this.#task = task;
    this.#mastership = new Mastership(group, shared, () => this.review());
  }

  review(): void {
    const signal = this.#mastership.check();
    if (signal === undefined || signal === this.#doneFor || this.#turn.isRunning) return;
    if (this.#shared.clock.monotonicMs() >= this.#notBeforeMs) void this.#run(signal);
  }

  stop(): void {
    this.#mastership.stop();
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { clock, telemetry } = this.#shared;
    const { groupIdx, master } = this.#group;
    const { version } = master.known;
    this.#turn.isRunning = true;
    // Not within the turn of the group.
    await Promise.resolve();
    try {
      if (!signal.aborted) await this.#task({ signal, version });
      this.#doneFor = signal;
    } catch (error) {
      if (!signal.aborted) {
        telemetry.log('error', 'a whileMaster task failed, and will be restarted', { groupIdx, error });
        this.#notBeforeMs = clock.monotonicMs() + RESTART_MS;
      }
    }
    this.#turn.isRunning = false;
    this.review();
  }
}
