/** What the recipes' machines have done, found by executing the log of a group once more. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { isRejection } from '@gaios/handles/internal';
import { replicaOf, type MachineReplica } from '@gaios/machine';
import { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';
import type { MapChange, MapEvent } from '@gaios/recipes';
import type { StateMachine } from '@gaios/sm-base';
import type { ExecutedOperation } from '@gaios/testkit/sim';

export interface Outcome {
  readonly receipt: number;
  readonly error?: string;
}

/** The fields of all the recipes' arguments that the checkers read. */
export interface Argument extends Outcome {
  readonly key: string;
  /** This and `body` are the id of the call. */
  readonly value?: number;
  readonly body?: number;
  readonly ttlMs?: number;
  readonly expiresAt?: number;
  readonly keepExpiry?: boolean;
  /** Of an increment, whose id it is. */
  readonly by?: number;
  readonly name: string;
  readonly token: bigint;
  readonly id: number;
  readonly visibilityMs?: number;
  readonly attemptsMax: number;
  readonly priority?: number;
  readonly deduplicationId?: string;
  readonly jobs: readonly Argument[];
  readonly changes: readonly MapChange<number>[];
  readonly lease: string;
  readonly ticket?: string;
  readonly tickets: readonly string[];
  readonly previous?: Outcome;
}

/** One run of the handler of a command or timer that was not rejected. */
export interface Step<Event> {
  readonly name: string;
  readonly argument: Argument;
  readonly result: unknown;
  readonly events: readonly Event[];
  /** Of the caller. */
  readonly subject: string | undefined;
  /** The agreed time, and the clock of durations. */
  readonly nowMs: number;
  readonly elapsedMs: number;
}

export type LockStep = Step<LockMachine['~event']>;
export type QueueStep = Step<QueueMachine['~event']>;

export interface Machines {
  readonly lock: LockMachine;
  readonly queue: QueueMachine;
  readonly map: MapMachine;
}

export interface Log {
  readonly map: readonly Step<MapEvent>[];
  readonly lock: readonly LockStep[];
  readonly queue: readonly QueueStep[];
  /** As they are at the end, when version 2 is in force. */
  readonly machines: Machines;
}

/** `visit` sees the machines after each number of operations. */
export const logOf = (
  history: readonly ExecutedOperation[],
  groupIdx: number,
  visit: (machines: Machines, executed: number) => void,
): Log => {
  const machines = {
    lock: new LockMachine(),
    queue: new QueueMachine(),
    map: new MapMachine(),
  };
  const [lock, queue, map] = [
    recorderOf(machines.lock),
    recorderOf(machines.queue),
    recorderOf(machines.map),
  ];
  for (const [index, operation] of history.entries()) {
    for (const { execute } of [lock, queue, map]) execute(operation, groupIdx);
    visit(machines, index + 1);
  }
  return { lock: lock.steps, queue: queue.steps, map: map.steps, machines } as Log;
};

/** The recipes put values into results and events without decoding them. */
const asSent = (value: unknown): unknown => decodeValue(encodeValue(value));

const recorderOf = (machine: StateMachine) => {
  const replica = replicaOf(machine) as MachineReplica;
  const steps: Step<unknown>[] = [];
  const ofEntry: Omit<Step<unknown>, 'nowMs' | 'elapsedMs'>[] = [];
  let events: unknown[] = [];
  for (const definition of replica.versions.all) {
    const emit = definition.emit.bind(definition);
    definition.emit = (event) => emit((events.push(asSent(event)), event));
    for (const [name, member] of definition.members) {
      if (member.kind !== 'command' && member.kind !== 'timer') continue;
      const { handler } = member;
      const recorded = (argument: Argument, at: unknown): unknown => {
        events = [];
        const result = handler(argument, at as never);
        if (!isRejection(result))
          ofEntry.push({
            name,
            argument,
            result: asSent(result),
            events,
            subject: (at as { caller?: { subject: string } }).caller?.subject,
          });
        return result;
      };
      Object.assign(member, { handler: recorded });
    }
  }
  const execute = (
    { smId, value, instanceId, batchIndex, nowMs }: ExecutedOperation,
    groupIdx: number,
  ): void => {
    if (smId !== machine.smId) return;
    machine.execute(Buffer.from(value, 'latin1'), { groupIdx, instanceId, batchIndex, nowMs });
    const elapsedMs = replica.header(groupIdx).strict?.elapsedMs ?? 0;
    steps.push(...ofEntry.splice(0).map((step) => ({ nowMs, elapsedMs, ...step })));
  };
  return { steps, execute };
};
