/** Planted bugs in machines (verify/README.md, "Machines"). */

import { handles, machine, engine, services, serving } from '@gaios/verify/planted/bug';
import { probe, type ByJournal, type PlantedBug } from './bug.ts';

/** These bugs need no fault, so the run is short. */
const journal: ByJournal = {
  by: 'journal',
  given: {
    voters: 1,
    learners: 0,
    spares: 0,
    groups: 1,
    simulatedMs: 1_000,
    operationsPerSecond: 40,
    faults: false,
    mix: 'default',
  },
};

export const machineBugs = {
  'schema-input-logged': {
    rule: 'commands',
    does: 'the log holds the input of the schema, and not its output',
    change: [
      {
        file: 'packages/schemas/src/validate.ts',
        find: "if (!('then' in result)) return finish(result);",
        replace: "if (!('then' in result)) return finish(result.issues ? result : { value });",
      },
    ],
    detectors: [probe('schema')],
  },
  'unknown-name-rejected': {
    rule: 'commands',
    does: 'a replica rejects a command that others may know',
    change: [
      {
        file: machine('replica/replay/rules'),
        find: "    const member = this.#definition.member('command', entry.name);",
        replace:
          "    if (!this.#definition.members.has(entry.name)) return statusReply('undecodable');\n    const member = this.#definition.member('command', entry.name);",
      },
    ],
    detectors: [probe('entries')],
  },
  'rejection-as-result': {
    rule: 'commands',
    does: 'a rejection is encoded like any result',
    change: [
      {
        file: handles('protocol/replies'),
        find: '  isRejection(result)\n',
        replace: "  isRejection(result) && result.code === ''\n",
      },
    ],
    detectors: [probe('results')],
  },
  'half-changed-state-used': {
    rule: 'commands',
    does: 'a machine in memory tries again after a handler threw',
    change: [
      {
        file: machine('machine'),
        find: 'if (this.#failure !== undefined) throw this.#failure.error;',
        replace: '',
      },
    ],
    detectors: [probe('throwing')],
  },
  'no-rollback': {
    rule: 'commands',
    does: 'the rows of a command that threw stay',
    change: [
      {
        file: 'packages/sm-sqlite-base/src/database/transactions.ts',
        find: "this.#raw.exec('ROLLBACK');",
        replace: "this.#raw.exec('COMMIT');",
      },
    ],
    detectors: [probe('rollback')],
  },
  'savepoint-leaves-counts': {
    rule: 'commands',
    does: 'an event that a rollback to a savepoint has undone is still counted',
    change: [
      {
        file: 'packages/sm-sqlite-base/src/sql/user-database.ts',
        find: 'for (const restore of this.#savepoints[index]?.restores ?? []) restore();',
        replace: '',
      },
    ],
    detectors: [probe('rollback')],
  },
  'own-tables-open': {
    rule: 'commands',
    does: "a handler's SQL may change the tables of Gaios",
    change: [
      {
        file: 'packages/sm-sqlite-base/src/sql/rules.ts',
        find: 'use.ownsPrefix || BASE_TABLES.has(name)',
        replace: 'BASE_TABLES.has(name)',
      },
    ],
    detectors: [probe('rollback')],
  },
  'large-result-stalls': {
    rule: 'commands',
    does: 'a result beyond the limits stalls the group',
    change: [
      {
        file: handles('protocol/replies'),
        find: 'if (!(error instanceof GaiosError)) throw error;',
        replace: "if (!(error instanceof GaiosError) || error.code === 'VALUE_TOO_LARGE') throw error;",
      },
    ],
    detectors: [probe('results')],
  },
  'limits-not-saved': {
    rule: 'commands',
    does: 'a loaded snapshot has the default limits',
    change: [
      {
        file: machine('memory/memory-store'),
        find: 'this.writeHeader(header);',
        replace: 'this.writeHeader({ ...header, limits: emptyHeader().limits });',
      },
    ],
    detectors: [probe('snapshots')],
  },
  'nonce-repeats': {
    rule: 'commands',
    does: 'a nonce has only a few random bits',
    change: [
      {
        file: machine('protocol/entry'),
        find: 'const bits = random.nextInteger() >>> 0;',
        replace: 'const bits = random.nextInteger() & 1;',
      },
    ],
    detectors: [journal],
  },
  'view-of-the-local-state': {
    rule: 'commands',
    does: 'a view does not wait for a read index',
    change: [
      {
        file: serving('machines/local-machine'),
        find: 'this.group.read(options,',
        replace: "this.group.read({ ...options, consistency: 'local' },",
      },
    ],
    detectors: [probe('staleView')],
  },
  'timers-not-saved': {
    rule: 'state',
    does: 'a loaded snapshot has no timers',
    change: [
      {
        file: machine('memory/memory-store'),
        find: 'payload] of timers)',
        replace: 'payload] of [...timers].slice(0, 0))',
      },
    ],
    detectors: [probe('snapshots')],
  },
  'shared-objects-copied': {
    rule: 'state',
    does: 'a snapshot makes two objects of a shared one',
    change: [
      {
        file: machine('memory/snapshot'),
        find: 'measurePinned(state,',
        replace: 'measurePinned(JSON.parse(JSON.stringify(state)),',
      },
    ],
    detectors: [probe('snapshots')],
  },
  'sessions-reordered': {
    rule: 'state',
    does: 'loading a snapshot changes the order of sessions, and so the next snapshot',
    change: [
      {
        file: machine('memory/memory-store'),
        find: 'replies, owner] of sessions)',
        replace: 'replies, owner] of [...sessions].toReversed())',
      },
    ],
    detectors: [probe('snapshots')],
  },
  'snapshot-not-held': {
    rule: 'state',
    does: 'a group goes on executing while its snapshot is read in slices',
    change: [
      {
        file: engine('execution/executor'),
        find: 'this.#works.some(({ isBlocking }) => isBlocking);',
        replace: 'false;',
      },
    ],
    detectors: [probe('heldSnapshot')],
  },
  'traits-not-restored': {
    rule: 'state',
    does: 'a Buffer comes back from a snapshot as a Uint8Array',
    change: [
      {
        file: machine('memory/traits'),
        find: 'if (traits & BUFFER)',
        replace: 'if (traits & BUFFER & 0)',
      },
    ],
    detectors: [probe('snapshots')],
  },
  'newer-snapshot-loaded': {
    rule: 'state',
    does: 'a snapshot of a newer version of the class is not refused',
    change: [
      {
        file: machine('memory/replay/migration'),
        find: 'if (version > own) {',
        replace: 'if (version > own + 1) {',
      },
    ],
    detectors: [probe('snapshots')],
  },
  'view-without-time': {
    rule: 'timers',
    does: 'a view does not get the time of the last operation',
    change: [
      {
        file: machine('replica/replica'),
        find: '{ nowMs: header.nowMs, cursor }',
        replace: '{ nowMs: 0, cursor }',
      },
    ],
    detectors: [probe('timers')],
  },
  'timer-early': {
    rule: 'timers',
    does: 'a timer fires shortly before its time',
    change: [
      {
        file: machine('strict/background-handlers'),
        find: 'timer.dueMs > header.nowMs || timer.order',
        replace: 'timer.dueMs > header.nowMs + 50 || timer.order',
      },
    ],
    detectors: [journal],
  },
  'timers-out-of-order': {
    rule: 'timers',
    does: 'of timers with the same time, the later one fires first',
    change: [
      { file: machine('memory/memory-table'), find: 'a.order < b.order', replace: 'b.order < a.order' },
    ],
    detectors: [journal],
  },
  'timer-holds-up-others': {
    rule: 'timers',
    does: 'an operation also fires the timers that were set during it',
    change: [
      {
        file: machine('replica/replay/rules'),
        find: 'timer.order > setBefore',
        replace: 'timer.order > setBefore + 1',
      },
    ],
    detectors: [probe('timers')],
  },
  'ticks-while-idle': {
    rule: 'timers',
    does: 'the leader proposes ticks before a timer is due',
    change: [
      {
        file: serving('leader/ticker'),
        find: 'this.#untilMs(timerMs) === 0',
        replace: 'this.#untilMs(timerMs) <= 3_000',
      },
    ],
    detectors: [probe('ticks')],
  },
  'feed-unbounded': {
    rule: 'events',
    does: 'the feed keeps more events than its limit',
    change: [
      {
        file: machine('replica/feed'),
        find: 'header.events > eventsMax ||',
        replace: 'header.events > eventsMax * 2 ||',
      },
    ],
    detectors: [probe('feed')],
  },
  'watcher-repeats': {
    rule: 'events',
    does: 'a watcher asks for its last event again',
    change: [
      {
        file: handles('protocol/cursor'),
        find: 'last.number - events.length + 1',
        replace: 'last.number - events.length',
      },
    ],
    detectors: [journal],
  },
  'cursor-judged-by-a-lagging-node': {
    rule: 'events',
    does: 'a node judges a cursor without a read barrier',
    change: [
      {
        file: serving('calls/watchers/feed'),
        find: "if (typeof found === 'string' || isNothing(found)) {",
        replace: 'if (isNothing(found)) {',
      },
    ],
    detectors: [probe('cursors')],
  },
  'barrier-not-repeated': {
    rule: 'events',
    does: 'a node tells a watcher that nothing has happened, without making sure that it is not cut off',
    change: [
      {
        file: serving('calls/watchers/feed'),
        find: "if (typeof found === 'string' || isNothing(found)) {",
        replace: "if (typeof found === 'string') {",
      },
    ],
    detectors: [probe('idleWatcher')],
  },
  'foreign-cursor-taken': {
    rule: 'events',
    does: 'a cursor of another history is served',
    change: [
      {
        file: serving('calls/watchers/feed'),
        find: 'gid !== group.historyId || groupIdx',
        replace: 'gid === 0 || groupIdx',
      },
    ],
    detectors: [probe('cursors')],
  },
  'follower-performs': {
    rule: 'effects',
    does: 'every replica performs the effects that it executes, also in a replay',
    change: [
      {
        file: serving('leader/effect-runner'),
        find: 'if (this.#term === undefined && !machine.group.leads) return;',
        replace: '',
      },
      {
        file: services('leader/mastership'),
        find: 'master.isMine ? master.known.version : 0;',
        replace: 'master.isMine ? master.known.version : -1;',
      },
    ],
    detectors: [{ ...journal, given: { ...journal.given, voters: 2 } }],
  },
  'outbox-of-the-last-master-ignored': {
    rule: 'effects',
    does: 'a master performs only what is added while it is the master',
    change: [
      {
        file: serving('leader/effect-runner'),
        find: 'attempts: new Set(), seen: 0 }',
        replace: 'attempts: new Set(), seen: this.#machine.replica.header(0).effectsAdded }',
      },
    ],
    detectors: [probe('effects')],
  },
  'effect-id-by-position': {
    rule: 'effects',
    does: 'the id of an effect is its position, which another history uses again',
    change: [
      {
        file: machine('replica/outbox'),
        find: '`${nonceOf(operation.value)}-${++operation.effects}`',
        replace: '`${operation.header.effectsAdded + 0 * ++operation.effects}`',
      },
    ],
    detectors: [probe('outbox')],
  },
  'attempt-never-times-out': {
    rule: 'effects',
    does: 'a performer that hangs is not aborted',
    change: [
      {
        file: serving('leader/effect-runner'),
        find: 'clock.setTimer(timeoutMs, () =>',
        replace: 'clock.setTimer(Infinity, () =>',
      },
    ],
    detectors: [probe('effects')],
  },
  'failed-effect-removed': {
    rule: 'effects',
    does: 'an entry is removed although its performer threw',
    change: [
      {
        file: serving('leader/effect-runner'),
        find: 'await this.#perform(attempt, controller)',
        replace:
          "await this.#perform(attempt, controller).catch(() => ({ status: 'done', value: undefined }))",
      },
    ],
    detectors: [journal],
  },
  'timers-fill-the-outbox': {
    rule: 'effects',
    does: 'timers fire while the outbox is full',
    change: [
      {
        file: machine('replica/replay/rules'),
        find: 'header.timers === 0 || isBacklogFull(header)',
        replace: 'header.timers === 0 && isBacklogFull(header)',
      },
    ],
    detectors: [probe('outbox')],
  },
  'session-opened-again': {
    rule: 'sessions',
    does: 'a copy of the opening entry starts the session anew',
    change: [
      {
        file: machine('replica/sessions'),
        find: 'if (store.session(id) !== undefined) return;',
        replace: 'closeSession(store, header, id);',
      },
    ],
    detectors: [probe('sessions')],
  },
  'floor-ignored': {
    rule: 'sessions',
    does: 'a command that its caller gave up holds up the later ones',
    change: [
      {
        file: machine('replica/sessions'),
        find: 'if (command.floor > session.floor) {',
        replace: 'if (command.floor < session.floor) {',
      },
    ],
    detectors: [probe('sessions')],
  },
  'command-before-its-turn': {
    rule: 'sessions',
    does: 'a command runs although an earlier one is missing',
    change: [
      { file: machine('replica/sessions'), find: 'number === Math.max(', replace: 'number >= Math.max(' },
    ],
    detectors: [probe('sessions')],
  },
  'repeat-runs-again': {
    rule: 'sessions',
    does: 'a repeat of a command is executed',
    change: [
      {
        file: machine('replica/sessions'),
        find: 'return store.reply(session.id, number);',
        replace: 'return store.reply(session.id, 0);',
      },
    ],
    detectors: [probe('sessions')],
  },
  'session-never-expires': {
    rule: 'sessions',
    does: 'a silent session stays for ever',
    change: [
      {
        file: machine('replica/sessions'),
        find: 'nowMs - usedMs > limits.sessionTtlMs',
        replace: 'usedMs - nowMs > limits.sessionTtlMs',
      },
    ],
    detectors: [probe('sessions')],
  },
  'unaccounted-copy-forgotten': {
    rule: 'sessions',
    does: 'a command that may have run is reported as not executed',
    change: [
      {
        file: handles('sessions/session'),
        find: "if (known?.outcome !== 'not-executed') call.isUnaccounted = true;",
        replace: '',
      },
    ],
    detectors: [probe('lostAnswer')],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
