/**
 * At the leader: takes one machine's messages to their receivers, and writes the outcomes into its log
 * (docs/internals/machines.md, "Messages"). Each channel has one delivery under way. The logs decide what counts, so it does
 * no harm if an earlier leader is still at work.
 */

import {
  allChannels,
  busyChannels,
  channelTo,
  DELIVERY_COUNT_MAX,
  MESSAGE_BYTES_MAX,
  waitingIn,
} from '@gaios/machine';
import type { Channel, ChannelStep, MachineStatus, Message, Store } from '@gaios/machine';
import type { AttemptOptions, MachineTarget } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { delay, type Due } from '@gaios/engine/internal';
import type { LocalMachine } from '../machines/local-machine.ts';
import type { Receivers } from './receivers.ts';

const ATTEMPT: AttemptOptions = { timeoutMs: 5_000 };
const BACKOFF_MS = { min: 10, max: 1_000 };
/** Elections hold messages up for a moment. Only a longer wait is logged, and then once in this time, ms. */
const WARN_AFTER_MS = 30_000;
/** More than a message takes in an entry besides its name and payload, and more than the head of the entry. */
const MESSAGE_OVERHEAD_BYTES = 160;

interface Progress {
  movedMs: number;
  /** How many attempts have failed since then, and the error of the last one. */
  failures: number;
  error?: unknown;
}

export class MessageRelay implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #machine: LocalMachine;
  readonly #receivers: Receivers;
  /** The channels that are being worked on, by `groupIdx/smId`. */
  readonly #active = new Map<string, Progress>();
  /** The count of messages at the last look. */
  #seen = 0;
  /** The next look includes the channels without messages. One whose group is gone would put its next messages in doubt. */
  #looksAtAll = true;
  #warnedMs = -Infinity;
  #isStopped = false;

  constructor(machine: LocalMachine, receivers: Receivers) {
    this.#machine = machine;
    this.#receivers = receivers;
  }

  /** Called when the state or the leader may have changed. It only sets a deadline, as the group may be in its turn. */
  review(): void {
    const machine = this.#machine;
    if (this.heapIndex >= 0) return;
    const strict = this.#mayWork ? machine.peek((replica, at) => replica.header(at).strict) : undefined;
    if (strict === undefined) this.#looksAtAll = true;
    else if (strict.messagesSent > 0 && (strict.messagesSent !== this.#seen || this.#looksAtAll)) {
      this.#seen = strict.messagesSent;
      machine.shared.deadlines.set(this, machine.shared.clock.monotonicMs());
    }
  }

  /** Some group may have been destroyed. */
  groupDestroyed(): void {
    this.#looksAtAll = true;
    this.review();
  }

  onDue(): void {
    const channels = this.#peek(this.#looksAtAll ? allChannels : busyChannels);
    if (channels === undefined) return;
    this.#looksAtAll = false;
    for (const { groupIdx, smId } of channels) {
      const key = `${groupIdx}/${smId}`;
      if (!this.#active.has(key)) void this.#serve(key, { groupIdx, smId });
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#machine.shared.deadlines.remove(this);
  }

  status(): Pick<MachineStatus, 'stoppedChannels' | 'stuckChannels' | 'messagesBlockedMs'> {
    const busy = this.#machine.peek((replica, at) => replica.read(at, busyChannels)) ?? [];
    const stoppedChannels = busy.flatMap(({ groupIdx, smId, concluded, stopped }) =>
      stopped === undefined
        ? []
        : { groupIdx, smId, inDoubt: stopped.upTo - concluded, concluded, received: stopped.received.number },
    );
    const stuckChannels = busy.flatMap(({ groupIdx, smId, sent, concluded, stopped }) => {
      const progress = this.#active.get(`${groupIdx}/${smId}`);
      if (stopped !== undefined || progress === undefined || !this.#isStuck(progress)) return [];
      const code = progress.error instanceof GaiosError ? progress.error.code : 'UNAVAILABLE';
      return { groupIdx, smId, waiting: sent - concluded, code };
    });
    const nowMs = this.#machine.shared.clock.monotonicMs();
    const blockedMs = [...this.#active.values()].flatMap(({ failures, movedMs }) =>
      failures > 0 ? nowMs - movedMs : [],
    );
    return {
      ...(blockedMs.length > 0 && { messagesBlockedMs: Math.round(Math.max(...blockedMs)) }),
      ...(stoppedChannels.length > 0 && { stoppedChannels }),
      ...(stuckChannels.length > 0 && { stuckChannels }),
    };
  }

  #isStuck({ failures, movedMs }: Progress): boolean {
    return failures > 0 && this.#machine.shared.clock.monotonicMs() - movedMs > WARN_AFTER_MS;
  }

  get #mayWork(): boolean {
    return !this.#isStopped && this.#machine.group.leads && this.#machine.serves;
  }

  /** Goes on until the channel is empty, or this node no longer leads. */
  async #serve(key: string, to: MachineTarget): Promise<void> {
    const { clock } = this.#machine.shared;
    const progress: Progress = { movedMs: clock.monotonicMs(), failures: 0 };
    this.#active.set(key, progress);
    for (let channel = this.#read(to); channel !== undefined; channel = this.#read(to)) {
      try {
        const step = await this.#nextStep(channel);
        if (step !== undefined)
          await this.#machine.submit({ kind: 'channel', to, ...step }, { waitForRoom: true }, true);
        [progress.failures, progress.movedMs] = [0, clock.monotonicMs()];
      } catch (error) {
        progress.error = error;
        const waitMs = Math.min(BACKOFF_MS.max, BACKOFF_MS.min * 2 ** progress.failures++);
        if (channel.stopped !== undefined || this.#isStuck(progress)) this.#warn(channel, error);
        await delay(this.#machine.shared, waitMs);
      }
    }
    this.#active.delete(key);
  }

  /** Reads the channel to a receiver. Returns undefined if there is nothing to do. */
  #read(to: MachineTarget): Channel | undefined {
    const channel = this.#peek((store) => channelTo(store, to));
    return channel && (channel.concluded < channel.sent || this.#seemsGone(channel)) ? channel : undefined;
  }

  #peek<T>(read: (store: Store) => T): T | undefined {
    const found = this.#mayWork ? this.#machine.peek((replica, at) => replica.read(at, read)) : undefined;
    if (found === undefined) this.#looksAtAll = true;
    return found;
  }

  /** The group was destroyed, or a restore has left it out, or this node has not heard of it yet. */
  #seemsGone({ groupIdx, life }: Channel): boolean {
    return life !== undefined && this.#receivers.incarnationOf(groupIdx) !== life;
  }

  /**
   * Finds the next step of a channel. Resolves with undefined if the channel must be read again, and rejects if it has
   * to wait.
   */
  async #nextStep(channel: Channel): Promise<ChannelStep | undefined> {
    const { groupIdx, smId, life, previous, concluded, stopped } = channel;
    if (life === undefined) return this.#findReceiver(channel);
    if (this.#seemsGone(channel))
      return (await this.#receivers.incarnationNow(groupIdx, ATTEMPT)) === life
        ? undefined
        : { step: 'destroyed', life };
    if (stopped !== undefined) throw mismatch(channel);
    const messages = this.#batchOf(channel);
    const from = { ...this.#machine.facts, life: this.#machine.group.bootstrap.life };
    const delivery = { from, previous, number: concluded + 1, messages };
    const internals = smId === from.smId ? (this.#machine.inForce()?.namesOf('internal') ?? []) : [];
    const request = { kind: 'deliver', groupIdx, smId, life, delivery, internals } as const;
    const receipt = await this.#receivers.request(request, ATTEMPT);
    if ('mismatch' in receipt)
      return { step: 'stop', previous, first: (messages[0] as Message)[0], received: receipt.mismatch };
    if (receipt.outcomes.length === 0)
      throw new GaiosError(
        'UNAVAILABLE',
        "the receiver is not accepting messages yet: it does not have the sender's version or code",
      );
    const outcomes = receipt.outcomes.map(
      (outcome, index) => [(messages[index] as Message)[0], outcome] as const,
    );
    return { step: 'delivered', outcomes: this.#fitting(outcomes, ([, outcome]) => outcome.length) };
  }

  async #findReceiver({ groupIdx, smId, sent: upTo }: Channel): Promise<ChannelStep> {
    const receivers = this.#receivers;
    try {
      return { step: 'bind', life: await receivers.request({ kind: 'life', groupIdx, smId }, ATTEMPT) };
    } catch (error) {
      const code = error instanceof GaiosError ? error.code : undefined;
      // The node that was asked may not have heard of a new group yet.
      const isMissing =
        code === 'UNKNOWN_GROUP'
          ? (await receivers.incarnationNow(groupIdx, ATTEMPT)) === undefined
          : code === 'UNKNOWN_STATE_MACHINE' || code === 'UNKNOWN_NAME';
      if (code === undefined || !isMissing) throw error;
      return { step: 'refuse', code, upTo };
    }
  }

  #batchOf(channel: Channel): readonly Message[] {
    const { replica, group } = this.#machine;
    const batch = replica.read(group.groupIdx, (store) =>
      this.#fitting(waitingIn(store, channel), ({ name, payload }) => 3 * name.length + payload.length),
    );
    return batch.map(({ id, name, payload, version, isToItself }) => [
      id,
      name,
      payload,
      isToItself ? version : 0,
    ]);
  }

  /** As many of the first messages or outcomes as fit into one entry, and at least one. */
  #fitting<T>(all: Iterable<T>, bytesOf: (each: T) => number): T[] {
    const { valueBytesMax } = this.#machine.group.tuning;
    let bytesLeft = Math.min(MESSAGE_BYTES_MAX, valueBytesMax - MESSAGE_OVERHEAD_BYTES);
    const first: T[] = [];
    for (const each of all) {
      bytesLeft -= MESSAGE_OVERHEAD_BYTES + bytesOf(each);
      if (first.length > 0 && bytesLeft < 0) break;
      if (first.push(each) === DELIVERY_COUNT_MAX) break;
    }
    return first;
  }

  #warn({ groupIdx, smId, sent, concluded }: Channel, error: unknown): void {
    const { clock, telemetry } = this.#machine.shared;
    if (clock.monotonicMs() - this.#warnedMs < WARN_AFTER_MS) return;
    this.#warnedMs = clock.monotonicMs();
    const facts = { ...this.#machine.facts, to: { groupIdx, smId }, messages: sent - concluded, error };
    telemetry.log('warn', 'messages cannot be delivered yet, and are waiting', facts);
  }
}

const mismatch = ({ groupIdx, smId }: Channel): GaiosError =>
  new GaiosError(
    'UNAVAILABLE',
    `after a repair or restore, machine ${smId} in group ${groupIdx} disagrees about which messages it has executed; \`gaios machine messages\` says what is in doubt`,
  );
