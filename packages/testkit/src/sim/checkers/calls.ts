/**
 * Checks what callers were told about their proposals. A result must belong to the caller's own value, at the place
 * where the value was executed. Acknowledged values must stay, and values reported as not executed must never be
 * executed. At the end, every call must have ended.
 */

import type { Outcome } from '@gaios/sm-base';
import type { Operations, Place, Proposer } from './operations.ts';
import { violated } from './violation.ts';

export interface ProposeCall extends Proposer {
  readonly id: number;
  readonly groupIdx: number;
  readonly values: readonly string[];
}

export interface CallResult {
  readonly instanceId: number;
  readonly batchIndex: number;
  /** The result as text. */
  readonly result: string;
}

export type CallEnd =
  | { readonly kind: 'ok'; readonly results: readonly CallResult[] }
  | { readonly kind: 'failed'; readonly outcome: Outcome | undefined; readonly code: string };

/** Whether a call with this error goes on at the slot's present place. */
export const isOfMove = (code: string): boolean => code === 'SLOT_MOVED' || code === 'SLOT_REQUIRED';

export class Calls {
  readonly #operations: Operations;
  readonly #open = new Map<number, ProposeCall>();
  /** Calls that were certainly executed, because they were acknowledged or failed with the outcome `executed`. */
  readonly #executed: ProposeCall[] = [];

  constructor(operations: Operations) {
    this.#operations = operations;
  }

  get open(): number {
    return this.#open.size;
  }

  began(call: ProposeCall): void {
    this.#open.set(call.id, call);
    for (const value of call.values) this.#operations.proposed(call.groupIdx, call, value);
  }

  ended(id: number, end: CallEnd): void {
    const call = this.#open.get(id) ?? violated('calls', `call ${id} ends twice, or never began`);
    this.#open.delete(id);
    if (end.kind === 'ok') return this.#acknowledged(call, end.results);
    const { outcome, code } = end;
    if (outcome === undefined) violated('calls', `call ${id} failed with ${code} and no outcome`);
    if (outcome === 'executed') this.#executed.push(call);
    if (outcome === 'not-executed') {
      for (const value of call.values) this.#operations.refused(call.groupIdx, value, isOfMove(code));
    }
  }

  /** The caller's process is gone, so nobody receives the answer. */
  orphaned({ nodeId, boot }: Proposer): void {
    for (const [id, call] of this.#open) {
      if (call.nodeId === nodeId && call.boot === boot) this.#open.delete(id);
    }
  }

  /** Called at the end of a run. */
  finish(): void {
    for (const { id, nodeId, groupIdx, values } of this.#open.values()) {
      violated(
        'calls',
        `call ${id} of node ${nodeId} to group ${groupIdx} (${values.join(', ')}) never ends`,
      );
    }
    for (const { id, groupIdx, values } of this.#executed) {
      for (const value of values) {
        if (this.#operations.placeOf(groupIdx, value) !== undefined) continue;
        violated('durability', `${value} of call ${id} was reported as executed, but is not`);
      }
    }
  }

  #acknowledged(call: ProposeCall, results: readonly CallResult[]): void {
    if (results.length !== call.values.length) {
      violated('calls', `call ${call.id} has ${results.length} results for ${call.values.length} values`);
    }
    const instances = new Set(results.map(({ instanceId }) => instanceId));
    if (instances.size > 1) violated('calls', `the values of call ${call.id} are in several instances`);
    for (const [index, value] of call.values.entries()) {
      const result = results[index] as CallResult;
      const place = this.#operations.placeOf(call.groupIdx, value);
      if (place === undefined) violated('durability', `${value} was acknowledged before it was executed`);
      else if (!isAt(place, result) || place.result !== result.result) {
        violated(
          'results',
          `${value} is at ${place.instanceId}.${place.batchIndex} with result ${place.result}; its proposer got ` +
            `${result.result} of ${result.instanceId}.${result.batchIndex}`,
        );
      }
    }
    this.#executed.push(call);
  }
}

const isAt = (place: Place, { instanceId, batchIndex }: CallResult): boolean =>
  place.instanceId === instanceId && place.batchIndex === batchIndex;
