/** An operator who deploys a series of releases, and steps in only where a switch asks for that. */

import type { Definition } from '@gaios/machine';
import type { Release } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import { RollingRestarts, type DeployedWorld, type Phase, type SimNode } from '@gaios/testkit-base/internal';
import { SeededRandom, violated } from '@gaios/testkit-base/util/internal';
import type { MachineStatus, NodeStatus } from 'gaios';
import { runsOwnRelease } from './release-status.ts';
import type { Deployer } from './deployment.ts';
import type { SimulatedClass } from './machine-options.ts';
import type { Objection, Releases } from './releases.ts';
import type { ClassVersions } from './versions.ts';

export interface ReleaseDeploymentParts {
  readonly seed: number;
  readonly releases: Releases;
  readonly goesBack: boolean;
  readonly world: DeployedWorld;
}

/** How long the operator waits for a release in the middle of the series, before the next one follows all the same, ms. */
const PATIENCE_MS = [0, 500, 3_000, 3_000];

export class ReleaseDeployment implements Deployer {
  readonly cleanUp = [];
  readonly #parts: ReleaseDeploymentParts;
  readonly #random: SeededRandom;
  /** The release of each stage. Undefined stands for the classes before an adoption. */
  readonly #stages: readonly (Release | undefined)[];
  readonly #restarts: RollingRestarts;
  /** When the operator's patience with each stage ends. */
  readonly #leavesMs = new Map<number, number>();
  /** The processes that have not answered the operator yet. */
  readonly #asked = new WeakSet<object>();
  #beganWithRelease = false;

  constructor(parts: ReleaseDeploymentParts) {
    const { all, plan } = parts.releases;
    this.#parts = parts;
    this.#random = new SeededRandom(parts.seed + 1).fork().fork();
    this.#stages = plan.adopts === true ? [undefined, ...all] : all;
    this.#restarts = new RollingRestarts({
      ...parts,
      first: 0,
      last: this.#stages.length - 1,
      mayLeave: (stage) => this.#mayLeave(stage),
      mayReturnTo: (stage) => this.#stages[stage] !== undefined,
      attend: () => this.#attend(),
    });
    parts.world.watcher.expectedStalls.push((nodeId, error) => this.#lacksCode(nodeId, error));
    parts.world.roster.keepsAllInGroup0 = true;
  }

  releaseFor(node: SimNode): Uint8Array | undefined {
    return this.#stages[this.#restarts.stageOf(node)]?.bytes;
  }

  classFor(node: SimNode, { smId }: ClassVersions): SimulatedClass | undefined {
    if (this.releaseFor(node) !== undefined) return undefined;
    return this.#parts.releases.all[0]?.classes.get(smId) as SimulatedClass | undefined;
  }

  tookEffect(_groupIdx: number, _machine: ClassVersions, { release, version }: Definition): void {
    if (release === undefined) return;
    // With the number 1, it has found no class in force, and so has not waited for a node that is down.
    if (version === 1) return void (this.#beganWithRelease = true);
    const voter = this.#restarts.voterWithout(0, (stage) => this.#stages[stage]?.hash === release.hash);
    if (voter !== undefined)
      violated('upgrade', `release ${version} is in force, and voter ${voter.nodeId} has never had it`);
  }

  get completion(): Phase[] {
    const lacks = (): string | undefined => {
      // A node that has just been given the last release may still be closing with the one before.
      const behind = this.#statuses.find(
        (status) => status.releases?.own.hash !== this.#stages.at(-1)?.hash || !runsOwnRelease(status),
      );
      if (this.#restarts.isDone && behind === undefined) return undefined;
      const waits = this.#statuses.flatMap(({ releases }) => releases?.waiting?.message ?? []);
      const pending = (behind ? machinesIn(behind) : []).flatMap((each) => each.pendingSwitch ?? []);
      const what =
        behind === undefined ? 'the deployment has not finished' : `node ${behind.nodeId} has not switched`;
      return [what, ...waits, JSON.stringify(pending)].join(': ');
    };
    return [{ name: 'the last release must take effect', check: 'upgrade', lacks }];
  }

  #lacksCode(nodeId: number, error: unknown): boolean {
    if (!(error instanceof GaiosError)) return false;
    const node = this.#parts.world.nodes.find((each) => each.nodeId === nodeId) as SimNode;
    const own = this.#stages[this.#restarts.stageOf(node)];
    if (own === undefined) return this.#beganWithRelease && error.code === 'MACHINE_VERSION_MISSING';
    // A node makes a machine that its own release lacks only when group 0 has told it of the release that has it.
    return error.code === 'UNKNOWN_STATE_MACHINE' && !own.classes.has(error.facts['smId'] as number);
  }

  /** The first release must be in force, or else no later one would find a state. */
  #mayLeave(stage: number): boolean {
    const { releases, world } = this.#parts;
    const release = this.#stages[stage];
    if (release === undefined) return true;
    const statuses = this.#statuses;
    const isInForce =
      statuses.length > 0 &&
      statuses.every((status) => status.releases?.own.hash === release.hash && runsOwnRelease(status));
    if (stage === this.#stages.indexOf(releases.all[0]))
      return isInForce && statuses.every((status) => (status.releases?.adoption ?? 'done') === 'done');
    const nowMs = world.clock.monotonicMs();
    const leavesMs = this.#leavesMs.get(stage) ?? nowMs + this.#random.pick(PATIENCE_MS);
    this.#leavesMs.set(stage, leavesMs);
    return isInForce || nowMs >= leavesMs;
  }

  /** @throws SimViolation */
  #attend(): void {
    const { plan, last } = this.#parts.releases;
    const refuse = ({ hash, message }: Objection): boolean =>
      hash === last.hash && violated('migration', message);
    const { objected = refuse } = plan;
    for (const status of this.#statuses) {
      const confirm = objectionsIn(status).map(objected).includes(true);
      const waiting = status.releases?.waiting;
      const waits = [waiting, ...machinesIn(status).map(({ pendingSwitch }) => pendingSwitch)];
      const retries = waits.some((each) => each?.isInterrupted);
      if (confirm || retries || waiting?.reason === 'held') this.#upgrade(status, confirm);
    }
  }

  /** If that fails, the status asks for it again. */
  #upgrade(status: NodeStatus, confirm: boolean): void {
    const { nodes, watcher } = this.#parts.world;
    const { node, process } = nodes.find(({ nodeId }) => nodeId === status.nodeId) as SimNode;
    const all = status.groups.flatMap(({ groupIdx, machines = [] }) =>
      machines.map((each) => ({ groupIdx, ...each })),
    );
    const machine = all.find(({ pendingSwitch }) => pendingSwitch?.isInterrupted) ?? all[0];
    if (node === undefined || process === undefined || machine === undefined || this.#asked.has(process))
      return;
    this.#asked.add(process);
    watcher.tell(status.nodeId, `the operator ${confirm ? 'confirms' : 'lets go'} the release`);
    const ended = (): void => void this.#asked.delete(process);
    const { groupIdx } = machine;
    this.#parts.releases.plan.upgrading?.();
    process.enter(
      () => void node.machineAdmin(machine.smId, { groupIdx }).upgrade({ confirm }).then(ended, ended),
    );
  }

  /** Those of the running members of group 0. Any other node hears of no target. */
  get #statuses(): NodeStatus[] {
    const { living, roster } = this.#parts.world;
    return living.flatMap(
      ({ nodeId, isUp, node }) => (isUp && roster.isMember(nodeId, 0) && node?.status()) || [],
    );
  }
}

const machinesIn = ({ groups }: NodeStatus): MachineStatus[] =>
  groups.flatMap(({ machines = [] }) => machines);

const objectionsIn = (status: NodeStatus): Objection[] => {
  if (status.releases === undefined) return [];
  const { own, waiting, history } = status.releases;
  const objections: Objection[] = [];
  if (waiting?.reason === 'confirmation' || (waiting?.reason === 'migration' && !waiting.isInterrupted))
    objections.push({ hash: own.hash, reason: waiting.reason, message: waiting.error ?? waiting.message });
  for (const { pendingSwitch } of machinesIn(status)) {
    const target = history.find(({ number }) => number === pendingSwitch?.to);
    if (target === undefined || pendingSwitch?.error === undefined || pendingSwitch.isInterrupted) continue;
    const reason = pendingSwitch.needsConfirmation === true ? 'confirmation' : 'migration';
    objections.push({ hash: target.hash, reason, message: pendingSwitch.error });
  }
  return objections;
};
