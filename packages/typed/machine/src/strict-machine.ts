/** `StrictMachine`, the class that users extend for a state that fits into memory (docs/typed/machines.md). */

import { Machine } from './machine.ts';
import { UpgradableState } from './memory/upgradable-state.ts';
import { STRICT } from './protocol/classes.ts';
import type { DefineFeed } from './protocol/feeds.ts';
import type {
  CallerContext,
  CallerOf,
  Continuation,
  DefineCallable,
  DefineView,
  DefineInternal,
  DefineMessage,
  EffectOutcome,
  EventOf,
  MachineEffect,
  ViewContext,
} from './protocol/members.ts';
import type { MachineTypes, StrictContext, StrictTimer, TimerHandler } from './protocol/members.ts';
import type { Definition } from './replica/definition.ts';
import type { StrictLimits } from './replica/limits.ts';
import { defineFeed, defineInternal } from './replica/members.ts';
import { REPLICA } from './replica/replica.ts';
import type { Rules } from './replica/rules.ts';
import { StrictRules } from './strict/strict-rules.ts';

/**
 * The base class for a typed machine whose state fits into memory. Declare its commands and views as fields.
 *
 * ```ts
 * class Counter extends StrictMachine<{ event: number }> {
 *   static readonly smId = 1;
 *   state = { total: 0 };
 *   add = this.command(z.int(), (amount) => {
 *     this.state.total += amount;
 *     if (this.state.total < 0) return reject('NEGATIVE'); // undoes the addition
 *     this.emit(this.state.total);
 *     return this.state.total;
 *   });
 *   total = this.view(() => this.state.total);
 * }
 * ```
 *
 * Export the class from a module, and give that module to the node as `machines`. You can then change the class by editing
 * it and restarting the nodes (docs/typed/changing-machines.md).
 *
 * Gaios reads these static members of your class. Only `smId` is required.
 *
 * - `smId`: the id of the machine, from 1 to 99,999,999. It must be unique within a group, and must never change. The
 *   recipes use ids above 99,000,000.
 * - `smName`: a name for the machine in URLs and on the command line.
 * - `groups`: the number of groups over which its keys are spread. It must never change.
 * - `migrations`: functions that convert the state, by name, such as `{ 'to-cents': (old) => next }`. Each runs once, when
 *   the first release that has it takes effect.
 * - `holdUpgrade`: with `true`, this code takes effect only when an operator releases it.
 * - `unfilteredWatch`: with `true`, every client may watch all events. With `'withoutCaller'`, only clients without a
 *   caller may, which is the default for a class without feeds.
 *
 * Each handler is a transaction: if it throws or rejects, nothing has changed, and only its call fails. The type
 * argument names the types of the machine's `event` and `caller`, if it has them.
 */
export abstract class StrictMachine<Types extends MachineTypes = MachineTypes> extends Machine<
  EventOf<Types>
> {
  declare static readonly '~strict': true;
  declare readonly '~caller': CallerOf<Types>;

  /**
   * Defines a command, which changes the state. With a schema, the handler gets `(argument, at)`. Without one, it gets
   * only `(at)`. The handler runs on every replica, so it must be synchronous, and must depend only on the state, its
   * argument and `at`. To refuse a call, return or throw `reject(code)`. Any other error fails the call with
   * COMMAND_FAILED. In a class with `static groups`, `{ key }` after the handler derives the key of a call. Views and feeds
   * take that option, too (docs/typed/keys.md).
   */
  declare protected readonly command: DefineCallable<
    StrictContext & CallerContext<CallerOf<Types>>,
    unknown,
    CallerContext<CallerOf<Types>>
  >;
  /**
   * Defines a view, which reads the state. It sees every command that finished before the call. The handler gets the
   * same parameters as a command's handler, and must change nothing. If it throws, only its call fails.
   */
  declare protected readonly view: DefineView<
    ViewContext & CallerContext<CallerOf<Types>>,
    CallerContext<CallerOf<Types>>
  >;
  /**
   * Defines a feed, which gives each watcher only some of the events. The rule is a filter function, or `{ by, key }`,
   * or `{ by, prefix }` (docs/typed/events.md, "Feeds"). Callers get events only through feeds, and so do all clients of a
   * class with feeds, unless the class has `static unfilteredWatch = true`.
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
   * `(outcome, payload, at)`, also exactly once (docs/typed/messages.md).
   */
  protected readonly message = this[REPLICA]().definition.message as DefineMessage;

  /**
   * Changes how many sessions, events, effects and idempotency keys the machine keeps. Call it in any handler but a
   * view.
   */
  protected override setLimits(limits: Partial<StrictLimits>): void {
    super.setLimits(limits);
  }

  /**
   * Defines a kind of timer. When a timer fires, the handler gets `(payload, at)`, and may do all that a command does.
   * If the handler fails, the timer becomes a dead letter (docs/typed/timers.md).
   */
  protected override timer<Payload = undefined>(
    handler: TimerHandler<Payload, StrictContext>,
  ): StrictTimer<Payload> {
    return this[REPLICA]().definition.timer(handler);
  }

  /**
   * Defines a kind of effect: work outside the machine, such as sending mail. The function that you pass to
   * `node.perform` does the work. The continuation then gets `(outcome, payload, at)`, exactly once. If the continuation
   * fails, it becomes a dead letter (docs/typed/effects.md).
   */
  protected override effect<Payload = undefined, Result = unknown>(
    continuation?: Continuation<EffectOutcome<Result>, Payload>,
  ): MachineEffect<Payload, Result> {
    return this[REPLICA]().definition.effect(continuation);
  }

  [STRICT](definition: Definition): Rules {
    return new StrictRules(definition, new UpgradableState(this));
  }
}
