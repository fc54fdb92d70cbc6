/**
 * Runs one walk through a state in slices, for a snapshot or a hash. It watches the heap, and decides whether the group
 * must wait meanwhile (docs/internals/machines.md, "Snapshots").
 */

import { GaiosError, inSlices, type Slices } from '@gaios/sm-base';
import { processHeap } from '@gaios/schemas/internal';
import { Pin } from '../transaction/pin.ts';
import { unguarded, type WithState } from './state-field.ts';

/** The group waits once the copies of a pin take this share of the heap. */
const KEPT_SHARE_MAX = 1 / 8;
/** A walk that did not fit with fewer copies than this would hardly fit without them. */
const KEPT_SHARE_NEGLIGIBLE = 1 / 100;
const STEPS_PER_CHECK = 16;
/** A newer checkpoint aborts the one under way. On a slow node in a busy group, none would ever end. */
const ABORTS_IN_A_ROW_MAX = 3;

/** The machines whose walk has failed because their group went on. */
const blocking = new WeakMap<WithState, 'once' | 'always'>();
const abortsInARow = new WeakMap<WithState, number>();

export class StateWalk {
  readonly pin: Pin;
  readonly #machine: WithState | undefined;
  readonly #slices: Slices | undefined;
  #mustBlock: boolean;
  #isCounted = false;
  #release: (() => void) | undefined;

  /** `machine` is the object of the version in force, if any. */
  constructor(machine: WithState | undefined, slices: Slices | undefined) {
    this.#machine = machine;
    this.#slices = slices;
    this.pin = new Pin(machine && unguarded(machine).state, (bytes) => processHeap.reserve(bytes));
    // Only a guarded state changes through commits alone.
    this.#mustBlock = machine !== undefined && (unguarded(machine) === machine || blocking.has(machine));
    if (machine !== undefined && slices !== undefined && blocking.get(machine) === 'once')
      blocking.delete(machine);
  }

  /** Passes the steps on, and ends the walk after them. */
  *run<Step, Result>(steps: Iterator<Step, Result>): Generator<Step, Result> {
    try {
      for (let count = 1; ; count++) {
        this.pin.check();
        if (count % STEPS_PER_CHECK === 0) {
          this.pin.reserve(0);
          this.#mustBlock ||= this.#keptShare > KEPT_SHARE_MAX;
        }
        const step = steps.next();
        if (step.done === true) return step.value;
        yield step.value;
      }
    } catch (error) {
      this.#failed(error);
      throw error;
    } finally {
      this.end();
    }
  }

  /** Runs all steps. Returns a promise only if they have to pause. */
  finish<Result>(steps: Iterator<unknown, Result>): Result | Promise<Result> {
    return inSlices(this.run(steps), this.#slices && { ...this.#slices, pause: () => this.pause() });
  }

  /** Call after each step, in place of `Slices.pause`. A walk that never pauses never blocks its group. */
  pause(): Promise<void> | undefined {
    let paused: Promise<void> | undefined;
    try {
      paused = this.#slices?.pause();
    } catch (error) {
      this.end();
      throw error;
    }
    if (paused === undefined) return undefined;
    if (this.#mustBlock) this.#release ??= this.#slices?.hold();
    else this.pin.hasPaused = true;
    return paused;
  }

  /** The snapshot was read to its end, or is no longer wanted. */
  conclude(how: 'complete' | 'aborted'): void {
    const machine = this.#machine;
    this.end();
    if (machine === undefined || this.#isCounted) return;
    this.#isCounted = true;
    const aborts = how === 'complete' ? 0 : (abortsInARow.get(machine) ?? 0) + 1;
    abortsInARow.set(machine, aborts % ABORTS_IN_A_ROW_MAX);
    if (aborts === ABORTS_IN_A_ROW_MAX && !blocking.has(machine)) blocking.set(machine, 'once');
  }

  end(): void {
    this.pin.end();
    this.#release?.();
  }

  get #keptShare(): number {
    return this.pin.keptBytes / processHeap.limitBytes();
  }

  #failed(error: unknown): void {
    // The abort that follows a failure is not that of a newer checkpoint.
    this.#isCounted = true;
    if (this.#machine === undefined || !(error instanceof GaiosError)) return;
    // Commits store nothing that cannot be encoded, so a view of this class changes the state.
    if (error.code === 'NOT_ENCODABLE') blocking.set(this.#machine, 'always');
    else if (error.code === 'CHECKPOINT_TOO_LARGE' && this.#keptShare > KEPT_SHARE_NEGLIGIBLE)
      blocking.set(this.#machine, 'once');
  }
}
