/** What a node does for one receiver of messages (docs/internals/machines.md, "Messages"). */

import { isDelivery, pausesIn, type Definition, type Message, type Receipt } from '@gaios/machine';
import { resultOf, type AttemptOptions } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import type { NodeRequest } from '@gaios/services/internal';
import type { LocalMachine } from './local-machine.ts';
import type { Upgrader } from './upgrader.ts';

const NOT_YET: Receipt = { outcomes: [] };

export class MessageInbox {
  readonly #machine: LocalMachine;
  readonly #upgrader: Upgrader;

  constructor(machine: LocalMachine, upgrader: Upgrader) {
    this.#machine = machine;
    this.#upgrader = upgrader;
  }

  /** Returns the incarnation of the group to the sender of a new channel. */
  expectDelivery(): number {
    this.#machine.check();
    return this.#machine.group.bootstrap.life;
  }

  /** Proposes no delivery if the receiver would let the first message wait. One without messages only confirms outcomes. */
  async deliver(
    { life, delivery, internals }: NodeRequest<'deliver'>,
    options: AttemptOptions,
  ): Promise<Receipt> {
    const [machine, upgrader] = [this.#machine, this.#upgrader];
    const { replica, group } = machine;
    if (!isDelivery({ ...delivery }) || !Array.isArray(internals))
      throw new GaiosError('INVALID_ARGUMENT', 'the delivery of messages is malformed');
    if (life !== group.bootstrap.life)
      throw new GaiosError('UNAVAILABLE', 'this node runs another incarnation of the group');
    machine.checkSplit();
    if (!machine.isBegun) await upgrader.begin(options);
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
    // The backups of Gaios 0.11.0 and earlier paused the deliveries, so a state from such a backup begins with a pause.
    for (const { id } of replica.read(group.groupIdx, pausesIn))
      await machine.submit(
        { kind: 'pause', id, gid: group.historyId, forMs: 0 },
        { waitForRoom: true, ...options },
      );
    // The log refuses a name that it has not recorded. One that is on its way to all voters is worth the wait.
    for (const name of new Set(messages.map(([, each]) => each))) {
      const isComing = upgrader.mayCome('internal', name);
      if (isComing && upgrader.readyFor('internal', name) === undefined)
        await upgrader.prepare('internal', name, options);
    }
    const entry = { kind: 'delivery', from, previous, number, messages } as const;
    // Callers that wait for room would otherwise keep every delivery out.
    const { reply } = await machine.submit(entry, { waitForRoom: true, ...options });
    return resultOf('delivery', reply.status, reply.value) as Receipt;
  }
}
