/** Reads and changes the tables of slots in any group, wherever it runs. Each method makes one attempt. */

import type { AttemptOptions } from '@gaios/machine/caller';
import type { SlotRow } from '@gaios/engine/internal';
import type { NodeAnswer, NodeRequest, NodeService } from '../machines/requests.ts';

/** One slot of one machine, in one group. */
export interface SlotAt {
  readonly groupIdx: number;
  readonly smId: number;
  readonly slot: number;
}

const OWN = { reachesBytes: true } as const;

export class SlotGroups {
  readonly #router: NodeService;

  constructor(router: NodeService) {
    this.#router = router;
  }

  /** With the machine's version in force. */
  async row(
    at: SlotAt,
    options: AttemptOptions,
  ): Promise<{ readonly row: SlotRow; readonly version: number }> {
    const { rows, version } = await this.#router.request({ kind: 'slotRows', ...at, ...OWN }, options);
    return { row: rows[0]![1], version };
  }

  rows(groupIdx: number, smId: number, options: AttemptOptions): Promise<NodeAnswer<'slotRows'>> {
    return this.#router.request({ kind: 'slotRows', groupIdx, smId, ...OWN }, options);
  }

  page(at: SlotAt, cursor: string | undefined, options: AttemptOptions): Promise<NodeAnswer<'slotPage'>> {
    return this.#router.request({ kind: 'slotPage', ...at, cursor, ...OWN }, options);
  }

  async check(groupIdx: number, smId: number, options: AttemptOptions): Promise<void> {
    await this.#router.request({ kind: 'slotCheck', groupIdx, smId, asksMembers: true, ...OWN }, options);
  }

  async requireVersion({ groupIdx, smId }: SlotAt, version: number, options: AttemptOptions): Promise<void> {
    await this.#router.request({ kind: 'slotVersion', groupIdx, smId, version, ...OWN }, options);
  }

  async step(
    at: SlotAt,
    step: Pick<NodeRequest<'slotStep'>, 'row' | 'move' | 'page'>,
    options: AttemptOptions,
  ): Promise<void> {
    await this.#router.request({ kind: 'slotStep', ...at, ...step, ...OWN }, options);
  }
}
