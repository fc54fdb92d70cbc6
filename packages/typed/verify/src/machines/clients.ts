/** The clients of a journal: they call its command and its view, watch its events, and note what they see. */

import { parseCursor } from '@gaios/handles/internal';
import type { SeededRandom } from '@gaios/testkit';
import type { ClientContext, PerformerContext } from '@gaios/testkit/sim';
import { attachedTo, digestOf } from '@gaios/verify/harness/attachments';
import { Tally } from '@gaios/verify/harness/run';
import { CallError, isRejection, isRejectionError, type Handle } from 'gaios';
import { Seen, type CommandSeen, type WatchSeen } from './checkers.ts';
import { MemoryJournal, type Order } from './journal.ts';

/** What the argument of the command has in every journal. */
type AnyOrder = Pick<Order, 'id' | 'rejects'>;
type DrawOrder = (id: number, random: SeededRandom) => AnyOrder;
type Caller = Pick<PerformerContext, 'machine' | 'random' | 'timing'>;

/** One client's way to a group. All journals have the same id and members, so they have the same handle. */
interface Target {
  readonly client: Caller;
  readonly handle: Handle<MemoryJournal>;
  readonly seen: Seen;
}

export class JournalClients extends Tally {
  readonly #groups: readonly Seen[];
  readonly #drawOrder: DrawOrder;
  #lastId = 0;

  constructor(groups: number, drawOrder: DrawOrder) {
    super();
    this.#groups = Array.from({ length: groups }, () => new Seen());
    this.#drawOrder = drawOrder;
  }

  /** Commands that do not wait for each other, with deadlines so different that some are given up between others. */
  readonly burst = async (client: ClientContext): Promise<void> => {
    const target = this.#targetOf(client);
    const count = client.random.pick([1, 1, 2, 5]);
    await Promise.all(Array.from({ length: count }, () => this.#command(target)));
  };

  readonly look = (client: ClientContext): Promise<unknown> => this.#view(this.#targetOf(client));

  /** From the present, from the cursor of a view, or from where a watcher on any node has stopped. */
  readonly watch = async (client: ClientContext): Promise<void> => {
    const target = this.#targetOf(client);
    const { handle, seen } = target;
    const { random, sleep, signal } = client;
    const from = random.pick(['present', 'view', 'watcher', 'watcher']);
    const after = from === 'view' ? await this.#view(target) : from === 'watcher' ? seen.cursor : undefined;
    const watch: WatchSeen = {
      after: after === undefined ? undefined : numberOf(after),
      known: seen.known,
      events: [],
    };
    seen.watches.push(watch);
    const events = handle.watch({ after, signal });
    if (after === undefined) {
      watch.command = this.#lastId + 1;
      await this.#command(target);
    }
    try {
      for await (const { event, cursor } of events) {
        const { position, attachment } = event;
        watch.events.push({ number: numberOf(cursor), position, digest: attachment && digestOf(attachment) });
        seen.cursor = cursor;
        seen.known = Math.max(seen.known, position + 1);
        this.count('watched');
        if (random.chance(0.1)) break;
        if (random.chance(0.1)) await sleep(random.below(500));
      }
    } catch (error) {
      if (!(error instanceof CallError) || error.code !== 'COMPACTED') throw error;
      this.count(error.code);
      watch.compactedAt = numberOf(await this.#view(target));
    }
  };

  /** For a performer. Resolves with whether the command was answered. */
  async call(caller: Caller, groupIdx: number, drawOrder: DrawOrder): Promise<boolean> {
    const { end } = await this.#command(this.#targetOf(caller, groupIdx), drawOrder);
    return end !== undefined && 'position' in end;
  }

  seenIn(groupIdx: number): Seen {
    return this.#groups[groupIdx] as Seen;
  }

  #targetOf(client: Caller, groupIdx = client.random.below(this.#groups.length)): Target {
    return { client, handle: client.machine(MemoryJournal, { groupIdx }), seen: this.seenIn(groupIdx) };
  }

  async #command(
    { client: { random, timing }, handle, seen }: Target,
    drawOrder = this.#drawOrder,
  ): Promise<CommandSeen> {
    const id = ++this.#lastId;
    const order = { ...drawOrder(id, random), ...attachedTo(id) } as Order;
    const { rejects } = order;
    const command: CommandSeen = { id, rejects, caller: timing.clock, known: seen.known };
    seen.commands.push(command);
    // Only commands without a signal share an entry.
    const controller = random.chance(0.1) ? new AbortController() : undefined;
    if (controller !== undefined) timing.clock.setTimer(random.between(0, 20), () => controller.abort());
    try {
      const result = await handle.run(order, {
        timeoutMs: random.pick([5, 100, 1_000, 5_000, 5_000]),
        signal: controller?.signal,
      });
      // A rejection of a strict journal has no position, since its lines are undone.
      const position: number | undefined = isRejection(result) ? result.details : result;
      command.end =
        position === undefined ? { outcome: 'not-executed' } : { position, isRejection: isRejection(result) };
      seen.known = Math.max(seen.known, (position ?? -1) + 1);
      this.count(isRejection(result) ? 'rejected' : 'answered');
    } catch (error) {
      if (isRejectionError(error)) {
        command.end = { outcome: 'not-executed' };
        this.count('rejected');
        return command;
      }
      if (!(error instanceof CallError) || error.code === 'INVALID_ARGUMENT') throw error;
      command.end = { outcome: error.outcome };
      this.count(error.code);
      this.count(error.outcome);
    }
    return command;
  }

  /** Returns its cursor. */
  async #view({ handle, seen }: Target): Promise<string> {
    const { known } = seen;
    const { length, cursor } = await handle.look();
    seen.views.push({ known, length, events: numberOf(cursor) });
    seen.known = Math.max(seen.known, length);
    this.count('viewed');
    return cursor;
  }
}

const numberOf = (cursor: string): number => parseCursor(cursor).number;
