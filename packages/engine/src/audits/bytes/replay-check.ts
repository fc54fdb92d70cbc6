/**
 * Checks the replay of the machines on bytes at a start against the hashes in the log, so that an edited `execute` cannot change
 * what was acknowledged (docs/forks.md, "A replay that differs"). The verdict falls at the end of the replay, since a later
 * state that agrees clears all differences before it. Unlike the other verdicts, this one may stop every replica.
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

/** How long one hash may take, in limits of a hash in a running group. No caller waits for a replay. */
const LIMITS = 4;

interface Comparers {
  readonly machines: ComparedMachines;
  readonly stateRounds: StateRounds;
  readonly forks: Forks;
}

/** The first rounds in which a machine has differed from the log, since its state has last agreed. */
interface Differences {
  /** Its state, by any `stateHash`. */
  state?: number;
  /** Its results, unless their form has changed, too. */
  results?: number;
  /** The numbers in its results, in a way that no constant explains (witnesses.ts). */
  drift?: number;
  /** A difference that needs no further witness. */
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
  /** The machines whose results have differed on every voter. Their numbers need not replay alike. */
  readonly #varying = new Set<ComparedMachine>();
  /** Of the start of this node whose results each machine has last differed from. Another start may have had another process id. */
  readonly #drifts = new Map<
    ComparedMachine,
    { readonly boot: number | undefined; readonly drift: NumberDrift }
  >();
  /** The machines whose hash has thrown, or was too slow. */
  readonly #unhashable = new Set<ComparedMachine>();
  /** They are apart from the rounds of the comparison, in which any other hash would be a fork. */
  #rounds: readonly Round[] = [];
  /** The hashes that a value of this instance has asked for. */
  #asked: { readonly instanceId: number; readonly rows: HashRow[] } | undefined;
  #hashingMs = 0;
  #isJudging = false;
  /** Whether the comparison is turned off, and the log has hashes that no `isOff` follows. */
  #owesNotice = false;

  constructor(parts: AuditParts, comparers: Comparers) {
    this.#parts = parts;
    this.#comparers = comparers;
    this.#budget = new RoundBudget(parts);
  }

  /** Whether no automatic checkpoint may be made yet, since it could keep a past that has changed. */
  get holdsCheckpoints(): boolean {
    const { group, replayTo } = this.#parts;
    if (group.executor.executedUpTo >= replayTo) return this.#isJudging;
    return this.#comparers.machines.compared.some(({ replica }) => replica === undefined);
  }

  /** A value of the replay that may have asked for hashes is being executed. Never rejects. */
  hash({ states }: Compare, instanceId: number): Promise<void> | undefined {
    if (states === undefined || this.#asked?.instanceId === instanceId) return undefined;
    const { group, groupCount } = this.#parts;
    const { rows } = (this.#asked = { instanceId, rows: [] });
    // When its time is used up, a replay hashes fewer and fewer of the rounds that are far from its end.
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

  /** A round of the replay has begun. `isThorough`: it may hash the rows of small databases. */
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

  /** Call for each report. Those of the last rounds may come after the end of the replay. */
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
      // Gaios hashes rows by itself. An edited `stateHash` may give another hash for the same state.
      const isSameHash = state.majority.every(({ hashCode }) => hashCode?.[smId] === machine.hashCode);
      note(machine.hasRows || machine.hashesCheckpoints || isSameHash ? 'proof' : 'state');
    }
    // A result may name its node, so only the results that this node has itself returned count.
    const before = results?.majority.find(({ nodeId }) => nodeId === this.#parts.self.nodeId);
    if (results?.kind !== 'outvoted' || before === undefined || form?.kind === 'outvoted') return;
    note('results');
    // A result may also name its process. So without a hash, only an edit of the class is held against the replay.
    const isEdited = before.code[smId] !== machine.code;
    if (!(machine.lacksHash || machine.isLarge) || !isEdited || form?.kind !== 'agreed') return;
    if (fields === 'outvoted') return note('proof');
    // A replay has no `smCtx`. Another voter with the same results shows that they did not depend on it.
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

  /** The round that shows that the past has changed, if there is one. */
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

  /** Further instances were executed. Records in the log that the comparison is turned off, since the code may change meanwhile. */
  progressed(): void {
    const { group, replayTo } = this.#parts;
    if (!this.#owesNotice || group.executor.executedUpTo < replayTo) return;
    this.#owesNotice = false;
    void proposeAuditValue(this.#parts, { kind: 'compare', isOff: true }).then(
      (end) => (this.#owesNotice = typeof end !== 'number'),
    );
  }

  /** That record is being executed. */
  turnedOff(): void {
    this.#owesNotice = false;
    this.forget();
  }

  /** The rounds so far say nothing about the present state. */
  forget(): void {
    this.#rounds = [];
    this.#differences.clear();
    this.#drifts.clear();
  }

  get #machines(): ComparedMachine[] {
    return this.#comparers.machines.used.filter(({ replica }) => replica === undefined);
  }
}
