import { expect, test } from '@jest/globals';
import { ROUND_GROUPS_MAX, ROUND_MS, Survey } from './survey.ts';

const at = (instanceId: number) => ({ chosenUpTo: instanceId, executedUpTo: instanceId });

/** A group of this node and node 2. */
class FakeGroup {
  readonly groupIdx = 0;
  readonly members = [];
  readonly membership = this;
  own = at(10);
  peer: ReturnType<typeof at> | undefined = at(10);
  questions = 0;
  #answer: ReturnType<typeof at> | undefined;

  askHowFar() {
    this.questions++;
    this.#answer = this.peer;
    return [2];
  }

  answerOf() {
    return this.#answer;
  }
}

const surveyOf = (count: number) => {
  const groups = Array.from({ length: count }, () => new FakeGroup());
  const survey = new Survey(1);
  let nowMs = 0;
  const rounds = (times: number, stepMs = ROUND_MS) => {
    for (let round = 0; round < times; round++) survey.advance(groups, (nowMs += stepMs));
  };
  const lagOf = (group: FakeGroup, nodeId = 2) => survey.of(group)?.progress.get(nodeId)?.lag;
  return { survey, groups, group: groups[0], rounds, lagOf };
};

test('a member that follows closely under load is not behind, and one that stands still is', () => {
  const { group, rounds, lagOf } = surveyOf(1);
  for (const head of [1000, 2000, 3000]) {
    Object.assign(group, { own: at(head), peer: at(head - 500) });
    rounds(1);
  }
  expect(lagOf(group)).toBe(0);
  rounds(2);
  expect(lagOf(group)).toBe(500);
  group.peer = at(3000);
  rounds(2);
  expect(lagOf(group)).toBe(0);
});

test('this node is measured against the others, too', () => {
  const { group, rounds, lagOf } = surveyOf(1);
  group.peer = at(14);
  rounds(3);
  expect([lagOf(group, 1), lagOf(group, 2)]).toEqual([4, 0]);
});

test('a member is silent after two rounds without an answer', () => {
  const { survey, group, rounds } = surveyOf(1);
  group.peer = undefined;
  rounds(2);
  expect(survey.of(group)?.silent).toEqual([]);
  rounds(1);
  expect(survey.of(group)?.silent).toEqual([2]);
});

test('many pages cause no more questions than one, and a long pause forgets what was found', () => {
  const { survey, group, rounds } = surveyOf(1);
  rounds(20, ROUND_MS / 10);
  expect(group.questions).toBe(2);
  expect(survey.of(group)).toBeDefined();
  rounds(1, 60_000);
  expect(survey.of(group)).toBeUndefined();
});

test('10,000 groups take turns, but a watched group and one in trouble are asked in every round', () => {
  const { survey, groups, group, rounds, lagOf } = surveyOf(10_000);
  const watched = groups[9_000];
  group.peer = at(3);
  for (let round = 0; round < 41; round++) {
    survey.watch(watched);
    rounds(1);
  }
  expect(groups.filter(({ questions }) => questions === 0)).toHaveLength(0);
  expect(groups.reduce((sum, { questions }) => sum + questions, 0)).toBeLessThanOrEqual(
    41 * ROUND_GROUPS_MAX,
  );
  expect([group.questions, watched.questions, lagOf(group)]).toEqual([41, 41, 7]);
});
