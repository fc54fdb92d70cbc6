/** The destination of the backups, as an empty node reads it before it bootstraps a cluster. */

import {
  checkMounted,
  DESTINATION,
  isS3,
  openArchiveStore,
  openSeries,
  surveyBackups,
  type GivenDestination,
  type LostCluster,
} from '@gaios/backups/internal';
import { reasonOf } from '@gaios/engine/internal';
import type { NodeOptions } from '@gaios/operations/internal';
import { GaiosError, printable, type Clock } from '@gaios/sm-base';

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

/** Reads a destination that may be away. One try runs at a time, since a try may hang. */
export class DestinationReader {
  readonly cluster: LostCluster;
  /** Set once a try has succeeded. A folder whose volume is not mounted counts as away. */
  survey: Awaited<ReturnType<typeof surveyBackups>> | undefined;
  /** For people: why there is no survey. */
  problem: string;
  readonly #isFolder: boolean;
  readonly #clock: Clock;
  readonly #controller = new AbortController();
  #trying: Promise<void> | undefined;
  #problemCode: string | undefined;

  constructor(backups: NonNullable<NodeOptions['backups']>, clusterName: string, clock: Clock) {
    const { cluster, isFolder } = openDestination(backups, clusterName, this.#controller.signal);
    this.cluster = cluster;
    this.#isFolder = isFolder;
    this.#clock = clock;
    this.problem = `no cluster is bootstrapped, because ${printable(cluster.to)} may have the backups of one, and does not answer`;
  }

  /** Resolves when a try has ended, or after `limitMs`. The try then goes on. */
  read(limitMs: number): Promise<void> {
    if (this.survey !== undefined) return Promise.resolve();
    const trying = (this.#trying ??= this.#try().finally(() => (this.#trying = undefined)));
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(limitMs, resolve);
      void trying.then(() => resolve(timer.cancel()));
    });
  }

  close(): void {
    this.#controller.abort();
  }

  async #try(): Promise<void> {
    try {
      const survey = await surveyBackups(this.cluster);
      if (survey.all.length === 0 && this.#isFolder) checkMounted(this.cluster.to, {});
      this.survey = survey;
    } catch (error) {
      // A message may name its request, and only a reason that lasts is logged.
      const code = error instanceof GaiosError ? error.code : '';
      if (code !== this.#problemCode) this.problem = printable(reasonOf(error));
      this.#problemCode = code;
    }
  }
}
