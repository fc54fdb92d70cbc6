/** Planted bugs in finding and healing damage to a machine's database (verify/README.md, "Damage"). */

import { bug, checkpoint, engine, probe, type ByDamage, type PlantedBug } from './bug.ts';

const quiet: ByDamage = {
  by: 'damage',
  given: {
    voters: 3,
    learners: 0,
    spares: 0,
    simulatedMs: 1_500,
    faults: false,
    tuning: { checkpointEveryInstances: 5, checkpointRestMs: 0 },
  },
};

const GATE = checkpoint('retention/gate');

export const damageBugs = {
  // The gate for deletions
  'foreign-checkpoint-deleted': bug(
    'damage',
    'a node deletes the checkpoints of a log that it has lost',
    probe('lostLog'),
    {
      file: checkpoint('store/folder-moves'),
      find: 'if (to === goneOf(from)) await',
      replace: 'if (to === goneOf(from) || parentOf(to) !== parentOf(from)) await',
    },
  ),
  'other-history-purged': bug(
    'damage',
    'a scheduled purge deletes the set-aside checkpoints of another cluster',
    probe('lostLog'),
    { file: GATE, find: '!proof.isManual && ', replace: '!proof.isManual && data.ageMs < 0 && ' },
  ),
  'young-folder-purged': bug(
    'damage',
    'a purge deletes a set-aside folder that is younger than its age',
    probe('lostLog'),
    {
      file: GATE,
      find: ' && data.ageMs >= proof.olderThanMs',
      replace: '',
    },
  ),
  'held-checkpoint-deleted': bug(
    'damage',
    'the gate ignores the holds of checkpoints',
    probe('fallbackAfterRestart'),
    {
      file: GATE,
      find: 'checkpoint === data.id',
      replace: "checkpoint === ''",
    },
  ),
  'only-checkpoint-deleted': bug(
    'damage',
    'once some log is deleted, a checkpoint counts as its own successor',
    {
      by: 'simulator',
      given: { mix: 'checkpoints', voters: 1, learners: 0, spares: 0, faults: false },
      seeds: 6,
    },
    {
      file: checkpoint('store/store'),
      find: '.slice(0, -this.keep)',
      replace: '.filter(() => newest.manifest.instanceId > 30)',
    },
    {
      file: checkpoint('store/store'),
      find: 'free.length >= this.list(by.groupIdx).length',
      replace: 'false',
    },
  ),
  // B1
  'unchecked-checkpoint-sent': bug(
    'damage',
    'a node sends a checkpoint before it is checked',
    probe('uncheckedCheckpoint'),
    {
      file: checkpoint('transfer/provider'),
      find: 'this.#ports.isChecked?.(checkpoint) !== false',
      replace: 'checkpoint !== undefined',
    },
  ),
  'fallback-forgotten': bug(
    'damage',
    'after a restart, unchecked checkpoints displace the last sound one',
    probe('fallbackAfterRestart'),
    { file: engine('checkpoints/group-checkpoints'), find: 'usable.at(-1);', replace: 'usable.at(0);' },
  ),
  'start-installs-unchecked': bug(
    'damage',
    'the only voter replaces its log by a checkpoint of its own that is not checked',
    probe('damagedCheckpointAboveLog'),
    { file: engine('checkpoints/group-start'), find: ' && !hasLog && ', replace: ' && ' },
    { file: engine('checkpoints/group-start'), find: 'await this.#isChecked(checkpoint)', replace: 'true' },
  ),
  'log-cut-before-check': bug(
    'damage',
    'the log is deleted up to a checkpoint that is not checked',
    probe('uncheckedCheckpoint'),
    {
      file: GATE,
      find: '  if (!proof.isChecked) return false;\n',
      replace: '',
    },
  ),
  // B2
  'indexes-not-examined': bug('damage', 'an examination does not compare indexes with their tables', quiet, {
    file: 'packages/sm-sqlite-base/src/checkpoints/examination.ts',
    find: "'PRAGMA integrity_check(' + what",
    replace: "'PRAGMA quick_check(' + what",
  }),
  // B3
  'damaged-replica-serves-on': bug(
    'damage',
    'a replica goes on with a database that is found damaged',
    quiet,
    {
      file: engine('healing/group-healing'),
      find: 'if (damage !== undefined) return damage;',
      replace: 'void damage;',
    },
  ),
  'rebuild-ends-early': bug('damage', 'a rebuilt machine lacks its last operations', quiet, {
    file: engine('healing/rebuild'),
    find: '  }\n  await executeDue();',
    replace: '  }',
  }),
} as const satisfies Readonly<Record<string, PlantedBug>>;
