/**
 * Reads and changes the tables of slots in any group, wherever it runs. Each method makes one attempt. A request that one
 * replica fails or delays goes to the other voters too, which is safe because every step can be repeated.
 */

import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import { timeLeft, type SlotRow, type SlotSteps } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import type { Locator } from '../machines/locator.ts';
import type { NodeAnswer, NodeKind, NodeRequest } from '../machines/requests.ts';
import type { Router } from '../machines/router.ts';

/** One machine, in one group. */
export interface MachineAt {
  readonly groupIdx: number;
  readonly smId: number;
}

/** One slot of one machine, in one group. */
export interface SlotAt extends MachineAt {
  readonly slot: number;
}

type Request<K extends NodeKind> = NodeRequest<K> & { readonly kind: K };

const OWN = { reachesBytes: true } as const;
/** After this time without an answer, the other voters are asked, ms. */
const HEDGE_MS = 250;
/** For this long, the voter that has answered in place of another is asked first, ms. */
const DETOUR_MS = 5_000;
/** The errors after which another replica may still serve. */
const OF_A_REPLICA: ReadonlySet<ErrorCode> = new Set([
  'GROUP_STALLED',
  'GROUP_STOPPED',
  'NOT_A_MEMBER',
  'NO_QUORUM',
  'OVERLOADED',
  'TIMEOUT',
  'UNAVAILABLE',
] as const);

const isOfReplica = (error: unknown): boolean => error instanceof GaiosError && OF_A_REPLICA.has(error.code);

export class SlotGroups {
  readonly #context: MachinesContext;
  readonly #router: Pick<Router, 'ask' | 'request'>;
  readonly #locator: Pick<Locator, 'serves' | 'votersOf'>;
  /** By group. */
  readonly #detours = new Map<number, { readonly nodeId: number; readonly untilMs: number }>();
  /** The voters that each group has named in its last answer. The directory may be behind or ahead of them. */
  readonly #voters = new Map<number, readonly number[]>();

  constructor(
    context: MachinesContext,
    router: Pick<Router, 'ask' | 'request'>,
    locator: Pick<Locator, 'serves' | 'votersOf'>,
  ) {
    this.#context = context;
    this.#router = router;
    this.#locator = locator;
  }

  /** With what the answer says about the machine and its group. */
  async row(
    at: SlotAt,
    options: AttemptOptions,
  ): Promise<NodeAnswer<'slotRows'> & { readonly row: SlotRow }> {
    const answer = await this.#rows(at, options);
    return { ...answer, row: answer.rows[0]![1] };
  }

  rows(groupIdx: number, smId: number, options: AttemptOptions): Promise<NodeAnswer<'slotRows'>> {
    return this.#rows({ groupIdx, smId }, options);
  }

  /** The first page that one replica has, or its digest. */
  firstPage(at: SlotAt, options: AttemptOptions): Promise<NodeAnswer<'slotPage'>> {
    return this.#any({ kind: 'slotPage', ...at, cursor: undefined, mayDigest: true, ...OWN }, options);
  }

  /** The reply to a request that a former owner of the slot has executed. */
  firstReply(
    at: SlotAt,
    asked: Pick<NodeRequest<'firstReply'>, 'requestId' | 'revision'>,
    options: AttemptOptions,
  ): Promise<NodeAnswer<'firstReply'>> {
    return this.#any({ kind: 'firstReply', ...at, ...asked, ...OWN }, options);
  }

  sizes(
    { groupIdx, smId }: MachineAt,
    { slots, cursor }: Pick<NodeRequest<'slotSizes'>, 'slots' | 'cursor'>,
    options: AttemptOptions,
  ): Promise<NodeAnswer<'slotSizes'>> {
    return this.#any({ kind: 'slotSizes', groupIdx, smId, slots, cursor, ...OWN }, options);
  }

  async check(groupIdx: number, smId: number, options: AttemptOptions): Promise<void> {
    await this.#any({ kind: 'slotCheck', groupIdx, smId, asksMembers: true, ...OWN }, options);
  }

  async requireVersion(
    { groupIdx, smId }: MachineAt,
    version: number,
    options: AttemptOptions,
  ): Promise<void> {
    await this.#any({ kind: 'slotVersion', groupIdx, smId, version, ...OWN }, options);
  }

  async step(
    at: SlotAt,
    step: Pick<NodeRequest<'slotStep'>, 'row' | 'move' | 'page'>,
    options: AttemptOptions,
  ): Promise<void> {
    const request = { kind: 'slotStep', ...at, ...step, ...OWN } as const;
    // Each copy of a page would enter the log. No slot lacks an owner while an import or a drop is late.
    await (step.move === undefined ? this.#any(request, options) : this.#router.request(request, options));
  }

  /** Replaces any number of rows with one entry. */
  async steps(
    { groupIdx, smId }: MachineAt,
    rows: SlotSteps['rows'],
    options: AttemptOptions,
  ): Promise<void> {
    if (rows.length > 1) await this.#any({ kind: 'slotSteps', groupIdx, smId, rows, ...OWN }, options);
    else for (const [slot, row] of rows) await this.step({ groupIdx, smId, slot }, { row }, options);
  }

  votersOf(groupIdx: number): readonly number[] {
    const group = this.#context.groups.at(groupIdx);
    const named = group?.leads === true ? undefined : this.#voters.get(groupIdx);
    return named ?? this.#locator.votersOf(groupIdx);
  }

  /** Asks exactly this replica. */
  ask<K extends NodeKind>(
    nodeId: number,
    request: Request<K>,
    options: AttemptOptions,
  ): Promise<NodeAnswer<K>> {
    const [{ nodeId: self, peers }, { groupIdx }] = [this.#context, request];
    const own = { ...request, ...OWN };
    if (nodeId === self && this.#locator.serves(groupIdx)) return this.#router.request<K>(own, options);
    if (nodeId !== self && peers.liveness.isUp(nodeId)) return this.#router.ask<K>(nodeId, own, options);
    const detail = `node ${nodeId} does not serve group ${groupIdx} now`;
    return Promise.reject(new GaiosError('UNAVAILABLE', detail, { facts: { groupIdx } }));
  }

  async #rows(at: MachineAt | SlotAt, options: AttemptOptions): Promise<NodeAnswer<'slotRows'>> {
    const answer = await this.#any({ kind: 'slotRows', ...at, ...OWN }, options);
    if (answer.voters === undefined) this.#voters.delete(at.groupIdx);
    else this.#voters.set(at.groupIdx, answer.voters);
    return answer;
  }

  /** Resolves with the first answer of any replica. If all fail, an error of the group goes before that of a replica. */
  #any<K extends NodeKind>(request: Request<K>, options: AttemptOptions): Promise<NodeAnswer<K>> {
    const [{ clock, nodeId: self }, { groupIdx }] = [this.#context, request];
    const left = timeLeft(clock, options);
    const detour = this.#detours.get(groupIdx);
    const firstId = detour !== undefined && clock.monotonicMs() < detour.untilMs ? detour.nodeId : undefined;
    const first =
      firstId === undefined
        ? this.#router.request<K>(request, options)
        : this.ask<K>(firstId, request, options);
    return new Promise((resolve, reject) => {
      let [isOver, isHedged] = [false, false];
      const askOther = async (nodeId: number): Promise<NodeAnswer<K>> => {
        const answer = await this.ask<K>(nodeId, request, left());
        if (!isOver) this.#detours.set(groupIdx, { nodeId, untilMs: clock.monotonicMs() + DETOUR_MS });
        return answer;
      };
      const end = (settle: () => void): void => {
        isOver = true;
        timer.cancel();
        settle();
      };
      const hedge = (): void => {
        if (isHedged || isOver) return;
        isHedged = true;
        const others = this.votersOf(groupIdx).filter((nodeId) => nodeId !== (firstId ?? self));
        Promise.any([first, ...others.map(askOther)]).then(
          (answer) => end(() => resolve(answer)),
          ({ errors }: AggregateError) =>
            end(() => reject(errors.find((error) => !isOfReplica(error)) ?? errors[0])),
        );
      };
      const timer = clock.setTimer(HEDGE_MS, hedge);
      first.then(
        (answer) => end(() => resolve(answer)),
        (error: unknown) => {
          if (firstId !== undefined) this.#detours.delete(groupIdx);
          if (isOfReplica(error)) hedge();
          else end(() => reject(error));
        },
      );
    });
  }
}
