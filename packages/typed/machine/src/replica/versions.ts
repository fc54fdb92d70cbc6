/** The versions of a machine that this process has, and which of them is in force (docs/typed/changing-machines.md). */

import { GaiosError } from '@gaios/sm-base';
import type { UpgradeEntry } from '../protocol/entry-kinds.ts';
import { lacksOldClass } from './replay/advice.ts';
import type { Definition } from './definition.ts';
import type { Member } from './members.ts';
import { strictOf, type Header, type Store, type Table } from './store.ts';

/** What the state records of each strict version that was in force. */
export interface VersionRecord extends Pick<UpgradeEntry, 'from' | 'to' | 'fields' | 'commands'> {
  /** Where it took effect. The log up to there needs the class of the version `from`. */
  readonly instanceId: number;
  /** The revision of the rules under which it took effect. Absent for revision 1. */
  readonly revision?: number;
  /** Only for a release: its hash, its label, and the agreed time of the switch. Its `fields` hold only `static groups`. */
  readonly release?: string;
  readonly label?: string;
  readonly atMs?: number;
  /** It is the first release of a machine that ran classes. */
  readonly isAdoption?: true;
  /** The agreed time of the last switch, up to this one, that has changed a key function. */
  readonly keysChangedMs?: number;
}

/** By `to`, oldest first. */
export const versionRecords = (store: Store): Table<VersionRecord> => store.table('versions');

/** How entries and the header name a version. 0 stands for none, and for a class that is not strict. */
export const entryVersionOf = (definition: Definition | undefined): number =>
  definition?.isStrict === true ? definition.version : 0;

/** Whether the machine has executed no entry. */
export const isNew = (header: Header): boolean => header.nowMs === 0 && strictOf(header).version === 0;

export class Versions {
  /** Oldest first. Only the oldest may be a class that is not strict. */
  readonly all: readonly Definition[];
  readonly newest: Definition;
  /** Whether some version sends or takes messages. */
  readonly hasMessages: boolean;
  readonly #keptIn: (store: Store, header: Header) => Definition;
  /** The version whose fields were found to be the recorded ones, or the release that was last in force. */
  #verified: Definition | undefined;

  /** `keptIn` loads the release that a store has in force. @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE */
  constructor(
    newest: Definition,
    definitionOf: (machine: object) => Definition,
    keptIn: (store: Store, header: Header) => Definition,
  ) {
    this.#keptIn = keptIn;
    const all = [newest];
    for (let each = newest.rules.previous; each !== undefined; each = all[0]?.rules.previous)
      all.unshift(definitionOf(each));
    checkCallables(all);
    this.all = all;
    this.newest = newest;
    this.hasMessages = all.some(
      (each) => each.namesOf('message').length + each.namesOf('internal').length > 0,
    );
  }

  /** The class that is not strict, if there is one. */
  get plain(): Definition | undefined {
    return this.all.find((each) => entryVersionOf(each) === 0);
  }

  /**
   * Undefined for a new machine that has only strict classes, until its first entry has chosen one.
   * @throws GaiosError MACHINE_VERSION_NEWER, MACHINE_VERSION_MISSING, MACHINE_FIELDS_CHANGED
   */
  inForce(store: Store, header: Header): Definition | undefined {
    const { version, release } = strictOf(header);
    if (version === 0) return isNew(header) ? this.plain : this.named(0);
    if (this.#verified?.version === version && this.#verified.release?.hash === release)
      return this.#verified;
    if (release !== undefined) return (this.#verified = this.#keptIn(store, header));
    const definition = this.named(version);
    checkFields(
      definition,
      definition.rules.fields ?? [],
      versionRecords(store).get(`${version}`)?.fields ?? [],
    );
    this.#verified = definition;
    return definition;
  }

  /** A switch has given the state to this object. */
  switched(definition: Definition): void {
    this.#verified = definition;
  }

  /**
   * The class for a version as entries name it.
   * @throws GaiosError MACHINE_VERSION_NEWER, MACHINE_VERSION_MISSING
   */
  named(version: number): Definition {
    const found = this.all.find((each) => entryVersionOf(each) === version);
    if (found === undefined) throw this.#missing(version);
    return found;
  }

  /** The class that executes an upgrade. @throws GaiosError as `inForce` does */
  target({ from, to }: UpgradeEntry): Definition {
    const target = this.named(to);
    if (from !== 0 && this.all[this.all.indexOf(target) - 1]?.version !== from) throw this.#missing(from);
    return target;
  }

  #missing(version: number): GaiosError {
    const { name, smId } = this.newest;
    const facts = { smId, version, versions: this.all.map((each) => each.version) };
    if (version === 0) return new GaiosError('MACHINE_VERSION_MISSING', lacksOldClass(name), { facts });
    const needs = `the data of ${name} needs version ${version} of the class, and this node has only version ${facts.versions.join(' and ')}`;
    if (version > entryVersionOf(this.newest))
      return new GaiosError('MACHINE_VERSION_NEWER', `${needs}. Deploy the newer code on this node`, {
        facts,
      });
    const advice = `Restore the class of version ${version}, and name it as \`static previous\` in the version after it`;
    return new GaiosError('MACHINE_VERSION_MISSING', `${needs}. ${advice}`, { facts });
  }
}

const GROUPS_FIELD = 'static groups = ';

export const isGroupsField = (field: string): boolean => field.startsWith(GROUPS_FIELD);

/** The number of groups is recorded and compared as a field of the state is. */
export const groupsFields = ({ groups }: Definition): string[] =>
  groups === 0 ? [] : [`${GROUPS_FIELD}${groups}`];

/** How a command or a view is called. Undefined for other members. */
export const formOf = (member: Member | undefined): string | undefined =>
  member?.kind === 'command' || member?.kind === 'view'
    ? `a ${member.kind} ${member.schema === undefined ? 'without' : 'with'} an argument`
    : undefined;

/**
 * A handle learns once how each member is called, and outlasts upgrades.
 * @throws GaiosError INVALID_ARGUMENT
 */
const checkCallables = (all: readonly Definition[]): void => {
  const first = new Map<string, { readonly form: string; readonly version: number }>();
  for (const { members, name: className, version } of all) {
    for (const [name, member] of members) {
      const form = formOf(member);
      if (form === undefined) continue;
      const earlier = first.get(name) ?? { form, version };
      first.set(name, earlier);
      if (earlier.form === form) continue;
      const detail =
        `${className}.${name} is ${form}, but in version ${earlier.version} it is ${earlier.form}. ` +
        'Running callers rely on the old form, so give the new member a different name';
      throw new GaiosError('INVALID_ARGUMENT', detail);
    }
  }
};

/** @throws GaiosError MACHINE_FIELDS_CHANGED */
export const checkFields = (
  { name, smId, version }: Definition,
  own: readonly string[],
  recorded: readonly string[],
): void => {
  const added = own.filter((field) => !recorded.includes(field));
  const removed = recorded.filter((field) => !own.includes(field));
  if (added.length + removed.length === 0) return;
  const changes = [...added.map((field) => `adds ${field}`), ...removed.map((field) => `removes ${field}`)];
  const groups = removed.find(isGroupsField);
  const detail =
    groups === undefined
      ? `${name} was changed without a new version: it ${changes.join(' and ')}. Undo the change, and make it in a new class ` +
        `with \`static version = ${version + 1}\` and \`static previous = ${name}\``
      : `the number of groups of ${name} has changed, so its keys would not find their data. Write \`${groups}\` again`;
  throw new GaiosError('MACHINE_FIELDS_CHANGED', detail, { facts: { smId, version, added, removed } });
};
