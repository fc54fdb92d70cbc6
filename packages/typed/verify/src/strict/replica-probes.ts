/** Rules of strict machines that no run of the simulator would show reliably, checked on one replica. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { resultOf } from '@gaios/handles/internal';
import { nonceOf, replicaOf, type MachineReplica, type Message } from '@gaios/machine';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { endOf, expectEqual, onSqlite, withoutPromiseHooks } from '@gaios/verify/harness/probe';
import { BrokenMigration, First, Second, StrictLog, WithoutEffects } from './subject.ts';

const load = (from: First, into: First): Promise<void> => into.loadSnapshot(0, from.beginSnapshot().bytes);

class Blobs extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = ['CREATE TABLE blobs (blob BLOB)'];
  fill = this.command(() => {
    try {
      this.database.run('INSERT INTO blobs VALUES (zeroblob(4000000))');
    } catch {}
  });
  rows = this.view(() => this.database.value('SELECT count(*) FROM blobs'));
}

class MoreBlobs extends Blobs {
  static readonly version = 2;
  static readonly previous = Blobs;
  override migrations = ['CREATE TABLE blobs (blob BLOB)', 'INSERT INTO blobs VALUES (1)'];
}

/** The result of `act`, or the code of its error. */
const withBlobs = (act: (blobs: Blobs) => unknown): Promise<unknown> =>
  onSqlite(
    (directory) => new MoreBlobs({ directory, databaseBytesMax: 1024 * 1024 }),
    (blobs) => endOf(() => act(blobs)),
  );

const withFrozenRandom = <T>(act: () => T): T => {
  Object.defineProperty(Math, 'random', { writable: false });
  try {
    return act();
  } finally {
    Object.defineProperty(Math, 'random', { writable: true });
  }
};

export const strictReplicaProbes = {
  repeatedFailure: (): void => {
    const log = new StrictLog(new First());
    const session = log.open(log.encode({ kind: 'open', version: 1 }));
    const call = (): unknown => log.call('failsAtZero', undefined, [session, 1, 1]);
    expectEqual(
      'a failure, another command, a repeat',
      [call(), log.call('count'), call()],
      ['failed', 1, 'failed'],
    );
  },

  /** The empty delivery of a purge arrives after a later delivery, whose outcome it does not confirm. */
  lateEmptyDelivery: (): void => {
    const log = new StrictLog(new First());
    const from = { groupIdx: 1, smId: 1, life: 0 };
    const idOf = (number: number): string => `${'a'.repeat(32)}-${number}`;
    const deliver = (previous: string, number: number, ids: readonly string[]): unknown => {
      const messages = ids.map((id): Message => [id, 'none', encodeValue(undefined), 1]);
      const entry = { kind: 'delivery', version: 1, from, previous, number, messages } as const;
      const { status, value } = log.bytes(log.encode(entry));
      return Object.keys(resultOf('delivery', status, value) as object);
    };
    deliver('', 1, [idOf(1)]);
    deliver('', 1, []);
    expectEqual('the receipt of the next message', deliver(idOf(1), 2, [idOf(2)]), ['outcomes']);
  },

  ownErrors: async (): Promise<void> => {
    const call = (name: string): Promise<unknown> => endOf(() => new StrictLog(new First()).call(name));
    expectEqual('an overflow of the stack', await call('recurse'), 'MACHINE_APPLY_FAILED');
    const words = 'Maximum call stack size exceeded';
    const refused = await endOf(() => new StrictLog(new First()).call('refuse', words));
    expectEqual("a handler's error with the same words", refused, 'failed');
    expectEqual('an unknown name', await call('none'), 'UNKNOWN_NAME');
    const full = await withBlobs((blobs) => new StrictLog(blobs).call('fill'));
    expectEqual('a full disk that is caught', full, 'STORAGE_FULL');
  },

  brokenRuntime: async (): Promise<void> => {
    for (const broken of [withoutPromiseHooks, withFrozenRandom]) {
      const log = new StrictLog(new First());
      const end = await endOf(() => broken(() => log.call('count')));
      expectEqual(`a command ${broken.name}`, end, 'UNSUPPORTED_RUNTIME');
    }
  },

  chance: (): void => {
    const { random } = Math;
    const draws = (drawsGlobal: boolean): unknown[] =>
      new StrictLog(new First()).call('draw', drawsGlobal) as [];
    expectEqual('at.random() after Math.random()', draws(true)[1], draws(false)[1]);
    expectEqual('Math.random after a handler', Math.random === random, true);
    const log = new StrictLog(new First());
    const value = log.encode(log.commandOf('draw', true));
    const other = value.map((byte, at) => (at === SEED_AT ? byte ^ 1 : byte));
    const [one, two] = [value, other].map((each) => decodeValue(log.bytes(each).value) as unknown[]);
    expectEqual('the ids of two entries', nonceOf(other), nonceOf(value));
    expectEqual(
      'entries with one id draw the same',
      one?.some((each) => two?.includes(each)),
      false,
    );
  },

  exactValues: async (): Promise<void> => {
    class Salted extends First {
      override state = { count: 0, kept: [Buffer.from('salt')] as unknown[] };
    }
    const [machine, loaded] = [new Salted(), new Salted()];
    const log = new StrictLog(machine);
    const values = [new Date(5), Buffer.from('bytes')];
    expectEqual('a command with a Date and a Buffer', log.call('keep', values), undefined);
    expectEqual('their snapshot', await endOf(() => load(machine, loaded)), undefined);
    expectEqual('what comes back', loaded.state.kept, [Buffer.from('salt'), values]);
  },

  mistakes: async (): Promise<void> => {
    const machine = new First();
    const log = new StrictLog(machine);
    const found: string[] = [];
    const replica = replicaOf(machine) as MachineReplica;
    replica.observer = {
      ...replica.observer,
      isChecking: true,
      mistaken: ({ name }) => void found.push(name),
    };
    for (const name of ['count', 'importsChance', 'dropsRejection']) log.call(name);
    for (const name of ['all', 'changesInView']) await endOf(() => log.view(name));
    expectEqual('the mistakes', found, ['importsChance', 'dropsRejection', 'changesInView']);
    expectEqual('the count after the checks', machine.state.count, 1);
  },

  otherField: async (): Promise<void> => {
    const machine = new First();
    const reply = await endOf(() => new StrictLog(machine).call('keepsOutside'));
    expectEqual(
      'a command that changes another field, and that field',
      [reply, machine.outside],
      ['failed', 0],
    );
  },

  lateWork: async (): Promise<void> => {
    const works: Promise<unknown>[] = [];
    const later = (work: () => unknown): void => void works.push(Promise.resolve().then(work));
    class Late extends First {
      writesLater = this.command(() => later(() => this.state.count++));
      keepsForLater = this.view(() => {
        const { state } = this;
        later(() => state.count++);
      });
    }
    const machine = new Late();
    const log = new StrictLog(machine);
    log.call('writesLater');
    log.view('keepsForLater');
    await Promise.allSettled(works);
    expectEqual('the count after the late work of a command and a view', machine.state.count, 0);
  },

  frozenDrafts: (): void => {
    class Freezing extends First {
      freezes = this.command(() => void Object.freeze(this.state.kept));
    }
    const results = [1, 2].map((revision) =>
      new StrictLog(new Freezing(), undefined, revision).call('freezes'),
    );
    expectEqual('Object.freeze in revisions 1 and 2', results, ['failed', undefined]);
  },

  continuations: (): void => {
    const machine = new First();
    const log = new StrictLog(machine);
    const [, id = ''] = log.call('send') as string[];
    const effects = [[2, id, encodeValue({ status: 'done', value: undefined })]] as const;
    for (let masters = 0; masters < 2; masters++)
      log.bytes(log.encode({ kind: 'performed', effects, version: 1 }));
    expectEqual('the continuations of an effect that two masters report', machine.state.kept.length, 1);
  },

  missingVersions: async (): Promise<void> => {
    const machine = new Second();
    const log = new StrictLog(machine);
    class Alone extends Second {}
    class Edited extends First {
      override state = { count: 0, kept: [], fee: 0 };
    }
    expectEqual(
      'a class that inherits previous',
      await endOf(() => load(machine, new Alone())),
      'MACHINE_VERSION_MISSING',
    );
    expectEqual(
      'a field without a version',
      await endOf(() => load(machine, new Edited())),
      'MACHINE_FIELDS_CHANGED',
    );
    log.upgrade(1);
    expectEqual(
      'a snapshot of a later version',
      await endOf(() => load(machine, new First())),
      'MACHINE_VERSION_NEWER',
    );
  },

  removedNames: (): void => {
    const machine = new WithoutEffects();
    const log = new StrictLog(machine);
    log.call('send');
    log.upgrade(1);
    expectEqual('the dead letters of two effects', replicaOf(machine)?.status(0, 0).deadLetters, 2);
  },

  migrations: async (): Promise<void> => {
    const log = new StrictLog(new Second());
    expectEqual('a command before the upgrade', log.call('count'), 1);
    const overtaken = log.encode(log.commandOf('count'));
    log.upgrade(1);
    expectEqual('a command that the upgrade has overtaken', log.bytes(overtaken).status, 'early');
    expectEqual('the state after it', log.view('all'), { count: 1, kept: [], fee: 100 });
    const rows = await withBlobs((blobs) => {
      const blobsLog = new StrictLog(blobs);
      replicaOf(blobs)?.definition.rules.prepareUpgrade?.({ groupIdx: 0, nowMs: 1 }, 1, []);
      return blobsLog.view('rows');
    });
    expectEqual('the rows after the trial of a migration', rows, 0);
    const broken = new StrictLog(new BrokenMigration());
    expectEqual('a migration that throws', await endOf(() => broken.upgrade(1)), 'MACHINE_MIGRATION_FAILED');
  },
} as const;

/** Behind the head and the nonce of an entry. */
const SEED_AT = 21;
