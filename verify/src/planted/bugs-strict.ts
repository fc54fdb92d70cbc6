/** Planted bugs in strict machines and full outboxes (docs/internals/invariants.md, "Strict machines"). */

import { machine, engine, services, probe, type ByStrict, type Detector, type PlantedBug } from './bug.ts';
import type { Mutation } from './loader.ts';

/** These bugs need no fault, so the run is short. */
const calm = {
  voters: 1,
  learners: 0,
  spares: 0,
  groups: 1,
  simulatedMs: 1_000,
  operationsPerSecond: 60,
  faults: false,
  mix: 'default',
} as const satisfies ByStrict['given'];

const handlers: ByStrict = { by: 'strict', name: 'strict', versions: 'newest', given: calm };
const onSqlite: ByStrict = { ...handlers, name: 'sqlite-strict' };
const deployment: ByStrict = {
  ...handlers,
  versions: 'deployed',
  given: { ...calm, simulatedMs: 2_500, operationsPerSecond: 10 },
};
const deploymentOnSqlite: ByStrict = { ...deployment, name: 'sqlite-strict' };
const rollingDeployment: ByStrict = { ...deployment, given: { ...deployment.given, voters: 3 } };
const switchOfRules: ByStrict = { ...deployment, versions: 'alone', given: { ...calm, simulatedMs: 2_000 } };
const withCheckpoints: ByStrict = { ...handlers, given: { ...calm, mix: 'checkpoints' } };

const sqlite = (name: string): string => `packages/sm-sqlite/src/${name}.ts`;
const TRANSACTIONS = machine('strict/transactions');
const RULES = machine('strict/strict-rules');
const BACKGROUND = machine('strict/background-handlers');
const UPGRADES = services('machines/upgrades');
const BACKLOG = services('machines/legacy/backlog');

const bug = (rule: PlantedBug['rule'], does: string, change: Mutation, detector: Detector): PlantedBug => ({
  rule,
  does,
  change: [change],
  detectors: [detector],
});

export const strictBugs = {
  // T1

  'rejection-commits': bug(
    'transactions',
    'a handler that rejects keeps its changes',
    {
      file: TRANSACTIONS,
      find: "return { status: 'rejected', reply: replyTo(call, result), rejection: result };",
      replace: "return { status: 'done', reply: replyTo(call, result) };",
    },
    handlers,
  ),
  'late-work-writes': bug(
    'transactions',
    'the late work of a handler gets the plain state',
    { file: machine('memory/state-field'), find: 'readOnly(holder.state)', replace: 'holder.state' },
    probe('lateWork'),
  ),
  'late-work-of-a-view-writes': bug(
    'transactions',
    'the late work of a view keeps objects of the state',
    { file: RULES, find: 'this.#state.detach?.();', replace: '' },
    probe('lateWork'),
  ),
  'drafts-ignore-the-revision': bug(
    'transactions',
    'an entry that failed for Object.freeze in revision 1 succeeds in a replay',
    {
      file: machine('memory/strict-state'),
      find: 'new StateTransaction(before, revision)',
      replace: 'new StateTransaction(before)',
    },
    probe('frozenDrafts'),
  ),
  'one-reply-for-a-batch': bug(
    'transactions',
    'all commands of an entry get the reply of the first',
    {
      file: services('machines/commands/batches'),
      find: 'reply.replies?.[index]',
      replace: 'reply.replies?.[0]',
    },
    handlers,
  ),
  'failure-keeps-timers': bug(
    'transactions',
    'the timers, events and effects of a handler that fails stay',
    {
      file: TRANSACTIONS,
      find: 'else transaction.rollback();',
      replace: 'else void [transaction.rollback(), changes.apply()];',
    },
    handlers,
  ),
  'failure-keeps-rows': bug(
    'transactions',
    'the rows of a handler that fails stay',
    { file: sqlite('tables/strict-tables'), find: "own.run('ROLLBACK TO gaios_handler');", replace: '' },
    onSqlite,
  ),
  'deferred-key-stalls': bug(
    'transactions',
    'a deferred foreign key is checked only with the whole batch',
    { file: sqlite('tables/strict-tables'), find: 'checkDeferredKeys(own);', replace: '' },
    onSqlite,
  ),
  'thrown-rejection-fails': bug(
    'transactions',
    'a rejection that is thrown counts as a failure',
    {
      file: TRANSACTIONS,
      find: 'if (!isRejection(thrown)) return',
      replace: 'if (thrown !== undefined) return',
    },
    handlers,
  ),
  'failure-not-recorded': bug(
    'transactions',
    'the repeat of a command that has failed runs again',
    {
      file: machine('replica/sessions'),
      find: 'session.last = command.number;',
      replace: "if (reply.status === 'failed') return reply;\n    session.last = command.number;",
    },
    probe('repeatedFailure'),
  ),

  // T2, T3

  'failure-message-stored': bug(
    'transactions',
    'the reply of a failure has its message',
    {
      file: RULES,
      find: "['COMMAND_FAILED', name]",
      replace: "['COMMAND_FAILED', name + verdict.failure.message]",
    },
    handlers,
  ),
  'stack-overflow-as-verdict': bug(
    'transactions',
    'an overflow of the stack fails only its call',
    {
      file: TRANSACTIONS,
      find: 'if (!isOutOfResources(cause, again)) return',
      replace: 'if (!isOutOfResources(undefined, again)) return',
    },
    probe('ownErrors'),
  ),
  'error-text-stalls': bug(
    'transactions',
    'an error stalls the replica because it has the words of a stack overflow',
    {
      file: machine('strict/out-of-resources'),
      find: 'suspects.some((each) => !made.has(each))',
      replace: 'suspects.length > 0',
    },
    probe('ownErrors'),
  ),
  'full-disk-as-verdict': bug(
    'transactions',
    'a handler can catch that its disk is full',
    {
      file: sqlite('database/statements'),
      find: 'if (isOfStorage(error)) this.abort(error);',
      replace: 'if (isOfStorage(error)) throw error;',
    },
    probe('ownErrors'),
  ),

  // T4

  'failed-timer-lost': bug(
    'dead letters',
    'a timer that fails is forgotten',
    {
      file: BACKGROUND,
      find: "else if (status !== 'done') addDeadLetter(store, header, work);",
      replace: '',
    },
    handlers,
  ),
  'failed-continuation-lost': bug(
    'dead letters',
    'a continuation that fails is forgotten',
    {
      file: BACKGROUND,
      find: "if (this.#perform(operation, work, true) !== 'done') addDeadLetter(store, header, work);",
      replace: 'this.#perform(operation, work, true);',
    },
    handlers,
  ),
  'failed-retry-lost': bug(
    'dead letters',
    'a dead letter that fails again is removed',
    { file: BACKGROUND, find: 'if (isOver) removeDeadLetter(', replace: 'removeDeadLetter(' },
    handlers,
  ),
  'dead-letters-not-saved': bug(
    'dead letters',
    'a snapshot lacks the dead letters',
    {
      file: machine('memory/memory-store'),
      find: 'this.table(name).put(key, row, rank)',
      replace: "if (name !== 'dead letters') this.table(name).put(key, row, rank)",
    },
    withCheckpoints,
  ),
  'dead-letters-unbounded': bug(
    'dead letters',
    'dead letters do not count towards the limit of the outbox',
    {
      file: machine('replica/outbox'),
      find: 'effects + messages + deadLetters >=',
      replace: 'effects + messages + 0 * deadLetters >=',
    },
    handlers,
  ),

  // T5 to T7

  'handlers-share-stream': bug(
    'transactions',
    'all handlers of an entry draw the same numbers',
    { file: TRANSACTIONS, find: 'operation.handlers++', replace: 'operation.handlers' },
    handlers,
  ),
  'seed-is-the-id': bug(
    'transactions',
    'whoever knows the id of an effect can predict the numbers of its entry',
    {
      file: machine('protocol/entry'),
      find: 'value.subarray(SEED_AT, SEED_END)',
      replace: 'value.subarray(NONCE_AT, SEED_AT)',
    },
    probe('chance'),
  ),
  'own-clock-in-handler': bug(
    'transactions',
    "Date.now() in a handler reads the replica's own clock",
    { file: machine('determinism/agreed-globals'), find: 'date.now = nowFor(now);', replace: 'nowFor(now);' },
    handlers,
  ),
  'globals-not-restored': bug(
    'transactions',
    'Math.random stays replaced after a handler',
    { file: machine('determinism/agreed-globals'), find: 'Math.random = random;', replace: '' },
    probe('chance'),
  ),
  'buffer-in-state-changes': bug(
    'transactions',
    'the initial state of a strict machine loses its Buffers',
    {
      file: machine('memory/strict-state'),
      find: 'encodeState(machine.state, { exact: true })',
      replace: 'encodeState(machine.state)',
    },
    probe('exactValues'),
  ),
  'handlers-unchecked': bug(
    'transactions',
    'a node in development does not look for mistakes in handlers',
    { file: TRANSACTIONS, find: 'problem === undefined ? verdict :', replace: "problem !== '' ? verdict :" },
    probe('mistakes'),
  ),

  // V1, V2

  'migrations-at-open': bug(
    'versions',
    'a database runs the migrations of a strict version when it is opened',
    {
      file: sqlite('strict-sqlite-machine'),
      find: '(this[REPLICA]().versions.plain?.machine as SqliteMachine | undefined)?.migrations',
      replace: 'this.migrations',
    },
    deploymentOnSqlite,
  ),
  'previous-inherited': bug(
    'versions',
    'a subclass inherits `previous`',
    {
      file: machine('strict/upgrade'),
      find: "!Object.hasOwn(constructor, 'previous')",
      replace: "!('previous' in constructor)",
    },
    probe('missingVersions'),
  ),
  'other-version-runs': bug(
    'versions',
    'a replica that lacks a version runs its newest instead',
    {
      file: machine('replica/versions'),
      find: 'if (found === undefined) throw this.#missing(version);',
      replace: 'if (found === undefined) return this.newest;',
    },
    probe('missingVersions'),
  ),
  'first-version-too-high': bug(
    'versions',
    'a new machine begins with a version that a voter which is down may lack',
    { file: UPGRADES, find: 'answers.length < survey.size || ', replace: '' },
    probe('firstVersion'),
  ),

  // V3, V4

  'upgrade-without-voters': bug(
    'versions',
    'the leader upgrades as soon as it has the version',
    { file: UPGRADES, find: ' || this.#found.waitsFor.length > 0) return;', replace: ') return;' },
    rollingDeployment,
  ),
  'silent-voter-has-version': bug(
    'versions',
    'a voter that is down is not waited for',
    {
      file: UPGRADES,
      find: 'waitsFor: nodesWhere(survey, lacks),',
      replace: 'waitsFor: nodesWhere(survey, (code) => code !== undefined && lacks(code)),',
    },
    probe('runningVoters'),
  ),
  'hold-ignored': bug(
    'versions',
    "the leader ignores another voter's holdUpgrades",
    { file: UPGRADES, find: '[own, ...survey.values()].some(', replace: '[own].some(' },
    probe('heldUpgrade'),
  ),
  'overtaken-command-runs': bug(
    'versions',
    'a command runs under another version than the one that checked it',
    {
      file: machine('replica/replica'),
      find: 'if ((entry.version ?? 0) !== version) return undefined;',
      replace: "if ((entry.version ?? 0) !== version && entry.kind === 'upgrade') return undefined;",
    },
    probe('migrations'),
  ),

  // V5 to V9

  'no-checkpoint-after-upgrade': bug(
    'versions',
    'no checkpoint follows an upgrade',
    {
      file: engine('checkpoints/group-checkpoints'),
      find: 'if (this.#newest < instanceId) this.creation.owe();',
      replace: '',
    },
    probe('heldUpgrade'),
  ),
  'old-class-released-early': bug(
    'versions',
    'status lets a class go that the log still needs',
    {
      file: UPGRADES,
      find: 'each.instanceId >= view.minChosen',
      replace: 'each.instanceId < 0 * view.minChosen',
    },
    probe('heldUpgrade'),
  ),
  'new-machine-releases-class': bug(
    'versions',
    'status lets a class go with which a new machine may still begin',
    { file: UPGRADES, find: '(versions[0] as number)', replace: '(versions.at(-1) as number)' },
    probe('firstVersion'),
  ),
  'removed-effect-lost': bug(
    'versions',
    'an upgrade drops the pending effects whose name it removes',
    {
      file: machine('strict/upgrade'),
      find: "addDeadLetter(store, header, { kind: 'effect', name, key: id, payload });",
      replace: 'void [name, payload];',
    },
    probe('removedNames'),
  ),
  'new-command-at-once': bug(
    'versions',
    'a new command is proposed before every voter has it',
    {
      file: UPGRADES,
      find: 'if (!definition.isStrict) return true;',
      replace: 'if (definition.version > 0) return true;',
    },
    probe('newCommand'),
  ),
  'fields-unchecked': bug(
    'versions',
    'a class may have other fields than the recorded ones',
    {
      file: machine('replica/versions'),
      find: 'if (added.length + removed.length === 0) return;',
      replace: 'if (removed.length === 0) return;',
    },
    probe('missingVersions'),
  ),
  'failed-migration-skipped': bug(
    'versions',
    'a version takes effect although its migration has thrown',
    {
      file: RULES,
      find: "if (withContext(operation, 0, migrate) === 'again') withContext(operation, 0, migrate);",
      replace: 'try { withContext(operation, 0, migrate); } catch {}',
    },
    probe('migrations'),
  ),
  'no-rehearsal': bug(
    'versions',
    'the leader proposes a migration without trying it',
    {
      file: RULES,
      find: 'from === 0 ? undefined : this.previous, revision);',
      replace: 'undefined, revision);',
    },
    probe('rehearsal'),
  ),
  'rehearsal-stays': bug(
    'versions',
    "the leader's trial of a migration is not undone",
    {
      file: sqlite('group-state'),
      find: "if (raw.inTransaction) raw.exec('ROLLBACK');",
      replace: "if (raw.inTransaction) raw.exec('COMMIT');",
    },
    probe('migrations'),
  ),
  'new-field-missing': bug(
    'versions',
    'without `migrate`, a new field gets no initial value',
    {
      file: machine('memory/new-fields'),
      find: 'if (known === undefined) state[key] = value;',
      replace: '',
    },
    probe('migrations'),
  ),

  // V10, V11

  'new-rule-before-its-entry': bug(
    'versions',
    'a handler runs under the newest rules, whatever revision is in force',
    {
      file: TRANSACTIONS,
      find: 'begin(isTrial, revisionOf(header), number)',
      replace: 'begin(isTrial, 2, number)',
    },
    switchOfRules,
  ),
  'revision-goes-down': bug(
    'versions',
    'an entry without a revision puts revision 1 back in force',
    {
      file: machine('replica/definition'),
      find: 'revisionOf(entry) > revisionOf(header)',
      replace: 'revisionOf(entry) !== revisionOf(header)',
    },
    switchOfRules,
  ),
  'revision-without-voters': bug(
    'versions',
    'the leader switches to a revision that a voter lacks',
    {
      file: UPGRADES,
      find: 'nodesWhere(survey, (code) => commonRevision([code]) < REVISION)',
      replace: 'nodesWhere(survey, (code) => code === undefined)',
    },
    probe('oldRules'),
  ),
  'upgrade-names-own-revision': bug(
    'versions',
    'a new version of a class brings a revision that a voter lacks',
    { file: UPGRADES, find: 'next), revision },', replace: 'next), revision: REVISION },' },
    probe('oldRules'),
  ),

  // E1, E2

  'continuation-twice': bug(
    'effects',
    'an outcome that is reported twice runs its continuation twice',
    {
      file: BACKGROUND,
      find: 'removeEffect(store, header, ref);',
      replace: 'store.effect(ref[0]) ?? removeEffect(store, header, ref);',
    },
    probe('continuations'),
  ),
  'given-up-as-done': bug(
    'effects',
    'an effect that has used up its attempts counts as done',
    {
      file: services('machines/leader/effect-runner'),
      find: "{ status: 'unknown', reason: 'attempts' }",
      replace: "{ status: 'done', value: undefined }",
    },
    probe('givingUp'),
  ),
  'full-outbox-refuses-all': bug(
    'backlog',
    'a full outbox also refuses what would not add to it',
    {
      file: TRANSACTIONS,
      find: 'changes.addsToOutbox && !call.ignoresBacklog',
      replace: '!call.ignoresBacklog',
    },
    handlers,
  ),
  'full-outbox-refuses-continuation': bug(
    'backlog',
    'a full outbox refuses a continuation that adds to it',
    {
      file: TRANSACTIONS,
      find: '!call.ignoresBacklog && isBacklogFull',
      replace: "(call.kind === 'continuation' || !call.ignoresBacklog) && isBacklogFull",
    },
    handlers,
  ),
  'waiting-timer-lost': bug(
    'backlog',
    'a timer that would add to a full outbox is forgotten',
    { file: BACKGROUND, find: 'startWaiting(store, header, timer);', replace: 'void startWaiting;' },
    handlers,
  ),
  'effects-share-a-line': bug(
    'backlog',
    'an effect that hangs holds up the other kinds',
    {
      file: services('machines/leader/effect-runner'),
      find: 'if (line.running >= registration.concurrency) return;',
      replace: 'if (term.attempts.size >= registration.concurrency) return;',
    },
    probe('hangingEffect'),
  ),

  // E3, E4

  'performer-refused': bug(
    'backlog',
    "the full outbox of a Machine refuses its performer's commands",
    { file: BACKLOG, find: '(this.#adding.has(name) && !isOfPerformer)', replace: 'this.#adding.has(name)' },
    probe('drain'),
  ),
  'format-2-before-full': bug(
    'backlog',
    'a Machine gets entries of format 2 before its outbox was full',
    { file: BACKLOG, find: 'if (!this.wasFull || (', replace: 'if ((' },
    { ...handlers, versions: 'oldest' },
  ),
  'format-2-for-old-member': bug(
    'backlog',
    'a Machine gets entries of format 2 while a member cannot read them',
    {
      file: BACKLOG,
      find: 'return this.#asking.then(() => this.#doubtful.length === 0);',
      replace: 'return this.#asking.then(() => true);',
    },
    probe('oldMember'),
  ),
  'reader-for-ever': bug(
    'backlog',
    'a member that has gone back to 0.2.0 still counts as able to read format 2',
    { file: services('machines/peer-code'), find: 'this.#readers.delete(nodeId);', replace: 'void nodeId;' },
    probe('oldMember'),
  ),
} as const satisfies Readonly<Record<string, PlantedBug>>;
