/**
 * Damages an index in the database of one replica, again and again, under every fault. The damage must reach no other
 * node, and the replica must heal without an operator. The simulator's usual checks see to the first: no other node may
 * find a damaged checkpoint, and a rebuild must execute the history with the same results.
 */

import { closeSync, existsSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { GaiosError } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base';
import {
  drawScenario,
  violated,
  type BaseRunOptions,
  type Outsiders,
  type PlannedOperation,
  type Scenario,
  type ScenarioOptions,
  type World,
} from '@gaios/testkit-base/internal';
import { StrictSqliteMachine } from '../link/typed-link.ts';
import { runWithOutsiders } from '../sim/run.ts';
import { callAt, type SimNode } from '../harness/operator.ts';
import { Tally, type WorkloadReport } from '../harness/run.ts';

/**
 * A machine with an index that can be damaged. No command reads the index, so a changed key changes no result, and all
 * replicas must have the same.
 */
class Keys extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = [
    `CREATE TABLE keys (id INTEGER PRIMARY KEY, key TEXT NOT NULL);
     CREATE INDEX by_key ON keys (key);
     WITH RECURSIVE n (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n WHERE id < 500)
       INSERT INTO keys SELECT id, 'key-' || id FROM n`,
  ];
  add = this.command(
    () =>
      this.database.run("INSERT INTO keys (key) SELECT 'key-' || (max(id) * 37 % 500) FROM keys")
        .lastInsertRowid,
  );
  count = this.view(() => this.database.value("SELECT count(*) FROM keys INDEXED BY by_key WHERE key > ''"));
}

/** What `key-` becomes if one bit flips. Garbage consists of it, too, so that all damage can be found in the files. */
const MARK = 'kex-';
const PAGE_BYTES = 4096;
/** The first byte of a leaf page of an index (https://sqlite.org/fileformat2.html#b_tree_pages). */
const INDEX_LEAF = 10;
const LOOK_MS = 101;
const DAMAGE_EVERY_MS = [300, 2_000] as const;
const CHECKPOINT_EVERY_MS = 3_000;

export const drawDamageScenario = (options: ScenarioOptions): Scenario =>
  drawScenario({ mix: 'checkpoints', groups: 1, ...options });

export const runDamage = async (
  scenario: Scenario,
  options: Pick<BaseRunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  const report = await runWithOutsiders(
    scenario,
    { ...options, machines: [Keys] },
    (world) => (workload = new Workload(scenario, world)),
  );
  return { ...report, happened: workload.happened };
};

/** Counts the kinds of damage, and the conditions that the victim goes through. */
class Workload extends Tally implements Outsiders {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #victim: SimNode;
  #isHealed = false;
  #damageMs = 0;
  #checkpointMs = -Infinity;

  readonly phases = [
    {
      name: 'no database may stay damaged',
      check: 'damage',
      lacks: () => this.#damage(),
      goOn: () => this.#makeCheckpoint(),
    },
  ];

  /** A damaged checkpoint that could not be set aside is found again after a restart, and leads to an examination. */
  readonly lastPhases = [
    {
      name: 'every examination must end',
      check: 'damage',
      lacks: () => (this.#victim.status(0)?.condition === 'unchecked' ? this.#damage() : undefined),
    },
  ];

  constructor({ seed }: Scenario, world: World) {
    super();
    this.#world = world;
    this.#random = new SeededRandom(seed + 1);
    this.#victim = world.node(1 + this.#random.below(world.voters));
    const { nodeId } = this.#victim;
    world.watcher.checkpoints.excuses.give('damage', nodeId, 0);
    // A checkpoint fails if the database cannot be read.
    world.watcher.checkpoints.excuses.give('machines', nodeId, 0);
    world.watcher.expectedStalls.push((at, error) => at === nodeId && isOfDamage(error));
    this.#look();
  }

  call({ nodeId }: Pick<PlannedOperation, 'nodeId'>): void {
    const name = this.#random.chance(0.1) ? 'count' : 'add';
    callAt(this.#world, this.#world.node(nodeId), (node) => node.machine(Keys)[name]({ timeoutMs: 2_000 }));
  }

  heal(): void {
    this.#isHealed = true;
  }

  check(): void {
    const damage = this.#damage();
    if (damage !== undefined) violated('damage', damage);
  }

  #look(): void {
    const world = this.#world;
    world.clock.setTimer(LOOK_MS, () => this.#look());
    const condition = this.#victim.status(0)?.condition;
    if (condition !== undefined) this.count(condition);
    if (this.#isHealed || world.nowMs < this.#damageMs || !this.#spoil()) return;
    this.#damageMs = world.nowMs + this.#random.between(...DAMAGE_EVERY_MS);
    // A running process may have the intact page in its cache.
    if (!this.#victim.isUp || this.#random.chance(0.5)) return;
    this.#victim.crash();
    this.#victim.boot();
  }

  /** Returns false if the file has no page of the index yet, since that is still in the write-ahead log. */
  #spoil(): boolean {
    const path = databaseOf(this.#victim);
    if (path === undefined) return false;
    const bytes = readFileSync(path);
    const keys = Array.from({ length: bytes.length / PAGE_BYTES }, (_, index) => index * PAGE_BYTES)
      .filter((page) => bytes[page] === INDEX_LEAF && bytes.readUInt16BE(page + 3) > 0)
      .map((page) => ({ page, cell: page + bytes.readUInt16BE(page + 8) }))
      .flatMap(({ page, cell }) => {
        const offset = bytes.subarray(cell, cell + 10).indexOf('key-');
        return offset < 0 ? [] : { page, at: cell + offset };
      });
    if (keys.length === 0) return false;
    const { page, at } = this.#random.pick(keys);
    const isFlip = this.#random.chance(0.6);
    const descriptor = openSync(path, 'r+');
    if (isFlip) writeSync(descriptor, MARK, at);
    else writeSync(descriptor, Buffer.alloc(PAGE_BYTES, MARK), 0, PAGE_BYTES, page);
    closeSync(descriptor);
    this.count(isFlip ? 'flipped bit' : 'garbage');
    this.#world.watcher.tell(
      this.#victim.nodeId,
      `its index gets ${isFlip ? 'a flipped bit' : 'a page of garbage'}`,
    );
    return true;
  }

  /** A flipped bit shows only at a checkpoint, and an idle group makes none. */
  #makeCheckpoint(): void {
    const world = this.#world;
    if (world.nowMs < this.#checkpointMs + CHECKPOINT_EVERY_MS) return;
    this.#checkpointMs = world.nowMs;
    callAt(this.#world, this.#random.pick(this.#members), (node) => node.checkpoint(0));
  }

  #damage(): string | undefined {
    for (const node of this.#members) {
      const path = databaseOf(node);
      const condition = node.status(0)?.condition;
      if (condition !== undefined) return `node ${node.nodeId} is still ${condition}`;
      if (path !== undefined && readFileSync(path).includes(MARK))
        return `node ${node.nodeId} has a damaged index`;
    }
    return undefined;
  }

  get #members(): SimNode[] {
    const { living, roster } = this.#world;
    return living.filter((node) => node.isUp && roster.isMember(node.nodeId, 0));
  }
}

const isOfDamage = (error: unknown): boolean =>
  error instanceof GaiosError &&
  (['STORAGE_DAMAGED', 'MACHINE_CHECKPOINT_REFUSED'].includes(error.code) ||
    error.facts['cause'] === 'SQLITE_CORRUPT');

const databaseOf = ({ disk }: SimNode): string | undefined => {
  const root = disk.databases.get('0/1')?.path;
  const folder = join(root ?? '', 'group-0-sm-1');
  if (root === undefined || !existsSync(folder)) return undefined;
  const names = readdirSync(folder).filter((name) => /^state-\d+\.db$/.test(name));
  return names.length === 1 ? join(folder, names.join()) : undefined;
};
