/**
 * The workload `skip` on the platform: before each episode, the operator skips a handler that no replica can finish.
 * Afterwards it could finish, so a node that does not know of the skip would run it.
 */

import { groupIdxsOf } from '@gaios/verify/platform/goals';
import { operate } from '@gaios/verify/platform/operator';
import type { Platform } from '@gaios/verify/platform/platform';
import type { Application } from '@gaios/verify/platform/program';
import type { Node } from 'gaios';
import { Watchdogs } from './hazard.ts';
import { Notes } from './notes.ts';

export const skips = (platform: Platform): Application => {
  const { site, controller } = platform;
  /** The notes that must be there, and those that must not, by group. */
  const expected = new Map(groupIdxsOf(platform).map((groupIdx) => [groupIdx, new Map<string, boolean>()]));
  let [calls, poison] = [0, 0];
  const watchdogs = new Watchdogs((_run, id) => (id === poison ? 'overflow' : 'finishes'));
  const write = async (node: Node, groupIdx: number): Promise<void> => {
    const id = ++calls;
    await node.machine(Notes, { groupIdx }).write({ id });
    expected.get(groupIdx)?.set(`write ${id}`, true);
  };
  return {
    optionsOf: (program) => ({
      ports: {
        watchdog: watchdogs.portOf({
          nodeId: program.host,
          disk: program.volume.disk,
          kill: () => program.crash(),
        }),
      },
    }),
    machinesOf: () => [new Notes()],
    call: write,
    provoke: async () => {
      const groupIdx = site.random.pick(groupIdxsOf(platform));
      poison = calls + 1;
      expected.get(groupIdx)?.set(`write ${poison}`, false);
      write(platform.nodes[0]!, groupIdx).catch(() => {});
      await site.pass(1_000, 3_000);
      await operate(platform, `command ${poison} is skipped`, async (node) => {
        const acceptLoss = node
          .status()
          .groups.find((each) => each.groupIdx === groupIdx)
          ?.givenUp?.at(-1);
        if (acceptLoss === undefined) throw new Error('no handler is given up');
        const { outcome } = await node.machineAdmin(Notes, { groupIdx }).skip({ acceptLoss });
        if (outcome !== 'skipped') throw new Error(`the skip ends as ${outcome}`);
      });
      await operate(platform, `group ${groupIdx} serves again`, (node) => write(node, groupIdx));
      await site.pass(2_000);
      await site.until('skip', () => controller.lack, site.within(60_000));
      poison = 0;
      site.count('skipped');
    },
    check: async () => {
      for (const node of platform.nodes)
        for (const [groupIdx, notes] of expected) {
          const known = [...notes];
          const all = await site.complete('the notes are read', node.machine(Notes, { groupIdx }).all());
          const wrong = known.find(
            ([note, isThere]) => all.filter((each) => each === note).length !== Number(isThere),
          );
          if (wrong)
            site.fail('skip', `node ${node.nodeId} is wrong about "${wrong[0]}" in group ${groupIdx}`);
        }
    },
  };
};
