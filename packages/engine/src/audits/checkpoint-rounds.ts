/**
 * The rounds of comparison that begin at checkpoint markers, the log entries at which all replicas make a checkpoint.
 * These rounds also compare the hashes of the checkpoints' files, which costs nothing extra. Files may differ although
 * the states are equal, for example after a migration. So if the files differ, and only then, large states are hashed.
 */

import type { CheckpointStatus } from '../api/checkpoint-types.ts';
import { keepLatest } from '../util/lists.ts';
import { waitUntil } from '../util/sleep.ts';
import type { ComparedMachine, ComparedMachines } from './compared-machine.ts';
import type { Compare, HashRow } from './comparison-values.ts';
import { CONTESTED_MS, type DivergenceDetector } from './divergence-detector.ts';
import { FILES, PATIENCE_MS, ROUNDS_KEPT, STATE, type Round, type RowVerdict } from './round.ts';
import { report, proposeAuditValue } from './propose.ts';
import type { Agreement, AuditedCheckpoints, AuditParts } from './types.ts';

/** How long a backup waits for a verdict while this node hashes its own checkpoint. */
const PATIENCE_MAX_MS = 60_000;
/**
 * Limits the cost of hashing a large state: a node then asks for no other hash for this many times as long as the
 * hashing took.
 */
const REST_FACTOR = 50;
/** How many reports are kept for `checkpointDivergence`, of this node and of the others. */
const REPORTS_KEPT = 16;

/** What a replica's checkpoint at a marker contains. Hashes are in hex. */
export interface MadeReport {
  readonly kind: 'made';
  readonly nodeId: number;
  readonly instanceId: number;
  /** The version of Gaios on the reporting node. Absent before 0.3.0. */
  readonly version?: string;
  /** Hash of the framework's state, without the parts in which replicas may differ. */
  readonly framework: string;
  /** Hashes of the files of each machine whose part is as of exactly this instance. */
  readonly machines: Readonly<Record<string, string>>;
  /**
   * Like `machines`, but for databases and other stores, whose files may differ although their data are equal. Old log
   * entries have these hashes in `machines`.
   */
  readonly databases?: Readonly<Record<string, string>>;
  /**
   * The `static version` of each plain `StateMachine` whose version is above 1. Files are compared only between equal
   * versions, since newer code may write other files. Absent before 0.9.0.
   */
  readonly machineVersions?: Readonly<Record<string, number>>;
}

const versionIn = ({ machineVersions }: MadeReport, smId: string): number => machineVersions?.[smId] ?? 1;

interface CheckpointRound {
  readonly round: Round;
  /** The hashing scheme of each machine as of the checkpoint, by smId. */
  readonly schemes: ReadonlyMap<number, string>;
  /** The machines that have had an operation. */
  readonly used: readonly ComparedMachine[];
  readonly begunMs: number;
  /** When this node last added hashes to the round. */
  toldMs: number;
  /** How far the hashing of the states has got. It is needed only if the files differ. */
  states: 'not needed' | 'asked for' | 'begun';
  /**
   * Whether this node's checkpoint is still being made. It is set only once a comparison on request waits for that
   * checkpoint.
   */
  making?: 'awaited' | 'ended';
  /** The instance of the `compare` value that has asked for the hashes of the states. */
  statesAt?: number;
  /** The round at `statesAt`. It has the hashes of the machines whose state cannot be hashed from a checkpoint. */
  ofStates?: Round;
}

/** Whether a voter has this replica's state. Undefined if the states were not compared. */
const hasEqualState = (
  found: CheckpointRound | undefined,
  nodeId: number,
  smId: number,
): boolean | undefined =>
  found?.round.agreesWith(nodeId, smId, STATE) ?? found?.ofStates?.agreesWith(nodeId, smId, STATE);

export class CheckpointRounds {
  checkpoints: AuditedCheckpoints | undefined;
  readonly #parts: AuditParts;
  readonly #machines: ComparedMachines;
  readonly #detector: DivergenceDetector;
  readonly #own = new Map<number, MadeReport>();
  #others: readonly MadeReport[] = [];
  #kept: readonly CheckpointRound[] = [];
  #hashing = 0;
  #restsUntilMs = -Infinity;

  constructor(parts: AuditParts, machines: ComparedMachines, detector: DivergenceDetector) {
    this.#parts = parts;
    this.#machines = machines;
    this.#detector = detector;
  }

  get rounds(): Round[] {
    return this.#kept.flatMap(({ round, ofStates }) =>
      ofStates === undefined ? [round] : [round, ofStates],
    );
  }

  /** The instance of the last checkpoint marker, or 0 if there was none. */
  get lastMarker(): number {
    return this.#kept.at(-1)?.round.instanceId ?? 0;
  }

  get status(): CheckpointStatus['comparison'] {
    const found = this.#kept.findLast(({ round }) => this.#own.has(round.instanceId) && !round.isOver);
    if (found === undefined) return undefined;
    const { self, speaker } = this.#parts;
    const { round, used, begunMs, toldMs } = found;
    const { instanceId } = round;
    const isEqual = (nodeId: number, { smId, filesMayDiffer }: ComparedMachine): boolean | undefined => {
      const files = round.agreesWith(nodeId, smId, FILES);
      return hasEqualState(found, nodeId, smId) ?? (files === false && filesMayDiffer ? undefined : files);
    };
    const isCompared = (nodeId: number, machine: ComparedMachine): boolean =>
      nodeId === self.nodeId
        ? this.#detector.hasDecided(machine.smId, instanceId)
        : isEqual(nodeId, machine) !== undefined;
    const notCompared = [...new Set([...round.voters, self.nodeId])].filter((nodeId) =>
      used.some((machine) => !isCompared(nodeId, machine)),
    );
    const different = round.voters.filter((nodeId) =>
      used.some((machine) => isEqual(nodeId, machine) === false),
    );
    const mayCome = this.#mayCome(begunMs, toldMs);
    const isUp = (nodeId: number): boolean => nodeId === self.nodeId || speaker(nodeId) !== undefined;
    return { instanceId, isPending: mayCome && notCompared.some(isUp), notCompared, different };
  }

  /** Whether this replica's last checkpoint went uncompared, and no round has compared its state since. */
  get isNotCompared(): boolean {
    const { status } = this;
    return status?.isPending === false && status.notCompared.includes(this.#parts.self.nodeId);
  }

  /** Ends the pause after an expensive hash. A checkpoint that an operator asks for is worth the work of hashing. */
  endRest(): void {
    this.#restsUntilMs = -Infinity;
  }

  add(round: Round): void {
    const schemes = new Map(this.#machines.all.map(({ smId, scheme }) => [smId, scheme]));
    const used = this.#machines.all.filter(({ smId }) => this.#parts.group.executor.lastOperations.has(smId));
    const added = {
      round,
      schemes,
      used,
      begunMs: this.#nowMs,
      toldMs: this.#nowMs,
      states: 'not needed',
    } as const;
    this.#kept = [...this.#kept, added].slice(-ROUNDS_KEPT);
  }

  /** Links a new round to the checkpoint whose states it hashes, if there is one. Call it for each round. */
  began(round: Round): void {
    for (const found of this.#kept) if (found.statesAt === round.instanceId) found.ofStates = round;
  }

  /**
   * Emits the differences between checkpoints that this round reveals. Call it when a voter has reported hashes for the
   * round.
   */
  heardOf(round: Round): void {
    for (const found of this.#kept)
      if (found.ofStates === round) this.emitDivergences(found.round.instanceId);
    this.emitDivergences(round.instanceId);
  }

  /**
   * Records the checkpoint that this process has made at a marker, and returns the report to send to the other
   * replicas.
   */
  made(files: MadeReport): MadeReport {
    const part = (isDatabase: boolean): Record<string, string> =>
      Object.fromEntries(
        Object.entries(files.machines).filter(
          ([smId]) => (this.#machines.get(Number(smId))?.filesMayDiffer === true) === isDatabase,
        ),
      );
    const databases = part(true);
    const newer = this.#machines.all.filter(({ ownVersion }) => ownVersion > 1);
    const own: MadeReport = {
      ...files,
      ...(Object.keys(databases).length > 0 && { machines: part(false), databases }),
      ...(newer.length > 0 && {
        machineVersions: Object.fromEntries(newer.map(({ smId, ownVersion }) => [smId, ownVersion])),
      }),
    };
    keepLatest(this.#own, own.instanceId, own, REPORTS_KEPT);
    this.emitDivergences(own.instanceId);
    this.#weigh(own, true);
    return own;
  }

  /** Compares a report about a checkpoint. Call it for each such report in the log, of this node or of another. */
  heard(said: MadeReport): void {
    this.#weigh(said, false);
    if (said.nodeId === this.#parts.self.nodeId) return;
    this.#others = [...this.#others, said].slice(-REPORTS_KEPT);
    this.emitDivergences(said.instanceId);
  }

  /**
   * Emits `checkpointDivergence` for each peer whose checkpoint at this instance differs from this node's. A machine
   * that only one of the two reports is not compared. Databases count as different only if their rows differ.
   */
  emitDivergences(instanceId: number): void {
    const { group, telemetry } = this.#parts;
    const mine = this.#own.get(instanceId);
    if (mine === undefined) return;
    for (const theirs of this.#others.filter((each) => each.instanceId === instanceId)) {
      const differences = mine.framework === theirs.framework ? [] : ["the framework's state"];
      for (const [smId, hash] of Object.entries(mine.machines))
        if ((theirs.machines[smId] ?? hash) !== hash && versionIn(mine, smId) === versionIn(theirs, smId))
          differences.push(`the files of machine ${smId}`);
      for (const smId of Object.keys(mine.databases ?? {}))
        if (hasEqualState(this.#at(instanceId), theirs.nodeId, Number(smId)) === false)
          differences.push(`the files of machine ${smId}`);
      if (differences.length === 0) continue;
      this.#others = this.#others.filter((each) => each !== theirs);
      const facts = { groupIdx: group.groupIdx, instanceId, peer: theirs.nodeId, differences };
      telemetry.emit('checkpointDivergence', facts);
    }
  }

  #weigh(made: MadeReport, isOwn: boolean): void {
    const { nodeId, instanceId, version, framework, machines, databases } = made;
    const found = this.#at(instanceId);
    if (found === undefined) return;
    // If a machine has no state hash, its files alone decide. Then put the versions of Gaios and of the machine into
    // the scheme, so that only files written by the same code are compared.
    const release = typeof version === 'string' ? version : 'earlier';
    const rows = Object.entries({ ...machines, ...databases, 0: framework }).map(([smId, hash]): HashRow => {
      const isHint = this.#machines.get(Number(smId))?.hashesState === true;
      return [Number(smId), FILES, isHint ? '' : `${release}/${versionIn(made, smId)}`, hash];
    });
    if (isOwn) {
      found.round.mine.push(...rows);
      found.round.isReported = true;
      found.toldMs = this.#nowMs;
    } else found.round.hear({ nodeId, storageId: '', rows, code: {} });
    this.#detector.check(found.round);
    if (this.#nowMs >= this.#restsUntilMs) this.#askForStates(found);
  }

  /** Resolves when the others have confirmed or refuted this node's checkpoint, or are not going to. */
  async decided(instanceId: number): Promise<void> {
    const found = this.#at(instanceId);
    if (found === undefined) return;
    const { round } = found;
    this.endRest();
    this.#askForStates(found);
    const isOpen = ([smId, aspect]: HashRow): boolean =>
      aspect === FILES && !this.#detector.hasDecided(smId, instanceId);
    const mayCome = (): boolean => this.#hashing > 0 || this.#nowMs < found.toldMs + PATIENCE_MS;
    const isDone = (): boolean => round.isOver || !round.mine.some(isOpen) || !mayCome();
    await waitUntil(this.#parts.clock, isDone, PATIENCE_MAX_MS);
  }

  /**
   * Whether this node's checkpoint at `instanceId` cannot decide about the machine, because its files cannot be
   * compared or have no majority. False if this node has not made that checkpoint.
   */
  provesNothing(instanceId: number, smId: number): boolean {
    const round = this.#at(instanceId)?.round;
    if (round === undefined || !this.#own.has(instanceId)) return false;
    const verdict = round.verdicts().find((each) => each.smId === smId && each.aspect === FILES);
    return verdict === undefined || verdict.kind === 'split';
  }

  hasRoundAfter(instanceId: number): boolean {
    return this.#after(instanceId).length > 0;
  }

  /**
   * Returns which replicas of a machine agree, according to the checkpoints after this instance. Returns undefined
   * while more reports may come.
   */
  agreementAfter(instanceId: number, smId: number): Agreement | undefined {
    const later = this.#after(instanceId);
    const verdicts = later
      .flatMap(({ round, ofStates }) => [...round.verdicts(), ...(ofStates?.verdicts() ?? [])])
      .filter((each) => each.smId === smId && (each.aspect === STATE || each.aspect === FILES));
    const decided = verdicts.find(
      ({ aspect, kind, majority }) => majority.length > 0 || (aspect === STATE && kind === 'split'),
    );
    if (decided !== undefined) return { confirmed: decided.majority.map(({ nodeId }) => nodeId) };
    // Use the first checkpoint that this node has made, or else the newest marker. A later checkpoint replaces one that
    // is still being made.
    const found = later.find(({ round }) => this.#own.has(round.instanceId)) ?? later.at(-1);
    if (found === undefined) return undefined;
    if (!this.#own.has(found.round.instanceId)) return this.#hasFailed(found) ? {} : undefined;
    this.#askForStates(found);
    const isHopeless =
      this.#machines.get(smId)?.hashesState !== true && this.provesNothing(found.round.instanceId, smId);
    return isHopeless || !this.#mayCome(found.begunMs, found.toldMs) ? {} : undefined;
  }

  /**
   * Whether this node's checkpoint for the round has ended without a report. The first call only starts to wait for
   * that end, and returns false.
   */
  #hasFailed(found: CheckpointRound): boolean {
    if (found.making === undefined) {
      found.making = 'awaited';
      void this.checkpoints?.settled(found.round.instanceId).then(() => (found.making = 'ended'));
    }
    return found.making === 'ended' && !this.#mayCome(found.begunMs, found.toldMs);
  }

  #after(instanceId: number): CheckpointRound[] {
    return this.#kept.filter(({ round }) => round.instanceId > instanceId && !round.isOver);
  }

  /** Whether another voter has made the same files for this machine, in its checkpoint at `instanceId`. */
  hasEqualFiles(instanceId: number, smId: number): boolean {
    const round = this.#at(instanceId)?.round;
    const { nodeId: self } = this.#parts.self;
    return round?.voters.some((id) => id !== self && round.agreesWith(id, smId, FILES) === true) === true;
  }

  /**
   * Whether it is worth waiting for reports about the checkpoint at `instanceId`. It is while no other voter has made
   * the same files, and some voter is still expected to report `what`: the hashes of its `files`, or of the `state` in
   * them. A call with `state` also asks all voters to take those hashes.
   */
  awaits(what: 'files' | 'state', instanceId: number, smId: number): boolean {
    const found = this.#at(instanceId);
    if (found === undefined || this.hasEqualFiles(instanceId, smId)) return false;
    const { round, begunMs, toldMs } = found;
    const { self, speaker } = this.#parts;
    if (what === 'state') this.#askForStates(found);
    const aspect = (what === 'state' && this.#machines.get(smId)?.aspectsInCheckpoint.at(-1)) || FILES;
    // Expect a voter only if it has reported in this round, or if the round has just begun. A voter that executes
    // reports its outcomes at once, while one that has stopped or lags reports nothing.
    const isExpected = (nodeId: number): boolean =>
      nodeId !== self.nodeId &&
      speaker(nodeId) !== undefined &&
      (round.hasHeard(nodeId) || this.#nowMs < begunMs + CONTESTED_MS) &&
      round.agreesWith(nodeId, smId, aspect) === undefined;
    return this.#mayCome(begunMs, toldMs) && round.voters.some(isExpected);
  }

  /**
   * Whether reports may still arrive. After this node's last hash, the others get as long again as this node needed,
   * and at least `PATIENCE_MS`.
   */
  #mayCome(begunMs: number, toldMs: number): boolean {
    return this.#hashing > 0 || this.#nowMs < toldMs + Math.max(PATIENCE_MS, toldMs - begunMs);
  }

  /**
   * Hashes the states of the machines whose files differ, when the value that asks for that is executed. A state that
   * can be hashed from its checkpoint is reported separately. The hashes of the other states are returned, and
   * execution waits for them, unless they are taken in the background. Those go to `pending` instead.
   */
  async hashStates(
    { checkpoint, smIds }: NonNullable<Compare['differing']>,
    instanceId: number,
    pending: Map<ComparedMachine, Promise<HashRow[]>>,
  ): Promise<HashRow[]> {
    const found = this.#at(checkpoint);
    if (found === undefined || found.states === 'begun') return [];
    found.states = 'begun';
    found.statesAt = instanceId;
    const rows: HashRow[] = [];
    for (const machine of this.#machines.all) {
      if (!smIds.includes(machine.smId) || !machine.hashesState) continue;
      if (machine.hashesCheckpoints) void this.#hashCheckpoint(found, machine);
      else if (!this.#parts.group.executor.contains(machine.smId, instanceId - 1)) {
        const hashed = this.#timed(found, () => machine.wholeState());
        if (machine.hashesInBackground) pending.set(machine, hashed);
        else rows.push(...(await hashed));
      }
    }
    return rows;
  }

  #at(instanceId: number): CheckpointRound | undefined {
    return this.#kept.find(({ round }) => round.instanceId === instanceId && !round.isOver);
  }

  #askForStates(found: CheckpointRound): void {
    const { round } = found;
    const isUnequal = ({ smId, aspect }: RowVerdict): boolean =>
      aspect === FILES &&
      this.#machines.get(smId)?.filesMayDiffer === true &&
      round.voters.some((nodeId) => round.agreesWith(nodeId, smId, FILES) === false);
    const lacksHash = ({ smId, aspect }: RowVerdict): boolean =>
      aspect === FILES &&
      this.#machines.get(smId)?.aspectsInCheckpoint.some((each) => !round.has(smId, each)) === true;
    const hints = round
      .verdicts()
      .filter((each) => (this.#detector.isHint(each) || isUnequal(each)) && lacksHash(each));
    if (hints.length === 0 || found.states !== 'not needed') return;
    found.states = 'asked for';
    const differing = { checkpoint: round.instanceId, smIds: hints.map(({ smId }) => smId) };
    void proposeAuditValue(this.#parts, { kind: 'compare', differing });
  }

  async #hashCheckpoint(found: CheckpointRound, machine: ComparedMachine): Promise<void> {
    const { round, schemes } = found;
    const { checkpoints } = this;
    if (checkpoints === undefined) return;
    const scheme = schemes.get(machine.smId) ?? '';
    const rows = await this.#timed(found, () => machine.stateInCheckpoint(checkpoints, round, scheme));
    if (round.isOver) return;
    round.mine.push(...rows);
    report(this.#parts, round, rows, [machine]);
    this.emitDivergences(round.instanceId);
    this.#detector.check(round);
  }

  async #timed(found: CheckpointRound, hash: () => Promise<HashRow[]>): Promise<HashRow[]> {
    const startMs = this.#nowMs;
    this.#hashing++;
    const rows = await hash();
    this.#hashing--;
    found.toldMs = this.#nowMs;
    this.#restsUntilMs = this.#nowMs + REST_FACTOR * (this.#nowMs - startMs);
    return rows;
  }

  get #nowMs(): number {
    return this.#parts.clock.monotonicMs();
  }
}
