/** Planted bugs in the order across groups (docs/internals/invariants.md, "Order across groups"). */

import { backups, bug, engine, type ByBackups, type PlantedBug } from '../bug.ts';

/** The seed draws only the calls, the delays, and how far the clocks differ. */
const calm: ByBackups = {
  by: 'backups',
  given: { voters: 3, learners: 0, spares: 0, simulatedMs: 2_000, operationsPerSecond: 100, faults: false },
};

export const backupBugs = {
  'moment-holds-nothing': bug('backups', 'a replica goes on after the marker of a backup', calm, {
    file: engine('checkpoints/moments'),
    find: '    if (this.#own?.id === id && this.#own.end !== undefined) return endHold(this.#own.end);',
    replace: "    if (this.#own?.end !== 'cancel') return endHold('release');",
  }),
  'moment-released-early': bug('backups', 'a group goes on as soon as its own marker is chosen', calm, {
    file: backups('backups/moment-responder'),
    find: '    return marking.chosen;',
    replace: '    return marking.chosen.finally(() => void moments.release(id, holdMs).catch(() => {}));',
  }),
  'seen-time-ignored': bug('time', 'a leader stamps its own clock, whatever the caller has seen', calm, {
    file: engine('peers/timestamps'),
    find: 'seenMs > this.#latestMs ? seenMs : checkedMs;',
    replace: 'Math.min(seenMs, checkedMs);',
  }),
} as const satisfies Readonly<Record<string, PlantedBug>>;
