/**
 * The rounds in which machines on bytes are compared by their `stateHash`, by default. Gaios cannot tell what such a hash
 * costs before it has taken one, and the group waits for it. So the time that one has taken decides when the next is due.
 */

import type { Due } from '../util/deadlines.ts';
import type { ComparedMachine, ComparedMachines } from './compared-machine.ts';
import type { HashRow } from './comparison-values.ts';
import { proposeAuditValue } from './propose.ts';
import type { AuditParts } from './types.ts';

/** The least time before a round, in units of `compareIntervalMs`. */
const INTERVALS = 6;
/** The hashes of all groups together get about one part in this many of a node's time. */
const REST_FACTOR = 100;
/** How much longer a follower waits, so that it is usually the leader who asks. */
const FOLLOWER_DELAY = 0.5;
/** A hash may hold up the group for this share of `timeoutMs`. Calls that wait for it must still succeed. */
const PAUSE_SHARE = 0.5;
/** A machine is left out once this many hashes in a row were too slow. One may have met a pause of the process. */
const TOO_SLOW_MAX = 2;

export class StateRounds implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #parts: AuditParts;
  readonly #machines: ComparedMachines;
  /** The instance in which this process has last hashed each machine, by smId. */
  readonly #hashedAt = new Map<number, number>();
  /** How many hashes in a row were too slow, by smId. */
  readonly #tooSlow = new Map<number, number>();
  #roundAt = 0;
  #hashedMs = -Infinity;
  #restMs = 0;
  #hasLeftToLeader = false;
  #isAsking = false;

  constructor(parts: AuditParts, machines: ComparedMachines) {
    this.#parts = parts;
    this.#machines = machines;
  }

  /** Further instances were executed. */
  progressed(): void {
    if (this.heapIndex < 0 && this.#machines.withStateHash.length > 0 && this.#mayAsk) this.#wait(1);
  }

  onDue(): void {
    if (!this.#mayAsk) return;
    if (this.#parts.group.leads || this.#hasLeftToLeader) return void this.#ask();
    this.#hasLeftToLeader = true;
    this.#wait(FOLLOWER_DELAY);
  }

  /** A checkpoint has replaced the states. */
  restored(): void {
    this.#hashedAt.clear();
  }

  /** The value that asks for these hashes is being executed. Never rejects. */
  async hash(smIds: readonly number[], instanceId: number): Promise<HashRow[]> {
    // Hashes must be of the same place in the log, and there may be operations between two values of one instance.
    if (instanceId === this.#roundAt) return [];
    this.#roundAt = instanceId;
    const { group, clock, deadlines, groupCount } = this.#parts;
    const startMs = clock.monotonicMs();
    const rows: HashRow[] = [];
    // A replica that catches up passes many rounds at once.
    const hasRested = startMs >= this.#hashedMs + this.#restMs / 2;
    // A machine with a state of its own may be ahead of the log.
    const machines = this.#compared.filter(
      ({ smId }) => hasRested && smIds.includes(smId) && !group.executor.contains(smId, instanceId - 1),
    );
    for (const machine of machines) {
      this.#hashedAt.set(machine.smId, instanceId);
      rows.push(...(await this.#limited(machine, (PAUSE_SHARE * group.tuning.timeoutMs) / machines.length)));
    }
    if (machines.length > 0) {
      this.#hashedMs = clock.monotonicMs();
      this.#restMs = REST_FACTOR * groupCount() * (this.#hashedMs - startMs);
    }
    this.#hasLeftToLeader = false;
    deadlines.remove(this);
    // For the same reason, they are unlike those that a checkpoint asks for.
    return rows.map(([smId, aspect, scheme, hash]) => [smId, aspect, `${scheme}/periodic`, hash]);
  }

  async #limited(machine: ComparedMachine, limitMs: number): Promise<HashRow[]> {
    const { group, clock, telemetry } = this.#parts;
    const { smId } = machine;
    const endMs = clock.monotonicMs() + limitMs;
    const isLate = (): boolean => clock.monotonicMs() > endMs;
    const rows = await machine.wholeState(isLate);
    const tooSlow = isLate() ? (this.#tooSlow.get(smId) ?? 0) + 1 : 0;
    this.#tooSlow.set(smId, tooSlow);
    if (tooSlow === TOO_SLOW_MAX) {
      const message =
        'stateHash of a machine holds up its group for too long, so this node no longer compares it automatically: ' +
        'make the hash faster, or compare the replicas with `gaios checkpoint create`';
      telemetry.log('warn', message, { groupIdx: group.groupIdx, smId, limitMs });
    }
    return rows;
  }

  get #compared(): ComparedMachine[] {
    return this.#machines.withStateHash.filter(({ smId }) => this.#tooSlow.get(smId) !== TOO_SLOW_MAX);
  }

  /** The machines with a state that this process has not hashed. That includes the state with which it has started. */
  get #changed(): number[] {
    const { executor } = this.#parts.group;
    return this.#compared
      .map(({ smId }) => smId)
      .filter((smId) => (executor.lastOperationOf(smId) ?? -1) >= (this.#hashedAt.get(smId) ?? 0));
  }

  get #mayAsk(): boolean {
    const { group } = this.#parts;
    const hasPeers = group.membership.machine.configuration.members.length > 1;
    return hasPeers && !this.#isAsking && this.#changed.length > 0 && group.refusal(true) === undefined;
  }

  #wait(share: number): void {
    const { group, clock, deadlines } = this.#parts;
    const waitMs = Math.max(INTERVALS * group.tuning.compareIntervalMs, this.#restMs);
    deadlines.set(this, clock.monotonicMs() + share * waitMs);
  }

  async #ask(): Promise<void> {
    this.#isAsking = true;
    await proposeAuditValue(this.#parts, { kind: 'compare', states: this.#changed });
    this.#isAsking = false;
    this.progressed();
  }
}
