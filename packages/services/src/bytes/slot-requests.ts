/** Answers what callers and drivers ask a group about the slots of one of its machines. */

import type { AttemptOptions, Reply } from '@gaios/machine/caller';
import { commandReply, invalid } from '@gaios/machine/internal';
import { GaiosError, NO_BYTES, type SlotPage, type StateMachine } from '@gaios/sm-base';
import { SLOTS_SM_ID } from '@gaios/sm-base/internal';
import { checkPlace, initialRow, keyGroupsOf, reasonOf, stepEntry, timeLeft } from '@gaios/engine/internal';
import type { ServedGroup, SlotRow } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import type { NodeAnswer, NodeRequest } from '../machines/requests.ts';
import type { Router } from '../machines/router.ts';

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
    };
  }

  async page(
    { slot, cursor }: NodeRequest<'slotPage'>,
    options: AttemptOptions,
  ): Promise<NodeAnswer<'slotPage'>> {
    const [{ groupIdx, tuning }, { smId }] = [this.#group, this.#machine];
    this.#checkCode();
    const { result } = await this.#read({ ...options, exports: slot }, smId, cursor).catch(
      (error: unknown) => {
        if (error instanceof GaiosError && error.facts['culprit'] !== groupIdx) throw error;
        throw new GaiosError('MACHINE_QUERY_FAILED', reasonOf(error), {
          facts: { groupIdx, smId },
          cause: error,
        });
      },
    );
    const { version } = this.#group.executor.declarationOf(smId);
    if (result === undefined) return { page: undefined, version };
    const { bytes, last } = (result ?? {}) as Partial<SlotPage>;
    if (!(bytes instanceof Uint8Array) || typeof last !== 'string')
      throw invalid('exportSlot must return { bytes, last } with a Uint8Array and a string, or undefined');
    if (last === cursor)
      throw invalid('exportSlot has returned the same `last` twice: a page must begin after `after`');
    const size = bytes.length + Buffer.byteLength(last);
    if (size <= tuning.valueBytesMax) return { page: { bytes, last }, version };
    const detail = `exportSlot has returned ${size} bytes, but valueBytesMax is ${tuning.valueBytesMax}: return smaller pages`;
    throw new GaiosError('VALUE_TOO_LARGE', detail);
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

  /** Resolves when the row no longer has the step's revision, by this step or another. */
  async step(
    { slot, row, move, page = NO_BYTES }: NodeRequest<'slotStep'>,
    options: AttemptOptions,
  ): Promise<void> {
    const [group, { smId }] = [this.#group, this.#machine];
    const left = timeLeft(this.#context.clock, options);
    this.#checkCode();
    checkPlace(this.#machine, group.groupIdx, { slot, epoch: 1 });
    await group.requireClusterVersion(2, 'moving a slot', left());
    // All other steps end a move, and most of them free space.
    const needsRoom = row.state === 'arriving' && row.isCopied !== true;
    const refusal = group.refusal(true) ?? (needsRoom ? group.spaceRefusal(SLOTS_SM_ID, page) : undefined);
    if (refusal !== undefined) throw refusal;
    const firstGroup = slot % keyGroupsOf(this.#machine);
    const entry = stepEntry({ smId, slot, row: { ...row, firstGroup }, move }, page);
    const { instanceId } = await group.proposals.propose(entry, { ...left(), waitForRoom: true }, true);
    // The table changes at the end of the instance.
    if (group.executor.executedUpTo < instanceId) await this.#read(left());
    if (this.#rowOf(slot).revision !== row.revision) return;
    const { version } = group.executor.declarationOf(smId);
    if (move === 'import' && row.version !== version)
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
    { timeoutMs, signal, exports }: AttemptOptions & { readonly exports?: number },
    smId?: number,
    query?: unknown,
  ): ReturnType<ServedGroup['read']> {
    const refusal = this.#group.refusal(false);
    if (refusal !== undefined) throw refusal;
    const options = { timeoutMs, signal, exports };
    return this.#group.read(options, smId, query);
  }

  #checkCode(): void {
    if (this.#machine.exportSlot === undefined) throw needsSlots(this.#machine.smId);
  }
}
