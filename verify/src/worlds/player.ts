/** The process that plays worlds on the checkout that its argument names. It answers each world with a `Played`. */

import { play } from './play.ts';
import { loadProduct } from './product.ts';
import type { Result, World } from './world.ts';

export interface Played {
  readonly result: Result;
  readonly cpuMs: number;
}

const loading = loadProduct(process.argv[2]!);

const answer = async (world: World): Promise<void> => {
  const product = await loading;
  const before = process.cpuUsage();
  const result = await play(product, world);
  const { user, system } = process.cpuUsage(before);
  process.send?.({ result, cpuMs: (user + system) / 1000 } satisfies Played);
};

process.on('message', (world: World) => void answer(world));
process.on('disconnect', () => process.exit());
