/** One `Machine` of a group that runs on this node: the ways to its log and its committed state. */

import { encodeEntry, type Entry, type MachineReplica } from '@gaios/machine';
import type { AttemptOptions, Reply } from '@gaios/machine/caller';
import { GaiosError, type Clock, type Random } from '@gaios/sm-base';
import type { Telemetry } from '../api/telemetry.ts';
import type { ProposeOptions, ProposeResult, ReadResult } from '../api/types.ts';
import type { Group } from '../group/group.ts';
import { requestOf } from '../requests/validate-proposal.ts';
import type { Deadlines } from '../util/deadlines.ts';

/** What all machines of a node share. */
export interface MachinesShared {
  readonly clock: Clock;
  readonly random: Random;
  readonly deadlines: Deadlines;
  readonly telemetry: Telemetry;
}

const NO_CONTEXTS: readonly undefined[] = [];
/** A snapshot or hash that stops the event loop for longer is reported, ms. */
const LONG_PAUSE_MS = 200;

export class HostedMachine {
  readonly group: Group;
  readonly replica: MachineReplica;
  readonly shared: MachinesShared;
  /** Watchers that wait for an event. */
  readonly #watchers = new Set<() => void>();
  /** The number of events when they were last woken. */
  #eventsEmitted = 0;

  constructor(group: Group, replica: MachineReplica, shared: MachinesShared) {
    this.group = group;
    this.replica = replica;
    this.shared = shared;
    replica.blocking = (what, work) => {
      const startMs = shared.clock.monotonicMs();
      const result = work();
      const durationMs = Math.round(shared.clock.monotonicMs() - startMs);
      const message = `the ${what} of a Machine has stopped the event loop: a state this large belongs in a SqliteMachine`;
      if (durationMs > LONG_PAUSE_MS) shared.telemetry.log('warn', message, { ...this.facts, durationMs });
      return result;
    };
  }

  get facts(): { readonly groupIdx: number; readonly smId: number } {
    return { groupIdx: this.group.groupIdx, smId: this.replica.smId };
  }

  /** Whether the committed state may be used. That of a stalled replica may be half changed, or differ from the others. */
  get serves(): boolean {
    return !this.group.isStopped && !this.group.executor.isStalled;
  }

  /** Undefined if the state cannot be read now. The group reports why, as it cannot execute either. */
  peek<T>(read: (replica: MachineReplica, groupIdx: number) => T): T | undefined {
    try {
      return this.serves ? read(this.replica, this.group.groupIdx) : undefined;
    } catch (error) {
      if (error instanceof GaiosError) return undefined;
      throw error;
    }
  }

  encode(entry: Entry): Uint8Array {
    return encodeEntry(entry, this.shared.random);
  }

  /** May also throw. `isAside`: no caller waits for it, so a node that closes does not either. */
  propose(value: Uint8Array, options: ProposeOptions, isAside = false): Promise<ProposeResult<Reply>> {
    const { group } = this;
    const refusal = group.refusal(true);
    if (refusal !== undefined) throw refusal;
    const requests = [requestOf(group, value, this.replica.smId, options)];
    const call = { requests, contexts: NO_CONTEXTS, options, single: true };
    return group.proposals.start(isAside ? { ...call, isAside } : call) as Promise<ProposeResult<Reply>>;
  }

  /** A linearizable read; without a query, a barrier. May also throw. */
  read(options: AttemptOptions, query?: unknown): Promise<ReadResult> {
    this.check();
    return this.group.reads.start({ smId: query === undefined ? 0 : this.replica.smId, query, options });
  }

  /** @throws GaiosError if the group refuses reads */
  check(): void {
    const refusal = this.group.refusal(false);
    if (refusal !== undefined) throw refusal;
  }

  /** Resolves when there may be a new event, or the group has ended, or `signal` aborts, or after `waitMs`. */
  nextEvent(waitMs: number, signal: AbortSignal | undefined): Promise<void> {
    const { clock, deadlines } = this.shared;
    if (this.#watchers.size === 0) this.#eventsEmitted = this.#countEvents();
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#watchers.delete(wake);
        deadlines.remove(due);
        signal?.removeEventListener('abort', wake);
        resolve();
      };
      const due = { dueMs: Infinity, heapIndex: -1, onDue: wake };
      this.#watchers.add(wake);
      deadlines.set(due, clock.monotonicMs() + waitMs);
      signal?.addEventListener('abort', wake);
    });
  }

  /** Called when the group has executed something, or loaded a checkpoint. */
  executed(): void {
    if (this.#watchers.size > 0 && this.#countEvents() !== this.#eventsEmitted) this.wakeWatchers();
  }

  wakeWatchers(): void {
    for (const wake of this.#watchers) wake();
  }

  #countEvents(): number {
    return this.peek((replica, groupIdx) => replica.header(groupIdx).eventsEmitted) ?? -1;
  }
}
