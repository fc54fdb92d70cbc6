/**
 * Reads what a majority of a group's voters has of a slot (docs/internals/slots.md, "Whose pages count"). A move deletes the
 * source's data, so it must not copy a replica that is wrong.
 */

import type { AttemptOptions } from '@gaios/machine/caller';
import { GaiosError, type SlotPage, type Timer } from '@gaios/sm-base';
import { timeLeft, type Agreement } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import type { NodeAnswer, PageDigests } from '../machines/requests.ts';
import { digestsOf } from './page-digests.ts';
import type { MachineAt, SlotAt, SlotGroups } from './slot-groups.ts';

/** The least time that the other voters get once a majority has answered without a decision, ms. */
const GRACE_MS = 250;
/** A comparison that has found no majority is not repeated sooner, since it hashes the whole state, ms. */
const COMPARE_AGAIN_MS = 5_000;

/** What one copy remembers from page to page. */
export interface CopyMemory {
  /** The comparison of the source's states. It is made when the pages first differ, and vouches only for later pages. */
  agreement?: Agreement | undefined;
  comparedMs?: number;
  hasWarned?: boolean;
}

export interface PageAt extends SlotAt {
  readonly cursor: string | undefined;
  /** The revision of the source's row for which the page is wanted. */
  readonly revision: number;
}

/** A replica's answer. `digests` is undefined after the last page. */
type Page = NodeAnswer<'slotPage'> & { readonly nodeId: number };

interface Poll<Answer> {
  readonly answers: readonly Answer[];
  readonly voters: readonly number[];
}

/** The answers of a majority that have the same key, or none. */
const majorityBy = <Answer>(
  { answers, voters }: Poll<Answer>,
  keyOf: (answer: Answer) => unknown,
): Answer[] =>
  answers
    .map((answer) => answers.filter((each) => keyOf(each) === keyOf(answer)))
    .find((alike) => 2 * alike.length > voters.length) ?? [];

const alikeIn = (poll: Poll<Page>, digest: keyof PageDigests): Page[] =>
  majorityBy(poll, ({ version, digests }) => `${version} ${digests?.[digest]}`);

const isTrusted = ({ nodeId }: Page, { confirmed, outvoted }: Agreement): boolean =>
  confirmed?.includes(nodeId) ?? !outvoted.includes(nodeId);

/** The answers that a majority has given too, if need be in another order. */
const provenIn = (poll: Poll<Page>, agreement: Agreement | undefined): Page[] => {
  const equal = alikeIn(poll, 'exact');
  if (equal.length > 0 || agreement === undefined) return equal;
  return alikeIn(poll, 'unordered').filter((each) => isTrusted(each, agreement));
};

export const withDigests = (answer: NodeAnswer<'slotPage'>): NodeAnswer<'slotPage'> => ({
  ...answer,
  digests: answer.page === undefined ? answer.digests : digestsOf(answer.page),
});

export class SlotPages {
  readonly #context: MachinesContext;
  readonly #groups: SlotGroups;

  constructor(context: MachinesContext, groups: SlotGroups) {
    this.#context = context;
    this.#groups = groups;
  }

  /**
   * Resolves with undefined if the caller is to read the source's row again, and then ask anew.
   * @throws GaiosError REPLICA_DIFFERS if no state has a majority, and what the replicas throw
   */
  async next(
    at: PageAt,
    memory: CopyMemory,
    options: AttemptOptions,
  ): Promise<{ readonly page: SlotPage | undefined; readonly version: number } | undefined> {
    const { clock, nodeId: self } = this.#context;
    const left = timeLeft(clock, options);
    // A page from after a later step or value must not be imported, or a restore to a time could have it without its cause.
    const isLate = ({ revision = at.revision }: Page): boolean => revision !== at.revision;
    const poll = await this.#poll(
      at.groupIdx,
      (nodeId) => this.#page(nodeId, at, nodeId !== self, left()),
      (some) => some.answers.some(isLate) || provenIn(some, memory.agreement).length > 0,
    );
    if (poll.answers.some(isLate)) return undefined;
    let good = provenIn(poll, memory.agreement);
    if (good.length === 0 && memory.agreement === undefined) {
      memory.agreement = await this.#agreement(at, poll, left());
      memory.comparedMs = clock.monotonicMs();
      return this.next(at, memory, options);
    }
    if (good.length === 0) good = this.#vouchedFor(at, poll, memory);
    const whole = good.find(({ page, digests }) => page !== undefined || digests === undefined);
    if (whole !== undefined) return whole;
    const chosen = good[0]!;
    const again = await this.#page(chosen.nodeId, at, false, left());
    const isAsBefore = again.digests?.exact === chosen.digests?.exact;
    // A class may put a time or a random number into its pages. Then the comparison of states vouches for the replica.
    const mayDiffer = alikeIn(poll, 'exact').length === 0 && again.page !== undefined;
    return !isLate(again) && (isAsBefore || mayDiffer) ? again : undefined;
  }

  /** Whether a majority has nothing of the slot. */
  async isEmpty(at: SlotAt, options: AttemptOptions): Promise<boolean> {
    const emptyIn = (poll: Poll<Page>): Page[] => majorityBy(poll, ({ digests }) => digests === undefined);
    const poll = await this.#poll(
      at.groupIdx,
      (nodeId) => this.#page(nodeId, { ...at, cursor: undefined }, true, options),
      (some) => emptyIn(some).length > 0,
    );
    return emptyIn(poll).some(({ digests }) => digests === undefined);
  }

  /** Those of the slots of which a majority has nothing, while their rows have these revisions. */
  async emptyOnes(
    { groupIdx, smId }: MachineAt,
    slots: readonly (readonly [slot: number, revision: number])[],
    options: AttemptOptions,
  ): Promise<Set<number>> {
    const request = { kind: 'slotsEmpty', groupIdx, smId, slots } as const;
    const sideOf = (poll: Poll<Set<number>>, slot: number): Set<number> | undefined =>
      majorityBy(poll, (empty) => empty.has(slot))[0];
    const poll = await this.#poll(
      groupIdx,
      async (nodeId) => new Set(await this.#groups.ask(nodeId, request, options)),
      (some) => slots.every(([slot]) => sideOf(some, slot) !== undefined),
    );
    return new Set(slots.flatMap(([slot]) => (sideOf(poll, slot)?.has(slot) === true ? slot : [])));
  }

  /** Asks the quickest replica. A node of 0.12.0 sends no revision, and does not compare on request, which is like having no hash. */
  #agreement(
    { groupIdx, smId }: MachineAt,
    { answers }: Poll<Page>,
    options: AttemptOptions,
  ): Promise<Agreement> {
    const able = answers.find(({ revision }) => revision !== undefined);
    if (able === undefined) return Promise.resolve({ outvoted: [] });
    return this.#groups.ask(able.nodeId, { kind: 'slotAgreement', groupIdx, smId }, options);
  }

  /**
   * The answers that count although the pages differ even in their words. With a hash, those are the majority's. Without one,
   * all voters must have answered: a wrong minority would leave a majority of equal pages, so the class writes its pages differently.
   */
  #vouchedFor({ groupIdx, smId, slot }: SlotAt, poll: Poll<Page>, memory: CopyMemory): Page[] {
    const agreement = memory.agreement!;
    const hasHash = agreement.confirmed !== undefined;
    const missing = poll.voters.filter((nodeId) => poll.answers.every((each) => each.nodeId !== nodeId));
    const good = majorityBy(poll, ({ digests }) => digests === undefined).filter((each) =>
      isTrusted(each, agreement),
    );
    const differ = `the replicas of group ${groupIdx} export different pages for slot ${slot}`;
    const facts = { groupIdx, smId, slot };
    if (good.length === 0 || (!hasHash && missing.length > 0)) {
      if (this.#context.clock.monotonicMs() > memory.comparedMs! + COMPARE_AGAIN_MS)
        memory.agreement = undefined;
      const detail =
        missing.length > 0
          ? `${differ}, and there is no majority without node ${missing.join(' or ')}`
          : `${differ}, and no state has a majority: see \`gaios status\``;
      throw new GaiosError(missing.length > 0 ? 'UNAVAILABLE' : 'REPLICA_DIFFERS', detail, { facts });
    }
    if (!hasHash && memory.hasWarned !== true) {
      const message = `${differ}, so only their results vouch for the copy. Let exportSlot return equal bytes for equal data, or add a stateHash`;
      this.#context.telemetry.log('warn', message, facts);
      memory.hasWarned = true;
    }
    return good;
  }

  async #page(
    nodeId: number,
    { groupIdx, smId, slot, cursor }: Omit<PageAt, 'revision'>,
    mayDigest: boolean,
    options: AttemptOptions,
  ): Promise<Page> {
    const request = { kind: 'slotPage', groupIdx, smId, slot, cursor, mayDigest } as const;
    return { ...withDigests(await this.#groups.ask(nodeId, request, options)), nodeId };
  }

  /**
   * Asks all voters. Resolves when the answers decide the matter, or when a majority has answered and the others have had their
   * time. Rejects once no majority can answer.
   */
  #poll<Answer>(
    groupIdx: number,
    ask: (nodeId: number) => Promise<Answer>,
    isDecided: (poll: Poll<Answer>) => boolean,
  ): Promise<Poll<Answer>> {
    const { clock } = this.#context;
    const [voters, beganMs] = [this.#groups.votersOf(groupIdx), clock.monotonicMs()];
    const answers: Answer[] = [];
    const errors: unknown[] = [];
    return new Promise((resolve, reject) => {
      let timer: Timer | undefined;
      const end = (): void => {
        timer?.cancel();
        resolve({ answers: [...answers], voters });
      };
      const review = (): void => {
        if (2 * errors.length >= voters.length) reject(errorOf(groupIdx, errors, voters));
        else if (answers.length + errors.length === voters.length || isDecided({ answers, voters })) end();
        else if (2 * answers.length > voters.length)
          timer ??= clock.setTimer(Math.max(GRACE_MS, clock.monotonicMs() - beganMs), end);
      };
      review();
      for (const nodeId of voters)
        void ask(nodeId)
          .then(
            (answer) => answers.push(answer),
            (error: unknown) => errors.push(error),
          )
          .then(review);
    });
  }
}

/** The error of the last voter that was needed. The nodes that are down fail first, and say least. */
const errorOf = (groupIdx: number, errors: readonly unknown[], voters: readonly number[]): unknown =>
  voters.length > 0
    ? errors.at(-1)
    : new GaiosError('UNAVAILABLE', `the voters of group ${groupIdx} are not known`, { facts: { groupIdx } });
