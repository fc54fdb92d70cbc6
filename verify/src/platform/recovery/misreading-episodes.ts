/** Episodes in which an image has an ordinary bug: it throws nothing, and only the hash of its state shows the damage. */

import { violated } from '@gaios/testkit-base/internal';
import { groupIdxsOf } from '../goals.ts';
import { votersIn } from '../history.ts';
import type { Image } from '../images.ts';
import type { Platform } from '../platform.ts';
import type { Program } from '../program.ts';
import { rollOut } from '../operator.ts';

const LOOK_MS = 250;
/** Longer than it takes to replace three pods. */
const WATCH_MS = 40_000;

const fillJournals = async ({ site, writers }: Platform): Promise<void> => {
  for (let left = 8; left > 0; left--) {
    writers.writeEverywhere();
    await site.pass(200);
  }
};

/** As the nightly backup does. The nodes then delete the log, if the plan lets them hold little of it. */
const makeCheckpoints = async (platform: Platform): Promise<void> => {
  for (const node of platform.nodes)
    for (const groupIdx of groupIdxsOf(platform)) node.checkpoint(groupIdx).catch(() => {});
  await platform.site.pass(3_000, 10_000);
};

/** Returns the check that no replica with a wrong state gets its node ready, or gets a vote. It throws SimViolation. */
const watchStartupChecks = (platform: Platform): (() => void) => {
  const { site, history } = platform;
  const votersOf = (groupIdx: number): string[] =>
    votersIn(history.groups.get(groupIdx)?.members ?? []).map(({ storageId }) => storageId);
  /** The disks that have had a vote in each group with a right state. */
  const trusted = groupIdxsOf(platform).map((groupIdx) => new Set(votersOf(groupIdx)));
  /** A node that is ready already may get a further replica later. */
  const ready = new WeakSet<Program>();
  return () => {
    for (const program of platform.programs) {
      const { name, volume, journals, isReady } = program;
      for (const [groupIdx, { hasDropped }] of journals) {
        const votes = votersOf(groupIdx).includes(volume.disk.storageId);
        if (!hasDropped && votes) trusted[groupIdx]!.add(volume.disk.storageId);
        if (!hasDropped) continue;
        site.count('wrong state');
        const wrong = `although it has a wrong state in group ${groupIdx}`;
        if (votes && !trusted[groupIdx]!.has(volume.disk.storageId))
          violated('bad image', `${name} gets a vote, ${wrong}`);
        if (isReady && !ready.has(program) && (votes || groupIdx === 0))
          violated('bad image', `${name} gets ready, ${wrong}`);
      }
      if (isReady) ready.add(program);
    }
  };
};

/** A disk may have stored the wrong state. The manual then says to choose the state of another node. */
const resolveForks = async (platform: Platform): Promise<void> => {
  const { site, history, programs } = platform;
  for (const { node, image, isEnding } of programs) {
    if (node === undefined || image.drops !== undefined || isEnding) continue;
    for (const { groupIdx, forks = [] } of node.status().groups) {
      const isWrong = (nodeId: number): boolean => forks.some((fork) => fork.nodeId === nodeId);
      const voters = votersIn(history.groups.get(groupIdx)?.members ?? []);
      const kept = platform.nodes.find(
        ({ nodeId }) => !isWrong(nodeId) && voters.some((each) => each.nodeId === nodeId),
      );
      if (kept === undefined || !isWrong(node.nodeId)) continue;
      site.touch(`the operator keeps the state of node ${kept.nodeId} in group ${groupIdx}`);
      site.count('wrong state stored');
      await site.complete('a state is given up', node.reloadState(groupIdx, kept.nodeId));
      await site.complete('a state is kept', kept.keepState(groupIdx));
    }
  }
};

/** Faults are left out, since nobody waits for a comparison that they make impossible. */
const misreading = (drops: NonNullable<Image['drops']>) =>
  ({
    kind: 'exact',
    play: async (platform: Platform): Promise<void> => {
      const { site, writers } = platform;
      await fillJournals(platform);
      if (drops === 'checkpoints') await makeCheckpoints(platform);
      // A bug that shows only in new commands would pass any startup check.
      writers.isWriting = drops === 'checkpoints' && site.random.chance(0.5);
      const check = watchStartupChecks(platform);
      rollOut(platform, { drops });
      for (const endMs = site.nowMs + site.random.between(0.4, 1) * WATCH_MS; site.nowMs < endMs; check())
        await site.pass(LOOK_MS);
      writers.isWriting = false;
      rollOut(platform, {});
      for (
        let left = site.plan.hasDisks ? 3 : 0;
        left > 0 && platform.controller.lack !== undefined;
        left--
      ) {
        await site.pass(WATCH_MS / 2);
        await resolveForks(platform);
      }
    },
  }) as const;

export const misreadingEpisodes = {
  'image that misreads checkpoints': misreading('checkpoints'),
  'image that drops commands': misreading('commands'),
};
