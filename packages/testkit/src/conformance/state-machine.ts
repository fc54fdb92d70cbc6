/**
 * A test suite that every `StateMachine` must pass. The author of a machine calls it once from their own tests:
 *
 *   stateMachineConformance('bank', { describe, it }, { make: () => new Bank(), operations, queries });
 *
 * Optional features (batches, hashes, checkpoints, opening and closing) are tested only if the machine has them. The other checks show as skipped.
 */

import assert from 'node:assert/strict';
import { cp, mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { isAbsolute, join, normalize } from 'node:path';
import {
  CLOSE_GROUP,
  GaiosError,
  isSnapshotMachine,
  OPEN_GROUP,
  RESERVED_SM_ID,
  SnapshotStateMachine,
  StateMachine,
  type ExecuteContext,
} from '@gaios/sm-base';
import { checkLoadResult, versionOf, whileReadable } from '@gaios/sm-base/internal';
import { checkDeterminism, contextFor } from './determinism.ts';
import { inTurn } from './in-turn.ts';
import { declareChecks, type Check } from './skipping.ts';
import type { TestFramework } from './storage.ts';

export interface StateMachineFixture {
  /** Makes another empty machine. Each has its own state. */
  make(): StateMachine | Promise<StateMachine>;
  /** Closes a machine and removes what it stored. */
  dispose?(machine: StateMachine): void | Promise<void>;
  /**
   * Operations as users would propose them, including invalid ones. They should reach as much of the machine's code as
   * possible.
   */
  readonly operations: readonly Uint8Array[];
  /** Queries for the machine's `query`. */
  readonly queries?: readonly unknown[];
  /**
   * Whether the service proposes with a `requestId`. Results must then be plain data, because a repeated request cannot
   * get any others. Default true.
   */
  readonly requestIds?: boolean;
}

/**
 * A fixture has methods, so it may have members of its own. Only under a wrong name for `queries` would the suite test less.
 * @throws GaiosError INVALID_ARGUMENT
 */
const checkFixture = (fixture: StateMachineFixture): void => {
  const [name] =
    Object.entries(fixture).find(([each, value]) => /^quer/i.test(each) && Array.isArray(value)) ?? [];
  if (name !== undefined && fixture.queries === undefined)
    throw new GaiosError(
      'INVALID_ARGUMENT',
      `\`stateMachineConformance\` has no option \`${name}\`. Name it \`queries\``,
    );
};

const GROUP = 0;
const BATCH_SIZES = [2, 3, 7];

/** Resolves with the reason if the check has turned out not to apply. */
type Body = (suite: Suite) => Promise<string | void>;

type WhyNot = NonNullable<Check['whyNot']>;

const IN_MEMORY = 'the class stores no state of its own';
const NO_FILES = 'the class has given no checkpoint in files';

const needs =
  (name: string, key: PropertyKey = name): WhyNot =>
  (machine) =>
    Reflect.get(machine, key) === undefined ? `the class has no ${name}` : undefined;

/** The two base classes report a position only for a state that was loaded. */
const needsPosition: WhyNot = (machine) =>
  [StateMachine, SnapshotStateMachine].some(
    ({ prototype }) => machine.getCheckpointInstanceId === prototype.getCheckpointInstanceId,
  )
    ? IN_MEMORY
    : undefined;

const needsStore: WhyNot = (machine) => needs('OPEN_GROUP', OPEN_GROUP)(machine) ?? needsPosition(machine);

export function stateMachineConformance(
  name: string,
  framework: TestFramework,
  fixture: StateMachineFixture,
): void {
  checkFixture(fixture);
  const check = (title: string, body: Body, whyNot?: WhyNot): Check => ({
    title,
    whyNot,
    run: async () => {
      const suite = new Suite(fixture);
      let reason: string | undefined;
      const run = async (): Promise<void> => {
        reason = whyNot?.(await suite.make()) ?? ((await body(suite)) as string | undefined);
      };
      await inTurn([run, () => suite.dispose()]);
      return reason;
    },
  });
  const checks = [
    check('has a valid id, which is the same for every instance', hasAnId),
    check('depends only on state, value and context', async () => {
      assert.ok(fixture.operations.length > 0, 'the fixture has no operations');
      await checkDeterminism(() => fixture.make(), fixture.operations);
    }),
    check(
      'gives the same results and state in batches as one by one',
      batchesAreAlike,
      needs('executeBatch'),
    ),
    check('replays to the same results and the same state', replayIsAlike),
    check(
      'returns plain data',
      resultsArePlain,
      fixture.requestIds === false ? () => 'the fixture has `requestIds: false`' : undefined,
    ),
    check(
      'answers queries without changing anything',
      looksChangeNothing,
      (machine) =>
        needs('query')(machine) ?? (fixture.queries?.length ? undefined : 'the fixture has no queries'),
    ),
    check(
      'hashes its state without changing anything',
      (suite) => looksChangeNothing(suite, []),
      needs('stateHash'),
    ),
    check(
      'builds a checkpoint by replay without touching the active state',
      checkpointReplayIsApart,
      (machine) => needs('executeBatchForCheckpoint')(machine) && needs('executeForCheckpoint')(machine),
    ),
    check(
      'makes a checkpoint from which another machine can continue',
      checkpointIsComplete,
      needs('getCheckpointState'),
    ),
    check('makes a snapshot from which another machine can continue', snapshotIsComplete, (machine) =>
      isSnapshotMachine(machine) ? undefined : 'the class is no SnapshotStateMachine',
    ),
    check('continues after an instance that was executed only in part', instanceInPart, needsPosition),
    // A replay for checkpoints stands still meanwhile.
    check('executes and answers queries while it gives a checkpoint', worksDuringCheckpoint, (machine) =>
      'executeForCheckpoint' in machine
        ? 'the class builds its checkpoints by replay'
        : needs('getCheckpointState')(machine),
    ),
    check('continues after it was closed and opened again', reopens, needsStore),
    check(
      'is empty after its group was set aside or removed',
      leavesNothing,
      (machine) => needsStore(machine) ?? (needs('setAsideGroup')(machine) && needs('removeGroup')(machine)),
    ),
  ];
  framework.describe(`state machine conformance: ${name}`, () => declareChecks(framework, fixture, checks));
}

class Suite {
  readonly fixture: StateMachineFixture;
  readonly #made: StateMachine[] = [];
  readonly #open = new Set<StateMachine>();
  readonly #folders: string[] = [];

  constructor(fixture: StateMachineFixture) {
    this.fixture = fixture;
  }

  async make(): Promise<StateMachine> {
    const machine = await this.fixture.make();
    this.#made.push(machine);
    await this.open(machine);
    return machine;
  }

  async open(machine: StateMachine): Promise<void> {
    await machine[OPEN_GROUP]?.(GROUP);
    this.#open.add(machine);
  }

  async close(machine: StateMachine): Promise<void> {
    if (this.#open.delete(machine)) await machine[CLOSE_GROUP]?.(GROUP);
  }

  async folder(): Promise<string> {
    const folder = await mkdtemp(join(tmpdir(), 'gaios-machine-'));
    this.#folders.push(folder);
    return folder;
  }

  dispose(): Promise<void> {
    return inTurn([
      ...this.#made.map((machine) => () => this.close(machine)),
      ...this.#made.map((machine) => () => this.fixture.dispose?.(machine)),
      ...this.#folders.map((folder) => () => rm(folder, { recursive: true, force: true })),
    ]);
  }

  /** Executes the operations at positions `from` up to `to`, exclusive. */
  async execute(machine: StateMachine, from = 0, to = this.fixture.operations.length): Promise<unknown[]> {
    const results: unknown[] = [];
    for (let at = from; at < to; at++) {
      results.push(await received(() => machine.execute(this.valueAt(at), contextFor(machine, at))));
    }
    return results;
  }

  /** A copy, so that no machine shares bytes with another. */
  valueAt(operation: number): Uint8Array {
    return Buffer.from(this.fixture.operations[operation] ?? []);
  }
}

const hashOf = async (machine: StateMachine): Promise<unknown> =>
  whileReadable(machine, () => machine.stateHash?.(GROUP, undefined, { version: versionOf(machine) }));

/** Everything that is visible of a state from outside. */
interface Look {
  readonly hash: unknown;
  readonly answers: readonly unknown[];
}

/** What a caller gets of a result, which may be a part of the state. */
const received = async (call: () => unknown): Promise<unknown> => {
  // Imported here, because packages below the engine import other parts of the testkit for their own tests.
  const { copyOfResult } = await import('@gaios/engine/internal');
  return copyOfResult(await call());
};

const lookAt = async (
  machine: StateMachine,
  fixture: Pick<StateMachineFixture, 'operations' | 'queries'>,
): Promise<Look> => {
  const answers: unknown[] = [];
  const at = { groupIdx: GROUP, instanceId: fixture.operations.length, version: versionOf(machine) };
  if (machine.query !== undefined) {
    for (const query of fixture.queries ?? [])
      answers.push(await received(() => whileReadable(machine, () => machine.query?.(query, at))));
  }
  return { hash: await hashOf(machine), answers };
};

const assertAlike = async (a: StateMachine, b: StateMachine, { fixture }: Suite): Promise<void> => {
  assert.deepEqual(await lookAt(a, fixture), await lookAt(b, fixture), 'the states differ');
};

async function hasAnId(suite: Suite): Promise<void> {
  const [first, second] = [await suite.make(), await suite.make()];
  assert.ok(Number.isSafeInteger(first.smId), 'smId is not an integer');
  assert.ok(
    first.smId >= 1 && first.smId < RESERVED_SM_ID,
    `smId ${first.smId} is not in 1 … ${RESERVED_SM_ID - 1}`,
  );
  assert.equal(second.smId, first.smId);
}

async function batchesAreAlike(suite: Suite): Promise<void> {
  const { operations } = suite.fixture;
  for (const size of [...BATCH_SIZES, operations.length]) {
    const [one, many] = [await suite.make(), await suite.make()];
    for (let from = 0; from < operations.length; from += size) {
      const { values, contexts } = batchAt(suite, many, from, size);
      const expected: unknown[] = [];
      for (const [i, context] of contexts.entries()) {
        expected.push(await received(() => one.execute(suite.valueAt(from + i), context)));
      }
      const actual = await received(() => many.executeBatch?.(values, contexts));
      assert.deepEqual(actual, expected, `batches of ${size}, from operation ${from}`);
    }
    await assertAlike(many, one, suite);
  }
}

/** Operations that share an instance and its time. */
const batchAt = (
  suite: Suite,
  machine: StateMachine,
  from: number,
  size: number,
): { readonly values: Uint8Array[]; readonly contexts: ExecuteContext[] } => {
  const count = Math.min(size, suite.fixture.operations.length - from);
  const places = Array.from({ length: count }, (_, batchIndex) => batchIndex);
  return {
    values: places.map((batchIndex) => suite.valueAt(from + batchIndex)),
    contexts: places.map((batchIndex) => ({ ...contextFor(machine, from), batchIndex })),
  };
};

async function replayIsAlike(suite: Suite): Promise<void> {
  const [first, second] = [await suite.make(), await suite.make()];
  assert.equal(first.getCheckpointInstanceId(GROUP), 0, 'an empty machine has a checkpoint');
  const results = await suite.execute(first);
  assert.deepEqual(await suite.execute(second), results, 'the results differ');
  await assertAlike(second, first, suite);
  assert.deepEqual(await hashOf(first), await hashOf(first), 'a second hash of one state differs');
}

async function resultsArePlain(suite: Suite): Promise<void> {
  const { encodeWithDates } = await import('@gaios/engine/internal');
  for (const [at, result] of (await suite.execute(await suite.make())).entries())
    assert.ok(
      encodeWithDates(result) !== undefined,
      `operation ${at} returns something other than plain data of at most 1 MiB: a repeated request would fail with RESULT_LOST`,
    );
}

async function looksChangeNothing(suite: Suite, queries = suite.fixture.queries ?? []): Promise<void> {
  const fixture = { operations: suite.fixture.operations, queries };
  const [asked, left] = [await suite.make(), await suite.make()];
  for (let at = 0; at < suite.fixture.operations.length; at++) {
    const before = await hashOf(asked);
    const answers = await lookAt(asked, fixture);
    assert.deepEqual(
      await lookAt(asked, fixture),
      answers,
      `before operation ${at}: a second answer differs`,
    );
    assert.deepEqual(await hashOf(asked), before, `before operation ${at}: a query changed the hash`);
    const expected = await suite.execute(left, at, at + 1);
    assert.deepEqual(
      await suite.execute(asked, at, at + 1),
      expected,
      `operation ${at} has another result after queries`,
    );
  }
  await assertAlike(asked, left, suite);
}

async function checkpointReplayIsApart(suite: Suite): Promise<void> {
  const [active, plain] = [await suite.make(), await suite.make()];
  const { operations } = suite.fixture;
  const half = Math.ceil(operations.length / 2);
  await suite.execute(active);
  await suite.execute(plain);
  for (let at = 0; at < half; at++)
    await active.executeForCheckpoint?.(suite.valueAt(at), contextFor(active, at));
  const places = Array.from({ length: operations.length - half }, (_, i) => half + i);
  await active.executeBatchForCheckpoint?.(
    places.map((at) => suite.valueAt(at)),
    places.map((at) => contextFor(active, at)),
  );
  await assertAlike(active, plain, suite);
}

async function checkpointIsComplete(suite: Suite): Promise<string | void> {
  const donor = await suite.make();
  const { operations } = suite.fixture;
  const half = Math.ceil(operations.length / 2);
  assert.equal(donor.getCheckpointInstanceId(GROUP), 0, 'an empty machine has a checkpoint');
  await suite.execute(donor, 0, half);
  const folder = await suite.folder();
  const state = await shipped(donor, half, folder);
  if (state === undefined || state.instanceId === 0) return NO_FILES;
  const { instanceId } = state;
  const heir = await suite.make();
  assert.ok(heir.loadCheckpointState !== undefined, 'the machine makes checkpoints but cannot load them');
  const loaded: unknown = await heir.loadCheckpointState(GROUP, folder, state.files, instanceId);
  checkLoadResult(loaded, 'loadCheckpointState', { groupIdx: GROUP, smId: heir.smId });
  assert.equal(heir.getCheckpointInstanceId(GROUP), instanceId, 'the id of the checkpoint that was loaded');
  // Instance i holds operation i-1, so execution continues with the operation at `instanceId`.
  const plain = await suite.make();
  await suite.execute(plain, 0, instanceId);
  await assertAlike(heir, plain, suite);
  const expected = await suite.execute(plain, instanceId);
  assert.deepEqual(await suite.execute(heir, instanceId), expected, 'results after the checkpoint differ');
  await assertAlike(heir, plain, suite);
  await loadReplaces(suite);
}

/** The counterpart of `checkpointIsComplete` for a `SnapshotStateMachine`, which has no files. */
async function snapshotIsComplete(suite: Suite): Promise<void> {
  const { length } = suite.fixture.operations;
  // The second snapshot has what only the last operations reach.
  for (const taken of [Math.ceil(length / 2), length]) {
    const [donor, heir, plain] = [await suite.make(), await suite.make(), await suite.make()];
    if (!isSnapshotMachine(donor) || !isSnapshotMachine(heir)) return;
    await suite.execute(donor, 0, taken);
    const at = { version: versionOf(donor) };
    const snapshot = donor.beginSnapshot(GROUP, undefined, at);
    // Operations go on before the snapshot is read.
    await suite.execute(donor, taken);
    const bytes = await bytesOf(snapshot);
    // A node that has fallen behind, or whose state differs, loads a snapshot over the state that it has.
    await suite.execute(heir);
    const loaded: unknown = await heir.loadCheckpoint(GROUP, inSmallPieces(bytes), taken, undefined, at);
    checkLoadResult(loaded, 'loadSnapshot', { groupIdx: GROUP, smId: heir.smId });
    const when = `after ${taken} of ${length} operations`;
    await suite.execute(plain, 0, taken);
    assert.deepEqual(
      await lookAt(heir, suite.fixture),
      await lookAt(plain, suite.fixture),
      `the state loaded from a snapshot ${when} differs from the state at that time`,
    );
    assert.deepEqual(
      await suite.execute(heir, taken),
      await suite.execute(plain, taken),
      `results differ after loading a snapshot ${when}`,
    );
    await assertAlike(heir, plain, suite);
  }
  await loadReplaces(suite);
}

/** The most earlier states over which `loadReplaces` loads. Each costs a machine, and a replay. */
const EARLIER_STATES = 4;

/** A node that has fallen behind loads a checkpoint over the state that it has. That may hold keys which were deleted since. */
async function loadReplaces(suite: Suite): Promise<void> {
  const [donor, fresh] = [await suite.make(), await suite.make()];
  await suite.execute(donor);
  const checkpoint = await loadable(donor, suite);
  if (checkpoint === undefined) return;
  const { instanceId, loadInto } = checkpoint;
  await loadInto(fresh);
  for (let behind = instanceId - 1; behind > 0; behind -= Math.ceil(instanceId / EARLIER_STATES)) {
    const heir = await suite.make();
    await suite.execute(heir, 0, behind);
    await loadInto(heir);
    assert.deepEqual(
      await lookAt(heir, suite.fixture),
      await lookAt(fresh, suite.fixture),
      `a checkpoint that is loaded after ${behind} operations leaves some of the earlier state: empty the state before you fill it`,
    );
  }
}

interface Loadable {
  readonly instanceId: number;
  readonly loadInto: (heir: StateMachine) => Promise<void>;
}

/** The snapshot or the files of a machine that has executed all operations. Undefined if it makes neither. */
const loadable = async (donor: StateMachine, suite: Suite): Promise<Loadable | undefined> => {
  const { length } = suite.fixture.operations;
  if (isSnapshotMachine(donor)) {
    const at = { version: versionOf(donor) };
    const bytes = await bytesOf(donor.beginSnapshot(GROUP, undefined, at));
    const loadInto = async (heir: StateMachine): Promise<void> => {
      await (heir as typeof donor).loadCheckpoint(GROUP, inSmallPieces(bytes), length, undefined, at);
    };
    return { instanceId: length, loadInto };
  }
  const original = await suite.folder();
  const state = await shipped(donor, length, original);
  if (state === undefined || state.instanceId === 0) return undefined;
  const { instanceId, files } = state;
  const loadInto = async (heir: StateMachine): Promise<void> => {
    const folder = await suite.folder();
    await copyFiles(original, files, folder);
    await heir.loadCheckpointState?.(GROUP, folder, files, instanceId);
  };
  return { instanceId, loadInto };
};

const bytesOf = async (snapshot: { readonly bytes: AsyncIterable<Uint8Array> }): Promise<Uint8Array> => {
  const pieces: Uint8Array[] = [];
  for await (const piece of snapshot.bytes) pieces.push(Uint8Array.from(piece));
  return Buffer.concat(pieces);
};

const PIECE_BYTES = 7;

/** A node reads a snapshot in pieces of its own size, which may end within a character. */
// oxlint-disable-next-line typescript/require-await -- the result must be an async iterable
async function* inSmallPieces(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES)
    yield Uint8Array.from(bytes.subarray(at, at + PIECE_BYTES));
}

/**
 * An instance may have several operations, and a process may end between two of them. Whatever a machine has stored by
 * then is there at the next start and in its checkpoints.
 */
async function instanceInPart(suite: Suite): Promise<string | void> {
  const [donor, plain] = [await suite.make(), await suite.make()];
  const whole = Math.floor(suite.fixture.operations.length / 2);
  const { values, contexts } = batchAt(suite, donor, whole, Infinity);
  await suite.execute(donor, 0, whole);
  // A machine that keeps its state only in memory never starts with part of an instance.
  if (values.length < 2) return 'the fixture has too few operations';
  if (donor.getCheckpointInstanceId(GROUP) === 0) return IN_MEMORY;
  await donor.execute(values[0]!, contexts[0]!);
  const said = donor.getCheckpointInstanceId(GROUP);
  assert.ok(
    said <= whole,
    `the machine reports instance ${said} as complete, but has only its first operation`,
  );
  const folder = await suite.folder();
  const checkpoint = await shipped(donor, whole, folder);

  const goOn = async (machine: StateMachine, from: number): Promise<void> => {
    await suite.execute(machine, from, whole);
    for (const [i, value] of values.entries()) await machine.execute(Buffer.from(value), contexts[i]!);
  };
  await goOn(plain, 0);
  await goOn(donor, donor.getCheckpointInstanceId(GROUP));
  await assertAlike(donor, plain, suite);
  if (checkpoint === undefined || checkpoint.instanceId === 0) return;
  const heir = await suite.make();
  await heir.loadCheckpointState?.(GROUP, folder, checkpoint.files, checkpoint.instanceId);
  await goOn(heir, checkpoint.instanceId);
  await assertAlike(heir, plain, suite);
}

/** A node goes on while a machine copies its state. The copy must still be the state of the instance that it names. */
async function worksDuringCheckpoint(suite: Suite): Promise<void> {
  const [donor, heir, plain] = [await suite.make(), await suite.make(), await suite.make()];
  const { length } = suite.fixture.operations;
  const half = Math.ceil(length / 2);
  const folder = await suite.folder();
  await suite.execute(donor, 0, half);
  donor.pinCheckpointState?.(GROUP, half);
  const goOn = async (): Promise<unknown[]> => {
    await lookAt(donor, suite.fixture);
    return suite.execute(donor, half);
  };
  const [checkpoint, results] = await Promise.all([shipped(donor, half, folder, length), goOn()]);
  await suite.execute(plain, 0, half);
  assert.deepEqual(results, await suite.execute(plain, half), 'results during a checkpoint differ');
  await assertAlike(donor, plain, suite);
  if (checkpoint === undefined || checkpoint.instanceId === 0) return;
  await heir.loadCheckpointState?.(GROUP, folder, checkpoint.files, checkpoint.instanceId);
  await suite.execute(heir, checkpoint.instanceId);
  await assertAlike(heir, plain, suite);
}

async function reopens(suite: Suite): Promise<string | void> {
  const [machine, plain] = [await suite.make(), await suite.make()];
  await suite.execute(machine, 0, Math.ceil(suite.fixture.operations.length / 2));
  // A node never opens an object twice, so only a state that is stored has to be the same afterwards.
  if (machine.getCheckpointInstanceId(GROUP) === 0) return IN_MEMORY;
  await suite.close(machine);
  await suite.open(machine);
  await suite.execute(machine, machine.getCheckpointInstanceId(GROUP));
  await suite.execute(plain);
  await assertAlike(machine, plain, suite);
}

async function leavesNothing(suite: Suite): Promise<string | void> {
  const [machine, empty] = [await suite.make(), await suite.make()];
  const assertEmpty = async (after: string): Promise<void> => {
    assert.equal(machine.getCheckpointInstanceId(GROUP), 0, `the machine has a position after ${after}`);
    await assertAlike(machine, empty, suite);
  };
  await suite.execute(machine);
  if (machine.getCheckpointInstanceId(GROUP) === 0) return IN_MEMORY;
  if (machine.setAsideGroup !== undefined) {
    await machine.setAsideGroup(GROUP);
    await assertEmpty('setAsideGroup');
    await suite.execute(machine);
  }
  if (machine.removeGroup === undefined) return;
  await suite.close(machine);
  await machine.removeGroup(GROUP);
  await suite.open(machine);
  await assertEmpty('removeGroup');
}

interface Shipped {
  /** The last instance whose operations the state includes. */
  readonly instanceId: number;
  readonly files: readonly string[];
}

/** Copies the machine's checkpoint as of `executedUpTo` to a folder. Returns undefined if the machine makes none. */
const shipped = async (
  donor: StateMachine,
  executedUpTo: number,
  folder: string,
  last = executedUpTo,
): Promise<Shipped | undefined> => {
  await donor.lockCheckpointState?.(GROUP, executedUpTo);
  const lockedAt = donor.getCheckpointInstanceId(GROUP);
  const state = await donor.getCheckpointState?.(GROUP);
  if (state !== undefined) await copyFiles(state.directory, state.files, folder);
  donor.unlockCheckpointState?.(GROUP);
  const instanceId = state?.instanceId ?? lockedAt;
  assert.ok(instanceId <= last, `the checkpoint is as of ${instanceId}, but the last instance was ${last}`);
  return state && { instanceId, files: state.files };
};

/** Copies files as a node would ship them. Their names must not lead out of the folder. */
const copyFiles = async (directory: string, files: readonly string[], folder: string): Promise<void> => {
  for (const file of files) {
    const isInside = !isAbsolute(file) && normalize(file) === file && !file.startsWith('..');
    assert.ok(isInside, `${file} is not a relative path inside the checkpoint`);
    assert.ok((await stat(join(directory, file))).isFile(), `${file} is not a file`);
    await cp(join(directory, file), join(folder, file), { recursive: true });
  }
};
