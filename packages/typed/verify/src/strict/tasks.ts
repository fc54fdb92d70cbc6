/**
 * What the handlers of the strict journal do. Each command, timer and continuation gets a task: some steps, and an ending.
 * It writes a line for each step. The classes and their model run the same code, on different `Parts`.
 *
 * A new feature needs a row in `steps`, and a method of `Parts` in classes.ts and model.ts.
 */

import type { SeededRandom } from '@gaios/testkit';
import { digestOf, type Attachment, type Digest } from '@gaios/verify/harness/attachments';
import { reject, type EffectOutcome, type MachineLimits } from 'gaios';

/** Version 1 is not strict. Version 3 lacks the members whose names begin with `old`. */
export const VERSIONS = { plain: 1, newest: 3 } as const;

export type TimerName = 'alarm' | 'oldAlarm';
export type EffectName = 'notify' | 'oldNotify';

export interface Task {
  readonly steps: readonly Step[];
  readonly ending: keyof typeof endings;
  /** The first step passes it on to its timer, effect or event. */
  readonly attachment?: Attachment;
}

/** The argument of the command. */
export interface Order extends Task {
  readonly id: number;
  readonly rejects: boolean;
  readonly limits: Partial<MachineLimits>;
  readonly isOfPerformer: boolean;
  /** The schema of each version sets it. */
  readonly checkedBy?: number;
}

/** The payload of a timer or an effect. */
export interface Payload extends Task {
  /** The position of the line that made it. */
  readonly from: number;
  /** Its performer calls a command, and fails unless that runs. */
  readonly books?: boolean;
}

export type Cause =
  | { readonly kind: 'command'; readonly id: number; readonly checkedBy: number | undefined }
  | { readonly kind: 'fire'; readonly from: number }
  | { readonly kind: 'continue'; readonly from: number; readonly outcome: EffectOutcome };

export interface Drawn {
  readonly dateMs: number;
  /** The time in SQL, unless that is refused. */
  readonly sqlMs?: number;
  readonly values: readonly unknown[];
}

/** `id` and `values` cannot be foreseen, so the model leaves them empty. */
export type Line =
  | (Cause & { readonly version: number; readonly nowMs: number; readonly digest?: Digest })
  | { readonly kind: 'set' | 'emit' }
  | { readonly kind: 'cancel'; readonly existed: boolean }
  | { readonly kind: 'add'; readonly id: string }
  | ({ readonly kind: 'draw' } & Drawn)
  | { readonly kind: 'rule'; readonly isNew: boolean }
  | { readonly kind: 'migrate'; readonly dateMs: number };

export interface Parts {
  readonly version: number;
  readonly nowMs: number;
  length(): number;
  write(line: Line): void;
  set(name: TimerName, key: string, atMs: number, payload: Payload): void;
  cancel(name: TimerName, key: string): boolean;
  add(name: EffectName, payload: Payload): string;
  emit(event: unknown): void;
  setLimits(limits: Partial<MachineLimits>): void;
  /** What the agreed clock and chance say. */
  draw(): Drawn;
  /** Tries something whose outcome differs between the revisions of the rules. True for the outcome of revision 2. */
  meetsNewRule(): boolean;
  /** Leaves something in the state that cannot be committed. */
  spoil(): void;
}

interface StepFields {
  set: { readonly isOld: boolean; readonly key: string; readonly inMs: number; readonly task: Task };
  cancel: { readonly isOld: boolean; readonly key: string };
  add: { readonly isOld: boolean; readonly books: boolean; readonly task: Task };
  emit: object;
  draw: object;
  rule: object;
}

type Step = { [K in keyof StepFields]: StepFields[K] & { readonly kind: K } }[keyof StepFields];

interface StepRow<Fields> {
  readonly weight: number;
  /** `inner` draws the task of a timer or an effect. */
  readonly draw: (random: SeededRandom, inner: () => Task) => Fields;
  readonly run: (parts: Parts, step: Fields, attached: Pick<Task, 'attachment'>) => Line;
}

const KEYS = ['a', 'b', 'c', 'd'];

const hasOld = ({ version }: Parts, { isOld }: { readonly isOld: boolean }): boolean =>
  isOld && version < VERSIONS.newest;

const steps: { readonly [K in keyof StepFields]: StepRow<StepFields[K]> } = {
  set: {
    weight: 4,
    draw: (random, inner) => ({
      isOld: random.chance(0.25),
      key: random.pick(KEYS),
      inMs: random.pick([-5, 0, 20, 20, 100, 400, 1_500]),
      task: inner(),
    }),
    run: (parts, step, attached) => {
      const payload = { ...step.task, ...attached, from: parts.length() };
      parts.set(hasOld(parts, step) ? 'oldAlarm' : 'alarm', step.key, parts.nowMs + step.inMs, payload);
      return { kind: 'set' };
    },
  },
  cancel: {
    weight: 1,
    draw: (random) => ({ isOld: random.chance(0.25), key: random.pick(KEYS) }),
    run: (parts, step) => ({
      kind: 'cancel',
      existed: parts.cancel(hasOld(parts, step) ? 'oldAlarm' : 'alarm', step.key),
    }),
  },
  add: {
    weight: 3,
    draw: (random, inner) => ({ isOld: random.chance(0.3), books: random.chance(0.25), task: inner() }),
    run: (parts, step, attached) => {
      const payload = { ...step.task, ...attached, from: parts.length(), books: step.books };
      return { kind: 'add', id: parts.add(hasOld(parts, step) ? 'oldNotify' : 'notify', payload) };
    },
  },
  emit: {
    weight: 3,
    draw: () => ({}),
    run: (parts, _, attached) => {
      parts.emit({ position: parts.length(), ...attached });
      return { kind: 'emit' };
    },
  },
  draw: {
    weight: 2,
    draw: () => ({}),
    run: (parts) => ({
      kind: 'draw',
      ...(parts.version === VERSIONS.plain ? { dateMs: parts.nowMs, values: [] } : parts.draw()),
    }),
  },
  rule: {
    weight: 1,
    draw: () => ({}),
    run: (parts) => ({ kind: 'rule', isNew: parts.version > VERSIONS.plain && parts.meetsNewRule() }),
  },
};

/** No value can hold it. */
export const UNSTORABLE = Symbol('unstorable');

const fail = (thrown: unknown): never => {
  throw thrown;
};

/** How a handler of a strict version ends. `position` is that of its first line. */
const endings = {
  returns: (_, position) => position,
  rejects: () => reject('AS_ORDERED'),
  'throws a rejection': () => fail(reject('AS_ORDERED')),
  throws: (_, position) => fail(new Error(`line ${position} fails as ordered`)),
  /** So a dead letter may work when it is retried. */
  'may throw': (_, position) => (position % 2 === 0 ? position : fail('an odd position')),
  'bad result': () => UNSTORABLE,
  'bad event': (parts) => parts.emit(UNSTORABLE),
  'bad state': (parts) => parts.spoil(),
} as const satisfies Readonly<Record<string, (parts: Parts, position: number) => unknown>>;

/** The body of every handler. */
export const runTask = (parts: Parts, cause: Cause, { steps: all, ending, attachment }: Task): unknown => {
  const { version, nowMs } = parts;
  const position = parts.length();
  parts.write({ ...cause, version, nowMs, ...(attachment && { digest: digestOf(attachment) }) });
  for (const [index, step] of all.entries()) {
    const attached = index === 0 && attachment !== undefined ? { attachment } : {};
    parts.write((steps[step.kind] as StepRow<Step>).run(parts, step, attached));
  }
  if (version > VERSIONS.plain) return endings[ending](parts, position);
  return ending === 'rejects' ? reject('AS_ORDERED', position) : position;
};

export const runOrder = (parts: Parts, order: Order): unknown => {
  parts.setLimits(order.limits);
  return runTask(parts, { kind: 'command', id: order.id, checkedBy: order.checkedBy }, order);
};

const KINDS = (Object.keys(steps) as Step['kind'][]).flatMap((kind) =>
  Array.from({ length: steps[kind].weight }, () => kind),
);
const FAILING = (Object.keys(endings) as Task['ending'][]).filter((ending) => ending !== 'returns');

/** Timers and effects make further ones down to `depth`, so all work comes to an end. */
export const drawTask = (random: SeededRandom, depth: number, failingShare: number): Task => {
  const inner = (): Task => drawTask(random, depth - 1, failingShare);
  const drawStep = (): Step => {
    const kind = random.pick(KINDS);
    return { kind, ...steps[kind].draw(random, inner) } as Step;
  };
  return {
    steps: Array.from({ length: depth === 0 ? 0 : random.below(depth + 2) }, drawStep),
    ending: random.chance(failingShare) ? random.pick(FAILING) : 'returns',
  };
};
