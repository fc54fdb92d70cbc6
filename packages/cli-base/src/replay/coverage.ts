/** What a check of a deployment has covered of each machine, over all groups, and what it has left out. */

import type { MigrationCost } from '@gaios/handles/internal';
import { printable, type StateMachine } from '@gaios/sm-base';
import { classNameOf } from '@gaios/backups/restore/internal';
import { groupsText } from '../table.ts';

export type Handlers = Readonly<Record<'expected' | 'run', Set<string>>>;

export interface Upgraded {
  /** 0: the machine had executed nothing. */
  readonly from: number;
  readonly to: number;
  /** The pending timers and effects whose names are gone. */
  readonly deadLetters: number;
  /** The hash of the release, if it is a switch. `to` is then only the next number. */
  readonly release?: string;
  /** Only for a switch with a migration. */
  readonly cost?: MigrationCost;
}

export interface MachineCoverage {
  readonly smId: number;
  readonly name: string;
  readonly groups: number[];
  commands: number;
  /** The groups in which its state was migrated as a node does when it opens or loads it. */
  readonly migrated: number[];
  readonly upgrades: (Upgraded & { readonly groupIdx: number })[];
}

export class Coverage {
  readonly #machines = new Map<number, MachineCoverage>();
  /** By text: the groups to which it applies. */
  readonly #omissions = new Map<string, Set<number>>();
  /** By class and version: the handlers that a deployment may have changed, and those that have run. */
  readonly #handlers = new Map<string, Handlers>();

  get machines(): readonly MachineCoverage[] {
    return [...this.#machines.values()];
  }

  /** Sentences. */
  get notChecked(): string[] {
    const omissions = [...this.#omissions].map(([text, groups]) =>
      text.replaceAll('{groups}', groupsText([...groups])),
    );
    const unused = [...this.#handlers].flatMap(([name, { expected, run }]) => {
      const names = [...expected].filter((each) => !run.has(each)).map(printable);
      return names.length === 0 ? [] : `These handlers of ${name} never ran: ${names.join(', ')}.`;
    });
    return [...omissions, ...unused];
  }

  of(machine: StateMachine): MachineCoverage {
    const { smId } = machine;
    const name = classNameOf(machine);
    const found = this.#machines.get(smId) ?? {
      smId,
      name,
      groups: [],
      commands: 0,
      migrated: [],
      upgrades: [],
    };
    this.#machines.set(smId, found);
    return found;
  }

  /** `{groups}` in the text stands for all groups of which it is said. */
  omit(text: string, ...groupIdxs: readonly number[]): void {
    const groups = this.#omissions.get(text) ?? new Set();
    for (const groupIdx of groupIdxs) groups.add(groupIdx);
    this.#omissions.set(text, groups);
  }

  /** Returns the handlers of one version of a class. `name` is what the report calls that version. */
  handlersOf(name: string): Handlers {
    const found = this.#handlers.get(name) ?? { expected: new Set(), run: new Set() };
    this.#handlers.set(name, found);
    return found;
  }
}
