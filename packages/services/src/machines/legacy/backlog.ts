/**
 * Decides which commands of a `Machine` or `SqliteMachine` run although the outbox is full (docs/effects.md, "The
 * backlog"). The decision is written into the entry, so it need not be the same on all nodes.
 */

import { awaitedMembers } from '@gaios/engine/internal';
import { isBacklogFull } from '@gaios/machine';
import type { LocalMachine } from '../local-machine.ts';
import { nodesInWords } from '../peer-code.ts';

/** The least time between two attempts to learn whether all members read the entry, ms. */
const ASK_AGAIN_MS = 1_000;

export class Backlog {
  readonly #machine: LocalMachine;
  /** The commands that have added effects in this process. A `Machine` cannot try one out and undo it. */
  readonly #adding = new Set<string>();
  #wasFull = false;
  #lookedAt = -1;
  #asking: Promise<void> | undefined;
  #askedMs = -Infinity;
  #hasWarned = false;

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

  addedEffect(command: string): void {
    this.#adding.add(command);
  }

  /** Whether the command is to run even if the outbox is full. The promise never rejects. */
  isIgnoredBy(name: string, isOfPerformer: boolean): boolean | Promise<boolean> {
    if (!this.wasFull || (this.#adding.has(name) && !isOfPerformer)) return false;
    if (this.#doubtful.length === 0) return true;
    const nowMs = this.#machine.shared.clock.monotonicMs();
    if (this.#asking === undefined && nowMs < this.#askedMs + ASK_AGAIN_MS) return false;
    this.#asking ??= this.#ask();
    return this.#asking.then(() => this.#doubtful.length === 0);
  }

  /** The members that may run Gaios 0.2.0, which would stall at the entry. */
  get #doubtful(): readonly number[] {
    const { group, shared } = this.#machine;
    return awaitedMembers(shared, group).filter((nodeId) => !shared.peerCode.readsFormat2(nodeId));
  }

  async #ask(): Promise<void> {
    const { replica, facts, shared } = this.#machine;
    await shared.peerCode.survey(replica, facts, this.#doubtful);
    this.#asking = undefined;
    const doubtful = this.#doubtful;
    if (doubtful.length === 0) return;
    this.#askedMs = shared.clock.monotonicMs();
    const message = `a full outbox refuses all commands until Gaios 0.3.0 or later is running on ${nodesInWords(doubtful)}`;
    if (!this.#hasWarned) shared.telemetry.log('warn', message, facts);
    this.#hasWarned = true;
  }
}
