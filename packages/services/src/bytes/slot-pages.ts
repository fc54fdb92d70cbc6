/**
 * Reads what a majority of a group's voters has of a slot (docs/internals/slots.md, "Whose pages count"). A move deletes the
 * source's data, so it must not copy a replica that is wrong.
 */

import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError, type SlotPage, type Timer } from '@gaios/sm-base';
import { timeLeft, type Agreement } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import type { NodeAnswer } from '../machines/requests.ts';
import { digestOf } from './page-digest.ts';
import type { MachineAt, SlotAt, SlotGroups } from './slot-groups.ts';

/** The least time that the other voters get once a majority has answered without a decision, ms. */
const GRACE_MS = 250;
/** A comparison that has found no majority is not repeated sooner, since it hashes the whole state, ms. */
const COMPARE_AGAIN_MS = 5_000;

/** What one copy remembers from page to page. */
export interface CopyMemory {
  /** The comparison of the source's states. It is made when the pages first differ, and vouches only for later pages. */
  compared?: Compared | undefined;
}

interface Compared extends Agreement {
  /** That of the source's row. Under another revision, a value may have changed the slot on each replica in its own way. */
  readonly revision: number;
  readonly atMs: number;
}

export interface PageAt extends SlotAt {
  readonly cursor: string | undefined;
  /** The revision of the source's row for which the page is wanted. */
  readonly revision: number;
}

/** A replica's answer. `digest` is undefined after the last page. */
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

const equalIn = (poll: Poll<Page>): Page[] =>
  majorityBy(poll, ({ version, digest }) => `${version} ${digest}`);

const differing = ({ groupIdx, slot }: SlotAt): string =>
  `the replicas of group ${groupIdx} export different pages for slot ${slot}`;

export const withDigest = (answer: NodeAnswer<'slotPage'>): NodeAnswer<'slotPage'> => ({
  ...answer,
  digest: answer.page === undefined ? answer.digest : digestOf(answer.page),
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
   * @throws GaiosError REPLICA_DIFFERS if nothing shows which pages are right, and what the replicas throw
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
      (some) => some.answers.some(isLate) || equalIn(some).length > 0,
    );
    if (poll.answers.some(isLate)) return undefined;
    const equal = equalIn(poll);
    const compared = memory.compared?.revision === at.revision ? memory.compared : undefined;
    if (equal.length === 0 && (compared === undefined || compared.pendingAfter !== undefined)) {
      const agreement = await this.#agreement(at, poll, compared?.pendingAfter, left());
      memory.compared = { ...agreement, revision: at.revision, atMs: clock.monotonicMs() };
      return undefined;
    }
    const good = equal.length > 0 ? equal : this.#vouchedFor(at, poll, memory);
    const whole = good.find(({ page, digest }) => page !== undefined || digest === undefined);
    if (whole !== undefined) return whole;
    const chosen = good[0]!;
    const again = await this.#page(chosen.nodeId, at, false, left());
    // A class may put a time or a random number into its pages. Then the replica is confirmed, or is the only voter.
    const mayDiffer = equal.length <= 1 && again.page !== undefined;
    return !isLate(again) && (again.digest === chosen.digest || mayDiffer) ? again : undefined;
  }

  /** Whether a majority has nothing of the slot. */
  async isEmpty(at: SlotAt, options: AttemptOptions): Promise<boolean> {
    const emptyIn = (poll: Poll<Page>): Page[] => majorityBy(poll, ({ digest }) => digest === undefined);
    const poll = await this.#poll(
      at.groupIdx,
      (nodeId) => this.#page(nodeId, { ...at, cursor: undefined }, true, options),
      (some) => emptyIn(some).length > 0,
    );
    return emptyIn(poll).some(({ digest }) => digest === undefined);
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

  /** Asks the quickest replica. A node of 0.12.0 sends no revision, and does not compare on request. */
  async #agreement(
    { groupIdx, smId, slot }: SlotAt,
    { answers }: Poll<Page>,
    pendingAfter: number | undefined,
    options: AttemptOptions,
  ): Promise<Agreement> {
    const facts = { groupIdx, smId, slot };
    const able = answers.find(({ revision }) => revision !== undefined);
    if (able === undefined) {
      const detail = `${differing(facts)}, and Gaios 0.12.0 cannot compare their states: finish the upgrade, and try again`;
      throw new GaiosError('NOT_DEPLOYED', detail, { facts });
    }
    const request = { kind: 'slotAgreement', groupIdx, smId, pendingAfter } as const;
    const agreement = await this.#groups.ask(able.nodeId, request, options);
    if (pendingAfter === undefined && agreement.pendingAfter !== undefined) {
      const message = `${differing(facts)}, so the move waits for a checkpoint that compares their states. To avoid that, let exportSlot return equal bytes for equal data`;
      this.#context.telemetry.log('info', message, facts);
    }
    return agreement;
  }

  /** The answers that count although the pages differ. They are those of the replicas whose state has a majority. */
  #vouchedFor({ groupIdx, smId, slot }: SlotAt, poll: Poll<Page>, memory: CopyMemory): Page[] {
    const { confirmed, atMs } = memory.compared!;
    const good = poll.answers.filter(({ nodeId }) => confirmed?.includes(nodeId));
    if (good.length > 0) return good;
    if (this.#context.clock.monotonicMs() > atMs + COMPARE_AGAIN_MS) memory.compared = undefined;
    const missing = poll.voters.filter((nodeId) => poll.answers.every((each) => each.nodeId !== nodeId));
    const facts = { groupIdx, smId, slot };
    const without = `there is no majority without node ${missing.join(' or ')}`;
    if (confirmed !== undefined && missing.length > 0)
      throw new GaiosError('UNAVAILABLE', `${differing(facts)}, and ${without}`, { facts });
    const why =
      confirmed !== undefined
        ? 'no state has a majority: see `gaios status`'
        : `neither a stateHash nor a checkpoint shows which of them are right. ${missing.length > 0 ? `Start node ${missing.join(' and node ')}, or let` : 'Let'} exportSlot return equal bytes for equal data, and try again`;
    throw new GaiosError('REPLICA_DIFFERS', `${differing(facts)}, and ${why}`, { facts });
  }

  async #page(
    nodeId: number,
    { groupIdx, smId, slot, cursor }: Omit<PageAt, 'revision'>,
    mayDigest: boolean,
    options: AttemptOptions,
  ): Promise<Page> {
    const request = { kind: 'slotPage', groupIdx, smId, slot, cursor, mayDigest } as const;
    return { ...withDigest(await this.#groups.ask(nodeId, request, options)), nodeId };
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
