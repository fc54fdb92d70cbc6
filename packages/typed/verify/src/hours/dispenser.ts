/** The machine of long runs. Its state stays small, however long it runs, while its sessions, keys and timers come and go. */

import { StrictMachine, unchecked } from 'gaios';
import type { MachineMessage, StrictLimits, StrictTimer } from 'gaios';

export interface Order {
  /** Each call has another, unless it repeats an idempotency key. */
  readonly id: string;
  readonly limits: Partial<StrictLimits>;
  /** After this time, the machine sends a message to this group. */
  readonly reminder?: { readonly afterMs: number; readonly groupIdx: number };
}

export interface Ticket {
  readonly id: string;
  /** Counts the runs of `take`, from 1. */
  readonly number: number;
  readonly atMs: number;
}

export class Dispenser extends StrictMachine<{ readonly event: Ticket }> {
  static readonly smId = 1;
  state = { tickets: 0, reminders: { set: 0, fired: 0, answered: 0, received: 0 } };

  take = this.command(unchecked<Order>(), ({ id, limits, reminder }, { nowMs }): Ticket => {
    const ticket = { id, number: ++this.state.tickets, atMs: nowMs };
    this.emit(ticket);
    this.setLimits(limits);
    if (reminder !== undefined)
      this.due.after(`${++this.state.reminders.set}`, reminder.afterMs, reminder.groupIdx);
    return ticket;
  });
  due: StrictTimer<number> = this.timer((groupIdx: number) => {
    this.remind.send(++this.state.reminders.fired, { groupIdx });
  });
  remind: MachineMessage<number, void> = this.message(
    () => Dispenser,
    'receive',
    () => void this.state.reminders.answered++,
  );
  receive = this.internal((_number: number): void => void this.state.reminders.received++);
  count = this.view(() => ({ tickets: this.state.tickets }));
}
