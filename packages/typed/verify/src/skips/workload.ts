/**
 * Some handlers cannot finish on some or all replicas, under every fault, and an operator skips them.
 *
 * The simulator demands that all replicas and a replay give each entry the same outcome. So it fails a run in which a handler
 * is skipped that any replica has finished, before or after. The operator accepts a loss only where no replica can finish.
 */

import { decodeSkips } from '@gaios/serving/internal';
import { GaiosError } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit';
import { drawScenario } from '@gaios/testkit/sim';
import type { PlannedOperation, RunOptions, Scenario, ScenarioOptions } from '@gaios/testkit/sim';
import { SKIPS_FILE, violated, type Outsiders, type World } from '@gaios/testkit-base/internal';
import { nothingBeside, Tally, type Beside, type WorkloadReport } from '@gaios/verify/harness/run';
import { runWithOutsiders } from '@gaios/verify/sim/run';
import type { GivenUpHandler, MachineAdmin, Node, SkipChoices } from 'gaios';
import { Watchdogs, type Fate, type Run } from './hazard.ts';
import { MEMBERS, Notes, notesOf, SqliteNotes } from './notes.ts';

type SimNode = World['nodes'][number];

/** What keeps one handler from finishing. */
interface Poison {
  readonly run: Run;
  readonly fate: 'overflow' | 'death' | 'either';
  /** `replays`: a node finishes it once, and never again. */
  victims: 'all' | 'none' | 'replays' | readonly number[];
  readonly finishedOn: Set<number>;
}

const POISONS_MAX = 3;
const LOOK_MS = 211;
/** The chance that a node loses its skips at each look of the operator, once there are skips to lose. */
const LOSS_CHANCE = 0.15;
/** The operator waits this long for a risk to pass. */
const PATIENCE_MS = 1_500;

/** Nodes keep their skips on the volume for checkpoints, so they get one in every mix. */
export const drawSkipScenario = (options: ScenarioOptions): Scenario => {
  const given = { simulatedMs: 3_000, operationsPerSecond: 30, ...options };
  const withVolume = drawScenario({ ...given, mix: 'checkpoints' });
  return options.mix === undefined ? withVolume : { ...withVolume, ...drawScenario(given) };
};

export const runSkip = async (
  name: 'skip' | 'sqlite-skip',
  scenario: Scenario,
  { beside = nothingBeside, ...options }: Pick<RunOptions, 'print'> & { readonly beside?: Beside } = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  const report = await runWithOutsiders(
    scenario,
    {
      ...options,
      machines: [name === 'skip' ? Notes : SqliteNotes],
      mayFail: MEMBERS,
      performers: ({ perform }) => void perform(Notes, 'notify', () => {}),
      check: (state, { groupIdx }) => workload.checkNotes(groupIdx, notesOf(state)),
    },
    (world) => {
      workload = new Workload(scenario, world);
      return beside(world, workload.count, workload);
    },
  );
  return { ...report, happened: workload.happened };
};

/** Counts the kinds of the poisoned handlers, and the outcomes of the operator's commands. */
class Workload extends Tally implements Outsiders {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #watchdogs = new Watchdogs((run) => this.#fateOf(run));
  /** The poison of each handler, by nonce and handler. Undefined for a handler that is sound. */
  readonly #handlers = new Map<string, Poison | undefined>();
  readonly #poisons: Poison[] = [];
  readonly #share: number;
  readonly #lastRuns = new Map<number, Run>();
  /** What the callers of commands were told, by group and id. */
  readonly #told = new Map<number, Map<number, 'done' | 'failed'>>();
  /** Since when a replica has been stalled, by node, group and instance. */
  readonly #stalledSinceMs = new Map<string, number>();
  #isHealed = false;
  #hasLostSkips = false;

  constructor({ seed }: Scenario, world: World) {
    super();
    this.#world = world;
    this.#random = new SeededRandom(seed + 1);
    this.#share = this.#random.pick([0.03, 0.1]);
    for (const node of world.nodes) node.watchdog = () => this.#watchdogOf(node);
    world.watcher.expectedStalls.push(
      (nodeId, error) => error instanceof GaiosError && this.#isExpected(nodeId, error),
    );
    this.#look();
  }

  call({ nodeId, groupIdx, index }: PlannedOperation): void {
    const random = this.#random;
    const told = this.#told.get(groupIdx) ?? new Map<number, 'done' | 'failed'>();
    this.#told.set(groupIdx, told);
    const write = async (node: Node, id: number): Promise<void> => {
      const starts = random.pick(['timer', 'effect', 'message'] as const);
      const task = {
        id,
        groupIdx: random.below(this.#world.groupCount),
        ...(random.chance(0.7) && { starts }),
      };
      try {
        await node.machine(Notes, { groupIdx }).write(task, { timeoutMs: 10_000 });
        told.set(id, 'done');
      } catch (error) {
        if (error instanceof GaiosError && error.code === 'COMMAND_FAILED') told.set(id, 'failed');
        else throw error;
      }
    };
    // Calls in a row share an entry.
    for (let count = random.pick([1, 1, 3]); count > 0; count--)
      this.#at(this.#world.node(nodeId), (node) => write(node, 4 * index + count));
  }

  heal(): void {
    this.#isHealed = true;
  }

  /** The skips of all nodes, each once. If the only member has lost its file, no single node may have them all. */
  async skips(): Promise<ReturnType<typeof decodeSkips>> {
    const all = [];
    for (const { disk } of this.#world.living) {
      const files = disk.volume?.open();
      const { size = 0 } = (await files?.stat(`/${SKIPS_FILE}`)) ?? {};
      if (files === undefined || size === 0) continue;
      const bytes = new Uint8Array(size);
      const file = await files.open(`/${SKIPS_FILE}`, 'read');
      for (let at = 0; at < size;) at += await file.read(bytes.subarray(at), at);
      all.push(decodeSkips(bytes, SKIPS_FILE));
    }
    return [...new Map(all.flat().map((skip) => [`${skip.nonce}/${skip.handler}`, skip])).values()];
  }

  checkNotes(groupIdx: number, notes: readonly string[]): void {
    const all = new Set(notes);
    if (all.size < notes.length) violated('skip', `a handler has run twice in group ${groupIdx}`);
    for (const [id, outcome] of this.#told.get(groupIdx) ?? []) {
      if (all.has(`write ${id}`) === (outcome === 'done')) continue;
      violated(
        'skip',
        `the caller of command ${id} in group ${groupIdx} was told "${outcome}", but the state says otherwise`,
      );
    }
  }

  // ---------------------------------------------------------------- the handlers

  #watchdogOf(node: SimNode): ReturnType<Watchdogs['portOf']> {
    const { nodeId, disk } = node;
    const { clock, watcher } = this.#world;
    const last = this.#lastRuns.get(nodeId);
    this.#lastRuns.delete(nodeId);
    if (last !== undefined && !this.#isHealed && this.#random.chance(0.3))
      this.#watchdogs.mislead(disk, last);
    const kill = (): void => {
      watcher.tell(nodeId, 'cannot finish a handler');
      this.#lastRuns.delete(nodeId);
      node.die(this.#random.pick(['lost', 'kept']));
      clock.setTimer(this.#random.between(20, 300), () => node.boot());
    };
    return this.#watchdogs.portOf({ nodeId, disk, kill });
  }

  #fateOf(run: Run): Fate {
    const key = `${run.nonce}/${run.handler}`;
    this.#lastRuns.set(run.nodeId, run);
    if (!this.#handlers.has(key)) this.#handlers.set(key, this.#drawPoison(run));
    const poison = this.#handlers.get(key);
    if (poison === undefined) return 'finishes';
    const { victims, fate, finishedOn } = poison;
    // A skip does not ask a node that only follows the group, since it answers nobody. The checkers accept only one
    // outcome, so here such a node is never the first to finish. The probes `skipFinishedOutside` and
    // `skipFinishedByRemoved` let it finish.
    const isVictim =
      (finishedOn.size === 0 && !this.#world.roster.isMember(run.nodeId, run.groupIdx)) ||
      (victims === 'replays'
        ? finishedOn.has(run.nodeId) && !run.isFirstRun
        : victims === 'all' || (victims !== 'none' && victims.includes(run.nodeId)));
    if (!isVictim) finishedOn.add(run.nodeId);
    if (!isVictim) return 'finishes';
    if (fate === 'overflow' || (fate === 'either' && run.nodeId % 2 === 0)) return 'overflow';
    return this.#random.chance(0.1) ? 'power failure' : 'death';
  }

  /** An instance has poison in one entry at most. */
  #drawPoison(run: Run): Poison | undefined {
    const random = this.#random;
    const [beside] = this.#poisonsAt(run);
    const share = beside === undefined ? this.#share : beside.run.nonce === run.nonce ? 0.5 : 0;
    if (this.#isHealed || this.#poisons.length >= POISONS_MAX || !random.chance(share)) return undefined;
    const some = this.#world.nodeIds.filter((nodeId) => nodeId === run.nodeId || random.chance(0.6));
    const victims = beside?.victims === 'all' ? 'all' : random.pick(['all', 'all', 'replays', some] as const);
    const fate = random.pick(['overflow', 'death', 'either'] as const);
    const poison = { run, fate, victims, finishedOn: new Set<number>() };
    this.count(run.kind);
    this.#world.watcher.tell(
      run.nodeId,
      `poison at ${run.groupIdx}/${run.instanceId}.${run.batchIndex} #${run.handler}: ${fate} on ${String(victims)}`,
    );
    this.#poisons.push(poison);
    return poison;
  }

  #isFinished({ run, finishedOn }: Poison): boolean {
    // The lost file may have had the only record of a skip. That handler must go on failing, and be skipped again.
    if (this.#hasLostSkips && finishedOn.size === 0) return false;
    const history = this.#world.watcher.operations.history(run.groupIdx);
    return history.some((each) => each.instanceId === run.instanceId && each.batchIndex === run.batchIndex);
  }

  /**
   * A fault: one node loses `skips.json`, and may replay a skipped handler before its peers have told it of the skip. Here that
   * handler fails again, since the checkers accept only one outcome. The probes `skipOutlastsFile` and `skipFileLost` let
   * it finish.
   */
  #loseSkips(): void {
    const { living, watcher } = this.#world;
    const having = living.filter(
      ({ disk }) => disk.volume?.durablePaths().includes(`/${SKIPS_FILE}`) === true,
    );
    if (this.#isHealed || this.#hasLostSkips || having.length < 2 || !this.#random.chance(LOSS_CHANCE))
      return;
    const node = this.#random.pick(having);
    if (!node.isUp) return;
    this.#hasLostSkips = true;
    for (const poison of this.#poisons) if (!this.#isFinished(poison)) poison.victims = 'all';
    watcher.tell(node.nodeId, `loses ${SKIPS_FILE}`);
    this.count('lost file');
    node.crash('kept');
    node.disk.loseFile(SKIPS_FILE);
    node.boot();
  }

  #poisonsAt({ groupIdx, instanceId }: Pick<Run, 'groupIdx' | 'instanceId'>): Poison[] {
    return this.#poisons.filter(({ run }) => run.groupIdx === groupIdx && run.instanceId === instanceId);
  }

  /** A replica loads the state of a member that has finished a handler. Every other cause of a reload names a machine. */
  #isExpected(nodeId: number, { code, facts }: GaiosError): boolean {
    if (code !== 'REPLICA_DIFFERS' || 'smId' in facts) return code === 'MACHINE_APPLY_FAILED';
    // It removes its earlier checkpoints then.
    this.#world.watcher.checkpoints.excuses.give('damage', nodeId, facts['groupIdx'] as number);
    return true;
  }

  // ---------------------------------------------------------------- the operator

  /** The operator asks any node, also several at once. */
  #look(): void {
    const world = this.#world;
    world.clock.setTimer(LOOK_MS, () => this.#look());
    this.#loseSkips();
    for (const node of world.living)
      for (const { groupIdx, givenUp, machines } of node.isUp ? (node.node?.status().groups ?? []) : []) {
        const handler = givenUp?.at(-1);
        if (handler !== undefined && this.#random.chance(0.5)) this.#act(node, groupIdx, handler);
        else if (machines?.[0]?.refused !== undefined && this.#random.chance(0.1))
          this.#admin(
            node,
            groupIdx,
            async (admin) => void ((await admin.allow()).length > 0 && this.count('allowed')),
          );
      }
  }

  #act(node: SimNode, groupIdx: number, { instanceId }: GivenUpHandler): void {
    const world = this.#world;
    const key = `${node.nodeId}/${groupIdx}/${instanceId}`;
    const sinceMs = this.#stalledSinceMs.get(key) ?? world.nowMs;
    this.#stalledSinceMs.set(key, sinceMs);
    const skip = (choices: SkipChoices): void =>
      this.#admin(node, groupIdx, async (admin) => {
        const { outcome, risks } = await admin.skip({ ...choices, timeoutMs: 2_000 });
        world.watcher.tell(
          node.nodeId,
          `group ${groupIdx}: skip ${JSON.stringify(choices)}: ${outcome} ${risks.join('; ')}`,
        );
        this.count(outcome === 'skipped' && risks.length > 0 ? 'skipped with the flag' : outcome);
      });
    const refuse = this.#random.chance(0.3);
    if (world.nowMs - sinceMs < PATIENCE_MS) return skip({ refuse });
    if (world.nowMs - sinceMs > 4 * PATIENCE_MS && this.#isHealed) {
      this.#stalledSinceMs.delete(key);
      node.crash('kept');
      return node.boot();
    }
    const isFinished = (poison: Poison): boolean => this.#isFinished(poison);
    const poisons = this.#poisons.filter((each) => each.run.groupIdx === groupIdx);
    // The operator looks at the status of all nodes, and then asks any of them, whichever members that one reaches.
    const waitsAt = world.living.flatMap((each) => (each.isUp ? (each.status(groupIdx)?.givenUp ?? []) : []));
    const latest = waitsAt.toSorted((a, b) => a.instanceId - b.instanceId).at(-1) as GivenUpHandler;
    const found = this.#poisonsAt({ groupIdx, instanceId: latest.instanceId });
    if (this.#isHealed && found.length > 0 && !found.some(isFinished)) {
      for (const poison of poisons) if (!isFinished(poison)) poison.victims = 'all';
      return skip({ refuse, acceptLoss: latest });
    }
    // One that no replica can finish was skipped. It stays, since a replica may still meet it without knowing of the skip.
    for (const poison of poisons.filter(isFinished)) if (poison.victims !== 'all') poison.victims = 'none';
    skip(this.#random.chance(0.5) ? { retry: true } : { refuse });
  }

  #admin(at: SimNode, groupIdx: number, call: (admin: MachineAdmin) => Promise<unknown>): void {
    this.#at(at, (node) => call(node.machineAdmin(Notes, { groupIdx })));
  }

  #at({ node, process, isUp }: SimNode, call: (node: Node) => Promise<unknown>): void {
    if (!isUp || node === undefined) return;
    const failed = (error: unknown): void =>
      void (error instanceof GaiosError || this.#world.watcher.fail(error));
    process?.enter(() => void (async () => call(node))().catch(failed));
  }
}
