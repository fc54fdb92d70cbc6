/**
 * Manages the healing of machines on a node. It has a `GroupHealing` and a `MachineRestarts` for each running group,
 * and collects their notices for the status.
 */

import type { StateMachine } from '@gaios/sm-base';
import { examinerOf, type SetAside } from '@gaios/sm-base/internal';
import type { CheckpointManager } from '../checkpoints/manager.ts';
import type { CheckpointedGroup } from '../checkpoints/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import { GroupHealing } from './group-healing.ts';
import { MachineRestarts } from './restarts.ts';

interface Found extends SetAside {
  readonly groupIdx: number;
  readonly smId: number;
}

/**
 * Returns the status notice for a damaged machine. Once the machine is healed, the notice omits the damaged database,
 * because the healed database may have the same name.
 */
const noticeOf = ({ groupIdx, smId, damage, keptIn }: Found, isHealed: boolean): string => {
  if (isHealed) {
    const advice = keptIn === '' ? '' : `. You can delete its old folder, ${keptIn}`;
    return `group ${groupIdx}: machine ${smId} was damaged, and has its state back. Check the disk${advice}`;
  }
  const advice =
    keptIn === ''
      ? 'Check the disk'
      : `Its folder was set aside as ${keptIn}. Check the disk, and keep that folder until the group runs on this node again`;
  return `group ${groupIdx}: ${damage}. ${advice}`;
};

export class HealingManager {
  readonly #node: NodeContext;
  readonly #checkpoints: CheckpointManager;
  readonly #groups = new Map<number, GroupHealing>();
  readonly #restarts = new Map<number, MachineRestarts>();
  /** The last damage that this process has found, by group and machine. */
  readonly #found = new Map<string, Found>();

  constructor(node: NodeContext, checkpoints: CheckpointManager) {
    this.#node = node;
    this.#checkpoints = checkpoints;
  }

  /** The messages about damage and healing that the status shows to the operator. */
  get notices(): readonly string[] {
    return [
      ...[...this.#found.values()].map((found) =>
        noticeOf(found, this.#groups.get(found.groupIdx)?.isRunning === true),
      ),
      ...[...this.#groups.values(), ...this.#restarts.values()].flatMap(({ notice }) => notice ?? []),
      ...this.#checkpoints.all.flatMap(({ notices }) => notices),
    ];
  }

  /**
   * Opens a machine's files. Call before a group gets this machine. Files that are too damaged to be opened are set
   * aside. The machine then gets its state from a checkpoint or the log, as if they were missing.
   */
  open(groupIdx: number, machine: StateMachine): void {
    // `Object()` tolerates a value that is not a state machine. A later check rejects it.
    const setAside = examinerOf(Object(machine) as object, groupIdx)?.open();
    if (setAside !== undefined) this.#report(groupIdx, machine.smId, setAside);
  }

  /** Call when a group begins to run, after its checkpoints were added. */
  add(group: CheckpointedGroup): void {
    const { groupIdx } = group;
    const healing = new GroupHealing({
      node: this.#node,
      group,
      checkpoints: this.#checkpoints.at(groupIdx),
      setAside: (smId, setAside) => this.#report(groupIdx, smId, setAside),
    });
    this.#groups.set(groupIdx, healing);
    const checkpoints = this.#checkpoints.at(groupIdx);
    this.#restarts.set(groupIdx, new MachineRestarts({ node: this.#node, group, checkpoints }));
  }

  machineAdded(groupIdx: number, machine: StateMachine): void {
    this.#groups.get(groupIdx)?.watch(machine);
  }

  remove(groupIdx: number): void {
    this.#groups.get(groupIdx)?.stop();
    this.#groups.delete(groupIdx);
    this.#restarts.get(groupIdx)?.stop();
    this.#restarts.delete(groupIdx);
  }

  stop(): void {
    for (const groupIdx of this.#groups.keys()) this.remove(groupIdx);
  }

  #report(groupIdx: number, smId: number, { damage, keptIn }: SetAside): void {
    const found = { groupIdx, smId, damage, keptIn };
    this.#checkpoints.damagedFolders.add(keptIn);
    this.#found.set(`${groupIdx}/${smId}`, found);
    this.#node.telemetry.emit('machineDamaged', { ...found });
  }
}
