/**
 * Decides where a view runs: on the event loop, there under a time limit, or in a reader (packages/typed/serving/README.md,
 * "Readers").
 */

import type { Definition, ViewQuery } from '@gaios/machine';
import { sharedFileOf, type SharedFile } from '@gaios/sm-base/internal';
import { GaiosError } from '@gaios/sm-base';
import type { Lane, TimeLeft } from '@gaios/engine/internal';
import type { MachinesContext } from '@gaios/services/internal';
import { WorkMeter } from './work-meter.ts';
import type { HandlerTimes } from '../load/handler-times.ts';
import type { LocalMachine } from '../local-machine.ts';
import { GroupQuery } from './group-query.ts';
import { ReaderPool, type JobEnd } from './reader-pool.ts';
import { SlowViews } from './slow-views.ts';
import { replyOf, type ViewAnswer, type ViewJob } from './view-job.ts';

/** The time limit of a view in memory that is sent again, ms. Peers and clients wait twice as long for a silent node. */
export const REPEATED_VIEW_MS = 500;

export interface ViewCall {
  readonly machine: LocalMachine & { readonly times: HandlerTimes };
  /** The version that has checked the argument. */
  readonly definition: Definition;
  readonly query: ViewQuery;
  /** The field `silences` of the request. */
  readonly unansweredAttempts: number | undefined;
  readonly left: TimeLeft;
  /** Where the view waits for its turn. */
  readonly lane?: Lane;
  /** The time that it may still run in readers; each run is deducted. With it, `left` limits only the waits. */
  readonly budget?: { leftMs: number };
  /** Runs a query on the present state, for a caller that has passed a read barrier itself. A reader does not use it. */
  readonly now?: (query: ViewQuery) => unknown;
}

interface Answered {
  readonly result: unknown;
}

export class Views {
  readonly #context: MachinesContext;
  readonly #pool: ReaderPool | undefined;
  readonly #slow = new SlowViews();
  readonly #meter = new WorkMeter();
  #hasWarned = false;

  constructor(context: MachinesContext) {
    const { startReader: start, clock, options, telemetry } = context;
    const { readersMax } = options.tuning;
    const failedToStart = ({ message }: GaiosError): void => telemetry.log('error', message, {});
    this.#context = context;
    if (start !== undefined && readersMax > 0)
      this.#pool = new ReaderPool({ start, readersMax, clock, failedToStart });
  }

  /** The pool of readers, or undefined if this node has none. */
  get pool(): ReaderPool | undefined {
    return this.#pool;
  }

  /** A linearizable read, whose result is the reply. May also throw. */
  read(call: ViewCall): Promise<Answered> {
    const { machine, definition, query } = call;
    // A debugger does not reach into a reader.
    if (this.#context.isRealTime !== true || machine.shared.userCode.isDebugged) return onNode(call, query);
    const unansweredAttempts = this.#unansweredAttemptsOf(call);
    const run = { kind: 'view', smId: definition.smId, name: query.name } as const;
    if (machine.shared.userCode.isRefused(run, definition.release?.hash))
      throw failed(
        call,
        'is refused, since its late work has ended an earlier process. Deploy a fix',
        'TIME_LIMIT',
      );
    if (!machine.replica.hasFiles)
      return unansweredAttempts === 0 ? onNode(call, query) : this.#limited(call);
    const pool = definition.release && this.#pool;
    if (pool !== undefined)
      return this.isForReader(call) ? this.#inReader(call, pool) : this.#timed(call, pool);
    if (definition.release !== undefined) this.#warnOfBundle();
    if (unansweredAttempts <= 1) return onNode(call, query);
    throw new GaiosError(
      'NOT_DEPLOYED',
      'this node has no reader for a view that may have blocked two nodes',
      { facts: { hasNoReader: true } },
    );
  }

  /**
   * Runs a view synchronously, if the call has `now` and is not for a reader. That saves the promises of `read` and its
   * derived query, which cost more than a quick view does. Returns undefined if the call needs `read`.
   */
  readAtOnce(call: ViewCall): unknown {
    const { machine, definition } = call;
    if (this.#unansweredAttemptsOf(call) > 0) return undefined;
    if (this.#context.isRealTime === true && definition.release !== undefined && machine.replica.hasFiles) {
      if (this.#pool === undefined) this.#warnOfBundle();
      else this.#measure(call);
    }
    try {
      return call.now?.(call.query);
    } finally {
      machine.times.onEnded = undefined;
    }
  }

  /** Whether `read` would use a reader now. */
  isForReader(call: ViewCall): boolean {
    const { machine, definition } = call;
    if (this.#context.isRealTime !== true || this.#pool === undefined || machine.shared.userCode.isDebugged)
      return false;
    if (definition.release === undefined || !machine.replica.hasFiles) return false;
    return this.#unansweredAttemptsOf(call) > 0 || this.#needsReader(call);
  }

  /** Resolves when all readers have ended. Undefined if this node has none. */
  close(): Promise<void> | undefined {
    return this.#pool?.close();
  }

  #warnOfBundle(): void {
    const { options, telemetry } = this.#context;
    if (this.#hasWarned || options.tuning.readersMax === 0) return;
    this.#hasWarned = true;
    const message =
      'slow views will block this node, since readers need a file that a bundle lacks: keep gaios out of the bundle (--packages=external)';
    telemetry.log('warn', message, {});
  }

  /**
   * Callers over HTTP do not count their attempts, so the node remembers the view that has ended its process.
   */
  #unansweredAttemptsOf({
    machine,
    definition: { smId, release },
    query,
    unansweredAttempts,
  }: ViewCall): number {
    const { userCode } = machine.shared;
    if (userCode.hasEndedProcess('view', smId, query.name, release?.hash)) return unansweredAttempts || 1;
    return unansweredAttempts ?? 0;
  }

  #needsReader({ definition, query: { name } }: ViewCall): boolean {
    return definition.member('view', name).inReader === true || this.#slow.has(classOf(definition), name);
  }

  async #limited(call: ViewCall): Promise<Answered> {
    let isStopped = false;
    const answered = await readAround(call, (handler) => {
      // In development, the handler runs twice.
      const ended = isStopped ? undefined : call.machine.shared.userCode.within(REPEATED_VIEW_MS, handler);
      isStopped = ended === undefined;
      return ended?.result;
    });
    if (!isStopped) return answered;
    const what = `was stopped after ${REPEATED_VIEW_MS} ms, since it may have blocked another node. Make it faster`;
    throw failed(call, what, 'TIME_LIMIT');
  }

  /** The view is about to run on the node. */
  #measure(call: ViewCall): void {
    this.#meter.begin(this.#context.clock.monotonicMs());
    call.machine.times.onEnded = (ms) => this.#ranOnNode(call, ms);
  }

  #ranOnNode(call: ViewCall, ms: number): void {
    if (!this.#slow.ranOnNode(classOf(call.definition), call.query.name, ms, this.#meter)) return;
    const fields = { durationMs: Math.round(ms), ...call.machine.facts };
    this.#context.telemetry.log('info', `${nameOf(call)} runs in a reader from now on`, fields);
  }

  async #timed(call: ViewCall, pool: ReaderPool): Promise<Answered> {
    let isPassedOn = false;
    const answered = await readAround(call, (handler) => {
      // Another call of it may have turned out slow while this one waited for its read index.
      if ((isPassedOn ||= this.#needsReader(call))) return undefined;
      this.#measure(call);
      return handler();
    });
    return isPassedOn ? this.#inReader(call, pool) : answered;
  }

  /** The reader takes its snapshot after the barrier, so the snapshot has all that the read index covers. */
  async #inReader(call: ViewCall, pool: ReaderPool): Promise<Answered> {
    const { machine, query, left, lane } = call;
    for (let deaths = 0; ;) {
      machine.check();
      // Before the barrier, since a file that is loaded later may have an earlier state.
      const file = sharedFileOf(machine.replica.definition.machine, machine.group.groupIdx);
      if (file === undefined) return machine.read(left(), query, lane);
      await machine.read(left());
      machine.group.viewed();
      const end = await this.#job(call, pool, file);
      // The replica may have been found to differ from the others meanwhile.
      machine.check();
      if (file.isReplaced) continue;
      if (end.kind === 'answered') return { result: replyOf(end.answer as ViewAnswer) };
      // The first time, someone else may have killed it.
      if (end.kind === 'died' && ++deaths > 1)
        throw failed(
          call,
          `has ended two readers (${end.reason}), perhaps for lack of memory`,
          'READER_DIED',
        );
      const why =
        end.kind === 'died' ? `its reader has died (${end.reason})` : 'readerWalBytesMax was reached';
      this.#context.telemetry.log('warn', `${nameOf(call)} begins again, since ${why}`, machine.facts);
    }
  }

  /** Records the time of the run, also if it is cut short. */
  async #job(
    { machine, definition, query, left, budget }: ViewCall,
    pool: ReaderPool,
    file: SharedFile,
  ): Promise<JobEnd> {
    const { clock } = this.#context;
    const job: ViewJob = { source: file.source, query: { ...query, gid: query.gid } };
    let beganMs: number | undefined;
    let answer: ViewAnswer | undefined;
    try {
      const began = (): void => void (beganMs = clock.monotonicMs());
      const end = await pool.run(file, job, { began, runMs: budget?.leftMs, ...left() });
      if (end.kind === 'answered') answer = end.answer as ViewAnswer;
      if (answer !== undefined && answer.reply === undefined) file.failed(answer.failure.facts);
      return end;
    } finally {
      if (beganMs !== undefined) {
        const ms = answer?.tookMs ?? clock.monotonicMs() - beganMs;
        if (budget !== undefined)
          budget.leftMs = Math.max(1, budget.leftMs - (clock.monotonicMs() - beganMs));
        machine.times.ran('view', query.name, query.caller, ms, answer?.reply);
        this.#slow.ranInReader(classOf(definition), query.name, answer?.tookMs ?? Infinity);
      }
    }
  }
}

const classOf = ({ machine }: Definition): object => machine.constructor;

const nameOf = ({ definition, query }: ViewCall): string => `the view ${definition.name}.${query.name}`;

const onNode = ({ machine, left, now, lane }: ViewCall, query: ViewQuery): Promise<Answered> =>
  now === undefined ? machine.read(left(), query, lane) : Promise.resolve({ result: now(query) });

/** Runs a view on the node, inside `around`. */
const readAround = (call: ViewCall, around: ViewQuery['around']): Promise<Answered> =>
  onNode(call, new GroupQuery(call.machine.group, call.query, around));

const failed = (call: ViewCall, what: string, reason: string): GaiosError =>
  new GaiosError('MACHINE_QUERY_FAILED', `${nameOf(call)} ${what}`, {
    facts: { name: call.query.name, reason, ...call.machine.facts },
  });
