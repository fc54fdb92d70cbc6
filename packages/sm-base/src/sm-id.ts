/** The id of a state machine with the types of its class, which `propose`, `read` and `SMCtx` then check. Types only. */

import type { KeyedSmId, KeyedTypes } from './built-in/keyed.ts';
import type { TypedSmId } from './sm-ctx.ts';
import type { ExecuteContext, ExecutedBefore, StateMachine } from './state-machine.ts';

/**
 * An `smId` with the types of its class, which `propose`, `read` and `SMCtx` then check.
 *
 * ```ts
 * const STOCK: SmId<Stock> = 1;
 * const { result } = await node.read(0, STOCK, 'apples'); // has the types of Stock's `query`
 * ```
 */
export type SmId<M extends StateMachine> = TypedSmId<
  Exclude<Awaited<ReturnType<M['execute']>>, ExecutedBefore>,
  Parameters<M['execute']> extends [unknown, ExecuteContext<infer C>] ? C : unknown,
  Parameters<NonNullable<M['query']>> extends [infer Q, ...unknown[]] ? Q : unknown,
  Awaited<ReturnType<NonNullable<M['query']>>>
> &
  (M extends KeyedTypes ? KeyedSmId<M> : unknown);
