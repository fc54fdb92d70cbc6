/** Checks that only masters perform effects, and that no replay of the log does. */

import { decodeEntry } from '@gaios/machine';
import type { Operations } from '@gaios/testkit-base/internal';
import { violated } from '@gaios/testkit-base/util/internal';
import type { EffectContext, Node } from 'gaios';

export class Effects {
  readonly #operations: Operations;
  /** By id, the position in its group's history of the first operation that removes the effect. */
  readonly #removals = new Map<string, number>();
  /** By group, how much of the history was searched for removals. */
  readonly #searched = new Map<number, number>();

  constructor(operations: Operations) {
    this.#operations = operations;
  }

  /**
   * `countAtStart` operations had been executed somewhere when the process started. A master has executed them all,
   * while a later removal may race with its attempt.
   */
  attempted(node: Node, { id, groupIdx }: EffectContext, countAtStart: number): void {
    if (!node.isMaster(groupIdx))
      violated('effects', `node ${node.nodeId} performs ${id}, and is not the master`);
    this.#search(groupIdx);
    if ((this.#removals.get(id) ?? Infinity) < countAtStart)
      violated('effects', `node ${node.nodeId} performs ${id}, which was removed before it started`);
  }

  #search(groupIdx: number): void {
    const history = this.#operations.history(groupIdx);
    for (let at = this.#searched.get(groupIdx) ?? 0; at < history.length; at++) {
      const { value = '', result = '' } = history[at] ?? {};
      const entry = decodeEntry(Buffer.from(value, 'latin1'));
      // An entry is void if an upgrade has overtaken it.
      if (entry?.kind !== 'performed' || result.startsWith('early')) continue;
      for (const [, id] of entry.effects) if (!this.#removals.has(id)) this.#removals.set(id, at);
    }
    this.#searched.set(groupIdx, history.length);
  }
}
