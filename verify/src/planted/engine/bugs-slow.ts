/** Planted bugs that take a slow disk or slow code for dead (verify/README.md, "Trouble ends with its cause"). */

import type { SlowDisks } from '../../trouble/slow-disks.ts';
import { bug, core, engine, probe, threads, type ByTrouble, type PlantedBug } from '../bug.ts';

const disks = (kind: SlowDisks['kind']): ByTrouble => ({
  by: 'trouble',
  cause: 'slowDisks',
  given: { kind },
});
const costs: ByTrouble = { by: 'trouble', cause: 'costlyOperations' };

const DISKS = engine('peers/slow-disks');

export const slowBugs = {
  // Z1 and Z2
  'every-slow-disk-stands-aside': bug(
    'trouble',
    'a node with a slow disk stands aside, although the others are no better',
    disks('all disks slow'),
    { file: DISKS, find: ' && this.#othersDoBetter(waitedMs);', replace: ';' },
  ),
  'needed-disk-stands-aside': bug(
    'trouble',
    'a node with a slow disk leaves its groups to nodes that are down',
    disks('needed disk slow'),
    {
      file: DISKS,
      find: 'peer === undefined ? isReachedByPeer(nodeId) :',
      replace: 'peer === undefined ? isReachedByPeer(nodeId) || nodeId > 0 :',
    },
  ),
  'recovered-disk-unreported': bug(
    'trouble',
    "a leader whose disk hangs keeps the lead, since it has not heard that its peers' disks have recovered",
    probe('lostDiskReport'),
    { file: DISKS, find: 'return isAwaited ? ', replace: 'return isAwaited && lastMs < 0 ? ' },
  ),
  'election-outruns-its-disks': bug(
    'trouble',
    'a candidate begins again before the promises are on disk',
    disks('slow disks elect'),
    {
      file: core('replica'),
      find: '(slowDisks?.electionDelayMs ?? 0)',
      replace: '(slowDisks === undefined ? 0 : 0)',
    },
  ),
  'rival-with-slow-disks-outbid': bug(
    'trouble',
    'a node outbids a candidate that waits for slow disks',
    disks('slow disks elect'),
    {
      file: engine('leadership/elections'),
      find: 'electionDelayMs > 0 ? Math.max(promised, highestSeen) : promised',
      replace: 'Math.max(promised, 0 * highestSeen)',
    },
  ),
  'rebuild-needs-batches': bug(
    'trouble',
    'a machine without executeBatch is rebuilt without its operations',
    costs,
    {
      file: engine('healing/rebuild'),
      find: '(await feeder.feed(due)).length',
      replace: 'feeder.takesBatches ? (await feeder.feed(due)).length : due.length',
    },
  ),

  // Z4
  'slow-disks-get-no-traffic': bug(
    'trouble',
    'no node is ready for traffic while all disks are slow',
    disks('all disks slow'),
    {
      file: engine('runtime/status'),
      find: '!peers.liveness.disks.isOutrun',
      replace: 'peers === undefined',
    },
  ),
  'rebuild-blames-quorum': bug('trouble', 'callers of a group that rebuilds are told NO_QUORUM', costs, {
    file: engine('requests/no-leader'),
    find: "return { code: 'TIMEOUT',",
    replace: "return { code: 'NO_QUORUM',",
  }),

  // Z5
  'limit-covers-batch': bug('trouble', 'a batch gets the time of one operation', probe('shortOperations'), {
    file: threads('worker-side'),
    find: 'Math.min(countOf(given[0] as PackedBatch), BATCH_LIMITS_MAX)',
    replace: 'Math.min(countOf(given[0] as PackedBatch), BATCH_LIMITS_MAX, 1)',
  }),
  'interrupted-batch-stays-whole': bug(
    'trouble',
    'a batch that was interrupted is tried again whole',
    probe('interruptedBatch'),
    {
      file: threads('thread-machine'),
      find: 'Math.min(count, each.count)',
      replace: 'Math.max(count, each.count)',
    },
  ),
  'stuck-thread-awaited': bug(
    'trouble',
    'all groups of a thread wait until it has exited',
    probe('stuckThread'),
    {
      file: threads('thread'),
      find: 'setTimer(EXIT_MS,',
      replace: 'setTimer(Infinity,',
    },
  ),
  'held-store-opened-again': bug(
    'trouble',
    'a store is opened while a stuck thread may still write to it',
    probe('stuckThread'),
    {
      file: threads('pool'),
      find: 'if (thread.heldGroups.size > 0) this.#stuck.set(thread, number);',
      replace: '',
    },
  ),
} as const satisfies Record<string, PlantedBug>;
