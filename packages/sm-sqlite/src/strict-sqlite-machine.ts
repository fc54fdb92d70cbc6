/** `StrictSqliteMachine`, the class that users extend for a state that is a database (docs/machines.md). */

import { defineFeed, defineInternal, REPLICA, STRICT, StrictRules } from '@gaios/machine';
import type { Definition, Rules, StrictLimits } from '@gaios/machine';
import type {
  CallerContext,
  CallerOf,
  Continuation,
  DefineCallable,
  DefineFeed,
  DefineInternal,
  DefineMessage,
  EffectOutcome,
  EventOf,
  MachineEffect,
  ViewContext,
} from '@gaios/machine/caller';
import type { MachineTypes, StrictContext, StrictTimer, TimerHandler } from '@gaios/machine/caller';
import type { ExecuteContext } from '@gaios/sm-base';

import type { Migration, StrictDatabase } from './base/machine-database.ts';
import type { SqliteMachineOptions } from './base/settings.ts';
import { LENT, SqliteMachine } from './sqlite-machine.ts';
import { BATCHES, MIGRATIONS_AT_OPEN } from './sqlite-state-machine.ts';
import type { BatchParts } from './sql/strict-batches.ts';
import { StrictTables, type Lent } from './tables/strict-tables.ts';

/**
 * A `StrictMachine` with `migrations` and `this.database` in place of `state`. Each handler is a transaction: if it throws
 * or rejects, or a constraint fails, nothing has changed, and only its call fails.
 *
 * ```ts
 * class Notes extends StrictSqliteMachine {
 *   static readonly smId = 1;
 *   migrations = ['CREATE TABLE notes (text TEXT NOT NULL UNIQUE)'];
 *   add = this.command(z.string(), (text) => this.database.run('INSERT INTO notes VALUES (?)', text).lastInsertRowid);
 *   count = this.view(() => this.database.value<number>('SELECT count(*) FROM notes'));
 * }
 * ```
 *
 * To change what a handler does, or to add a migration, write a new class with a higher `static version` and
 * `static previous`. Its new migrations run at the same entry of the log on every replica.
 */
export abstract class StrictSqliteMachine<Types extends MachineTypes = MachineTypes> extends SqliteMachine<
  EventOf<Types>
> {
  declare static readonly '~strict': true;
  declare readonly '~caller': CallerOf<Types>;

  /**
   * Defines a change of the database. The handler runs on every replica, so it must depend only on the database, its
   * argument and `at`. To refuse a call, return or throw `reject(code)`. Any other error fails the call with
   * COMMAND_FAILED.
   */
  declare protected readonly command: DefineCallable<StrictContext & CallerContext<CallerOf<Types>>>;
  /**
   * Defines a view, which reads the state. It sees every command that finished before the call. The handler gets the
   * same parameters as a command's handler, and must change nothing. If it throws, only its call fails.
   */
  declare protected readonly view: DefineCallable<ViewContext & CallerContext<CallerOf<Types>>>;
  /**
   * Defines a feed, which gives each watcher only some of the events. The rule is a filter function, or `{ by, key }`,
   * or `{ by, prefix }` (docs/events.md, "Feeds"). Clients of a class with feeds cannot watch all events, unless the
   * class has `static unfilteredWatch = true`.
   */
  protected readonly feed = defineFeed as unknown as DefineFeed<
    EventOf<Types>,
    CallerContext<CallerOf<Types>>
  >;
  /**
   * Defines a command that only messages can call. The handler gets `(payload, at)`. If it rejects or fails, the sender
   * gets the outcome `refused`.
   */
  protected readonly internal: DefineInternal = defineInternal;
  /**
   * Defines a kind of message, which calls the internal command `name` of the class that `receiver` returns. Each
   * message is executed exactly once, in whichever group the receiver is. The continuation then gets
   * `(outcome, payload, at)`, also exactly once (docs/messages.md).
   */
  protected readonly message = ((receiver, name, continuation) =>
    this[REPLICA]().definition.message(receiver, name, continuation)) as DefineMessage;

  readonly #options: SqliteMachineOptions;

  /** Gaios passes the same options to the class that `static previous` names. */
  constructor(options: SqliteMachineOptions) {
    super(options);
    this.#options = options;
  }

  /** The database of this group. You can use it only inside a handler. A view may only read. */
  protected override get database(): StrictDatabase {
    return super.database as StrictDatabase;
  }

  /**
   * Changes how many sessions, events, effects and idempotency keys the machine keeps. Call it in any handler but a
   * view.
   */
  protected override setLimits(limits: Partial<StrictLimits>): void {
    super.setLimits(limits);
  }

  /**
   * Defines a kind of timer. When a timer fires, the handler gets `(payload, at)`, and may do all that a command does.
   * If the handler fails, the timer becomes a dead letter (docs/timers.md).
   */
  protected override timer<Payload = undefined>(
    handler: TimerHandler<Payload, StrictContext>,
  ): StrictTimer<Payload> {
    return this[REPLICA]().definition.timer(handler);
  }

  /**
   * Defines a kind of effect: work outside the machine, such as sending mail. The function that you pass to
   * `node.perform` does the work. The continuation then gets `(outcome, payload, at)`, exactly once. If the continuation
   * fails, it becomes a dead letter (docs/effects.md).
   */
  protected override effect<Payload = undefined, Result = unknown>(
    continuation?: Continuation<EffectOutcome<Result>, Payload>,
  ): MachineEffect<Payload, Result> {
    return this[REPLICA]().definition.effect(continuation);
  }

  // What Gaios calls

  [STRICT](definition: Definition): Rules {
    const lent: Lent = this[LENT];
    const tables = new StrictTables({
      name: definition.name,
      migrations: this.migrations,
      lent,
      construct: (previousClass) => {
        if (!(previousClass.prototype instanceof SqliteMachine)) return undefined;
        const previous = Reflect.construct(previousClass, [this.#options]) as SqliteMachine;
        previous[LENT] = lent;
        return previous;
      },
    });
    return new StrictRules(definition, tables);
  }

  override executeBatch(values: readonly Uint8Array[], contexts: readonly ExecuteContext[]): unknown[] {
    const [first] = contexts;
    if (first === undefined) return [];
    const replica = this[REPLICA]();
    const parts: BatchParts = {
      execute: (...part) => super.executeBatch(...part),
      unreported: (body) => {
        const { observer } = replica;
        replica.observer = { ...observer, isChecking: false, failed: () => {} };
        try {
          body();
        } finally {
          replica.observer = observer;
        }
      },
    };
    return this[BATCHES](first.groupIdx).execute(parts, values, contexts);
  }

  /** Those of a strict version run at its entry of the log. */
  override [MIGRATIONS_AT_OPEN](): readonly Migration[] | undefined {
    return (this[REPLICA]().versions.plain?.machine as SqliteMachine | undefined)?.migrations;
  }
}
