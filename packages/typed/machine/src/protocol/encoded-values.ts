/** The values that a store keeps encoded, and that a machine decodes only when it uses them. */

import { decodeState } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';

/** `what` names the value for people. */
export type EncodedValue = readonly [what: string, bytes: Uint8Array];

/** The fields of messages, dead letters, waiting timers, the answers for idempotency keys, and senders. */
interface Row {
  readonly payload?: unknown;
  readonly outcome?: unknown;
  readonly value?: unknown;
  readonly unconfirmed?: readonly (readonly [id: string, outcome: Uint8Array])[];
}

export function* encodedInRow(table: string, row: unknown): Generator<EncodedValue> {
  const { payload, outcome, value, unconfirmed = [] } = Object(row) as Row;
  for (const bytes of [payload, outcome, value, ...unconfirmed.map(([, each]) => each)])
    if (bytes instanceof Uint8Array) yield [`a value in the ${table}`, bytes];
}

/** Describes the value if it cannot be decoded. A reply that is only a status has no bytes. */
export const whyUndecodable = (
  [what, bytes]: EncodedValue,
  onDecoded?: (value: unknown) => void,
): string | undefined => {
  try {
    const value = bytes.length > 0 ? decodeState(bytes) : undefined;
    onDecoded?.(value);
    return undefined;
  } catch (error) {
    if (!(error instanceof GaiosError)) throw error;
    return `${what} cannot be read (${error.message})`;
  }
};
