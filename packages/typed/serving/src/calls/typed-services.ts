/**
 * Serves the calls of a node's typed machines, and runs the leader's work for them. This layer is stacked on the node's
 * services: the engine tells it about groups and peers, and it passes each such call on to the services below.
 */

import { replicaOf, type MachineReplica, type MachineStatus } from '@gaios/machine';
import type { MachineService } from '@gaios/handles/internal';
import { setTestClock, type CallRules } from '@gaios/machine/internal';
import { allowReaders, delayCommits } from '@gaios/sm-base/internal';
import { GaiosError, type Identity, type SMCtx, type StateMachine } from '@gaios/sm-base';
import type { AddingGroup, ControlledGroup, GroupInfo } from '@gaios/engine/internal';
import {
  type Performer,
  type PerformOptions,
  type MachinesStatus,
  type KeptRelease,
  liveQueuesOf,
  type NodeRequest,
  type Guard,
  type RequestOptions,
  type MachinesContext,
  CommandOrder,
  type PluginServices,
  type SharedWithPlugin,
  type ServicesOfHandles,
  type SkipRecord,
  type ReleasesStatus,
} from '@gaios/services/internal';
import { Catalog } from '../catalog/catalog.ts';
import { smNameOf } from '../catalog/names.ts';
import { Linger } from '../machines/commands/linger.ts';
import { EffectDrain } from '../leader/effect-drain.ts';
import { finishWork } from '../leader/finish-work.ts';
import { MessageRelay } from '../leader/message-relay.ts';
import { checkPerformer } from './performers.ts';
import { Receivers } from '../leader/receivers.ts';
import { EffectRunner, type Registration } from '../leader/effect-runner.ts';
import { AllGroups } from '../machines/trials/all-groups.ts';
import { RELEASE_TOPIC } from '../releases/peer-releases.ts';
import type { ReleasedMachines } from '../releases/released-machines.ts';
import { AdoptingSwitches } from '../classes/adoption.ts';
import { Targets } from '../releases/targets.ts';
import { TrialMarkers } from '../machines/trials/markers.ts';
import { TrialRecords, TRIALS_TOPIC } from '../machines/trials/trial-records.ts';
import { UpgradeTrials } from '../machines/trials/upgrade-trials.ts';
import { guardingFields } from '../releases/new-arguments.ts';
import type { SharedServices } from '../machines/local-machine.ts';
import { PeerCode } from '../machines/peer-code.ts';
import { SchemaCalls } from '../machines/commands/schema-calls.ts';
import { PerformerCalls } from '../machines/performer-calls.ts';
import type { MachinePurge } from '../machines/purge/machine-purge.ts';
import { MachineEndpoint } from './endpoint.ts';
import { Stopwatch } from '../leader/stopwatch.ts';
import { Ticker } from '../leader/ticker.ts';
import { SkipCoordinator, type SkipsParts } from '../skips/skips.ts';
import { UserCode } from '../machines/hangs/user-code.ts';
import { Views } from '../machines/views/views.ts';
import { answerTyped } from './typed-requests.ts';

interface Running {
  readonly machine: MachineEndpoint;
  readonly effects: EffectRunner;
  readonly relay: MessageRelay;
  /** All that the leader does for the machine, including these two. */
  readonly workers: readonly { review(): void; stop(): void }[];
}

export interface TypedParts {
  readonly callRules: CallRules;
  readonly skips: SkipsParts;
  /** Undefined without the option `machines`. */
  readonly released: ReleasedMachines | undefined;
  readonly startReader: MachinesContext['startReader'];
}

export class TypedServices implements PluginServices {
  readonly #context: MachinesContext<ControlledGroup>;
  readonly #below: SharedWithPlugin['below'];
  readonly #ofClasses: Set<number>;
  readonly #catalog = new Catalog({
    groupIdxs: () => this.#context.groups.all.map(({ groupIdx }) => groupIdx),
    isReleased: (smId) => this.#released?.has(smId) === true,
    machinesIn: (groupIdx) => {
      this.#below.groupAt(groupIdx);
      return this.#running.get(groupIdx)?.map(({ machine }) => machine) ?? [];
    },
  });
  readonly #skips: SkipCoordinator;
  /** Chooses the release that the cluster is to run. Undefined without the option `machines`. */
  readonly #targets: Targets | undefined;
  readonly #released: ReleasedMachines | undefined;
  readonly #shared: SharedServices;
  readonly #receivers: Receivers;
  readonly #views: Views;
  /** The running machines, by group. Groups without `Machine`s have no entry, and cost nothing. */
  readonly #running = new Map<number, readonly Running[]>();
  /** The machines of each group's last start. They may have opened their files even if that start failed. */
  readonly #withFiles = new Map<number, readonly MachineReplica[]>();
  /** The registered performers, by `smId/name`. */
  readonly #registrations = new Map<string, Registration>();
  readonly #order = new CommandOrder();
  /** The drain of each group's effects, while the group is being handed over. */
  readonly #drains = new Map<number, EffectDrain>();
  #isClosed = false;

  constructor(given: SharedWithPlugin, { callRules, skips, released, startReader }: TypedParts) {
    const { below, local, router, locator, observation } = given;
    const context = { ...given.context, startReader };
    this.#context = context;
    this.#below = below;
    this.#ofClasses = given.ofClasses;
    this.#receivers = new Receivers(context, router, locator);
    this.#views = new Views(context);
    this.#skips = new SkipCoordinator(context, skips, below);
    const groups = new AllGroups(context, local, router, locator);
    this.#released = released;
    if (released !== undefined) {
      const replicas = (): AdoptingSwitches[] =>
        [...this.#running.values()]
          .flat()
          .flatMap(({ machine: { upgrader } }) => (upgrader instanceof AdoptingSwitches ? upgrader : []));
      this.#targets = new Targets({ context, released, groups, router, replicas });
      below.answerPeers(RELEASE_TOPIC, this.#targets.peers);
      released.registry.onChange = (kept) => this.#registryChanged(kept);
    }
    this.#shared = {
      trialMarkers: new TrialMarkers(skips.folder),
      trialRecords: new TrialRecords(context, router),
      upgradeTrials: new UpgradeTrials(groups),
      staticGroups: below.staticGroups,
      derivingKeys: below.derivingKeys,
      finishedKeys: new Set(),
      service: below.service,
      observation,
      callRules,
      userCode: new UserCode(context, { isReleased: released !== undefined }),
      linger: new Linger(context.clock),
      openBatches: new WeakMap(),
      peerCode: new PeerCode(context, router),
      performerCalls: new PerformerCalls(),
      schemaCalls: new SchemaCalls(),
      liveQueues: liveQueuesOf(context),
      loggedFailures: new Map(),
      ...context,
    };
    below.answerPeers(TRIALS_TOPIC, this.#shared.trialRecords);
  }

  // Groups of other nodes

  peerUp(peer: Identity): void {
    const { nodeId } = peer;
    this.#skips.peerUp(nodeId);
    this.#shared.peerCode.peerUp(nodeId);
    this.#shared.trialRecords.peerUp(nodeId);
    this.#below.peerUp(peer);
    this.#askAgain();
  }

  peerDown(nodeId: number): void {
    this.#below.peerDown(nodeId);
    // With `discover`, this may have been the last node with the old code.
    if (this.#context.options.discover === undefined) this.#targets?.reconsider();
    else this.#askAgain();
  }

  /** Makes whatever waits for the code of other nodes ask them soon. */
  #askAgain(): void {
    this.#targets?.reconsider();
    for (const running of this.#running.values())
      for (const { machine } of running) machine.upgrader.peerUp();
  }

  guardOf(request: NodeRequest, guard: Guard | undefined): Guard | undefined {
    const released = this.#released;
    // Every node runs group 0, which has all machines of its release.
    const own = released?.isTarget === false ? this.#running.get(0) : undefined;
    const machine = own?.find((each) => each.machine.replica.smId === request.smId)?.machine;
    return machine && released?.own.classes.has(request.smId)
      ? guardingFields(machine, request, guard)
      : guard;
  }

  // What users ask for

  answer(request: NodeRequest, options: RequestOptions): Promise<unknown> | undefined {
    const { groupIdx, smId } = request;
    if (request.kind === 'list') return Promise.resolve(this.#catalog.list(groupIdx));
    if (request.kind === 'named') return Promise.resolve(this.#catalog.smIdIn(groupIdx, request.smName));
    const found = this.#isClosed
      ? undefined
      : this.#running.get(groupIdx)?.find(({ machine }) => machine.replica.smId === smId);
    return found && answerTyped(found.machine, request, options, this.#order);
  }

  smIdOf(smName: string): number | undefined {
    return this.#catalog.smIdOf(smName);
  }

  /** An entry of a released machine can carry code, so only the services may write one. `targets` are as `propose` takes them. */
  rawRefusal(targets: unknown): GaiosError | undefined {
    const released = this.#released;
    if (released === undefined) return undefined;
    const smIds = [targets]
      .flat()
      .map((each) => (each as Partial<SMCtx> | undefined)?.smId ?? each) as number[];
    const smId = smIds.find((each) => released.has(each));
    if (smId === undefined) return undefined;
    const detail = `machine ${smId} belongs to a release, and takes no raw values: call it through node.machine`;
    return new GaiosError('INVALID_ARGUMENT', detail, { facts: { smId }, outcome: 'not-executed' });
  }

  servicesOfHandles(service: MachineService): ServicesOfHandles {
    const { performerCalls, schemaCalls } = this.#shared;
    const own = this.#targets?.ownCalls.before(service) ?? service;
    return {
      service: own,
      laneService: (ownLane) => ({
        request: (request, options) =>
          schemaCalls.outside(() => own.request({ ownLane, ...request }, options)),
      }),
      laneOfSchema: schemaCalls.lane,
      isPerforming: performerCalls.isPerforming,
    };
  }

  /** @throws GaiosError INVALID_ARGUMENT, UNKNOWN_NAME, MASTER_NOT_USED */
  perform(
    machineClass: unknown,
    name: string,
    performer: Performer<never>,
    options: PerformOptions<never>,
  ): () => void {
    const { smId, key, registration } = checkPerformer(
      [machineClass, name, performer, options],
      this.#registrations,
    );
    const concerned = [...this.#running.values()]
      .flat()
      .filter(({ machine }) => machine.replica.smId === smId);
    for (const { machine } of concerned) {
      machine.replica.checkEffect(name);
      machine.group.master.check();
    }
    this.#registrations.set(key, registration);
    for (const { effects } of concerned) effects.review();
    return () => {
      if (this.#registrations.get(key) === registration) this.#registrations.delete(key);
    };
  }

  get skipRecords(): readonly SkipRecord[] {
    return this.#skips.records;
  }

  get releasesStatus(): ReleasesStatus | undefined {
    return this.#targets?.status();
  }

  /** The purge of each machine of a group that runs here. */
  purging(groupIdx: number): readonly MachinePurge[] {
    return this.#running.get(groupIdx)?.map(({ machine }) => machine.purge) ?? [];
  }

  status(groupIdx: number): MachinesStatus {
    const running = this.#running.get(groupIdx);
    if (running === undefined) return {};
    const machines: MachineStatus[] = [];
    const unreadableMachines = [];
    for (const { machine, relay } of running) {
      const status = machine.status();
      if (status === undefined) unreadableMachines.push(namesOf(machine.replica));
      else machines.push({ ...status, ...relay.status() });
    }
    const unreadable = unreadableMachines.length > 0 && { unreadableMachines };
    return { machines, ...unreadable, ...this.#skips.status(groupIdx) };
  }

  // What becomes of the groups

  /** Called with the machines of a group that is about to start. @throws GaiosError INVALID_ARGUMENT */
  take(groupIdx: number, machines: readonly StateMachine[]): readonly StateMachine[] {
    // An object that is listed twice is refused later, as a duplicate.
    const replicas = [...new Set(machines)].flatMap((machine) => replicaOf(machine) ?? []);
    for (const replica of replicas) this.#addName(replica);
    for (const replica of replicas) replica.take(groupIdx);
    for (const replica of replicas) this.#noteGroups(replica);
    if (this.#context.isRealTime !== true)
      for (const replica of replicas) setTestClock(replica, () => this.#context.clock.wallMs());
    const withFiles = replicas.filter(({ hasFiles }) => hasFiles);
    for (const { definition, smId } of withFiles) {
      delayCommits(definition.machine, {
        setTimer: (delayMs, callback) => this.#context.clock.setTimer(delayMs, callback),
        committed: (at, error) => this.#context.groups.at(at)?.executor.committed(smId, error),
      });
      if (this.#views.pool !== undefined) allowReaders(definition.machine);
    }
    if (withFiles.length > 0) this.#withFiles.set(groupIdx, withFiles);
    return this.#below.take(groupIdx, machines);
  }

  add(group: AddingGroup, machine: StateMachine): void {
    const replica = replicaOf(machine);
    if (replica !== undefined) this.#addName(replica);
    replica?.take(group.groupIdx);
    try {
      this.#below.add(group, machine);
    } catch (error) {
      replica?.emptied();
      throw error;
    }
  }

  /** A machine that only an earlier release has may have lost its name to another. @throws GaiosError INVALID_ARGUMENT */
  #addName(replica: MachineReplica): void {
    if (replica.loadRelease === undefined || this.#released?.own.classes.has(replica.smId) === true)
      this.#catalog.names.add(replica);
  }

  builtIn(groupIdx: number): ReturnType<PluginServices['builtIn']> {
    // Put the registry of the releases in place of the one that only keeps their state.
    return groupIdx === 0 && this.#released !== undefined
      ? [this.#released.registry]
      : this.#below.builtIn(groupIdx);
  }

  /** The registry names the machines that this node's own release lacks. Without them, the group would stall. */
  hasAllMachines(groupIdx: number): Promise<undefined> | undefined {
    const first = groupIdx === 0 || this.#released === undefined ? undefined : this.#context.groups.at(0);
    return first?.hasReplayed === false
      ? first.replayed().then(() => this.#below.hasAllMachines(groupIdx))
      : this.#below.hasAllMachines(groupIdx);
  }

  started(group: ControlledGroup): void {
    if (this.#isClosed) return;
    for (const machine of group.machines.users()) this.#serve(group, machine);
    // Add the machines of other releases that the group lacks. A start that is repeated has the machines of its first attempt.
    this.#released?.complete([], [group], this.#remove);
    this.#below.started(group);
  }

  added(group: ControlledGroup, machine: StateMachine): void {
    this.#serve(group, machine);
    this.#below.added(group, machine);
  }

  /** Begins to serve a machine, if it is a typed one. */
  #serve(group: ControlledGroup, stateMachine: StateMachine): void {
    const replica = replicaOf(stateMachine);
    if (replica === undefined) return;
    this.#noteGroups(replica);
    const machine = new MachineEndpoint(
      group,
      replica,
      this.#shared,
      this.#views,
      this.#skips,
      this.#targets,
    );
    const effects = new EffectRunner(
      machine,
      (name) => this.#registrations.get(`${replica.smId}/${name}`),
      () => this.#drains.get(group.groupIdx),
    );
    const others = this.#running.get(group.groupIdx) ?? [];
    const relay = new MessageRelay(machine, this.#receivers);
    const workers = [new Ticker(machine), new Stopwatch(machine), effects, relay];
    this.#running.set(group.groupIdx, [...others, { machine, effects, relay, workers }]);
    machine.executed();
  }

  changed(groupIdx: number): void {
    this.#skips.changed(groupIdx);
    const running = this.#running.get(groupIdx);
    if (running !== undefined) for (const each of running) review(each);
    this.#below.changed(groupIdx);
    this.#targets?.review(groupIdx);
  }

  finishWork(groupIdx: number, signal: AbortSignal): Promise<void> | undefined {
    const { clock } = this.#context;
    const drain = new EffectDrain(
      clock,
      () => this.#running.get(groupIdx)?.map(({ effects }) => effects) ?? [],
    );
    this.#drains.set(groupIdx, drain);
    // After the abort, the effects resume at the next poll of the mastership, if this node still has it.
    signal.addEventListener('abort', () => this.#drains.delete(groupIdx));
    const finishTasks = (held: AbortSignal): Promise<void> | undefined =>
      this.#below.finishWork(groupIdx, held);
    return finishWork({ clock, drain, finishTasks }, signal);
  }

  mayLag(groupIdx: number, smId: number): boolean {
    const mayLag = ({ machine: { replica, isWatched } }: Running): boolean =>
      replica.smId === smId && !isWatched;
    return this.#running.get(groupIdx)?.some(mayLag) === true || this.#below.mayLag(groupIdx, smId);
  }

  stalled(groupIdx: number): void {
    this.#below.stalled(groupIdx);
    if (groupIdx === 0 && this.#skips.status(0).givenUp !== undefined) this.#context.directory.startGroups();
  }

  listed(group: GroupInfo): void {
    const { state, life } = group;
    this.#below.listed(group);
    this.#targets?.reconsider();
    // A node that loads a checkpoint of the directory may see only the successor of a destroyed group.
    if (state !== 'destroyed' && life === 0) return;
    for (const running of this.#running.values()) for (const { relay } of running) relay.groupDestroyed();
  }

  ended(groupIdx: number): void {
    this.#below.ended(groupIdx);
    for (const each of this.#running.get(groupIdx) ?? []) stop(each);
    for (const { machine } of this.#running.get(groupIdx) ?? []) machine.ended();
    this.#running.delete(groupIdx);
    if (!this.#isClosed) this.#skips.ended(groupIdx);
  }

  drain(drainMs: number): Promise<void> | undefined {
    for (const running of this.#running.values()) for (const each of running) stop(each);
    this.#targets?.stop();
    return this.#below.drain(drainMs);
  }

  close(shutdown: () => Promise<void>): Promise<void> {
    this.#targets?.stop();
    this.#isClosed = true;
    return this.#below.close(() => this.#closeMachines(shutdown));
  }

  /** Ends the machines, and waits for `shutdown`. Their files stay open until then, since the groups still execute. */
  async #closeMachines(shutdown: () => Promise<void>): Promise<void> {
    const replicas = [...this.#running.values()].flat().map(({ machine }) => machine.replica);
    for (const groupIdx of this.#running.keys()) this.ended(groupIdx);
    const readersEnded = this.#views.close();
    try {
      await this.#skips.close(shutdown);
    } finally {
      if (readersEnded !== undefined) await readersEnded;
      const { removed } = this.#shared.trialMarkers;
      if (removed !== undefined) await removed;
      for (const replica of replicas) replica.release();
      this.release();
    }
  }

  /** Closes the files of the machines that groups were started with, whether they run or not. */
  release(): void {
    for (const replica of [...this.#withFiles.values()].flat()) replica.release();
    this.#below.release();
  }

  #registryChanged(kept: readonly KeptRelease[]): void {
    if (this.#isClosed) return;
    this.#released?.complete(kept, this.#context.groups.all, this.#remove);
    for (const running of this.#running.values())
      for (const { machine } of running) machine.upgrader.review();
    this.#targets?.reconsider();
  }

  /** Removes a machine, which must not have executed anything. */
  readonly #remove = (group: ControlledGroup, smId: number): void => {
    const { groupIdx } = group;
    const running = this.#running.get(groupIdx) ?? [];
    const removed = running.find(({ machine }) => machine.replica.smId === smId);
    if (removed !== undefined) {
      stop(removed);
      removed.machine.ended();
      removed.machine.replica.release();
      this.#running.set(groupIdx, running.toSpliced(running.indexOf(removed), 1));
    }
    group.removeMachine(smId);
  };

  #noteGroups({ smId, definition: { groups, keyFunctions } }: MachineReplica): void {
    this.#ofClasses.add(smId);
    if (keyFunctions.size > 0) this.#below.derivingKeys.add(smId);
    if (groups > 0) this.#below.staticGroups.set(smId, groups);
  }
}

/** What is known of a machine without its state. */
const namesOf = (replica: MachineReplica): NonNullable<MachinesStatus['unreadableMachines']>[number] => {
  const { smId, name } = replica;
  const smName = smNameOf(replica);
  const versions = replica.versions.all.map(({ version }) => version);
  return { smId, name, ...(smName !== undefined && { smName }), ...(versions.length > 1 && { versions }) };
};

const stop = ({ machine, workers }: Running): void => {
  machine.batches.flush();
  machine.upgrader.stop();
  for (const worker of workers) worker.stop();
};

const review = ({ machine, workers }: Running): void => {
  machine.executed();
  for (const worker of workers) worker.review();
};
