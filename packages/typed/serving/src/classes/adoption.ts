/**
 * A machine of a release whose state may still be that of a class outside any release (docs/internals/machines.md,
 * "Releases"). `Upgrades` serves such a machine until its first switch, which adopts the class's state.
 */

import type { Definition, MachineStatus, VersionRecord } from '@gaios/machine';
import type { AttemptOptions, SwitchTrial } from '@gaios/handles/internal';
import { type Decision, type NodeAnswer, type NodeRequest, OWN_WORK } from '@gaios/services/internal';
import type { Called, Upgrader } from '../machines/upgrader.ts';
import { Switches } from '../releases/switches.ts';
import type { ReleasedReplica, Targets } from '../releases/targets.ts';
import { Upgrades } from './upgrades.ts';

export class AdoptingSwitches extends Switches implements ReleasedReplica {
  readonly #targets: Targets;
  #upgrades: Upgrades | undefined;
  /** The machine has switched or stopped, so no upgrade of a class may begin in the background. */
  #areUpgradesStopped = false;
  /** The history as of the last switch, since a stalled replica cannot read its state. */
  #lastHistory: readonly VersionRecord[] = [];

  constructor(machine: Upgrader['machine'], targets: Targets) {
    super(machine, targets);
    this.#targets = targets;
  }

  get runsClass(): boolean {
    const definition = this.inForce;
    return definition !== undefined && definition.release === undefined && this.machine.isBegun;
  }

  get needsClasses(): boolean {
    const { view, executor, isLeftOut } = this.machine.group;
    const history = this.machine.peek((replica, at) => replica.history(at)) ?? this.#lastHistory;
    // A replica that is not a member may never see the adoption, unless it is in the log that the replica is still executing.
    const isExecuting = this.machine.serves && !executor.lacksLog && executor.executedUpTo < view.chosenUpTo;
    if (history.at(-1)?.release === undefined) return !isLeftOut || isExecuting;
    return history.some(({ isAdoption, instanceId }) => isAdoption === true && instanceId >= view.minChosen);
  }

  // Calls

  override readyFor(kind: Called, name: string): Definition | undefined {
    const definition = super.readyFor(kind, name);
    if (definition === undefined || definition.release !== undefined) return definition;
    return this.#classes.readyFor(kind, name);
  }

  protected override prepareAfterRead(
    kind: Called,
    name: string,
    options: AttemptOptions,
  ): Definition | Promise<Definition> {
    return (this.machine.inForce() as Definition).release === undefined
      ? this.#classes.prepare(kind, name, options)
      : super.prepareAfterRead(kind, name, options);
  }

  override mayCome(kind: Called, name: string): boolean {
    return this.inForce?.release === undefined
      ? this.#classes.mayCome(kind, name)
      : super.mayCome(kind, name);
  }

  protected override upgradeAfterRead(options: AttemptOptions, decision: Decision): Promise<number> {
    return this.#runsOlderClass
      ? this.#classes.upgradeNow(options, decision)
      : super.upgradeAfterRead(options, decision);
  }

  protected override async tryAfterRead(
    verdict: () => Promise<SwitchTrial>,
    request: NodeRequest<'trySwitch'>,
  ): Promise<NodeAnswer<'trySwitch'>> {
    if (!this.runsClass) return super.tryAfterRead(verdict, request);
    const { version } = this.machine.inForce() as Definition;
    if (this.#runsOlderClass) return { version, migrations: 0, runsClass: 'older' };
    return { ...(request.skipsClass ? { version, migrations: 0 } : await verdict()), runsClass: 'newest' };
  }

  tryUpgrade(request: NodeRequest<'tryUpgrade'>, options: AttemptOptions): Promise<NodeAnswer<'tryUpgrade'>> {
    return this.#classes.tryUpgrade(request, options);
  }

  // In the background

  override review(): void {
    if (this.runsClass) this.#classes.review();
    super.review();
  }

  peerUp(): void {
    this.#upgrades?.peerUp();
  }

  override stop(): void {
    this.#stopUpgrades();
    super.stop();
  }

  override status(): Partial<MachineStatus> {
    if (!this.runsClass) return super.status();
    const { pendingSwitch } = super.status();
    return { ...this.#classes.status(), ...(pendingSwitch && { pendingSwitch }) };
  }

  protected override switched(definition: Definition): void {
    this.#stopUpgrades();
    this.#lastHistory = this.machine.replica.history(this.machine.group.groupIdx);
    super.switched(definition);
  }

  protected override async proposeFirstVersion(): Promise<void> {
    const { smId } = this.machine.replica;
    const isKept = this.#targets.released.registry.keptFor(smId) !== undefined;
    if (!isKept && (await this.#targets.beginsAsClass(smId))) return this.#classes.begin(OWN_WORK);
    await super.proposeFirstVersion();
  }

  #stopUpgrades(): void {
    this.#areUpgradesStopped = true;
    this.#upgrades?.stop();
  }

  // The state

  get #runsOlderClass(): boolean {
    return this.runsClass && this.inForce !== this.machine.replica.definition;
  }

  /** The upgrades of the class. They are built when first needed, since most machines begin with a release. */
  get #classes(): Upgrades {
    if (this.#upgrades === undefined) {
      this.#upgrades = new Upgrades(this.machine);
      if (this.#areUpgradesStopped) this.#upgrades.stop();
    }
    return this.#upgrades;
  }
}
