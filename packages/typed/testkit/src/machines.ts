/** `TestMachines`: the imported classes of machines, without a cluster, for unit tests. */

import { decodeState, encodeValue } from '@gaios/codec';
import { invalid, type CallerClock } from '@gaios/handles/internal';
import { smIdOf, STRICT } from '@gaios/machine';
import type { MachineClass, StrictClass } from '@gaios/machine/caller';
import type { EffectOutcome, EffectResultOf, EffectsOf } from '@gaios/machine/caller';
import { MachineHandles } from '@gaios/machine/caller/internal';
import { whyLosesData, type ReleasedClass } from '@gaios/machine/internal';
import { checkNames, type OptionNames } from '@gaios/testkit-base/util/internal';
import type { Node } from 'gaios';
import { groupsOf } from './sim/objects.ts';
import type { SimulatedClass } from './sim/machine-options.ts';
import { Replicas } from './unit/replicas.ts';
import { serviceOf } from './unit/service.ts';

export interface TestMachinesOptions {
  /** The time at the start, in ms since 1970. Default: the beginning of 2030, UTC. */
  readonly nowMs?: number;
  /** Determines the ids and the random numbers of handlers. Default 1. */
  readonly seed?: number;
  /** Default: the highest `static groups` of the classes, or else 1. */
  readonly groupCount?: number;
}

const OPTIONS: OptionNames<TestMachinesOptions> = { nowMs: true, seed: true, groupCount: true };

/** An entry of an outbox. The test takes the place of its performer. */
export interface PendingEffect<Payload = unknown, Result = unknown> {
  /** The id that a performer would get. */
  readonly id: string;
  /** What the handler has passed to `add`. */
  readonly payload: Payload;
  /** Ends the entry with this result, and runs the continuation. */
  answer(...result: undefined extends Result ? [result?: Result] : [result: Result]): void;
  /** Ends the entry with the status `unknown`, and runs the continuation. */
  giveUp(reason: string): void;
}

/** No call times out, so neither a breakpoint nor a test's fake timers can disturb one. */
const STOPPED: CallerClock = {
  monotonicMs: () => 0,
  setTimer: (delayMs, fire) => {
    if (delayMs === 0) void Promise.resolve().then(fire);
    return { cancel: () => {} };
  },
};

/**
 * Runs typed machines without a cluster, under the same rules of execution. It uses the classes that the test has
 * imported, so coverage, mocks and breakpoints work. Messages are delivered before a call returns.
 *
 * If a timer, continuation or internal command fails, the call that led to it completes its work, and then throws
 * COMMAND_FAILED. In a cluster, that failure would only be logged.
 */
export class TestMachines {
  readonly #replicas: Replicas;
  readonly #handles: MachineHandles;

  /** Runs the migrations. @throws GaiosError INVALID_ARGUMENT, MACHINE_MIGRATION_FAILED */
  constructor(classes: readonly StrictClass[], options: TestMachinesOptions = {}) {
    if (
      !Array.isArray(classes) ||
      classes.length === 0 ||
      !classes.every((each) => STRICT in Object(each?.prototype))
    )
      throw invalid(
        'TestMachines takes an array of classes that extend StrictMachine or StrictSqliteMachine; for other classes, use TestCluster',
      );
    const loss = classes.map(whyLosesData).find((why) => why !== undefined);
    if (loss !== undefined) throw invalid(loss);
    const bySmId = new Map(classes.map((each: ReleasedClass) => [smIdOf(each), each]));
    if (bySmId.size < classes.length) throw invalid('two of the classes have the same smId');
    const groups = groupsOf(classes as SimulatedClass[]);
    checkNames('TestMachines', options, OPTIONS);
    const { nowMs = Date.UTC(2030, 0), seed = 1, groupCount = groups } = options;
    checkCounts({ nowMs, seed, groupCount });
    const replicas = (this.#replicas = new Replicas(bySmId, { nowMs, seed, groupCount }));
    this.#handles = new MachineHandles({
      service: serviceOf(replicas),
      clock: STOPPED,
      timeoutMs: () => 10_000,
      groupsOf: (smId) => replicas.at({ groupIdx: 0, smId }).definition.groups,
      derivesKeys: (smId) => replicas.at({ groupIdx: 0, smId }).definition.keyFunctions.size > 0,
      isOfNode: true,
    });
    try {
      for (const smId of bySmId.keys()) replicas.at({ groupIdx: 0, smId });
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Returns a handle, as `node.machine` does. Pass `{ caller }` to call as a user. */
  readonly machine: Node['machine'] = (machine: MachineClass | number, options?: object) =>
    this.#handles.machine(machine, options) as never;

  /** The time, in ms since 1970. Only `advance` moves it. */
  get nowMs(): number {
    return this.#replicas.nowMs;
  }

  /** Jumps ahead. The timers on the way fire in order, each at its own time. `advance(0)` fires those that are due. */
  advance(ms: number): void {
    checkCounts({ ms });
    this.#replicas.advance(ms);
  }

  /** All events that a machine has emitted, in all groups, oldest first. */
  events<Class extends StrictClass>(machine: Class): Class['prototype']['~event'][] {
    const { smId } = this.#replicas.at({ groupIdx: 0, smId: smIdOf(machine) }).target;
    return this.#replicas.events.filter((each) => each.smId === smId).map(({ event }) => decodeState(event));
  }

  /** The entries of an effect that wait for an answer. Those of one group come oldest first. */
  effects<Class extends StrictClass, Name extends keyof EffectsOf<Class['prototype']> & string>(
    machine: Class,
    name: Name,
  ): PendingEffect<
    EffectsOf<Class['prototype']>[Name],
    EffectResultOf<Class['prototype'][Name & keyof Class['prototype']]>
  >[];
  effects(machine: StrictClass, name: string): PendingEffect[] {
    const replicas = this.#replicas;
    replicas.at({ groupIdx: 0, smId: smIdOf(machine) }).definition.member('effect', name);
    const own = [...replicas.all.values()].filter(({ target }) => target.smId === machine.smId);
    return own.flatMap(({ replica, target }) => {
      const waiting = replica.effectsAfter(target.groupIdx, 0).filter((each) => each.name === name);
      return waiting.map(({ position }): PendingEffect => {
        const { id, payload } = replica.effectAt(target.groupIdx, position)!;
        const end = (outcome: EffectOutcome): void => {
          const bytes = encodeValue(outcome, { name: 'outcome', exact: true });
          replicas.at(target).execute({ kind: 'performed', effects: [[position, id, bytes]] });
          replicas.settle();
        };
        return {
          id,
          payload: decodeState(payload),
          answer: (value) => end({ status: 'done', value }),
          giveUp: (reason) => end({ status: 'unknown', reason }),
        };
      });
    });
  }

  /** Ends all watchers, and deletes the databases. Call it at the end of a test. */
  close(): void {
    this.#replicas.close();
  }
}

const checkCounts = (values: Readonly<Record<string, number>>): void => {
  for (const [name, value] of Object.entries(values))
    if (!Number.isSafeInteger(value) || value < 0) throw invalid(`${name} must be an integer, 0 or more`);
};
