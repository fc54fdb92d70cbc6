/**
 * Carries out one change of the membership, at any node, as a pure state machine. Its inputs are configurations, facts
 * about the nodes, and the outcomes of proposals. Its outputs are proposals, requests for facts, and progress events.
 *
 * The changer does not track which step it is at. After each executed configuration, it plans the remaining steps
 * again. So it does not matter who proposed a step: this node, the leader as one of its duties, or another node with
 * the same target. If the process ends, the steps that are done stay done, and repeating the request continues from
 * there.
 */

import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import type { Configuration } from '@gaios/core';
import type {
  ChangerEffects,
  ChangerOptions,
  ChangerOutcome,
  ProgressEvent,
  ProposalFate,
} from './changer-api.ts';
import type { GroupFacts, NodeReport } from './facts.ts';
import { newAddresses, shapeOf, toTarget, type Target } from './members.ts';
import { executedAt, isExecutedByQuorum, planMembership, unmetOf } from './plan.ts';
import { restOf } from './repeats.ts';
import { changeFor, readmissionOf, stepsTo, takingBack, type Step, type StepKind } from './steps.ts';
import { waitReason } from './wait-reason.ts';

/**
 * Errors after which the proposal is made again. A repeated change has no effect, since it names the version that it
 * was made from.
 */
const RETRIED: ReadonlySet<ErrorCode> = new Set([
  'TIMEOUT',
  'NO_QUORUM',
  'OVERLOADED',
  'NOT_EXECUTED',
  'RESULT_LOST',
  // This code means that an installed checkpoint has skipped the proposal.
  'OUTCOME_UNKNOWN',
  'GROUP_STALLED',
]);

interface Flight {
  readonly fromVersion: number;
  /** When to repeat the proposal after it has failed; Infinity while it is still in flight. */
  retryAtMs: number;
}

export class MembershipChanger {
  readonly #options: ChangerOptions;
  #deadlineMs: number;
  #nowMs: number;
  #factsAtMs: number;
  #configuration: Configuration | undefined;
  #facts: GroupFacts | undefined;
  /** The membership that the change leads to. It is undefined until the change is planned. */
  #target: Target | undefined;
  /** The reason for which the facts currently refuse the change, and since when there has been such a reason. */
  #refusal: { readonly error: GaiosError; readonly sinceMs: number } | undefined;
  /** The configurations that may come next without a conflict, keyed by `shapeOf`, and the step that leads to each. */
  #expected = new Map<string, StepKind | 'now'>();
  /**
   * The steps that this changer has proposed, keyed by `shapeOf`. Such a step may still be executed after a change of
   * leader has led to a different plan.
   */
  readonly #proposed = new Map<string, StepKind>();
  #flight: Flight | undefined;
  readonly #done: StepKind[] = [];
  /** The steps proposed from the present configuration. Each may still be executed, even if its proposal has failed. */
  readonly #undecided = new Set<StepKind>();
  /** Steps proposed here that may have been executed in a part of the log that this changer has not seen. */
  readonly #unseen: StepKind[] = [];
  #events: ProgressEvent[] = [];
  #lastReported = '';
  #last: ProgressEvent | undefined;
  #propose: ChangerEffects['propose'];
  #askFacts = true;
  #outcome: ChangerOutcome | undefined;
  #ended = false;

  constructor(options: ChangerOptions) {
    this.#options = options;
    this.#nowMs = options.startMs;
    this.#factsAtMs = options.startMs + options.factsIntervalMs;
    this.#deadlineMs = options.startMs + options.timeoutMs;
  }

  get ended(): boolean {
    return this.#ended;
  }

  /** When `tick` has to be called, monotonic ms. */
  get deadlineMs(): number {
    if (this.#ended) return Infinity;
    return Math.min(this.#deadlineMs, this.#factsAtMs, this.#flight?.retryAtMs ?? Infinity);
  }

  /**
   * Advances the change. Call this with each configuration that this node executes. The first call gives the
   * configuration from which the change starts.
   * @param mayHaveSkipped whether earlier configurations may have been missed, because this one comes from a checkpoint
   * or from another node
   */
  configured(configuration: Configuration, mayHaveSkipped = false): void {
    if (this.#ended || configuration.version <= (this.#configuration?.version ?? -1)) return;
    const before = this.#configuration;
    this.#configuration = configuration;
    if (this.#target !== undefined) this.#handleConfiguration(configuration, before, mayHaveSkipped);
    this.#advance();
  }

  facts(facts: GroupFacts): void {
    this.#facts = facts;
    if (facts.configuration !== undefined) this.configured(facts.configuration, true);
    this.#advance();
  }

  /** Call when the fate of the change that was proposed from this version is known. */
  proposed(fromVersion: number, fate: ProposalFate): void {
    if (this.#ended || this.#flight?.fromVersion !== fromVersion) return;
    if (fate.kind === 'executed') {
      // Fail, because the change was executed without effect. A new configuration is always reported before the fate,
      // and would have cleared `#flight`. So neither this change nor anybody else's has produced one.
      this.#undecided.clear();
      this.#fail(
        new GaiosError('VERSION_CONFLICT', 'the change was executed and changed nothing', this.#facing()),
      );
    } else if (RETRIED.has(fate.error.code)) {
      this.#flight.retryAtMs = this.#nowMs + this.#options.retryMs;
    } else {
      const { error } = fate;
      const facts = { ...error.facts, ...this.#facing().facts };
      this.#fail(new GaiosError(error.code, undefined, { facts, cause: error }));
    }
  }

  tick(nowMs: number): void {
    this.#nowMs = nowMs;
    if (this.#ended) return;
    if (nowMs >= this.#deadlineMs) {
      if (this.#refusal !== undefined) return this.#fail(this.#refusal.error);
      const detail = `the membership change did not finish in ${Math.round(this.#deadlineMs - this.#options.startMs)} ms: ${waitReason(this.#last, this.#configuration?.members ?? [], this.#options)}`;
      return this.#fail(new GaiosError('TIMEOUT', detail, this.#facing()));
    }
    if (nowMs >= this.#factsAtMs) {
      this.#factsAtMs = nowMs + this.#options.factsIntervalMs;
      this.#askFacts = true;
    }
    if (this.#flight !== undefined && nowMs >= this.#flight.retryAtMs) this.#flight = undefined;
    this.#advance();
  }

  /** The nodes that the next step waits for. After the last step, the voters that have yet to execute it. */
  get awaited(): readonly Pick<NodeReport, 'nodeId' | 'answers' | 'behind'>[] {
    const last = this.#last;
    if (last?.kind === 'waiting') return last.unmet.nodes;
    if (last?.kind !== 'settling') return [];
    return (this.#configuration?.members ?? []).flatMap(({ nodeId, role }) => {
      const { answers = false, executedUpTo = 0 } = this.#facts?.nodes.get(nodeId) ?? {};
      const behind = last.version - executedUpTo;
      return role === 'voter' && behind > 0 ? { nodeId, answers, behind } : [];
    });
  }

  /** Restarts the timeout. Call this when a node that the change waits for has made progress. */
  progressed(): void {
    this.#deadlineMs = this.#nowMs + this.#options.timeoutMs;
  }

  /** Ends the change with this error, because the caller no longer waits. Steps that are done stay done. */
  cancel(error: GaiosError): void {
    if (!this.#ended) this.#fail(this.#withSteps(error));
  }

  take(): ChangerEffects {
    const effects = {
      propose: this.#propose,
      askFacts: this.#askFacts && !this.#ended,
      events: this.#events,
      outcome: this.#outcome,
    };
    this.#propose = undefined;
    this.#askFacts = false;
    this.#events = [];
    this.#outcome = undefined;
    return effects;
  }

  #advance(): void {
    if (this.#ended || this.#configuration === undefined || this.#facts === undefined) return;
    try {
      const target = this.#target ?? this.#plan(this.#configuration, this.#facts);
      if (target !== undefined) this.#goOn(this.#configuration, this.#facts, target);
    } catch (error) {
      if (!(error instanceof GaiosError)) throw error;
      this.#fail(this.#target === undefined ? error : this.#withSteps(error));
    }
  }

  /**
   * Checks and plans the change, and returns its target. Nothing is proposed before this has succeeded. Returns
   * undefined if the change is refused for now, but later facts may still allow it.
   */
  #plan(configuration: Configuration, facts: GroupFacts): Target | undefined {
    const { operation, fromVersion, force, continues, readmit = [] } = this.#options.request;
    if (fromVersion !== undefined && fromVersion !== configuration.version) {
      const known = { expected: fromVersion, actual: configuration.version };
      throw new GaiosError('VERSION_CONFLICT', undefined, { facts: known });
    }
    const rest = continues === true ? restOf(configuration, operation) : operation;
    const nothing = { kind: 'changeMembership', target: toTarget(configuration.members) } as const;
    const plan = planMembership(configuration, rest ?? nothing, facts);
    this.#options.checkPeers?.(newAddresses(configuration, plan.target));
    // Ignore `LEARNER_BEHIND` if this change is ready to readmit the learner's disk. The binding is then all that the
    // learner lacks.
    const returns = plan.steps.some(
      (step) => readmissionOf(configuration, step, facts, readmit) !== undefined,
    );
    const refusal = plan.refusals.find(({ code }) => !returns || code !== 'LEARNER_BEHIND');
    const error = force === true ? undefined : (refusal ?? this.#options.refusal?.());
    if (error !== undefined && this.#mayPass(error)) return undefined;
    this.#events.push({ kind: 'planned', plan });
    if (error !== undefined) throw error;
    this.#refusal = undefined;
    this.#target = plan.target;
    this.#expect(configuration, plan.steps);
    return plan.target;
  }

  #mayPass(error: GaiosError): boolean {
    const { sinceMs = this.#nowMs } = this.#refusal ?? {};
    this.#refusal = { error, sinceMs };
    return this.#nowMs < sinceMs + (this.#options.refuseAfterMs ?? 0);
  }

  #steps(configuration: Configuration, target: Target, leader: number): Step[] {
    const isTakingBack = this.#options.request.operation.kind === 'takeBack';
    if (isTakingBack && configuration.outgoing !== undefined) return takingBack(target);
    return stepsTo(configuration, target, leader);
  }

  #goOn(configuration: Configuration, facts: GroupFacts, target: Target): void {
    const steps = this.#steps(configuration, target, facts.leader);
    this.#expect(configuration, steps);
    const [step] = steps;
    if (step === undefined) {
      const ready = target.map(({ nodeId }) => nodeId);
      return this.#readmits(configuration, { ready }, facts) ? undefined : this.#settle(configuration, facts);
    }
    // Only wait, since the leader takes these steps by itself (duties.ts).
    if (step.kind === 'handOver' || step.kind === 'leaveJoint') {
      return this.#tell({ kind: 'leaderToAct', step: step.kind });
    }
    if (this.#flight !== undefined || this.#readmits(configuration, step, facts)) return;
    // Treat a disk that this change will readmit like a disk that was never bound.
    const { force, readmit = [] } = this.#options.request;
    const formerDisks = (configuration.formerDisks ?? []).filter((disk) => !readmit.includes(disk));
    const unmet = unmetOf({ ...configuration, formerDisks }, step, facts, force);
    if (unmet !== undefined) return this.#tell({ kind: 'waiting', step: step.kind, unmet });
    if (this.#options.request.force !== true) this.#options.checkMembers?.(step.members);
    const { version: fromVersion } = configuration;
    this.#flight = { fromVersion, retryAtMs: Infinity };
    this.#propose = changeFor(configuration, step);
    this.#proposed.set(shapeOf(step), step.kind);
    this.#undecided.add(step.kind);
    this.#tell({ kind: 'proposing', step: step.kind, fromVersion });
  }

  /**
   * Proposes to bind the former disk of one of these nodes again, if the request allows that. Returns true if the step
   * must wait for such a readmission.
   */
  #readmits(configuration: Configuration, nodes: Pick<Step, 'ready'>, facts: GroupFacts): boolean {
    const readmission = readmissionOf(configuration, nodes, facts, this.#options.request.readmit ?? []);
    if (readmission === undefined) return false;
    if (this.#flight === undefined) this.#propose = readmission;
    this.#flight ??= { fromVersion: configuration.version, retryAtMs: Infinity };
    return true;
  }

  /**
   * Ends the change with success, but only once a quorum has executed it. Otherwise the user might stop the removed
   * nodes too early, and nobody could finish the change.
   */
  #settle(configuration: Configuration, facts: GroupFacts): void {
    if (isExecutedByQuorum(configuration, facts)) {
      this.#end({ ok: true, report: { configuration, steps: this.#done } });
    } else {
      const { version } = configuration;
      this.#tell({ kind: 'settling', version, executedAt: [...executedAt(configuration, facts)] });
    }
  }

  #expect(configuration: Configuration, steps: readonly Step[]): void {
    this.#expected = new Map<string, StepKind | 'now'>([
      ...this.#proposed,
      ...steps.filter(({ kind }) => kind !== 'handOver').map((step) => [shapeOf(step), step.kind] as const),
      // Two different steps may lead to the same shape. Add the undecided proposals last, so that such a configuration
      // is attributed to the step that is really under way.
      ...[...this.#proposed].filter(([, kind]) => this.#undecided.has(kind)),
      [shapeOf(configuration), 'now'],
    ]);
  }

  /**
   * Handles a new configuration. If it is not on the way to the target, somebody else has made a change, and this
   * change fails with a conflict. Binding another disk to a member keeps the shape (`shapeOf`), and so is no conflict.
   */
  #handleConfiguration(
    configuration: Configuration,
    before: Configuration | undefined,
    mayHaveSkipped: boolean,
  ): void {
    const { version } = configuration;
    const isOwn = this.#options.request.operation.kind === 'takeBack' || !isTakenBack(before, configuration);
    const step = isOwn ? this.#expected.get(shapeOf(configuration)) : undefined;
    if (mayHaveSkipped) this.#unseen.push(...[...this.#undecided].filter((each) => each !== step));
    this.#undecided.clear();
    this.#flight = undefined;
    this.#propose = undefined;
    if (step === undefined) {
      this.#fail(new GaiosError('VERSION_CONFLICT', undefined, this.#facing()));
    } else if (step !== 'now') {
      this.#done.push(step);
      this.#events.push({ kind: 'executed', step, version });
    }
  }

  /**
   * Emits a progress event, unless it repeats the last event. Otherwise there would be an event each time facts arrive.
   */
  #tell(event: ProgressEvent): void {
    const text = JSON.stringify(event, (key, value: unknown) => (key === 'behind' ? undefined : value));
    this.#last = event;
    if (text === this.#lastReported) return;
    this.#lastReported = text;
    this.#events.push(event);
  }

  #facing(): { readonly facts: Readonly<Record<string, unknown>> } {
    const { groupIdx } = this.#options;
    const { version, members, outgoing } = this.#configuration ?? {};
    return {
      facts: { groupIdx, version, members, outgoing, ...this.#stepsSoFar(), last: this.#lastReported },
    };
  }

  #stepsSoFar(): Record<'done' | 'unsure', StepKind[]> {
    return { done: [...this.#done], unsure: [...this.#unseen, ...this.#undecided] };
  }

  #withSteps({ code, message, facts, cause }: GaiosError): GaiosError {
    return new GaiosError(code, message, { facts: { ...facts, ...this.#stepsSoFar() }, cause });
  }

  #fail(error: GaiosError): void {
    this.#end({ ok: false, error });
  }

  #end(outcome: ChangerOutcome): void {
    this.#outcome = outcome;
    this.#ended = true;
    this.#propose = undefined;
  }
}

/**
 * Whether the group has just returned from a joint configuration to its old members (`takeBack`). The result has the
 * same shape as an earlier step of this change, but must not be mistaken for that step.
 */
const isTakenBack = (before: Configuration | undefined, { members, outgoing }: Configuration): boolean =>
  before?.outgoing !== undefined &&
  outgoing === undefined &&
  shapeOf({ members }) === shapeOf({ members: before.outgoing });
