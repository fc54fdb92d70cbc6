/** How a replica answers the node that runs `gaios machine skip` (command.ts). */

import type { ControlledGroup } from '@gaios/engine/internal';
import { comparePositions } from '@gaios/machine/internal';
import type { DurableLedger } from './durable-ledger.ts';
import type { Gate } from './gate.ts';
import { DEATHS_MAX, isCount, isListOf, isPlace, isSame, isSkipRecord, withStuck } from './ledger.ts';
import type { Ledger, Place, SkipRecord, StuckHandler } from './ledger.ts';

export const MEMBER_TOPIC = 'skip';

export type Question = { readonly groupIdx: number; readonly smId: number } & (
  | { readonly step: 'ask' | 'retry' | 'load'; readonly places: readonly Place[] }
  | { readonly step: 'promise'; readonly places: readonly Place[]; readonly ballot: number }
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
  isListOf(places, step === 'accept' ? isSkipRecord : isPlace) &&
  isCount(ballot);

/** The acceptor's rules. Returns undefined if it refuses the step, or if the step stores nothing. */
export const ledgerAfter = (ledger: Ledger, question: Question): Ledger | undefined => {
  const open = question.places.filter((place) => !ledger.skips.some((skip) => isSame(skip, place)));
  const promised = open.map((place) => ledger.suspects.find((each) => isSame(each, place))?.ballot);
  const change = (changes: (place: Place) => Partial<StuckHandler>): Ledger =>
    open.reduce((next, place) => withStuck(next, place, () => changes(place)), ledger);
  if (question.step === 'retry' && promised.every((each) => each === undefined))
    return change(() => ({ isGivenUp: false, deaths: DEATHS_MAX - 1 }));
  if (!('ballot' in question)) return undefined;
  const { step, ballot } = question;
  if (step === 'promise' && promised.every((each = 0) => each < ballot))
    return change(() => ({ isGivenUp: true, ballot }));
  if (step === 'accept' && promised.every((each) => each === ballot))
    return change((place) => ({ accepted: { ballot, skip: place as SkipRecord } }));
  return undefined;
};

/** One replica's part in deciding a skip: it says how far it is, and promises and accepts as a Paxos acceptor does. */
export class SkipAcceptor {
  readonly #gate: Gate;
  readonly #group: ControlledGroup;
  readonly #ledger: DurableLedger;

  constructor(gate: Gate, ledger: DurableLedger) {
    this.#gate = gate;
    this.#group = gate.machine.group;
    this.#ledger = ledger;
  }

  /** Resolves when all that the answer says is durable. */
  async answer(question: Question): Promise<Answer> {
    const { gid, view, members } = this.#group;
    const [place] = question.places;
    const standing = place === undefined ? 'unsure' : this.#progressAt(place);
    const agrees = (standing === 'before' || standing === 'unsure') && this.#act(question);
    const answer = {
      storageId: this.#gate.machine.shared.self.storageId,
      gid,
      version: view.configuration.version,
      nodeIds: members.map(({ nodeId }) => nodeId),
      givenUp: this.#gate.givenUp,
      waitsAt: this.#gate.waitsAt,
      skips: this.#ledger.newest.skips.filter(({ nonce }) => nonce === place?.nonce),
      standing,
      agrees,
    };
    await this.#ledger.synced();
    return answer;
  }

  #progressAt(place: Place): EntryProgress {
    const { executor, view } = this.#group;
    const { replica, serves } = this.#gate.machine;
    if (executor.executedUpTo >= place.instanceId) return serves ? 'finished' : 'passed';
    if (executor.holds(place.smId, place.instanceId) || replica.skipping.hasPassed(place)) return 'passed';
    // A disk that is not bound may replace one that has finished the entry.
    const isSure =
      view.bound && this.#ledger.isKept && comparePositions(this.#ledger.boundOf(place.groupIdx), place) <= 0;
    return isSure ? 'before' : 'unsure';
  }

  #act(question: Question): boolean {
    if (question.step === 'load') {
      this.#gate.load(question.places[0] as Place);
      return true;
    }
    const next = ledgerAfter(this.#ledger.newest, question);
    if (next !== undefined) this.#ledger.change(next);
    return next !== undefined;
  }
}
