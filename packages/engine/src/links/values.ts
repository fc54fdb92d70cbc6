/** The values in a message of a group: how large they are, and by which numbers a repetition is recognized. */

import type { GroupMessage, Message, MessageKind, MessageOf, ProposalUnit } from '@gaios/core';

export const sumBytes = (items: readonly { readonly value: Uint8Array }[]): number => {
  let bytes = 0;
  for (const { value } of items) bytes += value.length;
  return bytes;
};

/** The most that the encoding adds to a proposal. For ten thousand small ones, that is half a megabyte. */
const PROPOSAL_BYTES = 64;
/** Rough size of the rest of a message. */
export const MESSAGE_BYTES = 64;

/** Kinds that are missing here carry no values. */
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

/** The values of a message that its replica repeats by a timer: the instances of a ballot, or the proposals of a process. */
export interface Span {
  readonly series: string;
  readonly from: number;
  readonly to: number;
}

const seqOf = (unit: ProposalUnit | undefined): number => unit?.[0]?.seq ?? 0;

const seriesOf = (
  gid: number,
  { origin = 0, boot }: MessageOf<'SendNewValue' | 'SendNewValueReply'>,
): string => `${gid} ${origin} ${boot}`;

export const spanOf = ({ gid, message }: GroupMessage): Span | undefined => {
  if (message.kind === 'Accept') {
    const { ballot, entries } = message;
    const [from, to] = [entries[0]?.instanceId ?? 0, entries.at(-1)?.instanceId ?? 0];
    return { series: `${gid} ${ballot}`, from, to };
  }
  if (message.kind !== 'SendNewValue') return undefined;
  return { series: seriesOf(gid, message), from: seqOf(message.units[0]), to: seqOf(message.units.at(-1)) };
};

/** Whether the span has the proposal that this answer of the leader reports as missing. */
export const fillsGap = (span: Span | undefined, { gid, message }: GroupMessage): boolean =>
  message.kind === 'SendNewValueReply' &&
  message.verdict === 'gap' &&
  span?.series === seriesOf(gid, message) &&
  span.from <= message.expected &&
  message.expected <= span.to;

/** The message without the values in these spans of its series; undefined: none is left. */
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
