/** Tells the layers above the engine what becomes of the groups, the peers and the node. */

import type { StateMachine } from '@gaios/sm-base';
import type { GroupInfo } from '../api/types.ts';
import type { ControlledGroup } from '../group/served-group.ts';

/** A listener has the methods for the events that concern it. It cannot refuse or delay an event. */
export interface RuntimeListener {
  started?(group: ControlledGroup): void;
  /** A group that runs has got another machine. */
  added?(group: ControlledGroup, machine: StateMachine): void;
  /** The group has executed something, or its leader may have changed. */
  changed?(groupIdx: number): void;
  stalled?(groupIdx: number): void;
  ended?(groupIdx: number): void;
  /** The directory has a new entry for some group of the cluster. */
  listed?(group: GroupInfo): void;
  peerUp?(nodeId: number): void;
  peerDown?(nodeId: number): void;
  /** The node is about to wait for the calls under way. A start that has failed leaves this step out. */
  draining?(): void;
  /** The node is about to stop its groups. They may still execute until they have stopped. */
  closing?(): void;
}

/** Passes each event to the listeners, synchronously and in their order. */
export class RuntimeListeners implements Required<RuntimeListener> {
  readonly #all: RuntimeListener[] = [];

  /** Adds a listener behind those that are there. */
  append(listener: RuntimeListener): void {
    this.#all.push(listener);
  }

  /** Adds a listener in front of those that are there. */
  prepend(listener: RuntimeListener): void {
    this.#all.unshift(listener);
  }

  started(group: ControlledGroup): void {
    for (const each of this.#all) each.started?.(group);
  }

  added(group: ControlledGroup, machine: StateMachine): void {
    for (const each of this.#all) each.added?.(group, machine);
  }

  changed(groupIdx: number): void {
    for (const each of this.#all) each.changed?.(groupIdx);
  }

  stalled(groupIdx: number): void {
    for (const each of this.#all) each.stalled?.(groupIdx);
  }

  ended(groupIdx: number): void {
    for (const each of this.#all) each.ended?.(groupIdx);
  }

  listed(group: GroupInfo): void {
    for (const each of this.#all) each.listed?.(group);
  }

  peerUp(nodeId: number): void {
    for (const each of this.#all) each.peerUp?.(nodeId);
  }

  peerDown(nodeId: number): void {
    for (const each of this.#all) each.peerDown?.(nodeId);
  }

  draining(): void {
    for (const each of this.#all) each.draining?.();
  }

  closing(): void {
    for (const each of this.#all) each.closing?.();
  }
}
