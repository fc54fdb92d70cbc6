/** A file that matches its hash may have been damaged before it was hashed. So a backup also examines what is in it. */

import type { Manifest } from '@gaios/checkpoint';
import { GaiosError } from '@gaios/sm-base';

export interface DamagedFile {
  /** Relative to the checkpoint's folder. */
  readonly path: string;
  readonly why: string;
}

export interface UndecodableValue extends DamagedFile {
  /** A user can replace the value of a recipe. A stored reply, event or payload goes away only with time. */
  readonly isOfRecipe: boolean;
}

export interface Examined {
  /** The first file that could not be loaded. */
  readonly damage?: DamagedFile;
  /** A value that a machine decodes only on use, and that it cannot decode. The checkpoint loads. */
  readonly undecodable?: UndecodableValue;
  /** Names the values of recipes with a text that looks as if Gaios 0.7.0 or earlier had changed it. That is no proof of damage. */
  readonly changedTexts?: readonly string[];
  /** Why not all files could be examined. */
  readonly skipped?: string;
}

/** Makes the checks of a load on the checkpoint in `folder`. Rejects with STORAGE_IO or STORAGE_FULL. */
export type Examine = (folder: string, manifest: Manifest, signal?: AbortSignal) => Promise<Examined>;

/** The time that a node gets to examine a checkpoint of this size, on top of the usual limit. */
export const examinationMs = (bytes: number): number => Math.min(Math.ceil(bytes / 2_000), 86_400_000);

export const damagedFile = (
  { id, manifest: { groupIdx } }: { readonly id: string; readonly manifest: Manifest },
  { path, why }: DamagedFile,
): GaiosError =>
  new GaiosError('CHECKPOINT_DAMAGED', `group ${groupIdx}: ${path} of checkpoint ${id} is damaged: ${why}`, {
    facts: { groupIdx, id, path },
  });
