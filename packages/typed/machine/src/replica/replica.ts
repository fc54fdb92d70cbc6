/**
 * What all kinds of machines have in common: it passes each entry to the version of the class that is in force, and lets
 * the node read what is committed. It calls nobody but its observer, so a replay does nothing outside the state.
 */

import { decodeValue } from '@gaios/codec';
import { countExactFits } from '@gaios/codec/internal';
import { GaiosError } from '@gaios/sm-base';
import { whyLosesData } from '../source/unsaved-fields.ts';
import { withTestClock } from '../determinism/test-clock.ts';
import { WriteHash } from '../hashes/writes.ts';
import { onlyReplays } from './replay/advice.ts';
import { LegacyDefinition } from './replay/definition.ts';
import { STRICT } from '../protocol/classes.ts';
import {
  formatCursor,
  resultReply,
  type MemberDescription,
  type Reply,
  type SwitchTrial,
  type MachineStatus,
} from '@gaios/handles/internal';
import { HAS_TYPED_CODE } from '@gaios/sm-base/internal';
import type { Entry, SwitchEntry } from '../protocol/entry-kinds.ts';
import { decodeEntry, describeEntry, nonceOf, seedOf, shortNonceOf } from '../protocol/entry.ts';
import type { CommandContext, MachineEffect, MachineTimer } from '../protocol/members.ts';
import { Definition, type DefinitionParts, type ReleaseRules } from './definition.ts';
import { eventsAfter, EventTimes } from './feed.ts';
import { reasonOf } from './handlers.ts';
import { assertInvariants } from './invariants.ts';
import type { MachineLimits } from './limits.ts';
import { Outcomes } from './outcomes.ts';
import { AnswerAges, purge, type PurgeOfFiles } from './purge.ts';
import {
  releaseRows,
  type LoadRelease,
  type Release,
  type TrialOptions,
  type VoidSwitch,
} from './releases.ts';
import { DONE, statusReply } from './replies.ts';
import { NO_OBSERVER, type Adapted, type Observer, type Operation } from './rules.ts';
import { closeSession, openSession } from './sessions.ts';
import { SkipState } from './skips.ts';
import { countsOf } from './status.ts';
import { strictOf, type Header, type Store, type StoredEffect } from './store.ts';
import { isNew, versionRecords, Versions, type VersionRecord } from './versions.ts';

/** The `query` that a machine answers. The argument has passed `check`. */
export interface ViewQuery {
  readonly name: string;
  readonly argument: Uint8Array;
  readonly gid: number;
  /** The encoded `Caller`. */
  readonly caller?: Uint8Array | undefined;
  /** The version whose schema has checked the argument. If another one is in force, the reply is `early`. */
  readonly version?: number;
  /** Calls the handler of a strict machine in place of the replica, for example under a time limit. */
  readonly around?: ((handler: () => unknown) => unknown) | undefined;
  /**
   * Whether this is a live view. Its reply is then marked as shareable between callers, if the view never reads
   * `at.caller`.
   */
  readonly isLive?: boolean;
}

export interface ReplicaParts extends DefinitionParts {
  /** Calls `body` with the committed state. Throws if the machine serves nothing. */
  readonly read: <T>(groupIdx: number, body: (store: Store) => T) => T;
  /** Closes the machine's files. */
  readonly release?: () => void;
  readonly purge?: PurgeOfFiles;
}

const EARLY = statusReply('early');

/** The released classes that have passed the trial for a new machine in memory, which is the same in every group. */
const beginInMemory = new WeakSet<object>();

/** The key of the method by which a machine hands out its replica. Registered, for machines of another copy of Gaios. */
export const REPLICA: unique symbol = Symbol.for('gaios.replica');

/**
 * The replica of a typed machine, or undefined for a state machine that works on bytes.
 * @throws GaiosError INVALID_ARGUMENT if the machine's members are invalid
 */
export const replicaOf = (machine: unknown): MachineReplica | undefined =>
  (machine as { [REPLICA]?: () => MachineReplica } | null | undefined)?.[REPLICA]?.().collected();

// A node that starts from here on loads the plug-in of typed machines.
Reflect.defineProperty(globalThis, HAS_TYPED_CODE, { value: true });

export class MachineReplica {
  readonly smId: number;
  /** The definition of the newest class that this process has loaded. It executes no entry of a release. */
  readonly definition: Definition;
  readonly outcomes = new Outcomes();
  readonly eventTimes = new EventTimes();
  readonly answerAges = new AnswerAges();
  readonly skipping: SkipState;
  observer: Observer = NO_OBSERVER;
  /** The replica that runs this object's handlers. For a `static previous`, it is that of the newest class. */
  host: MachineReplica = this;
  /** Set by a node. It returns the present, in ms since 1970. */
  clock: (() => number) | undefined;
  /** Set by `gaios dev`, outside any node. A checkpoint that is loaded is then fitted to the class (strict/adapt.ts). */
  adapted: Adapted | undefined;
  /** The edited release that takes the place of the one in the checkpoint. It is used only with `adapted`. */
  adaptedTo: Release | undefined;
  /** Set by a node that uses releases. Without it, no code from a log or a state is ever run. */
  loadRelease: LoadRelease | undefined;
  /** How often this object's state may have changed, and how often it was replaced. Other replicas have other counts. */
  changes = 0;
  loads = 0;
  /**
   * Whether it has written or loaded a text that Gaios 0.7.0 and earlier could write wrongly. Its hashes may then rightly
   * differ from theirs.
   */
  isProneToShortWrites = false;
  readonly #parts: ReplicaParts;
  #versions: Versions | undefined;
  /** The last answer of `describe`, which each HTTP request needs. */
  #described: { readonly inForce: Definition; readonly members: readonly MemberDescription[] } | undefined;
  /** The version in force as last read, so that a call need not read the state to find out. */
  #inForce: Definition | undefined;
  #groupIdx: number | undefined;
  #isTaken = false;
  /** Of the entry that is being executed, if the witness is to hear of it. */
  #writes: WriteHash | undefined;

  /** @throws GaiosError INVALID_ARGUMENT */
  constructor(parts: ReplicaParts) {
    this.#parts = parts;
    this.definition = STRICT in parts.machine ? new Definition(parts) : new LegacyDefinition(parts);
    this.smId = this.definition.smId;
    this.skipping = new SkipState(this.hasFiles);
  }

  get name(): string {
    return this.definition.name;
  }

  /** The versions of this machine. They are collected on first use, since the object must be fully constructed. */
  get versions(): Versions {
    return (this.#versions ??= new Versions(
      this.definition,
      (machine) => {
        const previous = replicaOf(machine) as MachineReplica;
        previous.host = this;
        return previous.definition;
      },
      (store, header) => {
        const { version, release } = strictOf(header);
        const bytes = releaseRows(store).get('code') as Uint8Array;
        return this.#releases.definitionIn(this.#load(bytes, release as string), version);
      },
    ));
  }

  /** Checks the class and those before it. */
  collected(): this {
    void this.versions;
    return this;
  }

  /**
   * Claims the machine for the node that is going to run it. A second node, or a second incarnation of the group, is refused,
   * since it would execute its log on top of the state of the first.
   * @throws GaiosError INVALID_ARGUMENT
   */
  take(groupIdx: number): void {
    this.serve(groupIdx);
    const facts = { groupIdx, smId: this.smId };
    if (!this.definition.isStrict)
      throw new GaiosError('INVALID_ARGUMENT', onlyReplays(this.name), { facts });
    // A release is checked when it is built from a module. One that was built before may be in a log.
    const isChecked = this.loadRelease === undefined && !this.definition.isRecipe;
    const loss = isChecked ? whyLosesData(this.definition.machine.constructor) : undefined;
    if (loss !== undefined) throw new GaiosError('INVALID_ARGUMENT', loss, { facts });
    const detail = `this ${this.name} was already given to a node: create a new instance in each call of stateMachines`;
    if (this.#isTaken) throw new GaiosError('INVALID_ARGUMENT', detail, { facts });
    this.#isTaken = true;
  }

  /** The machine has no state any more, or has never run, so it may be taken again. */
  emptied(): void {
    this.#isTaken = false;
    this.replaced();
  }

  /** The machine has another state than the one that it has built, such as that of a checkpoint. */
  replaced(): void {
    this.skipping.reset();
    this.eventTimes.clear();
    this.answerAges.clear();
    this.changes++;
    this.loads++;
    this.#inForce = undefined;
  }

  /** @throws GaiosError INVALID_ARGUMENT if the object is used for a second group */
  serve(groupIdx: number): void {
    this.#groupIdx ??= groupIdx;
    if (this.#groupIdx === groupIdx) return;
    const detail = `this ${this.name} already serves group ${this.#groupIdx}: create a new instance for group ${groupIdx}`;
    throw new GaiosError('INVALID_ARGUMENT', detail, { facts: { groupIdx, smId: this.smId } });
  }

  get hasFiles(): boolean {
    return this.#parts.release !== undefined;
  }

  get purgeOfFiles(): PurgeOfFiles | undefined {
    return this.#parts.purge;
  }

  /** Decodes an entry for the console, which does not import this package. */
  describeEntry(value: Uint8Array): Readonly<Record<string, unknown>> {
    return describeEntry(value);
  }

  /** Called when the node has closed. */
  release(): void {
    this.#parts.release?.();
  }

  // What a base class passes on from its handlers

  timer<Payload>(handler: (payload: Payload, at: CommandContext) => void): MachineTimer<Payload> {
    return this.definition.timer(handler);
  }

  effect<Payload>(): MachineEffect<Payload> {
    return this.definition.effect();
  }

  emit(event: unknown): void {
    this.definition.emit(event);
  }

  setLimits(changes: Partial<MachineLimits>): void {
    this.definition.setLimits(changes);
  }

  // Execution

  /**
   * Executes one entry. If this throws, the store and the user's state are half changed, unless `skipping` knows the
   * error. Only a strict machine needs the entry's position.
   */
  execute(
    store: Store,
    value: Uint8Array,
    nowMs: number,
    instanceId = 0,
    batchIndex = 0,
    clusterVersion?: 1 | 2,
  ): Reply {
    this.changes++;
    const held = this.skipping.begin(store, value, instanceId, batchIndex);
    if (held !== undefined) return held;
    const exactFits = countExactFits();
    this.#writes = undefined;
    const reply = this.outcomes.end(
      this.#execute(this.outcomes.begin(store), value, nowMs, instanceId, clusterVersion),
    );
    if (countExactFits() !== exactFits) this.isProneToShortWrites = true;
    this.#tellWitness(value, instanceId);
    return this.skipping.end(store, value, reply);
  }

  #tellWitness(value: Uint8Array, instanceId: number): void {
    const { outcomes, skipping } = this;
    if (this.#writes === undefined || skipping.hasOverflows) return;
    // An earlier process may have finished the handler, if the operator has accepted that loss.
    if (skipping.hasSkips) return outcomes.witness?.drop();
    const hash = outcomes.hashOfLast(seedOf(value), this.#writes.sum);
    outcomes.witness?.executed({ instanceId, nonce: shortNonceOf(value), hash });
  }

  /** Runs the handlers of an entry on a store that is going to be rolled back. This object and its observer keep no trace. */
  tryEntry(store: Store, value: Uint8Array, nowMs: number): void {
    const entry = decodeEntry(value);
    const header = { ...store.readHeader(), nowMs };
    const rules = this.versions.inForce(store, header)?.rules;
    if (entry === undefined || rules === undefined) return;
    const unobserved = { observer: NO_OBSERVER, skipping: new SkipState(true) };
    const operation = { store, header, value, instanceId: 0, effects: 0, handlers: 0, ...unobserved };
    this.#migrating(() => rules.execute(operation, entry), 'trial');
  }

  #execute(
    store: Store,
    value: Uint8Array,
    nowMs: number,
    instanceId: number,
    clusterVersion?: 1 | 2,
  ): Reply {
    const entry = decodeEntry(value);
    if (entry === undefined) return statusReply('undecodable');
    const header = store.readHeader();
    if ((entry.version ?? 0) !== strictOf(header).version) return EARLY;
    const { observer, skipping } = this;
    const operation: Operation = {
      store,
      header,
      value,
      instanceId,
      observer,
      skipping,
      effects: 0,
      handlers: 0,
      clusterVersion,
      writes: undefined,
    };
    if (entry.kind === 'switch') return this.#migrating(() => this.#switch(operation, entry, nowMs));
    const definition = this.#definitionFor(store, header, entry);
    if (definition === undefined) return EARLY;
    // The code of a release comes from the log, and so cannot be edited.
    if (
      this.outcomes.witness !== undefined &&
      definition.release === undefined &&
      definition.isStrict &&
      !definition.isRecipe
    )
      operation.writes = this.#writes = new WriteHash();
    header.nowMs = nowMs;
    definition.adoptRevision(header, entry);
    const { eventsEmitted } = header;
    const reply =
      entry.kind === 'purge'
        ? resultReply(purge(definition.rules, operation, entry, this.purgeOfFiles))
        : apply(definition, operation, entry);
    assertInvariants(header, eventsEmitted);
    if (header.eventsEmitted > eventsEmitted) this.eventTimes.emitted(eventsEmitted + 1, header);
    this.answerAges.executed(store, header, entry.kind === 'purge');
    store.writeHeader(header);
    return reply;
  }

  /** The result says whether the release has taken effect. A void switch leaves a new machine new. */
  #switch(operation: Operation, entry: Entry & SwitchEntry, nowMs: number): Reply {
    const { store, header: stored, instanceId } = operation;
    const { to, hash, bytes } = entry;
    const { version } = strictOf(stored);
    if (to <= version || (version === 0 && !isNew(stored))) return EARLY;
    const release = this.#load(bytes, hash);
    const old = version === 0 ? undefined : this.versions.inForce(store, stored);
    const next = release.classes.has(this.smId) ? this.#releases.definitionIn(release, to) : undefined;
    const header = { ...stored, nowMs };
    (next ?? this.definition).adoptRevision(header, entry);
    const hasSwitched = next?.releases?.switchFrom(old, { ...operation, header }, entry) === true;
    if (hasSwitched) this.versions.switched(next);
    else if (old !== undefined) releaseRows(store).put('void', { to, hash, instanceId, atMs: nowMs });
    if (hasSwitched || old !== undefined) store.writeHeader(header);
    this.#inForce = undefined;
    return resultReply(hasSwitched);
  }

  #migrating<T extends object>(body: () => T, name?: 'check' | 'trial'): T {
    return this.observer.migrating?.(body, name) ?? body();
  }

  /** @throws GaiosError MACHINE_VERSION_MISSING, and what the loader throws */
  #load(bytes: Uint8Array, hash: string): Release {
    if (this.loadRelease !== undefined) return this.loadRelease(bytes, hash);
    throw this.#withoutReleases();
  }

  get #releases(): ReleaseRules {
    const { releases } = this.definition;
    if (releases === undefined) throw this.#withoutReleases();
    return releases;
  }

  #withoutReleases(): GaiosError {
    const detail =
      `${this.name} runs under a release, and this process was given it as a class. ` +
      'Name the module of the class as `machines` (docs/typed/changing-machines.md)';
    return new GaiosError('MACHINE_VERSION_MISSING', detail, { facts: { smId: this.smId } });
  }

  /** The definition that executes an entry. Undefined for an upgrade whose turn it is not, which is then void. */
  #definitionFor(store: Store, header: Header, entry: Entry): Definition | undefined {
    const { versions } = this;
    if (entry.kind !== 'upgrade') return versions.inForce(store, header) ?? versions.named(0);
    const { version, release } = strictOf(header);
    if (release !== undefined) return undefined;
    this.#inForce = undefined;
    const isItsTurn = entry.from === 0 ? isNew(header) : version === 0 || version === entry.from;
    return isItsTurn ? versions.target(entry) : undefined;
  }

  // What the node uses

  /**
   * The definition that is in force in a group. Undefined for a new strict machine, until its first entry has chosen a
   * version.
   * @throws GaiosError MACHINE_VERSION_NEWER, MACHINE_VERSION_MISSING, MACHINE_FIELDS_CHANGED
   */
  inForce(groupIdx: number): Definition | undefined {
    return (this.#inForce ??= this.read(groupIdx, (store) =>
      this.versions.inForce(store, store.readHeader()),
    ));
  }

  /** What a switch to this release would do now. It changes nothing, and must be called between two operations. */
  trySwitch(
    groupIdx: number,
    { release, to, ...options }: { readonly release: Release; readonly to: number } & TrialOptions,
  ): SwitchTrial {
    const header = this.header(groupIdx);
    const { version } = strictOf(header);
    const refusal = (error: string): SwitchTrial => ({ version, migrations: 0, error });
    if (version === 0 && !isNew(header)) return refusal(`${this.name} still runs a Machine or SqliteMachine`);
    const released = release.classes.get(this.smId);
    if (released === undefined) return refusal(`the release has no class for ${this.name}`);
    const isBlank = version === 0 && !this.hasFiles;
    if (isBlank && beginInMemory.has(released)) return { version, migrations: 0 };
    const old = version === 0 ? undefined : this.inForce(groupIdx);
    const read = <T>(body: (store: Store) => T): T => this.read(groupIdx, body);
    try {
      const { releases } = this.#releases.definitionIn(release, to);
      const trial = this.#migrating(
        () => (releases as ReleaseRules).trySwitchFrom(old, { ...options, groupIdx }, read),
        options.skipsMigrations === true ? 'check' : 'trial',
      );
      if (isBlank && trial.error === undefined) beginInMemory.add(released);
      return { version, ...trial };
    } catch (error) {
      return refusal(reasonOf(error));
    }
  }

  /** The last switch, if it was void. A new machine records none. */
  voidSwitch(groupIdx: number): VoidSwitch | undefined {
    return this.read(groupIdx, (store) => store.readHeader().strict && releaseRows(store).get('void'));
  }

  /** The version of the class that is in force; 0 for a strict machine that has executed nothing. */
  version(groupIdx: number): number {
    return this.inForce(groupIdx)?.version ?? 0;
  }

  isStrict(groupIdx: number): boolean {
    return this.inForce(groupIdx)?.isStrict ?? true;
  }

  /** Returns the number of the release in force, or 0 if there is none yet. Undefined without `loadRelease`. */
  releaseInForce(groupIdx: number): number | undefined {
    if (this.loadRelease === undefined) return undefined;
    const { strict } = this.header(groupIdx);
    return strict?.release === undefined ? 0 : strict.version;
  }

  /** The strict versions that were in force, oldest first. */
  history(groupIdx: number): readonly VersionRecord[] {
    return this.read(groupIdx, (store) =>
      strictOf(store.readHeader()).version === 0 ? [] : versionRecords(store).first(Infinity),
    );
  }

  /**
   * Lists the members that can be called. It includes those of later versions, so that their callers learn that they
   * have to wait.
   */
  describe(inForce: Definition = this.definition): readonly MemberDescription[] {
    if (this.#described?.inForce !== inForce)
      this.#described = { inForce, members: this.#membersFrom(inForce) };
    return this.#described.members;
  }

  #membersFrom(inForce: Definition): readonly MemberDescription[] {
    const { all } = this.versions;
    const described = new Map<string, MemberDescription>();
    const later = inForce.release === undefined ? all.slice(all.indexOf(inForce) + 1) : [this.definition];
    for (const { members } of [inForce, ...later])
      for (const [name, member] of members) {
        if (described.has(name) || !('schema' in member)) continue;
        described.set(name, {
          name,
          kind: member.kind,
          takesArgument: member.schema !== undefined,
          ...(member.keyFunction && { derivesKey: true }),
        });
      }
    return [...described.values()];
  }

  /**
   * The argument as it goes into the log or the query, by the schema of the newest version.
   * @throws GaiosError UNKNOWN_NAME, INVALID_ARGUMENT
   */
  check(kind: 'command' | 'view', name: string, argument: Uint8Array): Uint8Array | Promise<Uint8Array> {
    return this.definition.check(kind, name, argument);
  }

  /** @throws GaiosError UNKNOWN_NAME if no version has the effect */
  checkEffect(name: string): void {
    if (![...this.versions.all, this.#inForce].some((each) => each?.find('effect', name)))
      this.definition.member('effect', name);
  }

  /** @throws GaiosError MACHINE_QUERY_FAILED, NOT_ENCODABLE, VALUE_TOO_LARGE */
  view(groupIdx: number, query: unknown): Reply {
    const { name, argument, gid, version, caller, around, isLive } = (query ?? {}) as ViewQuery;
    if (typeof name !== 'string' || !ArrayBuffer.isView(argument))
      throw new GaiosError('INVALID_ARGUMENT', `call the views of ${this.name} through node.machine`);
    return this.read(groupIdx, (store) => {
      const header = store.readHeader();
      const definition = this.versions.inForce(store, header) ?? this.definition;
      if (version !== undefined && version !== definition.version) return EARLY;
      const cursor = formatCursor({ gid, groupIdx, smId: this.smId, number: header.eventsEmitted });
      const { observer } = this;
      const at = { nowMs: header.nowMs, cursor };
      let reply: Reply | undefined;
      let isPublic = isLive === true;
      const onCaller = isPublic ? (): void => void (isPublic = false) : undefined;
      observer.handlerBegan?.('view', name, caller);
      try {
        const value = decodeValue(argument);
        observer.viewHint?.(value);
        reply = withTestClock(this, () =>
          definition.rules.view(name, value, at, observer, caller, around, onCaller),
        );
        return isPublic ? { isPublic: true, ...reply } : reply;
      } finally {
        observer.handlerEnded?.(reply);
      }
    });
  }

  /** Calls `body` with the committed state, which must not be changed. */
  read<T>(groupIdx: number, body: (store: Store) => T): T {
    return this.#parts.read(groupIdx, body);
  }

  header(groupIdx: number): Readonly<Header> {
    return this.read(groupIdx, (store) => store.readHeader());
  }

  /** When the next timer that can fire is due; Infinity if there is none. */
  nextTimerMs(groupIdx: number): number {
    const rules = this.inForce(groupIdx)?.rules;
    return this.read(groupIdx, (store) => rules?.nextTimerMs(store, store.readHeader()) ?? Infinity);
  }

  eventsAfter(groupIdx: number, number: number): readonly Uint8Array[] | 'compacted' | 'ahead' {
    return this.read(groupIdx, (store) => eventsAfter(store, store.readHeader(), number));
  }

  effectsAfter(groupIdx: number, position: number): readonly Pick<StoredEffect, 'position' | 'name'>[] {
    return this.read(groupIdx, (store) => store.effectsAfter(position));
  }

  effectAt(groupIdx: number, position: number): StoredEffect | undefined {
    return this.read(groupIdx, (store) => store.effect(position));
  }

  status(groupIdx: number, wallMs: number): MachineStatus {
    const { smId, name } = this;
    const version = this.version(groupIdx);
    const counts = this.read(groupIdx, (store) => countsOf(store, wallMs));
    // A release with messages may take effect at any time, also during a backup.
    const hasMessages = this.versions.hasMessages || this.loadRelease !== undefined;
    return { smId, name, version, ...counts, ...(hasMessages && { hasMessages }) };
  }
}

const apply = ({ rules }: Definition, operation: Operation, entry: Entry): Reply => {
  const { store, header, value } = operation;
  if (entry.kind === 'groups') return resultReply((header.groups ||= entry.groups));
  if (entry.kind === 'open') openSession(store, header, nonceOf(value), entry.owner);
  else if (entry.kind === 'close') closeSession(store, header, entry.session, entry.owner);
  else return rules.execute(operation, entry);
  return DONE;
};
