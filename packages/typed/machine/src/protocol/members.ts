/** The types of a machine's members, from which the type of its handle is inferred. */

import type { Caller, Rejection } from '@gaios/handles/internal';
import type { Schema } from '@gaios/schemas/internal';

/** Given to the handlers of commands and timers. The same on all replicas. */
export interface CommandContext {
  /** The agreed time of the operation, in ms since 1970. It never decreases. */
  readonly nowMs: number;
}

/** What every handler but a view gets as `at`. Its values are the same on all replicas. */
export interface StrictContext extends CommandContext {
  /** A number from 0 to below 1, from a cryptographic generator. */
  readonly random: () => number;
  /** A UUID of version 4, from the same generator. */
  readonly uuid: () => string;
}

/** The types that a typed machine declares: `StrictMachine<{ event: Booked; caller: User }>`. */
export interface MachineTypes {
  /** What `emit` takes, and watchers get. */
  readonly event?: unknown;
  /** What commands, views and feeds get as `at.caller`. Add `| undefined` if some calls have none. */
  readonly caller?: Caller | undefined;
}

export type CallerOf<Types extends MachineTypes> = 'caller' extends keyof Types
  ? Types['caller']
  : Caller | undefined;

/** Commands, views and feeds also get the caller in `at`. Timers, continuations and internal commands have no caller. */
export interface CallerContext<C = Caller | undefined> {
  /** What `clients.authenticate` has returned, or what was passed to `node.machine`. */
  readonly caller: C;
}

export type EventOf<Types extends MachineTypes> = Types extends { readonly event: infer Event }
  ? Event
  : never;

/** What a view gets as `at`. */
export interface ViewContext {
  /** The time of the last command or timer, in ms since 1970. On an idle machine it can be hours old. */
  readonly nowMs: number;
  /** A `watch` after this cursor gets exactly the events that the view has not seen. */
  readonly cursor: string;
}

/** A command or a view. `Arguments` is empty if it has no schema. */
export interface Callable<Arguments extends readonly unknown[] = readonly unknown[], Result = unknown> {
  readonly kind: 'command' | 'view';
  /** For inference only. */
  readonly '~types'?: { readonly arguments: Arguments; readonly result: Result };
}

/** Refuses an `async` handler at compile time. */
type Synchronous<Result> = [Extract<Result, PromiseLike<unknown>>] extends [never]
  ? unknown
  : 0 extends 1 & Result
    ? unknown
    : 'a handler must be synchronous';

/** What a timer returns is ignored, but it must be no promise. */
type Ignored = void | null | boolean | number | bigint | string | (object & { readonly then?: never });

export type TimerHandler<Payload, Context = CommandContext> = (payload: Payload, at: Context) => Ignored;

/**
 * How an effect has ended. With `done`, `value` is what the performer returned. With `unknown`, Gaios gave up, but one
 * of the attempts may still have succeeded. The `reason` is then `attempts`, `age`, `result` (what the performer
 * returned cannot be stored), or the text that was passed to `giveUp`.
 */
export type EffectOutcome<Result = unknown> =
  | { readonly status: 'done'; readonly value: Result }
  | { readonly status: 'unknown'; readonly reason: string };

/** Runs exactly once for each entry of an effect, or for each message, as the handler of a timer does. */
export type Continuation<Outcome, Payload> = (
  outcome: Outcome,
  payload: Payload,
  at: StrictContext,
) => Ignored;

/** Follows the handler of a command or view, or the rule of a feed. */
export interface KeyOption<Parameters extends readonly unknown[], Key> {
  /**
   * Derives the key of a call from its argument and `at.caller`, in a class with `static groups`. Handles then need no key,
   * and other groups refuse the call with WRONG_GROUP (docs/typed/keys.md).
   */
  readonly key?: (...parameters: Parameters) => Key;
}

/** Marks a member that has a key function, for inference only. */
export type KeyMark<Key> = [Key] extends [never] ? unknown : { readonly '~key'?: true };

/** `this.command` and `this.view`. A key function gets `KeyContext` as its `at`. */
export interface DefineCallable<Context, Mark = unknown, KeyContext = unknown, Options = unknown> {
  <Input, Output, Result, Key extends string = never>(
    schema: Schema<Input, Output>,
    handler: ((argument: Output, at: Context) => Result) & Synchronous<Result>,
    options?: KeyOption<[argument: Output, at: KeyContext], Key> & Options,
  ): Callable<[argument: Input], Result> & Mark & KeyMark<Key>;
  <Result, Key extends string = never>(
    handler: ((at: Context) => Result) & Synchronous<Result>,
    options?: KeyOption<[at: KeyContext], Key> & Options,
  ): Callable<[], Result> & Mark & KeyMark<Key>;
}

/** `this.view`. The mark is for inference only. It has no name, which the declarations of a user's class would need. */
export type DefineView<Context, KeyContext = unknown> = DefineCallable<
  Context,
  { readonly '~view'?: true },
  KeyContext
>;

/** `this.view` of a machine on SQLite. With `{ reader: true }`, the view runs in a process beside the node. */
// An interface, because TypeScript 5 would compare an alias with `DefineView` by its type arguments, and find a conflict.
export interface DefineSqliteView<Context, KeyContext = unknown> extends DefineCallable<
  Context,
  { readonly '~view'?: true },
  KeyContext,
  { readonly reader?: boolean }
> {}

/** A payload may be left out if it may be undefined. */
type Optional<Payload> = undefined extends Payload ? [payload?: Payload] : [payload: Payload];

/** Timers of one kind, each under a key. Use it in commands and timers only. */
export interface MachineTimer<Payload = undefined> {
  readonly kind: 'timer';
  /**
   * Sets or replaces the timer with this key, to fire at `atMs`, in ms since 1970. A time in the past, or NaN, means
   * now.
   */
  set(key: string, atMs: number, ...payload: Optional<Payload>): void;
  /** Cancels the timer with this key. Returns false if there is no such timer, or if it has already fired. */
  cancel(key: string): boolean;
}

/** What `this.timer` returns. It holds any number of timers, each under its own key. Use it in any handler but a view. */
export interface StrictTimer<Payload = undefined> extends MachineTimer<Payload> {
  /**
   * Sets or replaces the timer with this key, to fire after `durationMs`. A wrong wall clock does not affect it, and
   * time does not count while the group has no quorum. Use it for a time to live.
   */
  after(key: string, durationMs: number, ...payload: Optional<Payload>): void;
}

/** What `this.effect` returns. Use it in any handler but a view. */
export interface MachineEffect<Payload = undefined, Result = unknown> {
  readonly kind: 'effect';
  /**
   * Asks for the effect to be performed with this payload, by adding an entry to the outbox. Returns the id of the
   * entry.
   */
  add(...payload: Optional<Payload>): string;
  /** For inference only. */
  readonly '~types'?: { readonly payload: Payload; readonly result?: Result };
}

/** A command that only messages can call. */
export interface MachineInternal<Payload = unknown, Result = unknown> {
  readonly kind: 'internal';
  /** For inference only. */
  readonly '~types'?: { readonly payload: Payload; readonly result: Result };
}

/** `this.internal`. */
export type DefineInternal = <Payload = undefined, Result = void>(
  handler: ((payload: Payload, at: StrictContext) => Result) & Synchronous<Result>,
) => MachineInternal<Payload, Result>;

/** Why Gaios itself refuses a message: its handler has failed, or there is no such command, machine or group. */
export type RefusalCode = 'COMMAND_FAILED' | 'UNKNOWN_NAME' | 'UNKNOWN_STATE_MACHINE' | 'UNKNOWN_GROUP';

/**
 * How a message has ended. With `done`, `value` is what the internal command returned. With `refused`, the message
 * changed nothing, and `code` and `details` say why. With `unknown`, it may have been executed: the receiver's group was
 * `destroyed`, or an `operator` gave the message up after a repair.
 */
export type MessageOutcome<Result = unknown> =
  | { readonly status: 'done'; readonly value: Exclude<Result, Rejection> }
  | RefusalOf<Extract<Result, Rejection> | Rejection<RefusalCode, undefined>>
  | { readonly status: 'unknown'; readonly reason: 'destroyed' | 'operator' };

type RefusalOf<R> =
  R extends Rejection<infer Code, infer Details>
    ? { readonly status: 'refused'; readonly code: Code; readonly details: Details }
    : never;

/** A class with `static groups` is addressed by a key, and any other by its group. The default is group 0. */
type Address<Class> = Class extends { readonly groups: number }
  ? [to: { readonly key: string } | { readonly groupIdx: number }]
  : [to?: { readonly groupIdx: number }];

/** What `this.message` returns. Use it in any handler but a view. */
export interface MachineMessage<Payload = unknown, Class = unknown, Result = unknown> {
  readonly kind: 'message';
  /**
   * Sends a message, and returns its id. `to` is `{ key }` or `{ groupIdx }`. It is required if the receiver has
   * `static groups`, and otherwise defaults to group 0.
   */
  send(payload: Payload, ...to: Address<Class>): string;
  /** For inference only. */
  readonly '~types'?: { readonly payload: Payload; readonly result: Result };
}

type TypesOf<Class, Name extends string> = Class extends {
  readonly prototype: { readonly [K in Name]: MachineInternal<infer Payload, infer Result> };
}
  ? { readonly payload: Payload; readonly result: Result }
  : never;

/** `this.message`. It looks only at the member that it names, so that a class can send to itself. */
export type DefineMessage = <
  Name extends string,
  Class extends { readonly smId: number; readonly prototype: { readonly [K in Name]: MachineInternal } },
>(
  receiver: () => Class,
  name: Name,
  continuation?: Continuation<
    MessageOutcome<TypesOf<Class, Name>['result']>,
    TypesOf<Class, Name>['payload']
  >,
) => MachineMessage<TypesOf<Class, Name>['payload'], Class, TypesOf<Class, Name>['result']>;

/** What handles need to know of `Machine` and `SqliteMachine`. */
export interface AnyMachine<Event = unknown> {
  readonly smId: number;
  /** For inference only. */
  readonly '~event': Event;
}

export interface MachineClass<M extends AnyMachine = AnyMachine> {
  readonly smId: number;
  readonly prototype: M;
  readonly name: string;
}

/** A class that extends `StrictMachine` or `StrictSqliteMachine`. */
export interface StrictClass extends MachineClass<AnyMachine & { readonly '~caller': unknown }> {
  /** For inference only. */
  readonly '~strict': true;
}

/** The names of a machine's effects, each with the type of its payload. */
export type EffectsOf<M> = {
  [K in keyof M as M[K] extends { readonly kind: 'effect' } ? K : never]: M[K] extends {
    readonly '~types'?: { readonly payload: infer Payload };
  }
    ? Payload
    : never;
};

/** What the performer of an effect returns. */
export type EffectResultOf<Effect> =
  Effect extends MachineEffect<infer _Payload, infer Result> ? Result : unknown;
