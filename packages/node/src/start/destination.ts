/** The destination of the backups, as an empty node reads it before it bootstraps a cluster. */

import {
  DESTINATION,
  isS3,
  openArchiveStore,
  openSeries,
  type GivenDestination,
  type LostCluster,
} from '@gaios/backups/internal';
import type { NodeOptions } from '@gaios/operations/internal';

/** `isFolder`: the destination is a folder of this computer, whose volume may not be mounted. */
export const openDestination = (
  backups: NonNullable<NodeOptions['backups']>,
  clusterName: string,
  signal: AbortSignal = new AbortController().signal,
): { readonly cluster: LostCluster; readonly isFolder: boolean } => {
  const { to, s3, restore } = backups;
  const given = (backups as { readonly [DESTINATION]?: GivenDestination })[DESTINATION];
  const { series, store } = given ?? {
    series: openSeries(to, s3, { signal }),
    store: openArchiveStore(to, s3, { signal }),
  };
  return { cluster: { to, restore, clusterName, series, store }, isFolder: given === undefined && !isS3(to) };
};
