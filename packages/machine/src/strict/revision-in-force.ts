/** Lets a class that ships with Gaios correct its handlers without a new version (docs/internals/machines.md, "Revisions"). */

import { replicaOf } from '../replica/replica.ts';
import type { PendingChanges } from './pending-changes.ts';

/** The revision under which a command or timer of this strict machine is running. It is 1 at any other time. */
export const revisionInForce = (machine: object): number =>
  (replicaOf(machine)?.definition.changes as PendingChanges | undefined)?.revision ?? 1;
