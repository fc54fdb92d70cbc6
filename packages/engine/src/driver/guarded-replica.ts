/**
 * Wraps a replica: tells it the time before each input, and protects its driver from exceptions. An error thrown by an
 * input means that a rule is broken. It stops the replica's group, and no further effects are taken from it.
 */

import type { LogRecord } from '@gaios/sm-base';
import type {
  CheckpointBase,
  Configuration,
  Effects,
  InstallVerdict,
  Load,
  Message,
  NextInstance,
  ProposalRequest,
  Proposed,
  ReplicaInputs,
  ReplicaView,
  Speaker,
  Vote,
} from '@gaios/core';

/** The number and the time of the present turn. */
interface Turns {
  readonly turn: number;
  readonly nowMs: number;
  /** Begins a turn unless one has begun. Called before an input is passed to the replica. */
  begin(): void;
}

export interface ReplicaGuard {
  /** Called when the replica gets an input that may cause effects, so that they are taken at the end of this turn. */
  entering(): void;
  /** Called when the replica has thrown while handling an input. It stops the group. */
  stop(error: unknown): void;
}

export class GuardedReplica {
  readonly #replica: Required<ReplicaInputs>;
  readonly #guard: ReplicaGuard;
  readonly #turns: Turns;
  #clockedTurn = 0;
  #closed = false;

  constructor(replica: Required<ReplicaInputs>, guard: ReplicaGuard, turns: Turns) {
    this.#replica = replica;
    this.#guard = guard;
    this.#turns = turns;
  }

  get view(): ReplicaView {
    return this.#replica.view;
  }

  get deadlineMs(): number {
    return this.#replica.deadlineMs;
  }

  /** The next deadline after a step of the fast path. See `ReplicaSteps.deadlineMs`. */
  get stepDeadlineMs(): number {
    return this.#replica.steps.deadlineMs;
  }

  receive(from: Speaker, message: Message, historyId: number): void {
    // This does not use `#input`, to avoid allocating a closure for every message.
    if (this.#closed) return;
    try {
      this.#turns.begin();
      this.#tellTime();
      if (this.#replica.receive(from, message, historyId)) this.#guard.entering();
    } catch (error) {
      this.#guard.stop(error);
    }
  }

  /** Proposes the next instance on the fast path. See `ReplicaSteps.propose`. */
  proposeNext(bytesMax: number): Proposed | undefined {
    if (this.#closed) return undefined;
    try {
      this.#tellTime();
      return this.#replica.steps.propose(bytesMax);
    } catch (error) {
      this.#guard.stop(error);
      return undefined;
    }
  }

  /** Accepts the next instance on the fast path. See `ReplicaSteps.accept`. */
  acceptNext(from: Speaker, historyId: number, next: NextInstance): Effects | undefined {
    if (this.#closed) return undefined;
    try {
      this.#turns.begin();
      this.#tellTime();
      return this.#replica.steps.accept(from, historyId, next);
    } catch (error) {
      this.#guard.stop(error);
      return undefined;
    }
  }

  /** Counts votes on the fast path. See `ReplicaSteps.count`. */
  countNext(voters: readonly Speaker[], historyId: number, vote: Vote): Effects | undefined {
    if (this.#closed) return undefined;
    try {
      this.#turns.begin();
      this.#tellTime();
      return this.#replica.steps.count(voters, historyId, vote);
    } catch (error) {
      this.#guard.stop(error);
      return undefined;
    }
  }

  /** Passes proposals to the replica, and returns the seq of the first. Returns 0 if the replica has stopped. */
  propose(requests: readonly ProposalRequest[]): number {
    // This does not use `#input`, to avoid allocating a closure for every call.
    if (this.#closed) return 0;
    try {
      this.#enter();
      return this.#replica.propose(requests);
    } catch (error) {
      this.#guard.stop(error);
      return 0;
    }
  }

  isQueued(seq: number): boolean {
    return !this.#closed && this.#replica.isQueued(seq);
  }

  giveUp(seq: number): 'never-sent' | 'sent' | 'settled' {
    if (!this.#closed) return this.#input(() => this.#replica.giveUp(seq)) ?? 'sent';
    // Ask even a stopped replica. It sends nothing any more, but it can still tell whether it had sent the proposal.
    try {
      return this.#replica.giveUp(seq);
    } catch {
      return 'sent';
    }
  }

  executed(upTo: number, own: { readonly done: readonly number[]; readonly early: readonly number[] }): void {
    // This does not use `#input`, to avoid allocating a closure in nearly every turn.
    if (this.#closed) return;
    try {
      this.#turns.begin();
      this.#tellTime();
      if (this.#replica.executed(upTo, own)) this.#guard.entering();
    } catch (error) {
      this.#guard.stop(error);
    }
  }

  read(): number {
    return this.#input(() => this.#replica.read()) ?? 0;
  }

  cancelRead(readId: number): void {
    this.#input(() => this.#replica.cancelRead(readId));
  }

  campaign(mayStand: boolean): void {
    this.#input(() => this.#replica.campaign(mayStand));
  }

  supportChanged(nodeId: number): void {
    this.#input(() => this.#replica.supportChanged(nodeId));
  }

  transfer(nodeId: number): boolean {
    return this.#input(() => this.#replica.transfer(nodeId)) ?? false;
  }

  keepLeading(): void {
    this.#input(() => this.#replica.keepLeading());
  }

  laggards(): number[] {
    return this.#closed ? [] : this.#replica.laggards();
  }

  holdsLease(readingMs: number): boolean {
    return !this.#closed && this.#replica.holdsLease(readingMs);
  }

  fortifiersCover(configuration: Configuration, readingMs: number): boolean {
    return !this.#closed && this.#replica.fortifiersCover(configuration, readingMs);
  }

  leaseIndex(readingMs: number): number {
    return this.#closed ? 0 : this.#replica.leaseIndex(readingMs);
  }

  truncate(below: number): boolean {
    return this.#input(() => this.#replica.truncate(below)) ?? false;
  }

  /** Makes the replica store its present `chosenUpTo`, and returns the sequence number of that write. */
  flush(): number {
    this.#input(() => this.#replica.flush());
    return this.#closed ? 0 : this.#replica.chosenWriteSeq;
  }

  install(base: CheckpointBase): InstallVerdict {
    return this.#input(() => this.#replica.install(base)) ?? 'stopped';
  }

  peersAt(): ReadonlyMap<number, number> {
    return this.#closed ? new Map() : this.#replica.peersAt();
  }

  resign(reason: string): void {
    this.#input(() => this.#replica.resign(reason));
  }

  drop(untilMs: number): void {
    this.#input(() => this.#replica.drop(untilMs));
  }

  peerUp({ nodeId, storageId }: Speaker): void {
    this.#input(() => this.#replica.peerUp(nodeId, storageId));
  }

  peerDown(nodeId: number): void {
    this.#input(() => this.#replica.peerDown(nodeId));
  }

  loaded(load: Load, records: readonly LogRecord[]): void {
    this.#input(() => this.#replica.loaded(load, records));
  }

  tick(): void {
    this.#input(() => this.#replica.tick());
  }

  /** Takes the replica's pending effects. Returns undefined if the replica has stopped. */
  take(readClock: () => number): Effects | undefined {
    return this.#input(() => this.#replica.take(readClock));
  }

  /**
   * Stops the replica for good, and returns its last effects. Returns undefined if it throws or had already stopped.
   */
  stop(reason: string): Effects | undefined {
    if (this.#closed) return undefined;
    this.#closed = true;
    try {
      this.#replica.stop(reason);
      return this.#replica.take();
    } catch {
      // Ignore the error. A replica that throws is broken, so its effects must not be used.
      return undefined;
    }
  }

  #input<T>(input: () => T): T | undefined {
    if (this.#closed) return undefined;
    try {
      this.#enter();
      return input();
    } catch (error) {
      this.#guard.stop(error);
      return undefined;
    }
  }

  #enter(): void {
    this.#guard.entering();
    this.#tellTime();
  }

  #tellTime(): void {
    const { turn, nowMs } = this.#turns;
    if (turn === this.#clockedTurn) return;
    this.#clockedTurn = turn;
    this.#replica.clock(nowMs);
  }
}
