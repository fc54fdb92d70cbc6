/** `gaios/internal`: for the `gaios` command only. The package that users install does not export it. */
export {
  OfflineDirectory,
  OfflineState,
  executeOne,
  usableCheckpoints,
} from './checkpoints/offline-replay.ts';
