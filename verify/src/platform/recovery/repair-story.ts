/** How a lost quorum and its online repair go. */

import type { SeededRandom } from '@gaios/testkit-base';

export const absences = ['dead', 'frozen', 'cut off'] as const;

export const returns = [
  'before the plan',
  'before the confirmation',
  'before the restart',
  'during the restart',
  'between two restarts',
  'after the repair',
  'never',
] as const;

export interface RepairStory {
  /** What has happened to the lost hosts. Those that are cut off still reach each other. */
  readonly absence: (typeof absences)[number];
  readonly returns: (typeof returns)[number];
  /** The survivors miss the last writes before the loss. */
  readonly lags: boolean;
  /** The platform starts empty pods in place of the lost ones. */
  readonly replaces: boolean;
  /** One of several survivors is away when the operator plans, so the plan names only the others. */
  readonly missesSurvivor: boolean;
  /** The operator restarts the survivors one by one. Otherwise, they all exit at once, as with `--restart`. */
  readonly restartsByHand: boolean;
  /** The operator types the command again after each restart. */
  readonly repeats: boolean;
}

export const drawStory = (random: SeededRandom): RepairStory => ({
  absence: random.pick(absences),
  returns: random.pick([...returns, 'during the restart', 'after the repair', 'after the repair']),
  lags: random.chance(0.5),
  replaces: random.chance(0.5),
  missesSurvivor: random.chance(0.2),
  restartsByHand: random.chance(0.6),
  repeats: random.chance(0.6),
});
