/**
 * Schedules the rounds in which plain `StateMachine`s are compared by their `stateHash`. The group pauses while it is
 * hashed, and no user has asked for that, so the hash must be quick. Gaios cannot know what a hash costs before it has
 * taken one. So the first hash is a trial by one follower alone, which the group can do without. After that, the time
 * that a hash has taken decides when the next one is due.
 */

import { votersOf } from '@gaios/core';
import type { Due } from '../../util/deadlines.ts';
import type { ComparedMachine, ComparedMachines } from '../compared-machine.ts';
import type { Compare, HashRow } from '../comparison-values.ts';
import type { Forks } from '../forks.ts';
import { CHECK_LIMITS, type Asker } from '../../util/hash-turns.ts';
import { proposeAuditValue } from '../propose.ts';
import { isMajority } from '../round.ts';
import type { AuditedCheckpoints, AuditParts } from '../types.ts';

/** The least time before a round, in units of `compareIntervalMs`. */
const INTERVALS = 6;
/** The hashes of all groups together get about one part in this many of a node's time. */
const REST_FACTOR = 100;
/**
 * The longest extra wait of a follower, as a share of the normal wait. Followers wait longer according to their rank,
 * so that usually the leader asks for the round, and two followers never ask at once.
 */
const FOLLOWER_DELAY = 0.5;
/** A hash may hold up the group for this share of the timeout of a call or of an election, whichever is shorter. */
const PAUSE_SHARE = 0.25;
/**
 * A machine is left out of these rounds once its consecutive slow hashes have together taken more than this many times
 * the limit. A single slow hash may be due to a pause of the process.
 */
const LIMITS_MAX = 2;
/**
 * The limits under which the only node of a group tries its first hash: the size of its last checkpoint or, without a
 * checkpoint, the length of its log.
 */
const SMALL = { bytes: 16 << 20, instances: 100_000 };

/** The warning about a slow hash. It does not name the group, so that the status shows it only once for all groups. */
const slowLine = (machine: string): string =>
  `stateHash of ${machine} holds up its group for too long, so this node compares it only if the results differ: ` +
  'make the hash faster, and let it work in slices, or compare the replicas with `gaios checkpoint create`';

export const throwingLine = (machine: string): string =>
  `stateHash of ${machine} throws on this node, so its state is not compared. The log has the error. Correct the method, or remove it`;

export class StateRounds implements Due, Asker {
  dueMs = Infinity;
  heapIndex = -1;
  checkpoints: AuditedCheckpoints | undefined;
  /** Called after each hash that has not thrown. */
  onHashed: (machine: ComparedMachine) => void = () => {};
  readonly #parts: AuditParts;
  readonly #machines: ComparedMachines;
  readonly #forks: Forks;
  /** The instance in which this process has last hashed each machine, by smId. */
  readonly #hashedAt = new Map<number, number>();
  /** The smIds of the machines that this process has hashed within the limit. */
  readonly #quick = new Set<number>();
  /** By smId: the total time of the latest consecutive slow hashes, as a multiple of the limit. */
  readonly #limitsTaken = new Map<number, number>();
  #roundAt = 0;
  #hashedMs = -Infinity;
  #restMs = 0;
  #step: 'idle' | 'left to others' | 'waits for its turn' | 'asks' | 'stopped' = 'idle';

  constructor(parts: AuditParts, machines: ComparedMachines, forks: Forks) {
    this.#parts = parts;
    this.#machines = machines;
    this.#forks = forks;
  }

  /** Schedules the next round if a state has changed. Called when further instances were executed. */
  progressed(): void {
    if (this.heapIndex >= 0 || this.#machines.withStateHash.length === 0) return;
    if (this.#step === 'idle' && this.#mayAsk) this.#wait(1);
  }

  /**
   * Has all states hashed again. Call it when a checkpoint has replaced the states, or when a peer may have started
   * with another state.
   */
  compareAgain(): void {
    this.#hashedAt.clear();
    this.progressed();
  }

  stop(): void {
    this.#step = 'stopped';
    this.#parts.deadlines.remove(this);
    this.#parts.hashTurns.remove(this);
  }

  onDue(): void {
    const { group, hashTurns } = this.#parts;
    if (this.#step === 'idle' && !group.leads) {
      this.#step = 'left to others';
      return this.#wait((FOLLOWER_DELAY * (this.#rank + 1)) / Math.max(1, this.#members.length));
    }
    this.#step = 'waits for its turn';
    hashTurns.add(this);
  }

  async ask(): Promise<void> {
    const { hashTurns } = this.#parts;
    const changed = this.#mayAsk ? this.#changed : [];
    const untried = this.#mayTryNow ? changed.filter((smId) => !this.#quick.has(smId)) : [];
    const states = changed.filter((smId) => this.#quick.has(smId));
    this.#step = 'idle';
    if (untried.length + states.length === 0) return;
    this.#step = 'asks';
    if (untried.length > 0) await this.#try(untried);
    else await proposeAuditValue(this.#parts, { kind: 'compare', states });
    if (this.#step !== 'asks') return;
    const hasPassed = untried.some((smId) => this.#quick.has(smId));
    this.#step = hasPassed ? 'waits for its turn' : 'idle';
    if (hasPassed) hashTurns.add(this);
    else this.progressed();
  }

  /** Asks for the round of a startup check. Resolves with its instance, if there is such a round. Never rejects. */
  async askAtOnce(): Promise<number | undefined> {
    const { liveness } = this.#parts;
    const { slow } = liveness.hashes;
    const said = this.#members.flatMap(({ nodeId }) => liveness.heartbeatOf(nodeId)?.slowHashes ?? []);
    // Adopt the peers' reports of slow hashes. This node repeats them in its heartbeats, for the next node of a
    // rollout, until its own hash of that machine proves quick.
    for (const smId of this.smIds) if (said.includes(smId)) slow.add(smId);
    const untried = this.smIds.filter((smId) => !this.#quick.has(smId) && !slow.has(smId));
    if (untried.length > 0 && this.mayTry) await this.#try(untried, { isUrgent: true });
    const states = this.smIds.filter((smId) => this.#quick.has(smId));
    if (states.length === 0) return undefined;
    const end = await proposeAuditValue(this.#parts, { kind: 'compare', isUrgent: true, states });
    return typeof end === 'number' ? end : undefined;
  }

  /**
   * Proposes a trial, in which only this node takes its first hash of these machines. While the value is being chosen,
   * the heartbeats tell the peers of the trial, so that they postpone their own.
   */
  async #try(smIds: readonly number[], more: Pick<Compare, 'isUrgent'> = {}): Promise<void> {
    const { self, liveness } = this.#parts;
    liveness.hashes.countFirst(1);
    await proposeAuditValue(this.#parts, { kind: 'compare', trial: { nodeId: self.nodeId, smIds }, ...more });
    liveness.hashes.countFirst(-1);
  }

  /**
   * Takes the hashes that a `compare` value asks of this node. Returns undefined if it asks for none. Never rejects.
   */
  hash({ states, trial, isUrgent = false }: Compare, instanceId: number): Promise<HashRow[]> | undefined {
    if (states !== undefined) return this.#hashForRound(states, instanceId, isUrgent);
    if (trial?.nodeId !== this.#parts.self.nodeId || !this.#mayTryNow) return undefined;
    return this.#timed(this.#hashable(trial.smIds, instanceId, isUrgent)).then(() => []);
  }

  async #hashForRound(smIds: readonly number[], instanceId: number, isUrgent: boolean): Promise<HashRow[]> {
    // Hash only for the first such value of an instance. All hashes must be taken at the same place in the log, and
    // there may be operations between two values of one instance.
    if (instanceId === this.#roundAt) return [];
    this.#roundAt = instanceId;
    const { clock, deadlines, hashTurns } = this.#parts;
    // Skip a round that comes too soon after the last hash, unless it is urgent. A replica that catches up passes many
    // rounds at once.
    const hasRested = clock.monotonicMs() >= this.#hashedMs + this.#restMs / 2;
    const machines = hasRested || isUrgent ? this.#hashable(smIds, instanceId, isUrgent) : [];
    for (const { smId } of machines) this.#hashedAt.set(smId, instanceId);
    const rows = await this.#timed(machines);
    if (machines.length > 0) this.#hashedMs = clock.monotonicMs();
    if (this.#step !== 'asks' && this.#step !== 'stopped') this.#step = 'idle';
    deadlines.remove(this);
    hashTurns.remove(this);
    // Give the rows a scheme of their own. These hashes are taken in the middle of an instance, so they cannot be
    // compared with those that a checkpoint asks for.
    return rows.map(([smId, aspect, scheme, hash]) => [smId, aspect, `${scheme}/periodic`, hash]);
  }

  #hashable(smIds: readonly number[], instanceId: number, isUrgent: boolean): ComparedMachine[] {
    const { group, hashTurns } = this.#parts;
    if (hashTurns.hasJustSpent(this.limitMs * (isUrgent ? CHECK_LIMITS : 1))) return [];
    // Leave out a machine whose own store already contains later instances, since its state is ahead of this place in
    // the log.
    return this.#compared.filter(
      ({ smId }) => smIds.includes(smId) && !group.executor.contains(smId, instanceId - 1),
    );
  }

  async #timed(machines: readonly ComparedMachine[]): Promise<HashRow[]> {
    const { clock, groupCount, hashTurns } = this.#parts;
    const rows: HashRow[] = [];
    if (machines.length === 0) return rows;
    const startMs = clock.monotonicMs();
    for (const machine of machines)
      rows.push(...(await this.#limited(machine, this.limitMs / machines.length)));
    const tookMs = clock.monotonicMs() - startMs;
    this.#restMs = REST_FACTOR * groupCount() * tookMs;
    hashTurns.hashed(tookMs, this.#rank);
    return rows;
  }

  async #limited(machine: ComparedMachine, limitMs: number): Promise<HashRow[]> {
    const { clock, hashTurns, liveness, telemetry, group } = this.#parts;
    const { smId } = machine;
    const startMs = clock.monotonicMs();
    const rows = await machine.wholeState(() => clock.monotonicMs() - startMs > limitMs);
    const limits = (clock.monotonicMs() - startMs) / limitMs;
    const inARow = limits > 1 ? (this.#limitsTaken.get(smId) ?? 0) + limits : 0;
    this.#limitsTaken.set(smId, inARow);
    if (limits <= 1) this.#quick.add(smId);
    if (limits > LIMITS_MAX) hashTurns.leftOut.add(smId);
    if (hashTurns.leftOut.has(smId)) liveness.hashes.slow.add(smId);
    else if (limits <= 1) liveness.hashes.slow.delete(smId);
    // Warn of a slow hash, except for a database. The rows of a large database are compared in its checkpoints instead.
    if (inARow > LIMITS_MAX && !machine.hashesCheckpoints)
      telemetry.log('warn', slowLine(machine.inWords), { groupIdx: group.groupIdx, smId, limitMs });
    if (machine.hashFailure === undefined) this.onHashed(machine);
    return rows;
  }

  /** Lines for the status about the hashes that are not compared. */
  get notices(): string[] {
    const { group, liveness } = this.#parts;
    return this.#machines.withStateHash.flatMap((machine) => {
      const { smId, hashFailure } = machine;
      if (group.executor.lastOperationOf(smId) === undefined) return [];
      if (hashFailure !== undefined) return throwingLine(machine.inWords);
      const isSlow = liveness.hashes.slow.has(smId) || !this.#compared.includes(machine);
      return isSlow && !machine.hashesCheckpoints ? slowLine(machine.inWords) : [];
    });
  }

  /** How long a hash may hold up the group. */
  get limitMs(): number {
    const { timeoutMs, electionTimeoutMs } = this.#parts.group.tuning;
    return PAUSE_SHARE * Math.min(timeoutMs, electionTimeoutMs);
  }

  get #compared(): ComparedMachine[] {
    const { leftOut } = this.#parts.hashTurns;
    return this.#machines.withStateHash.filter(
      ({ smId }) => !leftOut.has(smId) && (this.#limitsTaken.get(smId) ?? 0) <= LIMITS_MAX,
    );
  }

  /**
   * The ids of the machines that these rounds compare: those that have executed an operation, and are not left out as
   * too slow.
   */
  get smIds(): number[] {
    const { executor } = this.#parts.group;
    return this.#compared
      .map(({ smId }) => smId)
      .filter((smId) => executor.lastOperationOf(smId) !== undefined);
  }

  /**
   * The ids of the machines whose present state this process has not hashed. That includes the state with which the
   * process started.
   */
  get #changed(): number[] {
    // After a failed startup check, all machines count as changed, since only a new round can make this node ready. The
    // hash may succeed now, if it needed something that the program has set up since.
    const { executor, groupIdx } = this.#parts.group;
    const throws = this.#parts.liveness.hashes.throwing.has(groupIdx);
    if (throws || this.#forks.failedCheck !== undefined) return this.smIds;
    return this.smIds.filter(
      (smId) => (executor.lastOperationOf(smId) ?? -1) >= (this.#hashedAt.get(smId) ?? 0),
    );
  }

  get #members(): readonly { readonly nodeId: number }[] {
    return this.#parts.group.membership.machine.configuration.members;
  }

  get #rank(): number {
    return this.#members.filter(({ nodeId }) => nodeId < this.#parts.self.nodeId).length;
  }

  get #mayAsk(): boolean {
    return this.#changed.length > 0 && this.#parts.group.refusal(true) === undefined;
  }

  /** The ids of the machines whose present state no round has hashed, and whose hash is known to be quick. */
  get unrecorded(): number[] {
    return this.#changed.filter((smId) => this.#quick.has(smId));
  }

  /**
   * Whether this node may take a first hash now. The only node of a group also hashes, to check its next replay
   * (replay-check.ts). It has no follower that could run the trial, so it does that only if its state is small.
   */
  get #mayTryNow(): boolean {
    if (this.#members.length > 1) return this.mayTry;
    const bytes = this.checkpoints?.newestBytes ?? 0;
    return bytes > 0 ? bytes <= SMALL.bytes : this.#parts.group.view.chosenUpTo <= SMALL.instances;
  }

  /**
   * Whether the group can do without this node while it takes a first hash, which may block the process. That is false
   * for the leader. It is also false if the group needs this voter, because others are down or busy with their own
   * first hash.
   */
  get mayTry(): boolean {
    const { group, self, liveness } = this.#parts;
    const voters = votersOf(group.membership.machine.configuration);
    const others = voters.filter((nodeId) => nodeId !== self.nodeId);
    const heartbeats = others.flatMap((nodeId) => liveness.heartbeatOf(nodeId) ?? []);
    const up = heartbeats.filter(({ firstHashes }) => firstHashes === undefined);
    return !group.leads && (up.length === others.length || isMajority(up.length, voters));
  }

  #wait(share: number): void {
    const { group, clock, deadlines } = this.#parts;
    const waitMs = Math.max(INTERVALS * group.tuning.compareIntervalMs, this.#restMs);
    deadlines.set(this, clock.monotonicMs() + share * waitMs);
  }
}
