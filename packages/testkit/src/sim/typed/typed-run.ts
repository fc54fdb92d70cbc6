/** The part of a run that concerns `Machine`s and `SqliteMachine`s: their objects, their clients, and their last checks. */

import { decodeEntry, replicaOf, type MachineReplica } from '@gaios/machine';
import type { ClientCounts } from '../cluster/clients.ts';
import type { Phase } from '../cluster/phase.ts';
import type { RealFiles } from '../machine/real-files.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Roster } from '../cluster/roster.ts';
import { TypedClients, type TypedClientsParts } from './clients.ts';
import { checkClasses } from './objects.ts';
import type { MachineOptions, SimulatedClass } from './options.ts';
import { replay } from './replay.ts';
import { Replicas, stateOf } from './replicas.ts';

type World = TypedClientsParts['world'] & {
  readonly living: readonly SimNode[];
  readonly roster: Roster;
  node(nodeId: number): SimNode;
  leaderOf(groupIdx: number): number;
};

export interface TypedRunParts {
  readonly seed: number;
  readonly options: MachineOptions;
  readonly world: World;
  readonly files: RealFiles;
  readonly counts: ClientCounts;
}

/** What one machine owed when the clients had returned. Its timers may add more for ever. */
interface Debt {
  readonly nowMs: number;
  readonly effectsAdded: number;
}

export class TypedRun {
  readonly replicas: Replicas;
  readonly clients: TypedClients;
  readonly #parts: TypedRunParts;
  readonly #classes: readonly SimulatedClass[];
  readonly #debts = new Map<string, Debt>();

  /** @throws GaiosError INVALID_ARGUMENT */
  constructor(parts: TypedRunParts) {
    const { options, world } = parts;
    this.#parts = parts;
    this.#classes = options.machines ?? [];
    checkClasses(this.#classes);
    options.reset?.();
    this.replicas = new Replicas({ ...parts, watcher: world.watcher });
    this.clients = new TypedClients({ ...parts, isCommand: (smId, name) => this.#isCommand(smId, name) });
    for (const { smId } of this.#classes) world.watcher.operations.typed.add(smId);
  }

  /** The commands in the logs. Entries for sessions, timers and effects do not count. */
  get commands(): number {
    const { logs, operations } = this.#parts.world.watcher;
    return logs
      .flatMap((_, groupIdx) => operations.history(groupIdx))
      .filter(({ value }) => decodeEntry(Buffer.from(value, 'latin1'))?.kind === 'command').length;
  }

  get phases(): readonly Phase[] {
    return [
      {
        name: 'the clients must return',
        begin: () => this.clients.end(),
        lacks: () =>
          this.clients.open.map((name) => `${name} has not returned, though its signal has aborted`)[0],
      },
      { name: 'timers must fire, and effects be performed', begin: () => {}, lacks: () => this.#owed() },
    ];
  }

  /** Called when all members have executed the whole history. @throws SimViolation */
  async check(): Promise<void> {
    const { world, files, options } = this.#parts;
    const { operations, loaded } = world.watcher;
    for (const { machineClass, groupIdx } of this.#machines) {
      const { smId } = machineClass;
      const last = world.living.flatMap((node) => {
        const machine = this.replicas.of(node, groupIdx, machineClass);
        if (machine === undefined || !world.roster.isMember(node.nodeId, groupIdx)) return [];
        const instanceId = node.status(groupIdx)?.executedUpTo ?? 0;
        return { life: node.life, smId, instanceId, state: stateOf(machine, groupIdx) };
      });
      await replay({
        machineClass,
        groupIdx,
        history: operations.history(groupIdx).filter((each) => each.smId === smId),
        held: [...loaded.filter((each) => each.groupIdx === groupIdx && each.smId === smId), ...last],
        files,
        check: options.check,
      });
    }
  }

  get #machines(): { readonly machineClass: SimulatedClass; readonly groupIdx: number }[] {
    return this.#parts.world.watcher.logs.flatMap((_, groupIdx) =>
      this.#classes.map((machineClass) => ({ machineClass, groupIdx })),
    );
  }

  #owed(): string | undefined {
    const { world } = this.#parts;
    for (const { machineClass, groupIdx } of this.#machines) {
      const name = `${machineClass.name} of group ${groupIdx}`;
      const replica = this.#leading(groupIdx, machineClass);
      if (replica === undefined) return `${name} has no leader`;
      const { nowMs, effectsAdded } = replica.header(groupIdx);
      const debt = this.#debts.get(name) ?? { nowMs: Math.max(nowMs, world.clock.wallMs()), effectsAdded };
      this.#debts.set(name, debt);
      const effect = replica
        .effectsAfter(groupIdx, 0)
        .find((each) => this.clients.performed.has(`${machineClass.smId}/${each.name}`));
      if (effect !== undefined && effect.position <= debt.effectsAdded)
        return `${name} has an entry of the effect ${effect.name} that is not performed`;
      if (replica.nextTimerMs(groupIdx) <= debt.nowMs)
        return `${name} has a timer that is due and does not fire`;
    }
    return undefined;
  }

  #leading(groupIdx: number, machineClass: SimulatedClass): MachineReplica | undefined {
    const { world } = this.#parts;
    const leader = world.leaderOf(groupIdx);
    return leader === 0 ? undefined : replicaOf(this.replicas.of(world.node(leader), groupIdx, machineClass));
  }

  #isCommand(smId: number, name: string): boolean {
    const machineClass = this.#classes.find((each) => each.smId === smId);
    const any = machineClass && this.replicas.of(this.#parts.world.node(1), 0, machineClass);
    const member = replicaOf(any)
      ?.describe()
      .find((each) => each.name === name);
    return member?.kind === 'command';
  }
}
