/**
 * Schedules as text, one step per line. Counterexamples are printed in this form, and a search may start with such a
 * script.
 *
 *     restart 3                             crash 3          sync 3         timeout 3      loseLeader 3
 *     campaign 3                            (its questions are letters)
 *     elect 3 asking 1                      (a whole dry run, which these nodes answer)
 *     deliver Accept 3>1 at 2.3, 2=x        also: duplicate, drop; an unambiguous beginning of the letter is enough
 *     drop all
 *     slow 3                                (until it crashes, its writes wait for `sync`)
 *     wipe 3                                (its process ends, its disk is lost; its next disk writes as 3')
 *     bind 1                                leave 1     (duties of a leader: duties.ts)
 *     delete 3                              (it deletes its replica, and starts an empty one on the same disk)
 *     readmit 1                             promote 1   (steps of a move: duties.ts)
 *     clean 1                               (truncates its log behind a checkpoint, which it sends to others)
 *     read 3                                (begins a linearizable read)
 *     # a comment
 */

import { ballotNode, ballotRound, votersOf } from '@gaios/core';
import { incarnationOf, type Letter } from '../lab/lab.ts';
import { describeValue } from './check.ts';
import type { ModelNode } from './model-node.ts';
import type { Space } from './space.ts';
import { KINDS, HEAD, type Worlds, type WorldStep } from './world.ts';

export const describeBallot = (ballot: number): string => `${ballotRound(ballot)}.${ballotNode(ballot)}`;

/** Describes a letter, with everything that distinguishes it from others between the same nodes. */
export const describeLetter = ({ from, to, message }: Letter): string => {
  const { kind, ...fields } = message;
  const asked = 'proposer' in message ? incarnations(message.proposer) : '';
  return [`${kind} ${from.nodeId}${incarnations(from.storageId)}>${to}${asked}`, ...describeFields(fields)]
    .join(', ')
    .replace(', ', ' ');
};

/** One mark for each disk that the node had lost before. */
const incarnations = (storageId: string): string => "'".repeat(incarnationOf(storageId) - 1);

type Fields = Readonly<Record<string, unknown>>;

/** Fields that are the same in every world, or follow from the rest. */
const OMITTED = new Set(['proposer', 'checksum', 'minChosen', 'boot', 'round', 'checkpoint']);

const describeFields = (fields: Fields): string[] =>
  Object.entries(fields).flatMap(([name, value]) => {
    if (OMITTED.has(name) || value === 0 || value === undefined) return [];
    if (name === 'ballot') return [`at ${describeBallot(value as number)}`];
    if (name === 'promised') return [`promised ${describeBallot(value as number)}`];
    if (Array.isArray(value)) return value.length === 0 ? [] : [value.map(describeItem).join(' ')];
    return [typeof value === 'string' ? value : `${name} ${JSON.stringify(value)}`];
  });

const describeItem = (item: unknown): string => {
  if (typeof item === 'number') return String(item);
  if (Array.isArray(item)) return `(${item.map(describeItem).join(' ')})`;
  const { instanceId, value, ballot, chosen, payload, seq } = item as Readonly<Record<string, unknown>>;
  if (payload instanceof Uint8Array)
    return `${String(seq)}:${Buffer.from(payload).toString('latin1').slice(0, 12)}`;
  const at = typeof ballot === 'number' ? `@${describeBallot(ballot)}` : '';
  return `${String(instanceId)}=${describeValue(value as Uint8Array)}${at}${chosen === true ? '!' : ''}`;
};

const describeNode = ({ nodeId, state, disk }: ModelNode): string => {
  if (state === undefined) return `node ${nodeId} is down`;
  const { acceptor, learner, proposer, configuration } = state;
  const records = [...disk.records.values()].filter(({ instanceId }) => instanceId > 1);
  const chosen = records.filter(({ instanceId }) => instanceId <= learner.chosenUpTo);
  const accepted = [...acceptor.accepted].map(([instanceId, held]) => ({ instanceId, ...held }));
  const role = proposer.role === 'follower' ? '' : `${proposer.role} at ${describeBallot(proposer.ballot)}; `;
  const voters = votersOf(configuration).join();
  const log = [...chosen.map(describeItem), ...accepted.map((each) => `(${describeItem(each)})`)].join(' ');
  return `node ${nodeId}: ${role}promised ${describeBallot(acceptor.promised)}; voters ${voters}; log ${log}`;
};

const DROP_ALL = 'drop all';
const textOf = (line: string): string => line.replace(/#.*/, '').trim();

/** Thrown if a line of a script breaks a rule. */
export class ScriptViolation extends Error {
  constructor(sentence: string) {
    super(sentence);
    this.name = 'ScriptViolation';
  }
}

export class Scripts {
  readonly #space: Space;
  readonly #worlds: Worlds;

  constructor(space: Space, worlds: Worlds) {
    this.#space = space;
    this.#worlds = worlds;
  }

  describe(step: WorldStep): string {
    if ('letter' in step) return `${step.kind} ${describeLetter(this.#space.letter(step.letter))}`;
    const nodeId = this.#space.nodeIds[step.at];
    if (step.kind !== 'elect') return `${step.kind} ${nodeId}`;
    const asked = this.#space.nodeIds.filter((_id, at) => (step.asked & (1 << at)) !== 0);
    return asked.length === 0 ? `elect ${nodeId}` : `elect ${nodeId} asking ${asked.join()}`;
  }

  /** One line per node. Acceptances that are not known to be chosen are in brackets. */
  describeWorld(row: Uint32Array): string[] {
    return this.#space.nodeIds.map((_id, at) => describeNode(this.#space.node(row[HEAD + at] as number)));
  }

  /**
   * @throws ScriptViolation if a line breaks a rule
   * @throws Error if a line is impossible
   */
  run(start: Uint32Array, lines: readonly string[]): Uint32Array {
    let row = start;
    for (const line of lines) {
      const next = this.#line(row, line);
      if (next.violation !== undefined) throw new ScriptViolation(next.violation);
      row = next.row;
    }
    return row;
  }

  /** Returns the world after a line, even if the line breaks a rule. */
  advance(row: Uint32Array, line: string): Uint32Array {
    return this.#line(row, line).row;
  }

  /** The same line, with its letter in full. */
  exact(row: Uint32Array, line: string): string {
    const text = textOf(line);
    return text === '' || text === DROP_ALL ? text : this.describe(this.#parse(row, text));
  }

  #line(row: Uint32Array, line: string): ReturnType<Worlds['take']> {
    const text = textOf(line);
    if (text === '') return { row, violation: undefined };
    if (text === DROP_ALL) {
      return { row: row.slice(0, HEAD + this.#space.nodeIds.length), violation: undefined };
    }
    return this.#worlds.take(row, this.#parse(row, text));
  }

  #parse(row: Uint32Array, text: string): WorldStep {
    const [word, first = '', , asked = ''] = text.split(' ');
    const kind = KINDS.find((each) => each === word);
    if (kind === 'deliver' || kind === 'duplicate' || kind === 'drop') {
      return { kind, letter: this.#find(row, text.slice(kind.length + 1)) };
    }
    const at = this.#at(first);
    if (kind === 'elect') {
      const answering = asked === '' ? [] : asked.split(',');
      return { kind, at, asked: answering.reduce((mask, each) => mask | (1 << this.#at(each)), 0) };
    }
    if (kind === undefined) throw new Error(`no such step: ${text}`);
    return { kind, at };
  }

  #at(nodeId: string): number {
    const at = this.#space.nodeIds.indexOf(Number(nodeId));
    if (at < 0) throw new Error(`no node ${nodeId}`);
    return at;
  }

  #find(row: Uint32Array, start: string): number {
    const letters = [...row.subarray(HEAD + this.#space.nodeIds.length)];
    const texts = letters.map((letter) => describeLetter(this.#space.letter(letter)));
    const exact = texts.indexOf(start);
    const matching = letters.filter((_letter, index) =>
      exact >= 0 ? index === exact : texts[index]?.startsWith(start),
    );
    if (matching.length === 1) return matching[0] as number;
    throw new Error(`${matching.length} letters are: ${start}; under way:\n  ${texts.join('\n  ')}`);
  }
}
