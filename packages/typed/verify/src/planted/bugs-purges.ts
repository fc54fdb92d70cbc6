/** Planted bugs in purges (verify/README.md, "Purges"). */

import { engine, machine, operations } from '@gaios/verify/planted/bug';
import { bug, probe, type ByPurges, type PlantedBug } from './bug.ts';

const tuning = { heartbeatIntervalMs: 60, electionTimeoutMs: 300 };
const calm = {
  voters: 1,
  learners: 0,
  spares: 0,
  groups: 1,
  simulatedMs: 5_000,
  faults: false,
  tuning,
} as const;

const callers: ByPurges = { by: 'purges', name: 'purge-callers', given: calm };
const longer: ByPurges = { ...callers, given: { ...calm, simulatedMs: 12_000 } };
const onSqlite: ByPurges = { ...callers, name: 'sqlite-purge-callers' };
const bank: ByPurges = { by: 'purges', name: 'purge-messages', given: { ...calm, simulatedMs: 3_000 } };
const busyBank: ByPurges = { ...bank, given: { ...calm, groups: 2, operationsPerSecond: 40 } };
const withCrashes: ByPurges = {
  ...bank,
  given: { ...calm, voters: 3, operationsPerSecond: 3, faults: { kinds: ['crash'], everyMs: 1_000 } },
};

const SESSIONS = machine('replica/sessions');

/** Planted bugs in purges (verify/README.md, "Purges"). */
export const purgeBugs = {
  // P1
  'purged-command-runs-again': bug('purges', 'a purged session forgets which commands have run', callers, {
    file: SESSIONS,
    find: '{ ...old, owner, bytes: 0 }',
    replace: '{ ...old, owner, bytes: 0, last: old.floor - 1 }',
  }),
  'purged-key-runs-again': bug('purges', 'a repeat does not find the tombstone of its key', onSqlite, {
    file: machine('strict/idempotency'),
    find: 'tombstones(store).get(hashedName(id))',
    replace: 'tombstones(store).get(id)',
  }),

  // A2
  'purge-renews-quota': bug('callers', 'purged sessions do not count against the quota', longer, {
    file: SESSIONS,
    find: 'if (sessions > 0 && header.isPurged)',
    replace: 'if (sessions < 0 && header.isPurged)',
  }),

  // P2
  'purge-drops-outcomes': bug(
    'purges',
    'a purge drops outcomes that the sender has not confirmed',
    probe('lateEmptyDelivery'),
    {
      file: machine('strict/inbox'),
      find: 'sender.unconfirmed.slice(Math.max(0, at))',
      replace: 'messages.length === 0 ? [] : sender.unconfirmed.slice(Math.max(0, at))',
    },
  ),

  // P3
  'purge-cuts-beyond-checkpoint': bug('purges', 'a purge cuts all the log that has been executed', busyBank, {
    file: engine('checkpoints/cleaning'),
    find: 'if (!replica.truncate(below)) return;',
    replace: 'if (!replica.truncate(this.#group.executor.executedUpTo + 1)) return;',
  }),

  // P4
  'purge-keeps-results': bug('purges', 'a tombstone still holds the result', callers, {
    file: machine('replica/replies'),
    find: "if (status === 'result') return purged();",
    replace: "if (status === 'result') return reply;",
  }),
  'purge-ignores-age': bug('purges', 'a purge erases replies that are newer than it was told', longer, {
    file: machine('replica/purge'),
    find: 'ageMs === 0 ? Infinity',
    replace: 'ageMs >= 0 ? Infinity',
  }),

  // P5
  'purge-keeps-checkpoints': bug('purges', 'a purge leaves the older checkpoints', bank, {
    file: engine('checkpoints/purge'),
    find: 'if (!(await this.#shared.store.removeBefore(checkpoint)))',
    replace: 'if (checkpoint.groupIdx < 0)',
  }),
  'purge-without-unlinked-member': bug(
    'purges',
    'a purge passes by a member to which its node has no link',
    probe('purgeWithoutLink'),
    {
      file: operations('purge/purge-run'),
      find: 'this.#lose(nodeId, error);\n      }\n      await Promise.all(',
      replace:
        "if (!reasonOf(error).includes('no link')) this.#lose(nodeId, error);\n      }\n      await Promise.all(",
    },
  ),
  'purge-without-member': bug('purges', 'a purge succeeds although a member is down', withCrashes, {
    file: operations('purge/purge-run'),
    find: 'if (this.#problems.length > 0) throw',
    replace: 'if (this.#problems.some(({ nodeId }) => !this.down.has(nodeId))) throw',
  }),
} as const satisfies Record<string, PlantedBug>;
