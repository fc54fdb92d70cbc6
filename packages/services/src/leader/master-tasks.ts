/** The tasks of `node.whileMaster`. A task outlasts the replica of its group, which may leave this node and come back. */

import type { GroupInfo, ServedGroup, ServicesContext } from '@gaios/engine/internal';
import { invalid } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import type { MasterTask } from '../api/machine-types.ts';
import { MasterTaskRunner, type RegisteredTask } from './master-task.ts';

/** How long balancing waits for tasks whose signal it has aborted, ms. A task may ignore its signal, or sleep for long. */
export const FINISH_MS = 5_000;

interface TaskOfGroup extends RegisteredTask {
  /**
   * The incarnation of the group, since the next group with its index may belong to another tenant. If the directory did
   * not list the group, as on a new node, it is the first bootstrapped one that runs here, and undefined until that ends.
   */
  life: number | undefined;
}

const isFor = ({ life }: TaskOfGroup, { bootstrap }: ServedGroup): boolean =>
  life === undefined || life === bootstrap.life;

export class MasterTasks {
  readonly #context: ServicesContext;
  /** It may turn false until the node has joined its cluster, which may be a copy. */
  readonly #performsEffects: () => boolean;
  readonly #ofEveryGroup = new Set<RegisteredTask>();
  readonly #ofGroup = new Map<number, Set<TaskOfGroup>>();
  /** By group. Only a group that runs here, and has or had a task, has an entry. */
  readonly #runners = new Map<number, Map<RegisteredTask, MasterTaskRunner>>();

  constructor(context: ServicesContext, performsEffects: () => boolean) {
    this.#context = context;
    this.#performsEffects = performsEffects;
  }

  /** @throws GaiosError INVALID_ARGUMENT, UNKNOWN_GROUP, MASTER_NOT_USED */
  addToGroup(groupIdx: number, task: MasterTask): () => void {
    const { groups, directory, options } = this.#context;
    if (typeof task !== 'function') throw invalid('the task must be a function');
    if (!Number.isInteger(groupIdx) || !directory.exists(groupIdx)) throw directory.absence(groupIdx);
    if (!options.useMaster(groupIdx))
      throw new GaiosError('MASTER_NOT_USED', undefined, { facts: { groupIdx } });
    const added = {
      task: this.#ifEffectsOn(task),
      runsIn: new Set<number>(),
      life: directory.entryOf(groupIdx)?.life,
    };
    const tasks = this.#ofGroup.get(groupIdx) ?? new Set();
    this.#ofGroup.set(groupIdx, tasks.add(added));
    const group = groups.at(groupIdx);
    if (group !== undefined && isFor(added, group)) this.#start(added, group).review();
    return () => {
      tasks.delete(added);
      this.#stop(added, groupIdx);
    };
  }

  /** @throws GaiosError MASTER_NOT_USED */
  addToEveryGroup(task: MasterTask): () => void {
    const { groups, options } = this.#context;
    if (!options.mayHaveMasters)
      throw new GaiosError('MASTER_NOT_USED', 'no group has a master: the option useMaster is false');
    const added = { task: this.#ifEffectsOn(task), runsIn: new Set<number>() };
    this.#ofEveryGroup.add(added);
    for (const group of groups.all) if (group.master.isUsed) this.#start(added, group).review();
    return () => {
      this.#ofEveryGroup.delete(added);
      for (const groupIdx of this.#runners.keys()) this.#stop(added, groupIdx);
    };
  }

  started(group: ServedGroup): void {
    if (!group.master.isUsed) return;
    for (const each of this.#ofEveryGroup) this.#start(each, group);
    for (const each of this.#ofGroup.get(group.groupIdx) ?? [])
      if (isFor(each, group)) this.#start(each, group);
  }

  changed(groupIdx: number): void {
    const runners = this.#runners.get(groupIdx);
    if (runners !== undefined) for (const runner of runners.values()) runner.review();
  }

  /**
   * Ends the running tasks of a group while this node is still its master, so that each can finish and record its present step.
   * Undefined if none runs.
   */
  finish(groupIdx: number, signal: AbortSignal): Promise<void> | undefined {
    const runners = [...(this.#runners.get(groupIdx)?.values() ?? [])];
    const runs = runners.flatMap((runner) => runner.finish(signal) ?? []);
    if (runs.length === 0) return undefined;
    return new Promise((resolve) => {
      const timer = this.#context.clock.setTimer(FINISH_MS, resolve);
      const end = (): void => resolve(timer.cancel());
      signal.addEventListener('abort', end);
      void Promise.all(runs).then(end);
    });
  }

  /** The directory has a new entry for a group. Forgets the tasks of the incarnations that are over. */
  listed({ groupIdx, state, life }: Pick<GroupInfo, 'groupIdx' | 'state' | 'life'>): void {
    const tasks = this.#ofGroup.get(groupIdx);
    for (const each of tasks ?? [])
      if (each.life !== undefined && (each.life < life || state === 'destroyed')) tasks?.delete(each);
  }

  ended(groupIdx: number): void {
    const runners = this.#runners.get(groupIdx);
    this.#runners.delete(groupIdx);
    for (const each of this.#ofGroup.get(groupIdx) ?? [])
      each.life ??= runners?.get(each)?.bootstrappedIncarnation;
    for (const runner of runners?.values() ?? []) runner.stop();
  }

  /** Ends all tasks for good. */
  close(): void {
    this.#ofEveryGroup.clear();
    this.#ofGroup.clear();
    for (const groupIdx of this.#runners.keys()) this.ended(groupIdx);
  }

  #ifEffectsOn(task: MasterTask): MasterTask {
    return (mastership) => (this.#performsEffects() ? task(mastership) : undefined);
  }

  #start(task: RegisteredTask, group: ServedGroup): MasterTaskRunner {
    const runner = new MasterTaskRunner(group, this.#context, task);
    const runners = this.#runners.get(group.groupIdx) ?? new Map<RegisteredTask, MasterTaskRunner>();
    this.#runners.set(group.groupIdx, runners.set(task, runner));
    return runner;
  }

  #stop(task: RegisteredTask, groupIdx: number): void {
    const runners = this.#runners.get(groupIdx);
    runners?.get(task)?.stop();
    runners?.delete(task);
  }
}
