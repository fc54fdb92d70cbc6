/**
 * The clients of a run. They call nodes at the times that the scenario gives, and report the answers to the checkers.
 */

import { GaiosError, type Outcome } from '@gaios/sm-base';
import {
  bounded,
  session,
  type Consistency,
  type Node,
  type ProposeResult,
  type ReadOptions,
  type ReadResult,
} from 'gaios/engine';
import { SeededRandom } from '../../ports/seeded-random.ts';
import { isOfMove } from '../checkers/calls.ts';
import type { ReadCall } from '../checkers/reads.ts';
import type { Route, Routes } from './routes.ts';
import type { SimNode } from './sim-node.ts';
import type { SlotMover } from './slot-mover.ts';
import { textOfResult, textOfValue, type Watcher } from './watcher.ts';
import type { ClientCall, Workload, WorkloadOperation } from '../workload/workload.ts';

/** When and where a client calls. The workload defines what the client calls. */
export interface PlannedOperation {
  readonly atMs: number;
  readonly nodeId: number;
  readonly groupIdx: number;
  /** Identifies the operation to the workload. */
  readonly index: number;
  readonly timeoutMs: number;
  /** The caller aborts after this time, ms; 0 means never. */
  readonly abortMs: number;
}

/** Number of clients per group that remember what they saw. */
const SESSIONS = 3;
/** Distance from the last seen instance to one that nobody can have seen yet. */
const AHEAD = 1_000_000;

/** Maximum number of operations of one run. Keeps the random streams of different seeds apart. */
const INDEX_MAX = 2 ** 20;

/** Each operation has its own stream, so that removing one does not change any other. */
export const randomOf = (seed: number, index: number): SeededRandom =>
  new SeededRandom(seed * INDEX_MAX + index);

export interface ClientCounts {
  proposals: number;
  acknowledged: number;
  notExecuted: number;
  unknown: number;
  reads: number;
  /** The node was not running. */
  skipped: number;
}

export interface ClientsParts {
  readonly seed: number;
  readonly workload: Workload;
  readonly watcher: Watcher;
  readonly routes: Routes;
  readonly slotMover: SlotMover;
  readonly setTimer: (delayMs: number, callback: () => void) => void;
}

type Propose = Extract<WorkloadOperation, { kind: 'propose' }>;
type Read = Extract<WorkloadOperation, { kind: 'read' }>;

/** A call at one place. If its slot has moved, another attempt follows. */
interface Attempt extends PlannedOperation, Route {
  /** When the whole call times out, in true time. */
  readonly endMs: number;
}

/** How long a call waits before it looks for its slot, ms. */
const FOLLOW_MS = 15;

/** What is requested from the node, and what the checker expects of the answer. */
interface Asked {
  readonly consistency: Consistency;
  readonly check: Omit<ReadCall, 'incarnation' | 'isBarrier'>;
}

export class Clients {
  readonly history: ClientCall[] = [];
  readonly counts: ClientCounts = {
    proposals: 0,
    acknowledged: 0,
    notExecuted: 0,
    unknown: 0,
    reads: 0,
    skipped: 0,
  };
  readonly #parts: ClientsParts;
  #now = 0;
  /** The last instance that each session saw, by group and session. */
  readonly #sessions = new Map<string, number>();
  /** Pending reads and searches for a slot, and the process that each one waits for. */
  readonly #reading = new Map<ClientCall, SimNode['process']>();

  constructor(parts: ClientsParts) {
    this.#parts = parts;
  }

  /** Number of reads that wait for a live process. */
  get openReads(): number {
    return [...this.#reading.values()].filter((process) => process?.isDead === false).length;
  }

  /**
   * Called at the end of a run. If no machine has executed a proposal, it had no effect, whatever its caller was told.
   */
  settle(): void {
    for (const call of this.history) {
      const { groupIdx, operation, returnedAt } = call;
      if (operation.kind !== 'propose' || returnedAt < Infinity) continue;
      const { operations } = this.#parts.watcher;
      if (operation.values.every((value) => operations.placeOf(groupIdx, textOfValue(value)) === undefined)) {
        call.refused = true;
      }
    }
  }

  /** If the process is paused, it receives the call when it resumes. */
  call(planned: PlannedOperation, at: SimNode): void {
    const { seed, workload, watcher, routes, slotMover } = this.#parts;
    const { node, process } = at;
    if (node === undefined || process === undefined || !at.isUp) {
      this.counts.skipped++;
      return;
    }
    const operation = routes.withKey(
      workload.operation(planned.index, randomOf(seed, planned.index)),
      planned.index,
    );
    let route: Route | undefined;
    watcher.check(() => void (route = routes.of(operation, planned.groupIdx, process)));
    if (route === undefined) return;
    if (route.place !== undefined) slotMover.use(operation.smId, route.place.slot);
    const open = { calledAt: ++this.#now, returnedAt: Infinity, refused: false, results: [], instanceId: 0 };
    const call: ClientCall = { groupIdx: route.groupIdx, operation, ...open };
    const attempt = { ...planned, ...route, endMs: watcher.nowMs + planned.timeoutMs };
    this.#attempt(attempt, at, node, call, () => {
      this.history.push(call);
      this.counts[operation.kind === 'propose' ? 'proposals' : 'reads']++;
    });
  }

  #attempt(planned: Attempt, at: SimNode, node: Node, call: ClientCall, onArrival: () => void): void {
    const { watcher } = this.#parts;
    const [{ groupIdx, index }, { operation }] = [planned, call];
    const arrived = (start: () => void): void =>
      at.process?.enter(() => {
        onArrival();
        start();
      });
    if (operation.kind === 'propose') return arrived(() => this.#propose(planned, at, node, call, operation));
    const asked = this.#levelOf(planned, operation);
    watcher.tell(
      at.nodeId,
      `client reads #${index} of group ${groupIdx}: ${JSON.stringify(asked.consistency)}`,
    );
    const { barrier: isBarrier = false } = operation;
    const { smId } = operation;
    watcher.check(() =>
      watcher.reads.began({ ...asked.check, incarnation: at.incarnation, isBarrier, smId }),
    );
    arrived(() => this.#read(planned, at, node, call, operation, asked));
  }

  /** Call after a refusal. Finds the slot, and makes another attempt there, unless the call's time is over. */
  #follow(refused: Attempt, at: SimNode, node: Node, call: ClientCall): void {
    const { watcher, routes, setTimer } = this.#parts;
    const [{ process }, { smId, kind }] = [at, call.operation];
    const leftMs = (): number => Math.ceil(refused.endMs - watcher.nowMs);
    if (process === undefined || refused.place === undefined) return;
    const { slot } = refused.place;
    const search = async (): Promise<void> => {
      const found =
        leftMs() > 0 && (await node.locateSlot(smId, slot, { timeoutMs: leftMs() }).catch(() => undefined));
      if (process.isDead) return;
      if (!found || leftMs() <= 0) {
        if (kind === 'propose') this.counts.notExecuted++;
        return void this.#reading.delete(call);
      }
      const route = { groupIdx: found.groupIdx, place: { slot, epoch: found.epoch } };
      routes.learn(process, smId, route);
      this.#attempt({ ...refused, ...route, timeoutMs: leftMs() }, at, node, call, () => {
        this.#reading.delete(call);
        Object.assign(call, { groupIdx: route.groupIdx, refused: false });
      });
    };
    this.#reading.set(call, process);
    setTimer(FOLLOW_MS, () => process.enter(() => void search()));
  }

  #propose(planned: Attempt, at: SimNode, node: Node, call: ClientCall, { smId, values }: Propose): void {
    const { watcher } = this.#parts;
    const { groupIdx, index: id } = planned;
    const { nodeId, process } = at;
    watcher.tell(nodeId, `client proposes #${id} to group ${groupIdx}`);
    const { incarnations: boot } = at;
    watcher.check(() => watcher.calls.began({ id, groupIdx, nodeId, boot, values: values.map(textOfValue) }));
    for (const value of values) watcher.observer?.proposed(groupIdx, value);
    const options = this.#callOptions(planned);
    const single = values.length === 1 && values[0] !== undefined ? values[0] : undefined;
    const proposed: Promise<ProposeResult[]> =
      single === undefined
        ? node.batchPropose(groupIdx, values, smId, options)
        : node.propose(groupIdx, single, smId, options).then((result) => [result]);
    flushAfterSome(node, id);
    // A process that died in the meantime answers nobody.
    const ifAlive =
      <T>(end: (value: T) => void) =>
      (value: T): void => {
        if (process?.isDead === false) end(value);
      };
    proposed.then(
      ifAlive((results) => this.#acknowledged(id, nodeId, call, results)),
      ifAlive((error: unknown) => {
        this.#failed(id, nodeId, call, error);
        if (isOfMove(failureOf(error).code)) this.#follow(planned, at, node, call);
      }),
    );
  }

  #acknowledged(id: number, nodeId: number, call: ClientCall, results: readonly ProposeResult[]): void {
    const { watcher } = this.#parts;
    this.counts.acknowledged++;
    call.returnedAt = ++this.#now;
    call.results = results.map(({ result }) => result);
    const told = results.map(({ instanceId, batchIndex, result }) => ({
      instanceId,
      batchIndex,
      result: textOfResult(result),
    }));
    this.#saw(call.groupIdx, id, told[0]?.instanceId ?? 0);
    watcher.tell(nodeId, `client: #${id} ok ${told[0]?.instanceId}.${told[0]?.batchIndex}`);
    watcher.check(() => watcher.calls.ended(id, { kind: 'ok', results: told }));
    watcher.check(() => this.#parts.workload.answered?.(call, id));
  }

  #failed(id: number, nodeId: number, call: ClientCall, error: unknown): void {
    const { watcher } = this.#parts;
    const { code, outcome } = failureOf(error);
    if (!isOfMove(code)) this.counts[outcome === 'not-executed' ? 'notExecuted' : 'unknown']++;
    call.refused = outcome === 'not-executed';
    watcher.tell(nodeId, `client: #${id} ${code} ${outcome}`);
    watcher.check(() => watcher.calls.ended(id, { kind: 'failed', code, outcome }));
  }

  #read(
    planned: Attempt,
    at: SimNode,
    node: Node,
    call: ClientCall,
    { smId, query, barrier = false }: Read,
    { consistency, check }: Asked,
  ): void {
    const { watcher } = this.#parts;
    const { groupIdx, index: id } = planned;
    const { nodeId, incarnation, process, disk } = at;
    this.#reading.set(call, process);
    const log = watcher.logs[groupIdx];
    const isRemoved = log?.knowsRemoval(nodeId, disk.storageId) === true;
    const answered = ({ instanceId, result }: ReadResult): void => {
      if (process?.isDead !== false) return;
      this.#reading.delete(call);
      call.returnedAt = ++this.#now;
      call.results = [result];
      call.instanceId = instanceId;
      if (check.level === 'session') this.#saw(groupIdx, id, instanceId);
      watcher.tell(nodeId, `client: #${id} read at ${instanceId}: ${textOfResult(result)}`);
      watcher.check(() => watcher.reads.answered(id, instanceId, watcher.nowMs, isRemoved));
      watcher.check(() => this.#parts.workload.answered?.(call, id));
    };
    const failed = (error: unknown): void => {
      if (process?.isDead !== false) return;
      this.#reading.delete(call);
      call.refused = true;
      const { code } = failureOf(error);
      watcher.tell(nodeId, `client: #${id} ${code}`);
      // The disk has nothing of the group yet. The node has to learn from its directory or its peers that it is a member.
      const isNew =
        (code === 'UNKNOWN_GROUP' ||
          (code === 'NOT_A_MEMBER' &&
            watcher.observer?.isToldOutside({ nodeId, incarnation }, groupIdx) !== false)) &&
        log?.chosenUpTo(nodeId, disk.storageId) === 0;
      // The directory has taken the group from this node, or is just giving it back.
      const isMoved =
        ['NOT_A_MEMBER', 'UNKNOWN_GROUP'].includes(code) &&
        node.status().groups.every((each) => each.groupIdx !== groupIdx);
      const isOut = code === 'NOT_A_MEMBER' && log?.removalOf(nodeId) !== undefined;
      // The slot is elsewhere, or the replica cannot tell yet where it is.
      const isAway = planned.place !== undefined && (isOfMove(code) || code === 'UNAVAILABLE');
      watcher.check(() => watcher.reads.failed(id, isNew || isMoved || isOut || isAway ? 'NO_QUORUM' : code));
      if (isAway) this.#follow(planned, at, node, call);
    };
    const options = { consistency, ...this.#callOptions(planned) };
    const asked: Promise<ReadResult> = barrier
      ? node.readBarrier(groupIdx, options).then((instanceId) => ({ instanceId, result: undefined }))
      : node.read(groupIdx, smId, query, options);
    flushAfterSome(node, id);
    asked.then(answered, failed);
  }

  #levelOf({ groupIdx, index: id }: PlannedOperation, { consistency }: Read): Asked {
    const { watcher } = this.#parts;
    const historyId = watcher.logs[groupIdx]?.historyId ?? 0;
    const check = { id, groupIdx, calledMs: watcher.nowMs, boundMs: 0, sawUpTo: 0, isForeign: false };
    // A user whose clocks exceed their bound does not ask for leases.
    if (consistency === 'lease' && !watcher.leases) consistency = 'linearizable';
    if (typeof consistency === 'string') return { consistency, check: { ...check, level: consistency } };
    if (consistency.level === 'bounded') {
      const { ms } = consistency;
      return { consistency: bounded(ms), check: { ...check, level: 'bounded', boundMs: ms } };
    }
    // Before a group is bootstrapped, there are no sessions of it.
    if (historyId === 0) return { consistency: 'local', check: { ...check, level: 'local' } };
    const isForeign = consistency.of === 'foreign';
    const sawUpTo =
      (this.#sessions.get(sessionOf(groupIdx, id)) ?? 0) + (consistency.of === 'ahead' ? AHEAD : 0);
    return {
      consistency: session(isForeign ? historyId + 1 : historyId, groupIdx, sawUpTo),
      check: { ...check, level: 'session', sawUpTo, isForeign },
    };
  }

  #saw(groupIdx: number, id: number, instanceId: number): void {
    const key = sessionOf(groupIdx, id);
    this.#sessions.set(key, Math.max(this.#sessions.get(key) ?? 0, instanceId));
  }

  #callOptions({ timeoutMs, abortMs, place }: Attempt): Pick<ReadOptions, 'timeoutMs' | 'signal' | 'place'> {
    const options = { timeoutMs, ...(place && { place }) };
    if (abortMs === 0) return options;
    const controller = new AbortController();
    this.#parts.setTimer(abortMs, () => controller.abort());
    return { ...options, signal: controller.signal };
  }
}

const sessionOf = (groupIdx: number, id: number): string => `${groupIdx}/${id % SESSIONS}`;

const failureOf = (error: unknown): { code: string; outcome: Outcome | undefined } =>
  error instanceof GaiosError
    ? { code: error.code, outcome: error.outcome }
    : { code: String(error), outcome: undefined };

/** So that turns also end early, as they do in services that gather their calls themselves. */
const flushAfterSome = (node: { flush(): void }, id: number): void => {
  if (id % 5 === 0) node.flush();
};
