/** Products in memory, for the checkpoints of a large heap. */

import { StrictMachine } from 'gaios';
import { z } from 'zod';
import type { Product } from './catalog.ts';

export const productOf = (id: number): Product => ({
  id,
  name: `product ${id}`,
  cents: id % 9_999,
  note: '',
});

export class MemoryCatalog extends StrictMachine {
  static readonly smId = 1;
  state = { products: new Map<number, Product>() };

  grow = this.command(z.object({ from: z.int(), count: z.int() }), ({ from, count }) => {
    for (let id = from; id < from + count; id++) this.state.products.set(id, productOf(id));
  });
}
