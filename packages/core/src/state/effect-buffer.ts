/**
 * Collects the effects of a turn, and makes votes wait for the disk: a vote leaves only when every write that its
 * replica has requested before it is durable (rule 1). Anything else may leave at once.
 */

import type { LogRecord } from '@gaios/sm-base';
import type {
  ChosenInstance,
  Effects,
  Load,
  ReadVerdict,
  ReplicaEvent,
  Send,
  Write,
  WriteSeq,
} from '../protocol/effects.ts';
import type { Message } from '../protocol/messages.ts';
import type { ReplicaState } from './state.ts';
import { appended, NONE } from '../util/lists.ts';
import { encodeConcluded, isInitial, type Configuration } from '../protocol/configuration.ts';

/**
 * Empty bytes stand for the initial configuration in the meta row. The core cannot use `NO_BYTES` of sm-base, because
 * it imports only types from there.
 */
const INITIAL_CONFIGURATION = new Uint8Array(0);

export class EffectBuffer {
  readonly #state: ReplicaState;
  #records: readonly LogRecord[] = NONE;
  #metaUrgent = false;
  /** The next write deletes the log below this instance. 0 means that it deletes nothing. */
  #deleteBelow = 0;
  /** The instance of the checkpoint that was installed in this turn, or 0 if there was none. */
  #installed = 0;
  #sends: readonly Send[] = NONE;
  #chosen: readonly ChosenInstance[] = NONE;
  #chosenAfter: WriteSeq = 0;
  #loads: readonly Load[] = NONE;
  #reads: readonly ReadVerdict[] = NONE;
  #events: readonly ReplicaEvent[] = NONE;
  #isEmpty = true;
  /** Caches the encoded configuration, which is part of every meta row and hardly ever changes. */
  #encoded: { readonly of: Configuration; readonly bytes: Uint8Array } | undefined;

  constructor(state: ReplicaState) {
    this.#state = state;
  }

  /** The number of the write that covers everything requested so far. */
  get latestWrite(): WriteSeq {
    return this.#state.writeSeq + (this.#records.length > 0 || this.#metaUrgent ? 1 : 0);
  }

  /** Whether `chosenUpTo` is ahead of what was written. The next write includes it. */
  get hasLazyMeta(): boolean {
    return this.#state.metaDirty;
  }

  /** Whether nothing was requested since the last `take`. `chosenUpTo` may still be ahead of what was written. */
  get isEmpty(): boolean {
    return this.#isEmpty;
  }

  /** Adds a log record to this turn's write, and returns the number of that write. */
  record(record: LogRecord): WriteSeq {
    this.#isEmpty = false;
    this.#records = appended(this.#records, record);
    return this.#state.writeSeq + 1;
  }

  /**
   * Marks the meta row as changed, and returns the number of the write that will store it. If `urgent`, the row is
   * written in this turn, because a message or an execution depends on it. Otherwise it waits for the next write.
   */
  meta(urgent: boolean): WriteSeq {
    this.#state.metaDirty = true;
    if (urgent) {
      this.#metaUrgent = true;
      this.#isEmpty = false;
    }
    return this.#state.writeSeq + 1;
  }

  /** Requests the deletion of the log below this instance. The caller must already have raised `minChosen`. */
  truncate(below: number): void {
    this.#deleteBelow = Math.max(this.#deleteBelow, below);
    this.meta(true);
  }

  /** A checkpoint has replaced everything up to this instance. */
  installed(instanceId: number): void {
    this.#installed = instanceId;
  }

  /**
   * Sends a message without waiting for any write. Pass `historyId` if the receiver is still in a former generation of
   * the group (protocol/generations.ts).
   */
  send(to: number, message: Message, historyId?: number): void {
    this.#push(to, message, 0, historyId);
  }

  /**
   * Sends a message once all writes requested so far are durable. Use this for every message that reports a promise or
   * an acceptance.
   */
  vote(to: number, message: Message): void {
    this.#push(to, message, this.latestWrite);
  }

  chosen(instance: ChosenInstance, after: WriteSeq): void {
    this.#isEmpty = false;
    this.#chosen = appended(this.#chosen, instance);
    this.executeAfter(after);
  }

  /** Delays the execution of the values that were chosen in this turn until the given write is durable. */
  executeAfter(write: WriteSeq): void {
    this.#chosenAfter = Math.max(this.#chosenAfter, write);
  }

  load(load: Omit<Load, 'after'>): void {
    this.#isEmpty = false;
    this.#loads = appended(this.#loads, { after: this.latestWrite, ...load });
  }

  read(verdict: ReadVerdict): void {
    this.#isEmpty = false;
    this.#reads = appended(this.#reads, verdict);
  }

  event(event: ReplicaEvent): void {
    this.#isEmpty = false;
    this.#events = appended(this.#events, event);
  }

  take(): Effects {
    const effects: Effects = {
      write: this.#takeWrite(),
      sends: this.#sends,
      chosen: this.#chosen,
      chosenAfter: this.#chosenAfter,
      loads: this.#loads,
      reads: this.#reads,
      events: this.#events,
    };
    this.#sends = NONE;
    this.#chosen = NONE;
    this.#loads = NONE;
    this.#reads = NONE;
    this.#events = NONE;
    this.#chosenAfter = 0;
    this.#isEmpty = true;
    if (this.#installed === 0) return effects;
    // Installing a checkpoint always requests a write in the same turn, so `writeSeq` is the number of that write.
    const installed = { instanceId: this.#installed, after: this.#state.writeSeq };
    this.#installed = 0;
    return { installed, ...effects };
  }

  #push(to: number, message: Message, after: WriteSeq, historyId = this.#state.configuration.gid): void {
    this.#isEmpty = false;
    this.#sends = appended(this.#sends, { to, historyId, message, after });
  }

  #takeWrite(): Write | undefined {
    if (this.#records.length === 0 && !this.#metaUrgent) return undefined;
    const seq = ++this.#state.writeSeq;
    const records = this.#records;
    this.#records = NONE;
    const withMeta = this.#state.metaDirty;
    this.#state.metaDirty = false;
    this.#metaUrgent = false;
    if (!withMeta) return { seq, records };
    const meta = this.#metaRow();
    const deleteBelow = this.#deleteBelow;
    this.#deleteBelow = 0;
    return deleteBelow === 0 ? { seq, records, meta } : { seq, records, meta, deleteBelow };
  }

  #metaRow(): NonNullable<Write['meta']> {
    const { acceptor, learner } = this.#state;
    return {
      promised: acceptor.promised,
      promisedTo: acceptor.promisedTo,
      chosenUpTo: learner.chosenUpTo,
      checksum: learner.checksum,
      minChosen: learner.minChosen,
      configuration: this.#configurationBytes(),
    };
  }

  #configurationBytes(): Uint8Array {
    const { configuration, configurationBallot: ballot, joinsAt } = this.#state;
    if (isInitial(configuration) && configuration.life === undefined && joinsAt === undefined)
      return INITIAL_CONFIGURATION;
    if (this.#encoded?.of !== configuration) {
      const bytes = encodeConcluded({ configuration, ballot, ...(joinsAt === undefined ? {} : { joinsAt }) });
      this.#encoded = { of: configuration, bytes };
    }
    return this.#encoded.bytes;
  }
}
