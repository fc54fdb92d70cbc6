/** The state of a live view as a store that components subscribe to. Equal views share one store, and so one watcher. */

import type { CallError, LiveView } from '@gaios/handles/internal';

/** What `useLive` returns. It is the same object until one of its properties changes. */
export interface LiveState<Value> {
  /** The latest result. Undefined before the first one, and while there is an `error`. */
  readonly value: Value | undefined;
  /** Why there is no result, for example because the view has thrown. */
  readonly error: CallError | undefined;
  /** While it is `reconnecting`, `value` may be out of date. With `failed`, there is an `error`. */
  readonly status: 'connecting' | 'connected' | 'reconnecting' | 'failed';
}

export const CONNECTING: LiveState<never> = { value: undefined, error: undefined, status: 'connecting' };

/** After an error, the view is tried again this much later, since the state or the code may change, ms. */
const RETRY_MS = 5_000;
/** The view may have blocked a node or a reader, and would do so again. */
const HARMFUL: ReadonlySet<unknown> = new Set(['NOT_REPEATED', 'TIME_LIMIT', 'READER_DIED']);

class LiveStore {
  state: LiveState<unknown> = CONNECTING;
  readonly listeners = new Set<() => void>();
  readonly #view: LiveView;
  readonly #stop = new AbortController();
  #retry: ReturnType<typeof setTimeout> | undefined;

  constructor(view: LiveView) {
    this.#view = view;
    void this.#watch();
  }

  stop(): void {
    this.#stop.abort();
    clearTimeout(this.#retry);
  }

  async #watch(): Promise<void> {
    let hasValue = false;
    const onConnection = (isConnected: boolean): void => {
      const status = isConnected ? 'connected' : 'reconnecting';
      if (hasValue && status !== this.state.status) this.#set({ ...this.state, status });
    };
    try {
      for await (const value of this.#view.watch({ signal: this.#stop.signal, onConnection })) {
        hasValue = true;
        this.#set({ value, error: undefined, status: 'connected' });
      }
    } catch (thrown) {
      const error = thrown as CallError;
      hasValue = false;
      if (error.code !== 'CLOSED' && !HARMFUL.has(error.facts['reason']) && !this.#stop.signal.aborted)
        this.#retry = setTimeout(() => void this.#watch(), RETRY_MS);
      this.#set({ value: undefined, error, status: 'failed' });
    }
  }

  #set(state: LiveState<unknown>): void {
    this.state = state;
    for (const listener of this.listeners) listener();
  }
}

/** By `LiveView.machine` and `LiveView.id`. A store exists only while it has listeners, so rendering alone leaves nothing. */
const stores = new WeakMap<object, Map<string, LiveStore>>();

export const stateOf = ({ machine, id }: LiveView): LiveState<unknown> =>
  stores.get(machine)?.get(id)?.state ?? CONNECTING;

/** Returns a function that ends the subscription. */
export const subscribe = (view: LiveView, listener: () => void): (() => void) => {
  const ofMachine = stores.get(view.machine) ?? new Map<string, LiveStore>();
  const store = ofMachine.get(view.id) ?? new LiveStore(view);
  stores.set(view.machine, ofMachine.set(view.id, store));
  store.listeners.add(listener);
  return () => {
    store.listeners.delete(listener);
    // React may subscribe again at once: under StrictMode, or for the component that replaces this one.
    queueMicrotask(() => {
      if (store.listeners.size > 0 || ofMachine.get(view.id) !== store) return;
      ofMachine.delete(view.id);
      store.stop();
    });
  };
};
