import { reject, StrictMachine } from 'gaios';
import { z } from 'zod';

export class Seats extends StrictMachine {
  static readonly smId = 1;
  state = { free: 10, held: new Set<number>(), sold: 0 };

  hold = this.command(z.int(), (order, at) => {
    if (this.state.free === 0) return reject('SOLD_OUT');
    this.state.free--;
    this.state.held.add(order);
    return this.expire.set(`${order}`, at.nowMs + 300, order);
  });
  buy = this.command(z.int(), (order) => {
    if (!this.state.held.delete(order)) return reject('NOT_HELD');
    this.expire.cancel(`${order}`);
    this.state.sold++;
    return this.ticket.add(order);
  });
  expire = this.timer((order: number) => {
    this.state.held.delete(order);
    this.state.free++;
  });
  ticket = this.effect<number>();
}
