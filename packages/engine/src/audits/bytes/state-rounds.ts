/**
 * The rounds in which machines on bytes are compared by their `stateHash`. The group waits for such a hash, and
 * nobody has asked for it, so it must be short. Gaios cannot tell what a hash costs before it has taken one. So the first
 * hash is taken by one follower alone, which the group can do without, and the time that a hash has taken decides when the next is due.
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
/** How much longer the last follower waits, so that it is usually the leader who asks, and followers never ask together. */
const FOLLOWER_DELAY = 0.5;
/** A hash may hold up the group for this share of the timeout of a call or of an election, whichever is shorter. */
const PAUSE_SHARE = 0.25;
/** A machine is left out once its slow hashes in a row have taken this many times the limit. One may have met a pause of the process. */
const LIMITS_MAX = 2;
/** A single node takes its first hash only if its last checkpoint is this small. Without a checkpoint, its log must be this short. */
const SMALL = { bytes: 16 << 20, instances: 100_000 };

/** The same text for each group, so that the status has it once. */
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
  /** How many times the limit the last slow hashes in a row have taken, by smId. */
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

  /** Further instances were executed. */
  progressed(): void {
    if (this.heapIndex >= 0 || this.#machines.withStateHash.length === 0) return;
    if (this.#step === 'idle' && this.#mayAsk) this.#wait(1);
  }

  /** A checkpoint has replaced the states, or a peer may have started with another state. */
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
    // This node passes that on to the next one of a rollout, until a hash of its own is quick.
    for (const smId of this.smIds) if (said.includes(smId)) slow.add(smId);
    const untried = this.smIds.filter((smId) => !this.#quick.has(smId) && !slow.has(smId));
    if (untried.length > 0 && this.mayTry) await this.#try(untried, { isUrgent: true });
    const states = this.smIds.filter((smId) => this.#quick.has(smId));
    if (states.length === 0) return undefined;
    const end = await proposeAuditValue(this.#parts, { kind: 'compare', isUrgent: true, states });
    return typeof end === 'number' ? end : undefined;
  }

  /** Has this node alone take its first hash. The peers hear of that while the value is being chosen, and leave theirs for later. */
  async #try(smIds: readonly number[], more: Pick<Compare, 'isUrgent'> = {}): Promise<void> {
    const { self, liveness } = this.#parts;
    liveness.hashes.countFirst(1);
    await proposeAuditValue(this.#parts, { kind: 'compare', trial: { nodeId: self.nodeId, smIds }, ...more });
    liveness.hashes.countFirst(-1);
  }

  /** A value that may ask for hashes is being executed. Returns undefined if it asks for none here. Never rejects. */
  hash({ states, trial, isUrgent = false }: Compare, instanceId: number): Promise<HashRow[]> | undefined {
    if (states !== undefined) return this.#hashForRound(states, instanceId, isUrgent);
    if (trial?.nodeId !== this.#parts.self.nodeId || !this.#mayTryNow) return undefined;
    return this.#timed(this.#hashable(trial.smIds, instanceId, isUrgent)).then(() => []);
  }

  async #hashForRound(smIds: readonly number[], instanceId: number, isUrgent: boolean): Promise<HashRow[]> {
    // Hashes must be of the same place in the log, and there may be operations between two values of one instance.
    if (instanceId === this.#roundAt) return [];
    this.#roundAt = instanceId;
    const { clock, deadlines, hashTurns } = this.#parts;
    // A replica that catches up passes many rounds at once.
    const hasRested = clock.monotonicMs() >= this.#hashedMs + this.#restMs / 2;
    const machines = hasRested || isUrgent ? this.#hashable(smIds, instanceId, isUrgent) : [];
    for (const { smId } of machines) this.#hashedAt.set(smId, instanceId);
    const rows = await this.#timed(machines);
    if (machines.length > 0) this.#hashedMs = clock.monotonicMs();
    if (this.#step !== 'asks' && this.#step !== 'stopped') this.#step = 'idle';
    deadlines.remove(this);
    hashTurns.remove(this);
    // They are taken within an instance, and so are unlike those that a checkpoint asks for.
    return rows.map(([smId, aspect, scheme, hash]) => [smId, aspect, `${scheme}/periodic`, hash]);
  }

  #hashable(smIds: readonly number[], instanceId: number, isUrgent: boolean): ComparedMachine[] {
    const { group, hashTurns } = this.#parts;
    if (hashTurns.hasJustSpent(this.limitMs * (isUrgent ? CHECK_LIMITS : 1))) return [];
    // A machine with a state of its own may be ahead of the log.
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
    // The rows of a large database are compared in its checkpoints.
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

  /** The machines that have had an operation, and are not left out. */
  get smIds(): number[] {
    const { executor } = this.#parts.group;
    return this.#compared
      .map(({ smId }) => smId)
      .filter((smId) => executor.lastOperationOf(smId) !== undefined);
  }

  /** The machines with a state that this process has not hashed. That includes the state with which it has started. */
  get #changed(): number[] {
    // The hash may have needed something that the program has set up since, and only a round makes this node ready.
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

  /** The machines whose present state no round has, and whose hash is known to be quick. */
  get unrecorded(): number[] {
    return this.#changed.filter((smId) => this.#quick.has(smId));
  }

  /** A single node records hashes for its next replay (replay-check.ts). It has no follower to try them, so its state must be small. */
  get #mayTryNow(): boolean {
    if (this.#members.length > 1) return this.mayTry;
    const bytes = this.checkpoints?.newestBytes ?? 0;
    return bytes > 0 ? bytes <= SMALL.bytes : this.#parts.group.view.chosenUpTo <= SMALL.instances;
  }

  /** The first hash may block this process. So it waits while the group needs this voter because another one is down, or in its own first hash. */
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
