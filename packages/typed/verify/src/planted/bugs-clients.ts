/** Planted bugs in the client, its port and the recipes (verify/README.md, "Clients and recipes"). */

import { handles, machine, node, services } from '@gaios/verify/planted/bug';
import { bug, probe, type ByRecipes, type PlantedBug } from './bug.ts';

const client = (name: string): string => `packages/client-base/src/${name}.ts`;
const recipe = (name: string): string => `packages/typed/recipes/src/${name}.ts`;

/** These bugs need only the faults of clients, so the run is short. */
const recipes: ByRecipes = {
  by: 'recipes',
  given: {
    voters: 1,
    learners: 0,
    spares: 0,
    groups: 1,
    simulatedMs: 2_000,
    operationsPerSecond: 60,
    faults: false,
    tuning: {},
  },
};

export const clientBugs = {
  'client-learns-no-nodes': bug(
    'clients',
    'a client knows only the addresses that it was given',
    probe('routing'),
    {
      file: client('remote-service'),
      find: 'this.#pool.learn(connection, nodes);',
      replace: 'this.#pool.learn(connection, nodes.slice(0, 0));',
    },
  ),
  'client-ignores-leader': bug('clients', 'a client stays with a follower', probe('routing'), {
    file: client('remote-service'),
    find: 'leader === 0 ? members : [leader];',
    replace: 'leader === 0 ? members : [];',
  }),
  'client-bears-silence': bug(
    'clients',
    'a client waits long for a node that is silent',
    probe('silentLeader'),
    {
      file: client('remote-service'),
      find: 'const SILENCE_TICKS = 5;',
      replace: 'const SILENCE_TICKS = 50;',
    },
  ),
  'repeat-renumbered': bug('clients', 'a command is repeated under a new number', probe('lostReply'), {
    file: handles('sessions/session'),
    find: '    this.#closeGaps();\n',
    replace:
      '    this.#closeGaps();\n    this.#slots = this.#slots.map((slot) => ({ ...slot, number: this.#nextNumber++ }));\n',
  }),
  'sent-not-executed': bug(
    'clients',
    'a command that got no answer counts as not executed',
    probe('unanswered'),
    {
      file: client('connection'),
      find: 'attempt.isSent = true;',
      replace: '',
    },
  ),
  'unknown-retryable': bug(
    'clients',
    'a command that may have run is called retryable',
    probe('unanswered'),
    {
      file: handles('errors'),
      find: "outcome === 'not-executed' && (",
      replace: "outcome !== 'executed' && (",
    },
  ),
  'port-hides-outcome': bug('clients', 'the port reports every failure as not executed', probe('undecided'), {
    file: services('clients/backend'),
    find: "kind === 'command' ? (known?.outcome",
    replace: "kind === 'open' ? (known?.outcome",
  }),
  'port-on-by-default': bug('clients', 'a node opens its client port unasked', probe('portOff'), {
    file: node('assembly'),
    find: 'options.clients && new ClientPort(this.runtime, options.clients, gaiosVersion);',
    replace: 'options.ports?.clients && new ClientPort(this.runtime, options.clients ?? {}, gaiosVersion);',
  }),
  'port-exposed': bug('clients', 'a port needs no token', probe('exposure'), {
    file: services('api/client-options'),
    find: 'else if (!isGuarded)',
    replace: 'else if (!isGuarded && clients.token === null)',
  }),
  'any-token': bug('clients', 'any token is accepted', probe('token'), {
    file: services('clients/access'),
    find: 'timingSafeEqual(each, given)',
    replace: 'token !== undefined || timingSafeEqual(each, given)',
  }),
  'command-not-authorized': bug('clients', 'the hook is not asked about commands', probe('authorize'), {
    file: services('clients/hooks'),
    find: "  command: 'command',\n",
    replace: '',
  }),
  'added-call-unguarded': bug(
    'clients',
    'a hook that does not know the counters decides on them',
    probe('addedCall'),
    {
      file: services('clients/hooks'),
      find: 'this.#hasCountersAndExpiry = countersAndExpiry === true;',
      replace: 'this.#hasCountersAndExpiry = countersAndExpiry !== false;',
    },
  ),
  'watchers-unbounded': bug('clients', 'a connection may have any number of watchers', probe('watchersMax'), {
    file: services('clients/connection'),
    find: 'if (isPoll(request)) this.#watchers += by;',
    replace: '',
  }),
  'watcher-skips-page': bug('events', 'a watcher gets only the first event of a page', recipes, {
    file: machine('handle/watcher'),
    find: 'yield { event: decodeState(bytes), cursor };',
    replace: 'if (index === 0) yield { event: decodeState(bytes), cursor };',
  }),

  'lock-to-latest': bug('locks', 'a lock goes to the claim that came last', recipes, {
    file: recipe('machines/lock-machine'),
    find: 'undefined : claims.get(next);',
    replace: 'undefined : claims.get(lines.get(name)?.last ?? next);',
  }),
  'waiter-never-expires': bug('locks', 'a waiter without a lease has no time to live', probe('deadWaiter'), {
    file: recipe('machines/lock-machine'),
    find: 'this.expire.after(String(token), ttlMs *',
    replace: 'if (this.state.lines.get(name)?.size === 1) this.expire.after(String(token), ttlMs *',
  }),
  'lease-keeps-tickets': bug('locks', 'the claims of a lease outlast it', probe('deadWaiter'), {
    file: recipe('machines/leasing-machine'),
    find: 'if (lease.tickets.delete(ticket)) this.ended(',
    replace: "if (lease.tickets.delete(ticket) && ending === 'closed') this.ended(",
  }),
  'lease-by-wall-clock': bug('locks', 'a lease runs out by the agreed time', recipes, {
    file: recipe('machines/leasing-machine'),
    find: 'this.endLease.after(lease, ttlMs,',
    replace: 'this.endLease.set(lease, Date.now() + ttlMs,',
  }),
  'release-ignores-token': bug(
    'locks',
    'a waiter that leaves ends the claim of whoever holds the lock',
    recipes,
    {
      file: recipe('machines/lock-machine'),
      find: 'if (token !== undefined) this.#remove(token);',
      replace:
        "if (token !== undefined) this.#remove(this.state.lines.get(this.state.claims.get(token)?.name ?? '')?.first ?? token);",
    },
  ),
  'token-without-time': bug('locks', 'tokens begin anew after a restore', recipes, {
    file: recipe('machines/lock-machine'),
    find: 'BigInt(at.nowMs) * 1000n',
    replace: '0n',
  }),
  'token-only-time': bug('locks', 'claims of the same millisecond get the same token', probe('twoClaims'), {
    file: recipe('machines/lock-machine'),
    find: 'state.lastToken + 1n',
    replace: 'state.lastToken',
  }),
  'repeat-claims-anew': bug('locks', 'the repeat of a claim gets in line again', probe('lostClaim'), {
    file: recipe('machines/lock-machine'),
    find: 'known ?? this.#add(',
    replace: 'this.#add(',
  }),
  'ttl-from-grant': bug('locks', 'a holder counts from the answer to its claim', probe('slowGrant'), {
    file: recipe('callers/link/lease'),
    find: 'this.#keepAlive.confirm(sentMs);',
    replace: 'this.#keepAlive.confirm(sentMs && timing.clock.monotonicMs());',
  }),
  'ttl-from-renewed': bug('locks', 'a holder counts from the answer to its renewal', probe('slowRenewal'), {
    file: recipe('callers/link/keep-alive'),
    find: 'if (isAlive) this.confirm(sentMs);',
    replace: 'if (isAlive) this.confirm(sentMs && clock.monotonicMs());',
  }),
  'ttl-without-drift': bug(
    'locks',
    "a holder does not allow for the drift of the leader's clock",
    probe('slowGrant'),
    {
      file: recipe('callers/link/lease'),
      find: '/ (1e6 + maxClockDriftPpm)',
      replace: '/ 1e6',
    },
  ),
  'waiter-holds-unconfirmed': bug('locks', 'a waiter holds the lock without an event that says so', recipes, {
    file: recipe('callers/locks'),
    find: 'if (!isHolder && (await',
    replace: 'if (isHolder === undefined && (await',
  }),
  'held-by-timer': bug(
    'locks',
    '`isHeld` relies on a timer, which is late in a paused process',
    probe('pausedHolder'),
    {
      file: recipe('callers/lock'),
      find: 'if (!this.#ticket.isConfirmed) this.#lose(LAPSED);',
      replace: '',
    },
  ),
  'renewal-behind-bulk': bug('locks', 'a renewal waits behind the other calls of its client', probe('bulk'), {
    file: recipe('callers/link/keep-alive'),
    find: "void this.#renew('urgent');",
    replace: "void this.#renew('ordinary');",
  }),
  'aborted-claim-stays': bug('locks', 'a waiter that gives up stays in line', recipes, {
    file: recipe('callers/locks'),
    find: '      void ticket.leave();\n      throw error;',
    replace: '      ticket.forget();\n      throw error;',
  }),

  'close-leaves-lease': bug('recipes', 'a client that closes lets its leases run out', recipes, {
    file: recipe('callers/link/link'),
    find: 'if (lease.isUsable) lease.end(closed);',
    replace: 'void lease;',
  }),
  'map-ignores-version': bug('recipes', 'compare-and-set accepts an older version', recipes, {
    file: recipe('machines/map-machine'),
    find: 'version === (this.state.entries',
    replace: 'version <= (this.state.entries',
  }),
  'map-keeps-old-ttl': bug('recipes', 'a key that is set for good keeps its earlier time to live', recipes, {
    file: recipe('machines/map-machine'),
    find: 'return void this.expire.cancel(key);',
    replace: 'return;',
  }),
  'map-increment-renews': bug('recipes', 'each increment gives its key a new expiry', recipes, {
    file: recipe('machines/map-machine'),
    find: '{ keepExpiry: true, ...expiry }',
    replace: 'expiry',
  }),
  'map-shows-expired': bug('recipes', 'a read returns a key until its timer has fired', probe('lateExpiry'), {
    file: recipe('machines/map-machine'),
    find: 'expiresAt <= presentMs(this, at)',
    replace: 'expiresAt <= at.nowMs',
  }),
  'job-dropped-at-timeout': bug('recipes', 'a job whose worker is too late is dropped', recipes, {
    file: recipe('machines/queue-machine'),
    find: '    this.#fail(job, undefined, at);\n',
    replace: '    this.#discard(job);\n',
  }),
  'job-visible-early': bug('recipes', 'a job is delivered again while its worker still has time', recipes, {
    file: recipe('machines/queue-machine'),
    find: 'this.#hideFor(job, take.visibilityMs);',
    replace: 'this.#hideFor(job, take.visibilityMs / 10);',
  }),
  'last-attempt-handed-over': bug(
    'recipes',
    'the last attempt at a job goes to a waiter who may have died',
    probe('deadWorker'),
    {
      file: recipe('machines/queue-machine'),
      find: ' && job.attemptsMax > 1;',
      replace: ';',
    },
  ),
  'unseen-job-stays-dead': bug(
    'recipes',
    'an attempt counts although its worker says that it never got it',
    probe('lostJob'),
    {
      file: recipe('machines/queue-machine'),
      find: "if (job.status === 'dead' && take !== undefined)",
      replace: "if (job.status === 'taken' && take !== undefined)",
    },
  ),
  'ticket-left-by-anybody': bug('recipes', 'a subject can give up the tickets of another', recipes, {
    file: recipe('machines/leasing-machine'),
    find: 'if (!mayUse(this.ownerOfTicket(ticket), at)) continue;',
    replace: '',
  }),
  'lease-without-owner': bug('recipes', 'a lease belongs to nobody', recipes, {
    file: recipe('machines/parts/owners'),
    find: '{ owner: subjectOf(at) }',
    replace: '{}',
  }),
  'hand-over-to-anybody': bug(
    'recipes',
    'a subject can watch the hand-overs of another',
    probe('foreignWatcher'),
    {
      file: recipe('machines/leasing-machine'),
      find: ': owner === subjectOf(at);',
      replace: ': true;',
    },
  ),
  'idle-worker-skips-priority': bug(
    'recipes',
    'a waiting worker gets the first of the jobs that become ready together',
    recipes,
    {
      file: recipe('machines/queue-machine'),
      find: 'if (this.#hasOldRules) return this.#handOver(',
      replace: 'if (ready.size === 0) return this.#handOver(',
    },
  ),
  'revived-job-without-id': bug(
    'recipes',
    'a revived job no longer keeps out its duplicates',
    probe('revivedJob'),
    {
      file: recipe('machines/queue-machine'),
      find: 'job.deduplicationId !== undefined && !this.#hasOldRules',
      replace: 'job.deduplicationId !== undefined && this.#hasOldRules',
    },
  ),
  'full-queue-in-place': bug(
    'recipes',
    'a job is added without drafts although its queue is full',
    probe('queuesInPlace'),
    {
      file: recipe('machines/queue-machine'),
      find: 'hasRoom(own, growth, limits.queueJobsMax, limits.queueBytesMax)',
      replace: 'hasRoom(own, growth, limits.queueJobsMax, limits.bytesMax)',
    },
  ),
  'last-waiter-in-place': bug(
    'recipes',
    'a worker takes without drafts although it may not wait',
    probe('queuesInPlace'),
    {
      file: recipe('machines/queue-machine'),
      find: 'waiters < limits.waitersMax',
      replace: 'waiters <= limits.waitersMax',
    },
  ),
  'foreign-lease-in-place': bug(
    'recipes',
    'a claim under the lease of another runs without drafts',
    probe('locksInPlace'),
    {
      file: recipe('machines/leasing-machine'),
      find: 'lease.revision >= seenRevision && mayUse(lease.owner, at);',
      replace: 'lease.revision >= seenRevision;',
    },
  ),
} as const satisfies Record<string, PlantedBug>;
