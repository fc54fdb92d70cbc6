/**
 * Puts commands that arrive together into one entry, so that they share its header, its proposal and its way through the
 * executor. They wait until the running code and the promises that it has settled are done. While several sessions call
 * at once, their commands linger, since other connections may have more.
 *
 * An entry that has to wait in the group's admission queue holds the commands of only one caller, so that callers take turns. If
 * one of them is cancelled, the entry is dropped, and the handle sends the others again.
 */

import type { CommandEntry, CommandsEntry, Entry } from '@gaios/machine';
import type { Reply } from '@gaios/handles/internal';
import { featuresOf, revisionOf } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import { notExecuted, type Lane } from '@gaios/engine/internal';
import type { CommandOptions, LocalMachine } from '../local-machine.ts';
import { isOwn, OpenBatches, type BatchHolder } from './open-batches.ts';

const COMMANDS_MAX = 16;
const BYTES_MAX = 64 * 1024;
/** An entry cannot be interrupted. So a command whose last run took longer than this gets an entry of its own, ms. */
const QUICK_MS = 1;
/** A batch has the shortest timeout of its commands. A command does not join if another would lose more than this share. */
const TIMEOUT_SHARE = 0.05;

type Origin = Pick<CommandsEntry, 'owner' | 'caller'> & { readonly version: number };

interface Part extends CommandsEntry {
  readonly commands: CommandEntry[];
}

interface Batch {
  readonly version: number;
  readonly parts: Part[];
  /** That of its first command. */
  readonly lane: Lane;
  /** The ids of the lanes of all its commands. */
  readonly laneIds: string[];
  /** Those of its commands, unless it skips the queue. */
  signals: AbortSignal[] | undefined;
  readonly mayLeave: boolean;
  /** The log had room for it when it was opened. */
  readonly skipsQueue: boolean;
  readonly openedMs: number;
  readonly firstTimeoutMs: number;
  timeoutMs: number;
  bytes: number;
  /** Whether it may have several parts. Only found out when a second one comes. */
  mayMix: boolean | undefined;
  /** One for each command. */
  readonly callers: { resolve(reply: Reply): void; reject(error: unknown): void }[];
}

export class CommandBatches implements BatchHolder {
  readonly #machine: LocalMachine;
  readonly #explained: (reply: Reply) => Reply;
  /** The names of the commands whose last run was quick. */
  readonly #quick = new Set<string>();
  /** The batches that are not proposed yet. Only the last one takes further commands. */
  #open: Batch[] = [];
  #openCommands = 0;
  readonly #ofGroup: OpenBatches;
  /** The batches that have no reply yet. */
  #underWay = 0;
  /** The session of the previous command, and whether a batch was under way when it came. */
  #lastSession: string | undefined;
  #lastHadCompany = false;
  #isLingering = false;
  #isSettling = false;
  #beganMs = 0;

  constructor(machine: LocalMachine, explained: (reply: Reply) => Reply) {
    this.#explained = explained;
    this.#machine = machine;
    const { openBatches } = machine.shared;
    this.#ofGroup = openBatches.get(machine.group) ?? new OpenBatches();
    openBatches.set(machine.group, this.#ofGroup);
  }

  /** Call it before any command of this machine is proposed. */
  flushOthers(lane: Lane): void {
    this.#ofGroup.flushOthers(this, lane);
  }

  holds(laneId: string): boolean {
    return this.#open.some(({ laneIds }) => laneIds.includes(laneId));
  }

  /** Commands reach the log in the order of these calls. May also throw. */
  propose(command: CommandEntry, origin: Origin, options: CommandOptions, lane: Lane): Promise<Reply> {
    const { tuning, proposals } = this.#machine.group;
    const last = this.#open.at(-1);
    const skipsQueue = (): boolean =>
      last?.skipsQueue !== false && proposals.takesAtOnce(this.#open.length + 1, this.#openCommands + 1);
    // Commands that each fit the limit of a value must not exceed it together.
    const hasRoom = tuning.valueBytesMax >= 4 * BYTES_MAX;
    const { signal } = options;
    // A caller on this node waits for the end of its call. Without a session, nobody would send the other commands again.
    const isAlone = signal !== undefined && (command.session === '' ? !skipsQueue() : lane.isRemote !== true);
    if (!hasRoom || isAlone || lane.isUrgent === true || !this.#quick.has(command.name)) {
      this.flush();
      const entry: Entry = { kind: 'commands', commands: [command], ...origin };
      const reply = this.#machine.proposeCommands(entry, options, lane);
      if (signal !== undefined && isOwn(lane)) this.#ofGroup.countCancellable(reply);
      return reply.then(this.#explained);
    }
    this.#flushLater(command.session);
    // The caller's commands for another machine may have entered the queue since the batch was opened.
    const mayJoin =
      last?.skipsQueue === true
        ? !proposals.hasQueue && this.#ofGroup.mayShare(last.lane, lane)
        : last?.lane.id === lane.id;
    const fits = last && mayJoin && this.#fits(last, command, origin, options);
    const batch = last && fits ? last : this.#begin(origin, options, lane, skipsQueue());
    const part = batch.parts.at(-1);
    if (part !== undefined && continues(part, command, origin)) part.commands.push(command);
    else {
      batch.parts.push({ kind: 'commands', commands: [command], owner: origin.owner, caller: origin.caller });
      batch.laneIds.push(lane.id);
    }
    if (signal !== undefined && !batch.skipsQueue) (batch.signals ??= []).push(signal);
    this.#openCommands++;
    batch.bytes += bytesOf(command, origin);
    batch.timeoutMs = Math.min(batch.timeoutMs, options.timeoutMs);
    return new Promise((resolve, reject) => void batch.callers.push({ resolve, reject }));
  }

  flush(): void {
    if (this.#open.length === 0) return;
    const nowMs = this.#machine.shared.clock.monotonicMs();
    this.#openCommands = 0;
    this.#ofGroup.flushed(this);
    const batches = this.#open;
    this.#open = [];
    for (const batch of batches) {
      const { version, parts, lane, skipsQueue, callers, openedMs, signals, mayLeave } = batch;
      const timeoutMs = Math.max(1, Math.ceil(openedMs + batch.timeoutMs - nowMs));
      const { commands, owner, caller } = parts[0] as Part;
      const entry: Entry =
        parts.length === 1
          ? { kind: 'commands', commands, version, owner, caller }
          : { version, kind: 'shared', parts };
      try {
        const options = { timeoutMs, signal: signals && AbortSignal.any(signals), mayLeave };
        this.#machine.proposeCommands(entry, options, lane, callers.length, skipsQueue).then(
          (reply) => this.#replied(batch, reply),
          (error: unknown) => this.#failed(batch, signals === undefined ? error : asDropped(error)),
        );
      } catch (error) {
        this.#failed(batch, notExecuted(error));
      }
    }
  }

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

  /** A command of this session is about to join the open batches. */
  #flushLater(session: string): void {
    const { linger } = this.#machine.shared;
    const followsAnother = session === '' || session !== (this.#lastSession ?? session);
    // A caller that is alone never lingers, even if it has no session.
    const isCrowded = this.#underWay > 0 || this.#lastHadCompany;
    this.#lastSession = session;
    this.#lastHadCompany = this.#underWay > 0;
    if (followsAnother && isCrowded) {
      linger.arrived();
      if (!this.#isLingering) linger.hold(this.#lingered);
      this.#isLingering = true;
    } else if (this.#open.length === 0 && !this.#isSettling) {
      this.#isSettling = true;
      void Promise.resolve().then(this.#settled);
    }
  }

  readonly #settled = (): void => {
    this.#isSettling = false;
    if (!this.#isLingering) this.flush();
  };

  readonly #lingered = (): void => {
    this.#isLingering = false;
    this.flush();
  };

  #replied(batch: Batch, reply: Reply): void {
    this.#underWay--;
    batch.callers.forEach((caller, index) => {
      try {
        // An entry that is void has one reply for all.
        caller.resolve(this.#explained(reply.replies?.[index] ?? reply));
      } catch (error) {
        caller.reject(error);
      }
    });
  }

  #failed({ callers }: Batch, error: unknown): void {
    this.#underWay--;
    for (const caller of callers) caller.reject(error);
  }

  #fits(
    batch: Batch,
    command: CommandEntry,
    origin: Origin,
    { timeoutMs, mayLeave = false }: CommandOptions,
  ): boolean {
    return (
      (batch.skipsQueue || mayLeave === batch.mayLeave) &&
      batch.callers.length < COMMANDS_MAX &&
      batch.bytes + bytesOf(command, origin) <= BYTES_MAX &&
      origin.version === batch.version &&
      Math.abs(timeoutMs - batch.firstTimeoutMs) <= TIMEOUT_SHARE * batch.firstTimeoutMs &&
      (continues(batch.parts.at(-1) as Part, command, origin) || (batch.mayMix ??= this.#readsShared()))
    );
  }

  /** A member that lacks the kind `shared` has not got past the entry that put revision 2 in force. */
  #readsShared(): boolean {
    return (
      this.#machine.peek(
        (replica, groupIdx) => featuresOf(revisionOf(replica.header(groupIdx))).sharedAndPurgeEntries,
      ) === true
    );
  }

  #begin(
    { version }: Origin,
    { timeoutMs, mayLeave = false }: CommandOptions,
    lane: Lane,
    skipsQueue: boolean,
  ): Batch {
    const batch: Batch = {
      version,
      parts: [],
      lane,
      laneIds: [],
      signals: undefined,
      mayLeave,
      skipsQueue,
      openedMs: this.#machine.shared.clock.monotonicMs(),
      firstTimeoutMs: timeoutMs,
      timeoutMs,
      bytes: 0,
      mayMix: undefined,
      callers: [],
    };
    if (this.#open.push(batch) === 1) this.#ofGroup.opened(this);
    this.#underWay++;
    return batch;
  }
}

/** Only one command of the entry was cancelled, so the others get an error after which their handle sends them again. */
const asDropped = (error: unknown): unknown => {
  if (!(error instanceof GaiosError) || error.code !== 'ABORTED') return error;
  const detail = 'a command in the same entry was cancelled';
  return new GaiosError('NOT_EXECUTED', detail, { facts: error.facts, outcome: error.outcome ?? 'unknown' });
};

/** The owner is a part of the caller, so it is at most as long. */
const bytesOf = ({ argument }: CommandEntry, { caller }: Origin): number =>
  argument.length + 2 * (caller?.length ?? 0);

/** A part gets the floor of its last command, which must not lie above the number of its first. */
const continues = ({ commands, owner, caller }: Part, command: CommandEntry, origin: Origin): boolean => {
  const last = commands.at(-1) as CommandEntry;
  return (
    command.session === last.session &&
    command.floor >= last.floor &&
    command.floor <= (commands[0] as CommandEntry).number &&
    command.number > last.number &&
    origin.owner === owner &&
    origin.caller === caller
  );
};
