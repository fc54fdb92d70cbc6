/** Planted bugs in giving up and skipping handlers (verify/README.md, "Skips"). */

import { machine, serving } from '@gaios/verify/planted/bug';
import { probe, type BySkips, type Detector, type PlantedBug, type ProbeName } from './bug.ts';

const simulated: BySkips = {
  by: 'skips',
  given: { voters: 3, learners: 0, spares: 0, groups: 1, simulatedMs: 1_500, faults: false },
};

const skips = (name: string): string => serving(`skips/${name}`);

const bug = (
  does: string,
  [file, find, replace]: [string, string, string],
  ...by: (ProbeName | Detector)[]
): PlantedBug => ({
  rule: 'skips',
  does,
  change: [{ file, find, replace }],
  detectors: by.map((each) => (typeof each === 'string' ? probe(each) : each)),
});

export const skipBugs = {
  'deaths-not-counted': bug(
    'a node runs a handler again and again in which its processes end',
    [skips('ledger'), 'deaths: deaths + 1,', 'deaths,'],
    'skipLoop',
  ),
  'loss-of-another-entry': bug(
    'a skip loses another entry than the one that the operator has named',
    [skips('command'), 'comparePositions(named, found) === 0', 'comparePositions(named, found) >= 0'],
    'skipOfAnotherEntry',
  ),
  'groups-wait-for-group-0': bug(
    'created groups do not start while group 0 waits at a handler',
    [serving('calls/typed-services'), 'this.#context.directory.startGroups();', '{}'],
    'skipLoop',
  ),
  'finished-handler-skipped': {
    rule: 'skips',
    does: 'a handler is skipped that a member has finished',
    change: [
      { file: skips('member'), find: "serves ? 'finished' : 'passed'", replace: "'passed'" },
      { file: skips('command'), find: "if (standing === 'passed')", replace: 'if (standing === undefined)' },
    ],
    detectors: [simulated, probe('skipFinished')],
  },
  'loading-replica-distrusts-disk': bug(
    'a replica that waits for the state of a lost member waits for ever',
    [skips('skip-filter'), "error, 'sound')", "error, 'suspect')"],
    'skipFinishedAndLost',
  ),
  'skip-leaves-replica-loading': bug(
    'a replica goes on waiting for the state of a lost member after the handler was skipped or retried',
    [skips('skip-filter'), 'this.machine.group.cancelWait(loading.error);', ''],
    'skipLoadedAndRetried',
  ),
  'earlier-process-ignored': bug(
    'a replay that cannot finish an acknowledged command skips it without the flag',
    [skips('ledger'), 'diedAt?.isFirstRun === true ? diedAt', 'diedAt !== undefined ? diedAt'],
    'skipAcknowledged',
  ),
  'uncertain-death-trusted': bug(
    'a note that may have survived the end of its handler counts as a proof',
    [skips('ledger'), ' && unfinished.isCertain', ''],
    'skipAfterPowerFailure',
  ),
  'absent-member-ignored': bug(
    'a skip needs no flag although a member cannot be asked',
    [skips('command'), 'const risks = [...missing]', 'const risks = [...missing].slice(0, 0)'],
    'skipWithoutMember',
  ),
  'promise-does-not-stop': bug(
    'a member that lags runs a handler after it has agreed to its skip',
    [skips('member'), '{ isGivenUp: true, ballot }', '{ ballot }'],
    'skipLagging',
  ),
  'accepted-skip-replaced': bug(
    'a second command decides another skip than the one that members have accepted',
    [skips('command'), 'chosenBefore(suspect, promised) ?? ', ''],
    'skipInterrupted',
  ),
  'recorded-skip-replaced': bug(
    'a slow command records its own skip, although a member has reported another',
    [skips('command'), 'recordedFor(skip, accepted) ?? ', ''],
    { by: 'model', skip: 'loss' },
  ),
  'new-disk-decides-skip': bug(
    'a disk that replaces a lost one counts towards the majority of a skip',
    [skips('command'), 'isQuorum(new Set(voters))', 'isQuorum(new Set(nodeIds))'],
    { by: 'model', skip: 'loss-wipe' },
  ),
  'log-before-skips': bug(
    'a new disk learns the log before it has the skips',
    [skips('exchange'), 'skip.groupIdx === groupIdx) < count', 'skip.groupIdx === groupIdx) < Infinity'],
    'skipBeforeJoining',
  ),
  'skips-lost-at-start': bug(
    'a restart forgets the skips',
    [skips('ledger'), 'skips: stored?.skips ?? []', 'skips: []'],
    'skipFileLost',
  ),
  'executed-skip-kept': bug(
    'a replica keeps a state in which a skipped handler has run',
    [skips('skips'), 'if (isApplied) return', 'if (isApplied !== undefined) return'],
    'skipWithoutMember',
  ),
  'removed-node-shows-events': bug(
    'a removed node gives a watcher the event of a handler that the group skips',
    [serving('calls/watchers/feed'), '  machine.checkBound();\n', ''],
    'skipFinishedByRemoved',
  ),
  'skip-replayed': bug(
    'no checkpoint follows a skip, so a node that has lost its skips runs the handler again',
    [skips('skips'), 'newest < instanceId', 'newest < 0'],
    'skipOutlastsFile',
  ),
  'overflow-uses-ids': bug(
    'a handler that overflows uses up ids, which it does not where it is skipped',
    [machine('strict/transactions'), 'uses up no ids.\n    operation.effects = effects;', 'uses up no ids.'],
    'skipOverflow',
  ),
  'held-entry-released': bug(
    'an entry that has overflowed gets its outcome without a skip',
    [machine('replica/skips'), 'return added.length === overflows.length && ', 'return '],
    'skipRetriesHeld',
  ),
  'refusal-not-recorded': bug(
    'a refusal ends with its entry',
    [machine('replica/skips'), 'if (name === undefined) continue;', 'if (name !== null) continue;'],
    'skipRefuses',
  ),
} satisfies Record<string, PlantedBug>;
