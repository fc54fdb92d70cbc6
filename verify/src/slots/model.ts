/**
 * A model of one slot that moves between groups (verify/README.md, "Slots"): its states, steps and rules.
 *
 * A group is atomic, since it has a log. Nothing else is. A driver reads its own row, the peer's row and a page in separate
 * steps, and may pause for ever between them. Whatever was sent stays in the network, to arrive late, twice or never.
 *
 * A step names the revision of the row that it replaces. The model keeps no numbers for that: when a row changes, it
 * discards the steps for that row, and marks the drivers' copies of the row as old.
 */

/** The mistakes that the protocol avoids. With each of them, the search must find a violation. */
export const slotModelBugs = {
  'value-without-epoch': 'a value names no epoch, and a group remembers its refusals instead',
  'thaw-keeps-epoch': 'a slot that thaws stays in its epoch',
  'epoch-from-pointer': 'a client names an epoch that only a pointer has told it',
  'expect-before-dropped': 'a group expects a slot that it is still dropping',
  'expect-old-epoch': 'a group expects a slot in an epoch that it knows to be over',
  'activate-on-any-release': 'a destination takes a slot that was released to another group',
  'no-discard': 'a destination keeps the copy of a move that was given up',
  'write-leaves-row': 'a write during an early copy leaves the row of the source as it was',
  'restart-keeps-pages': 'the frozen copy is imported on top of the early one',
  'early-copy-after-freeze': 'a driver releases a frozen slot for an early copy',
  'empty-without-check': 'a slot moves with the empty ones although it has a key',
} as const;
export type SlotModelBug = keyof typeof slotModelBugs;

export interface SlotBounds {
  readonly groups: number;
  readonly moves: number;
  /** At most 3. One call of the client may end as `unknown`. */
  readonly writes: number;
  readonly drivers: number;
  /** The kinds of moves that operators begin. Default: only frozen ones. */
  readonly copies?: readonly Copy[];
  /** Whether the slot begins without a key. */
  readonly isEmpty?: boolean;
  readonly bug?: SlotModelBug | undefined;
}

/** Empty for a frozen copy. The rows of an `ifEmpty` step take effect one by one, so one slot shows all that such a step can do. */
type Copy = '' | 'early' | 'ifEmpty';
/** For `owned`, the copier, with a `!` after a write. For `dropping`, whether the slot is copied again. */
type Mark = Copy | `${number}` | `${number}!` | 'again';

/** The cursor is the last key that has arrived: empty at first, and `COPIED` after the last page. */
type Row = readonly [
  state: 'owned' | 'leaving' | 'arriving' | 'dropping' | 'gone',
  epoch: number,
  peer: number,
  cursor: string,
  mark?: Mark,
];
/** The effect is the key to import, `DROP`, or empty. */
type SentStep = readonly [group: number, row: Row, effect: string];
type Driver =
  | readonly [kind: 'idle']
  | readonly [kind: 'move', owner: number, epoch: number]
  | readonly [kind: 'row', group: number, own: Row, isFresh: boolean]
  | readonly [kind: 'rows', group: number, own: Row, isFresh: boolean, peers: Row, isPeersFresh: boolean];
type Request = readonly [key: string, group: number, epoch: number, fate: '' | 'ran' | 'refused' | 'closed'];

export interface State {
  /** By group. */
  readonly rows: readonly Row[];
  /** By group: one letter for each key. A write adds a key, and a page has one. */
  readonly data: readonly string[];
  /** Every execution, anywhere. */
  readonly all: string;
  readonly steps: readonly SentStep[];
  readonly drivers: readonly Driver[];
  readonly movesLeft: number;
  /** Where the client believes the slot to be. */
  readonly route: readonly [group: number, epoch: number];
  /** The group that the client's search asks next, or -1. */
  readonly hop: number;
  readonly call: readonly [phase: 'idle' | 'sent' | 'doubt', request: number];
  /** How many writes the client knows to have run. */
  readonly written: number;
  /** Each has copies in the network for ever. */
  readonly requests: readonly Request[];
  readonly unknownsLeft: number;
}

/** `by` is `driver` for the steps that happen by themselves, without a timeout. */
export type Step = readonly [text: string, by: 'driver' | 'thaw' | 'user' | 'client', change: Partial<State>];

const WRITES = 'wxy';
const COPIED = '$';
const DROP = '-';
const IDLE: Driver = ['idle'];
const NO_CALL: State['call'] = ['idle', 0];

export const firstState = ({ groups, moves, drivers, isEmpty }: SlotBounds): State => ({
  rows: Array.from({ length: groups }, (_, group): Row => [group === 0 ? 'owned' : 'gone', 0, 0, '']),
  data: Array.from({ length: groups }, (_, group) => (group === 0 && !isEmpty ? 'a' : '')),
  all: isEmpty ? '' : 'a',
  steps: [],
  drivers: Array.from({ length: drivers }, () => IDLE),
  movesLeft: moves,
  route: [0, 0],
  hop: -1,
  call: NO_CALL,
  written: 0,
  requests: [],
  unknownsLeft: 1,
});

const withKey = (keys: string, key: string): string => (keys + key).split('').toSorted().join('');
const serves = ([state]: Row): boolean => state === 'owned' || state === 'leaving';
const byText = (a: unknown, b: unknown): number => (String(a) < String(b) ? -1 : 1);

/** Drivers are interchangeable, so they are kept in order. */
export const stateAfter = (state: State, change: Partial<State>): State => ({
  ...state,
  ...change,
  drivers: (change.drivers ?? state.drivers).toSorted(byText),
});

export function* stepsOf(state: State, bounds: SlotBounds): Generator<Step> {
  yield* stepsOfGroups(state);
  for (const [at, driver] of state.drivers.entries()) {
    if (String(driver) === String(state.drivers[at - 1])) continue;
    for (const [text, by, { becomes = IDLE, sends, ...rest }] of actsOf(driver, state, bounds)) {
      const isNew = sends !== undefined && state.steps.every((each) => String(each) !== String(sends));
      const steps = isNew ? [...state.steps, sends].toSorted(byText) : state.steps;
      yield [`a driver ${text}`, by, { ...rest, steps, drivers: state.drivers.with(at, becomes) }];
    }
  }
  yield search(state, bounds);
  yield* stepsOfCalls(state, bounds);
}

/** A change of a row discards the steps for it, and outdates the drivers' copies of it. */
const withRow = ({ steps, rows, drivers }: State, group: number, row: Row): Partial<State> => {
  const outdated = (driver: Driver): Driver => {
    if (driver[0] === 'row' && driver[1] === group) return ['row', group, driver[2], false];
    if (driver[0] !== 'rows') return driver;
    const [, self, own, isFresh, peers, isPeersFresh] = driver;
    return ['rows', self, own, isFresh && self !== group, peers, isPeersFresh && own[2] !== group];
  };
  return {
    rows: rows.with(group, row),
    steps: steps.filter(([to]) => to !== group),
    drivers: drivers.map(outdated),
  };
};

function* stepsOfGroups(state: State): Generator<Step> {
  const { steps, rows, data } = state;
  for (const [group, row, effect] of steps)
    yield [
      `group ${group} takes ${row.join()} ${effect}`,
      row[0] === 'owned' && rows[group]![0] === 'leaving' ? 'thaw' : 'driver',
      {
        ...withRow(state, group, row),
        data: data.with(group, effect === DROP ? data[group]!.slice(1) : withKey(data[group]!, effect)),
      },
    ];
}

type Act = readonly [
  text: string,
  by: Step[1],
  effect: { readonly becomes?: Driver; readonly sends?: SentStep; readonly movesLeft?: number },
];

function* actsOf(driver: Driver, state: State, bounds: SlotBounds): Generator<Act> {
  if (driver[0] !== 'idle') yield ['dies', 'driver', {}];
  if (driver[0] === 'idle') yield* beginnings(state, bounds);
  else if (driver[0] === 'move') yield* expectations(driver[1], driver[2], state, bounds);
  else yield* actsOnRow(driver, state, bounds);
}

function* actsOnRow(
  driver: Extract<Driver, { 0: 'row' | 'rows' }>,
  state: State,
  bounds: SlotBounds,
): Generator<Act> {
  const [, group, own, isFresh] = driver;
  const [phase, epoch, peer, , mark] = own;
  if (phase === 'dropping') {
    const dropped: Row = [mark === 'again' ? 'arriving' : 'gone', epoch, peer, ''];
    const sends: SentStep = state.data[group] === '' ? [group, dropped, ''] : [group, own, DROP];
    yield [`drops at ${group}`, 'driver', isFresh ? { sends } : {}];
  } else if (driver[0] === 'row') {
    const becomes: Driver = ['rows', group, own, isFresh, state.rows[peer]!, true];
    yield [`of ${group} reads row ${peer}`, 'driver', { becomes }];
  } else {
    const [text, sends] = advance(group, own, driver[4], state, bounds) ?? [];
    if (text !== undefined && sends !== undefined)
      yield [text, 'driver', (sends[0] === group ? isFresh : driver[5]) ? { sends } : {}];
  }
}

function* beginnings({ rows, movesLeft }: State, { bug }: SlotBounds): Generator<Act> {
  for (const [group, row] of rows.entries()) {
    const [state, epoch, , , mark] = row;
    if (state === 'owned' && movesLeft > 0)
      yield [`finds owner ${group}`, 'user', { becomes: ['move', group, epoch], movesLeft: movesLeft - 1 }];
    if (state === 'arriving' || state === 'dropping')
      yield [`reads row ${group}`, 'driver', { becomes: ['row', group, row, true] }];
    // An operator may cancel an early copy.
    if (state !== 'leaving' && (state !== 'owned' || mark === undefined)) continue;
    const thawed: Row = ['owned', bug === 'thaw-keeps-epoch' ? epoch : epoch + 1, group, ''];
    yield [`gives up at ${group}`, 'thaw', { sends: [group, thawed, ''] }];
  }
}

function* expectations(owner: number, epoch: number, { rows }: State, bounds: SlotBounds): Generator<Act> {
  const { bug, copies = [''] } = bounds;
  for (const [group, [state, known]] of rows.entries()) {
    const isFree = state === 'gone' || (bug === 'expect-before-dropped' && state === 'dropping');
    if (group === owner || !isFree || (epoch < known && bug !== 'expect-old-epoch')) continue;
    for (const copy of copies)
      yield [`asks ${group} to expect`, 'user', { sends: [group, arriving(epoch, owner, '', copy), ''] }];
  }
}

const arriving = (epoch: number, peer: number, cursor: string, mark: Mark = ''): Row =>
  mark === '' ? ['arriving', epoch, peer, cursor] : ['arriving', epoch, peer, cursor, mark];

type Advance = readonly [text: string, step: SentStep] | undefined;

/** What the driver of a destination sends, once it has read the row of the source. */
const advance = (group: number, own: Row, source: Row, { data }: State, { bug }: SlotBounds): Advance => {
  const [[, epoch, peer, cursor, copy], [state, sourceEpoch, pointer, , copier]] = [own, source];
  const isFrozen = state === 'leaving' && sourceEpoch === epoch && pointer === group;
  if (isFrozen && (copy === undefined || bug === 'early-copy-after-freeze'))
    return goOn(group, own, data, bug);
  if (state === 'owned' && sourceEpoch === epoch) {
    if (copy === undefined) return ['freezes', [peer, ['leaving', epoch, group, ''], '']];
    if (copier === `${group}`) return goOn(group, own, data, bug);
    if (copier === `${group}!`) return afterWrite(group, own, bug);
    if (cursor === '' && copier === undefined)
      return ['watches', [peer, ['owned', epoch, peer, '', `${group}`], '']];
  }
  const isReleased = (state === 'dropping' || state === 'gone') && sourceEpoch === epoch + 1;
  if (isReleased && (pointer === group || bug === 'activate-on-any-release'))
    return ['activates', [group, ['owned', epoch + 1, group, ''], '']];
  const discarded: Row = [copy === 'ifEmpty' ? 'gone' : 'dropping', epoch, peer, ''];
  return bug === 'no-discard' ? undefined : ['discards', [group, discarded, '']];
};

/** The source has not changed the slot since the copy began. */
const goOn = (group: number, own: Row, data: State['data'], bug: SlotBounds['bug']): Advance => {
  const [, epoch, peer, cursor, copy] = own;
  if (cursor === COPIED)
    return ['releases', [peer, [copy === 'ifEmpty' ? 'gone' : 'dropping', epoch + 1, group, ''], '']];
  // Nothing guards the export, so it may see a slot that has been written, has thawed or is being dropped.
  const found = data[peer]!.split('').find((key) => key > cursor);
  const page = copy === 'ifEmpty' && bug === 'empty-without-check' ? undefined : found;
  if (copy === 'ifEmpty' && page !== undefined) return leaveBehind(own);
  return [`copies ${page ?? 'the end'}`, [group, arriving(epoch, peer, page ?? COPIED, copy), page ?? '']];
};

/** A write has outdated the early copy. */
const afterWrite = (group: number, own: Row, bug: SlotBounds['bug']): Advance => {
  const [, epoch, peer, cursor, copy] = own;
  if (copy === 'ifEmpty') return leaveBehind(own);
  const hasPages = cursor !== '' && bug !== 'restart-keeps-pages';
  return [
    'restarts',
    [group, hasPages ? ['dropping', epoch, peer, '', 'again'] : arriving(epoch, peer, ''), ''],
  ];
};

const leaveBehind = ([, epoch, peer]: Row): Advance => [
  'leaves the slot behind',
  [peer, ['owned', epoch + 1, peer, ''], ''],
];

/** The search for the slot runs at any time, since other calls of the client share its route. */
const search = ({ hop, rows, route }: State, { bug }: SlotBounds): Step => {
  const row = rows[hop];
  if (row === undefined) return ['the client begins to search', 'client', { hop: 0 }];
  const [text, [, epoch, peer]] = [`the client asks ${hop}`, row];
  if (serves(row)) return [text, 'client', { hop: -1, route: epoch >= route[1] ? [hop, epoch] : route }];
  const trustsPointer = bug === 'epoch-from-pointer' && epoch > route[1];
  return [text, 'client', { hop: peer, route: trustsPointer ? [peer, epoch] : route }];
};

function* stepsOfCalls(state: State, bounds: SlotBounds): Generator<Step> {
  const { call, route, requests, written, unknownsLeft } = state;
  const [[phase, number], key] = [call, WRITES.charAt(written)];
  // A handle sends a new value only to a place that has not refused it. Anything else would only be refused again.
  const isTried = requests.some(
    ([of, group, epoch, fate]) => of === key && group === route[0] && epoch === route[1] && fate !== 'closed',
  );
  if (phase === 'idle' && written < bounds.writes && !isTried)
    yield [
      `the client proposes ${key} at ${route.join()}`,
      'client',
      { call: ['sent', requests.length], requests: [...requests, [key, ...route, '']] },
    ];
  for (const [at, request] of requests.entries()) {
    const change = arrival(at, state, bounds);
    yield [`a copy of request ${at} reaches ${request[1]}${change.all ? ' and runs' : ''}`, 'client', change];
    if (phase !== 'sent' || number !== at) continue;
    const hasRun = change.all !== undefined || request[3] === 'ran';
    const answered = { ...change, call: NO_CALL, written: written + Number(hasRun) };
    yield [`request ${at} is answered: ${hasRun ? 'done' : 'moved'}`, 'client', answered];
  }
  if (phase === 'sent' && unknownsLeft > 0)
    yield ['the call ends as unknown', 'client', { unknownsLeft: unknownsLeft - 1, call: ['doubt', number] }];
  if (phase === 'doubt') yield* readAfterDoubt(state);
}

const arrival = (at: number, whole: State, { bug }: SlotBounds): Partial<State> => {
  const { requests, rows, data, all } = whole;
  const [key, group, epoch, fate] = requests[at]!;
  const [[state, owned, , , copier], lacksEpoch] = [rows[group]!, bug === 'value-without-epoch'];
  if (fate !== '') return {};
  if (state !== 'owned' || (owned !== epoch && !lacksEpoch))
    return lacksEpoch ? { requests: requests.with(at, [key, group, epoch, 'refused']) } : {};
  const isFirst = copier !== undefined && !copier.endsWith('!') && bug !== 'write-leaves-row';
  return {
    ...(isFirst && withRow(whole, group, [state, owned, group, '', `${Number(copier)}!`])),
    data: data.with(group, withKey(data[group]!, key)),
    all: withKey(all, key),
    requests: requests.with(at, [key, group, epoch, 'ran']),
  };
};

/** A read waits only for the values in doubt in its own group. If it does not show the value, the caller proposes it again. */
function* readAfterDoubt({ call: [, at], route, requests, rows, data, written }: State): Generator<Step> {
  const [[group, epoch], [key, sentTo, sentIn, fate]] = [route, requests[at]!];
  if (sentTo === group && fate === '')
    yield [
      'the client closes its session',
      'client',
      { requests: requests.with(at, [key, sentTo, sentIn, 'closed']) },
    ];
  else if (serves(rows[group]!) && rows[group]![1] === epoch)
    yield [
      `the client reads "${data[group]}" at ${group}`,
      'client',
      { call: NO_CALL, written: written + Number(data[group]!.includes(key)) },
    ];
}

export const isAtRest = ({ rows, data }: State): boolean =>
  rows.filter(([state]) => state === 'owned').length === 1 &&
  rows.every(([state], group) => state === 'owned' || (state === 'gone' && data[group] === ''));

export const violationIn = (state: State): string | undefined => {
  const { rows, data, all, written } = state;
  const owners = rows.flatMap((row, group) => (serves(row) ? group : []));
  if (owners.length > 1) return 'the slot has two owners';
  if (new Set(all).size < all.length) return 'a value is executed twice';
  if (owners.some((group) => data[group] !== all)) return 'a linearizable read would be wrong';
  if (owners.length === 0 && !rows.some(([phase], group) => phase === 'arriving' && data[group] === all))
    return 'data is lost';
  if (WRITES.split('', written).some((key) => !all.includes(key))) return 'an acknowledged write has not run';
  const found = rows.reduce((group) => (serves(rows[group]!) ? group : rows[group]![2]), 0);
  return isAtRest(state) && found !== owners[0] ? 'the pointers do not lead to the owner' : undefined;
};
