/** What a check of a deployment has covered of each machine, over all groups, and what it has left out. */

import { replicaOf, type Definition } from '@gaios/machine';
import { printable, type StateMachine } from '@gaios/sm-base';
import { classNameOf } from '@gaios/backups/restore/internal';
import { groupsText } from '../table.ts';
import type { Upgraded } from './migration.ts';

type Handlers = Readonly<Record<'expected' | 'run', Set<string>>>;

export interface MachineCoverage {
  readonly smId: number;
  readonly name: string;
  readonly groups: number[];
  commands: number;
  /** The groups in which its state was migrated as a node does when it opens or loads it. */
  readonly migrated: number[];
  readonly upgrades: (Upgraded & { readonly groupIdx: number })[];
}

/** The field of a member that holds the code which an entry can run. */
const CODE = ['handler', 'continuation'];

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

  /** Notes which handlers of the machine run from now on. The entries do not tell, since timers fire within any of them. */
  watch(machine: StateMachine): void {
    for (const definition of replicaOf(machine)?.versions.all ?? []) this.#watch(definition);
  }

  /** A new release is in force. All its handlers should run. */
  follow(definition: Definition): void {
    this.#watch(definition);
    this.expect(definition, undefined);
  }

  #watch(definition: Definition): void {
    const { run } = this.#handlersOf(definition);
    for (const [name, member, field, code] of codeOf(definition)) {
      const noting = (...parameters: unknown[]): unknown => {
        run.add(name);
        return code(...parameters);
      };
      Reflect.set(member, field, noting);
    }
  }

  /** The handlers of this version should have run. `before`: the deployed class, whose handlers are the only old ones. */
  expect(definition: Definition, before: Definition | undefined): void {
    const { expected } = this.#handlersOf(definition);
    for (const [name] of codeOf(definition)) if (before?.members.has(name) !== false) expected.add(name);
  }

  #handlersOf({ machine, version, release }: Definition): Handlers {
    const ofClass = version === 1 ? '' : ` (version ${version})`;
    const key = `${classNameOf(machine)}${release === undefined ? ofClass : ' (new release)'}`;
    const found = this.#handlers.get(key) ?? { expected: new Set(), run: new Set() };
    this.#handlers.set(key, found);
    return found;
  }
}

type Code = (...parameters: unknown[]) => unknown;

const codeOf = ({ members }: Definition): [name: string, member: object, field: string, code: Code][] =>
  [...members].flatMap(([name, member]) =>
    CODE.filter((field) => member.kind !== 'view' && typeof Reflect.get(member, field) === 'function').map(
      (field): [string, object, string, Code] => [name, member, field, Reflect.get(member, field) as Code],
    ),
  );
