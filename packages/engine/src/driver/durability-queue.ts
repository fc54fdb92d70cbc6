/**
 * Holds back each effect of one group until the write that the effect depends on is durable (ordering rules 1 and 6 in
 * docs/internals/invariants.md). The writes of a group become durable in order, so a single sequence number tells which
 * of them are durable.
 */

import {
  appended,
  NONE,
  withoutFirst,
  type ChosenInstance,
  type InstalledCheckpoint,
  type Load,
  type Send,
  type WriteSeq,
} from '@gaios/core';

/** Where effects go when they are released. */
export interface DurabilityTarget {
  send(send: Send): void;
  chosen(instances: readonly ChosenInstance[]): void;
  load(load: Load): void;
  readonly installations: {
    /** Called when the installation of a checkpoint is durable. The checkpoint replaces the log up to this instance. */
    durable(instanceId: number): void;
  };
}

interface HeldChosen {
  readonly after: WriteSeq;
  readonly instances: readonly ChosenInstance[];
}

interface Waiting {
  readonly after: WriteSeq;
  readonly done: () => void;
}

export class DurabilityQueue {
  readonly #to: DurabilityTarget;
  #durable: WriteSeq = 0;
  #sends: readonly Send[] = NONE;
  #loads: readonly Load[] = NONE;
  #chosen: readonly HeldChosen[] = NONE;
  #installed: readonly InstalledCheckpoint[] = NONE;
  #waiting: readonly Waiting[] = NONE;

  constructor(to: DurabilityTarget) {
    this.#to = to;
  }

  send(send: Send): void {
    if (send.after <= this.#durable) this.#to.send(send);
    else this.#sends = appended(this.#sends, send);
  }

  load(load: Load): void {
    if (load.after <= this.#durable) this.#to.load(load);
    else this.#loads = appended(this.#loads, load);
  }

  /**
   * Passes chosen instances on once the write `after` is durable. They keep their order, so they also wait for earlier
   * instances that are still held back.
   */
  chosen(instances: readonly ChosenInstance[], after: WriteSeq): void {
    if (instances.length === 0) return;
    if (after <= this.#durable && this.#chosen.length === 0) this.#to.chosen(instances);
    else this.#chosen = appended(this.#chosen, { after, instances });
  }

  installed(installed: InstalledCheckpoint): void {
    if (installed.after <= this.#durable) this.#to.installations.durable(installed.instanceId);
    else this.#installed = appended(this.#installed, installed);
  }

  /** Calls `done` when the write is durable, and never if the group stops before. */
  wait(waiting: Waiting): void {
    if (waiting.after <= this.#durable) waiting.done();
    else this.#waiting = appended(this.#waiting, waiting);
  }

  /** Records that the group's writes up to `upTo` are durable, and releases the effects that waited for them. */
  persisted(upTo: WriteSeq): void {
    this.#durable = upTo;
    const sends = this.#sends;
    this.#sends = NONE;
    for (const send of sends) this.send(send);
    const loads = this.#loads;
    this.#loads = NONE;
    for (const load of loads) this.load(load);
    const installed = this.#installed;
    this.#installed = NONE;
    for (const each of installed) this.installed(each);
    const waiting = this.#waiting;
    this.#waiting = NONE;
    for (const each of waiting) this.wait(each);
    for (let first = this.#chosen[0]; first !== undefined && first.after <= upTo; first = this.#chosen[0]) {
      this.#chosen = withoutFirst(this.#chosen);
      this.#to.chosen(first.instances);
    }
  }

  /** Discards all effects that are held back. Called when the group has stopped. */
  clear(): void {
    this.#sends = NONE;
    this.#loads = NONE;
    this.#chosen = NONE;
    this.#installed = NONE;
    this.#waiting = NONE;
  }
}
