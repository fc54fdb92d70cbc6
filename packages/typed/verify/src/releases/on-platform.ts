/** The workload `releases` on the platform: each good rollout brings the next edition. */

import { groupIdxsOf } from '@gaios/verify/platform/goals';
import { operate } from '@gaios/verify/platform/operator';
import type { Platform } from '@gaios/verify/platform/platform';
import type { Application } from '@gaios/verify/platform/program';
import type { Node } from 'gaios';
import { LEDGER, releaseOf, seriesOf, type Booked, type Counting, type Edition } from './editions.ts';

export const releases = (platform: Platform): Application => {
  const { site, controller } = platform;
  const series = seriesOf(site.shuffled(['field', 'migration', 'addition', 'removal'] as const));
  const editionOf = (build: number): Edition => series[Math.min(build, series.length - 1)]!;
  const ledgerOf = (node: Node, groupIdx: number): Counting =>
    node.machine(LEDGER, { groupIdx }) as unknown as Counting;
  const latest = new Map<number, Booked>();
  let calls = 0;
  const book = async (node: Node, groupIdx: number): Promise<Booked> => {
    const { serial = 0, tag = 0 } = latest.get(groupIdx) ?? {};
    const to = { smId: LEDGER, groupIdx: site.random.pick(groupIdxsOf(platform)) };
    const booked = await ledgerOf(node, groupIdx).book({
      id: ++calls,
      cents: 1 + site.random.below(99),
      to,
      isOdd: false,
    });
    if (booked.serial <= serial || booked.tag < tag)
      site.fail(
        'release in force',
        `${JSON.stringify(booked)} follows booking ${serial} under edition ${tag}`,
      );
    if (booked.tag > tag) site.count('switch');
    if (booked.serial > (latest.get(groupIdx)?.serial ?? 0)) latest.set(groupIdx, booked);
    return booked;
  };
  return {
    optionsOf: ({ image }) => ({
      machines: releaseOf('releases', editionOf(image.build)),
      ports: { releasedMachine: (_groupIdx, _smId, make) => make('') },
    }),
    call: book,
    check: async () => {
      const groupIdxs = groupIdxsOf(platform);
      for (const groupIdx of groupIdxs)
        await operate(platform, `group ${groupIdx} runs the newest release`, async (node) => {
          const { tag } = await book(node, groupIdx);
          if (tag !== editionOf(controller.image.build).tag) throw new Error(`it runs edition ${tag}`);
        });
      await operate(platform, 'all payments have arrived', async (node) => {
        const all = await Promise.all(groupIdxs.map((groupIdx) => ledgerOf(node, groupIdx).counters()));
        if (all.some((counters) => (counters['migrated a'] ?? 0) > 1))
          site.fail('switch', 'a migration has run twice');
        const cents = all.reduce((sum, counters) => sum + (counters['cents'] ?? 0), 0);
        if (cents !== 0) throw new Error(`the ledgers have ${cents} cents together`);
      });
    },
  };
};
