/**
 * Measures the values in a group's message, and finds their instance or proposal numbers, by which a link recognizes
 * repetitions.
 */

import type { GroupMessage, Message, MessageKind, MessageOf, ProposalUnit } from '@gaios/core';

export const sumBytes = (items: readonly { readonly value: Uint8Array }[]): number => {
  let bytes = 0;
  for (const { value } of items) bytes += value.length;
  return bytes;
};

/**
 * The most bytes that the encoding adds to a proposal. They must be counted, since ten thousand small proposals add
 * half a megabyte.
 */
const PROPOSAL_BYTES = 64;
/** The rough size of a message without its values. */
export const MESSAGE_BYTES = 64;

/** For each kind of message that carries values, a function that returns their size. */
const measures: { readonly [K in MessageKind]?: (message: MessageOf<K>) => number } = {
  PrepareReply: ({ accepted }) => sumBytes(accepted),
  Accept: ({ entries }) => sumBytes(entries),
  SendLearnValue: ({ entries }) => sumBytes(entries),
  SendNewValue: ({ units }) =>
    units.reduce(
      (sum, unit) => unit.reduce((bytes, { payload }) => bytes + payload.length + PROPOSAL_BYTES, sum),
      0,
    ),
};

export const valueBytes = (message: Message): number =>
  (measures[message.kind] as ((message: Message) => number) | undefined)?.(message) ?? 0;

/**
 * A range of numbered values that a replica repeats on a timer: instances of one ballot, or proposals of one process.
 * `series` identifies that ballot or process.
 */
export interface Span {
  readonly series: string;
  readonly from: number;
  readonly to: number;
}

const seqOf = (unit: ProposalUnit | undefined): number => unit?.[0]?.seq ?? 0;

const seriesOf = (
  historyId: number,
  { origin = 0, boot }: MessageOf<'SendNewValue' | 'SendNewValueReply'>,
): string => `${historyId} ${origin} ${boot}`;

export const spanOf = ({ historyId, message }: GroupMessage): Span | undefined => {
  if (message.kind === 'Accept') {
    const { ballot, entries } = message;
    const [from, to] = [entries[0]?.instanceId ?? 0, entries.at(-1)?.instanceId ?? 0];
    return { series: `${historyId} ${ballot}`, from, to };
  }
  if (message.kind !== 'SendNewValue') return undefined;
  return {
    series: seriesOf(historyId, message),
    from: seqOf(message.units[0]),
    to: seqOf(message.units.at(-1)),
  };
};

/** Whether the span has the proposal that this answer of the leader reports as missing. */
export const fillsGap = (span: Span | undefined, { historyId, message }: GroupMessage): boolean =>
  message.kind === 'SendNewValueReply' &&
  message.verdict === 'gap' &&
  span?.series === seriesOf(historyId, message) &&
  span.from <= message.expected &&
  message.expected <= span.to;

/**
 * Returns the message without the values whose numbers lie in these spans, or undefined if no value is left. The spans
 * must be of the message's own series.
 */
export const without = (message: Message, spans: readonly Span[]): Message | undefined => {
  const isNew = (number: number): boolean => spans.every(({ from, to }) => number < from || number > to);
  if (message.kind === 'Accept') {
    const entries = message.entries.filter(({ instanceId }) => isNew(instanceId));
    return entries.length === 0 ? undefined : { ...message, entries };
  }
  if (message.kind !== 'SendNewValue') return message;
  const units = message.units.filter((unit) => isNew(seqOf(unit)));
  return units.length === 0 ? undefined : { ...message, units };
};
