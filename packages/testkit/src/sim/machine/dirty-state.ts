/** Checks that a node uses a machine that has thrown halfway only after it has loaded another state into it (O23). */

import type { Place } from '../checkers/operations.ts';
import { violated } from '../checkers/violation.ts';

/** For the machines of one replica in one process. A rebuild may concern several of them. */
export class DirtyState {
  /** The operation of which a machine's state has a part, by smId. */
  readonly #threwAt = new Map<number, Place>();
  /** The furthest operation that has thrown, until it is executed. Earlier ones are executed again in a rebuild. */
  #rebuiltUpTo: Place | undefined;

  /** Whether the operation that has thrown is still to be executed. */
  get isRecovering(): boolean {
    return this.#rebuiltUpTo !== undefined || this.#threwAt.size > 0;
  }

  threw(smId: number, place: Place): void {
    this.#threwAt.set(smId, place);
    if (!this.#isRepeated(place)) this.#rebuiltUpTo = place;
  }

  /** The node executes, asks, hashes or copies the state. */
  used(method: string, smId: number): void {
    const threwAt = this.#threwAt.get(smId);
    if (threwAt === undefined) return;
    const { groupIdx, instanceId, batchIndex } = threwAt;
    const place = `${groupIdx}/${instanceId}.${batchIndex}`;
    violated(
      'dirty',
      `${method} of machine ${smId} is called on the state that a throw at ${place} has left`,
    );
  }

  /** Returns false if the operation was executed before, and is repeated in a rebuild. */
  executed(place: Place): boolean {
    if (this.#isRepeated(place)) return false;
    this.#rebuiltUpTo = undefined;
    return true;
  }

  /** Returns false if the load begins a rebuild. */
  loaded(smId: number, groupIdx: number, instanceId: number): boolean {
    this.#threwAt.delete(smId);
    return this.executed({ groupIdx, instanceId, batchIndex: Infinity });
  }

  #isRepeated({ instanceId, batchIndex }: Place): boolean {
    const end = this.#rebuiltUpTo;
    if (end === undefined) return false;
    return instanceId === end.instanceId ? batchIndex < end.batchIndex : instanceId < end.instanceId;
  }
}
