/** What users write to simulate their machines. */

import type { STRICT } from '@gaios/machine';
import type { SeededRandom } from '@gaios/testkit-base/util/internal';
import type { AnyMachine, MachineClass, MessageOutcome, Node } from 'gaios';

/** A machine in memory is constructed without arguments, one on SQLite with `{ directory }`. */
export type SimulatedClass = MachineClass & (new (options: { readonly directory: string }) => AnyMachine);

type SqlValue = null | number | bigint | string | Uint8Array;
type SqlParameters = readonly SqlValue[] | readonly [Readonly<Record<string, SqlValue>>];
type Row = Readonly<Record<string, SqlValue>>;
type Columns<R> = object & { readonly [K in keyof R]: SqlValue };

/** The `ReadDatabase` of `gaios/sqlite`, on which the testkit does not depend. */
export interface Tables {
  get(sql: string, ...parameters: SqlParameters): Row | undefined;
  all(sql: string, ...parameters: SqlParameters): Row[];
  value(sql: string, ...parameters: SqlParameters): SqlValue | undefined;
}

/** The queries of its `StrictDatabase`. */
interface StrictTables {
  get<R extends Columns<R> = Row>(sql: string, ...parameters: SqlParameters): NoInfer<R> | undefined;
  all<R extends Columns<R> = Row>(sql: string, ...parameters: SqlParameters): NoInfer<R>[];
  value<V extends SqlValue = SqlValue>(sql: string, ...parameters: SqlParameters): NoInfer<V> | undefined;
}

/** The `state` of a machine in memory, or the database of one on SQLite. */
type StateOf<Class> = Class extends { readonly prototype: { readonly state: infer State } }
  ? State
  : Class extends { readonly prototype: { readonly [STRICT]: unknown } }
    ? StrictTables
    : Tables;

/** The class, and those before it. */
type VersionsOf<Class> = Class extends { readonly previous: infer Previous }
  ? Class | VersionsOf<Previous>
  : Class;

/** Fails the run by throwing, or by returning false. Must be synchronous, and change nothing. */
export type StateCheck<Class> = (
  state: StateOf<Class>,
  of: { readonly machine: Class; readonly groupIdx: number },
) => unknown;

/** A message whose continuation has not run yet, or which is a dead letter. */
export interface PendingMessage<Payload, Outcome> {
  readonly id: string;
  /** The sender's group. */
  readonly groupIdx: number;
  readonly payload: Payload;
  /** Undefined until the receiver has executed or refused the message. */
  readonly outcome: Outcome;
}

/** The names of the messages that a class defines, in any version. */
type MessageName<Class> = Class extends { readonly prototype: infer M }
  ? { [K in keyof M]: M[K] extends { readonly kind: 'message' } ? K : never }[keyof M] & string
  : never;

type Pending<Class, Name extends string, Status> = Class extends {
  readonly prototype: {
    readonly [K in Name]: {
      readonly '~types'?: { readonly payload: infer Payload; readonly result: infer Result };
    };
  };
}
  ? PendingMessage<Payload, Extract<MessageOutcome<Result> | undefined, Status>>
  : never;

/** The versions of a class that may be in force. */
type InForce<Class, IsLast> = IsLast extends true ? Class : VersionsOf<Class>;

/** All machines in all groups at one moment. It never shows a message as received before its sender has sent it. */
export interface GlobalState<Class, IsLast extends boolean = false> {
  /** The state of the given machine in each group, by `groupIdx`. */
  readonly states: <C extends Class>(machine: C) => StateOf<InForce<C, IsLast>>[];
  /**
   * The messages of this kind that are not executed yet, or that were refused and whose sender does not know that yet.
   */
  readonly messages: <C extends Class, Name extends MessageName<VersionsOf<C>>>(
    sender: C,
    name: Name,
  ) => Pending<VersionsOf<C>, Name, { readonly status: 'refused' | 'unknown' } | undefined>[];
  /** The messages of this kind that are executed, and whose results have not yet reached the continuation. */
  readonly replies: <C extends Class, Name extends MessageName<VersionsOf<C>>>(
    sender: C,
    name: Name,
  ) => Pending<VersionsOf<C>, Name, { readonly status: 'done' }>[];
}

/** What code has that runs in the process of a node. When the process dies, none of its promises settles any more. */
interface InProcess {
  readonly nodeId: number;
  /** As on `Node`. */
  readonly machine: Node['machine'];
  /** As on `Node`. */
  readonly allGroups: Node['allGroups'];
  /** As on `Node`. */
  readonly machineAdmin: Node['machineAdmin'];
  /** As on `Node`. */
  readonly timing: Node['timing'];
  readonly random: SeededRandom;
  /** Waits by the node's virtual clock. */
  readonly sleep: (ms: number) => Promise<void>;
}

export interface ClientContext extends InProcess {
  /** Aborts when the run is about to end. The client must return then; its `sleep` ends early. */
  readonly signal: AbortSignal;
  /** Differs for each start of a client in a run. */
  readonly index: number;
}

export interface PerformerContext extends InProcess {
  /** As on `Node`. */
  readonly perform: Node['perform'];
}

export interface MachineOptions<Class extends SimulatedClass = SimulatedClass> {
  /**
   * The module that exports your typed machines, as for `Node.run`. Or classes, which each node constructs for each group
   * whenever it starts. With a module, name the types of the states yourself: `simulate<typeof Wallet>({ … })`.
   */
  readonly machines?: URL | string | Uint8Array | readonly Class[];
  /**
   * The release that is in production: the file that `gaios build` has made, or a module. The nodes begin with it, and get
   * `machines` one by one. Your invariants are checked from the switch on.
   */
  readonly from?: URL | string | Uint8Array | undefined;
  /**
   * Functions that call your machines. The simulator starts them again and again, on all nodes. A call that fails
   * because of a fault only ends that function. Any other error fails the run.
   */
  readonly clients?: readonly ((context: ClientContext) => unknown)[];
  /** Called at each start of a node, to call `perform`. */
  readonly performers?: (context: PerformerContext) => void;
  /**
   * Gets `(state, { machine, groupIdx })` on every replica, between any two operations. To fail the run, throw or return
   * false. On SQLite, `state` is the database. `machine` is the class of the version in force.
   */
  readonly invariant?: StateCheck<VersionsOf<Class>>;
  /**
   * Like `invariant`, but called only at the end. By then the newest version is in force, the clients have returned, due
   * timers have fired, effects are performed and messages have ended.
   */
  readonly check?: StateCheck<Class>;
  /** Must hold for all groups together, after each operation. It fails as `invariant` does. */
  readonly globalInvariant?: (all: GlobalState<Class>) => unknown;
  /** Must hold for all groups together, at the end. */
  readonly globalCheck?: (all: GlobalState<Class, true>) => unknown;
  /** The commands, timers and effects of typed machines that may throw or become dead letters. Others fail the run. */
  readonly mayFail?: readonly string[];
  /**
   * By default, nodes begin with the oldest `previous` class, and get each later version one by one. With false, they
   * begin with the newest.
   */
  readonly deploy?: boolean;
  /**
   * Called before each run, since a failed run is repeated. Clear here what your clients and performers have recorded.
   */
  readonly reset?: () => void;
}
