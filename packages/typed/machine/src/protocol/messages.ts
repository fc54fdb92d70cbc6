/** The entries by which a message gets from one machine to another (docs/internals/machines.md, "Messages"). */

import { fieldsOf, isCount, type Fields } from '@gaios/sm-base/internal';
import type { MachineTarget, Message, LastReceived, Receipt } from '@gaios/handles/internal';

/** The most bytes of a message's payload, and of the result of an internal command. They decide what handlers do. */
export const MESSAGE_BYTES_MAX = 256 * 1024;
/** The most messages in one delivery. So no more than the first of a channel can have been executed without its knowing. */
export const DELIVERY_COUNT_MAX = 256;

/** Only a purge sends no messages. It must be able to tell that nothing was confirmed. */
export const pausedReceipt = (messages: readonly Message[]): Receipt =>
  messages.length > 0 ? { outcomes: [] } : { outcomes: [], isPaused: true };

/** Each step is void unless the channel is still in the state that it names. */
export type ChannelStep =
  /** The receiver has answered. */
  | { readonly step: 'delivered'; readonly outcomes: readonly (readonly [id: string, outcome: Uint8Array])[] }
  /** Comes before the first delivery, so that no later group with the same index executes a message again. */
  | { readonly step: 'bind'; readonly life: number }
  /** The channel is not bound, and there is no such group or machine. */
  | { readonly step: 'refuse'; readonly code: string; readonly upTo: number }
  | { readonly step: 'destroyed'; readonly life: number }
  | {
      readonly step: 'stop';
      readonly previous: string;
      readonly first: string;
      readonly received: LastReceived;
    }
  /** An operator's decision on the messages in doubt. */
  | { readonly step: 'resume'; readonly resends: boolean };

/** In the sender's log. */
export type ChannelEntry = { readonly kind: 'channel'; readonly to: MachineTarget } & ChannelStep;

/** In the receiver's log: no delivery is executed while a backup makes its checkpoints. */
export interface PauseEntry {
  readonly kind: 'pause';
  readonly id: string;
  /** That of the receiver's group. A cluster that is restored from the backup has another one, and ends the pause. */
  readonly gid: number;
  /** A node ends the pause if it sees no further entry with this id for so long. 0 ends it. */
  readonly forMs: number;
}

const isText = (value: unknown): boolean => typeof value === 'string';
const isTarget = ({ groupIdx, smId }: Fields): boolean => isCount(groupIdx) && isCount(smId);
const isListOf = (value: unknown, ...tests: readonly ((each: unknown) => boolean)[]): boolean =>
  Array.isArray(value) &&
  value.length <= DELIVERY_COUNT_MAX &&
  value.every((row) => Array.isArray(row) && tests.every((test, index) => test(row[index])));
const isBytes = (value: unknown): boolean => ArrayBuffer.isView(value);

export const isDelivery = ({ from, previous, number, messages }: Fields): boolean =>
  isTarget(fieldsOf(from)) &&
  isCount(fieldsOf(from)['life']) &&
  isText(previous) &&
  isCount(number) &&
  isListOf(messages, isText, isText, isBytes, isCount);

const steps: Readonly<Record<ChannelStep['step'], (fields: Fields) => boolean>> = {
  delivered: ({ outcomes }) => isListOf(outcomes, isText, isBytes),
  bind: ({ life }) => isCount(life),
  refuse: ({ code, upTo }) => isText(code) && isCount(upTo),
  destroyed: ({ life }) => isCount(life),
  stop: ({ previous, first, received }) =>
    isText(previous) &&
    isText(first) &&
    isText(fieldsOf(received)['id']) &&
    isCount(fieldsOf(received)['number']),
  resume: ({ resends }) => typeof resends === 'boolean',
};

export const isChannelEntry = (fields: Fields): boolean => {
  const { to, step } = fields;
  const isStep = typeof step === 'string' && Object.hasOwn(steps, step);
  return isStep && isTarget(fieldsOf(to)) && steps[step as ChannelStep['step']](fields);
};

export const isPause = ({ id, gid, forMs }: Fields): boolean => isText(id) && isCount(gid) && isCount(forMs);
