/**
 * The workload `fork` on the platform: before each episode, one replica of group 0 gets a state that no replay gives, and the
 * operator chooses it. All later nodes must have that state.
 */

import { Large, Strict } from '../forks/machines.ts';
import { first } from '../platform/goals.ts';
import type { Platform } from '../platform/platform.ts';
import type { Application, Program } from '../platform/program.ts';

export const forks = (platform: Platform): Application => {
  const { site, controller } = platform;
  const Class = site.random.pick([Strict, Strict, Large]);
  const machines = new WeakMap<Program, Strict>();
  let flaw = 0;
  const difference = (program: Program): string | undefined =>
    machines.get(program)?.state.flaw === flaw ? undefined : `${program.name} does not have the chosen state`;
  const becomeEqual = (): Promise<void> =>
    site.until('fork', () => first(platform.programs, difference) ?? controller.lack, site.within(90_000));
  return {
    machinesOf: (program, groupIdx) =>
      groupIdx === 0 ? [machines.set(program, new Class()).get(program)!] : [],
    call: (node) => node.machine(Strict).add(),
    provoke: async () => {
      await becomeEqual();
      const kept = platform.programs.find(({ node }) => node?.holdsLease(0));
      const { node } = kept ?? {};
      if (kept === undefined || node === undefined) return;
      await site.complete('the machine has data', node.machine(Strict).add());
      machines.get(kept)!.state.flaw = ++flaw;
      const others = platform.nodes.filter((each) => each !== node);
      await site.complete(
        'states are given up',
        Promise.all(others.map((other) => other.reloadState(0, node.nodeId))),
      );
      await site.complete('a state is kept', node.keepState(0));
      await becomeEqual();
      site.count('resolved');
    },
    check: becomeEqual,
  };
};
