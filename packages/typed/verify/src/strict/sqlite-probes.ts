/** Rules of strict machines on SQLite, checked on one replica. */

import { unchecked } from '@gaios/machine';
import { allowReaders, delayCommits, sharedFileOf } from '@gaios/sm-base/internal';
import { StrictSqliteMachine, type MachineDatabase } from '@gaios/sm-sqlite';
import { querySnapshot } from '@gaios/sm-sqlite/internal';
import { endOf, expectEqual, onSqlite } from '@gaios/verify/harness/probe';
import { StrictLog } from './subject.ts';

const SCHEMA = `CREATE TABLE parents (id INTEGER PRIMARY KEY AUTOINCREMENT);
  CREATE TABLE children (parent REFERENCES parents ON DELETE CASCADE);
  INSERT INTO parents VALUES (1), (9223372036854775807); INSERT INTO children VALUES (1)`;
const REBUILD = `PRAGMA foreign_keys = OFF; CREATE TABLE copy (id INTEGER PRIMARY KEY);
  INSERT INTO copy SELECT * FROM parents; DROP TABLE parents; ALTER TABLE copy RENAME TO parents`;
const TREE = 'CREATE TABLE tree (id INTEGER PRIMARY KEY, up REFERENCES tree DEFERRABLE INITIALLY DEFERRED)';

const descend = (): number => 1 + descend();

class Family extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = [SCHEMA];
  #kept: MachineDatabase | undefined;
  keep = this.command(() => void (this.#kept = this.database));
  readonly kept = (): MachineDatabase | undefined => this.#kept;
  addParent = this.command(() => this.database.run('INSERT INTO parents VALUES (NULL)'));
  recurse = this.command(() => descend());
  addOrphan = this.command(() => this.database.run('INSERT INTO children VALUES (2)'));
  addTree = this.command(() => void this.database.run(TREE));
  addStray = this.command(() => this.database.run('INSERT INTO tree VALUES (1, 2)'));
  addChild = this.command(() => this.database.run('INSERT INTO children VALUES (1)').changes);
  among = this.command(unchecked<number>(), (length) => {
    const ids = Array.from({ length }, (_, id) => id);
    return this.database.array(`SELECT 1 IN (${ids.map(() => '?').join()})`, ...ids)?.[0];
  });
  odd = this.command(() =>
    this.database.value('SELECT hex(?) || hex(?)', '\uD83D', new DataView(new ArrayBuffer(1)) as never),
  );
  lastColumn = this.command(unchecked<string>(), (table) =>
    Object.keys(this.database.get(`SELECT * FROM ${table}`) ?? {}).at(-1),
  );
  statistics = this.view(() => this.database.value("SELECT stat FROM sqlite_stat1 WHERE tbl = 'children'"));
  nowMs = this.view((at) => at.nowMs);
  children = this.view(() => this.database.value('SELECT count(*) FROM children'));
}

/** The second version of the machine adds this step. The delay of a commit never ends. */
const withFamily = (step: string, act: (log: StrictLog, family: Family) => unknown): Promise<unknown> => {
  class Next extends Family {
    static readonly version = 2;
    static readonly previous = Family;
    override migrations = [SCHEMA, step];
  }
  return onSqlite(
    (directory) => new Next({ directory }),
    (family) => {
      allowReaders(family);
      delayCommits(family, { setTimer: () => ({ cancel: () => {} }) });
      return endOf(() => act(new StrictLog(family), family));
    },
  );
};

export const sqliteProbes = {
  rebuiltTable: async (): Promise<void> => {
    const after = await withFamily(REBUILD, (log) => {
      log.upgrade(1);
      return [log.view('children'), log.call('addOrphan')];
    });
    expectEqual('the children of a rebuilt table, and a new orphan', after, [1, 'failed']);
    const broken = await withFamily(`${REBUILD}; DELETE FROM parents`, (log) => log.upgrade(1));
    expectEqual('a migration that leaves an orphan', broken, 'MACHINE_MIGRATION_FAILED');
  },

  sharedErrors: async (): Promise<void> => {
    expectEqual('a full AUTOINCREMENT', await withFamily('', (log) => log.call('addParent')), 'failed');
  },

  connectionCache: async (): Promise<void> => {
    const stray = await withFamily('', (log) => [log.call('addTree'), log.call('addStray')]);
    expectEqual('a broken deferred key in a table that a handler has created', stray, [undefined, 'failed']);
    const times = await withFamily('', (log) => {
      const before = log.view('nowMs');
      log.nowMs += 500;
      log.call('addChild');
      return [before, log.view('nowMs')];
    });
    expectEqual('the time in a view, before and after a command', times, [1_000, 1_500]);
  },

  sessionRow: async (): Promise<void> => {
    const children = await withFamily('', (log) => {
      const session = log.open(log.encode({ kind: 'open', version: 1 }));
      const replies = [1, 1, 2].map((number) => log.call('addChild', undefined, [session, number, 1]));
      return [replies, log.view('children')];
    });
    expectEqual('two commands of a session, one of which is repeated', children, [[1, 1, 1], 3]);
  },

  sharedCommit: async (): Promise<void> => {
    const kept = await withFamily('', (log) => [
      ...['addChild', 'addParent'].map((name) => log.call(name)),
      log.view('children'),
    ]);
    expectEqual('a command, one that makes SQLite roll back, and the children', kept, [1, 'failed', 2]);
    // That error looks like a full disk. After any other, the waiting batches are redone in another way.
    const stalled = await withFamily('', async (log) => [
      log.call('addChild'),
      await endOf(() => log.call('recurse')),
      log.view('children'),
    ]);
    expectEqual('a command, one that stalls, and the children', stalled, [1, 'MACHINE_APPLY_FAILED', 2]);
    const seen = await withFamily('', (log, family) => {
      const file = sharedFileOf(family, 0);
      // The first reader needs the lock, and so would fail without a commit.
      file?.enter(() => {});
      log.call('addChild');
      file?.enter(() => {});
      const query = { sql: 'SELECT count(*) FROM children', parameters: [], rowsMax: 1, bytesMax: 100 };
      return querySnapshot(file?.source, query).rows[0]?.[0];
    });
    expectEqual('the children that a reader sees after a command', seen, 2);
  },

  longList: async (): Promise<void> => {
    const found = await withFamily('', (log) => [log.call('among', 32_766), log.call('among', 60_000)]);
    expectEqual("a statement at SQLite's limit of parameters, and one beyond it", found, [1, 'failed']);
  },

  portableBinding: async (): Promise<void> => {
    // better-sqlite3 12 fails for the text, and 13 for the blob.
    expectEqual(
      'half of an emoji, and a DataView',
      await withFamily('', (log) => log.call('odd')),
      'EFBFBD00',
    );
  },

  countedNames: async (): Promise<void> => {
    const joined = `SELECT * FROM ${Array.from('abcdef', (alias) => `children ${alias}`).join()}`;
    const names = await withFamily(
      `CREATE VIEW joined AS ${joined}; CREATE TABLE copy AS ${joined}`,
      (log) => {
        log.upgrade(1);
        return ['joined', 'copy'].map((name) => log.call('lastColumn', name));
      },
    );
    expectEqual('the sixth column of one name in a view and in a table', names, ['parent:5', 'parent:5']);
  },

  exactOptimize: async (): Promise<void> => {
    // SQLite's own estimate would find that the table has not grown enough.
    const step = 'ANALYZE; INSERT INTO children VALUES (1); PRAGMA optimize(0x10002)';
    const counted = await withFamily(step, (log) => (log.upgrade(1), log.view('statistics')));
    expectEqual('the rows that PRAGMA optimize has counted', counted, '2');
  },

  keptDatabase: async (): Promise<void> => {
    const late = await withFamily('', (log, family) => {
      log.upgrade(1);
      log.call('keep');
      return family.kept()?.run('DELETE FROM children');
    });
    expectEqual('a write after its handler', late, 'TRANSACTION_ENDED');
  },
} as const;
