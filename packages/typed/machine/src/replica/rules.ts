/** What the two families of machines do differently: `StrictRules`, and the `LegacyRules` of Gaios 0.2.0. */

import type { WriteHash } from '../hashes/writes.ts';
import type { CommandEntry, Entry, UpgradeEntry } from '../protocol/entry-kinds.ts';
import type { ViewContext } from '../protocol/members.ts';
import type { MachineTarget, Reply } from '@gaios/handles/internal';
import type { Warning } from '@gaios/sm-base/internal';
import type { MachineLimits } from './limits.ts';
import type { SkipState } from './skips.ts';
import type { Header, Store } from './store.ts';

/** The execution of one entry. */
export interface Operation {
  readonly store: Store;
  readonly header: Header;
  readonly value: Uint8Array;
  readonly instanceId: number;
  readonly observer: Observer;
  readonly skipping?: SkipState;
  /** How many effects and handlers it has had so far. They number the ids and the streams of random numbers. */
  effects: number;
  handlers: number;
  /** Collects what its handlers write, if the node records that. */
  writes?: WriteHash | undefined;
  /** As in `ExecuteContext`. */
  readonly clusterVersion?: 1 | 2 | undefined;
}

/** What a handler can change besides the state. Values are encoded. */
export interface Changes {
  setTimer(name: string, key: string, dueMs: number, payload: Uint8Array): void;
  /** Sets a timer for a duration. Only a strict machine has this method. */
  setDuration?(name: string, key: string, durationMs: number, payload: Uint8Array): void;
  cancelTimer(name: string, key: string): boolean;
  /** Returns the id. */
  addEffect(name: string, payload: Uint8Array): string;
  /** Returns the id. Only a strict machine has it. */
  send?(
    to: MachineTarget,
    message: {
      readonly member: string;
      readonly name: string;
      readonly payload: Uint8Array;
      readonly isToItself: boolean;
    },
  ): string;
  emit(event: Uint8Array): void;
  setLimits(changes: Partial<MachineLimits>): void;
}

/** What went wrong in a handler. It may differ between builds and quote users' data, so it is never stored. */
export interface Failure {
  /** The name of the member. */
  readonly name: string;
  /** Names the member and the cause. */
  readonly message: string;
  /** What was thrown, if anything was. */
  readonly cause?: unknown;
}

/** What kind of user's code runs. A continuation has the name of its effect or message. */
export type HandlerKind = 'command' | 'internal command' | 'timer' | 'continuation' | 'view';

/** Hears what the state does not keep. It must not throw, and execution does not depend on it. */
export interface Observer {
  /** Whether to look for mistakes that would let replicas differ, which takes time. */
  readonly isChecking: boolean;
  /** A handler of a strict machine has failed, and was undone. A command has a `reply`. */
  failed(failure: Failure, reply?: Reply): void;
  /** A check has found a mistake. The handler was executed all the same, as it is on replicas that do not check. */
  mistaken(mistake: Failure, reply?: Reply): void;
  /** Runs `body`, which has the migrations of a switch or of its trial. A `check` migrates no existing data. */
  migrating?<T>(body: () => T, name?: 'migrations' | 'check' | 'trial'): T;
  /** May be called again with the same warning. */
  readonly warned?: (warning: Warning) => void;
  /** A switch is void. */
  switchFailed?(failure: Failure): void;
  /** The last entry of a purge is being executed. It is not committed yet. */
  purged?(instanceId: number): void;
  /** A strict machine has emitted an event. It is not committed yet, and may be dropped before it is. */
  emitted?(number: number, event: Uint8Array): void;
  /** Called before and after a strict machine executes an entry with commands. `executed` gets those that ran. */
  executing?(): void;
  executed?(commands: readonly CommandEntry[]): void;
  /**
   * Called around each handler and view, with its commit or rollback, and also if it throws. The pairs do not nest.
   * `caller` is the encoded `Caller`. A view has no `operation`. `reply` is the object that the caller will get, unless
   * the handler has failed.
   */
  handlerBegan?(kind: HandlerKind, name: string, caller?: Uint8Array, operation?: Operation): void;
  handlerEnded?(reply?: Reply): void;
  /**
   * These two hints for live views get arguments, written keys and SQL parameters: `changeHint` from handlers, and
   * `viewHint` from a view. They are set only while live views need hints. They must not keep a value, or call its
   * getters.
   */
  readonly changeHint?: ((value: unknown) => void) | undefined;
  readonly viewHint?: ((value: unknown) => void) | undefined;
}

/** Hears what was done to fit a stored state to an edited class. `isLoss`: some of the data were dropped. */
export type Adapted = (text: string, isLoss: boolean) => void;

export const NO_OBSERVER: Observer = {
  isChecking: false,
  failed: () => {},
  mistaken: () => {},
};

export interface Rules {
  /** The shape of the state, and `static groups`. Undefined for a class that is not strict. */
  readonly fields: readonly string[] | undefined;
  /** An object of the class `previous`. */
  readonly previous: object | undefined;
  /** Executes an entry of any kind, except those that open and close sessions and register groups. */
  execute(operation: Operation, entry: Entry): Reply;
  /**
   * `onCaller` is called whenever the handler reads `at.caller`.
   * @throws GaiosError MACHINE_QUERY_FAILED, NOT_ENCODABLE, VALUE_TOO_LARGE
   */
  view(
    name: string,
    argument: unknown,
    at: ViewContext,
    observer: Observer,
    caller?: Uint8Array,
    around?: (handler: () => unknown) => unknown,
    onCaller?: () => void,
  ): Reply;
  /** Erases the answers to idempotency keys up to this time, for a purge. Returns false if some may be left. */
  eraseAnswers?(store: Store, header: Header, beforeMs: number): boolean;
  /** When the next timer that can fire is due; Infinity if there is none. */
  nextTimerMs(store: Store, header: Header): number;
  /** The entry that puts this version in force. `from` is as in the entry. */
  upgradeEntry?(from: number, commands: readonly string[]): UpgradeEntry;
  /**
   * Makes an `upgrade` entry. Its migration is run first, and undone, since one that fails in the log stalls the group
   * on all nodes. `revision` names the rules under which it will run; by default the newest.
   * @throws GaiosError MACHINE_MIGRATION_FAILED
   */
  prepareUpgrade?(
    at: { readonly groupIdx: number; readonly nowMs: number; readonly revision?: number },
    from: number,
    commands: readonly string[],
  ): UpgradeEntry;
}
