/** Serves the calls of a node's typed machines, and runs the leader's work for them. It builds on the node's services. */

import { replicaOf, type MachineReplica } from '@gaios/machine';
import type { MachineService } from '@gaios/handles/internal';
import { setTestClock, type CallRules } from '@gaios/machine/internal';
import { allowReaders, delayCommits } from '@gaios/sm-base/internal';
import type { StateMachine } from '@gaios/sm-base';
import type { ControlledGroup, GroupInfo } from '@gaios/engine/internal';
import {
  type AddingGroup,
  type Performer,
  type PerformOptions,
  type MachinesStatus,
  type KeptRelease,
  liveQueuesOf,
  type NodeRequest,
  type Guard,
  type MachinesContext,
  CommandOrder,
  type PluginServices,
  type SharedWithPlugin,
  type ServedStatus,
  type ServicesOfHandles,
  type SkipRecord,
  type ReleasesStatus,
} from '@gaios/services/internal';
import { Catalog } from '../catalog/catalog.ts';
import { MachineNames, smNameOf } from '../catalog/names.ts';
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
    machinesIn: (groupIdx) => {
      this.#below.groupAt(groupIdx);
      return this.#running.get(groupIdx)?.map(({ machine }) => machine) ?? [];
    },
  });
  readonly #names = new MachineNames();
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
  /** The machines that ran when the node began to close, and the end of its readers. */
  #ending:
    | { readonly replicas: readonly MachineReplica[]; readonly readers: Promise<unknown> | undefined }
    | undefined;
  #isClosed = false;

  constructor(given: SharedWithPlugin, { callRules, skips, released, startReader }: TypedParts) {
    const { below, listeners, local, router, locator, observation } = given;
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
      below.releases.smIds = released.smIds;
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
    below.catalog.list = ({ groupIdx }) => this.#catalog.list(groupIdx);
    below.catalog.named = ({ groupIdx, smName }) => this.#catalog.smIdIn(groupIdx, smName);
    // This listener hears of an event before the services do, and the next one after them.
    listeners.prepend({
      started: (group) => this.#started(group),
      added: (group, machine) => this.#serve(group, machine),
      changed: (groupIdx) => this.#changed(groupIdx),
      peerUp: (nodeId) => this.#peerUp(nodeId),
      draining: () => this.#stopWork(),
      closing: () => {
        this.#targets?.stop();
        this.#isClosed = true;
      },
    });
    listeners.append({
      changed: (groupIdx) => this.#targets?.review(groupIdx),
      stalled: (groupIdx) => this.#stalled(groupIdx),
      ended: (groupIdx) => this.#ended(groupIdx),
      listed: (group) => this.#listed(group),
      peerUp: () => this.#askAgain(),
      peerDown: () => this.#peerDown(),
      closing: () => this.#endMachines(),
    });
  }

  // Groups of other nodes

  #peerUp(nodeId: number): void {
    this.#skips.peerUp(nodeId);
    this.#shared.peerCode.peerUp(nodeId);
    this.#shared.trialRecords.peerUp(nodeId);
  }

  #peerDown(): void {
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

  /** Guards the calls that go to a peer while this node's own release is not the target. */
  #guardOf(machine: MachineEndpoint, request: NodeRequest, guard: Guard | undefined): Guard | undefined {
    const released = this.#released;
    return released?.isTarget === false && released.own.classes.has(request.smId)
      ? guardingFields(machine, request, guard)
      : guard;
  }

  // What users ask for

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

  #statusOf(machine: MachineEndpoint, relay: MessageRelay): ServedStatus {
    const { group, replica } = machine;
    const status = machine.status();
    return {
      machines: status === undefined ? [] : [{ ...status, ...relay.status() }],
      unreadableMachines: status === undefined ? [namesOf(replica)] : [],
      givenUp: this.#skips.givenUp(group.groupIdx).filter(({ smId }) => smId === replica.smId),
    };
  }

  // What becomes of the groups

  machinesOf(given: StateMachine[], groupIdx: number, life: number): readonly StateMachine[] {
    return this.#released?.beside(given, groupIdx, life) ?? given;
  }

  /** Called with the machines of a group that is about to start. @throws GaiosError INVALID_ARGUMENT */
  take(groupIdx: number, machines: readonly StateMachine[]): void {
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
  }

  add(group: AddingGroup, machine: StateMachine): void {
    const replica = replicaOf(machine);
    if (replica !== undefined) this.#addName(replica);
    replica?.take(group.groupIdx);
    try {
      group.machines.add(machine);
    } catch (error) {
      replica?.emptied();
      throw error;
    }
  }

  /** A machine that only an earlier release has may have lost its name to another. @throws GaiosError INVALID_ARGUMENT */
  #addName(replica: MachineReplica): void {
    if (replica.loadRelease !== undefined && this.#released?.own.classes.has(replica.smId) !== true) return;
    const smName = this.#names.add(replica);
    if (smName !== undefined) this.#below.smIdsByName.set(smName, replica.smId);
  }

  #started(group: ControlledGroup): void {
    if (this.#isClosed) return;
    for (const machine of group.machines.users()) this.#serve(group, machine);
    // Add the machines of other releases that the group lacks. A start that is repeated has the machines of its first attempt.
    this.#released?.complete([], [group], this.#remove);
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
    this.#below.served.add(group.groupIdx, replica.smId, {
      request: (request, options) => answerTyped(machine, request, options, this.#order),
      guardOf: (request, guard) => this.#guardOf(machine, request, guard),
      mayLag: () => !machine.isWatched,
      status: () => this.#statusOf(machine, relay),
      purge: machine.purge,
    });
    machine.executed();
  }

  #changed(groupIdx: number): void {
    this.#skips.changed(groupIdx);
    const running = this.#running.get(groupIdx);
    if (running !== undefined) for (const each of running) review(each);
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
      this.#below.masterTasks.finish(groupIdx, held);
    return finishWork({ clock, drain, finishTasks }, signal);
  }

  #stalled(groupIdx: number): void {
    if (groupIdx === 0 && this.#skips.givenUp(0).length > 0) this.#context.directory.startGroups();
  }

  #listed({ state, life }: GroupInfo): void {
    this.#targets?.reconsider();
    // A node that loads a checkpoint of the directory may see only the successor of a destroyed group.
    if (state !== 'destroyed' && life === 0) return;
    for (const running of this.#running.values()) for (const { relay } of running) relay.groupDestroyed();
  }

  #ended(groupIdx: number): void {
    for (const each of this.#running.get(groupIdx) ?? []) stop(each);
    for (const { machine } of this.#running.get(groupIdx) ?? []) machine.ended();
    this.#running.delete(groupIdx);
    this.#below.served.ended(groupIdx);
    if (!this.#isClosed) this.#skips.ended(groupIdx);
  }

  #stopWork(): void {
    for (const running of this.#running.values()) for (const each of running) stop(each);
    this.#targets?.stop();
  }

  /** Ends the machines. Their files stay open until `close`, since the groups still execute. */
  #endMachines(): void {
    const replicas = [...this.#running.values()].flat().map(({ machine }) => machine.replica);
    for (const groupIdx of this.#running.keys()) this.#ended(groupIdx);
    this.#ending = { replicas, readers: this.#views.close() };
    this.#skips.stop();
  }

  async close(): Promise<void> {
    const { replicas = [], readers } = this.#ending ?? {};
    try {
      await this.#skips.close();
    } finally {
      if (readers !== undefined) await readers;
      const { removed } = this.#shared.trialMarkers;
      if (removed !== undefined) await removed;
      // The machines that a group was started with may have opened their files, even if they never ran.
      for (const replica of [...replicas, ...[...this.#withFiles.values()].flat()]) replica.release();
    }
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
      this.#below.served.remove(groupIdx, smId);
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
