/** Checks each entry of a strict machine before it is executed: blocks it at a stuck handler, or applies its skips. */

import { nonceOf, decodeEntry, type Header } from '@gaios/machine';
import { decodeValue } from '@gaios/codec';
import {
  comparePositions,
  HANDLERS_PER_PART,
  NO_SKIPS,
  partsOf,
  skipsOf,
  type HandlerKind,
  type Operation,
  type Overflow,
  type Position,
  type SkipSource,
} from '@gaios/machine/internal';
import type { Skip } from '@gaios/handles/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import type { ControlledGroup } from '@gaios/engine/internal';
import type { GivenUpHandler, Watchdog, HandlerId } from '@gaios/services/internal';
import type { LocalMachine } from '../machines/local-machine.ts';
import type { DurableLedger } from './durable-ledger.ts';
import { isSame, withoutStuck, withStuck, type Ledger, type StuckHandler } from './ledger.ts';

const ADVICE =
  'Nothing is lost meanwhile. If more such calls may follow, add --refuse. If you have removed the cause, add --retry to run the handler again';

export type ControlledMachine = LocalMachine & { readonly group: ControlledGroup };

export class SkipFilter implements SkipSource {
  readonly machine: ControlledMachine;
  readonly #ledger: DurableLedger;
  readonly #watchdog: Watchdog | undefined;
  /** The last instance that the disk had at the start. */
  readonly #endOfLog: number;
  /** The position of the entry that was admitted last. */
  #instanceId = 0;
  #batchIndex = 0;
  #isInHandler = false;
  /** The entry at which the replica has stopped, with the subject of each of its parts. */
  #stopped:
    | { readonly nonce: string; readonly subjects: readonly (string | undefined)[]; readonly cause?: unknown }
    | undefined;
  /** The handlers that have overflowed. The state is as if they were skipped. */
  #overflows: readonly StuckHandler[] = [];
  /** The entry because of which this replica waits for the state of another, and how many of its handlers were stuck. */
  #loading: { readonly nonce: string; readonly stuck: number; readonly error: GaiosError } | undefined;

  constructor(
    machine: ControlledMachine,
    ledger: DurableLedger,
    endOfLog: number,
    watchdog: Watchdog | undefined,
  ) {
    this.machine = machine;
    this.#ledger = ledger;
    this.#endOfLog = endOfLog;
    this.#watchdog = watchdog;
  }

  /** The handlers at which this replica stops, in the order of the log. */
  get givenUp(): readonly StuckHandler[] {
    const { groupIdx, smId } = this.machine.facts;
    const own = stopsIn(this.#ledger.newest, groupIdx).filter((each) => each.smId === smId);
    const awaited = this.#awaitsSkip
      ? this.#overflows.filter((each) => !own.some((stop) => isSame(stop, each)))
      : [];
    return [...own, ...awaited].toSorted((a, b) => comparePositions(a, b) || a.handler - b.handler);
  }

  /** The stuck handlers of the entry at which the replica waits. It may never reach the others, for example after a repair. */
  get waitsAt(): readonly StuckHandler[] {
    return this.givenUp.filter(({ nonce }) => nonce === this.#stopped?.nonce);
  }

  get #awaitsSkip(): boolean {
    return this.machine.replica.skipping.heldBy !== undefined;
  }

  describe(suspect: StuckHandler): GivenUpHandler {
    const { smId, instanceId, batchIndex, kind, name, nonce, handler } = suspect;
    const subjects = this.#stopped?.nonce === nonce ? this.#stopped.subjects : [];
    const subject = subjects[Math.floor(handler / HANDLERS_PER_PART)];
    const text = this.#textOf(suspect);
    const caller = subject !== undefined && kind === 'command' && { subject };
    return { smId, machine: this.machine.replica.name, kind, name, instanceId, batchIndex, ...caller, text };
  }

  /**
   * Makes this replica wait for a checkpoint. Only a node that has finished the entry has a checkpoint of its instance,
   * or of a later one. That node may yet be lost, so this replica must be able to go on from its own disk.
   */
  load({ groupIdx, instanceId, nonce }: HandlerId): void {
    const { group } = this.machine;
    if (group.executor.awaitsCheckpoint) return;
    const detail = `another replica has finished instance ${instanceId}, and this one loads its state`;
    const error = new GaiosError('REPLICA_DIFFERS', detail, { facts: { groupIdx, instanceId } });
    this.#loading = { nonce, stuck: this.#stuckIn(nonce), error };
    group.awaitCheckpoint(instanceId, error, 'sound');
  }

  /** Call it when the ledger has changed. Once a handler is skipped or is to be retried, no other state is needed. */
  ledgerChanged(): void {
    const loading = this.#loading;
    if (loading === undefined || this.#stuckIn(loading.nonce) >= loading.stuck) return;
    this.#loading = undefined;
    this.machine.group.cancelWait(loading.error);
  }

  #stuckIn(nonce: string): number {
    return stopsIn(this.#ledger.newest, this.machine.group.groupIdx).filter((each) => each.nonce === nonce)
      .length;
  }

  admit(entry: Uint8Array, instanceId: number, batchIndex: number): readonly Skip[] {
    this.#instanceId = instanceId;
    this.#batchIndex = batchIndex;
    const { versions, durable, newest } = this.#ledger;
    if (versions.length === 1 && durable.suspects.length === 0 && durable.skips.length === 0) return NO_SKIPS;
    const { groupIdx } = this.machine.group;
    const position = { instanceId, batchIndex };
    const isReached = (stop: Position): boolean => comparePositions(stop, position) <= 0;
    // By position, and in every version: the next process concludes from a stop that this one has not got past it.
    if (versions.some((each) => stopsIn(each, groupIdx).some(isReached))) throw this.#stop(entry, isReached);
    const skips = skipsOf(
      entry,
      newest.skips.filter((skip) => skip.groupIdx === groupIdx),
    );
    if (!skips.every((skip) => durable.skips.includes(skip))) throw this.#waitsForDisk();
    return skips;
  }

  overflowed(entry: Uint8Array, overflows: readonly Overflow[], handlers: number, header: Header): Error {
    const nonce = nonceOf(entry);
    const at = { ...this.machine.facts, instanceId: this.#instanceId, batchIndex: this.#batchIndex, nonce };
    const overflow = { handlers, isReleased: header.strict?.release !== undefined };
    let ledger = this.#ledger.newest;
    for (const each of overflows)
      ledger = withStuck(ledger, { ...at, ...each }, () => ({ isGivenUp: true, overflow }));
    this.#ledger.change(ledger);
    this.#overflows = ledger.suspects.slice(-overflows.length);
    this.#stopAt(entry, this.#overflows[0] as StuckHandler, overflows[0]?.error.cause);
    return this.#errorOf(this.#overflows[0] as StuckHandler);
  }

  handlerBegan(kind: HandlerKind, name: string, operation: Operation | undefined): void {
    if (this.#watchdog === undefined || operation === undefined || kind === 'view') return;
    const { header, handlers, value, instanceId } = operation;
    if (header.strict === undefined) return;
    const { group, replica } = this.machine;
    this.#isInHandler = true;
    this.#watchdog.began(
      {
        groupIdx: group.groupIdx,
        smId: replica.smId,
        instanceId,
        batchIndex: this.#batchIndex,
        handler: handlers - 1,
        kind,
        name,
        isFirstRun: instanceId > this.#endOfLog,
      },
      value,
    );
  }

  handlerEnded(): void {
    if (!this.#isInHandler) return;
    this.#isInHandler = false;
    this.#watchdog?.ended();
  }

  /** A stop at another entry was passed by a checkpoint, or belongs to a log from before a repair. */
  #stop(entry: Uint8Array, isReached: (stop: Position) => boolean): GaiosError {
    const { groupIdx } = this.machine.group;
    const nonce = nonceOf(entry);
    const isObsolete = (each: StuckHandler): boolean =>
      each.groupIdx === groupIdx && isReached(each) && each.nonce !== nonce;
    this.#ledger.change(withoutStuck(this.#ledger.newest, isObsolete));
    const stop = stopsIn(this.#ledger.newest, groupIdx).find(isReached);
    if (stop === undefined) return this.#waitsForDisk();
    if (this.#stopped?.nonce !== nonce) this.#stopAt(entry, stop);
    return this.#errorOf(stop);
  }

  #stopAt(entry: Uint8Array, suspect: StuckHandler, cause?: unknown): void {
    this.#stopped = { nonce: suspect.nonce, subjects: subjectsOf(entry), cause };
    const { text: reason, subject, ...facts } = this.describe(suspect);
    const { telemetry } = this.machine.shared;
    const caller = subject !== undefined && { subject: printable(subject) };
    telemetry.log('error', 'a handler was given up', {
      groupIdx: suspect.groupIdx,
      ...facts,
      ...caller,
      reason,
    });
  }

  #waitsForDisk(): GaiosError {
    const detail = 'it waits until the record of skipped handlers is on the disk';
    return new GaiosError('MACHINE_APPLY_FAILED', detail, { facts: this.machine.facts });
  }

  /** Callers read it, so it names no subject. */
  #errorOf(suspect: StuckHandler): GaiosError {
    // A restart tries that one again, so the usual advice holds.
    const advice = suspect.overflow?.isReleased !== false && { advice: ADVICE };
    const facts = { ...this.machine.facts, name: suspect.name, ...advice };
    return new GaiosError('MACHINE_APPLY_FAILED', this.#textOf(suspect), {
      facts,
      cause: this.#stopped?.cause,
    });
  }

  #textOf(suspect: StuckHandler): string {
    const { groupIdx, kind, name, overflow, deaths, ballot } = suspect;
    const handler = printable(
      `the ${kind === 'continuation' ? 'continuation of' : kind} ${this.machine.replica.name}.${name}`,
    );
    const skip = `\`gaios machine skip --group ${groupIdx}\``;
    if (this.#ledger.newest.skips.some((each) => isSame(each, suspect)))
      return `${handler} was skipped, but this replica has run the rest of its entry differently. Restart the node`;
    const effect = kind === 'timer' || kind === 'continuation' ? 'make it a dead letter' : 'fail this call';
    if (overflow !== undefined) {
      const { cause } = this.#stopped ?? {};
      const reason =
        cause instanceof Object && 'message' in cause ? ` (${printable(String(cause.message))})` : '';
      return `${handler} has run out of stack or memory${reason}, and was given up. To ${effect}, run ${skip}`;
    }
    if (ballot !== undefined && deaths === 0)
      return `a skip of ${handler} was begun. To complete it, run ${skip}`;
    return `${handler} was given up, because ${deaths} processes could not finish it. To ${effect}, run ${skip}`;
  }
}

const stopsIn = ({ suspects }: Ledger, groupIdx: number): readonly StuckHandler[] =>
  suspects.filter((each) => each.groupIdx === groupIdx && each.isGivenUp);

const subjectsOf = (value: Uint8Array): (string | undefined)[] =>
  partsOf(decodeEntry(value)).map(({ caller }) => {
    const { subject } = ((caller && decodeValue(caller)) ?? {}) as { readonly subject?: unknown };
    return typeof subject === 'string' ? subject : undefined;
  });
