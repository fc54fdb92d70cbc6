/** Notices that the outbox of a machine has been full. */

import { isBacklogFull } from '@gaios/machine';
import type { LocalMachine } from './local-machine.ts';

export class Backlog {
  readonly #machine: LocalMachine;
  #wasFull = false;
  #lookedAt = -1;

  constructor(machine: LocalMachine) {
    this.#machine = machine;
  }

  /**
   * Whether this process has seen the outbox full. An outbox under load stays close to its limit, so whether it is full now
   * says nothing about the moment at which a command is executed.
   */
  get wasFull(): boolean {
    const { executedUpTo } = this.#machine.group.executor;
    if (this.#wasFull || executedUpTo === this.#lookedAt) return this.#wasFull;
    this.#lookedAt = executedUpTo;
    this.#wasFull = this.#machine.peek((replica, at) => isBacklogFull(replica.header(at))) === true;
    return this.#wasFull;
  }
}
