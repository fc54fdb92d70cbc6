/** T11: the session journal changes no reply, and the file does not depend on when a replica commits, or fails a batch. */

import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeValue } from '@gaios/codec';
import { nonceOf, replicaOf, unchecked, type Entry, type MachineReplica } from '@gaios/machine';
import { delayCommits } from '@gaios/sm-base/internal';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { SeededRandom } from '@gaios/testkit';
import { expectEqual, onSqlite } from '@gaios/verify/harness/probe';
import { StrictLog } from './subject.ts';

const STEPS = 600;
const OWNERS = ['', 'ann', 'bob'];

class Notes extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = ['CREATE TABLE notes (text)'];
  limit = this.command(() =>
    this.setLimits({ sessionsMax: 10, sessionBytesMax: 100_000, sessionTtlMs: 9_000, subjectPercentMax: 40 }),
  );
  add = this.command(unchecked<number>(), (length) =>
    `${this.database.run('INSERT INTO notes VALUES (zeroblob(200))').lastInsertRowid}`.padEnd(length),
  );
  fillDisk = this.command(() => this.database.run('INSERT INTO notes VALUES (zeroblob(2000000))'));
}

interface Caller {
  readonly session: string;
  readonly owner: string;
  last: number;
  floor: number;
}

const commandOf = ({ session, owner, floor }: Caller, number: number, length: number): Entry => ({
  kind: 'commands',
  version: 1,
  owner,
  commands: [{ kind: 'command', name: 'add', argument: encodeValue(length), session, number, floor }],
});

/** Callers come and go, repeat commands, and confirm some or all of their replies. */
const nextEntry = (caller: Caller | undefined, below: (count: number) => number): Entry => {
  const choice = below(100);
  if (caller === undefined || choice < 6) return { kind: 'open', version: 1, owner: OWNERS[below(3)] };
  if (choice < 7) return { kind: 'close', version: 1, session: caller.session, owner: caller.owner };
  if (choice < 8) return { kind: 'purge', version: 1, ageMs: 1_000, events: 0 };
  if (choice < 25 && caller.last >= caller.floor)
    return commandOf(caller, caller.floor + below(caller.last - caller.floor + 1), 0);
  caller.floor += below(caller.last - caller.floor + 2);
  return commandOf(caller, ++caller.last, choice < 27 ? 35_000 : below(1_500));
};

/** Plays the log of a seed. A replica that `isTroubled` also commits, and fails batches, after which it reads the journal again. */
const play = (
  seed: number,
  revision: number,
  isTroubled: boolean,
): Promise<{ seen: string[]; file: string }> =>
  onSqlite(
    (directory) => new Notes({ directory, databaseBytesMax: 1_500_000 }),
    async (notes) => {
      delayCommits(notes, { setTimer: () => ({ cancel: () => {} }) });
      const [log, random] = [new StrictLog(notes, seed, revision), new SeededRandom(seed + 1)];
      const below = (count: number): number => Math.floor(random.next() * count);
      const callers: Caller[] = [];
      const seen: string[] = [];
      log.call('limit');
      for (let step = 0; step < STEPS; step++) {
        log.nowMs += below(100);
        const [caller, trouble] = [callers.at(-1 - below(Math.min(8, callers.length))), below(12)];
        const failing = caller && log.encode(commandOf(caller, caller.last + 1, 0));
        const filling = log.encode(log.commandOf('fillDisk'));
        if (isTroubled && trouble === 0) notes.getCheckpointInstanceId(0);
        if (isTroubled && trouble === 1 && failing) failBatch(notes, [failing, filling], step + 3, log.nowMs);
        const entry = nextEntry(caller, below);
        const value = log.encode(entry);
        const reply = log.bytes(value);
        if (entry.kind === 'open')
          callers.push({ session: nonceOf(value), owner: entry.owner ?? '', last: 0, floor: 1 });
        seen.push(`${reply.status} ${hash('sha1', reply.value)} ${sessionsOf(notes, caller)}`);
      }
      notes.pinCheckpointState(0, STEPS + 2);
      const { directory } = await notes.getCheckpointState(0);
      return { seen, file: hash('sha1', readFileSync(join(directory, 'state.db')).subarray(100)) };
    },
  );

const failBatch = (notes: Notes, values: readonly Uint8Array[], instanceId: number, nowMs: number): void => {
  let code: unknown;
  try {
    notes.executeBatch(
      values,
      values.map((_, batchIndex) => ({ groupIdx: 0, instanceId, batchIndex, nowMs })),
    );
  } catch (error) {
    ({ code } = error as { code?: unknown });
  }
  expectEqual('a batch that fills the disk', code, 'STORAGE_FULL');
};

/** What a node can read of the sessions without an entry. */
const sessionsOf = (notes: Notes, caller: Caller | undefined): string =>
  (replicaOf(notes) as MachineReplica).read(0, (store) => {
    const { session = '', floor = 1 } = caller ?? {};
    const { sessions, sessionBytes } = store.readHeader();
    const oldest = [undefined, ...OWNERS].map((owner) => store.oldestSession(owner)?.id);
    const replies = [floor - 1, floor].map((number) => store.reply(session, number)?.value.length);
    return JSON.stringify([sessions, sessionBytes, oldest, store.session(session), replies]);
  });

export const journalProbes = {
  sessionJournal: async (): Promise<void> => {
    for (const seed of [1, 2]) {
      const [plain, calm, troubled] = [
        await play(seed, 4, false),
        await play(seed, 5, false),
        await play(seed, 5, true),
      ];
      for (const [step, expected] of plain.seen.entries())
        expectEqual(
          `step ${step} with the journal`,
          [calm.seen[step], troubled.seen[step]],
          [expected, expected],
        );
      expectEqual('the file of a replica with other commits', troubled.file, calm.file);
      const statuses = new Set(plain.seen.map((each) => each.split(' ')[0]));
      expectEqual(
        'some commands ran, and some sessions had ended',
        [statuses.has('result'), statuses.has('expired')],
        [true, true],
      );
    }
  },
} as const;
