/** How `Machine` and `SqliteMachine` execute: what a handler changes stays, and a handler that throws stalls the group. */

import { decodeState } from '@gaios/codec';
import { GaiosError, printable } from '@gaios/sm-base';
import type { CommandEntry, Entry } from '../../protocol/entry-kinds.ts';
import { commandsOf, decoded } from '../../protocol/entry.ts';
import type { CommandContext, ViewContext } from '../../protocol/members.ts';
import { commandReply, viewReply, type Reply } from '@gaios/handles/internal';
import type { Definition } from '../definition.ts';
import { appendEvent } from '../feed.ts';
import { reasonOf, replyOfAll, synchronous } from '../handlers.ts';
import { changedLimits, DEFAULT_LIMITS, TIMERS_PER_OPERATION } from '../limits.ts';
import type { CallableMember, TimerMember } from '../members.ts';
import { addEffect, isBacklogFull, nextEffectId, removeEffect } from '../outbox.ts';
import { DONE, statusReply } from '../replies.ts';
import type { Changes, Operation, Rules } from '../rules.ts';
import { runOnce } from '../sessions.ts';
import type { Header, Store, StoredTimer } from '../store.ts';
import { cancelTimer, setTimer } from '../timers.ts';

export class LegacyRules implements Rules {
  readonly fields = undefined;
  readonly previous = undefined;
  readonly #definition: Definition;

  constructor(definition: Definition) {
    this.#definition = definition;
  }

  execute(operation: Operation, entry: Entry): Reply {
    const { store, header } = operation;
    this.#definition.changes = new ImmediateChanges(operation);
    try {
      if (entry.kind === 'command') return this.#command(operation, entry);
      if (entry.kind === 'commands')
        return replyOfAll(commandsOf(entry).map((command) => this.#command(operation, command)));
      if (entry.kind === 'tick') this.#fireTimers(operation);
      else if (entry.kind !== 'performed') return statusReply('undecodable');
      else for (const effect of entry.effects) removeEffect(store, header, effect);
      return DONE;
    } finally {
      this.#definition.changes = undefined;
    }
  }

  view(name: string, argument: unknown, at: ViewContext): Reply {
    return viewReply(this.#call(name, this.#definition.member('view', name), argument, at));
  }

  nextTimerMs(store: Store, header: Header): number {
    return nextTimer(store, header)?.dueMs ?? Infinity;
  }

  #command(operation: Operation, entry: CommandEntry): Reply {
    const { store, header, observer } = operation;
    const argument = decoded(entry.argument);
    if (argument === undefined) return statusReply('undecodable');
    // Other replicas may have newer code that knows the name, so this throws and stalls.
    const member = this.#definition.member('command', entry.name);
    const run = (): Reply => {
      this.#fireTimers(operation);
      if (isBacklogFull(header) && entry.ignoresBacklog !== true) return statusReply('backlog-full');
      let reply: Reply | undefined;
      observer.handlerBegan?.('command', entry.name, undefined, operation);
      try {
        const result = this.#call(entry.name, member, argument.value, { nowMs: header.nowMs });
        return (reply = commandReply(result));
      } finally {
        observer.handlerEnded?.(reply);
      }
    };
    return entry.session === '' ? run() : runOnce(store, header, entry, run);
  }

  /** A timer that is set meanwhile waits for the next operation, so one that sets itself cannot hold up the others. */
  #fireTimers(operation: Operation): void {
    const { store, header, observer } = operation;
    const setBefore = header.timersSet;
    for (let count = 0; count < TIMERS_PER_OPERATION; count++) {
      const timer = nextTimer(store, header);
      if (timer === undefined || timer.dueMs > header.nowMs || timer.order > setBefore) return;
      const { name, key, payload } = timer;
      cancelTimer(store, header, name, key);
      const member = this.#definition.member('timer', name);
      observer.handlerBegan?.('timer', name, undefined, operation);
      try {
        this.#call(name, member, decodeState(payload), { nowMs: header.nowMs });
      } finally {
        observer.handlerEnded?.();
      }
    }
  }

  #call(name: string, member: CallableMember | TimerMember, argument: unknown, at: CommandContext): unknown {
    try {
      return synchronous(member.handler(argument, at));
    } catch (cause) {
      const { name: className, smId } = this.#definition;
      const isView = member.kind === 'view';
      const detail = `the ${member.kind} ${className}.${printable(name)} threw: ${reasonOf(cause)}`;
      const code = isView ? 'MACHINE_QUERY_FAILED' : 'MACHINE_APPLY_FAILED';
      throw new GaiosError(code, detail, { facts: { smId, name }, cause });
    }
  }
}

/** The timer that fires next; undefined if there is none, or if timers wait for room in the outbox. */
const nextTimer = (store: Store, header: Header): StoredTimer | undefined =>
  header.timers === 0 || isBacklogFull(header) ? undefined : store.firstTimer();

/** Writes each change to the store at once. */
class ImmediateChanges implements Changes {
  readonly #operation: Operation;

  constructor(operation: Operation) {
    this.#operation = operation;
  }

  setTimer(name: string, key: string, dueMs: number, payload: Uint8Array): void {
    setTimer(this.#operation.store, this.#operation.header, { name, key, dueMs, payload });
  }

  cancelTimer(name: string, key: string): boolean {
    return cancelTimer(this.#operation.store, this.#operation.header, name, key);
  }

  addEffect(name: string, payload: Uint8Array): string {
    const id = nextEffectId(this.#operation);
    addEffect(this.#operation.store, this.#operation.header, { id, name, payload });
    return id;
  }

  emit(event: Uint8Array): void {
    appendEvent(this.#operation.store, this.#operation.header, event);
  }

  setLimits(changes: Parameters<Changes['setLimits']>[0]): void {
    const { header } = this.#operation;
    header.limits = changedLimits(header.limits, changes, DEFAULT_LIMITS);
  }
}
