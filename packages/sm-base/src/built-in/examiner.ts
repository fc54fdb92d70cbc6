/**
 * How a node finds damage in the files of a machine that comes with Gaios (docs/internals/subsystems.md, "Damage"). A
 * node can rebuild such a machine from a checkpoint and the log, since its files are all of its state.
 */

export interface Examiner {
  /** Opens the files. If they are too damaged for that, sets them aside, so that the machine begins empty. */
  open(): SetAside | undefined;
  /** Calls `onSign` for each error that damage may have caused. A read error or the user's SQL can cause them, too. */
  watch(onSign: () => void): void;
  /** Describes the damage of the present files, if there is any. Operations go on. Rejects if it cannot read them. */
  examine(): Promise<string | undefined>;
  /** The same for the machine's folder in a checkpoint, which must have the state of that instance. */
  examineCheckpoint(directory: string, instanceId: number): Promise<string | undefined>;
}

export interface SetAside {
  /** Names the file, and what is wrong with it. */
  readonly damage: string;
  readonly keptIn: string;
}

/** The key of a machine's method `(groupIdx) => Examiner`. Registered, for machines of another copy of Gaios. */
export const EXAMINER: unique symbol = Symbol.for('gaios.examiner');

export const examinerOf = (machine: object, groupIdx: number): Examiner | undefined =>
  (machine as { [EXAMINER]?: (groupIdx: number) => Examiner | undefined })[EXAMINER]?.(groupIdx);
