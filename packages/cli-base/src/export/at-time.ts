/** Replays one machine up to a time, and writes its data as they were then. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { GaiosError, printable, type StateMachine } from '@gaios/sm-base';
import { isTyped, KEEP_STORE_IN } from '@gaios/sm-base/internal';
import {
  classNameOf,
  differenceHandler,
  dropSlot,
  findGroup,
  isSqlite,
  jsonPieces,
  pointIn,
  withReplay,
  type LogSource,
  type Replay,
} from '@gaios/backups/restore/internal';
import { CliError, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { stateOf } from '../log/inspect.ts';
import { slotTableOf } from '../log/slots.ts';
import type { MachinesModule } from '../module/types.ts';
import { progressOf } from '../replay/progress.ts';
import { timeText } from '../table.ts';
import { ownFormat, writePlain, type Written } from './plain.ts';
import { SlotOwners } from './slot-owners.ts';

/** How far this computer's clock may be behind those of the cluster. */
const SKEW_MS = 60_000;

export interface AtTime {
  /** The id or name of the machine to export. */
  readonly machine: string;
  readonly module: MachinesModule;
  /** The time whose data are exported, in ms since 1970. Undefined: the end of the source. */
  readonly timeMs: number | undefined;
  /** The folder that receives a file for each group. */
  readonly folder: string;
  readonly group?: number;
  readonly allGroups?: true;
  readonly acceptDifferences?: true;
  readonly json?: true;
}

/**
 * Writes the machine's data at that time, one file for each group. Groups in which it had no data then are left out.
 */
export const writeAtTime = async (
  source: LogSource,
  groupIdxs: readonly number[],
  options: AtTime,
  io: CliIo,
): Promise<Written[]> => {
  const { machine: only, module, timeMs, folder, allGroups } = options;
  const written: Written[] = [];
  const known = new Set<string>();
  const warn = (text: string): void => io.err(`warning: ${printable(text)}\n`);
  const onDifference = differenceHandler(options, warn);
  const owners = new SlotOwners(async (groupIdx) => {
    const log = await source.open(groupIdx);
    return slotTableOf(log, await pointIn(log, { timeMs, instanceId: undefined }).catch(reword));
  });
  for (const groupIdx of groupIdxs) {
    const log = await source.open(groupIdx);
    const point = await pointIn(log, { timeMs, instanceId: undefined }).catch(reword);
    // With a wrong time zone, the export would pass the present off as the past.
    if (
      point === undefined &&
      source.kind === 'nodes' &&
      timeMs !== undefined &&
      timeMs > Date.now() + SKEW_MS
    )
      throw usageError(`--at: ${timeText(timeMs)} is in the future. Check the time zone`);
    const to = point ?? log.meta.chosenUpTo;
    if (point === undefined && to < (source.executedUpTo?.(groupIdx) ?? 0))
      warn(`the node that sent the log of group ${groupIdx} is behind, so the last commands may be missing`);
    const progress = progressOf(groupIdx, options, io);
    const replayed = {
      folder: source,
      log,
      from: to,
      to,
      machine: undefined,
      only,
      warn,
      progress,
      onDifference,
    };
    await withReplay(replayed, module, async (replay) => {
      for (const each of replay.machines.users()) known.add(`${classNameOf(each)} (${each.smId})`);
      await replay.executeAll();
      const [machine, other] = replay.used;
      if (machine === undefined) return;
      if (other !== undefined) throw usageError(`${printable(only)} names several machines: give the smId`);
      if (written.length > 0 && !allGroups)
        throw usageError(`machine ${machine.smId} is in several groups: add --group or --all-groups`);
      for (const slot of await owners.foreignIn(groupIdx, machine.smId, replay.slots))
        await dropSlot(replay, machine, slot);
      written.push(await write(replay, machine, { source, groupIdx, folder }));
    });
  }
  if (written[0] !== undefined && options.group === undefined) await owners.checkWhole(written[0].smId);
  if (written.length > 0) return written;
  throw new CliError(
    `no machine ${printable(only)} had data at that time. If its code is not in the log, add --module FILE. The known machines are ${[...known].join(', ') || 'none'}`,
  );
};

const reword = (error: unknown): never => {
  if (!(error instanceof GaiosError) || error.code !== 'CHECKPOINT_NOT_FOUND') throw error;
  const advice = "For an earlier time, give the backups' destination with --from";
  throw new GaiosError(error.code, `${error.message}. ${advice}`, { facts: error.facts });
};

const write = async (
  replay: Replay,
  machine: StateMachine,
  { source, groupIdx, folder }: Pick<AtTime, 'folder'> & { source: LogSource; groupIdx: number },
): Promise<Written> => {
  const [{ smId }, { signal }] = [machine, source];
  if (isTyped(machine) || isSqlite(machine)) {
    const root = source.scratch();
    await replay.writeCheckpoint(root);
    const [checkpoint] = (await findGroup(root, groupIdx)).checkpoints;
    return writePlain(checkpoint!, smId, folder, { isOurs: true, signal });
  }
  // Only the machine can read its checkpoints, so its state is taken from the object.
  const state = stateOf(machine, groupIdx);
  if (KEEP_STORE_IN in machine || (!('state' in machine) && Object.keys(state as object).length === 0))
    throw ownFormat(smId);
  await writeFile(join(folder, `${groupIdx}.json`), jsonPieces(state), { signal, flush: true });
  return { smId, groupIdx, format: 'json' };
};
