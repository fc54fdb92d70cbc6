/**
 * Finds out how far the members of the groups are, which otherwise not even a leader knows of their execution. It asks
 * as a change of membership does, in rounds. Requests of the console drive the rounds, so a node that nobody watches
 * sends nothing.
 *
 * Under load every member lacks the newest instances. So a member is behind only if it has not executed what was chosen
 * a round ago, and silent only if it has missed two rounds. A member that has a reason to be behind is given time, as long
 * as it comes closer.
 */

import { GRACE_MS } from '@gaios/engine/internal';
import type { Progress } from './data.ts';

/** The least time between two rounds. It is a little shorter than the page's interval. */
export const ROUND_MS = 900;
/** With more groups, they take turns. */
export const ROUND_GROUPS_MAX = 256;
/** After a pause this long, nothing of what was found is trusted any more. */
const STALE_MS = 10_000;

type Position = Omit<Progress, 'lag'> & {
  readonly bytesDone?: number | undefined;
  readonly loadSteps?: number | undefined;
};

export interface SurveyedGroup {
  readonly groupIdx: number;
  readonly members: readonly { readonly nodeId: number; readonly storageId: string }[];
  readonly membership: {
    readonly own: Position;
    /** Returns the nodes that were asked. */
    askHowFar(): readonly number[];
    answerOf(nodeId: number, sinceMs: number): Position | undefined;
  };
}

/** What the last round has found in one group. */
export interface Standing {
  /** The members that have answered, and this node. */
  readonly progress: ReadonlyMap<number, Progress>;
  readonly silent: readonly number[];
  /** The members that had a reason to be behind. */
  readonly arrivals: ReadonlyMap<number, Arrival>;
}

interface Arrival {
  /** The least so far: a member that only keeps pace with the log will never arrive. */
  readonly lag: number;
  /** How far the member is with receiving and loading checkpoints. */
  readonly transfers: string;
  readonly movedMs: number;
  readonly isStuck: boolean;
}

interface Result extends Standing {
  readonly chosenUpTo: number;
  readonly unanswered: readonly number[];
  /** Whether the next round may find a member behind or silent. */
  readonly isSuspect: boolean;
}

interface Question {
  readonly group: SurveyedGroup;
  readonly own: Position;
  readonly asked: readonly number[];
  readonly arriving: readonly number[];
  /** These members may not have started the group yet, so they need not answer. */
  readonly unbound: readonly number[];
}

export class Survey {
  readonly #nodeId: number;
  readonly #arriving: (groupIdx: number) => readonly number[];
  /** By the group itself, since another group may get its index. */
  #results = new WeakMap<SurveyedGroup, Result>();
  #questions: readonly Question[] = [];
  #watched: SurveyedGroup[] = [];
  #askedMs = -Infinity;
  #turn = 0;
  #suspectTurn = 0;

  /** `arriving` names the members of a group that have a reason to be behind. */
  constructor(nodeId: number, arriving: (groupIdx: number) => readonly number[] = () => []) {
    this.#arriving = arriving;
    this.#nodeId = nodeId;
  }

  of(group: SurveyedGroup): Standing | undefined {
    return this.#results.get(group);
  }

  /** The group is part of the next round. */
  watch(group: SurveyedGroup): void {
    if (this.#watched.length < ROUND_GROUPS_MAX / 4 && !this.#watched.includes(group))
      this.#watched.push(group);
  }

  /** If a round is due, evaluates the last one and begins the next. */
  advance(groups: readonly SurveyedGroup[], nowMs: number): void {
    const sinceMs = nowMs - this.#askedMs;
    if (sinceMs < ROUND_MS) return;
    if (sinceMs > STALE_MS) this.#results = new WeakMap();
    else for (const question of this.#questions) this.#results.set(question.group, this.#evaluate(question));
    this.#askedMs = nowMs;
    this.#questions = this.#choose(groups).map((group) => ({
      group,
      own: group.membership.own,
      asked: group.membership.askHowFar(),
      arriving: this.#arriving(group.groupIdx),
      unbound: group.members.flatMap(({ nodeId, storageId }) => (storageId === '' ? nodeId : [])),
    }));
  }

  /** Suspects get up to half of a round, so that a fault and its end show soon. */
  #choose(groups: readonly SurveyedGroup[]): readonly SurveyedGroup[] {
    const watched = this.#watched.splice(0);
    if (groups.length <= ROUND_GROUPS_MAX) return groups;
    const suspects = groups.filter((group) => this.#results.get(group)?.isSuspect === true);
    const first = [...watched, ...stretch(suspects, this.#suspectTurn, ROUND_GROUPS_MAX / 2)];
    const others = stretch(groups, this.#turn, ROUND_GROUPS_MAX - first.length);
    this.#suspectTurn += ROUND_GROUPS_MAX / 2;
    this.#turn += others.length;
    return [...new Set([...first, ...others])];
  }

  #evaluate({ group, own, asked, arriving, unbound }: Question): Result {
    const before = this.#results.get(group);
    const positions = new Map([[this.#nodeId, own]]);
    for (const nodeId of asked) {
      const answer = group.membership.answerOf(nodeId, this.#askedMs);
      if (answer !== undefined) positions.set(nodeId, answer);
    }
    const head = Math.max(...[...positions.values()].map(({ chosenUpTo }) => chosenUpTo));
    const progress = new Map<number, Progress>();
    for (const [nodeId, { chosenUpTo, executedUpTo }] of positions) {
      const isBehind = executedUpTo < (before?.chosenUpTo ?? 0);
      progress.set(nodeId, {
        chosenUpTo,
        executedUpTo,
        lag: isBehind ? Math.max(0, head - executedUpTo) : 0,
      });
    }
    const unanswered = asked.filter((nodeId) => !positions.has(nodeId) && !unbound.includes(nodeId));
    const arrivalOf = (nodeId: number): Arrival => {
      const { executedUpTo = 0, bytesDone, loadSteps } = positions.get(nodeId) ?? {};
      const now = {
        lag: head - executedUpTo,
        transfers: `${bytesDone} ${loadSteps}`,
        movedMs: this.#askedMs,
      };
      const last = before?.arrivals.get(nodeId) ?? now;
      const hasMoved =
        now.lag < last.lag || now.transfers !== last.transfers || progress.get(nodeId)?.lag === 0;
      return { ...(hasMoved ? now : last), isStuck: !hasMoved && now.movedMs >= last.movedMs + GRACE_MS };
    };
    return {
      progress,
      arrivals: new Map(arriving.map((nodeId) => [nodeId, arrivalOf(nodeId)])),
      silent: unanswered.filter((nodeId) => before?.unanswered.includes(nodeId)),
      chosenUpTo: head,
      unanswered,
      isSuspect: unanswered.length > 0 || [...positions.values()].some((each) => each.executedUpTo < head),
    };
  }
}

/** Up to `count` items from position `from` on, as if the list were a ring. */
const stretch = <T>(items: readonly T[], from: number, count: number): readonly T[] => {
  if (items.length <= count) return items;
  const start = from % items.length;
  return [...items.slice(start, start + count), ...items.slice(0, Math.max(0, start + count - items.length))];
};
