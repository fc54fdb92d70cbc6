/** How a replica answers the node that runs `gaios machine skip` (command.ts). */

import type { ControlledGroup } from '@gaios/engine/internal';
import { comparePositions } from '@gaios/machine/internal';
import { isCount } from '@gaios/sm-base/internal';
import type { HandlerId, SkipRecord } from '@gaios/services/internal';
import type { DurableLedger } from './durable-ledger.ts';
import type { SkipFilter } from './skip-filter.ts';
import { DEATHS_MAX, isListOf, isHandlerId, isSame, isSkipRecord, withStuck } from './ledger.ts';
import type { Ledger, StuckHandler } from './ledger.ts';

export const MEMBER_TOPIC = 'skip';

export type Question = { readonly groupIdx: number; readonly smId: number } & (
  | { readonly step: 'ask' | 'retry' | 'load'; readonly places: readonly HandlerId[] }
  | { readonly step: 'promise'; readonly places: readonly HandlerId[]; readonly ballot: number }
  | { readonly step: 'accept'; readonly places: readonly SkipRecord[]; readonly ballot: number }
);

/**
 * Where a replica is, compared with the entry of a question.
 * - `before`: no process of its disk has finished the entry.
 * - `unsure`: this process has not, but an earlier one may have.
 * - `finished`: its state has the entry, and it can give that state to others. `passed`: it cannot give it now.
 */
export type EntryProgress = 'before' | 'unsure' | 'finished' | 'passed';

export interface Answer {
  readonly storageId: string;
  readonly gid: number;
  /** The instance of its configuration, and the members there. */
  readonly version: number;
  readonly nodeIds: readonly number[];
  readonly givenUp: readonly StuckHandler[];
  readonly waitsAt: readonly StuckHandler[];
  /** The recorded skips of that entry. */
  readonly skips: readonly SkipRecord[];
  /** How far the replica is with that entry. Nodes of all versions read this name. */
  readonly standing: EntryProgress;
  /** The member has done what the step asks for. */
  readonly agrees: boolean;
}

export const isQuestion = ({ step, places, ballot = 0 }: Readonly<Record<string, unknown>>): boolean =>
  ['ask', 'retry', 'load', 'promise', 'accept'].includes(step as string) &&
  isListOf(places, step === 'accept' ? isSkipRecord : isHandlerId) &&
  isCount(ballot);

/** The acceptor's rules. Returns undefined if it refuses the step, or if the step stores nothing. */
export const ledgerAfter = (ledger: Ledger, question: Question): Ledger | undefined => {
  const open = question.places.filter((handlerId) => !ledger.skips.some((skip) => isSame(skip, handlerId)));
  const promised = open.map((handlerId) => ledger.suspects.find((each) => isSame(each, handlerId))?.ballot);
  const change = (changes: (handlerId: HandlerId) => Partial<StuckHandler>): Ledger =>
    open.reduce((next, handlerId) => withStuck(next, handlerId, () => changes(handlerId)), ledger);
  if (question.step === 'retry' && promised.every((each) => each === undefined))
    return change(() => ({ isGivenUp: false, deaths: DEATHS_MAX - 1 }));
  if (!('ballot' in question)) return undefined;
  const { step, ballot } = question;
  if (step === 'promise' && promised.every((each = 0) => each < ballot))
    return change(() => ({ isGivenUp: true, ballot }));
  if (step === 'accept' && promised.every((each) => each === ballot))
    return change((handlerId) => ({ accepted: { ballot, skip: handlerId as SkipRecord } }));
  return undefined;
};

/** One replica's part in deciding a skip: it says how far it is, and promises and accepts as a Paxos acceptor does. */
export class SkipAcceptor {
  readonly #filter: SkipFilter;
  readonly #group: ControlledGroup;
  readonly #ledger: DurableLedger;

  constructor(filter: SkipFilter, ledger: DurableLedger) {
    this.#filter = filter;
    this.#group = filter.machine.group;
    this.#ledger = ledger;
  }

  /** Resolves when all that the answer says is durable. */
  async answer(question: Question): Promise<Answer> {
    const { historyId, view, members } = this.#group;
    const [handlerId] = question.places;
    const standing = handlerId === undefined ? 'unsure' : this.#progressAt(handlerId);
    const agrees = (standing === 'before' || standing === 'unsure') && this.#act(question);
    const answer = {
      storageId: this.#filter.machine.shared.self.storageId,
      gid: historyId,
      version: view.configuration.version,
      nodeIds: members.map(({ nodeId }) => nodeId),
      givenUp: this.#filter.givenUp,
      waitsAt: this.#filter.waitsAt,
      skips: this.#ledger.newest.skips.filter(({ nonce }) => nonce === handlerId?.nonce),
      standing,
      agrees,
    };
    await this.#ledger.synced();
    return answer;
  }

  #progressAt(handlerId: HandlerId): EntryProgress {
    const { executor, view } = this.#group;
    const { replica, serves } = this.#filter.machine;
    if (executor.executedUpTo >= handlerId.instanceId) return serves ? 'finished' : 'passed';
    if (executor.contains(handlerId.smId, handlerId.instanceId) || replica.skipping.hasPassed(handlerId))
      return 'passed';
    // A disk that is not bound may replace one that has finished the entry.
    const isSure =
      view.bound &&
      this.#ledger.isKept &&
      comparePositions(this.#ledger.boundOf(handlerId.groupIdx), handlerId) <= 0;
    return isSure ? 'before' : 'unsure';
  }

  #act(question: Question): boolean {
    if (question.step === 'load') {
      this.#filter.load(question.places[0] as HandlerId);
      return true;
    }
    const next = ledgerAfter(this.#ledger.newest, question);
    if (next !== undefined) this.#ledger.change(next);
    return next !== undefined;
  }
}
