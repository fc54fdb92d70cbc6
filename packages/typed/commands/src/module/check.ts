/** Checks the typed machines of a module or a release as a node does when it starts. */

import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { replicaOf, smIdOf } from '@gaios/machine';
import { MachineNames, makeReleased } from '@gaios/serving/internal';
import type { StateMachine } from '@gaios/sm-base';
import type { TypedHooks } from '@gaios/cli-base/tools/internal';
import { openedOf } from './release.ts';

export const checkMachines: TypedHooks['checkMachines'] = (group, machines, { built, performers = [] }) => {
  // The folder is not created here, because few machines need it yet, and the file system may be read-only.
  const directory = join(tmpdir(), `gaios-check-${randomUUID()}`);
  const release = built && openedOf(built);
  const released: StateMachine[] = [];
  try {
    if (release !== undefined)
      for (const smId of release.classes.keys()) {
        released.push(makeReleased(release, smId, directory, release.load));
        // A switch makes the same call, which also checks the migrations.
        replicaOf(released.at(-1))?.definition.releases?.definitionIn(release, 1);
      }
    for (const machine of released) group.add(machine);
    const names = new MachineNames();
    for (const machine of [...machines, ...released]) {
      const replica = replicaOf(machine);
      if (replica === undefined) continue;
      names.add(replica);
      // A node makes the same call, which also checks the class.
      replica.take(0);
      for (const [Class, effect] of performers)
        if (smIdOf(Class) === replica.smId) replica.checkEffect(effect);
    }
  } finally {
    for (const machine of released) replicaOf(machine)?.release();
    rmSync(directory, { recursive: true, force: true });
  }
};
