/** Hears of the handlers of one machine that fail. It logs and counts them, and keeps the cause for the caller. */

import type { Failure, HandlerFailures } from '@gaios/machine';
import type { Reply } from '@gaios/handles/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import { MATCHED_LOG_LINES, type Warning } from '@gaios/sm-base/internal';
import type { EventRows } from '@gaios/engine/internal';
import type { ServiceMetricName, ServiceEvents } from '@gaios/services/internal';
import type { LocalMachine } from './local-machine.ts';

const eventRows: EventRows<ServiceEvents> = {
  handlerFailed: { message: MATCHED_LOG_LINES.handlerFailed, level: 'error' },
};

/** A caller can make a handler fail as often as it likes, so each member gets one line in the log for this long, ms. */
const LOG_EVERY_MS = 10_000;
/** A handler may throw anything. */
const TEXT_MAX = 4_096;

export class Failures {
  readonly #machine: LocalMachine;
  readonly #byReply = new WeakMap<Reply, Failure>();
  readonly #latest = new Map<
    string,
    { readonly failure: Failure; readonly count: number; readonly wallMs: number }
  >();
  readonly #warnings = new Set<string>();

  constructor(machine: LocalMachine) {
    this.#machine = machine;
  }

  failed(failure: Failure, reply?: Reply): void {
    // A failure in the log from before the start is history.
    if (this.#machine.group.hasReplayed) this.#note(failure, reply, false);
  }

  mistaken(mistake: Failure, reply?: Reply): void {
    this.#note(mistake, reply, true);
  }

  warned({ message }: Warning): void {
    const { group, shared, facts, replica } = this.#machine;
    if (!group.hasReplayed || this.#warnings.has(message)) return;
    this.#warnings.add(message);
    shared.telemetry.log('warn', `${replica.name}: ${message}`, { ...facts });
  }

  /**
   * The reply as its caller gets it.
   * @throws GaiosError NOT_DETERMINISTIC if a check has found a mistake in a command that was executed
   */
  readonly explained = (reply: Reply): Reply => {
    if (reply.status !== 'failed' && !this.#machine.shared.options.development) return reply;
    const failure = this.#byReply.get(reply);
    if (failure === undefined) return reply;
    if (reply.status === 'failed') return { ...reply, cause: textsOf(failure) };
    const facts = { ...this.#machine.facts, name: failure.name };
    throw new GaiosError('NOT_DETERMINISTIC', failure.message, { facts, outcome: 'executed' });
  };

  status(): { readonly failures?: readonly HandlerFailures[] } {
    const failures = Array.from(this.#latest, ([name, { failure, count, wallMs }]) => ({
      name,
      count,
      wallMs,
      ...textsOf(failure),
    }));
    return failures.length === 0 ? {} : { failures };
  }

  #note(failure: Failure, reply: Reply | undefined, isMistake: boolean): void {
    const { facts, shared } = this.#machine;
    const { telemetry, clock, loggedFailures } = shared;
    const { name, message, cause: error } = failure;
    if (reply !== undefined) this.#byReply.set(reply, failure);
    this.#latest.set(name, {
      failure,
      count: (this.#latest.get(name)?.count ?? 0) + 1,
      wallMs: clock.wallMs(),
    });
    telemetry.count<ServiceMetricName>('gaios_machine_failures_total', 1, {
      sm_id: String(facts.smId),
      name,
    });
    const key = `${facts.smId}/${name}`;
    const last = loggedFailures.get(key);
    const event = { ...facts, name, reason: message.slice(0, TEXT_MAX), error, isMistake };
    if (last !== undefined && clock.monotonicMs() - last.atMs < LOG_EVERY_MS) {
      last.unlogged++;
      return telemetry.emitUnlogged('handlerFailed', event);
    }
    loggedFailures.set(key, { atMs: clock.monotonicMs(), unlogged: 0 });
    telemetry
      .emitterOf(eventRows)
      .emit(
        'handlerFailed',
        last === undefined || last.unlogged === 0 ? event : { ...event, unlogged: last.unlogged },
      );
  }
}

const textsOf = ({ message, cause }: Failure): Pick<HandlerFailures, 'message' | 'stack'> => {
  const stack: unknown =
    typeof cause === 'object' && cause !== null ? Reflect.get(cause, 'stack') : undefined;
  const lines = typeof stack === 'string' ? stack.slice(0, TEXT_MAX).split('\n') : [];
  return { message: message.slice(0, TEXT_MAX), stack: lines.map(printable).join('\n') };
};
