/**
 * Checks the number of groups that a handle with a key names. With another number than the first, a key would lead to a
 * machine that does not have its data.
 */

import { GaiosError } from '@gaios/sm-base';
import type { AttemptOptions, MachineService } from './protocol/service.ts';
import type { Binding } from './options.ts';

export class GroupCounts {
  readonly #service: MachineService;
  /** For each machine, the number of groups that it has registered. */
  readonly #registered = new Map<number, number>();

  constructor(service: MachineService) {
    this.#service = service;
  }

  /** `groups` is 0 for a handle without a key. */
  isConfirmed(smId: number, groups: number): boolean {
    return groups === 0 || this.#registered.get(smId) === groups;
  }

  /** Makes one attempt. Rejects with GROUP_COUNT_DIFFERS, and as the service does. */
  async confirm(
    smId: number,
    { groups, confirmedBy: groupIdx }: Binding,
    options: AttemptOptions,
  ): Promise<void> {
    if (groups === 0) return;
    const registered =
      this.#registered.get(smId) ??
      (await this.#service.request({ kind: 'groups', groupIdx, smId, groups }, options));
    this.#registered.set(smId, registered);
    if (registered === groups) return;
    const detail = `the keys of machine ${smId} are spread over ${registered} groups, not ${groups}`;
    throw new GaiosError('GROUP_COUNT_DIFFERS', detail, { facts: { smId, groups, registered } });
  }
}
