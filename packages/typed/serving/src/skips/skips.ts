/** What a node does about handlers that cannot finish (docs/internals/machines.md, "Skips"). It connects the files of this folder. */

import type { Due, ControlledGroup } from '@gaios/engine/internal';
import type { AttemptOptions, MachineTarget } from '@gaios/handles/internal';
import { hasApplied } from '@gaios/machine/internal';
import { GaiosError, NO_BYTES, printable } from '@gaios/sm-base';
import type {
  GivenUpHandler,
  SkipChoices,
  SkipResult,
  Watchdog,
  MachinesContext,
  PeerHandler,
  SkipRecord,
} from '@gaios/services/internal';
import { checkChoices, SkipCommand } from './command.ts';
import { DurableLedger } from './durable-ledger.ts';
import { EXCHANGE_TOPIC, SkipExchange, type AskPeer } from './exchange.ts';
import { SkipFilter, type ControlledMachine } from './skip-filter.ts';
import type { OpenLedger } from './ledger-file.ts';
import { withoutStuck, withSkips, type StuckHandler } from './ledger.ts';
import { isQuestion, MEMBER_TOPIC, SkipAcceptor, type Answer, type Question } from './member.ts';

export interface SkipsParts extends OpenLedger {
  readonly watchdog: Watchdog | undefined;
}

export interface PeerTopics {
  readonly askPeer: AskPeer;
  answerPeers(topic: string, handler: PeerHandler): void;
}

/** Four rounds of questions and the exchange share the time of the command. */
const ROUNDS = 5;
const NUDGE_MS = 2_000;

export class SkipCoordinator implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #context: MachinesContext<ControlledGroup>;
  readonly #parts: SkipsParts;
  readonly #peers: PeerTopics;
  readonly #ledger: DurableLedger;
  readonly #exchange: SkipExchange;
  /** The filters of the machines, by group. */
  readonly #filters = new Map<number, readonly SkipFilter[]>();
  /** The skips for which this process has looked at the state. */
  readonly #checked = new Set<SkipRecord>();
  /** The groups that reload because of a skip. */
  readonly #reloading = new Set<ControlledGroup>();

  constructor(context: MachinesContext<ControlledGroup>, parts: SkipsParts, peers: PeerTopics) {
    this.#context = context;
    this.#parts = parts;
    this.#peers = peers;
    this.#ledger = new DurableLedger(context, parts, () => this.#written());
    this.#exchange = new SkipExchange(context, this.#ledger, (...call) => peers.askPeer(...call));
    peers.answerPeers(EXCHANGE_TOPIC, this.#exchange);
    peers.answerPeers(MEMBER_TOPIC, {
      accepts: isQuestion,
      answer: (body) => this.#answer(body as Question),
    });
  }

  /** All that the cluster has decided, as far as this node knows. */
  get records(): readonly SkipRecord[] {
    return this.#ledger.newest.skips;
  }

  /** Call it before the machine executes anything. Undefined for a machine that is not strict. */
  filterFor(machine: ControlledMachine): SkipFilter | undefined {
    const { group, replica } = machine;
    const { groupIdx } = group;
    const filter = new SkipFilter(machine, this.#ledger, this.#parts.endOf(groupIdx), this.#parts.watchdog);
    replica.skipping.source = filter;
    this.#filters.set(groupIdx, [...(this.#filters.get(groupIdx) ?? []), filter]);
    // A promise binds only this disk. So until the skip is recorded, no other disk may get the entry from here.
    const isPromised = (each: StuckHandler): boolean =>
      each.groupIdx === groupIdx && each.ballot !== undefined && each.instanceId <= group.view.chosenUpTo;
    group.servesLogTo = (peer) =>
      this.#exchange.hasAll(peer, groupIdx) && !this.#ledger.newest.suspects.some(isPromised);
    return filter;
  }

  /** Returns the handlers that this replica of a group has given up. */
  givenUp(groupIdx: number): GivenUpHandler[] {
    const filters = this.#filters.get(groupIdx) ?? [];
    return filters.flatMap((filter) => filter.waitsAt.map((each) => filter.describe(each)));
  }

  /** See `MachineAdmin.skip`. */
  async skip(
    target: MachineTarget,
    choices: SkipChoices,
    { timeoutMs }: AttemptOptions,
  ): Promise<SkipResult> {
    const { refuse = false } = choices;
    checkChoices(choices);
    const filter = this.#filterAt(target);
    const { nodeId, peers, telemetry } = this.#context;
    const ask = async (to: number, question: Question): Promise<Answer> => {
      if (to === nodeId) return this.#answer(question);
      if (!peers.liveness.isUp(to)) throw new GaiosError('UNAVAILABLE', 'it is down');
      return (await this.#peers.askPeer(to, MEMBER_TOPIC, question, {
        timeoutMs: timeoutMs / ROUNDS,
      })) as Answer;
    };
    const record = async (skips: readonly SkipRecord[]): Promise<void> => {
      this.#ledger.change(withSkips(this.#ledger.newest, skips));
      await this.#ledger.synced();
      await this.#exchange.spread();
    };
    const { group } = filter.machine;
    const describe = filter.describe.bind(filter);
    const result = await new SkipCommand(
      { group, nodeId, smId: target.smId, ask, describe, record },
      choices,
    ).run();
    const { outcome, handlers, risks } = result;
    for (const { smId, name, instanceId } of outcome === 'skipped' ? handlers : [])
      telemetry.log('warn', 'an operator has skipped a handler', {
        groupIdx: group.groupIdx,
        smId,
        name,
        instanceId,
        refuse,
        risks,
      });
    return result;
  }

  /** The group has executed something. */
  changed(groupIdx: number): void {
    const { newest } = this.#ledger;
    if (newest.suspects.length === 0 && newest.skips.length === this.#checked.size) return;
    const { executedUpTo = 0 } = this.#context.groups.at(groupIdx)?.executor ?? {};
    const isPassed = (each: Pick<SkipRecord, 'groupIdx' | 'instanceId'>): boolean =>
      each.groupIdx === groupIdx && each.instanceId <= executedUpTo;
    this.#ledger.change(withoutStuck(newest, isPassed));
    for (const skip of newest.skips) if (isPassed(skip) && !this.#checked.has(skip)) this.#check(skip);
  }

  /** The group has left this node, or was destroyed. */
  ended(groupIdx: number): void {
    this.#filters.delete(groupIdx);
    this.#ledger.change(withoutStuck(this.#ledger.newest, (each) => each.groupIdx === groupIdx));
  }

  peerUp(nodeId: number): void {
    this.#exchange.peerUp(nodeId);
  }

  /** Ends the exchange with the peers, and the timers. The file stays open, because the groups may still execute. */
  stop(): void {
    this.#exchange.close();
    this.#reloading.clear();
    this.#context.deadlines.remove(this);
  }

  /** Closes the file, after the groups have stopped. */
  async close(): Promise<void> {
    await this.#ledger.close();
  }

  /** A replica that reloads needs a checkpoint beyond what it has executed. In an idle group, there would be none. */
  onDue(): void {
    const { clock, deadlines } = this.#context;
    for (const group of this.#reloading) {
      if (group.isStopped || !group.executor.awaitsCheckpoint) this.#reloading.delete(group);
      else if (group.view.chosenUpTo <= group.executor.executedUpTo) nudge(group).catch(() => {});
    }
    if (this.#reloading.size > 0) deadlines.set(this, clock.monotonicMs() + NUDGE_MS);
  }

  #written(): void {
    void this.#exchange.spread();
    for (const [groupIdx, filters] of this.#filters) {
      for (const filter of filters) filter.ledgerChanged();
      const executor = this.#context.groups.at(groupIdx)?.executor;
      if (executor?.stall !== undefined) executor.retry();
      this.changed(groupIdx);
    }
  }

  /**
   * Checks that this replica has applied a skip, and makes it load another state if not. That happens only once in a
   * process. If the next state lacks the skip, too, the comparison of replicas decides.
   */
  #check(skip: SkipRecord): void {
    const { groupIdx, smId, name, gid } = skip;
    const machine = this.#filters
      .get(groupIdx)
      ?.find((filter) => filter.machine.replica.smId === smId)?.machine;
    if (machine === undefined || machine.group.executor.isRestoring) return;
    const { group } = machine;
    const isApplied =
      group.historyId !== gid ||
      machine.peek((replica) => replica.read(groupIdx, (store) => hasApplied(store, skip)));
    if (isApplied === undefined) return;
    this.#checked.add(skip);
    if (isApplied) return this.#endReplays(machine, skip);
    const detail = printable(
      `this replica has executed ${machine.replica.name}.${name}, which an operator has skipped, and loads the state of the others`,
    );
    const error = new GaiosError('REPLICA_DIFFERS', detail, {
      facts: { groupIdx, smId, instanceId: skip.instanceId },
    });
    const halt = (): void => {
      group.awaitCheckpoint(group.executor.executedUpTo + 1, error, 'suspect');
      this.#reloading.add(group);
      this.onDue();
    };
    group.executor.between(halt).catch(() => this.#checked.delete(skip));
  }

  /** A machine in memory replays its log at each start. Behind a checkpoint, it keeps the skip even if the file is lost (K7). */
  #endReplays({ replica }: ControlledMachine, { groupIdx, instanceId }: SkipRecord): void {
    const newest = this.#context.checkpointsOf(groupIdx)?.stored.at(-1)?.instanceId ?? 0;
    if (!replica.hasFiles && newest < instanceId) this.#context.wantsCheckpoint(groupIdx, instanceId);
  }

  async #answer(question: Question): Promise<Answer> {
    return new SkipAcceptor(this.#filterAt(question), this.#ledger).answer(question);
  }

  /** @throws GaiosError UNKNOWN_STATE_MACHINE, and why the group does not run here */
  #filterAt({ groupIdx, smId }: MachineTarget): SkipFilter {
    const group = this.#context.groups.at(groupIdx);
    if (group === undefined) throw this.#context.directory.absence(groupIdx);
    if (group.isStopped) throw group.refusal(false) as GaiosError;
    const filter = this.#filters.get(groupIdx)?.find(({ machine }) => machine.replica.smId === smId);
    if (filter !== undefined) return filter;
    const detail = `group ${groupIdx} has no StrictMachine or StrictSqliteMachine with the id ${smId} here, and only their handlers can be skipped`;
    throw new GaiosError('UNKNOWN_STATE_MACHINE', detail, { facts: { groupIdx, smId } });
  }
}

/** Adds an empty value to the log. A stalled replica never hears of its outcome. */
const nudge = async (group: ControlledGroup): Promise<unknown> =>
  group.proposals.propose({ smId: 0, payload: NO_BYTES }, { timeoutMs: NUDGE_MS }, true);
