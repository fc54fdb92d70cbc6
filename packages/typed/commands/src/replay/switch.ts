/** Does to a replayed machine what the leader of its group does when a release becomes the target. */

import { encodeEntry, replicaOf, type MachineReplica } from '@gaios/machine';
import type { Release } from '@gaios/machine/internal';
import type { SwitchTrial } from '@gaios/handles/internal';
import type { Warning } from '@gaios/sm-base/internal';
import type { StateMachine } from '@gaios/sm-base';
import { executeOne } from '@gaios/engine/internal';
import { RANDOM } from './entries.ts';

export interface SwitchOptions {
  readonly release: Release;
  readonly to: number;
  readonly groupIdx: number;
  /** The instance of the `switch` entry. It must be above all that the machine has executed. */
  readonly instanceId: number;
  readonly nowMs: number;
  /** Hears what the migrations have most likely done by mistake. */
  readonly warned?: (warning: Warning) => void;
}

/** Finds what stands in the way of a switch, apart from its migrations. */
export const checkSwitch = (machine: StateMachine, options: SwitchOptions): SwitchTrial =>
  (replicaOf(machine) as MachineReplica).trySwitch(options.groupIdx, {
    ...options,
    skipsMigrations: true,
  });

/**
 * Switches a machine to a release, as if an operator had confirmed it. Resolves with the reason if the switch is void.
 */
export const switchTo = async (
  machine: StateMachine,
  options: SwitchOptions,
): Promise<string | undefined> => {
  const { release, to, groupIdx, instanceId, nowMs, warned = () => {} } = options;
  const replica = replicaOf(machine) as MachineReplica;
  const { hash, bytes } = release;
  const version = replica.header(groupIdx).strict?.version ?? 0;
  const value = encodeEntry({ kind: 'switch', version, to, hash, bytes, isConfirmed: true }, RANDOM);
  const { observer } = replica;
  let reason: string | undefined;
  replica.observer = { ...observer, warned, switchFailed: ({ message }) => void (reason = message) };
  try {
    await executeOne(machine, groupIdx, { value, instanceId, batchIndex: 0, nowMs });
  } finally {
    replica.observer = observer;
  }
  return reason;
};
