/**
 * The recipes change their state in place, and pass values on as bytes. Their subclasses do neither. Under random commands
 * near all limits, a recipe and an empty subclass must have the same replies and snapshots, and must never stall.
 */

import { encodeValue } from '@gaios/codec';
import type { Reply } from '@gaios/handles/internal';
import { encodeEntry, replicaOf, type Entry, type MachineReplica } from '@gaios/machine';
import { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';
import { SeededRandom } from '@gaios/testkit';
import { violated } from '@gaios/testkit-base/internal';
import { expectEqual } from '@gaios/verify/harness/probe';

type Recipe = LockMachine | MapMachine | QueueMachine;
type Pick = <T>(...choices: readonly T[]) => T;
/** By name: draws an argument. It looks at the state, so that most commands name something that exists. */
type Commands<M> = (pick: Pick, machine: M) => Record<string, () => object>;

const STEPS = 400;
const START_MS = Date.UTC(2026, 0, 1) + 1_000;
const OFTEN = ['openLease', 'claim', 'set', 'add', 'take'];
const LEASES = ['a', 'b', 'c'];
const TICKETS = [1, 2, 3].flatMap((number) => LEASES.map((lease) => `${lease}/${number}`));
const CALLERS = [undefined, undefined, undefined, undefined, undefined, encodeValue({ subject: 'other' })];
const VALUES: readonly unknown[] = [
  undefined,
  -0,
  'x'.repeat(70),
  '\ud800é',
  Buffer.from('bytes'),
  { b: [1.5, 2n ** 70n], 1: new Set([Buffer.of(1)]), a: new Map([[null, Object.create(null)]]) },
];

const ticketFields = (pick: Pick): object => ({ ticket: pick(...TICKETS), seen: pick(0, 0, 0, 0, 2, 1_000) });

const ofLeases: Commands<Recipe> = (pick) => ({
  openLease: () => ({ lease: pick(...LEASES), ttlMs: pick(2_000, 100_000) }),
  renewLease: () => ({ lease: pick(...LEASES), seen: 0 }),
  leave: () => ({ lease: pick(...LEASES), seen: 0, tickets: [pick(...TICKETS), pick(...TICKETS)] }),
  closeLease: () => ({ lease: pick(...LEASES, 'd', 'e', 'f', 'g', 'h') }),
});

const ofLocks: Commands<LockMachine> = (pick, { state }) => {
  const claim = (): object => ({ name: pick('p', 'q'), value: pick(...VALUES) });
  const held = (): object => ({ name: pick('p', 'q'), token: pick(1n, ...state.claims.keys()) });
  return {
    claim: () => ({ ifFree: pick(undefined, false, true), ...ticketFields(pick), ...claim() }),
    acquire: () => ({ ttlMs: 1_000, ...claim() }),
    renew: held,
    release: held,
    configure: () => ({ claimsMax: pick(1, 3, 100), bytesMax: pick(10, 80, 10_000) }),
  };
};

const ofMaps: Commands<MapMachine> = (pick, { state }) => {
  const key = (): object => ({ key: pick('p', 'q', 'r', 's') });
  const ifVersion = (): object => ({ ifVersion: pick(undefined, undefined, 0, state.version) });
  const setting = (): object => ({ value: pick(...VALUES), ttlMs: pick(undefined, 500), ...key() });
  const expiry = (): object => pick({}, { ttlMs: 500 }, { expiresAt: START_MS + pick(0, 20_000, 50_000) });
  return {
    incrementCount: () => ({ by: pick(1, Number.MAX_SAFE_INTEGER), ...key(), ...expiry() }),
    setKeyExpiry: () => ({ ...key(), ...expiry() }),
    setWithExpiry: () => ({ value: pick(...VALUES), keepExpiry: pick(true, false), ...key(), ...expiry() }),
    set: () => ({ ...setting(), ...ifVersion() }),
    setEphemeral: () => ({ value: pick(...VALUES), ...ticketFields(pick), ...key(), ...ifVersion() }),
    delete: () => ({ ...key(), ...ifVersion() }),
    transaction: () => ({ changes: [setting(), setting()].map((each) => ({ type: 'set', ...each })) }),
    configure: () => ({ keysMax: pick(1, 3, 100), bytesMax: pick(10, 80, 10_000) }),
  };
};

const ofQueues: Commands<QueueMachine> = (pick, { state }) => {
  const queue = (): object => ({ queue: pick('p', 'p', 'q') });
  const settings = (): object => ({
    body: pick(...VALUES),
    attemptsMax: pick(undefined, 1, 2),
    priority: pick(undefined, 1),
    deduplicationId: pick(undefined, undefined, 'same'),
  });
  const job = (): object => ({ delayMs: pick(undefined, undefined, 300), ...settings() });
  const byId = (): object => ({ id: pick(1, ...state.jobs.keys()), ...queue() });
  const attempt = (): object => ({ receipt: pick(1, ...state.attempts.keys()), ...queue() });
  const outcome = (): object => {
    const { receipt = 1, ticket = pick(...TICKETS) } = pick(undefined, ...state.jobs.values()) ?? {};
    return { receipt, ticket: pick(ticket, ticket, pick(...TICKETS)), error: pick(undefined, 'failed') };
  };
  return {
    add: () => ({ ...queue(), ...job() }),
    addAll: () => ({ jobs: [job(), job()], ...queue() }),
    take: () => ({
      previous: pick(undefined, outcome()),
      queue: pick('p', 'p', 'q', 'without jobs'),
      ...pick({ visibilityMs: 500 }, ticketFields(pick), ticketFields(pick), {
        visibilityMs: 500,
        ...ticketFields(pick),
      }),
    }),
    report: () => ({ seen: 0, ...outcome() }),
    extend: () => ({ visibilityMs: 500, ...attempt() }),
    finish: attempt,
    fail: () => ({ delayMs: pick(undefined, 0), ...attempt() }),
    putBack: attempt,
    revive: byId,
    cancel: byId,
    repeat: () => ({ name: 'often', cron: '* * * * *', ...queue(), ...settings() }),
    stopRepeating: () => ({ name: 'often', ...queue() }),
    configure: () => ({
      jobsMax: 100,
      bytesMax: 10_000,
      queueJobsMax: 100,
      queueBytesMax: 10_000,
      ...pick<object>({}, { jobsMax: 3 }, { bytesMax: 90 }, { queueJobsMax: 2 }, { queueBytesMax: 80 }),
      waitersMax: pick(1, 2, 100),
    }),
  };
};

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** An odd seed begins under revision 1, whose states the later handlers must bear, too. */
const compare = <M extends Recipe>(Class: new () => M, own: Commands<M>, seed: number): void => {
  const random = new SeededRandom(seed);
  const pick: Pick = (...choices) => choices[Math.floor(random.next() * choices.length)] as never;
  const [recipe, twin] = [new Class(), new (class extends (Class as new () => object) {})() as M];
  const replica = replicaOf(recipe) as MachineReplica;
  let [instanceId, nowMs] = [0, START_MS];
  const execute = (entry: Entry, what: string = entry.kind): void => {
    const value = encodeEntry({ version: instanceId === 0 ? 0 : 2, ...entry }, random);
    const context = { groupIdx: 0, instanceId: ++instanceId, batchIndex: 0, nowMs };
    const where = `${Class.name}, seed ${seed}, entry ${instanceId} (${what})`;
    const [found, expected] = [recipe, twin].map((machine) => {
      try {
        const reply = machine.execute(value, context) as Reply;
        if (reply.status === 'failed' || reply.status === 'early') throw new Error(reply.status);
        return [reply.status, hexOf(reply.value), hexOf(machine.stateHash(0))];
      } catch (error) {
        return violated('probe', `${where}: ${(error as Error).message}`);
      }
    });
    expectEqual(`the reply and the snapshot of ${where}`, found, expected);
  };
  const upgrade = replica.definition.rules.upgradeEntry?.(0, []);
  execute({ revision: seed % 2 === 1 ? 1 : 2, ...upgrade } as Entry);
  for (let step = 0; step < STEPS; step++) {
    if (step === STEPS / 4) execute({ kind: 'deployed', commands: [], revision: 2 });
    if (step % 10 === 9) {
      const { strict, timersSet: startsUpTo } = replica.header(0);
      const byMs = pick(100, 600, 600, 6_000);
      nowMs += byMs;
      execute({ kind: 'advance', after: strict?.advances ?? 0, byMs, startsUpTo });
    }
    const all = Object.entries({ ...ofLeases(pick, recipe), ...own(pick, recipe) });
    const often = all.filter(([name]) => OFTEN.includes(name));
    const [name, draw] = pick(...pick(all, often));
    const argument = replica.check('command', name, encodeValue(draw(), { exact: true })) as Uint8Array;
    const command = { kind: 'command', name, argument, session: '', number: 0, floor: 0 } as const;
    execute(
      { kind: 'commands', commands: [{ ignoresBacklog: false, ...command }], caller: pick(...CALLERS) },
      name,
    );
  }
};

const probeOf =
  <M extends Recipe>(Class: new () => M, own: Commands<M>, seeds: number) =>
  (times = 1): void => {
    for (let seed = 1; seed <= seeds * times; seed++) compare(Class, own, seed);
  };

/** Each takes a factor for the number of its seeds. */
export const twinProbes = {
  locksInPlace: probeOf(LockMachine, ofLocks, 2),
  mapsInPlace: probeOf(MapMachine, ofMaps, 2),
  queuesInPlace: probeOf(QueueMachine, ofQueues, 4),
} as const;
