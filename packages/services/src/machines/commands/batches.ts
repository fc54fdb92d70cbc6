/**
 * Puts the commands that one session sends in a row into one entry, so that they share its header, its proposal and its
 * way through the executor. A batch is open only until the running code and the promises that it has settled are done.
 */

import type { CommandEntry, CommandsEntry } from '@gaios/machine';
import type { AttemptOptions, Reply } from '@gaios/machine/caller';
import { notExecuted } from '@gaios/engine/internal';
import type { LocalMachine } from '../local-machine.ts';

const COMMANDS_MAX = 16;
const BYTES_MAX = 64 * 1024;
/** An entry cannot be interrupted. So a command whose last run took longer than this gets an entry of its own, ms. */
const QUICK_MS = 1;
/** A batch has the shortest timeout of its commands. A command does not join if another would lose more than this share. */
const TIMEOUT_SHARE = 0.05;

type Origin = Pick<CommandsEntry, 'owner' | 'caller'> & { readonly version: number };

interface Batch {
  readonly origin: Origin;
  readonly commands: CommandEntry[];
  readonly first: AttemptOptions;
  timeoutMs: number;
  bytes: number;
  readonly reply: Promise<Reply>;
  readonly resolve: (reply: Promise<Reply>) => void;
}

export class CommandBatches {
  readonly #machine: LocalMachine;
  readonly #explained: (reply: Reply) => Reply;
  /** The names of the commands whose last run was quick. */
  readonly #quick = new Set<string>();
  #open: Batch | undefined;
  #beganMs = 0;

  constructor(machine: LocalMachine, explained: (reply: Reply) => Reply) {
    this.#explained = explained;
    this.#machine = machine;
  }

  /** Commands reach the log in the order of these calls. May also throw. */
  propose(command: CommandEntry, origin: Origin, options: AttemptOptions): Promise<Reply> {
    // Commands that each fit the limit of a value must not exceed it together.
    const hasRoom = this.#machine.group.tuning.valueBytesMax >= 4 * BYTES_MAX;
    const mayShare =
      hasRoom && command.session !== '' && options.signal === undefined && this.#quick.has(command.name);
    if (this.#open !== undefined && !(mayShare && fits(this.#open, command, origin, options))) this.flush();
    if (!mayShare) return this.#propose([command], origin, options).then(this.#explained);
    const batch = (this.#open ??= this.#begin(origin, options));
    const index = batch.commands.push(command) - 1;
    batch.bytes += command.argument.length;
    batch.timeoutMs = Math.min(batch.timeoutMs, options.timeoutMs);
    // An entry that is void has one reply for all.
    return batch.reply.then((reply) => this.#explained(reply.replies?.[index] ?? reply));
  }

  readonly flush = (): void => {
    const batch = this.#open;
    if (batch === undefined) return;
    this.#open = undefined;
    try {
      batch.resolve(this.#propose(batch.commands, batch.origin, { timeoutMs: batch.timeoutMs }));
    } catch (error) {
      batch.resolve(Promise.reject(notExecuted(error)));
    }
  };

  /** This replica is about to execute an entry with commands. */
  executing(): void {
    this.#beganMs = this.#machine.shared.clock.monotonicMs();
  }

  executed(commands: readonly CommandEntry[]): void {
    const isQuick = this.#machine.shared.clock.monotonicMs() - this.#beganMs < QUICK_MS * commands.length;
    for (const { name } of commands)
      if (isQuick) this.#quick.add(name);
      else this.#quick.delete(name);
  }

  #begin(origin: Origin, first: AttemptOptions): Batch {
    let resolve!: Batch['resolve'];
    const reply = new Promise<Reply>((settle) => (resolve = settle));
    void Promise.resolve().then(this.flush);
    return { origin, commands: [], first, timeoutMs: first.timeoutMs, bytes: 0, reply, resolve };
  }

  #propose(commands: CommandEntry[], origin: Origin, options: AttemptOptions): Promise<Reply> {
    return this.#machine.propose(this.#machine.encode({ kind: 'commands', commands, ...origin }), options);
  }
}

/** The entry gets the floor of its last command, which must not lie above the number of its first. */
const fits = (
  batch: Batch,
  command: CommandEntry,
  origin: Origin,
  { timeoutMs }: AttemptOptions,
): boolean => {
  const { commands, first, origin: own } = batch;
  const last = commands.at(-1) as CommandEntry;
  return (
    commands.length < COMMANDS_MAX &&
    batch.bytes + command.argument.length <= BYTES_MAX &&
    command.session === last.session &&
    command.floor >= last.floor &&
    command.floor <= (commands[0] as CommandEntry).number &&
    command.number > last.number &&
    origin.version === own.version &&
    origin.owner === own.owner &&
    origin.caller === own.caller &&
    Math.abs(timeoutMs - first.timeoutMs) <= TIMEOUT_SHARE * first.timeoutMs
  );
};
