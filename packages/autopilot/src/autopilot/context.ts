/** The times and helpers that the classes of this folder share. */

import type { Tuning } from '@gaios/engine/internal';
import { SENTENCE_LENGTH_MAX } from '@gaios/sm-base/internal';

/** How often a node repeats its messages, by default every second. */
export const roundMs = ({ silentAfterMs }: Tuning): number => silentAfterMs / 5;

/** How long a message counts. One or two may be lost. */
export const validMs = (tuning: Tuning): number => 3 * roundMs(tuning);

export const sentence = (text: string): string => text.slice(0, SENTENCE_LENGTH_MAX);

export const haveSameIds = (a: readonly number[], b: readonly number[]): boolean =>
  a.length === b.length && a.every((nodeId) => b.includes(nodeId));
