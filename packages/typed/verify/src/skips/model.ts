/**
 * Explores the Paxos that decides a skip (docs/internals/machines.md, "Skips"), breadth-first. Two operators run the real
 * command at once, one with `--refuse`, against the real acceptor of three voters. Execution and the exchange of skips are
 * modelled here.
 *
 * A command ends if an answer to its promise or accept is lost. That equals a command that takes no further step, so only
 * the round before these loses answers.
 */

import { setImmediate } from 'node:timers/promises';
import type { Configuration } from '@gaios/core';
import type { SkipRecord } from '@gaios/services/internal';
import { skipProtocol } from '@gaios/serving/internal';
import { GaiosError } from '@gaios/sm-base';

const { atStart, ledgerAfter, SkipCommand, withSkips } = skipProtocol;
type Ledger = skipProtocol.Ledger;
type Answer = skipProtocol.Answer;
type Question = skipProtocol.Question;

export interface SkipScenario {
  /** The second command has `--retry`, or both have `--accept-loss`. */
  readonly flag?: 'retry' | 'acceptLoss';
  /** Happens at most once, to any node. */
  readonly fault?: 'restart' | 'wipe';
  /** The second command begins when the first has ended, which it may at any point. */
  readonly inTurn?: true;
}

export const skipScenarios = {
  rivals: {},
  retry: { flag: 'retry', fault: 'restart' },
  restart: { fault: 'restart', inTurn: true },
  wipe: { fault: 'wipe', inTurn: true },
  loss: { flag: 'acceptLoss' },
  'loss-wipe': { flag: 'acceptLoss', fault: 'wipe', inTurn: true },
  'rivals-wipe': { fault: 'wipe' },
} as const satisfies Record<string, SkipScenario>;
export type SkipScenarioName = keyof typeof skipScenarios;

export interface SkipReport {
  readonly distinct: number;
  /** The states in which a skip is decided. */
  readonly decided: number;
  readonly isExhausted: boolean;
  readonly violation?: { readonly sentence: string; readonly script: readonly string[] };
}

const NODE_IDS = [1, 2, 3];
const HISTORY_ID = 1;
const BEFORE = { instanceId: 5, batchIndex: 0 };
const AFTER = { instanceId: 6, batchIndex: 0 };
const PLACE = {
  groupIdx: 0,
  smId: 1,
  ...BEFORE,
  nonce: 'n',
  handler: 0,
  kind: 'command',
  name: 'spin',
} as const;
const CONFIGURATION: Configuration = {
  gid: HISTORY_ID,
  version: 1,
  members: NODE_IDS.map((nodeId) => ({ nodeId, address: '', role: 'voter', storageId: 'bound' })),
};

interface Voter {
  readonly ledger: Ledger;
  readonly hasEntry: boolean;
  readonly hasExecuted: boolean;
}

/** Nodes 1 and 2 have given the handler up. Node 3 lags, and may still finish it. */
const firstVoter = (nodeId: number): Voter => {
  const suspects = nodeId < 3 ? [{ ...PLACE, deaths: 2, isGivenUp: true }] : [];
  const ledger = { storageId: 'bound', boot: 1, skips: [], suspects, bounds: { 0: BEFORE } };
  return { ledger, hasEntry: true, hasExecuted: false };
};

const answerOf = ({ ledger, hasExecuted }: Voter, agrees: boolean): Answer => {
  const { storageId, skips, suspects, bounds } = ledger;
  const givenUp = suspects.filter(({ isGivenUp }) => isGivenUp);
  const isSure = storageId === 'bound' && bounds[0]?.instanceId === BEFORE.instanceId;
  const standing = hasExecuted ? 'finished' : isSure ? 'before' : 'unsure';
  return {
    storageId,
    gid: HISTORY_ID,
    version: 1,
    nodeIds: NODE_IDS,
    givenUp,
    waitsAt: givenUp,
    skips,
    standing,
    agrees,
  };
};

/** The answers to a command, in the order of its questions. They determine its state. Null: not answered yet. */
type Heard = readonly (Answer | 'lost' | null)[];

interface Pending {
  readonly questions: { readonly index: number; readonly to: number; readonly question: Question }[];
  records?: readonly SkipRecord[];
}

/** Runs the command from its start, until it waits. */
const pendingAfter = async (nodeId: number, { flag }: SkipScenario, heard: Heard): Promise<Pending> => {
  const pending: Pending = { questions: [] };
  const never = new Promise<never>(() => {});
  let count = 0;
  const ask = (to: number, question: Question): Promise<Answer> => {
    // The first round only finds the handler, and there is just one.
    if (question.places.length === 0) return Promise.resolve(answerOf(firstVoter(to), false));
    const index = count++;
    const answer = heard[index] ?? undefined;
    if (answer === 'lost') return Promise.reject(new GaiosError('TIMEOUT'));
    if (answer !== undefined) return Promise.resolve(answer);
    pending.questions.push({ index, to, question });
    return never;
  };
  const view = { historyId: HISTORY_ID, configuration: CONFIGURATION };
  const command = new SkipCommand(
    {
      group: { groupIdx: 0, historyId: HISTORY_ID, members: CONFIGURATION.members, view },
      nodeId,
      smId: PLACE.smId,
      ask,
      describe: () => ({ ...PLACE, machine: '', text: '' }),
      record: (skips) => {
        pending.records = skips;
        return never;
      },
    },
    { refuse: nodeId === 1, acceptLoss: flag === 'acceptLoss', retry: flag === 'retry' && nodeId === 2 },
  );
  const ended = command.run().catch((error: unknown) => {
    if (!(error instanceof GaiosError)) throw error;
  });
  await Promise.race([ended, setImmediate()]);
  return pending;
};

/** Gives equal values the same number, so that a state has a short key. */
class Interned {
  readonly #byText = new Map<string, number>();
  readonly #ids = new WeakMap<object, number>();

  idOf(value: object | string | null | undefined): number | string {
    if (typeof value !== 'object' || value === null) return value ?? '';
    let id = this.#ids.get(value);
    if (id !== undefined) return id;
    const text = Array.isArray(value)
      ? Array.from(value, (each: object) => this.idOf(each)).join()
      : JSON.stringify(value);
    id = this.#byText.get(text) ?? this.#byText.size;
    this.#byText.set(text, id);
    this.#ids.set(value, id);
    return id;
  }
}

interface World {
  readonly voters: readonly Voter[];
  /** Those on nodes 1 and 2. Undefined: it has ended. */
  readonly commands: readonly (Heard | undefined)[];
  readonly hadFault: boolean;
  /** These two outlive the disks. */
  readonly hasRun: boolean;
  readonly decided: readonly SkipRecord[];
}

type Step = readonly [text: string, change: Partial<World>];

function* stepsOfCommand(
  world: World,
  at: number,
  heard: Heard,
  { questions, records }: Pending,
): Generator<Step> {
  const { voters, commands, decided } = world;
  if (records !== undefined) {
    const own = voters[at] as Voter;
    const isNew = (skip: SkipRecord): boolean =>
      decided.every((each) => each.refusesFrom !== skip.refusesFrom);
    yield [
      `node ${at + 1} records its skip`,
      {
        voters: voters.with(at, { ...own, ledger: withSkips(own.ledger, records) }),
        commands: commands.with(at, undefined),
        decided: [...decided, ...records.filter(isNew)],
      },
    ];
  }
  for (const { index, to, question } of questions) {
    const hearing = (answer: Answer | 'lost'): World['commands'] =>
      commands.with(at, Object.assign([...heard], { [index]: answer }));
    const before = voters[to - 1] as Voter;
    const ledger = before.hasExecuted ? undefined : ledgerAfter(before.ledger, question);
    const after = ledger === undefined ? before : { ...before, ledger };
    const text = `${question.step} from node ${at + 1} to node ${to}`;
    yield [
      text,
      { voters: voters.with(to - 1, after), commands: hearing(answerOf(after, ledger !== undefined)) },
    ];
    if (question.step === 'ask' && to !== at + 1) yield [`${text} is lost`, { commands: hearing('lost') }];
  }
}

function* stepsOfVoter(
  { voters, commands, hadFault, hasRun }: World,
  at: number,
  { fault }: SkipScenario,
): Generator<Step> {
  const voter = voters[at] as Voter;
  const { ledger, hasEntry, hasExecuted } = voter;
  const step = (text: string, change: Partial<Voter>, more: Partial<World> = {}): Step => [
    `node ${at + 1} ${text}`,
    { voters: voters.with(at, { ...voter, ...change }), ...more },
  ];
  if (hasEntry && !hasExecuted && !ledger.suspects.some(({ isGivenUp }) => isGivenUp))
    yield step('executes the entry', { hasExecuted: true }, { hasRun: hasRun || ledger.skips.length === 0 });
  for (const [from, peer] of voters.entries()) {
    const merged = withSkips(ledger, peer.ledger.skips);
    if (merged !== ledger) yield step(`gets the skip of node ${from + 1}`, { ledger: merged });
    else if (!hasEntry && peer.hasEntry && peer.ledger.suspects.every(({ ballot }) => ballot === undefined))
      yield step(`learns the log from node ${from + 1}`, { hasEntry: true });
  }
  if (hadFault || fault === undefined) return;
  const isKept = fault === 'restart';
  const start = {
    storageId: isKept ? 'bound' : 'new',
    boot: 2,
    unfinished: undefined,
    endOf: () => PLACE.instanceId,
  };
  const started = atStart(isKept ? ledger : undefined, start);
  yield step(
    isKept ? 'restarts' : 'loses its disk',
    { ledger: { ...started, bounds: { 0: AFTER, ...started.bounds } }, hasEntry: isKept, hasExecuted: false },
    { hadFault: true, commands: commands.map((each, index) => (index === at ? undefined : each)) },
  );
}

const violationIn = ({ decided, hasRun }: World, { flag }: SkipScenario): string | undefined => {
  if (decided.length > 1) return 'two different skips are recorded for one handler';
  if (decided.length === 0 || !hasRun || flag === 'acceptLoss') return undefined;
  return 'a handler is both finished and skipped, without --accept-loss';
};

interface Path {
  readonly text: string;
  readonly before: Path | undefined;
}

const scriptOf = (path: Path | undefined): string[] =>
  path === undefined ? [] : [...scriptOf(path.before), path.text];

export const checkSkips = async (name: SkipScenarioName, statesMax: number): Promise<SkipReport> => {
  const scenario: SkipScenario = skipScenarios[name];
  const interned = new Interned();
  const known = new Map<string, Pending>();
  const pendingOf = async (at: number, heard: Heard): Promise<Pending> => {
    const key = `${at} ${interned.idOf(heard)}`;
    if (!known.has(key)) known.set(key, await pendingAfter(at + 1, scenario, heard));
    return known.get(key) as Pending;
  };
  const keyOf = ({ voters, commands, hadFault, hasRun, decided }: World): string =>
    [...[...voters, ...commands, decided].map((each) => interned.idOf(each)), hadFault, hasRun].join();
  const stepsOf = async (world: World): Promise<Step[]> => {
    const steps = world.voters.flatMap((_, at) => [...stepsOfVoter(world, at, scenario)]);
    for (const [at, heard] of world.commands.entries()) {
      if (heard === undefined) continue;
      const own = [...stepsOfCommand(world, at, heard, await pendingOf(at, heard))];
      const end: Step = [
        `the command of node ${at + 1} ends`,
        { commands: world.commands.with(at, undefined) },
      ];
      // What an ended command has heard no longer matters, so this step comes before all others.
      if (own.length === 0) return [end];
      steps.push(...own);
      if (scenario.inTurn === true) return [...steps, end];
    }
    return steps;
  };

  const seen = new Set<string>();
  let decided = 0;
  const first: World = {
    voters: NODE_IDS.map(firstVoter),
    commands: [[], []],
    hadFault: false,
    hasRun: false,
    decided: [],
  };
  let frontier: { readonly world: World; readonly path?: Path }[] = [{ world: first }];
  while (frontier.length > 0 && seen.size < statesMax) {
    const next: typeof frontier = [];
    for (const from of frontier) {
      for (const [text, change] of await stepsOf(from.world)) {
        const [world, path] = [
          { ...from.world, ...change },
          { text, before: from.path },
        ];
        const key = keyOf(world);
        if (seen.has(key)) continue;
        seen.add(key);
        decided += Math.min(1, world.decided.length);
        const sentence = violationIn(world, scenario);
        if (sentence !== undefined)
          return {
            distinct: seen.size,
            decided,
            isExhausted: false,
            violation: { sentence, script: scriptOf(path) },
          };
        next.push({ world, path });
      }
    }
    frontier = next;
  }
  return { distinct: seen.size, decided, isExhausted: frontier.length === 0 };
};
