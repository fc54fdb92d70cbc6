/**
 * The sender's side of messages. A channel leads to one machine in one group, and keeps its messages in the order of
 * sending until their outcomes are in this log.
 */

import { decodeValue, encodeValue } from '@gaios/codec';
import { DELIVERY_COUNT_MAX, type ChannelEntry } from '../protocol/messages.ts';
import type { MachineTarget, MessageInDoubt, LastReceived } from '@gaios/handles/internal';
import { strictOf, type Header, type Store, type Table } from '../replica/store.ts';

export interface StoredMessage {
  readonly id: string;
  /** The name of the sender's member, whose continuation gets the outcome. */
  readonly member: string;
  /** The name of the internal command. */
  readonly name: string;
  readonly payload: Uint8Array;
  /** That of the sender's class when it sent the message. */
  readonly version: number;
  /** The receiver is the same machine, as a rule in another group. */
  readonly isToItself: boolean;
}

export interface Channel extends MachineTarget {
  /** The incarnation of the receiver's group. Undefined: no message was passed to it yet. */
  readonly life: number | undefined;
  /** How many messages were sent, and how many of them have their outcomes. */
  readonly sent: number;
  readonly concluded: number;
  /** The id of the last message that the receiver is known to have executed or refused. */
  readonly previous: string;
  /** The two machines disagree about which messages were executed. Those up to `upTo` are in doubt. */
  readonly stopped: { readonly received: LastReceived; readonly upTo: number } | undefined;
}

/** Passes an outcome to the continuation, which may send further messages. */
export type Continue = (message: StoredMessage, outcome: Uint8Array) => void;

const keyOf = ({ groupIdx, smId }: MachineTarget): string => `${groupIdx}/${smId}`;
const channels = (store: Store): Table<Channel> => store.table('channels');
/** The keys of the channels that hold messages. A machine may have many more. */
const busy = (store: Store): Table<string> => store.table('busy channels');
const messages = (store: Store): Table<StoredMessage> => store.table('messages');

export const channelTo = (store: Store, to: MachineTarget): Channel | undefined =>
  channels(store).get(keyOf(to));

export const allChannels = (store: Store): readonly Channel[] =>
  strictOf(store.readHeader()).messagesSent === 0 ? [] : channels(store).first(Infinity);

export const busyChannels = (store: Store): Channel[] =>
  strictOf(store.readHeader()).messages === 0
    ? []
    : busy(store)
        .first(Infinity)
        .map((key) => channels(store).get(key) as Channel);

const messageAt = (store: Store, to: MachineTarget, number: number): StoredMessage | undefined =>
  messages(store).get(`${keyOf(to)}/${number}`);

/** The messages without an outcome, in order. */
export function* waitingIn(store: Store, channel: Channel): Generator<StoredMessage> {
  for (let number = channel.concluded + 1; number <= channel.sent; number++)
    yield messageAt(store, channel, number) as StoredMessage;
}

/** The first ones, decoded. There are none unless the channel has stopped. */
export const listInDoubt = (store: Store, to: MachineTarget, countMax: number): MessageInDoubt[] => {
  const channel = store.readHeader().strict && channelTo(store, to);
  if (channel?.stopped === undefined) return [];
  const sent = Math.min(channel.stopped.upTo, channel.concluded + countMax);
  return Array.from(waitingIn(store, { ...channel, sent }), ({ id, member: name, payload }) => ({
    id,
    name,
    payload: decodeValue(payload),
  }));
};

export const addMessage = (store: Store, header: Header, to: MachineTarget, message: StoredMessage): void => {
  const strict = strictOf(header);
  const { groupIdx, smId } = to;
  const key = keyOf(to);
  const channel = channels(store).get(key) ?? {
    groupIdx,
    smId,
    life: undefined,
    sent: 0,
    concluded: 0,
    previous: '',
    stopped: undefined,
  };
  if (channel.sent === channel.concluded) busy(store).put(key, key);
  channels(store).put(key, { ...channel, sent: channel.sent + 1 });
  messages(store).put(`${key}/${channel.sent + 1}`, message);
  strict.messages++;
  strict.messageBytes += message.payload.length;
  strict.messagesSent++;
};

/** Executes a `channel` entry. Returns whether it has applied to the channel. */
export const stepChannel = (
  store: Store,
  header: Header,
  entry: ChannelEntry & { readonly nonce: string },
  go: Continue,
): boolean => {
  const key = keyOf(entry.to);
  const channel = channels(store).get(key);
  if (channel === undefined) return false;
  const plan = planOf(store, channel, entry);
  if (plan === undefined) return false;
  if (entry.step === 'resume' && entry.resends) renameInDoubt(store, channel, entry.nonce);
  const strict = strictOf(header);
  const ended = plan.outcomes.map((outcome, index) => {
    const own = `${key}/${channel.concluded + 1 + index}`;
    const message = messages(store).get(own) as StoredMessage;
    messages(store).delete(own);
    strict.messages--;
    strict.messageBytes -= message.payload.length;
    return { message, outcome };
  });
  const next = { ...channel, ...plan.changes, concluded: channel.concluded + ended.length };
  channels(store).put(key, next);
  if (next.concluded === next.sent) busy(store).delete(key);
  // Last, since a continuation may send on the same channel.
  for (const { message, outcome } of ended) go(message, outcome);
  return true;
};

/** The receiver may know their ids. It could then not tell a delivery that follows them from one that repeats them. */
const renameInDoubt = (store: Store, channel: Channel, nonce: string): void => {
  for (let number = channel.concluded + 1; number <= (channel.stopped?.upTo ?? 0); number++) {
    const message = messageAt(store, channel, number) as StoredMessage;
    messages(store).put(`${keyOf(channel)}/${number}`, { ...message, id: `${message.id}/${nonce}` });
  }
};

interface Plan {
  readonly changes: Partial<Channel>;
  /** Those of the first messages. */
  readonly outcomes: readonly Uint8Array[];
}

const planOf = (store: Store, channel: Channel, entry: ChannelEntry): Plan | undefined => {
  const { life, stopped, concluded, sent } = channel;
  const upTo = (number: number, outcome: object): Uint8Array[] =>
    Array<Uint8Array>(Math.max(0, Math.min(number, sent) - concluded)).fill(encodeValue(outcome));
  if (entry.step === 'bind')
    return life === undefined ? { changes: { life: entry.life }, outcomes: [] } : undefined;
  if (entry.step === 'refuse') {
    const outcomes = upTo(Math.min(entry.upTo, concluded + DELIVERY_COUNT_MAX), {
      status: 'refused',
      code: entry.code,
      details: undefined,
    });
    return life === undefined ? { changes: {}, outcomes } : undefined;
  }
  if (entry.step === 'destroyed') {
    const outcomes = upTo(Math.max(stopped?.upTo ?? 0, concluded + DELIVERY_COUNT_MAX), {
      status: 'unknown',
      reason: 'destroyed',
    });
    return life === entry.life
      ? { changes: { life: undefined, previous: '', stopped: undefined }, outcomes }
      : undefined;
  }
  if (entry.step === 'resume') {
    if (stopped === undefined) return undefined;
    const outcomes = entry.resends ? [] : upTo(stopped.upTo, { status: 'unknown', reason: 'operator' });
    return { changes: { previous: stopped.received.id, stopped: undefined }, outcomes };
  }
  if (stopped !== undefined || life === undefined) return undefined;
  const first = messageAt(store, channel, concluded + 1);
  if (entry.step === 'stop') {
    // An earlier leader's delivery may have come after later ones. Then the channel has moved on since.
    if (channel.previous !== entry.previous || first?.id !== entry.first) return undefined;
    const { received } = entry;
    // If the receiver's last message is still waiting here, it has executed none of those behind it.
    const isWaiting = messageAt(store, channel, received.number)?.id === received.id;
    return { changes: { stopped: { received, upTo: isWaiting ? received.number : sent } }, outcomes: [] };
  }
  // Two leaders may both report an outcome.
  const start = entry.outcomes.findIndex(([id]) => id === first?.id);
  if (start < 0) return undefined;
  const news = entry.outcomes.slice(start, start + sent - concluded);
  return {
    changes: { previous: (news.at(-1) as readonly [string, Uint8Array])[0] },
    outcomes: news.map(([, outcome]) => outcome),
  };
};
