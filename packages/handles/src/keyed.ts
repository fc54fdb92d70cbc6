/** The handle for one key of a `KeyedStateMachine`. It adds the key to each call of a `StateMachineHandle`. */

import { encodePooled } from '@gaios/codec';
import type { KeyedQuery, KeyedTypes, KeyedValue, KeysPage, KeysQuery, ResultOf } from '@gaios/sm-base';
import { invalid } from './protocol/errors.ts';
import { CallError } from './errors.ts';
import { LIVE, type LiveViewOf } from './live.ts';
import type { HandleOptions, LiveOptions, ScanOptions, SlotResult, StateMachineHandle } from './types.ts';

type OperationOf<M extends KeyedTypes> = M['~keyed']['operation'];
type QueryOf<M extends KeyedTypes> = M['~keyed']['query'];
type Result<M extends KeyedTypes, Type> = ResultOf<M['~keyed']['results'], Type>;

/** Lets the compiler infer `Type`. A class without types takes any further fields. */
type Call<Union extends { readonly type: string }, Type> = {
  readonly type: Type;
} & (string extends Union['type'] ? Union & Readonly<Record<string, unknown>> : Union);

/** Calls one key of a `KeyedStateMachine`. It retries, and follows the key to another group, as a `StateMachineHandle` does. */
export interface KeyedHandle<M extends KeyedTypes = KeyedTypes> {
  /** Applies the operation once, and resolves with what `apply` has returned. It has the options of `StateMachineHandle.propose`. */
  propose<Type extends OperationOf<M>['type']>(
    operation: Call<OperationOf<M>, Type>,
    options?: Parameters<StateMachineHandle['propose']>[1],
  ): Promise<Result<M, Type>>;
  /** Resolves with what `answer` returns. The read is linearizable, unless you set `consistency`. */
  read<Type extends QueryOf<M>['type']>(
    query: Call<QueryOf<M>, Type>,
    options?: Parameters<StateMachineHandle['read']>[1],
  ): Promise<Result<M, Type>>;
  /** Yields what `answer` returns now, and then whenever that has changed. It may skip results, but never goes back. */
  live<Type extends QueryOf<M>['type']>(
    query: Call<QueryOf<M>, Type>,
    options?: LiveOptions,
  ): AsyncIterableIterator<Result<M, Type>>;
}

/** The options of `keyed`. They mean what they mean for any handle. */
export type KeyedHandleOptions = Pick<HandleOptions, 'urgent' | 'lane'>;

/** A node or a client. */
interface Caller {
  stateMachine(smId: number, options: object): StateMachineHandle;
  scanSlots(smId: number, query: unknown, options?: ScanOptions): AsyncIterableIterator<SlotResult>;
}

const VALUE = { name: 'value', exact: true };

/** @throws GaiosError INVALID_ARGUMENT */
export const keyedHandle = <M extends KeyedTypes>(
  caller: Pick<Caller, 'stateMachine'>,
  smId: number,
  key: string,
  options?: KeyedHandleOptions,
): KeyedHandle<M> => {
  if (typeof smId !== 'number' || typeof key !== 'string')
    throw invalid("keyed takes an smId and a key, as in keyed(1, 'acme')");
  const handle = caller.stateMachine(smId, { ...options, key });
  const withKey = (query: unknown): KeyedQuery => ({ key, query });
  const keyed: KeyedHandle & { readonly [LIVE]: LiveViewOf } = {
    propose: (operation, given) => {
      try {
        return handle.propose(encodePooled({ key, operation } satisfies KeyedValue, VALUE), given);
      } catch (error) {
        return Promise.reject(new CallError(error, 'not-executed'));
      }
    },
    read: (query, given) => handle.read(withKey(query), given),
    live: (query, given) => handle.live(withKey(query), given),
    [LIVE]: (name, query) => (Reflect.get(handle, LIVE) as LiveViewOf)(name, withKey(query)),
  };
  return keyed as KeyedHandle<M>;
};

/** Gets the first keys of all slots with one scan, and the rest of a large slot page by page. */
export async function* listKeys(
  caller: Caller,
  smId: number,
  options: ScanOptions = {},
): AsyncIterableIterator<string> {
  const { lane, ...limits } = options;
  const after = (keysAfter: string): KeysQuery => ({ keysAfter });
  for await (const { slot, result } of caller.scanSlots(smId, after(''), options)) {
    let page = result as KeysPage;
    yield* page.keys;
    while (page.hasMore) {
      const handle = caller.stateMachine(smId, { slot, lane });
      page = (await handle.read(after(page.keys.at(-1) as string), limits)) as KeysPage;
      yield* page.keys;
    }
  }
}
