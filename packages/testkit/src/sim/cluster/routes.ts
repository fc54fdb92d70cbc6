/** Decides which group a call of the workload goes to, as a handle with a key does. */

import { encodeValue } from '@gaios/codec';
import { isKeyedMachine, keyGroupsOf } from '@gaios/engine/internal';
import { groupOfKey, slotOfKey } from '@gaios/handles/internal';
import type { SlotPlace, StateMachine } from '@gaios/sm-base';
import { violated } from '../checkers/violation.ts';
import type { KeyedProposal, WorkloadOperation } from '../workload/workload.ts';

export interface Route {
  readonly groupIdx: number;
  /** Set for a class whose slots can move. */
  readonly place?: SlotPlace;
}

export const canMove = (machine: StateMachine): boolean =>
  machine.exportSlot !== undefined && keyGroupsOf(machine) > 0;

/** It calls no machine. */
const isBarrier = (operation: WorkloadOperation): boolean =>
  operation.kind === 'read' && operation.barrier === true;

export class Routes {
  readonly #groupCount: number;
  /** The `static groups` of the classes that have them, by `smId`. */
  readonly #groups = new Map<number, number>();
  readonly #movable = new Set<number>();
  readonly #keyed = new Set<number>();
  /** What each process has learned of moves, by `smId/slot`. So a call often names a place that is over. */
  readonly #learned = new WeakMap<object, Map<string, Route>>();

  constructor(groupCount: number) {
    this.#groupCount = groupCount;
  }

  /** The ids of the classes with `exportSlot`. */
  get movable(): ReadonlySet<number> {
    return this.#movable;
  }

  add(machine: StateMachine): void {
    const groups = keyGroupsOf(machine);
    if (groups > 0) this.#groups.set(machine.smId, groups);
    if (canMove(machine)) this.#movable.add(machine.smId);
    if (isKeyedMachine(machine)) this.#keyed.add(machine.smId);
  }

  /** Puts the key into the value or the query of a `KeyedStateMachine`, as its handle does. */
  withKey(call: WorkloadOperation | KeyedProposal, index: number): WorkloadOperation {
    const { smId, key } = call;
    if (call.kind === 'read')
      return this.#keyed.has(smId) ? { ...call, query: this.queryFor(smId, key, call.query) } : call;
    if ('values' in call) return call;
    return { ...call, values: [encodeValue({ key, operation: call.operation, index }, { exact: true })] };
  }

  queryFor(smId: number, key: string | undefined, query: unknown): unknown {
    return this.#keyed.has(smId) ? { key, query } : query;
  }

  groupsOf(smId: number): number {
    // In a run with a single group, no call can miss the group of its key.
    if (this.#groupCount === 1 && !this.#movable.has(smId)) return 1;
    return this.#groups.get(smId) ?? this.#groupCount;
  }

  /** `drawn`: the group for a call that may go to any. @throws SimViolation */
  of(operation: WorkloadOperation, drawn: number, process: object): Route {
    const { smId, key, groupIdx } = operation;
    // For a class without `static groups`, a `key` that is no string is a note for the workload's own `check`.
    const isKeyless = key === undefined || (typeof key !== 'string' && !this.#groups.has(smId));
    if (isKeyless) return { groupIdx: this.#withoutKey(operation) ?? drawn };
    if (typeof key !== 'string' || groupIdx !== undefined)
      violated(
        'routing',
        `the \`key\` of an operation for machine ${smId} must be a string, without \`groupIdx\``,
      );
    const groups = this.groupsOf(smId);
    if (groups > this.#groupCount)
      violated(
        'routing',
        `machine ${smId} is spread over ${groups} groups, but \`groups\` is ${this.#groupCount}; leave that option out`,
      );
    const first = groupOfKey(key, groups);
    if (!this.#movable.has(smId) || isBarrier(operation)) return { groupIdx: first };
    const slot = slotOfKey(key, groups);
    return (
      this.#learned.get(process)?.get(`${smId}/${slot}`) ?? { groupIdx: first, place: { slot, epoch: 0 } }
    );
  }

  learn(process: object, smId: number, route: Required<Route>): void {
    const learned = this.#learned.get(process) ?? new Map<string, Route>();
    this.#learned.set(process, learned.set(`${smId}/${route.place.slot}`, route));
  }

  #withoutKey(operation: WorkloadOperation): number | undefined {
    const { smId, groupIdx } = operation;
    if (
      groupIdx !== undefined &&
      !(Number.isInteger(groupIdx) && groupIdx >= 0 && groupIdx < this.#groupCount)
    )
      violated('routing', `an operation names group ${groupIdx}, but \`groups\` is ${this.#groupCount}`);
    if (isBarrier(operation)) return groupIdx;
    if (this.#movable.has(smId))
      violated(
        'routing',
        `machine ${smId} has exportSlot, so each operation of the workload needs its \`key\``,
      );
    const groups = this.#groups.get(smId) ?? 1;
    if (groups > 1 && this.#groupCount > 1 && groupIdx === undefined)
      violated(
        'routing',
        `machine ${smId} has \`static groups = ${groups}\`, so each operation of the workload needs its \`key\`, or else a \`groupIdx\``,
      );
    return groupIdx;
  }
}
