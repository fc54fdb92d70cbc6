/** Checks the order of one caller's calls to one group (verify/README.md, "One caller, one order"). */

import type { Outcome } from '@gaios/sm-base';
import { violated } from '@gaios/testkit-base/internal';

/** A command as its caller has seen it. */
export interface Command {
  readonly id: string;
  readonly smId: number;
  /** False for a value of a machine on bytes. */
  readonly isOrdered: boolean;
  /** How many of the caller's commands had ended with `unknown` when it was called. */
  readonly unknownBefore: number;
  outcome: Outcome | undefined;
  /** If it has ended with `unknown`: how many commands its caller had called by then. */
  calledAtUnknown?: number;
}

/** The calls of one client, or of the handles of one node. */
export class CallerHistory {
  /** In call order. */
  readonly commands: Command[] = [];
  /** In the order in which they ended. */
  readonly unknown: Command[] = [];
  /** A node has refused or timed out a command, so others may have been sent again. */
  wasRefused = false;
}

export class OrderChecker {
  /** The place of each command in the log. All replicas execute in the same order, so the first execution tells it. */
  readonly #places = new Map<string, number>();
  /** The commands that must not run from now on, with the reason. */
  readonly #void = new Map<string, string>();
  readonly #violations: (readonly [check: string, message: string])[] = [];

  /** It records a violation and does not throw, since a handler calls it. */
  readonly executed = (id: string): void => {
    if (this.#places.has(id)) return;
    this.#places.set(id, this.#places.size);
    const why = this.#void.get(id);
    if (why !== undefined) this.#violations.push(['order', `${id} was executed after ${why}`]);
  };

  hasRun(id: string): boolean {
    return this.#places.has(id);
  }

  /** The command may have run already, but must not run later. */
  forbid(id: string, why: string): void {
    if (!this.#void.has(id)) this.#void.set(id, why);
  }

  /** A view has not shown a command of its own machine. */
  missed(id: string): void {
    if (this.hasRun(id))
      violated('order', `${id} was executed, but a later view of its caller has missed it`);
    this.forbid(id, 'a view of its caller had missed it');
  }

  /** `isCalm`: the run has had no fault, so the order also holds across machines. */
  check(name: string, history: CallerHistory, isCalm: boolean): void {
    const [first] = this.#violations;
    if (first !== undefined) violated(...first);
    const isAcross = isCalm && !history.wasRefused;
    const latest = new Map<number, Command>();
    let latestAcross: Command | undefined;
    let calledAtUnknown = 0;
    for (const [index, command] of history.commands.entries()) {
      const { id, smId, outcome } = command;
      // As the manual says, a command may be overtaken across machines if an earlier one ends with `unknown` after its call.
      const mayFallBehind = index < calledAtUnknown;
      calledAtUnknown = Math.max(calledAtUnknown, command.calledAtUnknown ?? 0);
      if (outcome === 'not-executed' && this.hasRun(id))
        violated('outcome', `${id} was executed, but ${name} was told otherwise`);
      if (outcome === 'executed' && !this.hasRun(id))
        violated('durability', `${id} has returned, but never ran`);
      if (!this.hasRun(id)) continue;
      for (const earlier of history.unknown.slice(0, command.unknownBefore))
        this.#checkPair(earlier, command, 'which was called after it had ended with unknown');
      if (!command.isOrdered) continue;
      for (const earlier of [latest.get(smId), latestAcross])
        if (earlier !== undefined) this.#checkPair(earlier, command, `which ${name} has called later`);
      latest.set(smId, command);
      if (isAcross && !mayFallBehind) latestAcross = command;
    }
  }

  #checkPair(earlier: Command, later: Command, relation: string): void {
    if ((this.#places.get(earlier.id) ?? -1) > (this.#places.get(later.id) as number))
      violated('order', `${earlier.id} was executed after ${later.id}, ${relation}`);
  }
}
