/** Hears the platform's request to stop, from the first line of `Node.run` on, and passes it to the autopilot once that runs. */

import type { Autopilot } from '@gaios/autopilot/internal';
import { onStopSignal, systemClock } from '@gaios/engine/internal';
import type { NodeOptions } from '@gaios/operations/internal';
import { GaiosError } from '@gaios/sm-base';
import type { DiscoveryPorts } from '@gaios/sm-base/internal';

/** How long the program's own listener may work before the start rejects. Docker kills a process after this time. */
const IDLE_WAIT_MS = 10_000;

export class StopRequest {
  readonly #controller = new AbortController();
  readonly #stopListening: () => void;
  readonly #isSimulated: boolean;
  #autopilot: Autopilot | undefined;
  /** Set if the request has come before the autopilot. */
  #handedOver: ((when: Promise<void> | undefined) => void) | undefined;

  /** The options are not checked yet. */
  constructor({ ports }: NodeOptions) {
    const { onStop = onStopSignal } = (ports?.discovery ?? {}) as Partial<DiscoveryPorts>;
    this.#isSimulated = onStop !== onStopSignal;
    this.#stopListening = onStop(() => {
      this.#controller.abort(
        new GaiosError('ABORTED', 'the process has got SIGTERM before its node has joined the cluster'),
      );
      return this.#autopilot?.handOver('signal') ?? new Promise((resolve) => (this.#handedOver = resolve));
    });
  }

  /** It ends the start of a new node, which can never become ready now. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Whether the start has ended because of the request, and not because something has failed. */
  hasCaused(error: unknown): boolean {
    const { aborted, reason } = this.signal as { readonly aborted: boolean; readonly reason: unknown };
    return aborted && (error === reason || (error instanceof Error && error.cause === reason));
  }

  /**
   * Resolves when the process has no work left. The wait is limited, since that work may be a pool that the program closes
   * only after the rejection. A simulated process is never idle.
   */
  processIdle(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#isSimulated) return;
      const end = (): void => {
        timer.cancel();
        process.off('beforeExit', end);
        resolve();
      };
      const timer = systemClock.setTimer(IDLE_WAIT_MS, end);
      process.on('beforeExit', end);
    });
  }

  attach(autopilot: Autopilot | undefined): void {
    this.#autopilot = autopilot;
    this.#handedOver?.(autopilot?.handOver('signal'));
  }

  close(): void {
    this.#stopListening();
    this.#handedOver?.(undefined);
  }
}
