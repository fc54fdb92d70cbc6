/** Planted bugs in the comparison of replicas (verify/README.md, "Forks"). */

import type { ProbeName } from '../probes.ts';
import { machine, engine, probe, typedProbe, type ByForks, type Detector, type PlantedBug } from './bug.ts';

const simulated: ByForks = {
  by: 'forks',
  given: { voters: 3, learners: 0, spares: 0, simulatedMs: 1_000, faults: false },
};

const bug = (
  does: string,
  [file, find, replace]: [string, string, string],
  ...by: (ProbeName | Detector)[]
): PlantedBug => ({
  rule: 'forks',
  does,
  change: [{ file, find, replace }],
  detectors: by.map((each) => (typeof each === 'string' ? probe(each) : each)),
});

export const forkBugs = {
  'events-not-compared': bug(
    'a difference in events goes unnoticed',
    [machine('replica/outcomes'), 'this.#events = mixBytes(this.#events, event);', ''],
    'oddEvent',
  ),
  'state-not-compared': bug(
    'a difference in the state alone goes unnoticed',
    [machine('hashes/state'), 'return hashText(root.hash);', 'return hashText(0);'],
    'oddState',
    simulated,
  ),
  'idle-group-compared': bug(
    'rounds go on in an idle group',
    [engine('audits/round-schedule'), 'this.#isOwed = owesAnother;', 'this.#isOwed = owesAnother || true;'],
    'oddEvent',
  ),
  'versions-compared': bug(
    'different versions of a class are compared',
    [
      engine('audits/hashed-machine'),
      'this.replica?.version(this.groupIdx) ?? versionOf(this.machine) - 1',
      '0 * versionOf(this.machine)',
    ],
    'unlikeVersions',
  ),
  'partial-span-compared': bug(
    'a span that was executed in part is compared with whole ones',
    [engine('audits/hashed-machine'), '`${this.scheme}/${entries}`', '`${this.scheme}/${0 * entries}`'],
    'partialSpan',
  ),
  'fork-forgotten': bug(
    'a restart ends the report of a fork',
    [engine('audits/forks'), 'this.#checkpoints?.writeNote(note);', 'void note;'],
    'oddFiles',
  ),
  'odd-replica-sends': bug(
    'a replica that differs gives its checkpoint to another node',
    [
      engine('execution/condition'),
      "isOutvoted || disk === 'suspect'",
      "(isOutvoted && false) || disk === 'suspect'",
    ],
    'oddFiles',
  ),
  'strict-replica-serves-on': bug(
    'a strict replica that differs does not reload',
    [engine('audits/forks'), 'this.#stop(machine);', 'void this.#stop;'],
    'damagedState',
    simulated,
  ),
  'reloads-for-ever': bug(
    'a replica reloads each time that it differs',
    [engine('audits/forks'), 'this.#reloadedMs = clock.monotonicMs();', 'void clock;'],
    'damagedState',
  ),
  'reload-hides-code': bug(
    'a replica with other code reloads',
    [
      engine('audits/fork-causes'),
      "=> code[smId] !== machine.code)) return 'code';",
      "=> code[smId] === '')) return 'code';",
    ],
    'changedCode',
  ),
  'release-blamed-on-class': bug(
    'a difference under a release is put down to the class of the process',
    [engine('audits/hashed-machine'), 'if ((this.release ?? 0) > 0) return RELEASED;', ''],
    typedProbe('differsDuringDeployment'),
    typedProbe('otherNodeReplays'),
  ),
  'replay-distrusts-disk': bug(
    'a replica whose replay differs under a release gives up its disk, although no other state may come',
    [engine('audits/forks'), "(reloadsReplay || fork.reaction === 'waits')", "fork.reaction === 'waits'"],
    typedProbe('otherNodeEverywhere'),
  ),
  'release-not-compared': bug(
    'a switch that is void on one replica goes unnoticed',
    [engine('audits/comparison'), 'if (!isAhead) round.mine.push(...machine.releaseRows());', ''],
    typedProbe('switchVoidOnOne'),
  ),
  'ready-before-compared': bug(
    'a node is ready before it has been compared',
    [engine('audits/round-schedule'), 'if (replayTo > 0) this.beginCheck(0);', ''],
    'changedCode',
  ),
  'reload-from-any-node': bug(
    'a replica takes another state than the one that the operator has chosen',
    [engine('checkpoints/transfer'), 'if (source !== 0) return [source];', 'void source;'],
    'noMajority',
  ),
  'no-round-at-stop': bug(
    'the last commands before a clean stop are not confirmed',
    [engine('runtime/shutdown'), 'audit.comparison.finish()', 'Promise.resolve(audit)'],
    'changedPast',
  ),
  'replay-makes-checkpoint': bug(
    'a replay makes a checkpoint before it has been checked',
    [
      engine('audits/round-schedule'),
      'if (group.executor.executedUpTo < replayTo) return true;',
      'void replayTo;',
    ],
    'changedPast',
  ),
  'repair-keeps-hashes': bug(
    'a replay is checked against hashes from before a repair',
    [
      engine('audits/comparison'),
      'if (round?.checksum !== hashes.checksum) return;',
      'if (round === undefined) return;',
    ],
    'repairedLog',
  ),
  'replay-across-choice': bug(
    'a new disk replays the log across a resolved fork',
    [engine('audits/group-audit'), '!this.#hasMissed(instanceId, atMs)', 'atMs > 0'],
    'newDisksAfterChoice',
  ),
  'absent-member-replays': bug(
    'a member that was down replays the log across a resolved fork',
    [engine('audits/group-audit'), 'atMs < this.#startedMs', 'atMs < 0'],
    'absentAtChoice',
  ),
  'results-not-compared': bug(
    'different results of a machine on bytes go unnoticed',
    [
      engine('audits/bytes/result-hash'),
      'const hash = this.#of(result);',
      'const hash = 0 * this.#of(result);',
    ],
    simulated,
    'oddResults',
  ),
  'results-prove-a-fork': bug(
    'a correct replica is stopped or reported because its results name its node',
    [engine('audits/divergence-detector'), 'if (isHintOnly({ aspect })) return true;', 'void isHintOnly;'],
    simulated,
  ),
  'outvoted-hash-serves-on': bug(
    'a machine on bytes serves although a majority has another hash',
    [
      engine('audits/compared-machine'),
      'tuning.compareIntervalMs > 0;\n  }',
      'tuning.compareIntervalMs < 0;\n  }',
    ],
    simulated,
    'outvotedHash',
  ),
  'outvoted-results-serve-on': bug(
    'a class without a hash or checkpoints serves although a majority has other results',
    [engine('audits/bytes/result-checks'), 'verdicts, isProven: true }', 'verdicts, isProven: false }'],
    'oddResults',
  ),
  'zone-stops': bug(
    'a replica stops because its results have the number of its zone',
    [engine('audits/bytes/witnesses'), '!== Math.imul(first.apart, count)', '!== 0'],
    'zonedResults',
  ),
  'outvoted-fields-serve-on': bug(
    'a class without a hash serves although its results and its fields are outvoted',
    [engine('audits/bytes/result-evidence'), ": fields === 'outvoted'", ": fields === 'equal'"],
    'outvotedFields',
  ),
  'proposer-stops': bug(
    'a replica stops because its results differ for its own proposals',
    [engine('audits/bytes/result-evidence'), 'if (proposer === nodeId) {', 'if (proposer === 0) {'],
    'resultsAtProposer',
  ),
  'outvoted-snapshot-serves-on': bug(
    'a class without a hash serves although its results and its snapshot are outvoted',
    [engine('audits/bytes/result-evidence'), '|| !this.variesAtProposer) &&', '|| this.variesAtProposer) &&'],
    'outvotedSnapshot',
  ),
  'snapshot-proves-a-fork': bug(
    'a replica stops because of the bytes of its snapshot alone',
    [engine('audits/bytes/result-evidence'), 'return this.#witnessed !== undefined;', 'return true;'],
    'oddSnapshotAlone',
  ),
  'replay-not-checked': bug(
    'an edited machine on bytes changes the past',
    [engine('audits/comparison'), 'this.replayCheck.heard(hashes);', ''],
    'replayedHash',
    'replayedResults',
  ),
  'single-node-records-no-hash': bug(
    'a single node has no hash against which to check its replay',
    [
      engine('audits/bytes/state-rounds'),
      'if (this.#members.length > 1) return this.mayTry;',
      'if (this.#members.length > 0) return this.mayTry;',
    ],
    'replayedHashAlone',
  ),
  'edited-hash-stops-replay': bug(
    'a replay stops because its stateHash was edited',
    [engine('audits/bytes/replay-check'), 'hashCode?.[smId] === machine.hashCode', 'hashCode !== undefined'],
    'replayedHash',
  ),
  'new-field-stops-replay': bug(
    'a replay stops because its results have a new field',
    [engine('audits/bytes/result-hash'), 'this.#form = (this.#form + hash) | 0;', ''],
    'replayedResults',
  ),
  'right-replica-stops': {
    rule: 'forks',
    does: 'a machine on bytes stops because one other replica has another hash',
    change: [
      {
        file: engine('audits/round'),
        find: 'if (isMajority(majority.length, this.voters))',
        replace: "if (row[2].endsWith('periodic') ? hash !== own : isMajority(majority.length, this.voters))",
      },
      { file: engine('audits/forks'), find: 'finding.isProven === true', replace: 'finding.smId > 0' },
    ],
    detectors: [simulated],
  },
  'all-replicas-stop': bug(
    'each replica stops for another machine',
    [engine('audits/round'), 'ofB === undefined || ofA === ofB;', "ofB === undefined || ofA !== '';"],
    'eachOutvoted',
  ),
  'stopped-state-lost': bug(
    'a reload discards the state in memory that was stopped',
    [engine('checkpoints/distrust'), 'if (!this.#keepsCheckpoints) return;', 'if (executedUpTo > 0) return;'],
    'outvotedHash',
  ),
  'own-snapshot-not-checked': bug(
    'a checkpoint whose snapshot has failed its test replaces the log',
    [
      engine('checkpoints/snapshots/snapshot-tests'),
      "throw new GaiosError('CHECKPOINT_FAILED', tested.failure, { facts, cause: verdict.thrown });",
      'return;',
    ],
    'ownSnapshot',
  ),
  'snapshot-tested-in-running-object': bug(
    'a snapshot is loaded into the running object, where a forgotten field survives',
    [
      engine('checkpoints/snapshots/snapshot-tester'),
      'const made = this.#objects.make();',
      'const made = this.#machine;',
    ],
    'ownSnapshotAlone',
  ),
  'running-object-not-tested': bug(
    'a class that can have no new object replaces the log with a wrong snapshot',
    [engine('checkpoints/snapshots/snapshot-tests'), 'verdict.lacksMemory !== true && hasHash', 'false'],
    'ownSnapshotInPlace',
  ),
  'spoiled-state-is-used': bug(
    'a group goes on with the state that the test of a snapshot has spoiled',
    [
      engine('execution/executor'),
      'if (spoiled === undefined) return;',
      'if (spoiled === undefined || at.isLoad) return;',
    ],
    'ownSnapshotInPlace',
  ),
  'throwing-hash-passes': bug(
    'a hash that throws passes the startup check',
    [
      engine('audits/bytes/startup-check'),
      'if (isWanted()) this.#setThrowing(',
      'if (!isWanted()) this.#setThrowing(',
    ],
    'throwingHash',
  ),
  'log-before-choice-kept': bug(
    'the log from before a resolved fork stays',
    [engine('checkpoints/distrust'), 'this.#parts.replaceLog(instanceId);', 'void instanceId;'],
    'logBeforeChoice',
  ),
  'split-serves-on': bug(
    'replicas that all differ go on taking commands',
    [engine('audits/forks'), 'this.#own.size + this.#ofPeers.size === 0', 'this.#own.size >= 0'],
    'noMajority',
  ),
  'writes-not-recorded': bug(
    'an edit that changes only the state goes unnoticed after a crash',
    [machine('replica/replica'), 'this.#writes.sum', '0 * this.#writes.sum'],
    'unconfirmedPast',
  ),
  // Either of the two places alone keeps the rule.
  'way-is-hashed': {
    rule: 'forks',
    does: 'a timer that a handler sets twice counts twice',
    change: [
      {
        file: machine('strict/pending-changes'),
        find: 'timerKey(change.name, change.key)',
        replace: 'timerKey(change.name, `${change.key}/${change.dueMs}`)',
      },
      {
        file: machine('replica/outcomes'),
        find: 'set === undefined ? mixText(0, both) : -set',
        replace: 'mixText(set ?? 0, both)',
      },
    ],
    detectors: [probe('refactoring')],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
