/** The features of a world, as lines of a report. */

import type { Workload, World } from './world.ts';

const rateOf = (bytesPerMs: number): string => `${Number((bytesPerMs / 125).toPrecision(3))} Mbit/s`;

const joined = (...parts: (string | false | undefined)[]): string => parts.filter(Boolean).join(', ');

const workloadText = (workload: Workload): string => {
  const { action, groupIdx, pace, count, everyMs, bytes, costMs, timeoutMs, cancelMs } = workload;
  return joined(
    `${action} in group ${groupIdx}`,
    pace === 'loops'
      ? `${count} loops with at least ${everyMs} ms between calls`
      : `${count} every ${everyMs} ms${pace === 'random' ? ' at random' : ''}`,
    `from ${workload.fromMs} ms`,
    `${bytes} bytes`,
    costMs > 0 && `costs ${costMs} ms`,
    `${workload.hasOnlySignal ? 'signal' : 'timeout'} ${timeoutMs} ms`,
    workload.isUrgent && 'urgent',
    workload.isOfOtherMachine && 'of the other machine',
    workload.wait && `waits ${workload.wait.forMs} ms, except for a share of ${workload.wait.quickShare}`,
    workload.isLocal && 'local',
    cancelMs !== undefined && `cancels within ${cancelMs} ms`,
  );
};

export const describe = (world: World): string[] => {
  const { hosts, groups, routes, store, callers, trouble, stall, preferred } = world;
  const workloads = callers.flatMap(({ nodeId, workloads: own }, at) =>
    own.map(
      (workload) =>
        `caller ${at + 1} (${nodeId === undefined ? 'client' : `node ${nodeId}`}), ${workloadText(workload)}`,
    ),
  );
  const troubles = trouble === undefined ? [] : [trouble];
  return [
    `${world.durationMs} ms, clients ${world.clientDelayMs} ms away, options ${JSON.stringify(world.options)}, store ${JSON.stringify(store)}`,
    ...hosts.map(({ role, region, diskMs, slowdown }, at) =>
      joined(
        `node ${at + 1}: ${role} in region ${region}`,
        `disk ${diskMs} ms`,
        at + 1 === preferred && 'highest priority',
        stall?.nodeIds.includes(at + 1) && `stalls from ${stall.atMs} ms for ${stall.forMs} ms`,
        slowdown > 1 && `store ${slowdown} times as slow`,
      ),
    ),
    ...routes.flatMap((row, from) =>
      row
        .slice(from)
        .map(({ delayMs, bytesPerMs }, offset) =>
          joined(
            `regions ${from} and ${from + offset}: ${delayMs} ms one way`,
            bytesPerMs !== undefined && rateOf(bytesPerMs),
          ),
        ),
    ),
    `leaders: ${groups.map(({ leader, members }) => (members ? `${leader} of ${members.join('+')}` : leader)).join(', ')}`,
    ...troubles.map(
      (it) =>
        `from ${it.atMs} ms, node ${it.nodeId} ${it.kind === 'throttled' ? `is throttled to ${rateOf(it.bytesPerMs)}` : it.kind}`,
    ),
    ...(stall?.resetAfterMs === undefined
      ? []
      : [`at ${stall.atMs + stall.resetAfterMs} ms, the connections of clients are reset`]),
    ...workloads.map((text, at) => `workload ${at + 1}: ${text}`),
  ];
};
