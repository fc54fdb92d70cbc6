/**
 * Keeps the `static groups` of a machine on bytes from ever changing. Group 0, which every node runs, records the number at
 * the first value of a handle. A replica of group 0 whose class has another number stalls (engine, `declarations.ts`).
 */

import type { AttemptOptions } from '@gaios/handles/internal';
import type { StateMachine } from '@gaios/sm-base';
import { groupsEntry, keyGroupsOf } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import { OWN_WORK } from '../machines/asking.ts';

/** How long a caller waits for group 0 before it does without, ms. */
const ASK_MS = 500;

export class RecordedGroups {
  readonly #groups: MachinesContext['groups'];
  /** The machines whose entry is under way. */
  readonly #proposed = new Set<number>();

  constructor(groups: MachinesContext['groups']) {
    this.#groups = groups;
  }

  /** The number of groups over which the keys are spread. No call may depend on group 0, so this never rejects. */
  async of(machine: StateMachine, { timeoutMs, signal }: AttemptOptions): Promise<number> {
    const first = this.#groups.at(0);
    const recorded = (): number => first?.executor.declarationOf(machine.smId).groups ?? 0;
    // This node may not have executed the entry yet.
    if (recorded() === 0 && first !== undefined && first.refusal(false) === undefined)
      await first.read({ timeoutMs: Math.min(ASK_MS, timeoutMs / 2), signal }).catch(() => {});
    return recorded() || keyGroupsOf(machine);
  }

  /** Call for each value of a handle. If the entry is lost, a later value proposes it again. */
  record(smId: number): void {
    const first = this.#groups.at(0);
    if (first?.executor.declarationOf(smId).groups !== 0 || this.#proposed.has(smId)) return;
    const machine = first.machines.get(smId);
    const groups = machine === undefined ? 0 : keyGroupsOf(machine);
    if (groups === 0 || first.refusal(true) !== undefined) return;
    const ended = (): void => void this.#proposed.delete(smId);
    this.#proposed.add(smId);
    first.proposals
      .propose(groupsEntry(smId, groups), { waitForRoom: true, ...OWN_WORK }, true)
      .then(ended, ended);
  }
}
