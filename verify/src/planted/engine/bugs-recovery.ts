/** Bugs that let an online repair leave two histories or destroy one, and that let a wrong state pass a rollout. */

import type { Plan } from '../../platform/plan.ts';
import type { RepairStory } from '../../platform/recovery/repair-story.ts';
import { checkpoint, engine, operations, type PlantedBug } from '../bug.ts';
import { by, TUNING } from './bugs-autopilot.ts';

const story = (given: Partial<RepairStory>): RepairStory => ({
  absence: 'dead',
  returns: 'after the repair',
  lags: false,
  replaces: false,
  missesSurvivor: false,
  restartsByHand: true,
  repeats: false,
  ...given,
});

/** Groups 0 and 1 have different voters. */
const SPREAD: Partial<Plan> = { pods: 4, groupCount: 3 };

/** A new replica comes from a checkpoint. */
const SHORT_LOG: Partial<Plan> = {
  tuning: { ...TUNING, checkpointEveryInstances: 40, holdLogCount: 10, cleanSettleMs: 5_000 },
};

const noStartupCheck = {
  file: engine('audits/bytes/startup-check'),
  find: 'isMajority(this.#judges.length,',
  replace: 'isMajority(0,',
};

export const recoveryBugs = {
  'old-generation-serves-on': by(
    'repair of group 0',
    { story: story({}) },
    'hosts that return after a repair serve as a second cluster',
    {
      file: engine('identity/fencing'),
      find: 'own.boundAt > 0 && other',
      replace: 'own.boundAt < 0 && other',
    },
  ),
  'late-repair-is-applied': by(
    'repair of another group',
    { ...SPREAD, story: story({ absence: 'cut off', returns: 'during the restart' }) },
    'a node applies a repair although the voters that it shuts out answer',
    {
      file: operations('repair/pending'),
      find: 'if (returned !== undefined) telemetry',
      replace: 'if (returned === 0) telemetry',
    },
  ),
  'shut-out-replica-is-deleted': by(
    'repair of another group',
    { ...SPREAD, story: story({ lags: true }) },
    'voters that return after a repair delete the writes that it has lost',
    {
      file: checkpoint('retention/gate'),
      find: "if (data.kind === 'replica' && data.isShutOut === true) return false;",
      replace: '',
    },
  ),
  'misread-checkpoint-is-fit': by(
    'image that misreads checkpoints',
    SHORT_LOG,
    'a new node is fit before its state has been compared',
    noStartupCheck,
  ),
  'changed-execute-is-fit': by(
    'image that drops commands',
    { hasDisks: true, asksNode: true },
    'a node that restarts on its disk is ready before its state has been compared',
    noStartupCheck,
  ),
} satisfies Record<string, PlantedBug>;
