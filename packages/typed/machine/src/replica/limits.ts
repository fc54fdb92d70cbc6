/**
 * The limits that affect execution. They are in the state and change only through the log, since replicas with different
 * limits would diverge. For the same reason the defaults are a stored format, and never change.
 */

import { printable } from '@gaios/sm-base';
import { invalid } from '@gaios/handles/internal';

export interface MachineLimits {
  /**
   * A session holds the last results of one node or client, so that a repeated command is not executed twice. The
   * session ends when it has been idle for this long. Default: one hour.
   */
  readonly sessionTtlMs: number;
  /** The most sessions. Beyond this, the session that has been idle longest ends. Default 100,000. */
  readonly sessionsMax: number;
  /** Like `sessionsMax`, for the total size of the results in all sessions. Default 64 MiB. */
  readonly sessionBytesMax: number;
  /** How many events the machine keeps for watchers that are behind. Default 10,000. */
  readonly eventsMax: number;
  /** Like `eventsMax`, for the total size of the events. Default 16 MiB. */
  readonly eventBytesMax: number;
  /** The most entries in the outbox. When it is full, commands that add to it fail with BACKLOG_FULL. Default 10,000. */
  readonly effectsMax: number;
  /** Like `effectsMax`, for the total size of the payloads. Default 64 MiB. */
  readonly effectBytesMax: number;
}

export interface StrictLimits extends MachineLimits {
  /** How long the answer to an idempotency key is kept. Default: 24 hours. */
  readonly idempotencyTtlMs: number;
  /** With this many bytes of keys and their answers, new keys fail with IDEMPOTENCY_KEYS_FULL. Default 64 MiB. */
  readonly idempotencyBytesMax: number;
  /** One subject may use this many percent of `sessionsMax`, `sessionBytesMax` and `idempotencyBytesMax`. Default 10. */
  readonly subjectPercentMax: number;
}

const MIB = 1024 * 1024;

export const DEFAULT_LIMITS: MachineLimits = Object.freeze({
  sessionTtlMs: 3_600_000,
  sessionsMax: 100_000,
  sessionBytesMax: 64 * MIB,
  eventsMax: 10_000,
  eventBytesMax: 16 * MIB,
  effectsMax: 10_000,
  effectBytesMax: 64 * MIB,
});

/** A header has these only once they are set, so that the header of a `Machine` stays as Gaios 0.2.0 writes it. */
const STRICT_DEFAULTS: StrictLimits = Object.freeze({
  ...DEFAULT_LIMITS,
  idempotencyTtlMs: 86_400_000,
  idempotencyBytesMax: 64 * MIB,
  subjectPercentMax: 10,
});

export const limitOf = (limits: Partial<StrictLimits>, name: keyof StrictLimits): number =>
  limits[name] ?? STRICT_DEFAULTS[name];

/** The part of a limit that one subject may use. */
export const quotaOf = (limits: MachineLimits, name: keyof StrictLimits): number =>
  Math.ceil((limitOf(limits, name) * limitOf(limits, 'subjectPercentMax')) / 100);

/** The most timers that one command or tick fires, which bounds the time that it takes. */
export const TIMERS_PER_OPERATION = 100;
/** The most sessions that an `open` ends for their age. More than one, so that they go faster than they come. */
export const EXPIRIES_PER_OPEN = 8;

/** @throws GaiosError INVALID_ARGUMENT */
export const changedLimits = (
  limits: MachineLimits,
  changes: Partial<MachineLimits>,
  defaults: MachineLimits = STRICT_DEFAULTS,
): MachineLimits => {
  const changed = { ...limits };
  for (const [name, value] of Object.entries(changes)) {
    if (!Object.hasOwn(defaults, name)) {
      const known = Object.keys(defaults).join(', ');
      throw invalid(`${printable(name)} is not a known limit; the limits are ${known}`);
    }
    if (value === undefined) continue;
    if (!Number.isSafeInteger(value) || value < 1)
      throw invalid(`the limit ${name} must be a positive integer`);
    changed[name as keyof MachineLimits] = value;
  }
  return changed;
};
