/** What a checkpoint says about its group, and what the checkpoint of group 0 says about the other groups. */

import type { Manifest } from '@gaios/checkpoint';
import { decodeDirectory, type DirectoryState } from '@gaios/config-sm';
import { awaitsBootstrap } from '@gaios/config-sm/internal';
import { decodeConcluded, type ConcludedConfiguration } from '@gaios/core';
import { decodeSlots, type SlotTable } from '@gaios/engine/internal';
import type { FrameworkState } from '@gaios/proto';
import { frameworkSteps } from '@gaios/proto/internal';
import { DIRECTORY_SM_ID, GaiosError } from '@gaios/sm-base';
import { SLOTS_SM_ID } from '@gaios/sm-base/internal';

export interface OldGroup {
  readonly manifest: Manifest;
  readonly concluded: ConcludedConfiguration;
  readonly state: FrameworkState;
}

/**
 * Awaits `pause` between the steps of a large state, so that a node can serve its calls meanwhile.
 * @throws GaiosError CHECKPOINT_DAMAGED
 */
export const oldGroup = async (
  manifest: Manifest,
  framework: Uint8Array,
  pause?: () => Promise<void>,
): Promise<OldGroup> => {
  const concluded = decodeConcluded(manifest.configuration);
  const state = await readState(framework, manifest, pause);
  if (concluded === undefined || concluded.configuration.gid !== manifest.gid || manifest.instanceId < 1) {
    throw damaged(manifest, 'its configuration cannot be read');
  }
  if (state.instanceId !== manifest.instanceId || state.checksum !== manifest.checksum) {
    throw damaged(manifest, 'the state of the framework belongs to another instance');
  }
  return { manifest, concluded, state };
};

const readState = async (
  framework: Uint8Array,
  manifest: Manifest,
  pause: (() => Promise<void>) | undefined,
): Promise<FrameworkState> => {
  try {
    for (const steps = frameworkSteps(framework); ; await pause?.()) {
      const step = steps.next();
      if (step.done === true) return step.value;
    }
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw damaged(manifest, `the state of the framework cannot be read: ${why}`);
  }
};

const damaged = ({ groupIdx, instanceId }: Manifest, why: string): GaiosError =>
  new GaiosError('CHECKPOINT_DAMAGED', `group ${groupIdx}: ${why}`, { facts: { groupIdx, instanceId } });

/** The directory of groups in a checkpoint of group 0. Empty if the cluster has none. */
export const directoryOf = ({ state }: OldGroup): DirectoryState['entries'] => {
  const directory = state.machines.find(({ smId }) => smId === DIRECTORY_SM_ID);
  return directory === undefined ? new Map() : decodeDirectory(directory.state).entries;
};

export const slotsOf = ({ state }: OldGroup): SlotTable =>
  decodeSlots(state.machines.find(({ smId }) => smId === SLOTS_SM_ID)?.state);

/** The groups that exist according to group 0, except those that are not bootstrapped, which have nothing to back up. */
export const groupsNamedBy = (zero: OldGroup): number[] => {
  const entries = directoryOf(zero);
  const initial = Array.from({ length: zero.concluded.configuration.initialGroups ?? 1 }).keys();
  return [...new Set([...initial, ...entries.keys()])]
    .filter((groupIdx) => {
      const entry = entries.get(groupIdx);
      return entry === undefined || (entry.state !== 'destroyed' && !awaitsBootstrap(entry));
    })
    .toSorted((a, b) => a - b);
};

/**
 * Whether all state machines are at the instance of the checkpoint. In its own cluster, the log brings the others up to
 * a machine that is ahead. A new cluster has no such log, and the machine would skip new operations at those instances.
 */
export const isLevel = ({ instanceId, machines }: Manifest): boolean =>
  machines.every((machine) => machine.instanceId === instanceId);

export const ahead = (id: string, manifest: Manifest): GaiosError => {
  const { groupIdx, instanceId } = manifest;
  const machines = manifest.machines.filter((machine) => machine.instanceId > instanceId);
  const contents = machines.map((each) => `machine ${each.smId} at ${each.instanceId}`).join(', ');
  const detail =
    `group ${groupIdx}: the checkpoint is of instance ${instanceId} but contains ${contents}, so no cluster can be made from it; ` +
    'make a new one (`gaios checkpoint create`) while fewer operations are proposed to the group';
  return new GaiosError('CHECKPOINT_AHEAD', detail, { facts: { groupIdx, id, instanceId, machines } });
};
