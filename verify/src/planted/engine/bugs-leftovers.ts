/** Planted leaks, and schedules that stop (docs/internals/invariants.md, "Leftovers" and "Long runs"). */

import { bug, master, operations, services, type ByLeftovers, type PlantedBug } from '../bug.ts';

const three = { voters: 3, learners: 0, spares: 0, groups: 1 } as const;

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

const PURGES = operations('purge/node-purges');

export const leftoverBugs = {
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
    file: operations('backups/schedule'),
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
