/** How `StrictMachine` and `StrictSqliteMachine` execute entries. Each handler is a transaction of its own. */

import { decodeState, decodeValue, encodeState, encodeValue } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';
import type {
  AdvanceEntry,
  CommandEntry,
  CommandsEntry,
  Entry,
  UpgradeEntry,
} from '../protocol/entry-kinds.ts';
import { decoded, nonceOf } from '../protocol/entry.ts';
import type { MessageOutcome, StrictContext, ViewContext } from '../protocol/members.ts';
import type { ChannelEntry } from '../protocol/messages.ts';
import {
  isRejection,
  resultReply,
  viewReply,
  type Reply,
  type DeliveryEntry,
  type Message,
  type Receipt,
} from '@gaios/handles/internal';
import { REVISION, revisionOf } from '../protocol/revisions.ts';
import type { Definition, ReleaseRules } from '../replica/definition.ts';
import { reasonOf, replyOfAll, synchronous } from '../replica/handlers.ts';
import { isBacklogFull } from '../replica/outbox.ts';
import { replicaOf, type MachineReplica } from '../replica/replica.ts';
import { DONE, statusReply, thrownReply } from '../replica/replies.ts';
import { NO_OBSERVER, type Observer, type Operation, type Rules } from '../replica/rules.ts';
import { runOnce } from '../replica/sessions.ts';
import { allowAll, HANDLERS_PER_PART } from '../replica/skips.ts';
import { strictOf, type Header, type Store } from '../replica/store.ts';
import { checkFields, groupsFields, versionRecords } from '../replica/versions.ts';
import { encodedFieldOfHandler } from '@gaios/schemas/internal';
import { withCloneDraft } from '../transaction/clone-draft.ts';
import { stepChannel } from './channels.ts';
import { advance, firstDuration } from './durations.ts';
import { eraseAnswers, runKeyed } from './idempotency.ts';
import { pause, receive } from './inbox.ts';
import { followLateWork } from './late-work.ts';
import { OtherFields } from '../replica/other-fields.ts';
import { StrictReleases } from './releases.ts';
import { NO_ENTRY, report, Transactions, withContext, type Verdict } from './transactions.ts';
import { BackgroundHandlers } from './background-handlers.ts';
import { migrating, previousClassOf, recordCommands, recordUpgrade } from '../classes/upgrade.ts';
import { retireNames } from './switch.ts';
import { failOrWarn, watchingQueries } from './unrun-queries.ts';
import type { UserState } from './user-state.ts';

/** Calls the handler of a view. */
type Invoke = (argument: unknown) => unknown;

export class StrictRules implements Rules {
  readonly fields: readonly string[];
  readonly previous: object | undefined;
  readonly releases: ReleaseRules;
  readonly eraseAnswers = eraseAnswers;
  readonly #entryFields: readonly string[];
  readonly #definition: Definition;
  readonly #state: UserState;
  readonly #otherFields: OtherFields;
  readonly #transactions: Transactions;
  readonly #background: BackgroundHandlers;
  /**
   * The views that have started late work. They run on drafts, since that work could change any object of the plain
   * state that they have read.
   */
  readonly #viewsWithLateWork = new Set<string>();

  /** @throws GaiosError INVALID_ARGUMENT */
  constructor(definition: Definition, state: UserState) {
    this.#definition = definition;
    this.#state = state;
    this.#otherFields = new OtherFields(definition);
    this.#transactions = new Transactions(definition, state, this.#otherFields);
    this.#background = new BackgroundHandlers(definition, this.#transactions);
    this.fields = [...state.fields, ...groupsFields(definition)];
    this.#entryFields = [...state.entryFields, ...groupsFields(definition)];
    this.releases = new StrictReleases(definition, state);
    const previous = definition.release === undefined ? previousClassOf(definition) : undefined;
    this.previous = previous && state.construct(previous);
  }

  execute(operation: Operation, entry: Entry): Reply {
    const { kind } = entry;
    if (kind === 'commands') return this.#commands(operation, [entry]);
    if (kind === 'shared') return this.#commands(operation, entry.parts);
    if (kind === 'deadLetters') return resultReply(this.#background.settleDeadLetters(operation, entry));
    if (kind === 'delivery') return resultReply(this.#receive(operation, entry));
    if (kind === 'channel') return resultReply(this.#step(operation, entry));
    if (kind === 'pause') return resultReply(pause(operation, entry));
    if (kind === 'advance') return resultReply(this.#advance(operation, entry));
    if (kind === 'allow') return resultReply(allowAll(operation.header));
    if (kind === 'tick') this.#background.fireTimers(operation);
    else if (kind === 'performed')
      for (const effect of entry.effects) this.#background.performed(operation, effect);
    else if (kind === 'upgrade') this.#upgrade(operation, entry);
    else if (kind === 'deployed') recordCommands(operation, entry.commands);
    else return statusReply('undecodable');
    return DONE;
  }

  view(
    name: string,
    argument: unknown,
    context: ViewContext,
    observer: Observer,
    caller?: Uint8Array,
    around?: (handler: () => unknown) => unknown,
    onCaller?: () => void,
  ): Reply {
    const at =
      onCaller === undefined
        ? withCaller({ nowMs: context.nowMs, cursor: context.cursor }, caller)
        : withWatchedCaller(context, caller, onCaller);
    const { handler } = this.#definition.member('view', name);
    // Innermost, since a time limit skips the `finally` blocks within it.
    const invoke: Invoke = (value) => (around ? around(() => handler(value, at)) : handler(value, at));
    if (!observer.isChecking || !this.#wouldChange(name, argument, at, invoke))
      return this.#guardedView(name, argument, invoke, observer);
    const { name: className, smId } = this.#definition;
    const message =
      `the view ${className}.${name} changes the state, so replicas would differ. ` +
      'Change a copy (use toSorted() in place of sort(), for example), or make it a command';
    observer.mistaken({ name, message });
    throw new GaiosError('MACHINE_QUERY_FAILED', message, { facts: { smId, name } });
  }

  nextTimerMs(store: Store, header: Header): number {
    if (strictOf(header).timersWaiting > 0 && !isBacklogFull(header)) return header.nowMs;
    if ((firstDuration(store, header)?.leftMs ?? 1) <= 0) return header.nowMs;
    return (header.timers === 0 ? undefined : store.firstTimer()?.dueMs) ?? Infinity;
  }

  prepareUpgrade(
    {
      groupIdx,
      nowMs,
      revision: supported = Infinity,
    }: { readonly groupIdx: number; readonly nowMs: number; readonly revision?: number },
    from: number,
    commands: readonly string[],
  ): UpgradeEntry {
    const revision = Math.min(supported, this.#state.newestRevision ?? REVISION);
    const rehearse = (): void =>
      this.#state.rehearse(groupIdx, from === 0 ? undefined : this.previous, revision);
    migrating(this.#definition, () =>
      withContext({ value: NO_ENTRY, header: { nowMs } }, 0, () => this.#migration(NO_OBSERVER, rehearse)),
    );
    return { ...this.upgradeEntry(from, commands), revision };
  }

  upgradeEntry(from: number, commands: readonly string[]): UpgradeEntry {
    return { kind: 'upgrade', from, to: this.#definition.version, fields: this.#entryFields, commands };
  }

  /** The answer still comes from a run on the plain state, as it does without checks. That run reports any error. */
  #wouldChange(name: string, argument: unknown, at: ViewContext, invoke: Invoke): boolean {
    const trial = (): void => {
      const copy = decodeState(encodeState(argument, { exact: true }));
      try {
        withContext({ value: NO_ENTRY, header: at }, 0, () => this.#view(name, copy, invoke, NO_OBSERVER));
      } catch {}
    };
    return this.#state.changes?.(trial) === true;
  }

  #guardedView(name: string, argument: unknown, invoke: Invoke, observer: Observer): Reply {
    let reply: Reply | undefined;
    if (this.#viewsWithLateWork.has(name))
      this.#state.changes?.(
        () => (reply = withCloneDraft(() => this.#view(name, argument, invoke, observer))),
      );
    const leftWork = (): void => {
      this.#state.detach?.();
      this.#viewsWithLateWork.add(name);
    };
    return reply ?? this.#view(name, argument, invoke, observer, leftWork);
  }

  /** A view that fills a cache in another field still gets its answer. The field is put back, or a command could see it. */
  #view(name: string, argument: unknown, invoke: Invoke, observer: Observer, leftWork?: () => void): Reply {
    this.#otherFields.begin();
    try {
      return this.#answer(name, argument, invoke, observer, leftWork);
    } finally {
      this.#otherFields.end();
    }
  }

  #answer(name: string, argument: unknown, invoke: Invoke, observer: Observer, leftWork?: () => void): Reply {
    const { name: className, smId } = this.#definition;
    let result: unknown;
    try {
      result = followLateWork({ member: ['view', className, name], observer, leftWork }, () =>
        synchronous(
          watchingQueries(
            () => invoke(argument),
            (query) => failOrWarn(query, true, observer),
          ),
        ),
      );
    } catch (cause) {
      if (isRejection(cause)) return thrownReply(cause);
      const detail = `the view ${className}.${name} threw: ${reasonOf(cause)}`;
      throw new GaiosError('MACHINE_QUERY_FAILED', detail, { facts: { smId, name }, cause });
    }
    return viewReply(result, true);
  }

  #commands(operation: Operation, parts: readonly CommandsEntry[]): Reply {
    operation.observer.executing?.();
    const ran: CommandEntry[] = [];
    const replies: Reply[] = [];
    for (const [index, part] of parts.entries()) {
      operation.handlers = index * HANDLERS_PER_PART;
      for (const command of part.commands) {
        const { handlers } = operation;
        replies.push(this.#command(operation, command, part));
        if (operation.handlers > handlers) ran.push(command);
      }
    }
    operation.observer.executed?.(ran);
    return replyOfAll(replies);
  }

  #command(operation: Operation, entry: CommandEntry, { caller, owner }: CommandsEntry): Reply {
    const { store, header } = operation;
    const { name, argument, ignoresBacklog = false, idempotency } = entry;
    // Live views need all texts of the argument as hints.
    const member = operation.observer.changeHint ? undefined : this.#definition.find('command', name);
    let unused = decoded(argument, { encodedField: member && encodedFieldOfHandler(member.handler) });
    if (unused === undefined) return statusReply('undecodable');
    // Other replicas may have newer code that knows the name, so this throws and stalls.
    const { handler, since } = this.#definition.member('command', name);
    if (since !== undefined) header.minGaiosVersion = since;
    const invoke = (at: StrictContext): unknown => {
      const value = unused === undefined ? decodeValue(argument) : unused.value;
      unused = undefined;
      operation.observer.changeHint?.(value);
      return handler(value, withCaller(at, caller));
    };
    const execute = (): Reply => {
      this.#background.fireTimers(operation);
      const call = { kind: 'command', name, caller, invoke, ignoresBacklog } as const;
      const verdict = this.#transactions.run(operation, call);
      const reply = replyOf(name, verdict);
      report(operation.observer, verdict, reply);
      return reply;
    };
    const run =
      idempotency === undefined
        ? execute
        : (): Reply => runKeyed(store, header, { name, idempotency, caller }, execute);
    return entry.session === '' ? run() : runOnce(store, header, entry, run, owner);
  }

  #receive(operation: Operation, entry: DeliveryEntry): Receipt {
    const { store, header } = operation;
    const { version } = this.#definition;
    const recorded = versionRecords(store).get(`${version}`)?.commands ?? [];
    // Groups upgrade one by one, and an older version need not understand the payloads of a later one.
    const mustWait = ([, , , sentBy]: Message): boolean => sentBy > version;
    this.#background.fireTimers(operation);
    return receive(store, header, entry, (message) =>
      mustWait(message)
        ? undefined
        : encodeState(this.#internal(operation, message, recorded), { exact: true }),
    );
  }

  /** Whether a name exists must not depend on this replica's code, so only the recorded ones count. */
  #internal(operation: Operation, [, name, payload]: Message, recorded: readonly string[]): MessageOutcome {
    if (!recorded.includes(name) || this.#definition.find('command', name)) return refusal('UNKNOWN_NAME');
    const { handler } = this.#definition.member('internal', name);
    operation.observer.changeHint?.(decoded(payload)?.value);
    const invoke = (at: StrictContext): unknown => handler(decodeValue(payload), at);
    const verdict = this.#transactions.run(operation, {
      kind: 'internal command',
      name,
      invoke,
      ignoresBacklog: true,
    });
    report(operation.observer, verdict);
    if (verdict.status === 'done') return { status: 'done', value: decodeValue(verdict.reply.value) };
    if (verdict.status !== 'rejected') return refusal('COMMAND_FAILED');
    return refusal(...(decodeValue(verdict.reply.value) as [string, unknown]));
  }

  #step(operation: Operation, entry: ChannelEntry): boolean {
    const step = { nonce: nonceOf(operation.value), ...entry };
    return stepChannel(operation.store, operation.header, step, (message, outcome) =>
      this.#background.answered(operation, message, outcome),
    );
  }

  #advance(operation: Operation, entry: AdvanceEntry): boolean {
    const counts = advance(operation.store, operation.header, entry);
    this.#background.fireTimers(operation);
    return counts;
  }

  #migration<T>(observer: Observer, migrate: () => T): T {
    return followLateWork({ member: ['migration', this.#definition.name, 'migrate'], observer }, migrate);
  }

  #upgrade(operation: Operation, entry: UpgradeEntry): void {
    checkFields(this.#definition, this.#entryFields, entry.fields);
    const previous = entry.from === 0 ? undefined : this.previous;
    const migrate = (): 'again' | void =>
      this.#migration(operation.observer, () =>
        this.#state.migrate(previous, revisionOf(operation.header), operation.observer.warned),
      );
    migrating(this.#definition, () => {
      if (withContext(operation, 0, migrate) === 'again') withContext(operation, 0, migrate);
    });
    recordUpgrade(operation, { ...entry, fields: this.fields });
    if (previous !== undefined)
      retireNames(operation, (replicaOf(previous) as MachineReplica).definition, this.#definition);
  }
}

/** Adds the caller to a context. Each run gets a copy of its own, which it may change or keep. */
const withCaller = <Context extends object>(at: Context, caller: Uint8Array | undefined): Context => {
  (at as { caller?: unknown }).caller = caller && decodeValue(caller);
  return at;
};

/** An own property, so that copying or returning `at` counts as a read. */
const withWatchedCaller = (
  { nowMs, cursor }: ViewContext,
  bytes: Uint8Array | undefined,
  onCaller: () => void,
): ViewContext & { caller: unknown } => {
  let own: { readonly caller: unknown } | undefined;
  return {
    nowMs,
    cursor,
    get caller() {
      onCaller();
      return (own ??= { caller: bytes && decodeValue(bytes) }).caller;
    },
    set caller(caller) {
      own = { caller };
    },
  };
};

const refusal = (code: string, details?: unknown): MessageOutcome =>
  ({ status: 'refused', code, details }) as MessageOutcome;

/**
 * The reply for a verdict. It leaves out the message of a failure, because the reply is part of the state, and messages
 * differ between builds.
 */
const replyOf = (name: string, verdict: Verdict): Reply => {
  if (verdict.status === 'failed') return { status: 'failed', value: encodeValue(['COMMAND_FAILED', name]) };
  return verdict.status === 'backlog-full' ? statusReply('backlog-full') : verdict.reply;
};
