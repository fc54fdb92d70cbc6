/** What the recipes' machines have done, found by executing the log of a group once more. */

import { decodeValue } from '@gaios/codec';
import { decodeEntry } from '@gaios/machine';
import type { Reply } from '@gaios/machine/caller';
import { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';
import type { LockEvent, MapEvent, QueueEvent } from '@gaios/recipes';
import type { StateMachine } from '@gaios/sm-base';
import type { ExecutedOperation } from '@gaios/testkit/sim';

/** The fields of all the recipes' arguments that the checkers read. */
export interface Argument {
  readonly key: string;
  /** This and `body` are the id of the call. */
  readonly value?: number;
  readonly body?: number;
  readonly ttlMs?: number;
  readonly name: string;
  readonly token: bigint;
  readonly receipt: number;
  readonly visibilityMs: number;
  readonly attemptsMax: number;
}

export interface Command {
  readonly name: string;
  readonly argument: Argument;
  /** Undefined for a rejection. */
  readonly result: unknown;
}

/** One entry of the log. Its events include those of the timers that fired before its command. */
export interface Step<Event> {
  readonly nowMs: number;
  /** Undefined for repeats, and for entries that are no commands. */
  readonly command: Command | undefined;
  readonly events: readonly Event[];
}

export interface Log {
  readonly map: readonly Step<MapEvent>[];
  readonly lock: readonly Step<LockEvent>[];
  readonly queue: readonly Step<QueueEvent>[];
  /** The ids of the jobs that the queue has at the end. */
  readonly jobs: ReadonlySet<number>;
}

export const logOf = (history: readonly ExecutedOperation[], groupIdx: number): Log => {
  const queues = new QueueMachine();
  const queue = stepsOf<QueueEvent>(queues, history, groupIdx);
  const jobs = [...queues.state.queues.values()].flatMap(({ delayed, ready, taken, dead }) =>
    [delayed, ready, taken, dead].flatMap((list) => [...list.values()].map(({ id }) => id)),
  );
  const map = stepsOf<MapEvent>(new MapMachine(), history, groupIdx);
  return { map, lock: stepsOf(new LockMachine(), history, groupIdx), queue, jobs: new Set(jobs) };
};

const stepsOf = <Event>(
  machine: StateMachine,
  history: readonly ExecutedOperation[],
  groupIdx: number,
): Step<Event>[] => {
  const events: Event[] = [];
  Object.assign(machine, { emit: (event: Event) => events.push(event) });
  const answered = new Set<string>();
  return history
    .filter(({ smId }) => smId === machine.smId)
    .map(({ value: text, instanceId, batchIndex, nowMs }) => {
      const value = Buffer.from(text, 'latin1');
      const reply = machine.execute(value, { groupIdx, instanceId, batchIndex, nowMs }) as Reply;
      const step = { nowMs, command: undefined, events: events.splice(0) };
      const entry = decodeEntry(value);
      if (entry?.kind !== 'command' || !['result', 'rejected'].includes(reply.status)) return step;
      // A copy with another result has run again.
      const answer = `${entry.session} ${entry.number} ${reply.value.join()}`;
      if (answered.has(answer)) return step;
      answered.add(answer);
      const result = reply.status === 'result' ? decodeValue(reply.value) : undefined;
      const command = { name: entry.name, argument: decodeValue(entry.argument) as Argument, result };
      return { nowMs, command, events: step.events };
    });
};
