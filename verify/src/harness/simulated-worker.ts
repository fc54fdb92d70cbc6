/** Stands for a worker thread in probes. It runs the real `WorkerSide` on this thread, on virtual time. */

import { EventEmitter } from 'node:events';
import type { StateMachine } from '@gaios/sm-base';
import type { VirtualClock } from '@gaios/testkit-base';
import { WorkerSide, type WorkerData } from '@gaios/threads/internal';

/** A worker that is blocked gets no messages. */
export class SimulatedWorker extends EventEmitter {
  readonly #clock: VirtualClock;
  readonly #inbox: unknown[] = [];
  #receive = (_message: never): void => {};
  #state: 'free' | 'blocked' | 'stuck' | 'ended' = 'free';

  constructor(clock: VirtualClock, data: WorkerData, make: (worker: SimulatedWorker) => StateMachine[]) {
    super();
    this.#clock = clock;
    const port = {
      postMessage: (message: unknown) => clock.defer(() => this.emit('message', message)),
      on: (_event: string, receive: (message: never) => void) => (this.#receive = receive),
    };
    void new WorkerSide(port, { make: () => make(this) }, { ...data, hasLimit: false });
  }

  postMessage(message: unknown): void {
    this.#inbox.push(message);
    this.#clock.defer(() => this.#deliver());
  }

  terminate(): void {
    if (this.#state === 'stuck') return;
    this.#state = 'ended';
    this.#clock.defer(() => this.emit('exit', 1));
  }

  block(ms: number): Promise<void> {
    this.#state = ms === Infinity ? 'stuck' : 'blocked';
    return new Promise((resolve) => {
      this.#clock.setTimer(ms, () => {
        if (this.#state !== 'blocked') return;
        this.#state = 'free';
        resolve();
        this.#clock.defer(() => this.#deliver());
      });
    });
  }

  #deliver(): void {
    if (this.#state !== 'free' || this.#inbox.length === 0) return;
    this.#receive(this.#inbox.shift() as never);
    this.#clock.defer(() => this.#deliver());
  }
}
