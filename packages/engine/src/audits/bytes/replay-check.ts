/**
 * Checks the replay of plain `StateMachine`s at a start against the hashes in the log, so that an edited `execute`
 * cannot change what was acknowledged (docs/forks.md, "A replay that differs"). The decision is made at the end of the
 * replay, since a later state that agrees clears all earlier differences. Unlike the other comparisons, this check may
 * stop every replica.
 */

import type { ComparedMachine, ComparedMachines } from '../compared-machine.ts';
import type { Compare, HashRow, Hashes } from '../comparison-values.ts';
import type { Forks } from '../forks.ts';
import { ofAnyCode } from '../hashed-machine.ts';
import { proposeAuditValue } from '../propose.ts';
import { Round, ROUNDS_KEPT, STATE, type RowVerdict } from '../round.ts';
import { RoundBudget } from '../round-budget.ts';
import type { AuditParts } from '../types.ts';
import { CONTEXT, FORM, isOfField, NUMBERS, RESULTS } from './aspects.ts';
import type { StateRounds } from './state-rounds.ts';
import { NumberDrift, verdictOfFields } from './witnesses.ts';

/**
 * How long one hash may take in a replay, as a multiple of the limit in a running group. A replay can afford more,
 * since no caller waits for it.
 */
const LIMITS = 4;

interface Comparers {
  readonly machines: ComparedMachines;
  readonly stateRounds: StateRounds;
  readonly forks: Forks;
}

/**
 * For each kind of difference from the log: the instance of the first round that showed it, since the machine's state
 * last agreed.
 */
interface Differences {
  /** The state differs, but `stateHash` may have been edited, so this alone proves nothing. */
  state?: number;
  /** The results differ. This is not noted if their form has changed, too. */
  results?: number;
  /** The numbers in the results differ, in a way that no constant explains (witnesses.ts). */
  drift?: number;
  /** A difference that proves a fork without further evidence. */
  proof?: number;
}

const isOfResults = ([, aspect]: HashRow): boolean => [RESULTS, FORM, NUMBERS].includes(aspect);

export class ReplayCheck {
  readonly #parts: AuditParts;
  readonly #comparers: Comparers;
  readonly #budget: RoundBudget;
  readonly #differences = new Map<ComparedMachine, Differences>();
  /** The last round in which the state of each machine has agreed with the log. */
  readonly #agreedAt = new Map<ComparedMachine, number>();
  /**
   * The machines whose results have differed on every voter. A replay of such a machine need not give the same numbers.
   */
  readonly #varying = new Set<ComparedMachine>();
  /**
   * For each machine, the drift of its numbers from the results that one earlier process of this node reported. `boot`
   * names that process. Each process needs its own drift, since the results may contain the process id.
   */
  readonly #drifts = new Map<
    ComparedMachine,
    { readonly boot: number | undefined; readonly drift: NumberDrift }
  >();
  /** The machines whose hash has thrown, or was too slow. */
  readonly #unhashable = new Set<ComparedMachine>();
  /**
   * The rounds of the replay. They are kept apart from the rounds of `Comparison`, where any differing hash would count
   * as a fork.
   */
  #rounds: readonly Round[] = [];
  /** The state hashes that a `compare` value in this instance has asked for. */
  #asked: { readonly instanceId: number; readonly rows: HashRow[] } | undefined;
  #hashingMs = 0;
  #isJudging = false;
  /**
   * Whether this node still has to propose `isOff`: its comparison is turned off, and the log has hashes that no
   * `isOff` follows.
   */
  #owesNotice = false;

  constructor(parts: AuditParts, comparers: Comparers) {
    this.#parts = parts;
    this.#comparers = comparers;
    this.#budget = new RoundBudget(parts);
  }

  /**
   * Whether automatic checkpoints have to wait for this check. A checkpoint made earlier could preserve a wrongly
   * replayed state.
   */
  get holdsCheckpoints(): boolean {
    const { group, replayTo } = this.#parts;
    if (group.executor.executedUpTo >= replayTo) return this.#isJudging;
    return this.#comparers.machines.compared.some(({ replica }) => replica === undefined);
  }

  /** Takes the state hashes that a replayed `compare` value asks for, if any. Never rejects. */
  hash({ states }: Compare, instanceId: number): Promise<void> | undefined {
    if (states === undefined || this.#asked?.instanceId === instanceId) return undefined;
    const { group, groupCount } = this.#parts;
    const { rows } = (this.#asked = { instanceId, rows: [] });
    // Hash every round until the time for hashing is used up. After that, `admits` skips most rounds that are far from
    // the end of the replay.
    const isAdmitted =
      this.#budget.admits(instanceId) || this.#hashingMs < this.#comparers.stateRounds.limitMs / groupCount();
    const machines = this.#machines.filter(
      (each) =>
        states.includes(each.smId) &&
        each.hasStateHash &&
        (isAdmitted || this.#differences.has(each)) &&
        !this.#unhashable.has(each) &&
        !group.executor.contains(each.smId, instanceId - 1),
    );
    return machines.length === 0 ? undefined : this.#hashStates(machines, rows);
  }

  async #hashStates(machines: readonly ComparedMachine[], rows: HashRow[]): Promise<void> {
    const { clock } = this.#parts;
    for (const machine of machines) {
      const startMs = clock.monotonicMs();
      const isLate = (): boolean =>
        clock.monotonicMs() - startMs > LIMITS * this.#comparers.stateRounds.limitMs;
      const [row] = await machine.wholeState(isLate);
      this.#hashingMs += clock.monotonicMs() - startMs;
      if (row === undefined || isLate()) this.#unhashable.add(machine);
      if (row !== undefined) rows.push([row[0], row[1], `${row[2]}/periodic`, row[3]]);
    }
  }

  /**
   * Records this replica's hashes for a round of the replay. With `isThorough`, it also hashes the rows of small
   * databases.
   */
  began({ instanceId, checksum, voters, mine }: Round, isThorough: boolean): void {
    const round = new Round({ instanceId, checksum, voters });
    if (this.#asked?.instanceId === instanceId) round.mine.push(...this.#asked.rows);
    for (const machine of this.#machines) {
      const { smId } = machine;
      round.mine.push(...mine.filter((row) => row[0] === smId && isOfResults(row)).map(ofAnyCode));
      round.mine.push(...mine.filter((row) => row[0] === smId && isOfField(row[1])));
      const isAhead = this.#parts.group.executor.contains(smId, instanceId);
      if ((isThorough || this.#differences.has(machine)) && !isAhead && !round.has(smId, STATE))
        round.mine.push(...machine.smallState(this.#budget.workMax));
    }
    if (round.mine.length > 0) this.#rounds = [...this.#rounds, round].slice(-ROUNDS_KEPT);
  }

  /**
   * Compares a voter's report with the replay. Call it for every report, since the reports of the last replayed rounds
   * may come after the end of the replay.
   */
  heard(report: Hashes): void {
    const { group, replayTo } = this.#parts;
    if (report.instanceId > replayTo) return;
    if (group.tuning.compareIntervalMs === 0) this.#owesNotice ||= report.rows.some(isOfResults);
    const round = this.#rounds.find(({ instanceId }) => instanceId === report.instanceId);
    if (round?.checksum !== report.checksum) return;
    round.hear({ ...report, rows: report.rows.map((row) => (isOfResults(row) ? ofAnyCode(row) : row)) });
    const verdicts = round.verdicts();
    for (const machine of this.#machines) {
      const own = verdicts.filter(({ smId }) => smId === machine.smId);
      this.#weigh(machine, own, round);
    }
    if (this.#isJudging || ![...this.#differences.keys()].some((each) => this.#verdictOn(each))) return;
    this.#isJudging = true;
    const at = Math.max(replayTo, group.executor.executedUpTo);
    group.executor.between(() => this.#judge(), at).catch(() => (this.#isJudging = false));
  }

  #weigh(machine: ComparedMachine, verdicts: readonly RowVerdict[], round: Round): void {
    const { smId } = machine;
    const { instanceId } = round;
    const [state, results, form] = [STATE, RESULTS, FORM].map((name) =>
      verdicts.find(({ aspect }) => aspect === name),
    );
    const fields = verdictOfFields(verdicts);
    if (results?.kind === 'split') this.#varying.add(machine);
    if (instanceId <= (this.#agreedAt.get(machine) ?? 0)) return;
    if (state?.kind === 'agreed' || fields === 'equal') {
      this.#agreedAt.set(machine, instanceId);
      this.#differences.delete(machine);
      return;
    }
    const note = (kind: keyof Differences): void =>
      void this.#differences.set(machine, { [kind]: instanceId, ...this.#differences.get(machine) });
    if (state?.kind === 'outvoted') {
      // A different state is proof only if it was hashed in the same way: by Gaios, which hashes database rows itself,
      // or by the same `stateHash`. An edited `stateHash` may give another hash for the same state.
      const isSameHash = state.majority.every(({ hashCode }) => hashCode?.[smId] === machine.hashCode);
      note(machine.hasRows || machine.hashesCheckpoints || isSameHash ? 'proof' : 'state');
    }
    // Compare only with results that this node has itself returned before, since a result may contain its node's id.
    const before = results?.majority.find(({ nodeId }) => nodeId === this.#parts.self.nodeId);
    if (results?.kind !== 'outvoted' || before === undefined || form?.kind === 'outvoted') return;
    note('results');
    // A result may also contain its process id. So without a state hash, differing results count only if the class has
    // been edited.
    const isEdited = before.code[smId] !== machine.code;
    if (!(machine.lacksHash || machine.isLarge) || !isEdited || form?.kind !== 'agreed') return;
    if (fields === 'outvoted') return note('proof');
    // Ignore results that had an `smCtx`, which a replay lacks. They do count if another voter had the same results,
    // since that shows that they did not depend on the context.
    if (results.majority.length === 1 && round.hasAny(smId, CONTEXT)) return;
    if (this.#driftOf(machine, before.boot).shows(round, verdicts)) note('drift');
  }

  #driftOf(machine: ComparedMachine, boot: number | undefined): NumberDrift {
    const known = this.#drifts.get(machine);
    if (known !== undefined && known.boot === boot) return known.drift;
    const drift = new NumberDrift();
    this.#drifts.set(machine, { boot, drift });
    return drift;
  }

  /** Returns the instance of the round which proves that the replay differs from the original run, if there is one. */
  #verdictOn(machine: ComparedMachine): number | undefined {
    const { state, results, drift, proof } = this.#differences.get(machine) ?? {};
    return (
      proof ?? (results === undefined ? undefined : state) ?? (this.#varying.has(machine) ? undefined : drift)
    );
  }

  #judge(): void {
    this.#isJudging = false;
    for (const machine of this.#differences.keys()) {
      const instanceId = this.#verdictOn(machine);
      if (instanceId !== undefined) this.#comparers.forks.changedPast(machine, instanceId);
    }
  }

  /**
   * Proposes `isOff` after the replay, if this node owes it. That value records in the log that the comparison is
   * turned off, since the code may change while it is off. Called when further instances were executed.
   */
  progressed(): void {
    const { group, replayTo } = this.#parts;
    if (!this.#owesNotice || group.executor.executedUpTo < replayTo) return;
    this.#owesNotice = false;
    void proposeAuditValue(this.#parts, { kind: 'compare', isOff: true }).then(
      (end) => (this.#owesNotice = typeof end !== 'number'),
    );
  }

  /** Handles an `isOff` value in the log. No replay is checked against the rounds before that value. */
  turnedOff(): void {
    this.#owesNotice = false;
    this.forget();
  }

  /** Drops the rounds and differences so far. Call it when they say nothing about the present state any more. */
  forget(): void {
    this.#rounds = [];
    this.#differences.clear();
    this.#drifts.clear();
  }

  get #machines(): ComparedMachine[] {
    return this.#comparers.machines.used.filter(({ replica }) => replica === undefined);
  }
}
