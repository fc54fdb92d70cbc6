/** The options of handles and their calls, and the type of the handle of a `StateMachine`. */

import type { RequestId } from '@gaios/sm-base';
import type { Consistency } from '@gaios/sm-base/internal';
import type { Caller } from './protocol/callers.ts';

export interface MachineCallOptions {
  /** The time limit for the whole call, including retries, in ms. Default: the `timeoutMs` of the node or client. */
  readonly timeoutMs?: number | undefined;
  /** Ends the call with ABORTED. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Makes a command of a typed machine safe to repeat. A later call with the same key gets the first answer, and runs
   * nothing.
   */
  readonly idempotencyKey?: string | undefined;
}

/** The options of a view, and of `read` on the handle of a `StateMachine`. */
export interface ViewOptions extends MachineCallOptions {
  /**
   * With `'local'` or `bounded(ms)`, a near replica answers, which may lack the latest commands of others. It
   * never shows less than this node or client has written or seen through its handles. Default: `'linearizable'`.
   */
  readonly consistency?: Consistency | undefined;
}

/** Which group's machine is meant. Default: that of group 0, unless the class has `static groups`. */
type WhichGroup =
  | { readonly groupIdx?: number | undefined; readonly key?: undefined; readonly groups?: undefined }
  | {
      /**
       * In place of `groupIdx`: selects the group to which this key belongs. A class with `static groups` needs one of
       * the two, except for members that derive their keys.
       */
      readonly key: string;
      /**
       * With `key`, for a class without `static groups`: the number of groups. Use the same number everywhere. Gaios
       * remembers the first number, and rejects any other with GROUP_COUNT_DIFFERS.
       */
      readonly groups?: number | undefined;
      readonly groupIdx?: undefined;
    };

export interface Urgency {
  /**
   * With true, the calls of this handle do not wait behind the calls of other handles, and have no order with them. Use
   * it to renew a lease.
   */
  readonly urgent?: boolean | undefined;
  /**
   * The handles with the same lane count as a caller of their own. Their calls keep their order, and take turns with other
   * calls instead of holding them up. Use it for bulk work, as in `{ lane: 'import' }`. A client or node can have 16 lanes.
   */
  readonly lane?: string | undefined;
}

/**
 * The second parameter of `machine`. By default, a handle calls the machine in group 0. On a node, you can also pass a
 * `caller` for whom the node acts.
 */
export type HandleOptions = WhichGroup & Urgency;

/** The second parameter of `stateMachine`. */
export type StateMachineHandleOptions =
  | (HandleOptions & { readonly slot?: undefined })
  | (Pick<HandleOptions, 'urgent' | 'lane'> & {
      /** In place of `key`: the handle reaches all keys of this slot, wherever it is. `scanSlots` visits all slots. */
      readonly slot: number;
      readonly key?: undefined;
      readonly groupIdx?: undefined;
      readonly groups?: undefined;
    });

/** Gets the time that is left for it, ms. */
export type CleanUp = (timeoutMs: number) => unknown;

export type NodeHandleOptions = HandleOptions & {
  /** The node acts for this caller, whom the handlers of a typed machine see as `at.caller`. */
  readonly caller?: Caller | (Caller & Readonly<Record<string, unknown>>) | undefined;
};

/** The options of `propose` on the handle of a `StateMachine`. */
export interface HandleProposeOptions extends Pick<MachineCallOptions, 'timeoutMs' | 'signal'> {
  /** The `static version` that the value needs. Until that version is in force, the call fails with NOT_DEPLOYED. */
  readonly minVersion?: number | undefined;
  /**
   * Makes the call safe to repeat, from any node or client, and also after its key has moved to another group. A repeat gets
   * the first result. Keep at most 64 calls of one `clientId` under way.
   */
  readonly requestId?: RequestId | undefined;
  /**
   * The value is executed only if the group of the handle or its key has this master. Otherwise the call fails with
   * MASTER_CHANGED. Pass the argument of a `whileMaster` task, or any `{ groupIdx, version }`. A version alone does not name
   * its group, so for a key that has moved, it counts only on the node that is the master of the key's group.
   */
  readonly ifMasterVersion?: number | { readonly groupIdx: number; readonly version: number } | undefined;
  /** With `'majority'`, the call resolves only when a majority of the replicas has the same result. */
  readonly confirm?: 'majority' | undefined;
}

/**
 * What `stateMachine` returns: a handle for a `StateMachine`. It finds the group wherever it runs, and repeats a call
 * through crashes and elections. Every failure is a `CallError`. `R` is a result, `Q` a query, and `A` its answer.
 *
 * ```ts
 * const shard = client.stateMachine(SHARD, { key: 'color' });
 * await shard.propose(encode({ key: 'color', value: 'red' }));
 * console.log(await shard.read('color'));
 * ```
 */
export interface StateMachineHandle<R = unknown, Q = unknown, A = unknown> {
  /** Executes the value once, and resolves with what `execute` has returned. Calls that overlap may run in any order. */
  propose(value: Uint8Array, options?: HandleProposeOptions): Promise<R>;
  /** Like the next one, for a `query` that needs no argument. */
  read(...none: undefined extends Q ? [] : [query: never]): Promise<A>;
  /** Resolves with what `query` returns. The read is linearizable, unless you set `consistency`. */
  read(query: Q, options?: Omit<ViewOptions, 'idempotencyKey'>): Promise<A>;
  /** Like the next one, for a `query` that needs no argument. */
  live(...none: undefined extends Q ? [] : [query: never]): AsyncIterableIterator<A>;
  /**
   * Yields what `query` returns now, and then whenever that has changed. It may skip results, but it never goes back, and
   * it waits through outages. The query may have up to 4 KiB.
   */
  live(query: Q, options?: LiveOptions): AsyncIterableIterator<A>;
}

/** `timeoutMs` limits each request of a scan, and not the whole scan. */
export type ScanOptions = Pick<MachineCallOptions, 'timeoutMs' | 'signal'> & Pick<HandleOptions, 'lane'>;

/** What `query` has returned for one slot. */
export interface SlotResult<A = unknown> {
  readonly slot: number;
  readonly result: A;
}

export interface LiveOptions {
  /** Ends the iteration, without an error. */
  readonly signal?: AbortSignal | undefined;
  /** Called with true when the watcher has reached a node that is current, and with false while it finds none. */
  readonly onConnection?: ((isConnected: boolean) => void) | undefined;
}
