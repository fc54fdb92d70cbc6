/** Makes the objects of released classes, and brings the two sides of a switch together. */

import type { SwitchEntry } from '../protocol/entry-kinds.ts';
import { invalid, type SwitchTrial } from '@gaios/handles/internal';
import type { Definition, ReleaseRules } from '../replica/definition.ts';
import type { Release, ReleasedClass, TrialOptions } from '../replica/releases.ts';
import { REPLICA, type MachineReplica } from '../replica/replica.ts';
import type { Operation } from '../replica/rules.ts';
import type { Store } from '../replica/store.ts';
import { SharedSchemas } from '../schemas/shared-schemas.ts';
import { executeSwitch, trySwitch, type Side, type Switch } from './switch.ts';
import { NO_ENTRY, withContext } from './transactions.ts';
import type { UserState } from './user-state.ts';

/** Each process constructs its own object, so the fields of that must not depend on the real clock or on chance. */
const FIXED = { value: NO_ENTRY, header: { nowMs: 0 } };
const schemas = new SharedSchemas();

export class StrictReleases implements ReleaseRules, Side {
  readonly definition: Definition;
  readonly state: UserState;

  constructor(definition: Definition, state: UserState) {
    this.definition = definition;
    this.state = state;
  }

  definitionIn(release: Release, version: number): Definition {
    const { name, smId } = this.definition;
    const released = release.classes.get(smId) as ReleasedClass;
    const machine = withContext(FIXED, 0, () => this.state.sibling(released), release.level);
    if (machine === undefined)
      throw invalid(
        `${name} has moved between memory and SQLite, which a release cannot do. Extend the former base class again, and give the new class another smId`,
      );
    const { definition } = (machine as { [REPLICA](): MachineReplica })[REPLICA]();
    definition.release = release;
    definition.version = version;
    // Checks the class.
    void sideOf(definition).state.migrations;
    schemas.giveTo(definition);
    return definition;
  }

  switchFrom(old: Definition | undefined, operation: Operation, entry: SwitchEntry): boolean {
    return executeSwitch(operation, entry, this.#from(old));
  }

  trySwitchFrom(
    old: Definition | undefined,
    options: { readonly groupIdx: number } & TrialOptions,
    read: <T>(body: (store: Store) => T) => T,
  ): Omit<SwitchTrial, 'version'> {
    const context = { value: NO_ENTRY, header: { nowMs: options.nowMs } };
    return trySwitch({ context, ...options }, read, this.#from(old));
  }

  #from(old: Definition | undefined): Switch {
    return { old: old && sideOf(old), next: this };
  }
}

const sideOf = ({ releases }: Definition): Side => releases as StrictReleases;
