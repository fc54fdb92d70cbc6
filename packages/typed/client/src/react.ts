/** `gaios/react`: live views as a hook (docs/typed/live-views.md). It needs React 18 or later. */

import { useMemo, useSyncExternalStore } from 'react';
import {
  CallError,
  LIVE,
  type KeyedHandle,
  type LiveView,
  type LiveViewOf,
  type StateMachineHandle,
} from '@gaios/handles/internal';
import type { AnyMachine, Handle, ViewsOf } from '@gaios/machine/caller';
import { GaiosError, type KeyedTypes, type ResultOf } from '@gaios/sm-base';
import { CONNECTING, stateOf, subscribe, type LiveState } from './live-store.ts';

export type { LiveState } from './live-store.ts';

/**
 * Keeps a component current with the result of a view. Components with the same view, argument and caller share one
 * watcher. Neither the handle nor the argument needs to be memoized. Without a handle, and on the server, it watches
 * nothing and stays `connecting`.
 *
 * ```tsx
 * const { value: seats, error, status } = useLive(events, 'seats', { event });
 * ```
 */
export function useLive<M extends AnyMachine, Name extends keyof ViewsOf<M> & string>(
  handle: Handle<M> | undefined,
  view: Name,
  ...argument: ViewsOf<M>[Name]['arguments']
): LiveState<ViewsOf<M>[Name]['result']>;
/** Does the same for the `query` of a `StateMachine`, whose only view is `read`. */
export function useLive<Q, A>(
  handle: StateMachineHandle<unknown, Q, A> | undefined,
  view: 'read',
  ...query: undefined extends Q ? [query?: NoInfer<Q>] : [query: NoInfer<Q>]
): LiveState<A>;
/** Does the same for one key of a `KeyedStateMachine`. */
export function useLive<M extends KeyedTypes, Type extends M['~keyed']['query']['type']>(
  handle: KeyedHandle<M> | undefined,
  view: 'read',
  query: M['~keyed']['query'] & { readonly type: Type },
): LiveState<ResultOf<M['~keyed']['results'], Type>>;
export function useLive(handle: unknown, view: string, ...argument: unknown[]): LiveState<unknown> {
  const found = viewOf(handle, view, argument[0]);
  const [owner, id] = found instanceof CallError ? [found.code, found.message] : [found?.machine, found?.id];
  const source = useMemo(() => sourceOf(found), [owner, id]);
  return useSyncExternalStore(source.subscribe, source.state, source.onServer);
}

interface Source {
  readonly subscribe: (listener: () => void) => () => void;
  readonly state: () => LiveState<unknown>;
  readonly onServer: () => LiveState<unknown>;
}

const viewOf = (handle: unknown, name: string, argument: unknown): LiveView | CallError | undefined => {
  if (handle === undefined) return undefined;
  try {
    const make = Reflect.get(Object(handle), LIVE) as LiveViewOf | undefined;
    if (make !== undefined) return make(name, argument);
    throw new GaiosError(
      'INVALID_ARGUMENT',
      'useLive takes a handle, such as client.machine(1), or undefined',
    );
  } catch (error) {
    return new CallError(error, 'not-executed');
  }
};

/** Hydration must begin with what the server has rendered, even if another component has a result by then. */
const onServer = (): LiveState<unknown> => CONNECTING;

const sourceOf = (view: LiveView | CallError | undefined): Source => {
  if (view !== undefined && !(view instanceof CallError))
    return { subscribe: (listener) => subscribe(view, listener), state: () => stateOf(view), onServer };
  const state: LiveState<never> = view ? { value: undefined, error: view, status: 'failed' } : CONNECTING;
  return { subscribe: () => () => {}, state: () => state, onServer };
};
