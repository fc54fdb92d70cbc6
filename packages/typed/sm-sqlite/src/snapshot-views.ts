/** Runs views in a reader. Each has a snapshot of its own, and runs under the release that this snapshot holds. */

import { REPLICA, type MachineReplica, type ViewQuery } from '@gaios/machine';
import type { Reply } from '@gaios/handles/internal';
import { NO_OBSERVER, type LoadRelease } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import {
  codeOf,
  isSignOfDamage,
  toGaiosError,
  readSnapshot,
  type ReaderSource,
} from '@gaios/sm-sqlite-base/connection/internal';
import type { Migration, ReadDatabase } from '@gaios/sm-sqlite-base';

import { StrictSqliteMachine } from './strict-sqlite-machine.ts';
import { TYPED_RULES } from './typed-database.ts';

/** Takes the place of the object that a node runs, which shares its database with the classes of releases. */
abstract class SnapshotHost extends StrictSqliteMachine {
  readonly migrations: readonly Migration[] = [];
  source: ReaderSource | undefined;

  protected override read<T>(_groupIdx: number, body: (database: ReadDatabase) => T): T {
    const { path, settings, owner } = this.source as ReaderSource;
    let sign: unknown;
    try {
      return readSnapshot(
        path,
        { settings, rules: TYPED_RULES },
        body,
        (error) => void (isSignOfDamage(error) && (sign = error)),
      );
    } catch (error) {
      const failure = toGaiosError(error, 'MACHINE_QUERY_FAILED', { ...owner });
      if (sign === undefined || !(failure instanceof GaiosError)) throw failure;
      // For `SharedFile.failed`. Of an error's causes, only the text reaches the node.
      const facts = { ...failure.facts, cause: codeOf(sign) };
      throw new GaiosError(failure.code, failure.message, { facts, cause: failure.cause });
    }
  }
}

/** Returns a function that does what `MachineReplica.view` does, for the `source` of a `SharedFile`. */
export const snapshotViews = (
  loadRelease: LoadRelease,
): ((source: unknown, query: ViewQuery, observer?: MachineReplica['observer']) => Reply) => {
  /** The host of each machine, by smId. Each keeps the object of the release that it has last seen. */
  const hosts = new Map<number, SnapshotHost>();
  return (given, query, observer = NO_OBSERVER) => {
    const source = given as ReaderSource;
    const { groupIdx, smId } = source.owner;
    const host =
      hosts.get(smId) ??
      new (class Reader extends SnapshotHost {
        static readonly smId = smId;
      })(source.settings);
    hosts.set(smId, host);
    host.source = source;
    return Object.assign(host[REPLICA](), { loadRelease, observer }).view(groupIdx, query);
  };
};
