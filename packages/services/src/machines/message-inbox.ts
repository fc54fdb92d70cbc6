/** What a node does for one receiver of messages (docs/internals/machines.md, "Messages"). */

import {
  isDelivery,
  pausesIn,
  type Definition,
  type Message,
  type Pause,
  type Receipt,
} from '@gaios/machine';
import { resultOf, type AttemptOptions } from '@gaios/machine/caller';
import { pausedReceipt } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import type { LocalMachine } from './local-machine.ts';
import type { NodeRequest } from './requests.ts';
import type { Rollout } from './rollout.ts';

/** Begins or prolongs a pause of the messages to a group. With `forMs` 0, it ends the pause. */
export interface MessagePause {
  readonly id: string;
  readonly forMs: number;
}

const NOT_YET: Receipt = { outcomes: [] };

const keyOf = ({ id, instanceId }: Pause): string => `${instanceId}/${id}`;

export class MessageInbox {
  readonly #machine: LocalMachine;
  readonly #rollout: Rollout;
  /** When this process first saw the last entry of each pause, on its monotonic clock. */
  #seenMs = new Map<string, number>();

  constructor(machine: LocalMachine, rollout: Rollout) {
    this.#machine = machine;
    this.#rollout = rollout;
  }

  /**
   * Returns the incarnation of the group to the sender of a new channel. The time of a pause starts to run here, so that an
   * abandoned one ends together with those that hold the sender back.
   * @throws GaiosError UNKNOWN_NAME if the machine takes no messages at all
   */
  expectDelivery(): number {
    const { replica, group, facts } = this.#machine;
    this.#machine.check();
    if (!replica.definition.isStrict)
      throw new GaiosError(
        'UNKNOWN_NAME',
        `${replica.name} is no StrictMachine or StrictSqliteMachine, so it cannot receive messages`,
        {
          facts,
        },
      );
    this.#note(this.#pauses);
    return group.bootstrap.life;
  }

  /** Proposes no delivery if the receiver would let the first message wait. One without messages only confirms outcomes. */
  async deliver(
    { life, delivery, internals }: NodeRequest<'deliver'>,
    options: AttemptOptions,
  ): Promise<Receipt> {
    const [machine, rollout] = [this.#machine, this.#rollout];
    const { replica, group } = machine;
    if (!isDelivery({ ...delivery }) || !Array.isArray(internals))
      throw new GaiosError('INVALID_ARGUMENT', 'the delivery of messages is malformed');
    if (life !== group.bootstrap.life)
      throw new GaiosError('UNAVAILABLE', 'this node runs another incarnation of the group');
    if (!machine.isBegun) await rollout.begin(options);
    const definition = machine.inForce() as Definition;
    const { isStrict, version } = definition;
    const { from, previous, number } = delivery;
    // An internal command can be added without a version, so the sender may have it before this node does.
    const isAhead = ([, name, , sentBy]: Message): boolean =>
      sentBy > version ||
      (sentBy === version && internals.includes(name) && !definition.find('internal', name));
    const later = delivery.messages.findIndex(isAhead);
    const messages = later < 0 ? delivery.messages : delivery.messages.slice(0, later);
    if (!isStrict || later === 0) return NOT_YET;
    const pauses = replica.read(group.groupIdx, pausesIn);
    if (pauses.length > 0 && !(await this.#endAbandoned(pauses, options))) return pausedReceipt(messages);
    // The log refuses a name that it has not recorded. One that is on its way to all voters is worth the wait.
    for (const name of new Set(messages.map(([, each]) => each))) {
      const isComing = rollout.mayCome('internal', name);
      if (isComing && rollout.readyFor('internal', name) === undefined)
        await rollout.prepare('internal', name, options);
    }
    const entry = { kind: 'delivery', from, previous, number, messages } as const;
    // Callers that wait for room would otherwise keep every delivery out.
    const { reply } = await machine.submit(entry, { waitForRoom: true, ...options });
    return resultOf('delivery', reply.status, reply.value) as Receipt;
  }

  /**
   * Begins, prolongs or, with `forMs` 0, ends a pause of deliveries. Resolves with the number of deliveries that the machine
   * has taken so far. A machine that has no strict version in force has taken none, and is left alone.
   */
  async pause({ id, forMs }: MessagePause, options: AttemptOptions): Promise<number> {
    const machine = this.#machine;
    if (!machine.replica.definition.isStrict) return 0;
    if (machine.entryVersion() === 0) await machine.read(options);
    if (machine.entryVersion() === 0) return 0;
    const entry = { kind: 'pause', id, gid: machine.group.gid, forMs } as const;
    const { reply } = await machine.submit(entry, { waitForRoom: true, ...options });
    return resultOf('pause', reply.status, reply.value) as number;
  }

  /** Whether a backup has paused the deliveries. A pause that was abandoned does not count, and is ended. */
  isPaused(options: AttemptOptions): boolean {
    const pauses = this.#pauses;
    const abandoned = this.#abandonedAmong(pauses);
    for (const { id } of abandoned) this.pause({ id, forMs: 0 }, options).catch(() => {});
    return abandoned.length < pauses.length;
  }

  /** A database has no table of pauses until a strict version is in force. */
  get #pauses(): readonly Pause[] {
    const pauses = this.#machine.peek((replica, at) =>
      replica.inForce(at)?.isStrict === true ? replica.read(at, pausesIn) : [],
    );
    return pauses ?? [];
  }

  /** Resolves with whether no pause is left. */
  async #endAbandoned(pauses: readonly Pause[], options: AttemptOptions): Promise<boolean> {
    const abandoned = this.#abandonedAmong(pauses);
    for (const { id } of abandoned) await this.pause({ id, forMs: 0 }, options);
    return abandoned.length === pauses.length;
  }

  /** The backup may have died, or this state comes from it. */
  #abandonedAmong(pauses: readonly Pause[]): Pause[] {
    const { group, shared } = this.#machine;
    this.#note(pauses);
    const nowMs = shared.clock.monotonicMs();
    return pauses.filter(
      (each) => each.gid !== group.gid || nowMs - (this.#seenMs.get(keyOf(each)) as number) >= each.forMs,
    );
  }

  /** Starts the time of each new pause, and forgets those that have ended. */
  #note(pauses: readonly Pause[]): void {
    const nowMs = this.#machine.shared.clock.monotonicMs();
    this.#seenMs = new Map(pauses.map(keyOf).map((key) => [key, this.#seenMs.get(key) ?? nowMs]));
  }
}
