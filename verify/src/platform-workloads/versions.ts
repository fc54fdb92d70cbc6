/** The workload `versions` on the platform: the first good rollout brings the second version. */

import type { Node } from 'gaios/engine';
import type { Application } from '../platform/program.ts';
import { groupIdxsOf } from '../platform/goals.ts';
import { operate } from '../platform/operator.ts';
import type { Platform } from '../platform/platform.ts';
import { Account, AccountWithBonus, checkVersion, encode, SM_ID } from '../versions/account.ts';
import { agreement } from './agreement.ts';

export const versions = (platform: Platform): Application => {
  const { site, controller } = platform;
  const watched = agreement(platform);
  const balances = new Map<number, number>();
  let calls = 0;
  const deposit = async (node: Node, groupIdx: number, isCareful: boolean): Promise<void> => {
    const before = balances.get(groupIdx) ?? 0;
    const value = encode({ id: `${++calls}`, amount: 1, bonus: 1_000, isCareful });
    const balance = await node
      .stateMachine<number>(SM_ID, { groupIdx })
      .propose(value, { minVersion: isCareful ? 2 : 1 });
    if (balance <= before)
      site.fail('acknowledged', `the balance of group ${groupIdx} was ${before}, and is ${balance}`);
    balances.set(groupIdx, Math.max(balance, balances.get(groupIdx) ?? 0));
    if (isCareful) site.count('version in force');
  };
  const witness: typeof checkVersion = (...seen) => {
    try {
      checkVersion(...seen);
    } catch (error) {
      site.failWith(error);
    }
  };
  return {
    machinesOf: ({ image }) => [watched(new (image.build === 0 ? Account : AccountWithBonus)(witness))],
    call: (node, groupIdx) => deposit(node, groupIdx, site.random.chance(0.5)),
    check: async () => {
      for (const groupIdx of groupIdxsOf(platform))
        await operate(platform, 'the newest version serves', (node) =>
          deposit(node, groupIdx, controller.image.build > 0),
        );
    },
  };
};
