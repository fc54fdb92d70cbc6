/** Compiled by types.long.test.ts, and never run. */

import {
  SMCtx,
  StateMachine,
  type ExecuteContext,
  type Node,
  type ReadResult,
  type SmId,
} from 'gaios/engine';

declare const node: Node;
declare const value: Uint8Array;

class Stock extends StateMachine<number> {
  readonly smId = 1;
  execute(_value: Uint8Array, { smCtx }: ExecuteContext<{ before: number }>): number {
    return smCtx?.ctx.before ?? 0;
  }
  override query(product: string): Promise<boolean> {
    return Promise.resolve(product === '');
  }
}

const STOCK: SmId<Stock> = 1;
export const machine: StateMachine = new Stock();
export const answer = (await node.read(0, STOCK, 'apples')).result satisfies boolean;
export const result = (await node.propose(0, value, STOCK)).result satisfies number;
const sale = new SMCtx(STOCK, { before: 0 });
export const sold = (await node.propose(0, value, sale)).result satisfies number;
await node.batchPropose(0, [value], [sale, STOCK]);
// @ts-expect-error a query is a string
await node.read(0, STOCK, 7);
// @ts-expect-error `before` is a number
export const wrong = new SMCtx(STOCK, { before: 'none' });

// A plain number checks nothing.
export const named = (await node.read<string>(0, 1, { any: 'query' })).result satisfies string;
export const inferred: ReadResult<string> = await node.read(0, 1, undefined);
export const plain = new SMCtx(1, { trace: 'a' }).ctx.trace satisfies string;
export const own = (await node.propose(0, value, new SMCtx<object, string>(1, {}))).result satisfies string;
export const bare = (await node.propose<string>(0, value, new SMCtx(1))).result satisfies string;
export const without = (await node.propose(0, value, new SMCtx<never, string>(1))).result satisfies string;
