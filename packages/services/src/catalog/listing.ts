/** What `GET /machines` lists. Any node answers it for the whole cluster, also one that runs no typed machine. */

import type { MemberDescription } from '@gaios/handles/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import type { JsonSchema } from './json-schema.ts';

export interface ListedMember extends MemberDescription {
  /** Absent if the member takes no argument. */
  readonly argument?: { readonly schema: JsonSchema; readonly isOptional: boolean };
}

/** An element of the answer to `GET /machines`. */
export interface ListedMachine {
  readonly smId: number;
  readonly smName?: string;
  /** Only for people, since a minifier or a new version may change it. */
  readonly className: string;
  /** Its `static groups`. */
  readonly groups?: number;
  /** The groups that run it. */
  readonly groupIdxs: readonly number[];
  readonly members: readonly ListedMember[];
  /** Whether clients may watch all its events, and not only its feeds. */
  readonly offersWatch: boolean;
}

export interface Listing {
  /** The groups that it covers, with or without machines. */
  readonly groupIdxs: readonly number[];
  readonly machines: readonly ListedMachine[];
}

/** Groups may use one smId for different classes. */
export const keyOf = (machine: { smId: number; className: string; smName?: string | undefined }): string =>
  `${machine.smId} ${machine.smName ?? `(${machine.className})`}`;

/** The error for a name that no machine of a group has. `known` describes the machines that the group has. */
export const unknownName = (groupIdx: number, smName: string, known: readonly string[]): GaiosError => {
  const detail = `group ${groupIdx} has no machine with the name "${printable(smName.slice(0, 80))}"; it has ${known.join(', ') || 'none'}`;
  return new GaiosError('UNKNOWN_STATE_MACHINE', detail, { facts: { groupIdx } });
};
