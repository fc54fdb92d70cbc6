/**
 * Sends each event to its listeners, to the logger at the event's level, and to the metrics. Errors in these three are
 * caught (hooks.ts). Log lines about rejected messages are rate-limited, since a peer can cause any number of them.
 */

import type { Clock, Logger, LogLevel, Metrics } from '@gaios/sm-base';
import { copyOf, MATCHED_LOG_LINES } from '@gaios/sm-base/internal';
import { THROWN } from './hooks.ts';
import type { EngineEvents } from './types.ts';
import type { EngineMetricName } from './metrics.ts';

type EventName = keyof EngineEvents;
type RejectedMessage = EngineEvents['messageRejected'][0];

interface EventRow {
  readonly message: string;
  /** Events without a level are not logged, since they come with every proposal. */
  readonly level?: LogLevel;
  readonly counter?: EngineMetricName;
}

export type EventRows<Events> = { readonly [K in keyof Events]: EventRow };

/** Emits the events of a package above the engine. */
export interface Emitter<Events extends Record<keyof Events, [object]>> {
  emit<K extends keyof Events & string>(name: K, ...event: Events[K]): void;
}

interface Listeners {
  emit(name: string, event: object): unknown;
  listenerCount(name: string): number;
}

const eventRows: EventRows<EngineEvents> = {
  leaderChange: { message: 'leader changed', level: 'info', counter: 'gaios_leader_changes_total' },
  masterChange: { message: 'master changed', level: 'info', counter: 'gaios_master_changes_total' },
  membershipChange: { message: 'membership changed', level: 'info' },
  membershipProgress: { message: 'membership is being changed', level: 'info' },
  membershipDuty: { message: 'automatic membership change', level: 'info' },
  groupChange: { message: 'group changed', level: 'info', counter: 'gaios_group_changes_total' },
  groupProgress: { message: 'group waits for its voters', level: 'info' },
  peerUp: { message: 'peer is up', level: 'info' },
  peerRefused: { message: 'a peer refuses this node', level: 'warn' },
  copyRefused: {
    message: 'a peer connected with an older copy of its disk, and was refused',
    level: 'error',
  },
  diskReplaced: {
    message: 'the data folder was set aside, and the node starts with an empty disk',
    level: 'error',
  },
  diskStep: { message: "the state of this node's disk has changed", level: 'warn' },
  peerDown: { message: 'peer is down', level: 'warn' },
  chosen: { message: 'chosen' },
  executed: { message: 'executed' },
  learned: { message: 'learned', level: 'debug' },
  campaign: { message: 'starting an election', level: 'debug', counter: 'gaios_campaigns_total' },
  steppedDown: { message: 'stepped down', level: 'info' },
  stalled: { message: MATCHED_LOG_LINES.stalled, level: 'error', counter: 'gaios_stalls_total' },
  resumed: { message: 'state machine is executing again', level: 'info' },
  notVoting: { message: 'not voting', level: 'warn' },
  divergence: { message: 'replica differs from the others', level: 'error' },
  auditDivergence: { message: 'the machines of replicas differ', level: 'error' },
  groupStopped: { message: 'group stopped', level: 'error' },
  storageError: { message: 'storage failed', level: 'error' },
  commit: { message: 'commit' },
  messageRejected: { message: 'message rejected', level: 'warn', counter: 'gaios_rejected_messages_total' },
  overload: { message: 'the share of proposals refused because of overload has changed', level: 'warn' },
  needsCheckpoint: {
    message: 'the missing part of the log was deleted: a checkpoint is needed',
    level: 'warn',
  },
  checkpointMade: {
    message: 'checkpoint made',
    level: 'info',
    counter: 'gaios_checkpoints_made_total',
  },
  checkpointFailed: {
    message: 'checkpoint failed',
    level: 'warn',
    counter: 'gaios_checkpoints_failed_total',
  },
  checkpointProgress: { message: 'checkpoint is being transferred', level: 'debug' },
  checkpointSent: { message: 'checkpoint sent', level: 'info', counter: 'gaios_checkpoints_sent_total' },
  checkpointInstalled: {
    message: 'checkpoint installed',
    level: 'info',
    counter: 'gaios_checkpoints_installed_total',
  },
  checkpointCaughtUp: { message: 'caught up after a checkpoint', level: 'info' },
  checkpointRemoved: { message: MATCHED_LOG_LINES.checkpointRemoved, level: 'warn' },
  checkpointDivergence: { message: 'checkpoints of one instance differ', level: 'error' },
  checkpointNotOffered: {
    message: 'the log is never cleaned: a machine offers no checkpoint',
    level: 'info',
  },
  machineSetAside: {
    message: "a machine's files do not match the log or the other replicas, and were moved aside",
    level: 'error',
  },
  machineDamaged: { message: "a machine's files are damaged, and were set aside", level: 'error' },
  logCleaned: { message: 'log cleaned', level: 'debug' },
  logRepaired: { message: 'damaged log values were restored from a peer', level: 'warn' },
  logDamaged: { message: 'a value of the log is damaged', level: 'error' },
  paused: { message: 'the process was paused or blocked', level: 'warn', counter: 'gaios_pauses_total' },
};

/**
 * Interval between two log lines about rejected messages of the same peer, ms. A peer that is broken, or of a later
 * version, may send such messages in each turn.
 */
const REJECTED_EVERY_MS = 10_000;

export class Telemetry {
  /**
   * A callback for each event that is logged. It is not registered as a listener, since users may count and remove
   * listeners.
   */
  onLogged: ((name: string, event: object, isRoutine: boolean) => void) | undefined;
  /** A callback that gets the messages of `warn` if the node has no logger. */
  onWarning: ((message: string) => void) | undefined;
  /** A callback that gets the events that would be logged, except routine ones, if the node has no logger. */
  onWithoutLogger: ((name: string, event: object) => void) | undefined;
  readonly #emitter: Listeners;
  readonly #logger: Logger | undefined;
  readonly #metrics: Metrics | undefined;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** For each peer and level: when a rejected message was last logged, and how many have not been logged since. */
  readonly #rejected = new Map<string, { readonly atMs: number; unlogged: number }>();

  constructor(emitter: Listeners, clock: Pick<Clock, 'monotonicMs'>, logger?: Logger, metrics?: Metrics) {
    this.#emitter = emitter;
    this.#logger = logger;
    this.#metrics = metrics;
    this.#clock = clock;
  }

  /** Whether the event has listeners. Callers ask this before they build an event that occurs with every proposal. */
  wants(name: EventName): boolean {
    return this.#emitter.listenerCount(name) > 0;
  }

  /**
   * Emits an event. `isRoutine` says that the event is part of joining or leaving, so it is logged as `info`, not as a
   * warning.
   */
  emit<K extends EventName>(name: K, event: EngineEvents[K][0], isRoutine = false): void {
    this.#emit(name, eventRows[name], event, isRoutine);
  }

  emitterOf<Events extends Record<keyof Events, [object]>>(rows: EventRows<Events>): Emitter<Events> {
    return { emit: (name, ...[event]) => this.#emit(name, rows[name], event) };
  }

  /** Emits an event to its listeners only, without a log line or a counter. */
  emitUnlogged(name: string, event: object): void {
    if (this.#emitter.listenerCount(name) > 0) this.#emitter.emit(name, copyOf(event, THROWN));
  }

  #emit(name: string, { level, message, counter }: EventRow, event: object, isRoutine = false): void {
    const more = name === 'messageRejected' ? this.#rejectedOf(event as RejectedMessage, isRoutine) : {};
    if (level !== undefined && more !== undefined) {
      this.#logger?.log(isRoutine ? 'info' : level, message, { ...event, ...more });
      if (this.#logger === undefined && !isRoutine) this.onWithoutLogger?.(name, event);
      this.onLogged?.(name, event, isRoutine);
    }
    if (counter !== undefined) this.#metrics?.count(counter);
    this.emitUnlogged(name, event);
  }

  /**
   * Rate-limits the log lines about a peer's rejected messages. Returns undefined if the last such line is too recent.
   * Otherwise returns further facts for the line: how many rejections were left out since the last line, if any.
   */
  #rejectedOf({ peer }: RejectedMessage, isRoutine: boolean): { readonly unlogged?: number } | undefined {
    const key = `${peer} ${isRoutine}`;
    const last = this.#rejected.get(key);
    const atMs = this.#clock.monotonicMs();
    if (last !== undefined && atMs - last.atMs < REJECTED_EVERY_MS) {
      last.unlogged++;
      return undefined;
    }
    this.#rejected.set(key, { atMs, unlogged: 0 });
    return last === undefined || last.unlogged === 0 ? {} : { unlogged: last.unlogged };
  }

  log(level: LogLevel, message: string, facts?: Readonly<Record<string, unknown>>): void {
    this.#logger?.log(level, message, facts);
  }

  /** Logs a warning that a person must see, even if the node has no logger. */
  warn(message: string, facts: Readonly<Record<string, unknown>> = {}): void {
    if (this.#logger === undefined) this.onWarning?.(message);
    else this.#logger.log('warn', message, facts);
  }

  get logs(): boolean {
    return this.#logger !== undefined;
  }

  get measures(): boolean {
    return this.#metrics !== undefined;
  }

  count<Name extends string = EngineMetricName>(
    name: NoInfer<Name>,
    by?: number,
    labels?: Readonly<Record<string, string>>,
  ): void {
    this.#metrics?.count(name, by, labels);
  }

  gauge(name: EngineMetricName, value: number): void {
    this.#metrics?.gauge(name, value);
  }

  observe<Name extends string = EngineMetricName>(
    name: NoInfer<Name>,
    value: number,
    labels?: Readonly<Record<string, string>>,
  ): void {
    this.#metrics?.observe(name, value, labels);
  }
}
