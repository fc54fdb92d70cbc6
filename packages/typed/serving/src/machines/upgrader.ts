/**
 * Puts new code in force for one machine of one group. `Switches` (releases/) does so for a release, and `Upgrades`
 * (classes/) for a class that is not in a release.
 */

import type { Definition, MachineReplica, MachineStatus } from '@gaios/machine';
import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { limited } from '@gaios/engine/internal';
import { PollTimer, type Decision, type NodeAnswer, type NodeRequest } from '@gaios/services/internal';
import type { LocalMachine } from './local-machine.ts';

export type Called = 'command' | 'internal' | 'view' | 'feed';

export abstract class Upgrader {
  /** A class may adopt releases during any wait, so work that starts over goes through `machine.upgrader`. */
  readonly machine: LocalMachine & { readonly upgrader: Upgrader };
  /** Repeats `advance` in the background. */
  protected readonly timer: PollTimer;
  #beginning: Promise<void> | undefined;

  constructor(machine: Upgrader['machine']) {
    this.machine = machine;
    this.timer = new PollTimer(machine.shared, {
      attempt: () => this.advance(),
      ended: () => this.schedule(),
    });
  }

  /** The version that checks and executes a call, if nothing has to be waited for. @throws GaiosError GROUP_STALLED */
  abstract readyFor(kind: Called, name: string): Definition | undefined;
  /** Waits for that version. Rejects with UNKNOWN_NAME or NOT_DEPLOYED, and as a proposal does. */
  abstract prepare(kind: Called, name: string, options: AttemptOptions): Promise<Definition>;
  /** Whether this node has code with the member that is in force, or may take effect later. */
  abstract mayCome(kind: Called, name: string): boolean;
  /** For an operator: upgrades as far as the voters allow, also if the upgrade is manual. Returns the version in force. */
  abstract upgradeNow(options: AttemptOptions, decision: Decision): Promise<number>;
  /** Called when the state or the leader may have changed. */
  abstract review(): void;
  abstract status(): Partial<MachineStatus>;
  abstract stop(): void;
  protected abstract proposeFirstVersion(): Promise<void>;
  /** One attempt in the background. Afterwards, `schedule` decides whether to set the timer for another. */
  protected abstract advance(): Promise<void>;
  protected abstract schedule(): void;

  /** Gives a new machine its first version. Rejects with NOT_DEPLOYED, and as a proposal does. */
  async begin(options: AttemptOptions): Promise<void> {
    if (this.machine.isBegun) return;
    // Each caller has a read of its own, which says why a group does not serve.
    await this.machine.read(options);
    if (this.machine.isBegun) return;
    this.#beginning ??= this.proposeFirstVersion().finally(() => (this.#beginning = undefined));
    await this.within(options, this.#beginning);
  }

  trySwitch(_request: NodeRequest<'trySwitch'>, _options: AttemptOptions): Promise<NodeAnswer<'trySwitch'>> {
    return Promise.reject(this.notDeployed('this node has it as a class, and not in a release'));
  }

  /** Undefined for a new machine, and while the state cannot be read. */
  protected get inForce(): Definition | undefined {
    return this.machine.peek(inForceOf);
  }

  /** A call waits for an entry that is not its own. Whatever becomes of that entry, the call is not executed. */
  protected async within<T>(options: AttemptOptions, work: Promise<T>): Promise<T> {
    try {
      return await limited(this.machine.shared.clock, work, { ...options, facts: this.machine.facts });
    } catch (error) {
      if (!(error instanceof GaiosError)) throw error;
      const { code, message, facts, cause } = error;
      throw new GaiosError(code, message, { facts, cause, outcome: 'not-executed' });
    }
  }

  protected notDeployed(why: string, nodeIds: readonly number[] = []): GaiosError {
    const { replica, facts } = this.machine;
    return new GaiosError('NOT_DEPLOYED', `${replica.name}: ${why}`, { facts: { ...facts, nodeIds } });
  }
}

/** `static holdUpgrade` is not inherited. */
export const hasManualUpgrade = (machineClass: object): boolean =>
  Object.hasOwn(machineClass, 'holdUpgrade') && Reflect.get(machineClass, 'holdUpgrade') === true;

const inForceOf = (replica: MachineReplica, at: number): Definition | undefined => replica.inForce(at);
