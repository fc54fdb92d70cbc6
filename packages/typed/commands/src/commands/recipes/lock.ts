/** `gaios lock`: runs a program under a lock, and shows who holds locks (docs/typed/data.md). */

import { hostname } from 'node:os';
import { GaiosError } from '@gaios/client';
import { Locks, type Lock } from '@gaios/recipes/client';
import { printable } from '@gaios/sm-base';
import { Option, type Command } from 'commander';
import {
  CliError,
  exitCodes,
  ProgramFailure,
  seconds,
  table,
  usage,
  withCallOptions,
  withExamples,
  type CliIo,
  type Register,
} from '@gaios/cli-base/calls/internal';
import { runProgram } from '../../recipes/child.ts';
import { withRecipe, type Open } from '../../recipes/connection.ts';
import { listed, withListOptions, type ListFlags } from '../../recipes/listing.ts';
import { cellOf, print } from '../../recipes/values.ts';

interface Flags extends ListFlags {
  readonly list?: true;
  readonly show?: true;
  readonly try?: true;
  /** ms. */
  readonly ttl: number;
  /** ms. */
  readonly killAfter: number;
}

/** A person at a terminal is told after this long why nothing happens, ms. */
const NOTICE_MS = 1_000;

const EXIT_CODES = `
The program gets the fencing token in GAIOS_LOCK_TOKEN, and the name in GAIOS_LOCK_NAME.
The exit code is the program's, or: ${exitCodes.notAcquired} the lock was not free in time, \
${exitCodes.lockLost} the lock was lost,
${exitCodes.cannotRun} the program cannot be started, ${exitCodes.notFound} the program was not found.`;

const open: Open<Locks> = (client, where) => new Locks(client, where);

/** Listing takes options and not sub-commands, since a lock may have any name. */
export const registerLock: Register = (parent, io) => {
  const command = parent
    .command('lock')
    .description('run a program under a lock, or show who holds locks')
    .usage('[options] <name> -- <program> [arguments...]')
    .argument('[name]', 'the name of the lock')
    .argument('[program...]', 'the program and its arguments, after --')
    .option('--try', 'do not wait if the lock is held')
    .addOption(secondsOption('--ttl', 'how long the lock outlasts this command if it dies', 10))
    .addOption(secondsOption('--kill-after', 'the time between SIGTERM and SIGKILL if the lock is lost', 5))
    .addOption(
      new Option('--list', 'list the locks that are held; <name> is an optional prefix').conflicts('try'),
    )
    .addOption(new Option('--show', 'show the holder and the waiters of one lock').conflicts(['try', 'list']))
    .addHelpText('after', EXIT_CODES)
    .action(async (name: string | undefined, program: readonly string[], flags: Flags) => {
      if ((flags.list ?? flags.show) && program.length > 0) throw usage('--list and --show run no program');
      if (flags.list) return withRecipe(open, flags, io, (locks) => list(locks, name, flags, io));
      if (flags.show && name !== undefined)
        return withRecipe(open, flags, io, (locks) => show(locks, name, flags, io));
      if (!name || !program[0] || !followsDashes(program, parent))
        throw usage('write `gaios lock NAME -- PROGRAM`, `gaios lock --show NAME` or `gaios lock --list`');
      if (process.platform === 'win32') throw usage('Windows cannot signal a process group: use WSL');
      const timeoutMs = command.getOptionValueSource('timeout') === 'default' ? undefined : flags.timeout;
      return withRecipe(open, flags, io, async (locks) => {
        const lock = await acquire(locks, name, timeoutMs, flags, io);
        await runUnder(lock, name, program, flags, io);
      });
    });
  withExamples(
    withCallOptions(
      withListOptions(command),
      'how long to keep trying; if you set it, it also limits the wait for the lock',
    ),
    'gaios lock backup -- ./backup.sh --full',
    'gaios lock backup --try -- ./backup.sh',
    'gaios lock --list',
    'gaios lock --show backup',
  );
};

const secondsOption = (flag: string, what: string, byDefault: number): Option =>
  new Option(`${flag} <seconds>`, what).argParser(seconds).default(byDefault * 1000, String(byDefault));

/**
 * Whether the whole program stands after `--`. Without `--`, this command would take options that are meant for the
 * program. And with a name that the shell has expanded to nothing, it would run the program's first argument.
 */
const followsDashes = (program: readonly string[], root: Command): boolean => {
  const { rawArgs } = root as Command & { readonly rawArgs: readonly string[] };
  return rawArgs.includes('--') && rawArgs.length - rawArgs.indexOf('--') - 1 === program.length;
};

const acquire = async (
  locks: Locks,
  name: string,
  timeoutMs: number | undefined,
  flags: Flags,
  io: CliIo,
): Promise<Lock> => {
  // Not the command line, which may hold secrets.
  const value = { host: hostname(), pid: process.pid };
  const options = { ttlMs: flags.ttl, value, timeoutMs, signal: io.signal };
  const notAcquired = (why: string): never => {
    throw new CliError(`the lock "${printable(name)}" ${why}, so the program has not run`, {
      exit: 'notAcquired',
    });
  };
  if (flags.try) return (await locks.tryAcquire(name, options)) ?? notAcquired('is held');
  const notice = setTimeout(
    () => io.isTerminal && io.err(`waiting for the lock "${printable(name)}"\n`),
    NOTICE_MS,
  );
  try {
    return await locks.acquire(name, options);
  } catch (error) {
    if (!(error instanceof GaiosError) || error.code !== 'TIMEOUT') throw error;
    return notAcquired('was not granted in time');
  } finally {
    clearTimeout(notice);
  }
};

/** Closing the client releases the lock. */
const runUnder = async (
  lock: Lock,
  name: string,
  argv: readonly string[],
  flags: Flags,
  io: CliIo,
): Promise<void> => {
  if (io.signal.aborted) throw new CliError('interrupted');
  const env = { ...io.env, GAIOS_LOCK_NAME: name, GAIOS_LOCK_TOKEN: String(lock.token) };
  const exitCode = lock.isHeld()
    ? await runProgram({ argv, env, stop: lock.lost, killAfterMs: flags.killAfter }, io)
    : 0;
  if (!lock.isHeld()) {
    const { code, message } = lock.lost.reason as GaiosError;
    throw new CliError(`${message}. The program may not have finished`, { exit: 'lockLost', code });
  }
  if (exitCode !== 0) throw new ProgramFailure(exitCode);
};

const list = async (locks: Locks, prefix: string | undefined, flags: Flags, io: CliIo): Promise<void> => {
  const { items, hasMore } = await listed(
    (options) => locks.list(prefix, options).then((page) => ({ items: page.locks, hasMore: page.hasMore })),
    ({ name }) => name,
    flags,
    io,
  );
  const rows = items.map((each) => [each.name, String(each.token), each.waiters, cellOf(each.value)]);
  print({ locks: items, hasMore }, table(['LOCK', 'TOKEN', 'WAITERS', 'HOLDER'], rows), flags, io);
};

const show = async (locks: Locks, name: string, flags: Flags, io: CliIo): Promise<void> => {
  const { signal } = io;
  // Tokens grow along the line. So a waiter that gets the lock between the two calls can be left out.
  const line = await locks.waiters(name, { signal });
  const holder = await locks.holder(name, { signal });
  if (holder === undefined) return print({ holder: null, waiters: [] }, 'The lock is free.\n', flags, io);
  const waiters = line.filter(({ token }) => token > holder.token);
  const rows = [holder, ...waiters].map((each) => [
    each === holder ? 'holder' : 'waiter',
    String(each.token),
    cellOf(each.value),
  ]);
  print({ holder, waiters }, table(['ROLE', 'TOKEN', 'VALUE'], rows), flags, io);
};
