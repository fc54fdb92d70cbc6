/**
 * The order of one connection's commands within each group. Reads run at the same time, and so do writes, because the
 * log keeps the proposals of one node to one group in order. But a read starts only after all earlier writes have
 * ended, and a write only after all earlier reads. So in a pipeline, a GET after a SET sees the new value, and a GET
 * before it does not.
 *
 * Lanes also record the time of the last success, from which the deadlines of waiting commands are counted. So a long
 * pipeline does not time out on a healthy cluster. On a cluster without a quorum, the waiting commands fail together
 * with those that they wait for.
 */

export type LaneMode = 'read' | 'write';

/** A command in a lane. An object with callbacks, because a promise for each command would cost more. */
export interface LaneTask {
  readonly mode: LaneMode;
  /** Starts the command. It must call `lane.succeeded` or `lane.failed` once, now or later, and must not throw. */
  start(lane: Lane): void;
}

/** The commands of one connection in one group. */
export class Lane {
  /**
   * One of the running reads takes the detour through the log. Those that run beside it have to follow, and further ones
   * wait, so that none of them shows an earlier state.
   */
  isDetoured = false;
  readonly #lanes: Lanes;
  #active = 0;
  #mode: LaneMode = 'read';
  readonly #waiting: LaneTask[] = [];
  #succeededAtMs = Number.NEGATIVE_INFINITY;

  constructor(lanes: Lanes) {
    this.#lanes = lanes;
  }

  /** Time of the last success in this lane. */
  get succeededAtMs(): number {
    return this.#succeededAtMs;
  }

  run(task: LaneTask): void {
    if (this.#waiting.length > 0 || !this.#mayJoin(task.mode)) this.#waiting.push(task);
    else this.#start(task);
  }

  succeeded(nowMs: number): void {
    this.#succeededAtMs = nowMs;
    this.#lanes.succeededAtMs = nowMs;
    this.#leave();
  }

  failed(): void {
    this.#leave();
  }

  #start(task: LaneTask): void {
    this.#mode = task.mode;
    this.#active++;
    task.start(this);
  }

  #leave(): void {
    if (--this.#active === 0) this.isDetoured = false;
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      if (!this.#mayJoin(next.mode)) return;
      this.#waiting.shift();
      this.#start(next);
    }
  }

  #mayJoin(mode: LaneMode): boolean {
    return this.#active === 0 || (this.#mode === mode && !this.isDetoured);
  }
}

export class Lanes {
  /** By group. */
  readonly #lanes: (Lane | undefined)[] = [];
  /** Time of the last success in any lane. */
  succeededAtMs = Number.NEGATIVE_INFINITY;

  /** Tasks of one group start in the order of these calls. */
  run(groupIdx: number, task: LaneTask): void {
    const lane = (this.#lanes[groupIdx] ??= new Lane(this));
    lane.run(task);
  }
}
