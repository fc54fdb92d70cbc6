/** Answers what callers and drivers ask a group about the slots of one of its machines. */

import { votersOf } from '@gaios/core';
import { commandReply, invalid, type AttemptOptions, type Reply } from '@gaios/handles/internal';
import { GaiosError, NO_BYTES, type SlotPage, type StateMachine } from '@gaios/sm-base';
import { isThrownByMachine, SLOTS_SM_ID, versionOf } from '@gaios/sm-base/internal';
import {
  checkPlace,
  initialRow,
  keyGroupsOf,
  reasonOf,
  sleep,
  stepEntry,
  timeLeft,
} from '@gaios/engine/internal';
import type { Agreement, ServedGroup, SlotRow, SlotSteps } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import type { NodeAnswer, NodeRequest } from '../machines/requests.ts';
import type { Router } from '../machines/router.ts';
import { digestOf } from './page-digest.ts';

/** A page of up to this size is sent even if its digest would do, which saves the driver a second request. */
const SMALL_PAGE_BYTES = 4_096;
/** How many slots are exported at a time to find the empty ones. Any of them may return a whole page. */
const EXPORTS_AT_ONCE = 16;
/** If those exports take this long, the next slot is exported alone, and the group's callers get as much time first, ms. */
const SLOW_EXPORTS_MS = 20;
/** How long a replica looks for empty slots, ms. A spread asks again for the slots that it has not reached. */
const EMPTY_SEARCH_MS = 1_000;

type Reading = AttemptOptions & { readonly exports?: number; readonly consistency?: 'local' };

export const needsSlots = (smId: number): GaiosError =>
  invalid(
    `the keys of machine ${smId} can move only if it is a StateMachine with \`static groups\` and \`exportSlot\``,
  );

export class SlotRequests {
  readonly #context: MachinesContext;
  readonly #router: Pick<Router, 'ask'>;
  readonly #group: ServedGroup;
  readonly #machine: StateMachine;

  constructor(
    context: MachinesContext,
    router: Pick<Router, 'ask'>,
    group: ServedGroup,
    machine: StateMachine,
  ) {
    this.#context = context;
    this.#router = router;
    this.#group = group;
    this.#machine = machine;
  }

  /** Any client may ask this, so the answer leaves out the cursor, which is a user's key. */
  async locate({ slot }: NodeRequest<'locate'>, options: AttemptOptions): Promise<Reply> {
    const { state, epoch, peer } = (await this.rows({ slot }, options)).rows[0]![1];
    return commandReply({ state, epoch, peer });
  }

  async rows(
    { slot }: Pick<NodeRequest<'slotRows'>, 'slot'>,
    options: AttemptOptions,
  ): Promise<NodeAnswer<'slotRows'>> {
    const [{ groupIdx, executor }, { smId }] = [this.#group, this.#machine];
    if (slot !== undefined) checkPlace(this.#machine, groupIdx, { slot, epoch: 1 });
    await this.#read(options);
    return {
      rows: slot === undefined ? [...(executor.slots.get(smId) ?? [])] : [[slot, this.#rowOf(slot)]],
      version: executor.declarationOf(smId).version,
      nodeId: this.#context.nodeId,
      operations: executor.operationCountOf(smId),
      classVersion: versionOf(this.#machine),
      clusterVersion: this.#group.clusterVersion,
      voters: votersOf(this.#group.view.configuration),
    };
  }

  async page(
    { slot, cursor, mayDigest }: NodeRequest<'slotPage'>,
    options: AttemptOptions,
  ): Promise<NodeAnswer<'slotPage'>> {
    const left = timeLeft(this.#context.clock, options);
    await this.#requireVersion(left());
    const page = await this.#export(slot, cursor, left());
    const { version } = this.#group.executor.declarationOf(this.#machine.smId);
    const { revision } = this.#rowOf(slot);
    if (page === undefined || mayDigest !== true || page.bytes.length <= SMALL_PAGE_BYTES)
      return { page, version, revision };
    return { page: undefined, digest: digestOf(page), version, revision };
  }

  async empty({ slots }: NodeRequest<'slotsEmpty'>, options: AttemptOptions): Promise<number[]> {
    const left = timeLeft(this.#context.clock, options);
    for (const [slot] of slots) checkPlace(this.#machine, this.#group.groupIdx, { slot, epoch: 1 });
    await this.#requireVersion(left());
    await this.#read(left());
    const ifEmpty = async ([slot, revision]: (typeof slots)[number]): Promise<number[]> => {
      const page = await this.#export(slot, undefined, { ...left(), consistency: 'local' });
      return page === undefined && this.#rowOf(slot).revision === revision ? [slot] : [];
    };
    const found: number[] = [];
    const { clock } = this.#context;
    const untilMs = clock.monotonicMs() + Math.min(EMPTY_SEARCH_MS, left().timeoutMs / 2);
    for (let [at, count] = [0, 1]; at < slots.length && clock.monotonicMs() < untilMs;) {
      const beganMs = clock.monotonicMs();
      found.push(...(await Promise.all(slots.slice(at, (at += count)).map(ifEmpty))).flat());
      const tookMs = Math.round(clock.monotonicMs() - beganMs);
      count = tookMs < SLOW_EXPORTS_MS ? Math.min(EXPORTS_AT_ONCE, 2 * count) : 1;
      if (tookMs >= SLOW_EXPORTS_MS) await sleep(clock, Math.min(tookMs, EMPTY_SEARCH_MS / 10));
    }
    return found;
  }

  async agreement(
    { pendingAfter }: NodeRequest<'slotAgreement'>,
    { timeoutMs }: AttemptOptions,
  ): Promise<Agreement> {
    const refusal = this.#group.refusal(true);
    if (refusal !== undefined) throw refusal;
    const found = await this.#group.agreement({
      smId: this.#machine.smId,
      waitMs: timeoutMs / 2,
      pendingAfter,
    });
    if (found !== undefined) return found;
    throw new GaiosError(
      'UNAVAILABLE',
      `the replicas of group ${this.#group.groupIdx} could not be compared`,
    );
  }

  async #export(slot: number, cursor: string | undefined, options: Reading): Promise<SlotPage | undefined> {
    const [{ groupIdx, tuning }, { smId }] = [this.#group, this.#machine];
    const { result } = await this.#read({ ...options, exports: slot }, smId, cursor).catch(
      (error: unknown) => {
        const isOfGaios = error instanceof GaiosError && !isThrownByMachine(error);
        if (isOfGaios && error.facts['culprit'] !== groupIdx) throw error;
        throw new GaiosError('MACHINE_QUERY_FAILED', reasonOf(error), {
          facts: { groupIdx, smId },
          cause: error,
        });
      },
    );
    if (result === undefined) return undefined;
    const { bytes, last } = (result ?? {}) as Partial<SlotPage>;
    if (!(bytes instanceof Uint8Array) || typeof last !== 'string')
      throw invalid('exportSlot must return { bytes, last } with a Uint8Array and a string, or undefined');
    if (last === cursor)
      throw invalid('exportSlot has returned the same `last` twice: a page must begin after `after`');
    const size = bytes.length + Buffer.byteLength(last);
    if (size <= tuning.valueBytesMax) return { bytes, last };
    const detail = `exportSlot has returned ${size} bytes, but valueBytesMax is ${tuning.valueBytesMax}: return smaller pages`;
    throw new GaiosError('VALUE_TOO_LARGE', detail);
  }

  /** Fails unless the version of this node's class is in force. Its `exportSlot` may look for what only its migration records. */
  async #requireVersion(options: AttemptOptions): Promise<void> {
    const [{ groupIdx, executor }, { smId }, { nodeId }] = [this.#group, this.#machine, this.#context];
    const own = versionOf(this.#machine);
    this.#checkCode();
    // This replica may only lag.
    if (own > executor.declarationOf(smId).version) await this.#read(options);
    const { version } = executor.declarationOf(smId);
    if (own <= version) return;
    const detail = `node ${nodeId} has version ${own} of machine ${smId}, but group ${groupIdx} still runs version ${version}: finish the deployment, and try again`;
    throw new GaiosError('NOT_DEPLOYED', detail, { facts: { groupIdx, smId }, outcome: 'not-executed' });
  }

  /** Comes before a group's first move. A member whose class lacks `exportSlot` would stall at an import or a drop. */
  async check({ asksMembers }: NodeRequest<'slotCheck'>, options: AttemptOptions): Promise<void> {
    const [group, { smId }, { nodeId: self, peers, clock }] = [this.#group, this.#machine, this.#context];
    this.#checkCode();
    if (!asksMembers) return;
    const left = timeLeft(clock, options);
    await group.requireClusterVersion(2, 'moving a slot', left());
    const { groupIdx } = group;
    const others = group.members.filter(({ nodeId }) => nodeId !== self && peers.liveness.isUp(nodeId));
    const request = { kind: 'slotCheck', groupIdx, smId, asksMembers: false, reachesBytes: true } as const;
    await Promise.all(
      others.map(({ nodeId }) =>
        this.#router.ask(nodeId, request, left()).catch((error: GaiosError) => {
          if (error.code !== 'INVALID_ARGUMENT' && error.code !== 'UNKNOWN_STATE_MACHINE') return;
          const detail = `machine ${smId} has no \`exportSlot\` on node ${nodeId}: finish the deployment, and try again`;
          throw new GaiosError('NOT_DEPLOYED', detail, { facts: { groupIdx, smId, nodeIds: [nodeId] } });
        }),
      ),
    );
  }

  /** Resolves when no row has the revision of its step any more, by this entry or another. Only a single row can have `move`. */
  async step(
    { rows, move, page = NO_BYTES }: Pick<SlotSteps, 'rows'> & Pick<NodeRequest<'slotStep'>, 'move' | 'page'>,
    options: AttemptOptions,
  ): Promise<void> {
    const [group, { smId }] = [this.#group, this.#machine];
    const left = timeLeft(this.#context.clock, options);
    this.#checkCode();
    for (const [slot] of rows) checkPlace(this.#machine, group.groupIdx, { slot, epoch: 1 });
    const isNew = rows.length > 1 || rows.some(([, row]) => row.isEarly === true || row.copier !== undefined);
    await group.requireClusterVersion(isNew ? 3 : 2, 'moving a slot', left());
    // All other steps end a move, and most of them free space.
    const addsData =
      move === 'import' ||
      rows.some(([slot, row]) => row.state === 'arriving' && this.#rowOf(slot).state === 'gone');
    if (addsData) await this.#requireVersion(left());
    const refusal = group.refusal(true) ?? (addsData ? group.spaceRefusal(SLOTS_SM_ID, page) : undefined);
    if (refusal !== undefined) throw refusal;
    const groups = keyGroupsOf(this.#machine);
    const whole = rows.map(([slot, row]) => [slot, { ...row, firstGroup: slot % groups }] as const);
    const [only] = whole.length === 1 ? whole : [];
    const entry = stepEntry(only ? { smId, slot: only[0], row: only[1], move } : { smId, rows: whole }, page);
    const { instanceId } = await group.proposals.propose(entry, { ...left(), waitForRoom: true }, true);
    // The table changes at the end of the instance.
    if (group.executor.executedUpTo < instanceId) await this.#read(left());
    if (rows.every(([slot, row]) => this.#rowOf(slot).revision !== row.revision)) return;
    const { version } = group.executor.declarationOf(smId);
    if (move === 'import' && only?.[1].version !== version)
      throw new GaiosError(
        'NOT_DEPLOYED',
        `group ${group.groupIdx} has changed to version ${version} during the copy`,
      );
    const detail = `the agreed time of group ${group.groupIdx} is behind that of the other group: check the nodes' clocks`;
    throw new GaiosError('NOT_EXECUTED', detail);
  }

  #rowOf(slot: number): SlotRow {
    const { groupIdx, executor } = this.#group;
    return (
      executor.slots.get(this.#machine.smId)?.get(slot) ??
      initialRow(groupIdx, slot % keyGroupsOf(this.#machine))
    );
  }

  async #read(
    { timeoutMs, signal, exports, consistency }: Reading,
    smId?: number,
    query?: unknown,
  ): ReturnType<ServedGroup['read']> {
    const refusal = this.#group.refusal(false);
    if (refusal !== undefined) throw refusal;
    const options = { timeoutMs, signal, exports, consistency };
    return this.#group.read(options, smId, query);
  }

  #checkCode(): void {
    if (this.#machine.exportSlot === undefined) throw needsSlots(this.#machine.smId);
  }
}
