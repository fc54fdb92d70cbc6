/** Planted bugs in callers, feeds, idempotency keys, live views and derived keys (verify/README.md, "Callers"). */

import { oneVoter, handles, machine, services, serving } from '@gaios/verify/planted/bug';
import { bug, probe, type ByCallers, type PlantedBug } from './bug.ts';

const inMemory: ByCallers = { by: 'callers', name: 'callers', given: oneVoter };
const onSqlite: ByCallers = { ...inMemory, name: 'sqlite-callers' };
const withCheckpoints: ByCallers = { ...inMemory, given: { ...oneVoter, mix: 'checkpoints' } };

const withFaults: ByCallers = { by: 'callers', name: 'callers', given: { voters: 3, groups: 1 } };

const SESSIONS = machine('replica/sessions');
const KEYS = machine('strict/idempotency');
const DERIVED = serving('calls/derived-keys');
const SUBSCRIPTIONS = serving('calls/watchers/subscriptions');

export const callerBugs = {
  'unstarted-group-unknown': bug(
    'clients',
    'a node tells a client that a group does not exist which it has yet to create',
    probe('groupNotCreated'),
    {
      file: services('clients/backend'),
      find: '< this.#runtime.options.groupCount) return true;',
      replace: '< 0) return true;',
    },
  ),
  'full-queue-fails-call': bug(
    'clients',
    'a handle fails a call that was refused for lack of room, although it has time to wait',
    { ...inMemory, given: { ...oneVoter, tuning: { maxPending: 1 } } },
    { file: handles('errors'), find: "  'OVERLOADED',\n", replace: '' },
  ),

  // A1
  'session-of-anybody': bug('callers', 'any subject can use a session whose id it has', inMemory, {
    file: SESSIONS,
    find: '|| session.owner === owner) return session',
    replace: '|| owner !== undefined) return session',
  }),
  'port-names-no-owner': bug('callers', 'the sessions of all subjects have the same owner', onSqlite, {
    file: services('clients/backend'),
    find: 'owner: caller.subject',
    replace: "owner: ''",
  }),
  'view-of-another': bug('callers', 'a view runs for another subject', inMemory, {
    file: machine('strict/strict-rules'),
    find: 'cursor: context.cursor }, caller)',
    replace: "cursor: context.cursor }, caller && encodeValue({ subject: 'ann' }))",
  }),
  'shared-entry-has-one-caller': bug(
    'callers',
    'all commands of an entry run for its first caller',
    inMemory,
    {
      file: machine('strict/strict-rules'),
      find: 'this.#command(operation, command, part)',
      replace: 'this.#command(operation, command, { ...part, caller: parts[0]?.caller })',
    },
  ),
  'replies-by-part': bug('callers', 'a caller gets the reply of another in its entry', inMemory, {
    file: serving('machines/commands/batches'),
    find: 'reply.replies?.[index] ?? reply',
    replace: 'reply.replies?.[index % (batch.parts[0]?.commands.length ?? 1)] ?? reply',
  }),

  // A2
  'subject-without-quota': bug('callers', 'a subject may have any number of sessions', inMemory, {
    file: SESSIONS,
    find: 'usage.sessions > countMax ||',
    replace: 'usage.sessions > countMax * 10 ||',
  }),

  // A3
  'subscription-of-all-callers': bug(
    'feeds',
    'watchers of a filter share the subscription of the first',
    inMemory,
    {
      file: SUBSCRIPTIONS,
      find: '${textOf(caller)} ${key}',
      replace: '${key}',
    },
  ),
  'search-skips-filter': bug('feeds', 'a watcher that catches up gets the events of others', onSqlite, {
    file: serving('calls/watchers/feed-index'),
    find: 'keys.some(isOwn) && feed.passes(event, watcher)',
    replace: 'keys.some(isOwn) && watcher.length > 0',
  }),
  'key-taken-for-prefix': bug('feeds', 'a watcher of a key gets the events of longer keys', inMemory, {
    file: machine('replica/members'),
    find: 'isByPrefix: key === undefined',
    replace: 'isByPrefix: true',
  }),
  'feed-skips-search': bug('feeds', 'a watcher misses the events from before its subscription', inMemory, {
    file: SUBSCRIPTIONS,
    find: 'if (after < subscription.from) {',
    replace: 'if (after < 0) {',
  }),

  // A4
  'subscription-ends-with-request': bug(
    'feeds',
    'others compact a watcher between two of its requests',
    inMemory,
    {
      file: SUBSCRIPTIONS,
      find: 'this.#count > LINGERING_MAX',
      replace: 'this.#count < LINGERING_MAX',
    },
  ),

  // A5
  'key-runs-again': bug('keys', 'a repeat with an idempotency key runs again', inMemory, {
    file: KEYS,
    find: 'known !== undefined && known.expiresMs > nowMs',
    replace: 'known !== undefined && known.expiresMs < nowMs',
  }),
  'key-of-all-subjects': bug('keys', 'the subjects share their idempotency keys', onSqlite, {
    file: KEYS,
    find: '`${subject.length}:${subject}${key}`',
    replace: 'subject.slice(0, 0) + key',
  }),
  'key-with-any-input': bug('keys', 'another input gets the answer of the first', inMemory, {
    file: KEYS,
    find: 'fingerprint === command.idempotency[1]',
    replace: "fingerprint !== ''",
  }),
  'key-makes-room': bug('keys', 'a full table forgets keys', onSqlite, {
    file: KEYS,
    find: 'expire(store, answers(store), nowMs,',
    replace: 'expire(store, answers(store), isFull(usage, header) ? Infinity : nowMs,',
  }),
  'owner-not-in-snapshot': bug(
    'callers',
    'a checkpoint does not keep the owners of sessions',
    withCheckpoints,
    {
      file: machine('memory/memory-store'),
      find: 'this.putSession({ id, owner, floor,',
      replace: 'this.putSession({ id, owner: owner && undefined, floor,',
    },
  ),

  // A6
  'live-of-another-argument': bug('live', 'watchers with different arguments share a run', onSqlite, {
    file: serving('live/results'),
    find: 'digest(view, argument)',
    replace: 'digest(view, argument.subarray(0, 0))',
  }),

  // A7
  'live-without-barrier': bug(
    'live',
    'a node that lags gives a watcher an earlier result',
    probe('staleLiveView'),
    {
      file: serving('live/live-views'),
      find: 'await machine.read(options);',
      replace: 'await Promise.resolve();',
    },
  ),
  'live-overtaken': bug('live', 'a result lacks a command of its watcher that has returned', inMemory, {
    file: handles('live-watcher'),
    find: 'commands.returned !== returned',
    replace: 'commands.returned < returned',
  }),

  // A8
  'live-misses-changes': bug('live', 'a live view does not run again after a command', inMemory, {
    file: machine('replica/replica'),
    find: 'this.changes++;\n    const held',
    replace: 'this.changes += Number(instanceId < 50);\n    const held',
  }),
  'live-without-sweep': bug('live', 'a live view runs again only after a hint', inMemory, {
    file: services('machines/views/watches'),
    find: 'this.#vacate(watch);\n    return this.#turn(watch);',
    replace: 'this.#vacate(watch);\n    return 0;',
  }),
  'live-stays-stale': bug('live', 'a watcher does not ask again after its node has failed', withFaults, {
    file: handles('live-watcher'),
    find: 'await this.#backOff();\n        } else',
    replace: 'await new Promise(() => {});\n        } else',
  }),

  // A9
  'live-of-another-caller': bug('live', 'a run that has read its caller goes to all watchers', inMemory, {
    file: machine('replica/replica'),
    find: 'void (isPublic = false)',
    replace: 'undefined',
  }),

  // A10
  'key-unchecked': bug(
    'groups',
    'a group executes a call whose key belongs to another',
    probe('wrongGroup'),
    {
      file: DERIVED,
      find: 'if (groupOfCall === groupIdx) return;',
      replace: 'if (groupOfCall >= 0) return;',
    },
  ),
  'route-overtakes': bug('order', 'a command goes on as soon as it has its group', probe('routedOrder'), {
    file: machine('handle/routing'),
    find: "if (kind === 'view') return",
    replace: "if (kind === 'view' || kind === 'command') return",
  }),

  // A11
  'repeat-follows-new-key': bug(
    'keys',
    'a repeat with an idempotency key goes where the new key function sends it',
    probe('repeatAfterNewKeys'),
    {
      file: DERIVED,
      find: 'if (version === undefined) return derived;',
      replace: 'if (version !== 0) return derived;',
    },
  ),
  'new-keys-forgotten': bug(
    'keys',
    'the next release forgets that a key function has changed',
    probe('repeatAfterNewKeys'),
    { file: machine('strict/switch'), find: 'records.get(`${from}`)?.keysChangedMs', replace: 'undefined' },
  ),
  'lookup-before-switch': bug(
    'keys',
    'a group that still has the old key function says that it has no answer',
    probe('halfSwitchedKeys'),
    { file: DERIVED, find: 'inForce >= version) return false;', replace: 'inForce > 0) return false;' },
  ),
} as const satisfies Record<string, PlantedBug>;
