/** Everything that one machine has for checkpoints: the files port of its process, and the faults that affect it. */

import type { GroupStatus } from 'gaios/engine';
import type { UnderWay } from '../../ports/memory-disk.ts';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import type { VirtualClock } from '../../ports/virtual-clock.ts';
import type { SimDisk } from './disk.ts';
import { SimFiles } from './files.ts';
import { trueClock } from './clock.ts';
import type { Process } from './process.ts';
import { TransferNoise } from './transfer-noise.ts';
import type { Recorder } from './recorder.ts';

export interface CheckpointVolumeParts {
  readonly clock: VirtualClock;
  readonly random: SeededRandom;
  readonly disk: () => SimDisk;
  readonly die: (underWay: UnderWay) => void;
  /** The status of all running groups; undefined if the node does not run. */
  readonly groups: () => readonly GroupStatus[] | undefined;
  /** Called when a file operation was made to fail. */
  readonly failed: () => void;
}

export class CheckpointVolume {
  readonly #parts: CheckpointVolumeParts;
  #process: Process | undefined;
  /** Disturbs the messages with which the node ships checkpoints. */
  readonly trouble: TransferNoise;
  /** The files port of the present process; undefined without a volume. */
  files: SimFiles | undefined;
  /** The machines of the present process, by group. */
  readonly witnesses = new Map<number, readonly Recorder[]>();
  /** Whether the node's machines fail to provide checkpoints. */
  machinesFail = false;
  /** How long the load of a checkpoint holds the thread. */
  loadMs = 0;
  /** The ways in which the host serves file operations badly. They outlive the process. */
  readonly scarcity = { shortTransfers: 0, noDescriptors: false };
  /** Whether the checkpoint folder was lost, and the log may need the lost checkpoints. */
  lacksFiles = false;

  constructor(parts: CheckpointVolumeParts) {
    this.#parts = parts;
    const { clock, random, die } = parts;
    this.trouble = new TransferNoise({
      random,
      setTimer: (delayMs, callback) => clock.setTimer(delayMs, callback),
      die: () => die('lost'),
    });
  }

  /** Opens the volume for a new process. */
  open(process: Process): SimFiles | undefined {
    const { clock, random, failed } = this.#parts;
    const disk = this.#parts.disk();
    this.#process = process;
    this.files =
      disk.volume &&
      new SimFiles({
        inner: disk.volume.open(),
        process,
        disk,
        clock: trueClock(clock, process),
        random: random.fork(),
        failed,
        scarcity: this.scarcity,
      });
    return this.files;
  }

  /** Lets the load of a checkpoint take `loadMs`. It ends with the first callback after the pause. */
  holdThread(): Promise<unknown> | undefined {
    if (this.loadMs === 0) return undefined;
    const process = this.#process;
    process?.pause(this.loadMs);
    return (
      process &&
      new Promise<void>((resolve) => void trueClock(this.#parts.clock, process).setTimer(0, resolve))
    );
  }

  /** Kills the process at operation number `operations` of its volume from now. */
  dieAtFile(operations: number, underWay: UnderWay): void {
    const { volume } = this.#parts.disk();
    if (volume === undefined) return;
    volume.crashAt = volume.operations + operations;
    volume.onCrash = () => this.#parts.die(underWay);
  }

  /** Whether part of the node's state may be damaged or missing, so that it may need other nodes to recover. */
  get isImpaired(): boolean {
    if (this.lacksFiles && this.#hasWholeState) this.lacksFiles = false;
    return this.lacksFiles || this.#parts.disk().hasDamagedFiles;
  }

  get #hasWholeState(): boolean {
    const disk = this.#parts.disk();
    const isWhole = ({ state, minChosen, groupIdx }: GroupStatus): boolean =>
      state === 'running' && (minChosen <= 1 || disk.checkpoints(groupIdx).length > 0);
    return this.#parts.groups()?.every(isWhole) ?? false;
  }
}
