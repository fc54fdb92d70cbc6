/**
 * Warns of one state machine object that serves several groups, as is usual in phxpaxos. Each group has its own order and
 * checkpoints, so a common state goes wrong. The object is not refused, since it may keep a separate state for each group.
 */

import { CONTENTS, type StateMachine } from '@gaios/sm-base';
import type { Telemetry } from '../api/telemetry.ts';

export class SharedMachines {
  readonly #telemetry: Pick<Telemetry, 'warn'>;
  readonly #firstGroups = new WeakMap<object, number>();
  readonly #warnedSmIds = new Set<number>();

  constructor(telemetry: Pick<Telemetry, 'warn'>) {
    this.#telemetry = telemetry;
  }

  check(groupIdx: number, machines: readonly StateMachine[]): void {
    // The machines of Gaios have `CONTENTS`, and keep their groups apart.
    for (const machine of machines.filter((each) => !(CONTENTS in each))) {
      const { smId } = machine;
      const first = this.#firstGroups.get(machine) ?? groupIdx;
      this.#firstGroups.set(machine, first);
      if (first === groupIdx || this.#warnedSmIds.has(smId)) continue;
      this.#warnedSmIds.add(smId);
      this.#telemetry.warn(
        `groups ${first} and ${groupIdx} have the same object as state machine ${smId}. Unless it keeps a separate state for each group, ` +
          'a restart or a checkpoint can lose its writes. Make a new object for each group',
        { groupIdx, smId },
      );
    }
  }
}
