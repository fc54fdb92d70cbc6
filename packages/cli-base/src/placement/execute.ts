/**
 * Carries out a plan: first the members, then the masters, a few groups at a time. No progress is stored anywhere. Each
 * request names the state that a group should reach, so it may be repeated, and so may the whole command.
 */

import type { ActionPath, AnswerOf } from '@gaios/operations/internal';
import type { WireProgress } from '../admin/wire.ts';
import { CliError } from '../failure.ts';
import { progressWords } from '../member/words.ts';
import type { GroupPlan, Layout } from './plan.ts';
import { survey, type Survey } from './survey.ts';
import type { PostOptions } from '../admin/client.ts';

export interface ExecuteOptions extends Pick<PostOptions, 'byProgress' | 'onUnderWay'> {
  /** How many groups are changed at the same time. */
  readonly concurrency: number;
  /** Time limit for each group, ms. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly progress: (line: string) => void;
}

/** A request that takes longer is made again, after the user was told what it waits for, ms. */
const ATTEMPT_MS = 10_000;
const RETRY_MS = 100;
/** How long to wait for nodes to stop the groups that they have left, and how often to look, ms. */
const LEFTOVERS_MS = 30_000;
const LOOK_EVERY_MS = 250;

/** A step of an interrupted command may take effect after the survey, so the result is checked this often. */
const ROUNDS_MAX = 3;

/** Resolves with the cluster as it is afterwards. Rejects with CliError; what was done by then stays done. */
export const execute = async (
  before: Survey,
  planOf: (layout: Layout) => readonly GroupPlan[],
  options: ExecuteOptions,
): Promise<Survey> => {
  const execution = new Execution(before, options);
  let plan = planOf(before.layout);
  for (let round = 1; round <= ROUNDS_MAX; round++) {
    const after = await execution.run(plan);
    plan = planOf(after.layout);
    if (plan.some(({ changesMembers }) => changesMembers)) continue;
    // An election may have moved a master meanwhile. That is worth another round, but is no failure.
    const hasMasters = plan.every(({ from, to }) => to.master === 0 || from.master === to.master);
    if (hasMasters || round === ROUNDS_MAX) return after;
  }
  throw new CliError(`someone else keeps changing the members; ${REPEAT}`, { code: 'VERSION_CONFLICT' });
};

class Execution {
  readonly #admins: Survey['admins'];
  /** The nodes that are drained while they are down. */
  readonly #down: readonly number[];
  readonly #options: ExecuteOptions;

  constructor({ admins, layout }: Survey, options: ExecuteOptions) {
    this.#admins = admins;
    this.#down = layout.nodes.map(({ nodeId }) => nodeId).filter((nodeId) => !admins.has(nodeId));
    this.#options = options;
  }

  async run(plan: readonly GroupPlan[]): Promise<Survey> {
    const { progress } = this.#options;
    // A group without a quorum cannot move, and its failure ends the run. So it goes last.
    const lacksQuorum = ({ from: { voters } }: GroupPlan): number =>
      Number(voters.filter((nodeId) => this.#down.includes(nodeId)).length * 2 >= voters.length);
    const moves = plan
      .filter(({ changesMembers }) => changesMembers)
      .toSorted((a, b) => lacksQuorum(a) - lacksQuorum(b));
    await this.#bootstrapDirectory();
    // A new node has a replica of each initial group until the directory tells it otherwise. It is to join them afresh.
    if (moves.length > 0) await this.#withoutLeftovers();
    await this.#forEach(moves, async (group) => {
      await this.#moveMembers(group);
      return `group ${group.groupIdx} has its replicas on ${group.to.voters.join(', ')}`;
    });
    // Masters that are in place are named, too, so that `balanceMasters` leaves them there.
    const mastered = plan.filter(({ to }) => to.master !== 0);
    const staying = mastered.filter(({ from, to }) => from.master === to.master);
    await this.#forEach(staying, (group) => this.#moveMaster(group));
    const moving = mastered.filter(({ from, to }) => from.master !== to.master);
    await this.#forEach(moving, async (group) => {
      await this.#moveMaster(group);
      return `group ${group.groupIdx} has node ${group.to.master} as its master`;
    });
    const after = await this.#withoutLeftovers();
    for (const { nodeId, groupIdx } of after.leftovers)
      progress(`node ${nodeId} has left group ${groupIdx}, but has not stopped it yet`);
    return after;
  }

  /** Begins no further group after a failure, since they would probably all wait for the same thing. */
  async #forEach(
    groups: readonly GroupPlan[],
    work: (group: GroupPlan) => Promise<string | void>,
  ): Promise<void> {
    const { concurrency, progress } = this.#options;
    const waiting = groups.toReversed();
    const failures: unknown[] = [];
    let done = 0;
    const worker = async (): Promise<void> => {
      for (let group = waiting.pop(); group !== undefined && failures.length === 0; group = waiting.pop()) {
        try {
          const line = await work(group);
          if (typeof line === 'string') progress(`[${++done}/${groups.length}] ${line}`);
        } catch (error) {
          failures.push(error);
        }
      }
    };
    await Promise.all(Array.from({ length: concurrency }, worker));
    if (failures.length > 0) throw failures[0];
  }

  #bootstrapDirectory(): Promise<void> {
    const nodeIds = [...this.#admins.keys()];
    return this.#persist(0, async (post, attempt) => {
      await post(nodeIds[attempt % nodeIds.length]!, '/placement/directory', {});
    });
  }

  #moveMembers({ groupIdx: group, from, to: { voters, learners } }: GroupPlan): Promise<void> {
    // A node that stays sees the change to its end. The others take their turn if it cannot.
    const asked = from.voters
      .filter((nodeId) => this.#admins.has(nodeId))
      .toSorted((a, b) => Number(voters.includes(b)) - Number(voters.includes(a)));
    const nodeIds = [...new Set([...asked, ...voters])];
    const { nowMs } = this.#options;
    let [at, sinceMs] = [0, nowMs()];
    return this.#persist(group, async (post) => {
      try {
        await post(nodeIds[at % nodeIds.length]!, '/placement/members', { group, voters, learners });
      } catch (error) {
        // A node that is at work keeps its turn for a while. It may also lag, and never see the change through.
        const isAtWork =
          error instanceof CliError && ['TIMEOUT', 'CHANGE_UNDER_WAY'].includes(error.code ?? '');
        if (!isAtWork || nowMs() - sinceMs >= ATTEMPT_MS) [at, sinceMs] = [at + 1, nowMs()];
        throw error;
      }
    });
  }

  /**
   * Hands a group over to its planned master. Only the leader can hand over, so this first asks the new master who
   * leads.
   */
  #moveMaster({ groupIdx: group, to: { master } }: GroupPlan): Promise<void> {
    return this.#persist(group, async (post) => {
      const ask = async (nodeId: number): Promise<number> =>
        (await post(nodeId, '/placement/master', { group, nodeId: master })).leader;
      const leader = await ask(master);
      if (leader === master) return;
      if (this.#admins.has(leader) && (await ask(leader)) === master && (await ask(master)) === master)
        return;
      throw new CliError(`node ${master} is not master yet`, { code: 'NOT_MASTER' });
    });
  }

  /** Repeats `attempt` until it succeeds or the time of the group is over. Elections and restarts are waited out. */
  async #persist(groupIdx: number, attempt: (post: Post, nth: number) => Promise<void>): Promise<void> {
    const { signal, nowMs, sleep, progress } = this.#options;
    let untilMs = nowMs() + this.#options.timeoutMs;
    let tellAtMs = nowMs() + ATTEMPT_MS;
    let waitsFor: string | undefined;
    const onProgress = (event: unknown): void => void (waitsFor = progressWords(event as WireProgress));
    const post: Post = (nodeId, path, fields) => {
      const admin = this.#admins.get(nodeId);
      if (admin === undefined) throw new CliError(`node ${nodeId} is down`, { exit: 'unreachable' });
      const timeoutMs = Math.ceil(Math.max(RETRY_MS, Math.min(ATTEMPT_MS, untilMs - nowMs())));
      return admin.post(path, { ...fields, timeoutMs }, { ...this.#options, timeoutMs, onProgress });
    };
    for (let nth = 0; ; nth++) {
      if (signal.aborted) throw interrupted();
      waitsFor = undefined;
      const beganMs = nowMs();
      try {
        return await attempt(post, nth);
      } catch (error) {
        if (signal.aborted) throw interrupted();
        if (!mayPass(error)) throw error;
        // Only progress lets an attempt run over its time.
        if (this.#options.byProgress && error.code === 'TIMEOUT')
          untilMs += Math.max(0, nowMs() - beganMs - ATTEMPT_MS);
        const why = `group ${groupIdx}: ${(error.code === 'TIMEOUT' ? waitsFor : undefined) ?? error.message}`;
        if (nowMs() >= untilMs) throw new CliError(`${why}; ${REPEAT}`, { code: 'TIMEOUT', cause: error });
        if (nowMs() >= tellAtMs) {
          progress(why);
          tellAtMs = nowMs() + ATTEMPT_MS;
        }
      }
      await sleep(RETRY_MS);
    }
  }

  async #withoutLeftovers(): Promise<Survey> {
    const { signal, nowMs, sleep, timeoutMs } = this.#options;
    const untilMs = nowMs() + Math.min(LEFTOVERS_MS, timeoutMs);
    for (;;) {
      if (signal.aborted) throw interrupted();
      try {
        const now = await survey([...this.#admins.values()], this.#down);
        if ((now.leftovers.length === 0 && !now.isDirectoryBehind) || nowMs() >= untilMs) return now;
      } catch (error) {
        // A node may just be restarting.
        if (!(error instanceof CliError) || nowMs() >= untilMs) throw error;
      }
      await sleep(LOOK_EVERY_MS);
    }
  }
}

type Post = <P extends ActionPath>(nodeId: number, path: P, fields: object) => Promise<AnswerOf<P>>;

const REPEAT = 'completed moves were not undone: run the command again to continue';

const interrupted = (): CliError => new CliError(`interrupted; ${REPEAT}`);

/** Refusals that no repetition changes. */
const FINAL = new Set(['INVALID_ARGUMENT', 'UNKNOWN_MEMBER', 'LAST_VOTER', 'MASTER_NOT_USED']);

/** An error without a code is a lost connection, or else a refusal of the credentials. */
const mayPass = (error: unknown): error is CliError => {
  if (!(error instanceof CliError)) return false;
  if (error.code !== undefined) return !FINAL.has(error.code);
  return error.exit === 'unreachable' || error.cause !== undefined;
};
