/** Examines the snapshot of a typed machine in a checkpoint, for a backup or a restore. */

import { createReadStream } from 'node:fs';
import type { MachineKinds } from '@gaios/backups/internal';
import { systemClock } from '@gaios/engine/internal';
import { holdsShortWrite, readSnapshot, whyUndecodable, type EncodedValue } from '@gaios/machine/internal';
import { processHeap } from '@gaios/schemas/internal';
import { packedValues } from '@gaios/recipes/internal';
import { GaiosError } from '@gaios/sm-base';

export const examineSnapshot: NonNullable<MachineKinds['examineSnapshot']> = async (
  { path, head, smId },
  changedTexts,
  signal,
) => {
  if (!SNAPSHOT_HEAD.test(head.toString('hex', 0, 8))) return undefined;
  const found = await contentsOf(path, signal);
  if (found === undefined) return undefined;
  if (typeof found === 'string') return { damage: found };
  const noteChangedText = (what: string, value: unknown): void => {
    if (changedTexts.length < CHANGED_TEXTS_MAX && holdsShortWrite(value)) changedTexts.push(what);
  };
  return {
    ofRecipe: await undecodableOf(packedValues(smId, found.state), signal, noteChangedText),
    ofStore: await undecodableOf(found.store.encodedValues(), signal),
  };
};

/** The most values with a changed text that are named for one checkpoint. */
const CHANGED_TEXTS_MAX = 1_000;

type Contents = Awaited<ReturnType<typeof readSnapshot>>;

/** Decoding this much takes a few milliseconds. */
const PIECE_BYTES = 32 * 1024;

/** An array of four or five elements, a format, a version, and the head of a byte string (memory/snapshot.ts). */
const SNAPSHOT_HEAD = /^8[45]0[1-3](0.|1[0-7]|18..|19.{4}|1a.{8})[45]/;

/** The rows of the store follow the state, and begin with this key and an object. */
const STORE_HEAD = /[\xa5-\xb7]fheader[\xa1-\xb8]/;

/** Resolves with the contents, with the damage, or with undefined if the file is not of Gaios. */
const contentsOf = async (
  path: string,
  signal: AbortSignal | undefined,
): Promise<Contents | string | undefined> => {
  try {
    return await readSnapshot('a machine', piecesOf(path, signal));
  } catch (error) {
    const isOfFile = !(error instanceof GaiosError) && error instanceof Error && 'code' in error;
    if (isOfFile || (error instanceof GaiosError && error.code === 'CHECKPOINT_TOO_LARGE')) throw error;
    return (await hasStore(path, signal)) ? (error as Error).message : undefined;
  }
};

/** The most values that one message names. */
const NAMED_MAX = 10;

const undecodableOf = async (
  values: Iterable<EncodedValue>,
  signal: AbortSignal | undefined,
  onDecoded?: (what: string, value: unknown) => void,
): Promise<string | undefined> => {
  const named: string[] = [];
  let [count, bytes] = [0, 0];
  for (const value of values) {
    const why = whyUndecodable(value, (decoded) => onDecoded?.(value[0], decoded));
    if (why !== undefined && count++ < NAMED_MAX) named.push(count === 1 ? why : `nor can ${value[0]}`);
    if ((bytes += value[1].length) < PIECE_BYTES) continue;
    bytes = 0;
    await new Promise<void>((resolve) => systemClock.defer(resolve));
    signal?.throwIfAborted();
  }
  if (count > NAMED_MAX) named.push(`nor can ${count - NAMED_MAX} more`);
  return count === 0 ? undefined : named.join(', ');
};

/** Tells a snapshot of Gaios from a user's own bytes that begin like one. */
const hasStore = async (path: string, signal: AbortSignal | undefined): Promise<boolean> => {
  let text = '';
  for await (const piece of piecesOf(path, signal)) {
    text = text.slice(-8) + piece.toString('latin1');
    if (STORE_HEAD.test(text)) return true;
  }
  return false;
};

async function* piecesOf(path: string, signal: AbortSignal | undefined): AsyncGenerator<Buffer> {
  for await (const piece of createReadStream(path, { highWaterMark: PIECE_BYTES, signal })) {
    processHeap.reserve(0);
    yield piece as Buffer;
  }
}
