/**
 * How a node finds damage in the files of a machine that comes with Gaios (docs/internals/subsystems.md, "Damage"). A
 * node can rebuild such a machine from a checkpoint and the log, since its files are all of its state.
 */

export interface Examiner {
  /** Opens the files. If they are too damaged for that, sets them aside, so that the machine begins empty. */
  open(): SetAside | undefined;
  /**
   * Calls `onSign` for each error that may be a sign of damage. It is only a sign, since a read error or the user's SQL
   * can cause the same errors.
   */
  watch(onSign: () => void): void;
  /**
   * Checks the present files while operations go on, and describes their damage, if there is any. Rejects if it cannot
   * read the files.
   */
  examine(): Promise<string | undefined>;
  /** Like `examine`, for the machine's folder in a checkpoint. The folder must hold the state as of `instanceId`. */
  examineCheckpoint(directory: string, instanceId: number): Promise<string | undefined>;
}

export interface SetAside {
  /** A message that names the damaged file and says what is wrong with it. */
  readonly damage: string;
  readonly keptIn: string;
}

/**
 * The key of a machine's method `(groupIdx) => Examiner`. It uses `Symbol.for`, so that it also works for machines
 * built with another copy of Gaios.
 */
export const EXAMINER: unique symbol = Symbol.for('gaios.examiner');

export const examinerOf = (machine: object, groupIdx: number): Examiner | undefined =>
  (machine as { [EXAMINER]?: (groupIdx: number) => Examiner | undefined })[EXAMINER]?.(groupIdx);
