/** Lets a class that ships with Gaios correct its handlers without a new version (docs/internals/machines.md, "Revisions"). */

import { featuresOf, type Features } from '../protocol/features.ts';
import { replicaOf } from '../replica/replica.ts';
import type { PendingChanges } from './pending-changes.ts';

/** The features with which a command or timer of this strict machine is running. It has none at any other time. */
export const featuresInForce = (machine: object): Features =>
  featuresOf((replicaOf(machine)?.definition.changes as PendingChanges | undefined)?.revision ?? 1);
