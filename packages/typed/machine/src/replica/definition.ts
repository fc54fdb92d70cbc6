/** One version of a machine: an object of the user's class, its members by name, and what its handlers may call. */

import { encodeState, encodeValue } from '@gaios/codec';
import { GaiosError, printable } from '@gaios/sm-base';
import { staticGroupsOf, STRICT } from '../protocol/classes.ts';
import type { Entry, SwitchEntry } from '../protocol/entry-kinds.ts';
import { invalid, smIdOf, type SwitchTrial } from '@gaios/handles/internal';
import { API_LEVEL } from '../protocol/features.ts';
import type { MachineEffect, MachineMessage, StrictTimer } from '../protocol/members.ts';
import { MESSAGE_BYTES_MAX } from '../protocol/messages.ts';
import { revisionOf } from '../protocol/revisions.ts';
import { isSameMachine, targetOf } from './address.ts';
import type { StrictLimits } from './limits.ts';
import { asMember, checkHandler, collectMembers, versionOf } from './members.ts';
import type { EffectMember, KeyFunction, Member, MemberOf, MessageMember, TimerMember } from './members.ts';
import type { Release, TrialOptions } from './releases.ts';
import type { Changes, Operation, Rules } from './rules.ts';
import type { Header, Store } from './store.ts';
import { validate } from '@gaios/schemas/internal';

/** The recipes have the smIds above this one. */
export const RECIPES_ABOVE = 99_000_000;

export interface DefinitionParts {
  readonly machine: object;
  /** The prototype of the class of Gaios that the machine extends. */
  readonly base: object;
}

interface StrictClass {
  [STRICT](definition: Definition): Rules;
}

/** `old` is the version in force; undefined for a new machine. */
export interface ReleaseRules {
  /**
   * A new object of the release's class for this machine, which uses the same store.
   * @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE
   */
  definitionIn(release: Release, version: number): Definition;
  /** Returns whether this object has taken the state over. */
  switchFrom(old: Definition | undefined, operation: Operation, entry: SwitchEntry): boolean;
  trySwitchFrom(
    old: Definition | undefined,
    at: { readonly groupIdx: number } & TrialOptions,
    read: <T>(body: (store: Store) => T) => T,
  ): Omit<SwitchTrial, 'version'>;
}

export class Definition {
  readonly machine: object;
  readonly smId: number;
  /** The class's `static version`. Under a release, it is the number of the release. */
  version: number;
  /** The release that has the class, or undefined for a class of this process. */
  release: Release | undefined;
  readonly isStrict: boolean = true;
  /** The class's `static groups`; 0 if it has none, or is not strict. */
  readonly groups: number;
  /** Set while a handler runs that may change the machine. */
  changes: Changes | undefined;
  /** Whether the machine's values may hold dates and buffers. */
  protected readonly isExact: boolean = true;
  readonly #parts: DefinitionParts;
  #members: ReadonlyMap<string, Member> | undefined;
  #keyFunctions: ReadonlyMap<string, KeyFunction> | undefined;
  #rules: Rules | undefined;
  #offersWatch: boolean | undefined;
  #name: string | undefined;
  /** Of the members that handlers use. */
  readonly #names = new Map<Member, string>();

  /** @throws GaiosError INVALID_ARGUMENT */
  constructor(parts: DefinitionParts) {
    this.#parts = parts;
    this.machine = parts.machine;
    this.smId = smIdOf(parts.machine.constructor);
    this.version = versionOf(parts.machine.constructor);
    this.groups = staticGroupsOf(parts.machine.constructor);
  }

  /** The API level of its release. Undefined for a class of this process. */
  get level(): number | undefined {
    return this.release && (this.release.level ?? API_LEVEL);
  }

  /** Whether the class is a recipe, and no subclass of one. It then has no code of the user. */
  get isRecipe(): boolean {
    return this.smId > RECIPES_ABOVE && Object.hasOwn(this.machine.constructor, 'smId');
  }

  get name(): string {
    return (this.#name ??= printable(this.machine.constructor.name));
  }

  /**
   * The fields of a subclass do not exist while the constructor of its base runs, so they are collected later.
   * @throws GaiosError INVALID_ARGUMENT
   */
  get members(): ReadonlyMap<string, Member> {
    if (this.#members !== undefined) return this.#members;
    const members = collectMembers(this.machine, this.#parts.base);
    this.checkNames([this.machine.constructor.name, ...members.keys()]);
    this.#members = members;
    for (const [name, member] of members) if (!('schema' in member)) this.#names.set(member, name);
    return this.#members;
  }

  /** @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE */
  get rules(): Rules {
    void this.members;
    return (this.#rules ??= this.createRules());
  }

  /** The rules for switching releases. A class that is not strict has none. */
  get releases(): ReleaseRules | undefined {
    return (this.rules as { readonly releases?: ReleaseRules }).releases;
  }

  protected createRules(): Rules {
    return (this.machine as StrictClass)[STRICT](this);
  }

  /** Names appear in messages, logs and the labels of metrics. @throws GaiosError INVALID_ARGUMENT */
  protected checkNames(names: readonly string[]): void {
    const bad = names.find((name) => printable(name) !== name);
    if (bad !== undefined) throw invalid(`the name "${printable(bad)}" has a control character: rename it`);
  }

  /** A newer revision of the rules applies from the entry that names it. */
  adoptRevision(header: Header, entry: Entry): void {
    if (revisionOf(entry) > revisionOf(header)) header.revision = revisionOf(entry);
  }

  namesOf(kind: Member['kind']): string[] {
    return [...this.members].filter(([, member]) => member.kind === kind).map(([name]) => name);
  }

  /** The key function of each member that derives its key, by the member's name. */
  get keyFunctions(): ReadonlyMap<string, KeyFunction> {
    return (this.#keyFunctions ??= new Map(
      [...this.members].flatMap(([name, member]) =>
        'keyFunction' in member ? [[name, member.keyFunction] as const] : [],
      ),
    ));
  }

  /** Whether clients without a caller may watch all its events. */
  get offersWatch(): boolean {
    return (this.#offersWatch ??=
      this.namesOf('feed').length === 0 ||
      this.offersWatchToCallers ||
      this.#unfilteredWatch === 'withoutCaller');
  }

  /** An event may be about any user, so only the class can say that all users may see it. */
  get offersWatchToCallers(): boolean {
    return this.#unfilteredWatch === true;
  }

  get #unfilteredWatch(): unknown {
    return Reflect.get(this.machine.constructor, 'unfilteredWatch');
  }

  /** The names that the log records once every voter has them. */
  get commands(): string[] {
    return [...this.namesOf('command'), ...this.namesOf('internal')];
  }

  find<K extends Member['kind']>(kind: K, name: string): MemberOf<K> | undefined {
    const member = this.members.get(name);
    return member?.kind === kind ? (member as MemberOf<K>) : undefined;
  }

  /** @throws GaiosError UNKNOWN_NAME */
  member<K extends Member['kind']>(kind: K, name: string): MemberOf<K> {
    const member = this.find(kind, name);
    if (member !== undefined) return member;
    const known = this.namesOf(kind);
    const shown = printable(name.slice(0, 80));
    const detail = `${this.name} has no ${kind} "${shown}"; it has ${printable(known.join(', ')) || 'none'}`;
    throw new GaiosError('UNKNOWN_NAME', detail, { facts: { smId: this.smId, name: shown, known } });
  }

  /**
   * The argument as it goes into the log or the query.
   * @throws GaiosError UNKNOWN_NAME, and as `validate` does
   */
  check(
    kind: 'command' | 'view' | 'feed',
    name: string,
    argument: Uint8Array,
  ): Uint8Array | Promise<Uint8Array> {
    return validate(name, this.member(kind, name).schema, argument, this.isExact);
  }

  // What handlers use

  timer<Payload>(handler: unknown): StrictTimer<Payload> {
    const member: TimerMember & StrictTimer<Payload> = asMember({
      kind: 'timer',
      handler: checkHandler('timer', handler),
      set: (key: string, atMs: number, payload?: unknown): void => {
        const changes = this.#current('set');
        const name = this.#nameOf(member);
        if (typeof key !== 'string' || typeof atMs !== 'number')
          throw invalid(`${printable(name)}.set takes a string as key and a number as time`);
        changes.setTimer(name, key, atMs, this.#encode(payload, 'payload'));
      },
      after: (key: string, durationMs: number, payload?: unknown): void => {
        const changes = this.#current('after');
        const name = this.#nameOf(member);
        // A handler may catch this error and store its text, so a new wording would change the replay of old entries.
        if (changes.setDuration === undefined) throw invalid(`${name}.after needs a strict machine`);
        if (typeof key !== 'string' || typeof durationMs !== 'number')
          throw invalid(`${name}.after takes a string as key and a number of milliseconds`);
        changes.setDuration(name, key, durationMs, this.#encode(payload, 'payload'));
      },
      cancel: (key: string): boolean => {
        const changes = this.#current('cancel');
        const name = this.#nameOf(member);
        if (typeof key !== 'string') throw invalid(`${printable(name)}.cancel takes a string`);
        return changes.cancelTimer(name, key);
      },
    });
    return member;
  }

  effect<Payload, Result>(continuation?: unknown): MachineEffect<Payload, Result> {
    const member: EffectMember & MachineEffect<Payload, Result> = asMember({
      kind: 'effect',
      continuation: continuation === undefined ? undefined : checkHandler('continuation', continuation),
      add: (payload?: unknown): string => {
        const changes = this.#current('add');
        const encoded = this.#encode(payload, 'payload');
        return changes.addEffect(this.#nameOf(member), encoded);
      },
    });
    return member;
  }

  readonly message = (receiver: unknown, name: unknown, continuation: unknown): MachineMessage => {
    if (typeof receiver !== 'function' || 'smId' in receiver || typeof name !== 'string')
      throw invalid("define a message as this.message(() => TheClass, 'its internal command')");
    const member: MessageMember & MachineMessage = asMember({
      kind: 'message',
      continuation: continuation === undefined ? undefined : checkHandler('continuation', continuation),
      send: (value: unknown, address?: unknown): string => {
        const changes = this.#current('send') as Required<Changes>;
        const own = this.#nameOf(member);
        const to = targetOf(own, receiver(), address);
        const payload = encodeValue(value, { name: 'payload', exact: true, bytesMax: MESSAGE_BYTES_MAX });
        // The machines of a release share their version numbers, as the groups of one machine do.
        const isToItself =
          this.release === undefined
            ? isSameMachine(this.machine.constructor, receiver())
            : this.release.classes.get(to.smId) === receiver();
        return changes.send(to, { member: own, name, payload, isToItself });
      },
    });
    return member;
  };

  emit(event: unknown): void {
    this.#current('emit').emit(this.#encode(event, 'event'));
  }

  setLimits(changes: Partial<StrictLimits>): void {
    this.#current('setLimits').setLimits(changes);
  }

  /**
   * A handler may wrap an argument that just passed the limits, and must not fail for that. The encoding of states has no
   * limits, and `decodeState` reads both.
   */
  #encode(value: unknown, name: string): Uint8Array {
    const exact = this.isExact;
    try {
      return encodeValue(value, { name, exact });
    } catch (error) {
      if (error instanceof GaiosError && error.code === 'VALUE_TOO_LARGE')
        return encodeState(value, { exact });
      throw error;
    }
  }

  #nameOf(member: Member): string {
    const name = this.#names.get(member);
    if (name !== undefined) return name;
    throw invalid(`each ${member.kind} must be a public field, whose name is stored`);
  }

  #current(what: string): Changes {
    if (this.changes !== undefined) return this.changes;
    throw invalid(`${what} changes the machine: use it only in a command or a timer`);
  }
}
