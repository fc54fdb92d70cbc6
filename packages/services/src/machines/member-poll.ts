/**
 * Polls the members of a group for the code that they run. The versions of `StateMachine`s, of typed classes and of
 * releases all use this poll, each with its own request.
 */

import type { Due } from '@gaios/engine/internal';
import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import { ASK_AGAIN_MS } from './asking.ts';
import type { MachinesContext } from './context.ts';

/** The default of `MemberQuestion.answerMs`. */
const ANSWER_MS = 1_000;

/** The answer of each node that was polled. It is undefined for a node that is down, or has not answered in time. */
export type Survey<Answer> = ReadonlyMap<number, Answer | undefined>;

export interface MemberQuestion<Answer> {
  /** Returns the answer of this node. */
  readonly own: () => Answer;
  /** Sends the request to a peer. */
  readonly send: (nodeId: number, options: AttemptOptions) => Promise<unknown>;
  /** How long a peer may take for its answer, ms. */
  readonly answerMs?: number;
  /** The errors with which a peer says that it has no such code at all, and the answer that stands for them. */
  readonly ifAbsent?: { readonly codes: readonly ErrorCode[]; readonly answer: Answer };
}

type Asker = Pick<MachinesContext, 'nodeId' | 'peers'>;

/** Asks one node, which may be this one. Resolves with undefined if the node is down, or does not answer in time. */
export const askMember = async <Answer>(
  { nodeId: self, peers }: Asker,
  nodeId: number,
  { own, send, answerMs = ANSWER_MS, ifAbsent }: MemberQuestion<Answer>,
): Promise<Answer | undefined> => {
  if (nodeId === self) return own();
  if (!peers.liveness.isUp(nodeId)) return undefined;
  try {
    return (await send(nodeId, { timeoutMs: answerMs })) as Answer;
  } catch (error) {
    return error instanceof GaiosError && ifAbsent?.codes.includes(error.code) ? ifAbsent.answer : undefined;
  }
};

/** Asks all these nodes at once, and waits until each has answered or has run out of time. Never rejects. */
export const pollMembers = async <Answer>(
  asker: Asker,
  nodeIds: readonly number[],
  question: MemberQuestion<Answer>,
): Promise<Survey<Answer>> =>
  new Map(
    await Promise.all(
      nodeIds.map(async (nodeId) => [nodeId, await askMember(asker, nodeId, question)] as const),
    ),
  );

/** Returns the nodes of a survey whose answer passes the test, for example those that lack a version. */
export const nodesWhere = <Answer>(
  survey: Survey<Answer>,
  test: (answer: Answer | undefined) => boolean,
): number[] => [...survey].filter(([, answer]) => test(answer)).map(([nodeId]) => nodeId);

/** Returns the survey without the nodes that have not answered, as far as `isExcused` allows it. */
export const withoutSilent = <Answer>(
  survey: Survey<Answer>,
  isExcused: (nodeId: number) => boolean,
): Survey<Answer> =>
  new Map([...survey].filter(([nodeId, answer]) => answer !== undefined || !isExcused(nodeId)));

export interface PollAttempts {
  /** Polls the members, and acts on their answers. The timer ignores a rejection. */
  readonly attempt: () => Promise<unknown>;
  /** Is called after each attempt. It sets the timer if another attempt is needed. */
  readonly ended?: () => void;
  /** Whether a caller is making an attempt of its own. The timer then waits once more. */
  readonly isBusy?: () => boolean;
}

/** Repeats a poll in the background. The wait doubles with each attempt, within `ASK_AGAIN_MS`. */
export class PollTimer implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #context: Pick<MachinesContext, 'clock' | 'deadlines'>;
  readonly #attempts: PollAttempts;
  #waitMs = ASK_AGAIN_MS.min;
  #isAttempting = false;

  constructor(context: Pick<MachinesContext, 'clock' | 'deadlines'>, attempts: PollAttempts) {
    this.#context = context;
    this.#attempts = attempts;
  }

  get isSet(): boolean {
    return this.heapIndex >= 0;
  }

  get isAttempting(): boolean {
    return this.#isAttempting;
  }

  /** Begins the wait for the next attempt. If the timer is set already, the wait starts over. */
  set(): void {
    this.#context.deadlines.set(this, this.#context.clock.monotonicMs() + this.#waitMs);
  }

  cancel(): void {
    this.#context.deadlines.remove(this);
  }

  /** Makes the next `set` use the shortest wait. Call it when a member may have got other code. */
  resetWait(): void {
    this.#waitMs = ASK_AGAIN_MS.min;
  }

  /** Makes the next `set` use the longest wait. Call it after a failure that is costly to repeat. */
  maximizeWait(): void {
    this.#waitMs = ASK_AGAIN_MS.max;
  }

  onDue(): void {
    const { attempt, ended, isBusy } = this.#attempts;
    if (isBusy?.() === true) return this.set();
    this.#isAttempting = true;
    this.#waitMs = Math.min(ASK_AGAIN_MS.max, 2 * this.#waitMs);
    // Ignore a failure, since a group that cannot serve reports that itself, and the status shows a failed trial.
    void attempt()
      .catch(() => {})
      .finally(() => {
        this.#isAttempting = false;
        ended?.();
      });
  }
}
