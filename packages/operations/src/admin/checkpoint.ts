/** `/checkpoint`: lets all replicas of a group make a checkpoint at the same instance, and sends one for a backup. */

import { GaiosError } from '@gaios/sm-base';
import { isCheckpointId, piecesOf, type CheckpointStore, type StoredCheckpoint } from '@gaios/checkpoint';
import { invalid, requiredInteger, type Fields } from './body.ts';
import { Download } from './download.ts';
import { optionsOf, post, requiredGroup, timeoutOf } from './source.ts';

const PAUSE_MS_MAX = 60_000;
const PAUSE_ID_LENGTH_MAX = 64;

const flagIn = (fields: Fields, name: string): boolean => {
  const { [name]: flag = false } = fields;
  if (typeof flag !== 'boolean') throw invalid(`${name} must be true or false`);
  return flag;
};

export const checkpointRoutes = {
  /** With `hold`, the node keeps the checkpoint for a backup. So it does with `local`, which needs no quorum. */
  '/checkpoint/create': post('a checkpoint', ['group', 'hold', 'local', 'timeoutMs'], async (call) => {
    const [groupIdx, holds] = [requiredGroup(call.fields), flagIn(call.fields, 'hold')];
    const local = flagIn(call.fields, 'local');
    const made = await (holds || local
      ? call.backups.responder.make(groupIdx, 0, optionsOf(call), local)
      : call.source.checkpoint(groupIdx, optionsOf(call)));
    return { groupIdx, ...made };
  }),

  '/checkpoint/holds': post('a change of holds', ['end'], ({ backups, fields }) => {
    backups.responder.holds.update(flagIn(fields, 'end') ? 'end' : 'renew', 0);
    return {};
  }),

  /** Tells a backup which groups have been created or destroyed while it runs. */
  '/checkpoint/directory': post('a read of the directory', [], ({ backups }) => backups.currentDirectory()),

  /** `/purge` replaces the checkpoints and the log of all members (docs/erasure.md). `purge` checks the values. */
  '/purge': post('a purge', ['olderThanMs', 'shrink', 'timeoutMs'], ({ source, fields, signal }) =>
    source.purge({ ...fields, signal }),
  ),

  /** A backup holds back the messages to a group while it makes its checkpoints. */
  '/checkpoint/pause': post(
    'a pause',
    ['group', 'id', 'forMs', 'timeoutMs'],
    async ({ pauseMessages, fields }) => {
      const groupIdx = requiredGroup(fields);
      const { id } = fields;
      if (typeof id !== 'string' || id.length > PAUSE_ID_LENGTH_MAX)
        throw invalid(`id must be a string of up to ${PAUSE_ID_LENGTH_MAX} characters`);
      const forMs = requiredInteger(fields, 'forMs', 0, PAUSE_MS_MAX);
      const options = { timeoutMs: PAUSE_MS_MAX, ...timeoutOf(fields) };
      return { mark: await pauseMessages(groupIdx, { id, forMs }, options) };
    },
  ),

  /**
   * Sends the sealed manifest, and then the files in its order. It is one answer, so that the checkpoint is pinned for
   * exactly as long as the connection lasts, and the client never names a file. With `examine`, a header has
   * what the node has found in the files.
   */
  '/checkpoint/fetch': post(
    'a download',
    ['group', 'id', 'examine'],
    async ({ checkpoints: store, backups, fields, signal }) => {
      const groupIdx = requiredGroup(fields);
      const { id } = fields;
      if (typeof id !== 'string' || !isCheckpointId(id)) throw invalid('id is not a valid checkpoint id');
      const examines = flagIn(fields, 'examine');
      const facts = { groupIdx, id };
      if (store === undefined)
        throw new GaiosError(
          'CHECKPOINT_NOT_OFFERED',
          'this node keeps no checkpoints: it needs a `dataDir`, and the option `checkpoints` must not be false',
          { facts },
        );
      const pin = store.pin(groupIdx, id);
      const { sealed, manifest } = pin.checkpoint;
      const examined = await backups.responder
        .check(pin.checkpoint, examines, signal)
        .catch((error: unknown) => {
          pin.release();
          throw error;
        });
      return new Download({
        bytes: sealed.length + manifest.bytesTotal,
        headers: {
          'gaios-manifest-bytes': sealed.length,
          ...(examined && { 'gaios-examined': Buffer.from(JSON.stringify(examined)).toString('base64') }),
        },
        pieces: contentOf(store, pin.checkpoint),
        release: () => pin.release(),
      });
    },
  ),
};

async function* contentOf(store: CheckpointStore, checkpoint: StoredCheckpoint): AsyncGenerator<Uint8Array> {
  yield checkpoint.sealed;
  for (const file of checkpoint.manifest.files) {
    const open = await store.open(checkpoint, file);
    try {
      // Copied, because the socket may still hold a piece when the next one is read into the same buffer.
      for await (const piece of piecesOf(open, file.size)) yield piece.slice();
    } finally {
      await open.close().catch(() => {});
    }
  }
}
