/** Planted leaks, and schedules that stop (verify/README.md, "Leftovers" and "Long runs"). */

import {
  backups,
  bug,
  checkpoint,
  master,
  operations,
  services,
  type ByLeftovers,
  type PlantedBug,
} from '../bug.ts';

const three = { voters: 3, learners: 0, spares: 0, groups: 1 } as const;

/** Nodes fall behind all the time, and get checkpoints. */
const shipping: ByLeftovers = {
  by: 'leftovers',
  name: 'kv',
  given: {
    ...three,
    mix: 'checkpoints',
    simulatedMs: 6_000,
    faults: { kinds: ['leftBehind'], everyMs: 1_500 },
  },
};

/** Long enough for the first backup and the first purge, and for 256 heartbeats. */
const halfMinute: ByLeftovers = {
  by: 'leftovers',
  name: 'hours',
  given: { ...three, simulatedMs: 30_000, faults: false },
};

/** One voter sends no heartbeats, so its time is cheap. */
const alone: ByLeftovers = {
  by: 'leftovers',
  name: 'hours',
  given: { ...three, voters: 1, simulatedMs: 900_000, faults: false },
};

const FETCHER = checkpoint('transfer/fetcher');
const PURGES = operations('purge/node-purges');

export const leftoverBugs = {
  // Q1
  'offer-held-for-ever': bug('leftovers', 'the hold of an offer that is not taken never lapses', shipping, {
    file: checkpoint('base/timeouts'),
    find: 'offerHoldMs: 2_000,',
    replace: 'offerHoldMs: Infinity,',
  }),
  'installed-checkpoint-stays-pinned': bug('leftovers', 'an installation keeps its pin', shipping, {
    file: FETCHER,
    find: 'this.#ready?.release();',
    replace: '',
  }),

  // Q2
  'transfer-never-ends': bug('leftovers', 'a receiver that has caught up does not become idle', shipping, {
    file: FETCHER,
    find: "groupIdx, from, id });\n    this.#state = 'idle';",
    replace: 'groupIdx, from, id });',
  }),

  // Q3
  'removed-checkpoint-stays': bug('leftovers', 'an old checkpoint is only renamed', shipping, {
    file: checkpoint('store/folder-moves'),
    find: 'if (to === goneOf(from)) await this.#files.remove(to);',
    replace: '',
  }),

  // Q4
  'purge-doubles-its-timer': bug('leftovers', 'each purge starts another loop of timers', halfMinute, {
    file: PURGES,
    find: 'start(): void {\n    this.#timer?.cancel();',
    replace: 'start(): void {',
  }),

  // Q5
  'answered-request-stays': bug('leftovers', 'a request to a peer is kept after its answer', halfMinute, {
    file: services('machines/router'),
    find: 'this.#waiting.delete(id);',
    replace: '',
  }),

  // Q6
  'every-heartbeat-remembered': bug('leftovers', 'a node forgets no heartbeat that it has sent', halfMinute, {
    file: master('holdings'),
    find: 'this.#sent.delete(seq - SENT_MAX);',
    replace: '',
  }),

  // H2
  'one-backup-only': bug('schedules', 'any backup counts for the current interval', alone, {
    file: backups('backups/schedule'),
    find: 'this.#intervalOf(atMs) >= this.#intervalOf(this.#parts.clock.wallMs())',
    replace: 'atMs > 0',
  }),

  // H3
  'one-purge-only': bug('schedules', 'a scheduled purge is not repeated', alone, {
    file: PURGES,
    find: 'node.clock.monotonicMs() + everyMs / ATTEMPTS_PER_INTERVAL;',
    replace: 'Infinity;',
  }),
} as const satisfies Record<string, PlantedBug>;
