/** Reads the gauges of machines from their status. */

import type { MachineStatus } from '@gaios/handles/internal';
import type { Reading } from '@gaios/engine/internal';
import type { ServiceMetricName } from './api/service-metrics.ts';
import type { MachineServices } from './serving/machine-services.ts';

type Host = Pick<MachineServices, 'status'>;

const sum = (a: number, b: number): number => a + b;

/** Each with what it reads of a machine in one group, and how the groups are combined. */
const MACHINE_GAUGES = [
  ['gaios_machine_timers_overdue', (each) => each.timersOverdue, sum],
  ['gaios_machine_effects_waiting', (each) => each.effects, Math.max],
  ['gaios_machine_messages_waiting', (each) => each.messages, Math.max],
  ['gaios_machine_messages_blocked_seconds', (each) => (each.messagesBlockedMs ?? 0) / 1000, Math.max],
  ['gaios_machine_channels_stopped', (each) => each.stoppedChannels?.length ?? 0, sum],
  ['gaios_machine_dead_letters', (each) => each.deadLetters, sum],
] as const satisfies readonly (readonly [ServiceMetricName, (status: MachineStatus) => number, typeof sum])[];

export const machineGauges = (
  host: Host,
  groups: readonly { readonly groupIdx: number }[],
): Reading<ServiceMetricName>[] => {
  const machines = groups.flatMap(({ groupIdx }) => machinesOf(host, groupIdx));
  return MACHINE_GAUGES.flatMap(([name, read, combine]) => {
    const bySmId = new Map<number, number>();
    for (const each of machines) bySmId.set(each.smId, combine(bySmId.get(each.smId) ?? 0, read(each)));
    return Array.from(bySmId, ([smId, value]): Reading<ServiceMetricName> => [
      name,
      value,
      { sm_id: String(smId) },
    ]);
  });
};

/** A database that cannot be read stalls its group, which reports it. Here it must not throw out of a timer. */
const machinesOf = (host: Host, groupIdx: number): readonly MachineStatus[] => {
  try {
    return host.status(groupIdx).machines ?? [];
  } catch {
    return [];
  }
};
