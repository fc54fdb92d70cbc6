/** `StrictSqliteMachine`, the class that users extend for a state that is a database (docs/typed/machines.md). */

import { defineFeed, defineInternal, REPLICA, STRICT, StrictRules } from '@gaios/machine';
import type { Definition, Rules, StrictLimits, StrictMachine } from '@gaios/machine';
import type { CallerOf, Continuation, EffectOutcome, EventOf, MachineEffect } from '@gaios/machine/caller';
import type { CallerContext, DefineSqliteView, ViewContext } from '@gaios/machine/caller';
import type { MachineTypes, StrictContext, StrictTimer, TimerHandler } from '@gaios/machine/caller';
import { checksOrder } from '@gaios/machine/internal';
import { invalid } from '@gaios/handles/internal';
import type { ExecuteContext } from '@gaios/sm-base';
import { kindOf } from '@gaios/machine/internal';
import type { Migration, StrictDatabase, SqliteMachineOptions } from '@gaios/sm-sqlite-base';
import { BATCHES, MIGRATIONS_AT_OPEN } from '@gaios/sm-sqlite-base/internal';
import type { BatchParts } from '@gaios/sm-sqlite-base/connection/internal';

import { LENT, SqliteMachine } from './sqlite-machine.ts';
import type { SharedDatabase } from './tables/shared-database.ts';
import { UpgradableTables } from './tables/upgradable-tables.ts';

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
 * To change the schema, add a step at the end of `migrations`, and deploy (docs/typed/changing-machines.md). The step runs at the
 * same entry of the log on every replica.
 */
export abstract class StrictSqliteMachine<Types extends MachineTypes = MachineTypes> extends SqliteMachine<
  EventOf<Types>
> {
  declare static readonly '~strict': true;
  declare readonly '~caller': CallerOf<Types>;

  /** Defines a command, which changes the database. See {@link StrictMachine.command}. */
  declare protected readonly command: StrictMachine<Types>['command'];
  /**
   * Defines a view, which reads the database. See {@link StrictMachine.view}. Pass `{ reader: true }` after the handler of
   * a slow view: under a release, it then runs in another process, and commands do not wait for it.
   */
  declare protected readonly view: DefineSqliteView<
    ViewContext & CallerContext<CallerOf<Types>>,
    CallerContext<CallerOf<Types>>
  >;
  /** Defines a feed, which gives each watcher only some of the events. See {@link StrictMachine.feed}. */
  protected readonly feed = defineFeed as unknown as StrictMachine<Types>['feed'];
  /** Defines a command that only messages can call. See {@link StrictMachine.internal}. */
  protected readonly internal: StrictMachine['internal'] = defineInternal;
  /** Defines a kind of message to another machine. See {@link StrictMachine.message}. */
  protected readonly message = this[REPLICA]().definition.message as StrictMachine['message'];

  readonly #options: SqliteMachineOptions;

  /** Under a release, Gaios calls this constructor, and chooses the `directory`. */
  constructor(options: SqliteMachineOptions) {
    super(options);
    this.#options = options;
  }

  /** The database of this group. You can use it only inside a handler. A view may only read. */
  protected override get database(): StrictDatabase {
    return super.database as StrictDatabase;
  }

  /** Changes how much the machine keeps. See {@link StrictMachine.setLimits}. */
  protected override setLimits(limits: Partial<StrictLimits>): void {
    super.setLimits(limits);
  }

  /** Defines a kind of timer. See {@link StrictMachine.timer}. */
  protected override timer<Payload = undefined>(
    handler: TimerHandler<Payload, StrictContext>,
  ): StrictTimer<Payload> {
    return this[REPLICA]().definition.timer(handler);
  }

  /** Defines a kind of effect: work outside the machine. See {@link StrictMachine.effect}. */
  protected override effect<Payload = undefined, Result = unknown>(
    continuation?: Continuation<EffectOutcome<Result>, Payload>,
  ): MachineEffect<Payload, Result> {
    return this[REPLICA]().definition.effect(continuation);
  }

  // What Gaios calls

  [STRICT](definition: Definition): Rules {
    if (definition.release !== undefined && 'migrations' in this.constructor)
      throw invalid(
        `${definition.name} is on SQLite, so its migrations are an array in a field that is not static`,
      );
    const shared: SharedDatabase = this[LENT];
    const tables = new UpgradableTables({
      name: definition.name,
      migrations: this.migrations,
      checksOrder: checksOrder(definition),
      level: definition.level,
      shared,
      options: this.#options,
      construct: (otherClass, options) => {
        if (!(otherClass.prototype instanceof SqliteMachine)) return undefined;
        const other = Reflect.construct(otherClass, [options]) as SqliteMachine;
        other[LENT] = shared;
        return other;
      },
    });
    return new StrictRules(definition, tables);
  }

  override executeBatch(values: readonly Uint8Array[], contexts: readonly ExecuteContext[]): unknown[] {
    const [first] = contexts;
    if (first === undefined) return [];
    const replica = this[REPLICA]();
    const parts: BatchParts = {
      kindOf,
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

  /**
   * The migrations that run when the database is opened: only those of an earlier class that is not strict. Those of a
   * strict version run at its entry of the log.
   */
  override [MIGRATIONS_AT_OPEN](): readonly Migration[] | undefined {
    return (this[REPLICA]().versions.plain?.machine as SqliteMachine | undefined)?.migrations;
  }
}
