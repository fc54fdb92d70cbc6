/**
 * Checks what the state machines executed. Every replica must execute the same operations at the same places, in order
 * and with the same results. Each value must be executed at most once, and must have been proposed. Values are unique
 * within a group.
 */

import { causesOf, LOADED_CAUSES, nodeOf, otherThan, textOfOperation } from './findings.ts';
import { violated } from './violation.ts';

/** The place of an operation in the history of its group. */
export interface Place {
  readonly groupIdx: number;
  readonly instanceId: number;
  readonly batchIndex: number;
}

export interface ExecutedOperation extends Place {
  readonly value: string;
  /** The result as text. */
  readonly result: string;
  readonly nowMs: number;
  /** As in `ExecuteContext`. */
  readonly clusterVersion?: 1 | 2;
  /** Hash of the machine's state after the operation; '' if it is not known. */
  readonly state: string;
  /** The machine that executed the operation, if there may be several. */
  readonly smId?: number;
  /** Set if it is a step in the move of a slot, which no client has proposed. */
  readonly move?: 'import' | 'drop';
  /** As in its context. */
  readonly slot?: number;
}

/** The state of a machine after it has loaded a checkpoint. */
export interface LoadedState {
  readonly smId: number;
  readonly instanceId: number;
  readonly state: string;
  /** Whether the state may include later operations, too. The machine must then return `EXECUTED_BEFORE` for them. */
  readonly mayBeAhead?: boolean;
}

/** A loaded state that no executed operation has followed yet. */
interface Unproven extends LoadedState {
  /** The last operation that the machine claims to contain. */
  last: ExecutedOperation | undefined;
}

/** A process. Its proposals to one group must be executed in order. */
export interface Proposer {
  readonly nodeId: number;
  readonly boot: number;
}

interface Proposed {
  readonly value: string;
  /** Node, boot and group. */
  readonly by: string;
  /** Node and group. */
  readonly node: string;
  readonly boot: number;
  /** Position among the proposals of this process to this group. */
  readonly order: number;
  executed: ExecutedOperation | undefined;
  /** The proposer was told that the value was not executed and never will be. */
  refused: boolean;
  /** The reason was that its slot had moved. The slot may return, so the value may be proposed here again. */
  hasLeft?: true;
}

const before = (a: Place, b: Place): boolean =>
  a.instanceId === b.instanceId ? a.batchIndex < b.batchIndex : a.instanceId < b.instanceId;

const comesAfter = (places: readonly Place[], place: Place): boolean => {
  const last = places.at(-1);
  return last === undefined || before(last, place);
};

const name = ({ groupIdx, instanceId, batchIndex }: Place): string =>
  `${groupIdx}/${instanceId}.${batchIndex}`;

const areKnownToDiffer = (one: string, other: string): boolean => one !== '' && other !== '' && one !== other;

/** The result of an operation that a machine's durable state contained already. */
export const NO_RESULT = 'executed before';

export class Operations {
  /** The ids of `Machine`s. Nodes make their values themselves, so nobody announces them. */
  readonly typed = new Set<number>();
  /** Hears of each operation of such a machine when the first replica has executed it. */
  onTyped: ((operation: ExecutedOperation) => void) | undefined;
  /** Whether the user's own code proposes values, too. Nobody announces those, and they need not be unique. */
  hasOtherProposers = false;
  /** The common history of each group. */
  readonly #canonical = new Map<number, ExecutedOperation[]>();
  /** The failed batch that reaches furthest into the log, by group. */
  readonly #failed = new Map<number, readonly ExecutedOperation[]>();
  readonly #proposed = new Map<string, Proposed>();
  /** The values that `Machine`s have executed. Their nonces make them unique. */
  readonly #entries = new Set<string>();
  readonly #orders = new Map<string, number>();
  /** The number of operations in the history that each incarnation of a replica has passed. */
  readonly #progress = new Map<string, number>();
  /**
   * The instance up to which a machine had its state from the start of this incarnation, or from a checkpoint, by incarnation and
   * machine.
   */
  readonly #held = new Map<string, number>();
  /** By incarnation and machine. */
  readonly #unproven = new Map<string, Unproven>();
  /** The incarnation that has reported an operation of the history. */
  readonly #reporters = new WeakMap<ExecutedOperation, string>();
  /** Position of the last executed proposal, by process and group. */
  readonly #lastOrder = new Map<string, number>();
  /** The latest boot from which something was executed, by node and group. */
  readonly #lastBoot = new Map<string, number>();

  proposed(groupIdx: number, { nodeId, boot }: Proposer, value: string): void {
    const by = `${nodeId}.${boot}/${groupIdx}`;
    const order = (this.#orders.get(by) ?? 0) + 1;
    this.#orders.set(by, order);
    const key = `${groupIdx} ${value}`;
    const known = this.#proposed.get(key);
    if (known !== undefined && known.hasLeft !== true)
      violated('workload', `the value ${JSON.stringify(value)} is proposed twice`);
    const node = `${nodeId}/${groupIdx}`;
    this.#proposed.set(key, { value, by, node, boot, order, executed: undefined, refused: false });
  }

  /** The proposer was told that its value was not executed and never will be. */
  refused(groupIdx: number, value: string, hasLeft = false): void {
    const proposed = this.#of(groupIdx, value);
    proposed.refused = true;
    if (hasLeft) proposed.hasLeft = true;
    if (proposed.executed !== undefined) this.#refusedButExecuted(proposed);
  }

  /**
   * A machine starts an incarnation with a state that includes everything up to an instance. It executes only later instances.
   */
  begins(incarnation: string, instanceId: number, smId = 0): void {
    this.#held.set(`${incarnation}/${smId}`, instanceId);
    this.#unproven.delete(`${incarnation}/${smId}`);
  }

  /** The process has deleted its replica of the group. A later one executes the history again. */
  dropped(incarnation: string, groupIdx: number): void {
    this.#progress.delete(`${incarnation}/${groupIdx}`);
    for (const byMachine of [this.#held, this.#unproven])
      for (const key of byMachine.keys())
        if (key.startsWith(`${incarnation}/${groupIdx}/`)) byMachine.delete(key);
  }

  /** A machine has loaded a checkpoint. Its state must equal the one after the last operation that it contains. */
  loaded(incarnation: string, groupIdx: number, loaded: LoadedState): void {
    const { smId, instanceId, state, mayBeAhead = false } = loaded;
    this.begins(incarnation, instanceId, smId);
    const isOf = (operation: ExecutedOperation): boolean =>
      operation.smId === smId && operation.instanceId <= instanceId;
    for (const operation of this.#failed.get(groupIdx)?.filter(isOf) ?? []) {
      const history = this.#historyOf(groupIdx);
      if (comesAfter(history, operation)) this.#extend(history, operation);
    }
    const history = this.history(groupIdx);
    const unproven = { ...loaded, last: history.findLast(isOf) };
    const unreported = this.#failed.get(groupIdx)?.filter((each) => comesAfter(history, each)) ?? [];
    const fits = (each: ExecutedOperation): boolean =>
      each.smId === smId && each.instanceId > instanceId && [state, ''].includes(each.state);
    // Which of the later operations it contains shows only in its results.
    if (mayBeAhead && (history.some(fits) || unreported.some(fits)))
      this.#unproven.set(`${incarnation}/${smId}`, unproven);
    else this.#checkLoaded(incarnation, unproven);
  }

  /** `incarnation` identifies one replica in one process. */
  executed(incarnation: string, operation: ExecutedOperation): void {
    const { groupIdx } = operation;
    const history = this.#historyOf(groupIdx);
    const index = this.#position(incarnation, groupIdx);
    this.#progress.set(incarnation, index + 1);
    const canonical = history[index];
    this.#reporters.set(operation, incarnation);
    this.#prove(incarnation, operation, canonical ?? operation);
    if (canonical === undefined) return this.#extend(history, operation);
    this.#match(incarnation, canonical, operation);
    // The first replica may have died before it reported a result, or may have executed the operation within a batch.
    if (canonical.result !== NO_RESULT && (canonical.state !== '' || operation.state === '')) return;
    history[index] = operation;
    const proposed = this.#proposed.get(`${groupIdx} ${operation.value}`);
    if (proposed !== undefined) proposed.executed = operation;
  }

  /**
   * A machine has thrown in this batch, or is still at it, and so has reported none of its operations. It may have
   * committed the first ones, though.
   * They enter the history if a machine turns out to hold them before any replica has reported them.
   * @internal
   */
  failed(groupIdx: number, batch: readonly ExecutedOperation[]): void {
    const known = this.#failed.get(groupIdx) ?? [];
    if (batch.some((operation) => comesAfter(known, operation))) this.#failed.set(groupIdx, batch);
  }

  /** Number of operations in the history of a group. */
  count(groupIdx: number): number {
    return this.#canonical.get(groupIdx)?.length ?? 0;
  }

  /** The history of a group, in order. */
  history(groupIdx: number): readonly ExecutedOperation[] {
    return this.#canonical.get(groupIdx) ?? [];
  }

  /** Number of operations that this incarnation of a replica has executed, or had in its state. */
  countOf(incarnation: string, groupIdx: number): number {
    return this.#position(incarnation, groupIdx);
  }

  /** Whether this incarnation of a replica (or one of its machines) has executed all known operations up to an instance. */
  hasExecuted(incarnation: string, groupIdx: number, instanceId: number, smId?: number): boolean {
    const position = this.#position(incarnation, groupIdx);
    const isNext = (operation: ExecutedOperation, index: number): boolean =>
      index >= position &&
      (smId === undefined || operation.smId === smId) &&
      operation.instanceId > this.#heldBy(incarnation, operation.smId);
    const next = this.history(groupIdx).find(isNext);
    return next === undefined || next.instanceId > instanceId;
  }

  /** Undefined if the value has not been executed anywhere yet. */
  placeOf(groupIdx: number, value: string): ExecutedOperation | undefined {
    return this.#of(groupIdx, value).executed;
  }

  /**
   * Position of the next operation to execute. Operations that are already in the state of their machine are skipped.
   */
  #position(incarnation: string, groupIdx: number): number {
    const history = this.history(groupIdx);
    let index = this.#progress.get(incarnation) ?? 0;
    for (let next = history[index]; next !== undefined; next = history[++index]) {
      if (next.instanceId > this.#heldBy(incarnation, next.smId)) break;
    }
    this.#progress.set(incarnation, index);
    return index;
  }

  #historyOf(groupIdx: number): ExecutedOperation[] {
    const history = this.#canonical.get(groupIdx) ?? [];
    this.#canonical.set(groupIdx, history);
    return history;
  }

  #heldBy(incarnation: string, smId = 0): number {
    return this.#held.get(`${incarnation}/${smId}`) ?? 0;
  }

  #of(groupIdx: number, value: string): Proposed {
    return (
      this.#proposed.get(`${groupIdx} ${value}`) ??
      violated('phantom', `nobody proposed ${JSON.stringify(value)} to group ${groupIdx}`)
    );
  }

  #extend(history: ExecutedOperation[], operation: ExecutedOperation): void {
    const last = history.at(-1);
    if (last !== undefined && !before(last, operation)) {
      violated('order', `${name(operation)} is executed after ${name(last)}`);
    }
    if (last !== undefined && operation.nowMs < last.nowMs) {
      violated(
        'time',
        `at ${name(operation)} nowMs is ${operation.nowMs}, but at ${name(last)} it was ${last.nowMs}`,
      );
    }
    if (this.typed.has(operation.smId ?? 0)) return this.#extendTyped(history, operation);
    const isOfOthers =
      this.hasOtherProposers && !this.#proposed.has(`${operation.groupIdx} ${operation.value}`);
    if (operation.move !== undefined || isOfOthers) return void history.push(operation);
    const proposed = this.#of(operation.groupIdx, operation.value);
    if (proposed.executed !== undefined) {
      violated(
        'once',
        `${operation.value} is executed at ${name(proposed.executed)} and again at ${name(operation)}`,
      );
    }
    if (proposed.refused) this.#refusedButExecuted(proposed);
    proposed.executed = operation;
    this.#inTurn(proposed);
    history.push(operation);
  }

  #extendTyped(history: ExecutedOperation[], operation: ExecutedOperation): void {
    if (this.#entries.has(operation.value))
      violated('once', `the entry at ${name(operation)} was executed before`);
    this.#entries.add(operation.value);
    history.push(operation);
    this.onTyped?.(operation);
  }

  #inTurn({ value, by, node, boot, order }: Proposed): void {
    if (order <= (this.#lastOrder.get(by) ?? 0)) {
      violated('fifo', `${value} of ${by} is executed after a later proposal of the same process`);
    }
    if (boot < (this.#lastBoot.get(node) ?? 0)) {
      violated(
        'fifo',
        `${value} of boot ${boot} of ${node} is executed after a value of boot ${this.#lastBoot.get(node)}`,
      );
    }
    this.#lastOrder.set(by, order);
    this.#lastBoot.set(node, boot);
  }

  /** The first operation that a machine really executes after a load shows what the loaded state had to contain. */
  #prove(incarnation: string, { smId = 0, result }: ExecutedOperation, canonical: ExecutedOperation): void {
    const unproven = this.#unproven.get(`${incarnation}/${smId}`);
    if (unproven === undefined) return;
    if (result === NO_RESULT) return void (unproven.last = canonical);
    this.#unproven.delete(`${incarnation}/${smId}`);
    this.#checkLoaded(incarnation, unproven);
  }

  #checkLoaded(incarnation: string, { smId, instanceId, state, last }: Unproven): void {
    if (last === undefined || !areKnownToDiffer(state, last.state)) return;
    violated(
      'checkpoint',
      `machine ${smId} on ${nodeOf(incarnation)} has loaded its state as of instance ${instanceId}, but its stateHash is not the one ` +
        `that it had after ${textOfOperation(last)} on ${otherThan(incarnation, this.#reporters.get(last))}. ${LOADED_CAUSES}`,
    );
  }

  #match(incarnation: string, canonical: ExecutedOperation, operation: ExecutedOperation): void {
    const { smId = 0, instanceId } = operation;
    const who = `machine ${smId} on ${nodeOf(incarnation)}`;
    const other = otherThan(incarnation, this.#reporters.get(canonical));
    if (name(canonical) !== name(operation) || canonical.value !== operation.value)
      violated(
        'history',
        `${who} executes ${textOfOperation(operation)}, but ${textOfOperation(canonical)} came next on ${other}`,
      );
    const differs = (what: string): never => {
      const held = [...this.#held].flatMap(([key, upTo]) =>
        key.startsWith(`${incarnation}/`) ? [[Number(key.slice(incarnation.length + 1)), upTo] as const] : [],
      );
      const causes = this.typed.has(smId) ? '' : ` ${causesOf(smId, instanceId, new Map(held))}`;
      return violated(
        'state',
        `after ${textOfOperation(operation)}, ${who} has a different ${what}.${causes}`,
      );
    };
    if (canonical.nowMs !== operation.nowMs)
      differs(`nowMs than on ${other}: ${operation.nowMs} instead of ${canonical.nowMs}`);
    if ([canonical.result, operation.result].includes(NO_RESULT)) return;
    if (canonical.result !== operation.result)
      differs(`result than on ${other}: ${operation.result} instead of ${canonical.result}`);
    if (areKnownToDiffer(canonical.state, operation.state)) differs(`stateHash than on ${other}`);
  }

  #refusedButExecuted({ value }: Proposed): never {
    return violated('outcome', `${value} is executed, but its proposer was told that it never would be`);
  }
}
