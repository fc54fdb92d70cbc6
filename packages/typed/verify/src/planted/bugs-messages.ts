/** Planted bugs in messages, their backups, and durations (verify/README.md, "Messages and durations"). */

import type { Fault } from '@gaios/testkit/sim';
import { backups, machine, serving } from '@gaios/verify/planted/bug';
import { bug, type ByBank, type PlantedBug } from './bug.ts';

/** A short run, for the bugs that need no fault. */
const calm: ByBank = {
  by: 'bank',
  name: 'messages',
  given: { voters: 1, learners: 0, spares: 0, groups: 2, simulatedMs: 600, faults: false },
};
const onSqlite = (detector: ByBank): ByBank => ({ ...detector, name: 'sqlite-messages' });

/** Three voters under exactly these faults. */
const under = (schedule: readonly Fault[], given: ByBank['given'] = {}): ByBank => ({
  ...calm,
  given: {
    ...calm.given,
    voters: 3,
    mix: 'default',
    simulatedMs: 1_500,
    tuning: { heartbeatIntervalMs: 20, electionTimeoutMs: 110 },
    ...given,
  },
  schedule,
});

/** Each node in turn is paused for longer than an election takes, and then goes on with what it had begun as leader. */
const staleLeaders = under(
  [1, 2, 3, 1, 2, 3].map((nodeId, index) => ({
    kind: 'pause',
    atMs: 300 + 450 * index,
    durationMs: 400,
    nodes: [nodeId],
    amount: 0,
  })),
  { simulatedMs: 3_000, operationsPerSecond: 200 },
);

/** The leader is cut off again and again. What it has proposed meanwhile reaches the log after the advances of its successor. */
const lateAdvances = under(
  [0, 1, 2, 3].map((index) => ({
    kind: 'isolateLeader',
    atMs: 400 + 700 * index,
    durationMs: 550,
    nodes: [0],
    amount: 1,
  })),
  { groups: 1, simulatedMs: 3_500 },
);

const CHANNELS = machine('strict/channels');
const INBOX = machine('strict/inbox');
const DURATIONS = machine('strict/durations');
const STOPWATCH = serving('leader/stopwatch');

export const messageBugs = {
  // G1

  'repeated-delivery-runs': bug(
    'messages',
    'the messages of a delivery that is repeated run again',
    staleLeaders,
    { file: INBOX, find: '(known ?? execute(message))', replace: 'execute(message)' },
  ),
  'messages-reversed': bug(
    'messages',
    'the messages of one handler leave in the reverse order',
    onSqlite(calm),
    {
      file: machine('strict/pending-changes'),
      find: '(this.#messages ??= []).push(',
      replace: '(this.#messages ??= []).unshift(',
    },
  ),

  // G2

  'repeated-report-continues': bug(
    'messages',
    'outcomes that two leaders report run continuations twice',
    staleLeaders,
    {
      file: CHANNELS,
      find: 'const start = entry.outcomes.findIndex(([id]) => id === first?.id);',
      replace: 'const start = first === undefined ? -1 : 0;',
    },
  ),
  'one-continuation-for-each-report': bug(
    'messages',
    'only the first outcome of a report gets its continuation',
    onSqlite(calm),
    {
      file: CHANNELS,
      find: 'for (const { message, outcome } of ended) go(',
      replace: 'for (const { message, outcome } of ended.slice(0, 1)) go(',
    },
  ),

  // G3

  'failed-message-is-done': bug(
    'messages',
    'a message whose internal command throws counts as done, so its money is lost',
    calm,
    {
      file: machine('strict/strict-rules'),
      find: "return refusal('COMMAND_FAILED');",
      replace: "return { status: 'done', value: undefined };",
    },
  ),

  // G4

  'backup-while-messages-go-on': {
    rule: 'messages',
    does: 'a backup takes the present state of one group after the other',
    change: [
      {
        file: backups('backups/cut'),
        find: 'source.checkpoint(group.groupIdx, { marked: moment })',
        // Each checkpoint takes a while, so that messages pass between two of them.
        replace:
          'sleep(this.#options.clock ?? systemClock, 50).then(() => source.checkpoint(group.groupIdx, moment && { local: true }))',
      },
      {
        file: backups('backups/cut'),
        find: 'await eachAtOnce(this.#onNodes, GROUPS_AT_ONCE,',
        replace: 'await eachAtOnce(this.#onNodes, 1,',
      },
    ],
    detectors: [{ ...calm, given: { ...calm.given, operationsPerSecond: 500 } }],
  },

  // G5

  'full-outbox-takes-no-message': bug(
    'backlog',
    'a machine with a full outbox lets its messages wait, so a ring stands still',
    calm,
    {
      file: INBOX,
      find: 'if (pausesIn(store).length > 0) return',
      replace:
        'if (pausesIn(store).length > 0 || (header.strict?.messages ?? 0) >= header.limits.effectsMax) return',
    },
  ),
  'full-outbox-refuses-message': bug(
    'backlog',
    'an internal command that would add to a full outbox is refused',
    onSqlite(calm),
    {
      file: machine('strict/strict-rules'),
      find: '      ignoresBacklog: true,\n',
      replace: '      ignoresBacklog: false,\n',
    },
  ),

  // U1

  'void-advance-counts': bug(
    'durations',
    'the advance of an earlier leader counts, although its successor has measured the same time',
    lateAdvances,
    {
      file: DURATIONS,
      find: 'if (after !== strict.advances) return false;',
      replace: 'if (after !== strict.advances) return (strict.elapsedMs += byMs) < 0;',
    },
  ),
  'own-advance-counts-twice': bug(
    'durations',
    'a leader goes on from the start of its last advance, and not from its end',
    onSqlite(calm),
    { file: STOPWATCH, find: '+= measurement.measuredMs - byMs;', replace: '+= measurement.measuredMs;' },
  ),

  // U2

  'duration-starts-in-the-past': bug('durations', 'the advance that starts a duration counts for it', calm, {
    file: DURATIONS,
    find: 'const endMs = strict.elapsedMs + durationMs;',
    replace: 'const endMs = strict.elapsedMs - byMs + durationMs;',
  }),
  'duration-on-the-wall-clock': bug(
    'durations',
    'a duration is a timer on the agreed time of day',
    onSqlite({
      ...calm,
      schedule: [{ kind: 'wallJump', atMs: 400, durationMs: 200, nodes: [1], amount: 3_600_000 }],
    }),
    {
      file: machine('strict/pending-changes'),
      find: 'dueMs: durationMs, payload, isDuration: true }',
      replace: 'dueMs: this.#operation.header.nowMs + durationMs, payload }',
    },
  ),

  // U3

  'outage-counts': bug(
    'durations',
    'a new leader counts the time since the last entry',
    under([{ kind: 'powerLoss', atMs: 1_000, durationMs: 5_000, nodes: [1, 2, 3], amount: 0 }], {
      groups: 1,
      simulatedMs: 6_000,
    }),
    {
      file: STOPWATCH,
      find: 'measuredMs: 0,',
      replace:
        'measuredMs: this.#measurement ? 0 : Math.max(0, shared.clock.wallMs() - (state?.header.nowMs ?? 0)),',
    },
  ),
  'advances-without-durations': {
    rule: 'durations',
    does: 'the leader goes on writing advances when no duration is left',
    change: [
      {
        file: STOPWATCH,
        find: 'strict.durationsRunning === 0',
        replace: 'strict.durationsRunning + strict.advances === 0',
      },
      { file: STOPWATCH, find: '?.leftMs ?? Infinity', replace: '?.leftMs ?? 100' },
    ],
    detectors: [{ ...calm, given: { ...calm.given, simulatedMs: 3_000, operationsPerSecond: 10 } }],
  },
} as const satisfies Record<string, PlantedBug>;
