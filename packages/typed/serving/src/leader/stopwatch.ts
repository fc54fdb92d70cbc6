/**
 * At the leader: measures the time for one machine's durations, and writes it into the log (docs/internals/machines.md,
 * "Durations"). It counts only time in which callers could have renewed what is running out.
 */

import { votersOf } from '@gaios/core';
import { firstDuration } from '@gaios/machine';
import { resultOf } from '@gaios/handles/internal';
import { delay, type Due } from '@gaios/engine/internal';
import type { LocalMachine } from '../machines/local-machine.ts';

/** How often the leader looks whether it still has a quorum, ms. */
const LOOK_MS = 250;
/** A new duration waits this long at most for its start, and a busy machine gets an advance this often, ms. */
const START_MS = 50;
/** What a leader has not written is lost with it. So it writes after a tenth of the time that is left, within these, ms. */
const WRITE_MS = { min: 500, max: 10_000 };
/** The most that counts of the time that it takes to write an advance, ms. */
const COMMIT_MS_MAX = 1_000;

/** The time since the end of what the advance with the number `after` has measured, or since a later moment. */
interface Measurement {
  readonly after: number;
  readonly ballot: number;
  measuredMs: number;
  /** Set with the first attempt to write it. If that takes long, callers cannot write either, so no more time counts. */
  measuredMsMax: number;
  lookedMs: number;
  /** `Header.timersSet` at the last look. */
  timersSet: number;
}

export class Stopwatch implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #machine: LocalMachine;
  #measurement: Measurement | undefined;
  #isUnderWay = false;
  #isStopped = false;

  constructor(machine: LocalMachine) {
    this.#machine = machine;
  }

  /** Called when the state or the leader may have changed. It only sets a deadline, as the group may be in its turn. */
  review(): void {
    const { shared } = this.#machine;
    const waitMs = this.#updateMeasurement();
    if (waitMs === Infinity) shared.deadlines.remove(this);
    else shared.deadlines.set(this, shared.clock.monotonicMs() + Math.min(LOOK_MS, Math.max(0, waitMs)));
  }

  onDue(): void {
    if (this.#updateMeasurement() <= 0) void this.#advance(this.#measurement as Measurement);
    this.review();
  }

  stop(): void {
    this.#isStopped = true;
    this.#machine.shared.deadlines.remove(this);
  }

  /** Brings the measurement up to date, and returns the time until the next advance. */
  #updateMeasurement(): number {
    const machine = this.#machine;
    const { group, shared } = machine;
    const state =
      group.leads && !this.#isStopped
        ? machine.peek((replica, at) =>
            replica.read(at, (store) => {
              const header = store.readHeader();
              return { header, leftMs: firstDuration(store, header)?.leftMs ?? Infinity };
            }),
          )
        : undefined;
    const { header: { strict, timersSet = 0 } = {}, leftMs = Infinity } = state ?? {};
    if (strict === undefined || strict.durationsStarting + strict.durationsRunning === 0) {
      this.#measurement = undefined;
      return Infinity;
    }
    const nowMs = shared.clock.monotonicMs();
    const [after, { ballot }] = [strict.advances, group.view];
    const hasQuorum = this.#hasQuorum;
    if (this.#measurement !== undefined) this.#measure(this.#measurement, nowMs, hasQuorum);
    if (this.#measurement?.after !== after || this.#measurement.ballot !== ballot)
      this.#measurement = {
        after,
        ballot,
        measuredMs: 0,
        measuredMsMax: Infinity,
        lookedMs: nowMs,
        timersSet,
      };
    const measurement = this.#measurement;
    measurement.timersSet = timersSet;
    if (this.#isUnderWay || !hasQuorum) return LOOK_MS;
    const writeMs =
      strict.durationsStarting > 0 ? START_MS : Math.min(WRITE_MS.max, Math.max(WRITE_MS.min, leftMs / 10));
    // A timer that is over waits for a tick, and not for this clock.
    return Math.min(writeMs, leftMs > 0 ? Math.ceil(leftMs) : Infinity) - Math.floor(measurement.measuredMs);
  }

  #measure(measurement: Measurement, nowMs: number, hasQuorum: boolean): void {
    const sinceMs = nowMs - measurement.lookedMs;
    measurement.lookedMs = nowMs;
    // A process that was paused for long has served nobody meanwhile.
    const wasPaused = sinceMs > LOOK_MS + this.#machine.group.tuning.electionTimeoutMs;
    // The advance of an earlier measurement hangs, so this one has no limit yet.
    const isHeldUp = this.#isUnderWay && measurement.measuredMsMax === Infinity;
    if (hasQuorum && !wasPaused && !isHeldUp)
      measurement.measuredMs = Math.min(measurement.measuredMsMax, measurement.measuredMs + sinceMs);
  }

  get #hasQuorum(): boolean {
    const { view } = this.#machine.group;
    const { liveness } = this.#machine.shared.peers;
    const voters = votersOf(view.configuration);
    return (
      2 * voters.filter((nodeId) => nodeId === view.leader || liveness.isUp(nodeId)).length > voters.length
    );
  }

  async #advance(measurement: Measurement): Promise<void> {
    const { shared } = this.#machine;
    const { after, timersSet: startsUpTo } = measurement;
    const byMs = Math.floor(measurement.measuredMs);
    measurement.measuredMsMax = Math.min(measurement.measuredMsMax, measurement.measuredMs + COMMIT_MS_MAX);
    this.#isUnderWay = true;
    try {
      // Callers that wait for room would otherwise keep every advance out.
      const entry = { kind: 'advance', after, byMs, startsUpTo } as const;
      const { reply } = await this.#machine.submit(entry, { waitForRoom: true }, true);
      this.#updateMeasurement();
      // Without the time that the commit has taken, a machine with many advances would have a slow clock.
      if (resultOf('advance', reply.status, reply.value) === true && this.#measurement?.after === after + 1)
        this.#measurement.measuredMs += measurement.measuredMs - byMs;
    } catch {
      await delay(shared, START_MS);
    }
    this.#isUnderWay = false;
    this.review();
  }
}
