/** The type of a handle, inferred from the class of its machine. */

import type {
  CallError,
  HandleOptions,
  LiveOptions,
  MachineCallOptions,
  Urgency,
  ViewOptions,
} from '@gaios/handles/internal';
import type { FeedsOf } from '../protocol/feeds.ts';
import type { AnyMachine, Callable, StrictClass } from '../protocol/members.ts';

export type CallOptionsOf<Member> = '~view' extends keyof Member ? ViewOptions : MachineCallOptions;

type Where<Class> = Class extends { readonly groups: number }
  ? Urgency &
      (
        | { readonly key: string; readonly groupIdx?: undefined }
        | { readonly groupIdx: number; readonly key?: undefined }
      )
  : HandleOptions & ({ readonly key?: undefined } | { readonly groups: number });

type Who<C> = undefined extends C ? { readonly caller?: C } : { readonly caller: C };

/** The options may be left out if none of them is required. */
type Rest<Options> = object extends Options ? [options?: Options] : [options: Options];

/** A class with `static groups` needs a key, or a group. */
export type HandleOptionsOf<Class extends StrictClass> = Rest<Where<Class>>;

/** On a node, a class that declares its `caller` needs one, too. */
export type NodeHandleOptionsOf<Class extends StrictClass> = Rest<
  Where<Class> & Who<Class['prototype']['~caller']>
>;

/** The names of the members that derive their keys. */
type Deriving<M> = keyof {
  [
    K in keyof M as K extends '~event' | '~caller' | 'state' ? never : '~key' extends keyof M[K] ? K : never
  ]: K;
};

/** What a handle without a key offers of a class: the members that derive their keys. */
export type KeylessMachine<Class extends StrictClass> = Pick<
  Class['prototype'],
  (Deriving<Class['prototype']> & keyof Class['prototype']) | keyof AnyMachine
>;

type Acting<Class extends StrictClass, On> = On extends 'node' ? Who<Class['prototype']['~caller']> : unknown;

/** The options of a handle without a key. Only a class with members that derive their keys has such a handle. */
export type KeylessOptionsOf<Class extends StrictClass, On extends 'node' | 'client'> = [
  Deriving<Class['prototype']>,
] extends [never]
  ? [options: never]
  : Rest<Urgency & Acting<Class, On>>;

/** The options of `allGroups`. On a node, a class that declares its `caller` needs one. */
export type AllGroupsOptionsOf<Class extends StrictClass, On extends 'node' | 'client'> = Rest<
  Urgency & Acting<Class, On>
>;

/** How a call has ended in one group: with the handler's `result` or rejection, or with an `error`. */
export type GroupResult<Result> =
  | { readonly groupIdx: number; readonly result: Result; readonly error?: undefined }
  | { readonly groupIdx: number; readonly result?: undefined; readonly error: CallError };

/**
 * What `allGroups` returns. It has a method for each command and view that does not derive its key. Each method calls that
 * member in every group, and resolves with a `GroupResult` for each, in order of the groups. It never rejects.
 *
 * ```ts
 * for (const { groupIdx, result, error } of await node.allGroups(Bank).total()) console.log(groupIdx, error ?? result);
 * ```
 */
export type AllGroupsHandle<M extends AnyMachine> = {
  readonly [
    K in keyof M as K extends '~event' | '~caller' | 'state' | Deriving<M>
      ? never
      : M[K] extends Callable
        ? K
        : never
  ]: M[K] extends Callable<infer Arguments, infer Result>
    ? (...parameters: [...Arguments, options?: CallOptionsOf<M[K]>]) => Promise<GroupResult<Result>[]>
    : never;
};

export interface WatchOptions {
  /** Where to begin: the cursor of the last event that you have seen, or a cursor from a view. Default: now. */
  readonly after?: string | undefined;
  /** Ends the iteration, without an error. */
  readonly signal?: AbortSignal | undefined;
}

/** A feed with a schema takes its argument as an option. */
export type FeedOptions<Arguments> = WatchOptions &
  (Arguments extends readonly [infer Argument]
    ? undefined extends Argument
      ? { readonly argument?: Argument }
      : { readonly argument: Argument }
    : { readonly argument?: undefined });

export interface WatchedEvent<Event> {
  readonly event: Event;
  /** Pass this as `after` to continue with the next event. */
  readonly cursor: string;
}

/** The views of a machine, each with its `arguments` and its `result`. */
export type ViewsOf<M> = {
  [
    K in keyof M as K extends '~event' | '~caller' | 'state' ? never : '~view' extends keyof M[K] ? K : never
  ]: M[K] extends Callable<infer Arguments, infer Result> ? { arguments: Arguments; result: Result } : never;
};

/** A class that has a command or view named `live` keeps it. */
export type LiveName<M> = keyof {
  [K in keyof ViewsOf<M> as M extends { readonly live: Callable } ? never : K]: K;
};

/**
 * A handle has a method for each command and view of its machine. Each method takes the argument, if there is one, and
 * then `MachineCallOptions`. It resolves with the handler's result or rejection, and any other failure is a `CallError`.
 *
 * ```ts
 * const result = await node.machine(Bank).book({ name: 'ann', cents: -500 }, { timeoutMs: 2_000 });
 * if (isRejection(result)) console.log(result.code);
 * ```
 */
export type Handle<M extends AnyMachine> = {
  readonly [
    K in keyof M as K extends '~event' | '~caller' | 'state' ? never : M[K] extends Callable ? K : never
  ]: M[K] extends Callable<infer Arguments, infer Result>
    ? (...parameters: [...Arguments, options?: CallOptionsOf<M[K]>]) => Promise<Result>
    : never;
} & {
  /**
   * Yields the result of a view for `for await`, and then each changed result. It may skip results, but never goes back,
   * and ends up at the current one. It waits through outages, and throws if the view fails (docs/typed/live-views.md).
   */
  live<Name extends keyof ViewsOf<M> & LiveName<M> & string>(
    view: Name,
    ...parameters: [...ViewsOf<M>[Name]['arguments'], options?: LiveOptions]
  ): AsyncIterableIterator<ViewsOf<M>[Name]['result']>;
  /**
   * Like `watch()`, but yields only the events that pass this feed. If the feed has a schema, pass its `argument` among
   * the options. Throws NOT_DEPLOYED if the feed belongs to a version that is not in force yet.
   */
  watch<Name extends keyof FeedsOf<M> & string>(
    feed: Name,
    ...options: Rest<FeedOptions<FeedsOf<M>[Name]>>
  ): AsyncIterableIterator<WatchedEvent<M['~event']>>;
  /**
   * Yields the machine's events for `for await`, in order, without gaps or repeats. It waits through outages. Without
   * `after`, it gets the events of all commands that this node or client calls from now on. Throws COMPACTED if the
   * machine has dropped the next event. Throws FOREIGN_SESSION if the cursor is from another machine, or from before a
   * repair or restore.
   */
  watch(options?: WatchOptions): AsyncIterableIterator<WatchedEvent<M['~event']>>;
};
