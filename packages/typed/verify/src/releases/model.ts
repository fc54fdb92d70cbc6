/**
 * Follows the history of every machine, and says what each entry may do under the release in force at its position
 * (verify/README.md, "Releases").
 */

import { isDeepStrictEqual } from 'node:util';
import { decodeState, decodeValue } from '@gaios/codec';
import { resultOf, type Reply } from '@gaios/handles/internal';
import { commandsOf, type Entry, type Receipt } from '@gaios/machine';
import type { SwitchEntry } from '@gaios/machine/internal';
import type { Objection } from '@gaios/testkit/internal';
import type { ExecutedOperation } from '@gaios/testkit/sim';
import { violated } from '@gaios/testkit-base/internal';
import type { MessageOutcome } from 'gaios';
import {
  FIRST,
  isFragile,
  LEDGER,
  type Booked,
  type Booking,
  type Counters,
  type Edition,
  type Step,
} from './editions.ts';

/** One machine in one group. */
interface Machine {
  readonly smId: number;
  /** Undefined while it is new. */
  edition: Edition | undefined;
  number: number;
  /** The migrations that count as run. */
  record: readonly Step[];
  counters: Counters;
}

type LogPosition = Pick<ExecutedOperation, 'groupIdx' | 'instanceId'>;

interface Payment {
  readonly booked: Booked;
  /** The sender's version. */
  readonly number: number;
  readonly sent: LogPosition;
  taken?: LogPosition;
}

export interface ModelParts {
  readonly isOnSqlite: boolean;
  readonly groupCount: number;
  /** By hash. */
  readonly editions: ReadonlyMap<string, Edition>;
  readonly count: (what: string) => void;
}

export class Model {
  readonly #parts: ModelParts;
  readonly #machines = new Map<string, Machine>();
  /** By the id of the booking. */
  readonly #payments = new Map<number, Payment>();
  /** The hash that each number stands for. */
  readonly #targets = new Map<number, string>();
  readonly #confirmed = new Set<string>();

  constructor(parts: ModelParts) {
    this.#parts = parts;
  }

  /** `counters` are those after the entry; undefined if the machine is still new. @throws SimViolation */
  executed(operation: ExecutedOperation, entry: Entry, reply: Reply, counters: Counters = {}): void {
    const { groupIdx, instanceId, smId = 0 } = operation;
    const key = `${groupIdx}/${smId}`;
    const machine = this.#machines.get(key) ?? {
      smId,
      edition: undefined,
      number: 0,
      record: [],
      counters: {},
    };
    this.#machines.set(key, machine);
    const where = `the ${entry.kind} at ${groupIdx}/${instanceId} of machine ${smId}`;
    const before = machine.counters;
    if (entry.kind === 'switch' && reply.status !== 'early') {
      const expected = this.#switched(
        machine,
        entry,
        decodeValue(reply.value) === true,
        operation.nowMs,
        where,
      );
      if (!isDeepStrictEqual({ ...counters }, expected))
        violated(
          'switch',
          `${where} leaves ${JSON.stringify(counters)} instead of ${JSON.stringify(expected)}`,
        );
    } else if (entry.kind === 'upgrade' && reply.status !== 'early')
      Object.assign(machine, { edition: FIRST, number: 1 });
    else {
      const allowed = ['cents', 'bookings', 'odd', `ran ${machine.edition?.tag}`];
      const changed = Object.keys({ ...before, ...counters }).find(
        (name) => before[name] !== counters[name] && !allowed.includes(name),
      );
      if (changed !== undefined)
        violated('release in force', `${where} changes "${changed}" under edition ${machine.edition?.tag}`);
      if (reply.status !== 'early') this.#served(machine, operation, entry, reply);
    }
    machine.counters = counters;
  }

  /** Returns whether the operator confirms the release. @throws SimViolation if the design gives no reason to object */
  objected({ hash, reason, message }: Objection): boolean {
    const edition = this.#parts.editions.get(hash) as Edition;
    this.#parts.count(reason === 'migration' ? 'migration failed' : 'confirmation');
    if (reason === 'migration' ? !isFragile(edition) : !this.#needsPerson(edition))
      violated('operator', `edition ${edition.tag} waits for no good reason: ${message}`);
    if (reason === 'confirmation') this.#confirmed.add(hash);
    return reason === 'confirmation';
  }

  /** @throws SimViolation */
  acknowledged(id: number, booked: Booked): void {
    const logged = this.#payments.get(id)?.booked;
    if (!isDeepStrictEqual({ ...booked }, { ...logged }))
      violated(
        'result',
        `booking ${id} returned ${JSON.stringify(booked)}, and the log gives ${JSON.stringify(logged)}`,
      );
  }

  /** Called when no message is under way. @throws SimViolation */
  finish(last: Edition): void {
    for (const [key, { smId, edition }] of this.#machines)
      if (last.smIds.includes(smId) && edition?.tag !== last.tag)
        violated('switch', `machine ${key} ends under edition ${edition?.tag}, and not under ${last.tag}`);
    for (const [id, { booked, taken }] of this.#payments)
      if (booked.isSent && taken === undefined) violated('messages', `payment ${id} has not arrived`);
    const cents = [...this.#machines.values()].reduce(
      (sum, { counters }) => sum + (counters['cents'] ?? 0),
      0,
    );
    if (cents !== 0) violated('messages', `the machines have ${cents} cents together`);
  }

  /** Checks a backup that has the groups up to these instances. Returns its number of bookings. @throws SimViolation */
  backedUp(cut: readonly LogPosition[]): number {
    const has = (position: LogPosition | undefined): boolean =>
      cut.some(
        ({ groupIdx, instanceId }) => groupIdx === position?.groupIdx && instanceId >= position.instanceId,
      );
    for (const [id, { sent, taken }] of this.#payments)
      if (has(taken) && !has(sent))
        violated('restore', `a backup has payment ${id} as taken, and not as sent`);
    return [...this.#payments.values()].filter(({ sent }) => has(sent)).length;
  }

  /** Returns the counters that the machine must have now. */
  #switched(
    machine: Machine,
    entry: SwitchEntry,
    tookEffect: boolean,
    nowMs: number,
    where: string,
  ): Counters {
    const { isOnSqlite, editions, count } = this.#parts;
    const { to, hash, isConfirmed } = entry;
    const edition = editions.get(hash) as Edition;
    if ((this.#targets.get(to) ?? hash) !== hash || to <= machine.number)
      violated('number', `${where} takes the number ${to}, which is not new`);
    this.#targets.set(to, hash);
    const isNew = machine.edition === undefined;
    const pending = isNew && !isOnSqlite ? [] : edition.steps.slice(machine.record.length);
    const lacks = edition.steps.length < machine.record.length;
    const mayFail = machine.smId === LEDGER && pending.some((step) => step.isFragile);
    const isRefused = (lacks || this.#changedStep(machine, edition) >= 0) && isConfirmed !== true;
    const mustFail = isRefused || (mayFail && 'odd' in machine.counters);
    if (tookEffect ? mustFail : !(mustFail || mayFail))
      violated('switch', `${where} to edition ${edition.tag} ${tookEffect ? 'takes effect' : 'is void'}`);
    if (tookEffect && lacks && !this.#confirmed.has(hash))
      violated('operator', `${where} goes back behind a migration without the operator's word`);
    count(tookEffect ? kindOf(machine, edition, to) : 'void switch');
    if (!tookEffect) return { ...machine.counters };
    const fields = isOnSqlite ? [] : edition.fields.map((field) => [field, nowMs]);
    const marks = pending.flatMap(({ name }) => [
      [`migrated ${name}`, 1],
      [`time of ${name}`, nowMs],
    ]);
    Object.assign(machine, { edition, number: to });
    machine.record = [...edition.steps, ...machine.record.slice(edition.steps.length)];
    return { ...Object.fromEntries([...fields, ...marks]), ...machine.counters } as Counters;
  }

  #served(machine: Machine, position: LogPosition, entry: Entry, reply: Reply): void {
    const replies = reply.replies ?? [reply];
    let serial = machine.counters['bookings'] ?? 0;
    for (const [index, { argument }] of commandsOf(entry).entries()) {
      const own = replies[index];
      if (own?.status !== 'result') continue;
      const { id } = decodeValue(argument) as Booking;
      const booked = decodeValue(own.value) as Booked;
      if (this.#payments.has(id)) this.acknowledged(id, booked);
      else if (booked.tag !== machine.edition?.tag || booked.serial !== ++serial)
        violated(
          'release in force',
          `booking ${id} gives ${JSON.stringify(booked)} under edition ${machine.edition?.tag}`,
        );
      else this.#payments.set(id, { booked, number: machine.number, sent: position });
    }
    if (entry.kind !== 'delivery') return;
    const receipt = resultOf('delivery', reply.status, reply.value) as Receipt;
    for (const [index, outcome] of ('outcomes' in receipt ? receipt.outcomes : []).entries()) {
      const { id } = decodeState(entry.messages[index]?.[2] as Uint8Array) as Pick<Booking, 'id'>;
      const payment = this.#payments.get(id) as Payment;
      if (payment.taken !== undefined) continue;
      payment.taken = position;
      if (machine.number < payment.number)
        violated(
          'messages',
          `payment ${id} of version ${payment.number} runs under version ${machine.number}`,
        );
      if ((decodeState(outcome) as MessageOutcome).status !== 'done')
        violated('messages', `payment ${id} is refused`);
      if (machine.number > payment.number) this.#parts.count('message across a switch');
    }
  }

  /** The index of the first step that has run on SQLite with another text; -1 if there is none. */
  #changedStep({ smId, record }: Machine, { steps }: Edition): number {
    if (!this.#parts.isOnSqlite || smId !== LEDGER) return -1;
    return steps.findIndex((step, index) => step.isFragile !== (record[index] ?? step).isFragile);
  }

  /** A migration may be corrected without a person as long as some group has not run it. */
  #needsPerson(edition: Edition): boolean {
    const machines = [...this.#machines.values()].filter(({ smId }) => edition.smIds.includes(smId));
    const ledgers = machines.filter(({ smId }) => smId === LEDGER);
    const haveAllRun = (index: number): boolean =>
      ledgers.filter(({ record }) => record.length > index).length === this.#parts.groupCount;
    return (
      machines.some(({ record }) => record.length > edition.steps.length) ||
      edition.steps.some((step, index) => this.#isCorrected(step) && haveAllRun(index))
    );
  }

  /** Whether the editions have this step on SQLite with two texts. */
  #isCorrected({ name }: Step): boolean {
    const { isOnSqlite, editions } = this.#parts;
    return (
      isOnSqlite &&
      [...editions.values()].some(({ steps }) => steps.some((each) => each.name === name && each.isFragile))
    );
  }
}

const kindOf = ({ edition: old, number }: Machine, { tag }: Edition, to: number): string => {
  if (old === undefined) return tag === 0 ? 'first switch' : 'added machine';
  if (tag === old.tag) return number === 1 && to === 2 ? 'adoption' : 'switch';
  return tag < old.tag ? 'rollback' : 'switch';
};
