/** Runs a handler of a strict machine as a transaction: all that it does takes effect, or nothing (docs/typed/failures.md). */

import { types } from 'node:util';
import { GaiosError, printable } from '@gaios/sm-base';
import { withAgreedGlobals } from '../determinism/agreed-globals.ts';
import { HandlerStreams } from '../determinism/handler-streams.ts';
import { runtimeFailure, throwIfRuntimeFailure } from '../determinism/runtime-failure.ts';
import { featuresOf } from '../protocol/features.ts';
import type { StrictContext } from '../protocol/members.ts';
import { MESSAGE_BYTES_MAX } from '../protocol/messages.ts';
import { isAsResult, isRejection, resultReply, type Rejection, type Reply } from '@gaios/handles/internal';
import { revisionOf } from '../protocol/revisions.ts';
import type { Definition } from '../replica/definition.ts';
import { reasonOf, synchronous } from '../replica/handlers.ts';
import { isBacklogFull } from '../replica/outbox.ts';
import { DONE, thrownReply } from '../replica/replies.ts';
import {
  NO_OBSERVER,
  type Failure,
  type HandlerKind,
  type Observer,
  type Operation,
} from '../replica/rules.ts';
import { cloneDraft } from '../transaction/clone-draft.ts';
import { HandlerChecks } from './checks.ts';
import { followLateWork } from './late-work.ts';
import type { OtherFields } from '../replica/other-fields.ts';
import { isOutOfResources } from './out-of-resources.ts';
import { PendingChanges } from './pending-changes.ts';
import { failOrWarn, watchingQueries } from './unrun-queries.ts';
import type { Transaction, UserState } from './user-state.ts';

/** A trial has no entry, and so no seed. */
export const NO_ENTRY = new Uint8Array(64);

export interface HandlerCall {
  /** What the handler is, for messages. */
  readonly kind: Exclude<HandlerKind, 'view'>;
  readonly name: string;
  /** The encoded `Caller` of a command. */
  readonly caller?: Uint8Array | undefined;
  /** May be called more than once, so it decodes the handler's parameters itself. */
  readonly invoke: (at: StrictContext) => unknown;
  /** Whether it may add to an outbox that is full. */
  readonly ignoresBacklog: boolean;
}

/** How a transaction has ended. Only with `done` has anything changed. */
export type Verdict = (
  | { readonly status: 'done'; readonly reply: Reply }
  | { readonly status: 'rejected'; readonly reply: Reply; readonly rejection: Rejection }
  | { readonly status: 'failed'; readonly failure: Failure }
  | { readonly status: 'backlog-full' }
) & { readonly mistake?: Failure };

interface Attempt {
  readonly transaction: Transaction;
  readonly changes: PendingChanges;
  readonly verdict: Verdict;
}

export class Transactions {
  readonly #definition: Definition;
  readonly #state: UserState;
  readonly #checks: HandlerChecks;
  readonly #fields: OtherFields;

  constructor(definition: Definition, state: UserState, fields: OtherFields) {
    this.#fields = fields;
    this.#definition = definition;
    this.#state = state;
    this.#checks = new HandlerChecks(definition, state);
  }

  /** @throws an error that another replica might not have had. It must not become a verdict. */
  run(operation: Operation, call: HandlerCall): Verdict {
    const { observer } = operation;
    const number = operation.handlers++;
    const why = operation.skipping?.withholds(operation.header, call.name, number);
    if (why !== undefined) return { status: 'failed', failure: this.#failure(call, why) };
    let verdict: Verdict | undefined;
    observer.handlerBegan?.(call.kind, call.name, call.caller, operation);
    try {
      return (verdict = this.#checked(operation, call, number));
    } finally {
      observer.handlerEnded?.(verdict !== undefined && 'reply' in verdict ? verdict.reply : undefined);
    }
  }

  #checked(operation: Operation, call: HandlerCall, number: number): Verdict {
    if (!operation.observer.isChecking) return this.#commit(operation, call, number);
    const { verdict, problem } = this.#checks.watch(call.name, {
      trial: () => this.#trial(operation, call, number),
      run: () => this.#commit(operation, call, number),
    });
    return problem === undefined ? verdict : { ...verdict, mistake: this.#failure(call, problem) };
  }

  #commit(operation: Operation, call: HandlerCall, number: number): Verdict {
    const { effects, writes } = operation;
    const writesBefore = writes?.sum ?? 0;
    const attempt = this.#begin(operation, call, number, false);
    const { transaction, changes } = attempt;
    let { verdict } = attempt;
    if (verdict.status === 'done') {
      try {
        transaction.commit();
      } catch (error) {
        verdict = this.#failed(call, 'left something that cannot be stored', error);
      }
    }
    if (verdict.status === 'done') changes.apply();
    else transaction.rollback();
    if (verdict.status !== 'done' && writes !== undefined) writes.sum = writesBefore;
    if (verdict.status === 'failed') throwIfRuntimeFailure(verdict.failure.cause);
    const error = verdict.status === 'failed' && this.#overflow(operation, call, number, verdict.failure);
    if (error === false) return verdict;
    const overflow = { handler: number, kind: call.kind, name: call.name, error };
    if (operation.skipping?.overflowed(overflow) !== true) throw error;
    // A skipped handler uses up no ids.
    operation.effects = effects;
    return verdict;
  }

  /** The error of a stall, if another replica might not have had the failure. */
  #overflow(
    operation: Operation,
    call: HandlerCall,
    number: number,
    { message, cause }: Failure,
  ): GaiosError | false {
    const again = (): unknown => {
      const { transaction, verdict } = this.#begin(operation, call, number, true);
      transaction.rollback();
      return verdict.status === 'failed' ? verdict.failure.cause : undefined;
    };
    if (!isOutOfResources(cause, again)) return false;
    const facts = { smId: this.#definition.smId, name: call.name };
    return new GaiosError('MACHINE_APPLY_FAILED', message, { facts, cause });
  }

  /** Runs the handler and undoes it. Returns all that it would have led to. */
  #trial(operation: Operation, call: HandlerCall, number: number): readonly Uint8Array[] {
    const { transaction, changes, verdict } = this.#begin(operation, call, number, true);
    const outcome = verdict.status === 'done' ? [changes.fingerprint(), transaction.fingerprint()] : [];
    transaction.rollback();
    return 'reply' in verdict ? [verdict.reply.value, ...outcome] : [];
  }

  /** Runs the handler in a transaction, which the caller ends. A trial leaves no trace in the operation. */
  #begin(given: Operation, call: HandlerCall, number: number, isTrial: boolean): Attempt {
    const operation = isTrial ? { ...given, observer: NO_OBSERVER } : given;
    const { effects, header } = operation;
    const transaction = this.#state.begin(
      isTrial,
      revisionOf(header),
      number,
      operation.observer.changeHint,
      isTrial ? undefined : operation.writes,
    );
    const attempt = (): Attempt => {
      operation.effects = effects;
      const changes = new PendingChanges(operation);
      return { transaction, changes, verdict: this.#keepingFields(operation, call, number, changes) };
    };
    return transaction.run?.(attempt) ?? attempt();
  }

  /** Under cluster version 1, a handler could change the fields beside `state`, and must replay so. */
  #keepingFields(operation: Operation, call: HandlerCall, number: number, changes: PendingChanges): Verdict {
    let verdict: Verdict;
    let field: string | undefined;
    if (operation.clusterVersion !== 1) this.#fields.begin();
    try {
      verdict = this.#attempt(operation, call, number, changes);
    } finally {
      field = this.#fields.end();
    }
    if (field === undefined || verdict.status === 'failed') return verdict;
    return { status: 'failed', failure: this.#failure(call, changesField(field)) };
  }

  /** The result is encoded while the transaction is open, since it may hold parts of the state that a rollback undoes. */
  #attempt(operation: Operation, call: HandlerCall, number: number, changes: PendingChanges): Verdict {
    let result: unknown;
    let throwsToCaller = false;
    const member = [kindOf(call), this.#definition.name, call.name] as const;
    this.#definition.changes = changes;
    try {
      result = followLateWork({ member, observer: operation.observer }, () =>
        synchronous(
          watchingQueries(
            () => withContext(operation, number, call.invoke, this.#definition.level),
            (query) =>
              failOrWarn(
                query,
                featuresOf(revisionOf(operation.header)).unrunQueriesFail,
                operation.observer,
              ),
          ),
        ),
      );
    } catch (thrown) {
      if (!isRejection(thrown)) return this.#failed(call, 'threw', thrown);
      result = thrown;
      throwsToCaller = call.kind === 'command' && operation.clusterVersion !== 1 && !isAsResult(thrown);
    } finally {
      this.#definition.changes = undefined;
    }
    try {
      if (throwsToCaller && isRejection(result))
        return { status: 'rejected', reply: thrownReply(result), rejection: result };
      if (isRejection(result)) return { status: 'rejected', reply: replyTo(call, result), rejection: result };
      if (changes.addsToOutbox && !call.ignoresBacklog && isBacklogFull(operation.header))
        return { status: 'backlog-full' };
      return {
        status: 'done',
        reply: call.kind === 'timer' || call.kind === 'continuation' ? DONE : replyTo(call, result),
      };
    } catch (error) {
      return this.#failed(call, 'returned something that cannot be sent', error);
    }
  }

  #failed(call: HandlerCall, what: string, thrown: unknown): Verdict {
    // Anything else may be a part of the state, which cannot be read once the transaction has ended.
    const cause = types.isNativeError(thrown) ? thrown : undefined;
    const failure = { ...this.#failure(call, `${what}: ${reasonOf(thrown)}`), cause };
    return { status: 'failed', failure };
  }

  #failure(call: HandlerCall, what: string): Failure {
    return { name: call.name, message: `the ${kindOf(call)} ${this.#definition.name}.${call.name} ${what}` };
  }
}

const changesField = (field: string): string =>
  `changes the field ${printable(field)}, which Gaios does not save. Keep all data in \`state\`, or in the database`;

const kindOf = ({ kind }: HandlerCall): string => (kind === 'continuation' ? 'continuation of' : kind);

/** The receiver of a message keeps the reply until the sender confirms it, so that has a lower limit. */
const replyTo = ({ kind }: HandlerCall, result: unknown): Reply =>
  resultReply(result, true, kind === 'internal command' ? MESSAGE_BYTES_MAX : undefined);

export const report = (observer: Observer, verdict: Verdict, reply?: Reply): void => {
  if (verdict.mistake !== undefined) observer.mistaken(verdict.mistake, reply);
  if (verdict.status === 'failed') observer.failed(verdict.failure, reply);
};

/** Runs `body` with the agreed time and random numbers. Each handler of an entry has its own streams. `level`: the API level of its release. */
export const withContext = <T>(
  { value, header: { nowMs } }: { readonly value: Uint8Array; readonly header: { readonly nowMs: number } },
  number: number,
  body: (at: StrictContext) => T,
  level?: number,
): T => {
  const streams = new HandlerStreams(value, number, featuresOf(1, level).ownGlobal);
  const at = { nowMs, random: () => streams.own.next(), uuid: () => streams.own.uuid() };
  let hasBegun = false;
  try {
    return withAgreedGlobals({ nowMs, streams }, cloneDraft, () => {
      hasBegun = true;
      return body(at);
    });
  } catch (thrown) {
    throw hasBegun ? thrown : runtimeFailure(thrown);
  }
};
