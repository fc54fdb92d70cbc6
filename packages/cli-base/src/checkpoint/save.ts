/** What `gaios backup` and `gaios checkpoint export` share: their destination, `--partial`, and what they print. */

import type { Writable } from 'node:stream';
import { GaiosError, printable } from '@gaios/sm-base';
import type { Command } from 'commander';
import type { BackupResult } from '@gaios/backups/internal';
import { examineAny } from 'gaios/command/internal';
import { backUpTo, type Sources } from '@gaios/backups/internal';
import { lacksText } from '@gaios/backups/restore/internal';
import { usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { ProgressBar } from './bar.ts';
import { withEncryption, type EncryptFlags } from './key-options.ts';
import { s3Of, withS3, type S3Flags } from './s3-options.ts';

export interface SaveFlags extends S3Flags, EncryptFlags {
  readonly json?: true;
  readonly to: string;
  readonly partial?: true;
}

export interface Saved extends BackupResult {
  /** The public keys. Absent if the backup is plain text. */
  readonly encryptedTo?: readonly string[];
  /** The groups whose files were only compared with their hashes. Absent if there is none. */
  readonly unexamined?: readonly Unexamined[];
}

interface Unexamined {
  readonly groupIdx: number;
  readonly why: string;
}

export const withTarget = (command: Command): Command =>
  withS3(
    withEncryption(
      command
        .requiredOption(
          '--to <target>',
          'a new or empty folder, s3://bucket/name.tar, or - for tar on standard output',
        )
        .option('--partial', 'if some groups cannot be backed up, back up the others'),
    ),
  );

const ADVICE_ON_DAMAGE =
  '. A running node mends most damage by itself, so try again with a new checkpoint. If that fails too, see docs/recovery.md';

export const save = async (
  flags: SaveFlags & { readonly refusesBelowEncrypted?: true },
  io: CliIo,
  doing: string,
  findSources: () => Promise<Sources>,
  adviceOnLacks = '. To back up the other groups, add --partial',
): Promise<Saved> => {
  const { encryptTo } = flags;
  const destination =
    flags.to === '-' ? { to: outputOf(flags, io) } : { to: flags.to, s3: s3Of(flags.to, flags, io) };
  let bar: ProgressBar | undefined;
  const tellRetry = (problem: string): void => {
    bar?.end();
    if (!flags.json) io.err(`${printable(problem)}; trying again\n`);
  };
  const unexamined = new Map<number, Unexamined>();
  try {
    const saved = await backUpTo({ ...destination, encryptTo }, findSources, {
      examine: examineAny,
      onUnexamined: (groupIdx, why) => unexamined.set(groupIdx, { groupIdx, why }),
      onUndecodable: (groupIdx, why) => io.err(`warning: group ${groupIdx}: ${printable(why)}\n`),
      onWarning: (text) => io.err(`warning: ${printable(text)}\n`),
      refusesBelowEncrypted: flags.refusesBelowEncrypted === true,
      partial: flags.partial,
      signal: io.signal,
      nowMs: Date.now(),
      onBegin: (bytesTotal) => (flags.json ? () => {} : (bar = new ProgressBar(io, doing, bytesTotal)).add),
      onRetry: (groupIdx, { message }) => tellRetry(`group ${groupIdx}: ${message}`),
      onS3Retry: ({ message }) => tellRetry(message),
    });
    return {
      ...saved,
      ...(encryptTo && { encryptedTo: encryptTo }),
      ...(unexamined.size > 0 && { unexamined: [...unexamined.values()] }),
    };
  } catch (error) {
    if (!(error instanceof GaiosError) || !('groups' in error.facts) || flags.partial) throw error;
    const detail =
      error.message + (error.code === 'CHECKPOINT_DAMAGED' ? ADVICE_ON_DAMAGE : '') + adviceOnLacks;
    throw new GaiosError(error.code, detail, { facts: error.facts });
  } finally {
    bar?.end();
  }
};

const outputOf = ({ json }: SaveFlags, io: CliIo): Writable => {
  const output = io.output?.();
  if (output !== undefined && !json) return output;
  const problem = json ? 'so it cannot be combined with --json' : 'which is a terminal: use > or |';
  throw usageError(`--to - writes the backup to standard output, ${problem}`);
};

/** Reports a saved backup. If the backup is on standard output, the report goes to standard error. */
export const tellSaved = (
  { to, lacks, encryptedTo = [], unexamined = [] }: Saved,
  head: string,
  io: CliIo,
): void => {
  const checked = unexamined.length === 0 ? 'verified' : 'compared with the hashes';
  const notes = unexamined.map(
    ({ groupIdx, why }) => `Group ${groupIdx} was not examined: ${printable(why)}\n`,
  );
  notes.unshift(...encryptedTo.map((key) => `Encrypted to ${key}\n`));
  const text = `${head}\nCopied to ${printable(to ?? 'standard output')} and ${checked}.\n${notes.join('')}${lacksText(lacks)}`;
  if (to === undefined) io.err(text);
  else io.out(text);
};
