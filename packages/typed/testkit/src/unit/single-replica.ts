/** The only replica of a machine in one group. It executes each entry at once, and keeps no log. */

import { resultOf, type MachineTarget, type Reply } from '@gaios/handles/internal';
import { encodeEntry, firstDuration, replicaOf } from '@gaios/machine';
import type { Definition, Entry, Failure, MachineReplica, Store } from '@gaios/machine';
import { NO_OBSERVER, REVISION, setTestClock, withTestClock, type Release } from '@gaios/machine/internal';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import type { SeededRandom } from '@gaios/testkit-base/util/internal';

/** What all replicas of a test share. */
export interface Shared {
  readonly release: Release;
  readonly random: SeededRandom;
  readonly nowMs: number;
  /** The failures of the handlers for which no caller waits. */
  readonly failures: Failure[];
  readonly events: (MachineTarget & { readonly event: Uint8Array })[];
}

/**
 * The warnings that were printed. Each test has machines of its own, so without this a suite would print a warning once
 * for each test.
 */
const printed = new Set<string>();

export class SingleReplica {
  readonly target: MachineTarget;
  readonly replica: MachineReplica;
  readonly definition: Definition;
  readonly #machine: StateMachine;
  readonly #shared: Shared;
  #instanceId = 0;

  /** Begins with a switch, as a machine of a module does. @throws GaiosError MACHINE_MIGRATION_FAILED */
  constructor(machine: StateMachine, groupIdx: number, shared: Shared) {
    this.#machine = machine;
    this.#shared = shared;
    this.target = { groupIdx, smId: machine.smId };
    this.replica = replicaOf(machine) as MachineReplica;
    this.replica.loadRelease = () => shared.release;
    setTestClock(this.replica, () => shared.nowMs);
    const { hash, bytes } = shared.release;
    try {
      const { length } = shared.failures;
      const hasSwitched = this.resultOf({
        kind: 'switch',
        version: 0,
        revision: REVISION,
        to: 1,
        hash,
        bytes,
      });
      if (hasSwitched !== true || shared.failures.length > length) {
        const failure = shared.failures.pop();
        throw new GaiosError('MACHINE_MIGRATION_FAILED', failure?.message, { cause: failure?.cause });
      }
    } catch (error) {
      this.replica.release();
      throw error;
    }
    this.definition = this.replica.inForce(groupIdx) as Definition;
  }

  execute(entry: Entry): Reply {
    const { random, nowMs, failures, events } = this.#shared;
    // By number, since SQLite may roll an entry back and run it again.
    const emitted = new Map<number, Uint8Array>();
    let cause: Reply['cause'];
    this.replica.observer = {
      ...NO_OBSERVER,
      emitted: (number, event) => void emitted.set(number, event),
      warned: ({ message, lacksTables }) => {
        const text = `${this.replica.name}: ${message}`;
        if (lacksTables === true) failures.push({ name: 'migrations', message: text });
        else if (!printed.has(text)) console.warn(text);
        printed.add(text);
      },
      switchFailed: (failure) => void failures.push(failure),
      failed: (failure, reply) => {
        if (reply === undefined) failures.push(failure);
        else cause = { message: failure.message, stack: (Object(failure.cause) as Error).stack ?? '' };
      },
    };
    const value = encodeEntry({ version: 1, ...entry }, random);
    const at = { groupIdx: this.target.groupIdx, instanceId: ++this.#instanceId, batchIndex: 0, nowMs };
    const [reply] = (this.#machine.executeBatch?.([value], [at]) ?? [this.#machine.execute(value, at)]) as [
      Reply,
    ];
    for (const event of emitted.values()) events.push({ event, ...this.target });
    return cause === undefined ? reply : { ...reply, cause };
  }

  resultOf(entry: Entry): unknown {
    const { status, value } = this.execute(entry);
    return resultOf(entry.kind, status, value);
  }

  read<T>(body: (store: Store) => T): T {
    return withTestClock(this.replica, () => this.replica.read(this.target.groupIdx, body));
  }

  /** The time until a timer is due, or a duration has to start. */
  get idleMs(): number {
    const header = this.replica.header(this.target.groupIdx);
    if (header.strict?.durationsStarting !== 0) return 0;
    const leftMs = this.read((store) => firstDuration(store, header))?.leftMs ?? Infinity;
    const untilMs = this.replica.nextTimerMs(this.target.groupIdx) - this.#shared.nowMs;
    return Math.max(0, Math.ceil(Math.min(leftMs, untilMs)));
  }

  /** Does what a leader does when this much time has passed. */
  passed(byMs: number): void {
    const { strict, timersSet: startsUpTo } = this.replica.header(this.target.groupIdx);
    if (strict !== undefined && strict.durationsStarting + strict.durationsRunning > 0)
      this.execute({ kind: 'advance', after: strict.advances, byMs, startsUpTo });
    else if (this.idleMs === 0) this.execute({ kind: 'tick' });
  }
}
