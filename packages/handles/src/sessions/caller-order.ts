/**
 * The order of one caller's calls to the machines of one group (docs/internals/machines.md, "One caller, one order"). A
 * session orders the commands of one machine. This class adds three rules for all machines of the group:
 *
 * - Commands are sent in the order of their calls, and so are their repeats.
 * - No command is sent while an earlier one is in doubt, unless its session orders the two.
 * - No linearizable view is sent while a command that it could show is in doubt.
 */

import type { Call } from '../call.ts';
import type { CallQueue } from '../call-queue.ts';

/** The commands of one session that are in doubt (in-doubt.ts). */
export interface InDoubt {
  readonly sender: Sender;
  /** Whether a node has yet to say if it has dropped one of them. */
  readonly expectsAnswer: boolean;
  /** A call waits for them. This may refuse the call. */
  awaitedBy(call: Call): void;
  settle(): void;
}

/** A session, as the order sees it. Both positions are Infinity if there is no such command. */
export interface Sender {
  /** False for a machine on bytes, whose values may run in any order. */
  readonly isOrdered: boolean;
  /** The position of its first command that may have to be sent again. */
  readonly firstToRepeat: number;
  /** The position of its first call that has never been sent, and is a command or may be one. */
  readonly firstUnsent: number;
  /** Its commands in doubt, as long as it still uses their session. */
  readonly inDoubt: InDoubt | undefined;
  /** Whether it has attempts under way. */
  readonly isBusy: boolean;
  /** The views of its machine that the order holds back. */
  readonly heldViews: CallQueue;
  /** Sends whatever may be sent now. */
  readonly advance: () => void;
}

/** A class has a state of its own, but machines on bytes may share a store. */
const mayShareState = (a: Sender, b: Sender): boolean => a === b || (!a.isOrdered && !b.isOrdered);

export class CallerOrder {
  /** The commands whose signal has aborted, and whose outcome is about to be known. Their caller may not await that. */
  leaving = 0;
  /** The commands in doubt, with one element for each session that has some. */
  readonly #inDoubt = new Set<InDoubt>();
  readonly #senders: Sender[] = [];
  #position = 0;
  /** This order has held a call back since the senders last advanced. */
  #isHolding = false;
  #isAdvanceDue = false;
  #failure: unknown;

  /** Why the last attempt of a command has failed. It explains the timeout of a call that was held back. */
  get failure(): unknown {
    return this.#isHolding ? this.#failure : undefined;
  }

  set failure(error: unknown) {
    this.#failure = error;
  }

  join(sender: Sender): void {
    this.#senders.push(sender);
  }

  /** Gives a call the next position. */
  place(call: Call): void {
    call.position = ++this.#position;
    call.order = this;
  }

  /** Whether a command may be sent for the first time. If not, the command may have been refused. */
  admits(call: Call, sender: Sender): boolean {
    if (this.hasDoubts && this.#waitsFor(call, this.#doubtsBefore(sender))) return false;
    if (!sender.isOrdered) return true;
    for (const other of this.#senders)
      if (other !== sender && other.isOrdered && other.firstUnsent < call.position) return this.#hold();
    return this.admitsRepeat(call, sender);
  }

  /** A repeat waits only for other repeats, since a command that was never sent may be waiting for its outcome. */
  admitsRepeat(call: Call, sender: Sender): boolean {
    if (!sender.isOrdered) return true;
    for (const other of this.#senders)
      if (other !== sender && other.isOrdered && other.firstToRepeat < call.position) return this.#hold();
    return true;
  }

  get hasDoubts(): boolean {
    return this.#inDoubt.size > 0 || this.leaving > 0;
  }

  /** Calls `send` once the view can show no command that is in doubt. */
  holdView(call: Call, sender: Sender, send: () => void): void {
    call.release = send;
    sender.heldViews.push(call);
    this.#releaseViews(sender);
  }

  doubt(commands: InDoubt): void {
    this.#inDoubt.add(commands);
  }

  settled(commands: InDoubt): void {
    this.#inDoubt.delete(commands);
    // Their own session may have held commands back, even if no other call waits any more.
    this.#isHolding = true;
    this.changed();
  }

  /** A call was sent or has ended, so one that is held back may be next. */
  changed(): void {
    if (!this.#isHolding || this.#isAdvanceDue) return;
    this.#isAdvanceDue = true;
    void Promise.resolve().then(this.advance);
  }

  /** The views go first, since a command that is sent now may soon be in doubt again. */
  readonly advance = (): void => {
    this.#isAdvanceDue = false;
    this.#isHolding = false;
    for (const sender of this.#senders) this.#releaseViews(sender);
    for (const sender of this.#senders) sender.advance();
  };

  close(reason: unknown): void {
    for (const { heldViews } of this.#senders) heldViews.failAll(reason);
    for (const commands of this.#inDoubt) commands.settle();
  }

  #releaseViews(sender: Sender): void {
    const views = sender.heldViews;
    for (let call = views.first; call !== undefined; call = views.first) {
      const visible = [...this.#inDoubt].filter((commands) => mayShareState(commands.sender, sender));
      if (this.#waitsFor(call, visible) && !call.isOver) return;
      views.shift();
      call.release?.();
    }
  }

  /**
   * A session orders its next command after its own commands in doubt. But the node may have dropped the commands of other
   * machines together with a cancelled one, and the next command must not overtake their repeats.
   */
  #doubtsBefore(sender: Sender): InDoubt[] {
    const mayOvertake = (other: Sender): boolean => other !== sender && other.isOrdered && other.isBusy;
    const isUnsure = sender.isOrdered && sender.inDoubt?.expectsAnswer === true;
    const passable = isUnsure && this.#senders.some(mayOvertake) ? undefined : sender.inDoubt;
    return [...this.#inDoubt].filter((commands) => commands !== passable);
  }

  #waitsFor(call: Call, doubts: readonly InDoubt[]): boolean {
    if (doubts.length === 0 && this.leaving === 0) return false;
    this.#isHolding = true;
    for (const commands of doubts) commands.awaitedBy(call);
    return true;
  }

  #hold(): false {
    this.#isHolding = true;
    return false;
  }
}
