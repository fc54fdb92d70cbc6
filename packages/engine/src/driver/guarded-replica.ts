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
  readonly wallMs: number;
  /** An input is about to begin, and a turn with it. */
  begin(): void;
}

export interface ReplicaGuard {
  /** Effects have to be taken at the end of this turn. */
  entering(): void;
  /** An input threw. */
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

  /** `ReplicaSteps.deadlineMs` */
  get stepDeadlineMs(): number {
    return this.#replica.steps.deadlineMs;
  }

  receive(from: Speaker, message: Message, gid: number): void {
    // No closure, because this runs for every message.
    if (this.#closed) return;
    try {
      this.#turns.begin();
      this.#tellTime();
      if (this.#replica.receive(from, message, gid)) this.#guard.entering();
    } catch (error) {
      this.#guard.stop(error);
    }
  }

  /** `ReplicaSteps.propose` */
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

  /** `ReplicaSteps.accept` */
  acceptNext(from: Speaker, gid: number, next: NextInstance): Effects | undefined {
    if (this.#closed) return undefined;
    try {
      this.#turns.begin();
      this.#tellTime();
      return this.#replica.steps.accept(from, gid, next);
    } catch (error) {
      this.#guard.stop(error);
      return undefined;
    }
  }

  /** `ReplicaSteps.count` */
  countNext(voters: readonly Speaker[], gid: number, vote: Vote): Effects | undefined {
    if (this.#closed) return undefined;
    try {
      this.#turns.begin();
      this.#tellTime();
      return this.#replica.steps.count(voters, gid, vote);
    } catch (error) {
      this.#guard.stop(error);
      return undefined;
    }
  }

  /** Returns 0 if the replica has stopped. */
  propose(requests: readonly ProposalRequest[]): number {
    // No closure, because this runs for every call.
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
    // The replica sends nothing any more. It can still tell whether the proposal was sent before.
    try {
      return this.#replica.giveUp(seq);
    } catch {
      return 'sent';
    }
  }

  executed(upTo: number, own: { readonly done: readonly number[]; readonly early: readonly number[] }): void {
    // No closure, because this runs for nearly every turn.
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

  /** Returns the write that stores the present `chosenUpTo`. */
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

  /** Returns undefined if the replica has stopped. */
  take(readClock: () => number): Effects | undefined {
    return this.#input(() => this.#replica.take(readClock));
  }

  /** Stops the replica for good. If it is sound, returns its last effects. */
  stop(reason: string): Effects | undefined {
    if (this.#closed) return undefined;
    this.#closed = true;
    try {
      this.#replica.stop(reason);
      return this.#replica.take();
    } catch {
      // A broken replica has nothing left to say.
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
    const { turn, nowMs, wallMs } = this.#turns;
    if (turn === this.#clockedTurn) return;
    this.#clockedTurn = turn;
    this.#replica.clock(nowMs, wallMs);
  }
}
