/** Checks the messages in the journals of all groups (verify/README.md, "Messages and durations"). */

import { isDeepStrictEqual } from 'node:util';
import { violated } from '@gaios/testkit-base/internal';
import type { MessageOutcome } from 'gaios';
import { checkDigest } from '../harness/attachment-checker.ts';
import type { Credited, Line, NotedLetter } from './bank.ts';

/** What has happened to the letters from one group to another. */
interface Pair {
  readonly sent: NotedLetter[];
  /** How many the receiver has got through, and how many have had their continuations. */
  taken: number;
  answered: number;
}

/** The outcome that a letter must have. */
const outcomeOf = ({ path, ending, number }: NotedLetter): MessageOutcome<Credited> => {
  if (path.length > 1 || ending === 'returns') return { status: 'done', value: number };
  return {
    status: 'refused',
    code: ending === 'rejects' ? 'NO' : 'COMMAND_FAILED',
  } as MessageOutcome<Credited>;
};

const isDone = (letter: NotedLetter): boolean => outcomeOf(letter).status === 'done';

const nameOf = ({ from, path, number }: NotedLetter): string =>
  `message ${number} from group ${from} to ${path[0]}`;

export class MessageChecker {
  readonly #pairs = new Map<string, Pair>();

  /** Takes the lines of each group in their order. That of a send comes before those that it causes. */
  see(groupIdx: number, line: Line): void {
    if (!('letter' in line)) return;
    const { letter } = line;
    checkDigest(nameOf(letter), letter.digest);
    const key = `${letter.from}/${letter.path[0]}`;
    const pair = this.#pairs.get(key) ?? { sent: [], taken: 0, answered: 0 };
    this.#pairs.set(key, pair);
    if (line.kind === 'sent') return void pair.sent.push(letter);
    const isAtItsPlace = groupIdx === (line.kind === 'took' ? letter.path[0] : letter.from);
    if (!isAtItsPlace || !isDeepStrictEqual(pair.sent[letter.number - 1], letter))
      violated('messages', `group ${groupIdx} has ${nameOf(letter)}, which was not sent so`);
    if (line.kind === 'took') took(pair, letter, line.version);
    else answered(pair, letter, line.outcome);
  }

  /** Called when no message is under way. */
  finish(): void {
    for (const { sent, answered: count } of this.#pairs.values())
      if (count < sent.length)
        violated('continuations', `${nameOf(sent[count] as NotedLetter)} has had no continuation`);
  }
}

/** A letter that is refused leaves no line at its receiver. */
const took = (pair: Pair, letter: NotedLetter, version: number): void => {
  if (letter.number <= pair.taken) violated('messages', `${nameOf(letter)} runs again, or after a later one`);
  const skipped = pair.sent.slice(pair.taken, letter.number - 1).find(isDone);
  if (skipped !== undefined) violated('messages', `${nameOf(letter)} runs before ${nameOf(skipped)}`);
  if (!isDone(letter)) violated('messages', `${nameOf(letter)} has failed, but keeps its changes`);
  if (version < letter.version)
    violated('messages', `${nameOf(letter)} of version ${letter.version} runs under version ${version}`);
  pair.taken = letter.number;
};

const answered = (pair: Pair, letter: NotedLetter, outcome: MessageOutcome<Credited>): void => {
  if (letter.number !== ++pair.answered)
    violated('continuations', `that of ${nameOf(letter)} runs in place of that of message ${pair.answered}`);
  if (!isDeepStrictEqual(outcome, outcomeOf(letter)))
    violated('continuations', `${nameOf(letter)} has the outcome ${JSON.stringify(outcome)}`);
  if (isDone(letter) && letter.number > pair.taken)
    violated('messages', `${nameOf(letter)} is done, but has not run`);
};
