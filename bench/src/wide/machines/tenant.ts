/** A release whose machine has the schemas of its commands in its fields, as the manual writes them. */

import { StrictMachine } from 'gaios';
import * as z from 'zod';

export class Tenant extends StrictMachine {
  static readonly smId = 1;
  state = { prices: new Map<string, number>(), notes: [] as string[] };

  set = this.command(z.object({ item: z.string().max(64), cents: z.int().min(0) }), ({ item, cents }) => {
    this.state.prices.set(item, cents);
  });
  remove = this.command(z.object({ item: z.string() }), ({ item }) => this.state.prices.delete(item));
  note = this.command(z.object({ text: z.string().max(1_000) }), ({ text }) => this.state.notes.push(text));
  price = this.view(z.string(), (item) => this.state.prices.get(item));
}
