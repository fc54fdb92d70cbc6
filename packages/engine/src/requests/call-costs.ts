/**
 * Estimates what the calls in flight cost, as a share of the proposal window (proposal-window.ts). Each lane, which is
 * the queue of one caller, has its own estimate, since one client's calls may take 200 ms each, and another client's no
 * time at all.
 */

import { INITIAL_WINDOW } from '@gaios/overload/internal';

/** When this many lanes have estimates, the lanes without calls in flight are forgotten. */
const LANES_MAX = 4096;

/** A moving average of the cost of one call. */
class Average {
  cost = 0;
  weight = 0;
  value = 0;

  /**
   * Adds a sample of `weight` calls with this total `cost`. `kept` is the share of the earlier samples that still
   * counts.
   */
  add(cost: number, weight: number, kept: number): void {
    this.cost = kept * this.cost + cost;
    this.weight = kept * this.weight + weight;
    this.value = this.cost > 0 ? this.cost / this.weight : 0;
  }

  clear(): void {
    this.cost = this.weight = this.value = 0;
  }

  halve(): void {
    this.cost /= 2;
    this.value /= 2;
  }
}

/** The average cost of one lane's calls. Its `weight` is 0 until the first call is measured. */
export class LaneCost extends Average {
  readonly id: string;
  inFlight = 0;

  constructor(id: string) {
    super();
    this.id = id;
  }
}

export class CallCosts {
  readonly #lanes = new Map<string, LaneCost>();
  #lanesMax = LANES_MAX;
  /** Caches the lane of the last call, since the next call usually has the same lane. */
  #latest: LaneCost | undefined;
  /** The average cost of the recent calls of all lanes. It is the estimate for lanes that are not measured yet. */
  readonly #mean = new Average();
  /**
   * The average amount by which calls of cheap lanes have exceeded their estimates. It is added to the estimate of
   * every measured lane. So if all operations become slow, the lanes need not find that out one by one.
   */
  readonly #error = new Average();
  /**
   * The number of calls in flight. The next two fields count only the calls of measured lanes: their number, and the
   * sum of their estimated costs.
   */
  #inFlight = 0;
  #measuredInFlight = 0;
  #measuredLoad = 0;

  /** The cost of all calls in flight. */
  get load(): number {
    const unmeasured = this.#inFlight - this.#measuredInFlight;
    return this.#measuredLoad + this.#measuredInFlight * this.#error.value + unmeasured * this.#mean.value;
  }

  isMeasured(laneId: string): boolean {
    return this.#mean.weight > 0 && (this.#find(laneId)?.weight ?? 0) > 0;
  }

  /** The cost of one call of a lane. */
  of(laneId: string): number {
    if (this.#mean.weight === 0) return 0;
    const lane = this.#find(laneId);
    return lane === undefined || lane.weight === 0 ? this.#mean.value : lane.value + this.#error.value;
  }

  /**
   * Counts `weight` more calls of this lane as in flight. Returns the lane's entry, which `left`, `measured` and
   * `lower` take.
   */
  entered(laneId: string, weight: number): LaneCost {
    let lane = this.#find(laneId);
    if (lane === undefined) {
      if (this.#lanes.size >= this.#lanesMax) this.#forgetIdleLanes();
      this.#lanes.set(laneId, (lane = new LaneCost(laneId)));
    }
    this.#latest = lane;
    this.#count(lane, weight);
    return lane;
  }

  left(lane: LaneCost, weight: number): void {
    this.#count(lane, -weight);
  }

  /**
   * Updates the estimates with a measurement: `weight` calls of this lane have had this `cost` together. The moving
   * averages span about one window of calls.
   */
  measured(lane: LaneCost, cost: number, weight: number): void {
    const kept = Math.max(0, 1 - Math.max(cost, weight / Math.max(INITIAL_WINDOW, this.#inFlight)));
    const { inFlight } = lane;
    const seemsCheap = lane.weight > 0 && lane.value < 1 / INITIAL_WINDOW;
    this.#error.add(seemsCheap ? cost - weight * lane.value : 0, weight, kept);
    this.#mean.add(cost, weight, kept);
    this.#count(lane, -inFlight);
    lane.add(cost, weight, kept);
    this.#count(lane, inFlight);
  }

  /**
   * Halves the estimates, because the executor was idle while it waited for a call of this lane. If other calls were
   * held back meanwhile, the estimates were too high.
   */
  lower(lane: LaneCost): void {
    if (this.#mean.weight === 0) return;
    this.#measuredLoad -= lane.inFlight * lane.value;
    for (const average of [lane, this.#mean, this.#error]) average.halve();
    this.#measuredLoad += lane.inFlight * lane.value;
  }

  /** Forgets all estimates. No call may be in flight. */
  clear(): void {
    this.#inFlight = this.#measuredInFlight = this.#measuredLoad = 0;
    this.#mean.clear();
    this.#error.clear();
    // If there is only one lane, reset its entry instead of deleting it. That saves an allocation for each call of a
    // single caller.
    if (this.#lanes.size <= 1) return this.#latest?.clear();
    this.#lanes.clear();
    this.#latest = undefined;
  }

  #find(laneId: string): LaneCost | undefined {
    return this.#latest?.id === laneId ? this.#latest : this.#lanes.get(laneId);
  }

  #count(lane: LaneCost, weight: number): void {
    lane.inFlight += weight;
    this.#inFlight += weight;
    if (lane.weight === 0) return;
    this.#measuredInFlight += weight;
    this.#measuredLoad += weight * lane.value;
  }

  #forgetIdleLanes(): void {
    for (const [id, lane] of this.#lanes) if (lane.inFlight === 0) this.#lanes.delete(id);
    this.#lanesMax = Math.max(LANES_MAX, 2 * this.#lanes.size);
  }
}
