/**
 * `gaios machine skip`, on the node that the operator asks. It finds out whether any member may have finished the handler.
 * The skip is then decided as one value in Paxos, so that two commands at once cannot record different skips.
 */

import { mayVote, quorumSystem } from '@gaios/core';
import { reasonOf, type ServedGroup } from '@gaios/engine/internal';
import { comparePositions, type Position } from '@gaios/machine/internal';
import { invalid } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { isCount } from '@gaios/sm-base/internal';
import {
  type GivenUpHandler,
  type SkipChoices,
  type SkipResult,
  nodesInWords,
  type HandlerId,
  type SkipRecord,
} from '@gaios/services/internal';
import { isSame, handlerIdOf, type StuckHandler } from './ledger.ts';
import type { Answer, Question } from './member.ts';

export interface CommandParts {
  readonly group: Pick<ServedGroup, 'groupIdx' | 'historyId' | 'members'> & {
    readonly view: Pick<ServedGroup['view'], 'configuration'>;
  };
  readonly nodeId: number;
  readonly smId: number;
  /** This node is asked in the same way as the others. */
  readonly ask: (nodeId: number, question: Question) => Promise<Answer>;
  readonly describe: (suspect: StuckHandler) => GivenUpHandler;
  /** Resolves when this node has the skips on its disk, and has offered them to its peers. */
  readonly record: (skips: readonly SkipRecord[]) => Promise<void>;
}

/** The answer of each node. */
type Answers = ReadonlyMap<number, Answer>;

interface Round {
  readonly answers: Answers;
  /** For each node that has not answered, the reason. */
  readonly missing: ReadonlyMap<number, string>;
}

/** The low bits of a ballot are the id of its node. */
const NODE_IDS = 2 ** 16;

/** @throws GaiosError INVALID_ARGUMENT */
export const checkChoices = ({ refuse = false, acceptLoss = false, retry = false }: SkipChoices): void => {
  if (typeof refuse !== 'boolean' || typeof retry !== 'boolean')
    throw invalid('refuse and retry must be true or false');
  const { instanceId, batchIndex = 0 } = Object(acceptLoss) as Readonly<Record<string, unknown>>;
  if (typeof acceptLoss !== 'boolean' && !(isCount(instanceId) && isCount(batchIndex)))
    throw invalid(
      'acceptLoss must be true, false, or the { instanceId, batchIndex } of a handler that was given up',
    );
  if (retry && (refuse || acceptLoss !== false))
    throw invalid('retry skips nothing, so it goes with neither refuse nor acceptLoss');
};

export class SkipCommand {
  readonly #parts: CommandParts;
  readonly #choices: SkipChoices;
  readonly #target: Pick<Question, 'groupIdx' | 'smId'>;

  constructor(parts: CommandParts, choices: SkipChoices) {
    this.#parts = parts;
    this.#choices = choices;
    this.#target = { groupIdx: parts.group.groupIdx, smId: parts.smId };
  }

  /** Rejects with INVALID_ARGUMENT, NO_QUORUM, NOT_DEPLOYED, and with UNAVAILABLE if it has to be repeated. */
  async run(): Promise<SkipResult> {
    const own = this.#parts.group.members.map(({ nodeId }) => nodeId);
    const survey = await this.#round(own, { ...this.#target, step: 'ask', places: [] });
    const suspects = lastGivenUp(survey.answers);
    if (suspects.length === 0) return { outcome: 'none', handlers: [], risks: [] };
    this.#checkNamed(suspects[0] as HandlerId);
    const nodeIds = new Set([...own, ...[...survey.answers.values()].flatMap((answer) => answer.nodeIds)]);
    const round = await this.#round([...nodeIds], {
      ...this.#target,
      step: 'ask',
      places: suspects.map(handlerIdOf),
    });
    return {
      handlers: suspects.map(this.#parts.describe),
      risks: [],
      ...(await this.#decide(suspects, round)),
    };
  }

  /** The survey may find another entry than the operator saw: other members may answer, or the group may have gone on. */
  #checkNamed(found: HandlerId): void {
    const { acceptLoss } = this.#choices;
    if (typeof acceptLoss !== 'object') return;
    const named = { instanceId: acceptLoss.instanceId, batchIndex: acceptLoss.batchIndex ?? 0 };
    if (comparePositions(named, found) === 0) return;
    const { groupIdx, instanceId, batchIndex } = found;
    const detail = `the loss of instance ${entryText(named)} was accepted, but the members that have answered wait at instance ${entryText(found)}. Nothing was changed. Run the skip again without accepting a loss, to see what is at risk now`;
    throw new GaiosError('INVALID_ARGUMENT', detail, { facts: { groupIdx, instanceId, batchIndex } });
  }

  async #decide(
    suspects: readonly StuckHandler[],
    round: Round,
  ): Promise<Pick<SkipResult, 'outcome'> & Partial<SkipResult>> {
    const { answers } = round;
    const handlerIds = suspects.map(handlerIdOf);
    const recorded = [...answers.values()].flatMap(({ skips }) => skips);
    const stalled = nodesWith(answers, ({ givenUp }) =>
      givenUp.some((each) => each.nonce === handlerIds[0]?.nonce),
    );
    // A replica that has finished the entry without one of its skips is going to reload.
    const hasAll = ({ skips }: Answer): boolean =>
      recorded.every((each) => skips.some((skip) => isSame(skip, each)));
    if (![...answers.values()].every(hasAll)) {
      await this.#parts.record(
        recorded.filter((each, at) => recorded.findIndex((skip) => isSame(skip, each)) === at),
      );
      return { outcome: 'skipped' };
    }
    if (this.#choices.retry === true) {
      await this.#all(stalled, { ...this.#target, step: 'retry', places: handlerIds });
      return { outcome: 'retried' };
    }
    if (nodesWith(answers, ({ standing }) => standing === 'finished').length > 0) {
      await this.#all(stalled, { ...this.#target, step: 'load', places: handlerIds });
      return { outcome: 'loaded' };
    }
    const risks = this.#risks(handlerIds[0] as HandlerId, round);
    const { acceptLoss = false } = this.#choices;
    if (risks.length > 0 && acceptLoss === false) return { outcome: 'at-risk', risks };
    const elsewhere = nodesWith(answers, ({ waitsAt }) =>
      waitsAt.some(({ nonce }) => nonce !== handlerIds[0]?.nonce),
    );
    if (risks.length > 0 && acceptLoss === true && elsewhere.length > 0) {
      const unclear = `another entry has stopped ${nodesInWords(elsewhere)}, so name the entry whose loss you accept`;
      return { outcome: 'at-risk', risks: [...risks, unclear] };
    }
    await this.#parts.record(await this.#agree(suspects, answers));
    return { outcome: 'skipped', risks };
  }

  /** Why somebody may have heard the outcome of the handler. */
  #risks({ instanceId }: HandlerId, { answers, missing }: Round): string[] {
    const { historyId, view } = this.#parts.group;
    const { configuration } = view;
    const risks = [...missing].map(([nodeId, reason]) => `node ${nodeId} cannot be asked: ${reason}`);
    for (const [nodeId, { standing }] of answers) {
      if (standing === 'unsure')
        risks.push(`node ${nodeId} cannot show that none of its earlier processes has finished the handler`);
      if (standing === 'passed')
        risks.push(`node ${nodeId} has got past the handler, but cannot give its state to the others`);
    }
    const differs = (answer: Answer): boolean =>
      answer.gid !== historyId || answer.version !== configuration.version;
    if (configuration.version > instanceId || [...answers.values()].some(differs))
      risks.push('the members have changed, and a former member may have finished the handler');
    return risks;
  }

  /** The second phase also shows that no member has lost its disk before all had promised. */
  async #agree(suspects: readonly StuckHandler[], asked: Answers): Promise<SkipRecord[]> {
    const { group, nodeId } = this.#parts;
    const nodeIds = nodesWith(asked, ({ standing }) => standing !== 'passed');
    const { configuration } = group.view;
    // A new disk has forgotten what the old one accepted.
    const voters = nodesWith(
      asked,
      ({ storageId }, id) => nodeIds.includes(id) && mayVote(configuration, { nodeId: id, storageId }),
    );
    if (!quorumSystem(configuration).isQuorum(new Set(voters))) {
      const detail = `a skip needs a majority of the voters of group ${group.groupIdx}, and ${voters.length === 0 ? 'none' : `only ${nodesInWords(voters)}`} can take part`;
      throw new GaiosError('NO_QUORUM', detail, {
        facts: { groupIdx: group.groupIdx },
        outcome: 'not-executed',
      });
    }
    const highest = Math.max(
      0,
      ...[...asked.values()].flatMap(({ givenUp }) => givenUp.map(({ ballot = 0 }) => ballot)),
    );
    const ballot = (Math.floor(highest / NODE_IDS) + 1) * NODE_IDS + nodeId;
    const promise = { ...this.#target, step: 'promise', places: suspects.map(handlerIdOf), ballot } as const;
    const promised = await this.#all(nodeIds, promise, asked);
    const skips = suspects.map((suspect) => chosenBefore(suspect, promised) ?? this.#proposal(suspect));
    const accepted = await this.#all(
      nodeIds,
      { ...this.#target, step: 'accept', places: skips, ballot },
      asked,
    );
    // A member that has recorded a skip meanwhile agrees to anything, and reports that skip.
    return skips.map((skip) => recordedFor(skip, accepted) ?? skip);
  }

  /** The skip to propose for a stuck handler. After an overflow, a replica has run the rest of the entry already. */
  #proposal(suspect: StuckHandler): SkipRecord {
    const refusesFrom = suspect.overflow?.handlers ?? suspect.handler + 1;
    return {
      ...handlerIdOf(suspect),
      gid: this.#parts.group.historyId,
      ...(this.#choices.refuse === true && { refusesFrom }),
    };
  }

  /** Asks all these nodes, and throws unless each agrees and is still what it was in `before`. */
  async #all(nodeIds: readonly number[], question: Question, before?: Answers): Promise<Answers> {
    const { answers, missing } = await this.#round(nodeIds, question);
    const refusing = nodesWith(answers, ({ agrees, storageId, standing, version }, nodeId) => {
      const earlier = before?.get(nodeId) ?? { storageId, standing, version };
      return (
        !agrees ||
        storageId !== earlier.storageId ||
        standing !== earlier.standing ||
        version !== earlier.version
      );
    });
    if (refusing.length === 0 && missing.size === 0) return answers;
    const nodes = nodesInWords([...refusing, ...missing.keys()]);
    const detail =
      question.step === 'retry' && missing.size === 0
        ? `a skip was begun on ${nodes}, so the handler cannot be tried again. Complete the skip`
        : `something has changed on ${nodes} while the command ran. Run it again`;
    throw new GaiosError('UNAVAILABLE', detail, { facts: { groupIdx: question.groupIdx } });
  }

  async #round(nodeIds: readonly number[], question: Question): Promise<Round> {
    const [answers, missing] = [new Map<number, Answer>(), new Map<number, string>()];
    const sorted = nodeIds.toSorted((a, b) => a - b);
    const results = await Promise.allSettled(sorted.map((nodeId) => this.#parts.ask(nodeId, question)));
    for (const [index, result] of results.entries()) {
      const nodeId = sorted[index] as number;
      if (result.status === 'fulfilled') answers.set(nodeId, result.value);
      else if (result.reason instanceof GaiosError && result.reason.code === 'NOT_DEPLOYED')
        throw result.reason;
      else missing.set(nodeId, reasonOf(result.reason));
    }
    return { answers, missing };
  }
}

/** The position of an entry, written as `gaios machine skip --instance` takes it. */
const entryText = ({ instanceId, batchIndex }: Position): string =>
  batchIndex === 0 ? `${instanceId}` : `${instanceId}.${batchIndex}`;

const nodesWith = (answers: Answers, holds: (answer: Answer, nodeId: number) => boolean): number[] =>
  [...answers].filter(([nodeId, answer]) => holds(answer, nodeId)).map(([nodeId]) => nodeId);

/**
 * The handlers that one member has given up in the latest such entry. With these skips, that member can go on, and the
 * others can load its state if they must. A member that waits at a later entry could give its state to nobody.
 */
const lastGivenUp = (answers: Answers): readonly StuckHandler[] => {
  const lists = [...answers.values()].map(({ waitsAt }) => waitsAt);
  const last = lists.flat().toSorted(comparePositions).at(-1);
  const ofEntry = lists
    .map((list) => list.filter(({ nonce }) => nonce === last?.nonce))
    .filter((list) => list.length > 0);
  return ofEntry.find((list) => list.some(({ overflow }) => overflow !== undefined)) ?? ofEntry[0] ?? [];
};

const recordedFor = (handlerId: HandlerId, answers: Answers): SkipRecord | undefined =>
  [...answers.values()].flatMap(({ skips }) => skips).find((skip) => isSame(skip, handlerId));

/** The skip that an earlier command has decided, or may have. */
const chosenBefore = (handlerId: HandlerId, promised: Answers): SkipRecord | undefined => {
  const accepted = [...promised.values()]
    .flatMap(({ givenUp }) => givenUp.filter((each) => isSame(each, handlerId)))
    .flatMap((each) => each.accepted ?? []);
  return recordedFor(handlerId, promised) ?? accepted.toSorted((a, b) => b.ballot - a.ballot)[0]?.skip;
};
