/** Measures the size and the load of each slot, for a spread. Like `gaios top`, it costs nothing while nobody measures. */

import { isTransient, type AttemptOptions } from '@gaios/handles/internal';
import { GaiosError, type Clock, type SlotPage, type SlotPlace } from '@gaios/sm-base';
import { sleep, timeLeft, type ServedGroup } from '@gaios/engine/internal';
import type { MachinesContext } from '../../machines/context.ts';
import type { NodeAnswer, NodeRequest } from '../../machines/requests.ts';
import type { Router } from '../../machines/router.ts';
import type { SlotGroups } from '../slot-groups.ts';
import { persist } from '../slot-moves.ts';

/** How long the calls are counted, and how long a node may take for its answer, ms. */
const COUNT_MS = 1_000;
const COUNT_ANSWER_MS = 5_000;
/** How long one request for sizes goes on reading pages, ms. A longer request would be sent to the other voters, too. */
const SIZES_MS = 100;
/** The most slots that such a request names. */
const SIZES_SLOTS_MAX = 1_024;

export const USAGE_TOPIC = 'slot-usage';

type CallCounts = readonly (readonly [slot: number, calls: number])[];

/**
 * Adds up the pages of slots on this replica, so that no page crosses the network. After each page it rests for as long as
 * the page has taken, which leaves half of the time to callers.
 */
export const sizesIn = async (
  group: ServedGroup,
  clock: Clock,
  { smId, slots, cursor: first }: NodeRequest<'slotSizes'>,
  options: AttemptOptions,
): Promise<NodeAnswer<'slotSizes'>> => {
  const refusal = group.refusal(false);
  if (refusal !== undefined) throw refusal;
  const left = timeLeft(clock, options);
  await group.read(left());
  const untilMs = clock.monotonicMs() + Math.min(SIZES_MS, left().timeoutMs / 2);
  const sizes = [0];
  for (let cursor = first; ;) {
    const beganMs = clock.monotonicMs();
    const reading = { ...left(), consistency: 'local', exports: slots[sizes.length - 1]! } as const;
    const page = await group.read(reading, smId, cursor).then(
      ({ result }) => result as Partial<SlotPage> | null | undefined,
      // A slot whose export fails has an unknown size. Its move reports the failure, if the plan needs that move.
      (error: unknown): Partial<SlotPage> | Promise<never> =>
        isTransient(error) ? Promise.reject(error) : {},
    );
    if (page !== undefined) sizes[sizes.length - 1]! += page?.bytes?.length || 1;
    cursor = typeof page?.last === 'string' && page.last !== cursor ? page.last : undefined;
    const restMs = page === undefined ? 0 : Math.round(clock.monotonicMs() - beganMs);
    if (restMs > 0) await sleep(clock, Math.min(restMs, SIZES_MS));
    const isLast = cursor === undefined && sizes.length === slots.length;
    if (isLast || clock.monotonicMs() >= untilMs) return { sizes, cursor };
    if (cursor === undefined) sizes.push(0);
  }
};

export class SlotUsage {
  readonly #context: MachinesContext;
  readonly #router: Pick<Router, 'send'>;
  readonly #groups: Pick<SlotGroups, 'sizes'>;
  /** The counts that are running, each with the calls by slot. */
  readonly #counts = new Set<{ readonly smId: number; readonly calls: Map<number, number> }>();

  constructor(context: MachinesContext, router: Pick<Router, 'send'>, groups: Pick<SlotGroups, 'sizes'>) {
    this.#groups = groups;
    this.#context = context;
    this.#router = router;
  }

  /** Call it for each value and read on the node that serves it, so that the sum of all nodes has it once. */
  count(smId: number, place: SlotPlace | undefined): void {
    if (this.#counts.size === 0 || place === undefined) return;
    for (const { smId: counted, calls } of this.#counts)
      if (counted === smId) calls.set(place.slot, (calls.get(place.slot) ?? 0) + 1);
  }

  accepts({ smId }: Readonly<Record<string, unknown>>): boolean {
    return Number.isInteger(smId);
  }

  /** Counts the calls on this node for a second. */
  async answer(body: object): Promise<CallCounts> {
    const count = { smId: (body as { readonly smId: number }).smId, calls: new Map<number, number>() };
    this.#counts.add(count);
    await sleep(this.#context.clock, COUNT_MS);
    this.#counts.delete(count);
    return [...count.calls];
  }

  /** The calls of one second in the whole cluster, by slot. A node that does not answer is left out. Never rejects. */
  async calls(smId: number): Promise<Map<number, number>> {
    const { liveness } = this.#context.peers;
    const request = { kind: 'peer', topic: USAGE_TOPIC, groupIdx: 0, body: { groupIdx: 0, smId } } as const;
    const ofPeers = liveness.nodeIds
      .filter((nodeId) => liveness.isUp(nodeId))
      .map((nodeId) => this.#router.send(nodeId, request, { timeoutMs: COUNT_ANSWER_MS }).catch(() => []));
    const all = new Map<number, number>();
    for (const calls of await Promise.all([this.answer({ smId }), ...ofPeers]))
      for (const [slot, count] of calls as CallCounts) all.set(slot, (all.get(slot) ?? 0) + count);
    return all;
  }

  /**
   * The bytes that `exportSlot` returns for each slot. `owned` has the slots of each group. It measures one group at a time, since
   * a node may run them all. Resolves with no sizes if a node runs Gaios 0.12.0, which cannot measure.
   */
  async sizes(
    smId: number,
    owned: readonly { readonly groupIdx: number; readonly slots: readonly number[] }[],
    options: AttemptOptions,
    onMeasured: (slots: number) => void,
  ): Promise<Map<number, number>> {
    const bytes = new Map<number, number>();
    for (const { groupIdx, slots: all } of owned)
      for (let at = 0, cursor: string | undefined; at < all.length;) {
        const slots = all.slice(at, at + SIZES_SLOTS_MAX);
        const wanted = { slots, cursor };
        const what = `group ${groupIdx} has not measured its slots`;
        const answer = await persist(this.#context.clock, options, what, (left) =>
          this.#groups.sizes({ groupIdx, smId }, wanted, left()),
        ).catch((error: unknown) => {
          if (!(error instanceof GaiosError) || error.code !== 'NOT_DEPLOYED') throw error;
        });
        if (answer === undefined) return new Map();
        for (const [index, size] of answer.sizes.entries())
          bytes.set(slots[index]!, (bytes.get(slots[index]!) ?? 0) + size);
        ({ cursor } = answer);
        at += answer.sizes.length - Number(cursor !== undefined);
        onMeasured(bytes.size);
      }
    return bytes;
  }
}
