/** Times the handlers and views of one machine: for the metrics, the log of slow ones, `gaios top` and spans. */

import type { Reply } from '@gaios/handles/internal';
import type { HandlerKind } from '@gaios/machine/internal';
import { printable } from '@gaios/sm-base';
import { type ServiceMetricName, subjectOf } from '@gaios/services/internal';
import type { LocalMachine } from '../local-machine.ts';

/** A handler is slow if it takes this share of `slowProposalMs`. */
const SLOW_SHARE = 1 / 10;
/** Each member gets one line in the log for this long, ms, unless a run takes twice as long as the one that was logged. */
const LOG_EVERY_MS = 10_000;

export class HandlerTimes {
  /** Set while a handler runs, to hear how long that one took. */
  onEnded: ((ms: number) => void) | undefined;
  readonly #machine: LocalMachine;
  /** By the name of the member. */
  readonly #labels = new Map<string, Readonly<Record<string, string>>>();
  // The handler that runs, or that ran last.
  #kind: HandlerKind = 'command';
  #name = '';
  #caller: Uint8Array | undefined;
  #beganMs = 0;
  #endedMs = 0;

  constructor(machine: LocalMachine) {
    this.#machine = machine;
  }

  began(kind: HandlerKind, name: string, caller: Uint8Array | undefined): void {
    this.#kind = kind;
    this.#name = name;
    this.#caller = caller;
    this.#beganMs = this.#machine.shared.clock.monotonicMs();
  }

  /** Returns how long it took, ms. */
  ended(reply: Reply | undefined): number {
    const caller = this.#caller;
    // It is a part of the entry, which may be large.
    this.#caller = undefined;
    this.#endedMs = this.#machine.shared.clock.monotonicMs();
    const ms = this.#endedMs - this.#beganMs;
    this.#record(this.#kind, this.#name, caller, ms);
    this.replied(reply);
    this.onEnded?.(ms);
    this.onEnded = undefined;
    return ms;
  }

  /** A view has just ended in another process. */
  ran(kind: HandlerKind, name: string, caller: Uint8Array | undefined, ms: number, reply?: Reply): void {
    this.#endedMs = this.#machine.shared.clock.monotonicMs();
    this.#beganMs = this.#endedMs - ms;
    this.#record(kind, name, caller, ms);
    this.replied(reply);
  }

  /** Names the reply of the last run. A command that has failed gets its reply only after its end. */
  replied(reply: Reply | undefined): void {
    const { followed, runs } = this.#machine.shared.observation;
    if (followed > 0 && reply !== undefined)
      runs.set(reply.value, { beganMs: this.#beganMs, endedMs: this.#endedMs });
  }

  #record(kind: HandlerKind, name: string, caller: Uint8Array | undefined, ms: number): void {
    const { group, replica, shared } = this.#machine;
    const { telemetry, observation } = shared;
    // The log from before the start is history.
    if (!group.hasReplayed) return;
    if (telemetry.measures)
      telemetry.observe<ServiceMetricName>('gaios_machine_handler_seconds', ms / 1000, this.#labelsOf(name));
    if (ms >= SLOW_SHARE * group.tuning.slowProposalMs) this.#logSlow(kind, name, caller, ms);
    // Every replica runs a handler, and the cluster's sum must count it once.
    if (!observation.meter.isMeasuring || (kind !== 'view' && !group.leads)) return;
    observation.meter.count('members', replica.name, name, ms);
    const subject = subjectOf(caller);
    if (subject !== undefined) observation.meter.count('subjects', '', subject, ms);
  }

  #labelsOf(name: string): Readonly<Record<string, string>> {
    let labels = this.#labels.get(name);
    if (labels === undefined) {
      labels = { sm_id: String(this.#machine.replica.smId), name: printable(name) };
      this.#labels.set(name, labels);
    }
    return labels;
  }

  /** A plain line and no event, since the console shows events to readers who may not see the subject. */
  #logSlow(kind: HandlerKind, name: string, caller: Uint8Array | undefined, ms: number): void {
    const { facts, replica, shared } = this.#machine;
    // It has probably waited at a breakpoint.
    if (shared.options.development && shared.userCode.isDebugged) return;
    const { slowLines } = shared.observation;
    const key = `${facts.smId}/${name}`;
    const last = slowLines.get(key);
    const atMs = this.#endedMs;
    if (last !== undefined && atMs - last.atMs < LOG_EVERY_MS && ms < 2 * last.durationMs)
      return void last.unlogged++;
    slowLines.set(key, { atMs, durationMs: ms, unlogged: 0 });
    const subject = subjectOf(caller);
    shared.telemetry.log('warn', kind === 'view' ? 'a view was slow' : 'a handler was slow', {
      ...facts,
      machine: replica.name,
      kind,
      name,
      ...(subject !== undefined && { subject }),
      durationMs: Math.round(ms),
      ...(last !== undefined && last.unlogged > 0 && { unlogged: last.unlogged }),
    });
  }
}
