/**
 * What `pnpm model --plant` can change: the planted bugs of the core (planted/bugs.ts), and the replica's own
 * assertions. The assertions are no bugs, but they would end a search before a broken rule shows.
 */

import type { PlantedBug } from '@gaios/typed-verify/planted/bug';
import type { Mutation } from '@gaios/verify/mutation/loader';
import { core } from '@gaios/verify/planted/bug';
import { plantedBugs, withoutAssertions, type BugName } from '../lists/bugs.ts';

const isOfTheCore = ([, { change }]: [string, PlantedBug]): boolean =>
  change.every(({ file }) => file.startsWith('packages/core/'));

const ofTheCore = Object.fromEntries(
  Object.entries<PlantedBug>(plantedBugs)
    .filter(isOfTheCore)
    .map(([name, { change }]) => [name, change]),
) as unknown as Readonly<Record<BugName, readonly Mutation[]>>;

const assertions = {
  'no-assertions': withoutAssertions,
  /** Removes only the assertion on ballots in rule 4. */
  'no-assertion-L2': [
    {
      file: core('state/invariants'),
      find: 'acceptor.promised >= configurationBallot',
      replace: 'acceptor.promised >= 0 * configurationBallot',
    },
  ],
} as const satisfies Readonly<Record<string, readonly Mutation[]>>;

export const modelMutations: Readonly<Record<ModelMutation, readonly Mutation[]>> = {
  ...ofTheCore,
  ...assertions,
};

export type ModelMutation = BugName | keyof typeof assertions;
