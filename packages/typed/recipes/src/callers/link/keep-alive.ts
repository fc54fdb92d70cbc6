/** Renews something that has a time to live, and knows by its own clock how long it can be sure of it. */

import type { CallError, MachineCallOptions, Timing } from '@gaios/handles/internal';
import { hasCode } from './errors.ts';
import { TIMEOUT_MAX_MS } from './options.ts';

/** Renewals in one time to live, so that one or two may fail. */
const RENEWALS = 3;
/** After this share of the time to live, a renewal may be stuck behind other work. */
const LATE_SHARE = 0.1;
const RETRY_MS = 250;
const TIMEOUT_MIN_MS = 1_000;

export interface KeepAliveParts {
  readonly clock: Timing['clock'];
  /** For how long after sending a renewal the thing cannot run out. */
  readonly safeMs: number;
  /** Resolves with false if the thing has ended. */
  readonly renew: (isUrgent: boolean, options: MachineCallOptions) => Promise<boolean>;
  /** It has not been renewed in time. It may still exist, and be confirmed again. */
  readonly lapsed?: () => void;
  readonly confirmed?: () => void;
  /** With an error if the client has closed. */
  readonly ended: (closed?: CallError) => void;
}

export class KeepAlive {
  readonly #parts: KeepAliveParts;
  /** When the last confirmed renewal was first sent. */
  #sentMs = -Infinity;
  #hasLapsed = true;
  #lateSinceMs = Infinity;
  /** Whether an ordinary renewal is under way, and an urgent one. */
  readonly #underWay = { ordinary: false, urgent: false };
  #timer: { cancel(): void } | undefined;

  constructor(parts: KeepAliveParts) {
    this.#parts = parts;
  }

  /** It reads the clock, since timers are late in a process that was paused. */
  get isConfirmed(): boolean {
    return this.#parts.clock.monotonicMs() < this.#sentMs + this.#parts.safeMs;
  }

  /** A command that was first sent at this time has started the time to live again. */
  confirm(sentMs: number): void {
    this.#noteLapse();
    this.#sentMs = Math.max(this.#sentMs, sentMs);
    this.#hasLapsed = !this.isConfirmed;
    this.#lateSinceMs = Infinity;
    if (this.#timer !== undefined) this.#tick();
    this.#parts.confirmed?.();
  }

  /** Its timer keeps the process alive. */
  start(): void {
    if (this.#timer === undefined) this.#tick();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#lateSinceMs = Infinity;
  }

  #noteLapse(): void {
    if (this.#hasLapsed || this.isConfirmed) return;
    this.#hasLapsed = true;
    this.#parts.lapsed?.();
  }

  #tick(): void {
    const { clock, safeMs } = this.#parts;
    const nowMs = clock.monotonicMs();
    let waitMs = this.#sentMs + safeMs / RENEWALS - nowMs;
    if (waitMs <= 0) {
      this.#lateSinceMs = Math.min(this.#lateSinceMs, nowMs);
      void this.#renew('ordinary');
      // Only now, since urgent calls cost a session and a connection of their own.
      if (nowMs >= this.#lateSinceMs + safeMs * LATE_SHARE) void this.#renew('urgent');
      const leftMs = this.#sentMs + safeMs - nowMs;
      waitMs = Math.min(RETRY_MS, safeMs * LATE_SHARE, leftMs > 0 ? leftMs : Infinity);
    }
    this.#timer?.cancel();
    const timer = clock.setTimer(Math.min(TIMEOUT_MAX_MS, Math.ceil(waitMs)), () => {
      this.#noteLapse();
      if (this.#timer === timer) this.#tick();
    });
    this.#timer = timer;
  }

  async #renew(kind: 'ordinary' | 'urgent'): Promise<void> {
    if (this.#underWay[kind]) return;
    const { clock, safeMs, renew, ended } = this.#parts;
    const sentMs = clock.monotonicMs();
    const timeoutMs = Math.min(TIMEOUT_MAX_MS, Math.max(TIMEOUT_MIN_MS, safeMs));
    this.#underWay[kind] = true;
    try {
      const isAlive = await renew(kind === 'urgent', { timeoutMs }).finally(
        () => (this.#underWay[kind] = false),
      );
      if (isAlive) this.confirm(sentMs);
      else ended();
    } catch (error) {
      if (hasCode(error, 'CLOSED')) ended(error);
    }
  }
}
