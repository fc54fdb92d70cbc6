/** Adds to a run of the testkit's simulator all that tests Gaios itself, and not a user's class. */

import zlib from 'node:zlib';
import type { Member } from '@gaios/core';
import type { StateMachine } from '@gaios/sm-base';
import type {
  Extension,
  Operator,
  OperatorParts,
  Scenario,
  SimNode,
  World,
} from '@gaios/testkit-base/internal';
import { LogChecker } from './checkers/log.ts';
import { Readmissions } from './checkers/readmissions.ts';
import { Mover } from './mover.ts';
import { FinalCheckpointChecks } from './kv/final-checkpoint-checks.ts';
import { ProtocolChecks } from './protocol-checks.ts';
import { checkpointMachines, FilesKv, ReplayKv, SnapshotKv } from './kv/checkpoints.ts';
import { KvFile, KvMachine } from './kv/machine.ts';
import { KvWorkload } from './kv/workload.ts';

export interface ProtocolCounts {
  /** How often a replica returned to a disk that had left its group. */
  readonly readmissions: number;
  /** How often a lease moved from one node to another. */
  readonly leaseChanges: number;
  /** The longest time that a group had no leader although a majority could communicate and nothing changed, ms. */
  readonly leaderlessMs: number;
}

export class RunExtension implements Extension {
  readonly workload: KvWorkload;
  readonly #scenario: Scenario;
  readonly #clocksGoOn: boolean;
  readonly #logs: LogChecker[] = [];
  readonly #readmissions = new Readmissions(this.#logs);
  /** Where durable machines keep their state, by node, disk and group. */
  readonly #files = new Map<string, KvFile>();
  #checks: ProtocolChecks | undefined;

  constructor(scenario: Scenario, { hasClass, clocksGoOn }: Record<'hasClass' | 'clocksGoOn', boolean>) {
    this.#scenario = scenario;
    this.#clocksGoOn = clocksGoOn;
    this.workload = new KvWorkload({
      machines: hasClass ? 1 : (scenario.checkpoints?.machines[0]?.length ?? 1),
    });
  }

  get counts(): ProtocolCounts {
    return {
      readmissions: this.#readmissions.count,
      leaseChanges: this.#checks?.leases.changes ?? 0,
      leaderlessMs: this.#checks?.leadership.longestMs ?? 0,
    };
  }

  logOf(groupIdx: number, members: readonly Member[]): LogChecker {
    const log = new LogChecker(groupIdx, members, (checksum, value) => zlib.crc32(value, checksum));
    this.#logs[groupIdx] = log;
    return log;
  }

  moverOf(parts: OperatorParts, operator: Operator): Mover {
    return new Mover(parts, operator, this.#readmissions);
  }

  observerOf(world: World): ProtocolChecks {
    const parts = { logs: this.#logs, readmissions: this.#readmissions, clocksGoOn: this.#clocksGoOn };
    this.#checks = new ProtocolChecks({ world, ...parts });
    return this.#checks;
  }

  mayThrow(machine: StateMachine): boolean {
    // The class of another workload says so itself.
    if ('mayThrow' in machine) return true;
    return [KvMachine, SnapshotKv, FilesKv, ReplayKv].some((Class) => machine instanceof Class);
  }

  machinesOf(node: SimNode, groupIdx: number): StateMachine[] {
    const { checkpoints: plan, durable = 0 } = this.#scenario;
    if (plan === undefined)
      return [new KvMachine(durable === 0 ? undefined : this.#fileOf(node, groupIdx, durable))];
    const { files } = node.checkpoints;
    if (files === undefined) throw new Error('a machine with checkpoints needs a volume');
    return checkpointMachines(plan, groupIdx, {
      files,
      fails: () => node.checkpoints.machinesFail,
      loaded: () => node.checkpoints.holdThread(),
      kept: (group, smId, make) => node.disk.keep(`${group}/${smId}`, make),
    });
  }

  lastCheckpoints(world: World): FinalCheckpointChecks | undefined {
    const { checkpoints: plan } = this.#scenario;
    return plan && new FinalCheckpointChecks(world, plan);
  }

  #fileOf({ nodeId, disks }: SimNode, groupIdx: number, every: number): KvFile {
    const name = `${nodeId}/${disks}/${groupIdx}`;
    const file = this.#files.get(name) ?? new KvFile(every);
    this.#files.set(name, file);
    return file;
  }
}
