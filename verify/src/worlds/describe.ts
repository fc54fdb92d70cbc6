/** The features of a world, as lines of a report. */

import type { Habit, World } from './world.ts';

const rateOf = (bytesPerMs: number): string => `${Number((bytesPerMs / 125).toPrecision(3))} Mbit/s`;

const joined = (...parts: (string | false | undefined)[]): string => parts.filter(Boolean).join(', ');

const habitText = (habit: Habit): string => {
  const { action, groupIdx, pace, count, everyMs, bytes, costMs, timeoutMs, cancelMs } = habit;
  return joined(
    `${action} in group ${groupIdx}`,
    pace === 'loops'
      ? `${count} loops with at least ${everyMs} ms between calls`
      : `${count} every ${everyMs} ms${pace === 'random' ? ' at random' : ''}`,
    `from ${habit.fromMs} ms`,
    `${bytes} bytes`,
    costMs > 0 && `costs ${costMs} ms`,
    `${habit.hasOnlySignal ? 'signal' : 'timeout'} ${timeoutMs} ms`,
    habit.isUrgent && 'urgent',
    habit.isOfOtherMachine && 'of the other machine',
    habit.wait && `waits ${habit.wait.forMs} ms, except for a share of ${habit.wait.quickShare}`,
    habit.isLocal && 'local',
    cancelMs !== undefined && `cancels within ${cancelMs} ms`,
  );
};

export const describe = (world: World): string[] => {
  const { hosts, groups, routes, store, callers, trouble, stall, preferred } = world;
  const habits = callers.flatMap(({ nodeId, habits: own }, at) =>
    own.map(
      (habit) =>
        `caller ${at + 1} (${nodeId === undefined ? 'client' : `node ${nodeId}`}), ${habitText(habit)}`,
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
    ...habits.map((text, at) => `habit ${at + 1}: ${text}`),
  ];
};
