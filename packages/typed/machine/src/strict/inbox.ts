/**
 * The receiver's side of messages. For each sender it keeps the id of the last message whose outcome that sender is known
 * to have, and the outcomes of all later ones. Ids, and not numbers, since a repair or restore uses numbers again.
 */

import type { DeliveryEntry, Message, Receipt } from '@gaios/handles/internal';
import { MESSAGE_BYTES_MAX, pausedReceipt, type PauseEntry } from '../protocol/messages.ts';
import type { Operation } from '../replica/rules.ts';
import { strictOf, type Header, type Store, type Table } from '../replica/store.ts';

interface Sender {
  readonly confirmed: string;
  readonly unconfirmed: readonly (readonly [id: string, outcome: Uint8Array])[];
  /** The number that the last executed message had in its channel. */
  readonly number: number;
}

export interface Pause extends Omit<PauseEntry, 'kind'> {
  /** Where it was begun or last prolonged. */
  readonly instanceId: number;
}

const NEW_SENDER: Sender = { confirmed: '', unconfirmed: [], number: 0 };

const senders = (store: Store): Table<Sender> => store.table('senders');
const pauses = (store: Store): Table<Pause> => store.table('pauses');

/** `execute` returns the encoded outcome; undefined if the message has to wait, and so do those behind it. */
export const receive = (
  store: Store,
  header: Header,
  { from, previous, number, messages }: DeliveryEntry,
  execute: (message: Message) => Uint8Array | undefined,
): Receipt => {
  if (pausesIn(store).length > 0) return pausedReceipt(messages);
  const key = `${from.groupIdx}/${from.life}/${from.smId}`;
  const sender = senders(store).get(key) ?? NEW_SENDER;
  const ids = [sender.confirmed, ...sender.unconfirmed.map(([id]) => id)];
  const at = ids.indexOf(previous);
  const unconfirmed = sender.unconfirmed.slice(Math.max(0, at));
  if (at < 0 || (unconfirmed.length > 0 && unconfirmed[0]?.[0] !== messages[0]?.[0]))
    return { mismatch: { id: ids.at(-1) as string, number: sender.number } };
  const outcomes: Uint8Array[] = [];
  let [bytes, last] = [0, sender.number];
  for (const [index, message] of messages.entries()) {
    const [id, known] = unconfirmed[index] ?? [message[0], undefined];
    // Another id is a mismatch, which shows when this message is the first of a delivery.
    const outcome = id !== message[0] || bytes >= MESSAGE_BYTES_MAX ? undefined : (known ?? execute(message));
    if (outcome === undefined) break;
    if (known === undefined) {
      unconfirmed.push([id, outcome]);
      last = number + index;
    }
    outcomes.push(outcome);
    bytes += outcome.length;
  }
  senders(store).put(key, { confirmed: previous, unconfirmed, number: last });
  strictOf(header).deliveries++;
  return { outcomes };
};

/** Executes a `pause` entry. Returns how many deliveries the machine has taken so far. */
export const pause = ({ store, header, instanceId }: Operation, { id, gid, forMs }: PauseEntry): number => {
  if (forMs > 0) pauses(store).put(id, { id, gid, forMs, instanceId });
  else pauses(store).delete(id);
  return strictOf(header).deliveries;
};

export const pausesIn = (store: Store): readonly Pause[] => pauses(store).first(Infinity);
