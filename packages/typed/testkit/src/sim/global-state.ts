/**
 * The states of all machines in all groups, and the messages between them, for users' checks.
 *
 * Replicas lag, so those that run at one moment may show a message as received and not yet as sent. Therefore each machine
 * has one more object here, which executes an operation when the first replica has. An operation can only be caused by one
 * that some replica has executed before. So these objects always form a consistent cut (Chandy and Lamport).
 */

import { decodeState } from '@gaios/codec';
import { resultOf, type Reply } from '@gaios/handles/internal';
import { busyChannels, decodeEntry, listDeadLetters, replicaOf, waitingIn } from '@gaios/machine';
import type { MachineReplica, Receipt, Store } from '@gaios/machine';
import type { MessageOutcome } from '@gaios/machine/caller';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import type { ExecutedOperation, RealFiles } from '@gaios/testkit-base/internal';
import { violated } from '@gaios/testkit-base/util/internal';
import { isOnSqlite, problemOf, release, stateIn } from './objects.ts';
import type { GlobalState, MachineOptions, PendingMessage, SimulatedClass } from './machine-options.ts';
import { textOfEntry } from './replicas.ts';
import { inForce, type ClassVersions } from './versions.ts';

export interface GlobalChecksParts {
  readonly options: MachineOptions;
  readonly machines: readonly ClassVersions[];
  readonly groupCount: number;
  readonly files: RealFiles;
}

/** The objects of one class. */
interface Objects {
  readonly versions: ClassVersions;
  /** By group. */
  readonly all: readonly StateMachine[];
  /** Stands in for a strict machine that has executed nothing, and so has no tables yet. */
  readonly initial: StateMachine;
}

export class GlobalChecks {
  readonly #options: MachineOptions;
  readonly #objects = new Map<number, Objects>();
  /** The encoded outcomes of the messages that receivers have executed or refused, by id. */
  readonly #outcomes = new Map<string, Uint8Array>();

  constructor({ options, machines, groupCount, files }: GlobalChecksParts) {
    this.#options = options;
    for (const versions of machines) {
      const { newest, smId } = versions;
      const make = (): StateMachine => versions.construct(isOnSqlite(newest) ? files.newFolder() : '');
      this.#objects.set(smId, { versions, all: Array.from({ length: groupCount }, make), initial: make() });
    }
  }

  /** Called for each operation that no replica has executed before. @throws SimViolation */
  executed({ smId = 0, value: text, groupIdx, instanceId, batchIndex, nowMs }: ExecutedOperation): void {
    const { versions, all } = this.#objects.get(smId) as Objects;
    const value = Buffer.from(text, 'latin1');
    const reply = all[groupIdx]?.execute(value, { groupIdx, instanceId, batchIndex, nowMs }) as Reply;
    this.#noteOutcomes(value, reply);
    if (!this.#isChecked) return;
    const problem = problemOf(() => this.#options.globalInvariant?.(this.#state));
    if (problem === undefined) return;
    const where = `${versions.newest.name} of group ${groupIdx}`;
    violated('global invariant', `after ${textOfEntry(value)} in ${where}: ${problem}`);
  }

  /** @throws SimViolation */
  check(): void {
    const problem = problemOf(() => this.#options.globalCheck?.(this.#state));
    if (problem !== undefined) violated('global check', problem);
  }

  close(): void {
    for (const { all, initial } of this.#objects.values())
      for (const each of [...all, initial]) release(each);
  }

  get #isChecked(): boolean {
    return [...this.#objects.values()].every(
      ({ versions, all }) =>
        versions.isDropped ||
        all.every((machine, groupIdx) => {
          const definition = inForce(machine, groupIdx);
          return definition === undefined || versions.isChecked(definition);
        }),
    );
  }

  #noteOutcomes(value: Uint8Array, reply: Reply): void {
    const entry = decodeEntry(value);
    if (entry?.kind !== 'delivery' || reply.status !== 'result') return;
    const receipt = resultOf('delivery', reply.status, reply.value) as Receipt;
    for (const [index, [id]] of entry.messages.entries()) {
      const outcome = 'outcomes' in receipt ? receipt.outcomes[index] : undefined;
      if (outcome !== undefined) this.#outcomes.set(id, outcome);
    }
  }

  readonly #state = {
    states: (named: Named) => this.#states(this.#objectsOf(named)),
    messages: (named: Named, name: string) =>
      this.#pending(named, name).filter(({ outcome }) => outcome?.status !== 'done'),
    replies: (named: Named, name: string) =>
      this.#pending(named, name).filter(({ outcome }) => outcome?.status === 'done'),
  } as GlobalState<SimulatedClass> & GlobalState<SimulatedClass, true>;

  #states({ versions, all, initial }: Objects): unknown[] {
    const isNew = (machine: StateMachine, groupIdx: number): boolean =>
      replicaOf(machine)?.inForce(groupIdx) === undefined;
    return all.map((machine, groupIdx) => {
      if (!isNew(machine, groupIdx)) return stateIn(machine, groupIdx);
      if (isNew(initial, 0)) versions.begin(initial, 0, 0);
      return stateIn(initial, 0);
    });
  }

  /** The messages whose continuations have not run, or have failed. */
  #pending(named: Named, name: string): PendingMessage<unknown, MessageOutcome | undefined>[] {
    const { versions, all } = this.#objectsOf(named);
    if (!versions.has(name, 'message'))
      throw new GaiosError('INVALID_ARGUMENT', `${versions.newest.name} has no message ${name}`);
    const pendingIn = (store: Store): Omit<PendingMessage<unknown, unknown>, 'groupIdx'>[] => [
      ...listDeadLetters(store, Infinity)
        .filter((letter) => letter.kind === 'message' && letter.name === name)
        .map(({ key, payload, outcome }) => ({ id: key, payload, outcome })),
      ...busyChannels(store)
        .flatMap((channel) => Array.from(waitingIn(store, channel)))
        .filter(({ member }) => member === name)
        .map(({ id, payload }) => {
          const outcome = this.#outcomes.get(id);
          return { id, payload: decodeState(payload), outcome: outcome && decodeState(outcome) };
        }),
    ];
    return all.flatMap((machine, groupIdx) =>
      (replicaOf(machine) as MachineReplica)
        .read(groupIdx, pendingIn)
        .map((each) => ({ groupIdx, ...each }) as PendingMessage<unknown, MessageOutcome | undefined>),
    );
  }

  #objectsOf(named: Named): Objects {
    const objects = this.#objects.get(named?.smId as number);
    if (objects !== undefined) return objects;
    throw new GaiosError('INVALID_ARGUMENT', `${named?.name} is not one of the classes in \`machines\``);
  }
}

type Named = { readonly smId: number; readonly name: string } | undefined;
