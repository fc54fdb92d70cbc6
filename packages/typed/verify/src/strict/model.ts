/**
 * A naive twin of the strict journal (verify/README.md, "Typed machines"). It reads the log of a group, and
 * works out each reply, each line and each dead letter. A transaction is a copy of everything.
 */

import { decodeValue, encodeValue } from '@gaios/codec';
import { commandsOf, decodeEntry, type CommandEntry, type EffectRef, type Entry } from '@gaios/machine';
import type { ExecutedOperation } from '@gaios/testkit/sim';
import { violated } from '@gaios/testkit-base/internal';
import { isRejection, type EffectOutcome } from 'gaios';
import { runOrder, runTask, UNSTORABLE, VERSIONS } from './tasks.ts';
import type { EffectName, Line, Order, Parts, Payload, TimerName } from './tasks.ts';

interface Timer {
  readonly name: TimerName;
  readonly key: string;
  readonly dueMs: number;
  readonly payload: Payload;
}

interface Effect {
  readonly position: number;
  readonly name: EffectName;
  readonly payload: Payload;
}

interface Work {
  readonly kind: 'timer' | 'effect' | 'continuation';
  readonly name: TimerName | EffectName;
  readonly payload: Payload;
  readonly outcome?: EffectOutcome;
}

/** What a handler can change besides the journal. Each change makes a new list. */
interface Contents {
  /** In order of setting. */
  timers: readonly Timer[];
  /** Due, and waiting for room in the outbox. */
  waiting: readonly Timer[];
  outbox: readonly Effect[];
  effectsAdded: number;
  effectsMax: number;
}

/** The removal of an effect. Version 1 hears no outcome. */
export interface Removal extends Pick<Effect, 'name' | 'payload'> {
  readonly outcome: EffectOutcome | undefined;
}

type Verdict = 'done' | 'rejected' | 'failed' | 'backlog-full';

/** As the simulator notes a reply. */
const textOf = (status: string, ...value: [unknown?]): string =>
  `${status} ${value.length === 0 ? '' : Buffer.from(encodeValue(value[0])).toString('hex')}`;

const VOID = textOf('early');
const NOT_RUN = new Set([VOID, textOf('expired'), textOf('stale')]);

export class Model {
  readonly journal: Line[] = [];
  /** By id, from 1. It keeps those that are gone. */
  readonly deadLetters: (Work & { readonly id: number; isGone: boolean })[] = [];
  readonly removals: Removal[] = [];
  contents: Contents = { timers: [], waiting: [], outbox: [], effectsAdded: 0, effectsMax: Infinity };
  readonly #count: (what: string) => void;
  readonly #isOnSqlite: boolean;
  /** By session and number. */
  readonly #replies = new Map<string, string>();
  #version: number = VERSIONS.plain;
  #nowMs = 0;
  #revision = 1;
  #isOldEntry = false;
  /** The revision of the first entry. */
  #firstRevision: number | undefined;

  constructor(count: (what: string) => void, isOnSqlite: boolean) {
    this.#isOnSqlite = isOnSqlite;
    this.#count = count;
  }

  /** @throws SimViolation */
  execute({
    value,
    nowMs,
    result,
    groupIdx,
    instanceId,
    batchIndex,
    clusterVersion,
  }: ExecutedOperation): void {
    this.#isOldEntry = clusterVersion === 1;
    const entry = decodeEntry(Buffer.from(value, 'latin1')) as Entry;
    const place = `the ${entry.kind} entry at ${groupIdx}/${instanceId}.${batchIndex}`;
    if (entry.version === undefined && commandsOf(entry).length > 0)
      violated('formats', `${place} is a call for the class of 0.2.0, which only replays`);
    if (entry.kind === 'shared') this.#count('shared entry');
    if (entry.kind === 'shared' && this.#revision < 2)
      violated('formats', `${place} comes under revision 1, which has no such entries`);
    let expected = VOID;
    if (this.#isVoid(entry)) this.#count(`void ${entry.kind}`);
    else {
      this.#nowMs = nowMs;
      this.#revise(entry);
      expected = this.#apply(entry, result);
    }
    if (result !== expected) violated('model', `${place} is answered "${result}" instead of "${expected}"`);
  }

  get #isStrict(): boolean {
    return this.#version > VERSIONS.plain;
  }

  get #isFull(): boolean {
    const { outbox, effectsMax } = this.contents;
    return outbox.length + this.deadLetters.filter(({ isGone }) => !isGone).length >= effectsMax;
  }

  #isVoid(entry: Entry): boolean {
    if ((entry.version ?? 0) !== (this.#isStrict ? this.#version : 0)) return true;
    return entry.kind === 'upgrade' && entry.from === 0 && this.#nowMs > 0;
  }

  #revise({ kind, revision = 1 }: Entry): void {
    if (revision > this.#revision) this.#count(`revision ${revision} by ${kind}`);
    this.#revision = Math.max(this.#revision, revision);
    this.#firstRevision ??= this.#revision;
  }

  /** A database binds whole numbers for good as it did at its first entry. In memory, the old rule fails the handler. */
  #meetsNewRule(spoil: () => void): boolean {
    const isNew = (this.#isOnSqlite ? this.#firstRevision : this.#revision) !== 1;
    this.#count(`${isNew ? 'new' : 'old'} rule in revision ${this.#revision}`);
    if (!isNew && !this.#isOnSqlite) spoil();
    return isNew;
  }

  /** Returns the reply. Sessions have their own checker, so their verdicts are taken from `result`. */
  #apply(entry: Entry, result: string): string {
    const commands = commandsOf(entry);
    if (commands.length > 1) this.#count('several commands');
    const given = result.split('\n');
    if (commands.length > 0)
      return commands
        .map((each, i) => (NOT_RUN.has(given[i] ?? '') ? given[i] : this.#once(each)))
        .join('\n');
    if (entry.kind === 'deadLetters') return textOf('result', this.#settle(entry.action, entry.ids));
    if (entry.kind === 'tick') this.#fireTimers();
    if (entry.kind === 'upgrade') this.#upgrade(entry.from, entry.to);
    if (entry.kind === 'performed') for (const effect of entry.effects) this.#performed(effect);
    return textOf('result', undefined);
  }

  #once(command: CommandEntry): string {
    const name = `${command.session} ${command.number}`;
    const reply = this.#replies.get(name) ?? this.#command(command);
    if (this.#replies.has(name)) this.#count(`repeated ${reply.split(' ')[0]}`);
    this.#replies.set(name, reply);
    return reply;
  }

  #command({ argument, ignoresBacklog = false }: CommandEntry): string {
    const order = decodeValue(argument) as Order;
    if (order.checkedBy !== this.#version)
      violated('versions', `version ${this.#version} runs a command that version ${order.checkedBy} checked`);
    if (this.#isStrict && ignoresBacklog && !order.isOfPerformer)
      violated('backlog', `command ${order.id} comes from outside, and may add to a full outbox`);
    this.#fireTimers();
    if (this.#isFull && ignoresBacklog) this.#count(`version ${this.#version} ignores the backlog`);
    if (this.#isFull && !ignoresBacklog && !this.#isStrict) return textOf('backlog-full');
    const { verdict, result } = this.#run((parts) => runOrder(parts, order), ignoresBacklog, true);
    const mark = order.ending === 'throws a rejection' && this.#isStrict && !this.#isOldEntry ? [true] : [];
    if (isRejection(result)) return textOf('rejected', [result.code, result.details, ...mark]);
    if (verdict === 'failed') return textOf('failed', ['COMMAND_FAILED', 'run']);
    return verdict === 'done' ? textOf('result', result) : textOf(verdict);
  }

  #fireTimers(): void {
    const setBefore = new Set(this.contents.timers);
    while (this.#isStrict || !this.#isFull) {
      const { timers, waiting } = this.contents;
      const [first] = timers.toSorted((a, b) => a.dueMs - b.dueMs);
      const due = first !== undefined && first.dueMs <= this.#nowMs && setBefore.has(first);
      const timer = (this.#isFull ? undefined : waiting[0]) ?? (due ? first : undefined);
      if (timer === undefined) return;
      this.#cancel(timer.name, timer.key);
      const work = { kind: 'timer', name: timer.name, payload: timer.payload } as const;
      const verdict = this.#perform(work, false);
      if (verdict === 'backlog-full') {
        this.contents.waiting = [...this.contents.waiting, timer];
        this.#count('timer waits');
      } else if (verdict !== 'done') this.#addDeadLetter(work);
    }
  }

  #performed([position, , encoded]: EffectRef): void {
    const effect = this.contents.outbox.find((each) => each.position === position);
    if (effect === undefined) return this.#count('reported again');
    const { name, payload } = effect;
    const outcome = encoded && (decodeValue(encoded) as EffectOutcome);
    this.contents.outbox = this.contents.outbox.filter((each) => each !== effect);
    this.removals.push({ name, payload, outcome });
    if (outcome === undefined) return;
    this.#count(`outcome ${outcome.status === 'done' ? 'done' : outcome.reason}`);
    const work = { kind: 'continuation', name, payload, outcome } as const;
    if (this.#perform(work, true) !== 'done') this.#addDeadLetter(work);
  }

  #perform({ payload, outcome }: Work, ignoresBacklog: boolean): Verdict {
    const { from } = payload;
    const cause = outcome
      ? ({ kind: 'continue', from, outcome } as const)
      : ({ kind: 'fire', from } as const);
    return this.#run((parts) => runTask(parts, cause, payload), ignoresBacklog, false).verdict;
  }

  #settle(action: 'retry' | 'drop', ids: readonly number[]): { removed: number[]; failed: number[] } {
    const result = { removed: [] as number[], failed: [] as number[] };
    for (const id of ids) {
      const letter = this.deadLetters[id - 1];
      if (letter?.isGone !== false) continue;
      const hasName = this.#version < VERSIONS.newest || !letter.name.startsWith('old');
      letter.isGone = action === 'drop' || (hasName && this.#perform(letter, true) === 'done');
      result[letter.isGone ? 'removed' : 'failed'].push(id);
      this.#count(`${action} ${letter.isGone ? 'removes' : 'fails'}`);
    }
    return result;
  }

  #upgrade(from: number, to: number): void {
    this.#version = to;
    this.#count(`upgrade from ${from} to ${to}`);
    if (to < VERSIONS.newest) return;
    if (this.journal.length > 0) this.journal.push({ kind: 'migrate', dateMs: this.#nowMs });
    const { waiting, timers, outbox } = this.contents;
    for (const { name, key, payload } of [...waiting, ...timers].filter((each) => each.name === 'oldAlarm')) {
      this.#cancel(name, key);
      this.#addDeadLetter({ kind: 'timer', name, payload });
    }
    for (const { name, payload } of outbox)
      if (name === 'oldNotify') this.#addDeadLetter({ kind: 'effect', name, payload });
    this.contents.outbox = outbox.filter(({ name }) => name !== 'oldNotify');
  }

  #addDeadLetter(work: Work): void {
    this.deadLetters.push({ ...work, id: this.deadLetters.length + 1, isGone: false });
    this.#count(`dead ${work.kind}`);
  }

  #run(
    handler: (parts: Parts) => unknown,
    ignoresBacklog: boolean,
    isCommand: boolean,
  ): { readonly verdict: Verdict; readonly result: unknown } {
    const [before, length, wasFull] = [{ ...this.contents }, this.journal.length, this.#isFull];
    let isSpoiled = false;
    let verdict: Verdict = 'done';
    let result: unknown;
    try {
      result = handler(this.#parts(() => (isSpoiled = true)));
    } catch (thrown) {
      [verdict, result] = ['failed', thrown];
    }
    if (!this.#isStrict) return { verdict, result };
    const isRefused = wasFull && !ignoresBacklog && this.contents.effectsAdded > before.effectsAdded;
    if (isRejection(result)) verdict = 'rejected';
    else if (verdict === 'done' && isRefused) verdict = 'backlog-full';
    else if (isSpoiled || (isCommand && result === UNSTORABLE)) verdict = 'failed';
    if (verdict !== 'done') [this.contents, this.journal.length] = [before, length];
    else if (wasFull) this.#count('runs at a full outbox');
    return { verdict, result };
  }

  #parts(spoil: () => void): Parts {
    const { contents, journal } = this;
    const nowMs = this.#nowMs;
    return {
      version: this.#version,
      nowMs,
      length: () => journal.length,
      write: (line) => void journal.push(line),
      set: (name, key, atMs, payload) => {
        this.#cancel(name, key);
        contents.timers = [...contents.timers, { name, key, dueMs: Math.max(atMs, nowMs), payload }];
      },
      cancel: (name, key) => this.#cancel(name, key),
      add: (name, payload) => {
        contents.outbox = [...contents.outbox, { position: ++contents.effectsAdded, name, payload }];
        return '';
      },
      emit: (event) => void encodeValue(event),
      setLimits: ({ effectsMax = contents.effectsMax }) => void (contents.effectsMax = effectsMax),
      draw: () => ({ dateMs: nowMs, values: [], ...(this.#revision >= 3 && { sqlMs: nowMs }) }),
      meetsNewRule: () => this.#meetsNewRule(spoil),
      spoil,
    };
  }

  #cancel(name: TimerName, key: string): boolean {
    const { contents } = this;
    const isOther = (timer: Timer): boolean => timer.name !== name || timer.key !== key;
    const existed = ![...contents.timers, ...contents.waiting].every(isOther);
    contents.timers = contents.timers.filter(isOther);
    contents.waiting = contents.waiting.filter(isOther);
    return existed;
  }
}
