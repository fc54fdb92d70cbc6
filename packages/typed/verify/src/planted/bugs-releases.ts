/** Planted bugs in releases, their switches and their adoption (verify/README.md, "Releases"). */

import { engine, machine, oneVoter, services, serving } from '@gaios/verify/planted/bug';
import { bug, probe, type ByReleases, type PlantedBug } from './bug.ts';

/** A short run in which one voter gets these changes without faults. */
const calm = (...changes: ByReleases['changes']): ByReleases => ({
  by: 'releases',
  name: 'releases',
  changes,
  given: { ...oneVoter, groups: 2, simulatedMs: 1_000, operationsPerSecond: 20 },
});
const given = (detector: ByReleases, more: ByReleases['given']): ByReleases => ({
  ...detector,
  given: { ...detector.given, ...more },
});
const onSqlite = (detector: ByReleases): ByReleases => ({ ...detector, name: 'sqlite-releases' });

const LOADER = 'packages/typed/releases/src/loader.ts';
const SWITCH = machine('strict/switch');
const TAKEOVER = machine('memory/takeover');
const ORDER = machine('memory/migration-order');
const TABLES = 'packages/typed/sm-sqlite/src/tables/strict-tables.ts';
const LOCAL_TRIAL = serving('machines/trials/local-trial');
const CHOICE = serving('releases/choice');

export const releaseBugs = {
  // W1

  'own-class-after-restart': bug(
    'releases',
    'a replica that has loaded a state goes on with the class of its process',
    onSqlite(calm('field', 'migration')),
    {
      file: machine('replica/replica'),
      find: 'this.#load(bytes, release as string), version',
      replace:
        '{ bytes, hash: release as string, classes: new Map([[this.smId, this.definition.machine.constructor as never]]) }, version',
    },
  ),
  'options-of-the-process': bug(
    'releases',
    'a release runs with the options of a later one',
    probe('otherOptions'),
    {
      file: TABLES,
      find: '{ directory: this.parts.options.directory }',
      replace: 'this.parts.options',
    },
  ),

  'global-shared': bug('releases', 'all releases have the global object of the process', probe('ownGlobal'), {
    file: LOADER,
    find: '.ownGlobal && !sharesGlobal',
    replace: '.ownGlobal && sharesGlobal',
  }),
  'shared-global-withheld': bug(
    'releases',
    'a release that needs the global object of its process does not get it',
    probe('sharedGlobal'),
    { file: LOADER, find: ' && !sharesGlobal', replace: '' },
  ),
  'older-release-loses-features': bug(
    'releases',
    'a release of a lower API level takes features of SQL away',
    probe('lowerLevel'),
    { file: SWITCH, find: 'header.revision = plan.takeover.revision;', replace: 'header.revision ??= 2;' },
  ),
  'chance-shared': bug('releases', "a tracer draws a handler's random numbers", probe('ownChance'), {
    file: machine('determinism/agreed-globals'),
    find: 'agreed.streams.ofProcess.next()',
    replace: 'agreed.streams.globals.next()',
  }),

  // W2

  'level-ignored': bug('releases', 'a node runs a release that needs a newer Gaios', probe('higherLevel'), {
    file: LOADER,
    find: 'if (level > API_LEVEL)',
    replace: 'if (level > 2 * API_LEVEL)',
  }),
  'hash-unchecked': bug('releases', 'a node runs code that does not match its hash', probe('foreignCode'), {
    file: LOADER,
    find: 'if (unpacked.hash !== hash)',
    replace: "if (unpacked.hash === '')",
  }),
  'raw-switch-taken': bug('releases', 'any caller of `propose` can send code', probe('rawSwitch'), {
    file: services('releases/node-releases'),
    find: 'smIds.find((each) => released.has(each))',
    replace: 'smIds.find((each) => released.has(-each))',
  }),
  'code-without-secret': bug(
    'releases',
    'a node takes code from peers that have proved nothing',
    probe('openPeers'),
    {
      file: services('api/service-options'),
      find: '!(nodes?.length > 1 ||',
      replace: '!(nodes?.length > 2 ||',
    },
  ),

  // W3

  'target-without-voters': bug(
    'releases',
    'a release becomes the target before all voters run it',
    probe('missingVoter'),
    { file: CHOICE, find: '(deployment(voters.filter(lacks)) ?? approval)', replace: 'approval' },
  ),
  'learner-level-ignored': bug(
    'releases',
    'a target has an API level that a running learner lacks',
    probe('olderLearner'),
    {
      file: CHOICE,
      find: 'members.filter(mayLackLevel)',
      replace: 'voters.filter(mayLackLevel)',
    },
  ),
  'trial-in-one-group': bug('releases', 'a release is tried only in group 0', probe('failingInOneGroup'), {
    file: serving('releases/trials'),
    find: 'const all = groups.groupIdxs',
    replace: 'const all = groups.groupIdxs.slice(0, 1)',
  }),
  'held-release-switches': bug(
    'releases',
    'a release that is held takes effect by itself',
    probe('heldRelease'),
    {
      file: CHOICE,
      find: 'decision === undefined && isManual',
      replace: 'decision?.confirm === true && isManual',
    },
  ),
  'rollback-with-old-number': bug(
    'releases',
    'earlier code gets its earlier number again',
    calm('field', 'rollback'),
    {
      file: CHOICE,
      find: 'const number = 1 + made',
      replace: 'const number = registry.history.find((each) => each.hash === own.hash)?.number ?? 1 + made',
    },
  ),

  // W4

  'message-before-switch': bug(
    'releases',
    'a message to another machine runs there under an older release',
    given(calm('correction', 'correction'), { groups: 3, simulatedMs: 2_500, operationsPerSecond: 40 }),
    {
      file: machine('replica/definition'),
      find: 'this.release.classes.get(to.smId) === receiver()',
      replace: 'to.smId === this.smId',
    },
  ),

  // W5

  'void-switch-keeps-changes': bug(
    'releases',
    'a migration that throws in its switch keeps what it has written',
    onSqlite(given(calm('correction'), { groups: 3, operationsPerSecond: 5 })),
    { file: TABLES, find: "own.run('ROLLBACK TO gaios_switch');", replace: '' },
  ),
  'overflow-voids-switch': bug(
    'releases',
    'a switch is void on a replica whose stack is too small',
    probe('overflowingMigration'),
    {
      file: SWITCH,
      find: 'if (!run.isTrial && isOutOfResources',
      replace: 'if (run.isTrial && isOutOfResources',
    },
  ),
  'runtime-failure-voids-switch': bug(
    'releases',
    'a switch is void on a replica whose runtime cannot run migrations',
    probe('switchInBrokenRuntime'),
    { file: SWITCH, find: 'throwIfRuntimeFailure(thrown);', replace: '' },
  ),

  // W6

  'record-shrinks': bug(
    'releases',
    'a rollback makes a group forget a migration, so it runs again',
    calm('migration', 'rollback', 'field'),
    { file: ORDER, find: '[...new Set([...ran, ...own])]', replace: 'own' },
  ),
  'numbers-out-of-order': bug('releases', "the migration '10' runs before '09'", probe('migrationsInOrder'), {
    file: TAKEOVER,
    find: 'inOrder(Object.keys(given))',
    replace: 'Object.keys(given)',
  }),
  'old-migration-on-new-data': bug(
    'releases',
    'a migration runs after a later one',
    probe('migrationsInOrder'),
    {
      file: SWITCH,
      find: '[...skipped, ...ran]',
      replace: 'ran',
    },
  ),
  'inserted-step-accepted': bug(
    'releases',
    'a step behind an inserted one may run again',
    probe('insertedStep'),
    {
      file: 'packages/typed/sm-sqlite/src/tables/step-record.ts',
      find: 'if (moved !== undefined)',
      replace: "if (moved === '')",
    },
  ),
  'lost-trigger-accepted': bug(
    'releases',
    'a release that loses a trigger does not wait',
    probe('lostTrigger'),
    {
      file: SWITCH,
      find: 'warnings.length === 0 || sides.old === undefined',
      replace: 'warnings.length === 0 || sides.old !== undefined',
    },
  ),
  'unrun-query-accepted': bug(
    'releases',
    'a command succeeds without the write that it has built',
    probe('unrunQuery'),
    {
      file: machine('protocol/features'),
      find: 'unrunQueriesFail: { revision: 4 }',
      replace: 'unrunQueriesFail: { revision: 99 }',
    },
  ),
  'unrun-query-fails-in-replay': bug(
    'releases',
    'an old entry with a query that never ran fails in a replay',
    probe('unrunQuery'),
    {
      file: machine('protocol/features'),
      find: 'unrunQueriesFail: { revision: 4 }',
      replace: 'unrunQueriesFail: { revision: 2 }',
    },
  ),
  'schema-version-shrinks': bug(
    'releases',
    'a rollback makes a database forget a step, so it runs again',
    onSqlite(calm('migration', 'rollback', 'field')),
    { file: TABLES, find: 'Math.max(done, migrations.length)', replace: 'migrations.length' },
  ),
  'rollback-unconfirmed': bug(
    'releases',
    "a release that lacks a migration takes effect without the operator's word",
    calm('migration', 'rollback'),
    {
      file: CHOICE,
      find: 'if (toConfirm.length > 0 && decision?.confirm !== true)',
      replace: 'if (toConfirm.length > 0 && decision?.confirm === false)',
    },
  ),
  'correction-needs-operator': bug(
    'releases',
    'a step that some group has not run cannot be corrected without a person',
    onSqlite(given(calm('correction'), { groups: 3, operationsPerSecond: 5 })),
    {
      file: serving('releases/trials'),
      find: 'changedStep > (fewest.get(smId) ?? Infinity)',
      replace: 'changedStep > 1 + (fewest.get(smId) ?? Infinity)',
    },
  ),
  'unknown-fields-dropped': bug(
    'releases',
    'a switch deletes the fields that its release does not know',
    calm('field', 'rollback'),
    {
      file: TAKEOVER,
      find: 'checkKinds(state, before, initial);',
      replace:
        'checkKinds(state, before, initial); for (const key of Object.keys(state as object)) if (!(key in (initial as object))) Reflect.deleteProperty(state as object, key);',
    },
  ),
  'dropped-machine-forgotten': bug(
    'releases',
    'the registry forgets a machine that the target lacks',
    given(calm('removal', 'field'), { mix: 'checkpoints', simulatedMs: 3_000 }),
    {
      file: services('releases/registry'),
      find: 'kept: [...earlier, owned(release)]',
      replace: 'kept: [...earlier.slice(0, 0), owned(release)]',
    },
  ),
  'groups-switched': bug('releases', 'a release may change `static groups`', probe('otherGroups'), {
    file: SWITCH,
    find: 'if (groups === groupsFields(next)[0]) return undefined;',
    replace: 'if (groups === undefined || groups === groupsFields(next)[0]) return undefined;',
  }),

  // W7

  'initial-values-at-load': bug(
    'releases',
    'initial values are computed when a release is loaded',
    calm('field'),
    {
      file: machine('memory/strict-state'),
      find: 'decodeState(encodeState(new this.#class().state, { exact: true }))',
      replace: 'decodeState(this.initial)',
    },
  ),

  // W8

  'replay-blamed-on-code': bug(
    'releases',
    'a replay that differs under a release counts as one of changed code',
    probe('otherRuntime'),
    { file: engine('audits/fork-causes'), find: "if (isReleased(finding)) return 'release';", replace: '' },
  ),

  // W9

  'edited-classes-adopted': bug(
    'releases',
    'an adoption does not check the recorded fields',
    probe('editedAdoption'),
    {
      file: SWITCH,
      find: 'if (changes.length === 0) return undefined;',
      replace: 'if (ownVersion === version) return undefined;',
    },
  ),
  'release-during-adoption': bug(
    'releases',
    'a second release takes effect while a log still needs the classes',
    probe('hastyEdit'),
    {
      file: CHOICE,
      find: "registry.adoption === 'underWay' && !isTarget",
      replace: "registry.adoption === 'done' && !isTarget",
    },
  ),
  'adoption-waits-for-removed': bug(
    'releases',
    'an adoption waits for a replica that has left its group',
    probe('removedReplica'),
    {
      file: serving('classes/adoption'),
      find: 'return !isLeftOut || isExecuting;',
      replace: 'return true;',
    },
  ),
  'adoption-forgets-stalled': bug(
    'releases',
    'an adoption ends while a removed replica that has switched is stalled, and keeps its old log',
    probe('stalledRemovedReplica'),
    {
      file: serving('classes/adoption'),
      find: '?? this.#lastHistory;',
      replace: '?? this.#lastHistory.slice(0, 0);',
    },
  ),
  'adoption-waits-for-receiver': bug(
    'releases',
    'an adoption waits for a receiver of a checkpoint that will never report',
    probe('silentReceiver'),
    {
      file: engine('checkpoints/cleaning'),
      find: '    this.#holds.advance(identity.nodeId, chosenUpTo);\n',
      replace: '',
    },
  ),

  // W11

  'trial-before-each-switch': bug(
    'releases',
    'a replica forgets its verdict, and the leader asks again before the switch',
    calm('migration'),
    {
      file: LOCAL_TRIAL,
      find: 'kept !== undefined && kept.verdict.error === undefined',
      replace: "kept?.verdict.error === ''",
    },
    {
      file: serving('releases/switches'),
      find: 'checked.needsTrial !== true || replica.voidSwitch(group.groupIdx)?.to !== to',
      replace: 'checked.needsTrial !== true',
    },
  ),
  'fatal-trial-forgotten': bug(
    'releases',
    'the marker of a trial is not synced',
    given(calm('migration'), { mix: 'checkpoints' }),
    {
      file: serving('machines/trials/markers'),
      find: 'await files.syncFolder(each);',
      replace: 'await files.stat(each);',
    },
  ),
  'fatal-trial-passed-on': bug(
    'releases',
    'the next voter repeats a trial whose node has fallen silent',
    given(calm('migration'), { voters: 3, mix: 'checkpoints' }),
    {
      file: serving('machines/trials/trial-requests'),
      find: "error.code === 'GROUP_STALLED' && voters.length > 1",
      replace: 'voters.length > 1',
    },
    { file: LOCAL_TRIAL, find: '!retries && runner !== undefined', replace: 'runner?.nodeId === 0' },
  ),
  'fatal-trial-lost-in-rollout': bug(
    'releases',
    'a new node is not told of a fatal trial',
    probe('fatalTrialWithoutDisk'),
    {
      file: serving('machines/trials/trial-records'),
      find: 'unfinished.length > 0',
      replace: 'unfinished.length < 0',
    },
  ),
} as const satisfies Readonly<Record<string, PlantedBug>>;
