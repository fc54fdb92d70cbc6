/**
 * Planted bugs in cutting off logs, in making, shipping and installing checkpoints (rules 1, 3, 5 and 6;
 * docs/capacity.md), and in purges.
 */

import {
  backups,
  bug,
  checkpoint,
  core,
  engine,
  probe,
  typedProbe,
  scheduled,
  type ByArchive,
  type ByLaboratory,
  type BySimulator,
  type PlantedBug,
} from './bug.ts';

/** Nodes that delete log and install checkpoints all the time. */
const laboratory: ByLaboratory = {
  by: 'laboratory',
  given: {
    steps: 1200,
    voters: [1, 2, 3, 4, 5],
    order: 0.3,
    weights: { truncate: 3, install: 1.5, crash: 1, campaign: 3 },
  },
};

/** Whole nodes that make, ship and install checkpoints all the time. */
const shipping: BySimulator = { by: 'simulator', given: { mix: 'checkpoints' } };

export const checkpointBugs = {
  'load-during-copy': bug(
    'checkpoint',
    'a machine loads a checkpoint while its files are locked for another one',
    typedProbe('loadDuringCopy'),
    {
      file: engine('checkpoints/startup'),
      find: '      await release(checkpoint.groupIdx)?.then(() => slices?.pause());\n',
      replace: '',
    },
  ),
  'install-wipes-promise': {
    rule: '1',
    does: 'a node that installs a checkpoint forgets what it has promised',
    change: [
      {
        file: core('learner/truncation'),
        find: '    learner.checksum = checksum;\n',
        replace: '    learner.checksum = checksum;\n    acceptor.promised = base.ballot;\n',
      },
    ],
    detectors: [laboratory],
    sample: true,
  },
  'install-wipes-acceptances': {
    rule: '1',
    does: 'a node that installs a checkpoint forgets what it has accepted above it',
    change: [
      {
        file: core('learner/truncation'),
        find: 'if (id <= instanceId) acceptor.accepted.delete(id);',
        replace: 'acceptor.accepted.delete(id);',
      },
    ],
    detectors: [laboratory],
  },
  'install-lowers-chosen': {
    rule: '5',
    does: 'a node installs a checkpoint that is older than its log',
    change: [
      {
        file: core('learner/truncation'),
        find: "    if (instanceId <= learner.chosenUpTo) return 'known';\n",
        replace: '',
      },
    ],
    detectors: [laboratory],
    sample: true,
  },
  'truncated-promises': {
    rule: '3',
    does: 'an acceptor promises to a candidate that needs truncated instances, and reports them as free',
    change: [
      {
        file: core('acceptor/acceptor'),
        find: 'if (message.from <= learner.chosenUpTo) return',
        replace: 'if (message.from <= learner.chosenUpTo && message.from >= learner.minChosen) return',
      },
      {
        file: core('acceptor/acceptor'),
        find: 'granted: message.from > learner.chosenUpTo && (',
        replace: 'granted: (message.from > learner.chosenUpTo || message.from < learner.minChosen) && (',
      },
      {
        file: core('proposer/proposer'),
        find: "this.hearBallot(message.promised);\n    if (message.chosenUpTo > learner.chosenUpTo) return 'behind';",
        replace:
          "this.hearBallot(message.promised);\n    if (message.chosenUpTo > learner.chosenUpTo && !message.granted) return 'behind';",
      },
      {
        file: core('proposer/proposer'),
        find: "(rule 3).\n    if (message.chosenUpTo > learner.chosenUpTo) return 'behind';",
        replace: '(rule 3).',
      },
    ],
    detectors: [{ by: 'transcript', name: 'truncated-acceptor-alone' }],
  },
  'log-cut-too-far': {
    rule: '6',
    does: 'a node deletes log that it has not executed yet',
    change: [
      {
        file: core('learner/truncation'),
        find: ' || below > executedUpTo + 1) return false;\n    this.#cut(below);',
        replace: ') return false;\n    this.#cut(Math.max(below, learner.chosenUpTo + 2));',
      },
    ],
    detectors: [laboratory],
  },
  'maximum-over-machines': {
    rule: 'checkpoint',
    does: 'a checkpoint names the highest instance that any of its machines holds, not the lowest',
    change: [
      {
        file: checkpoint('store/writer'),
        find: '      gid,\n      instanceId,\n      checksum,',
        replace:
          '      gid,\n      instanceId: Math.max(instanceId, ...this.#machines.map((each) => each.instanceId)),\n      checksum,',
      },
      {
        file: checkpoint('store/manifest'),
        find: 'if (machine.instanceId < instanceId)',
        replace: 'if (machine.instanceId < 0)',
      },
    ],
    detectors: [probe('lateLock')],
  },
  'chunk-not-verified': {
    rule: 'checkpoint',
    does: 'the content of a chunk is not compared with its checksum',
    change: [
      {
        file: checkpoint('transfer/receiver'),
        find: 'if (chunkCrc(plain) !== crc) return',
        replace: 'if (chunkCrc(plain) < 0) return',
      },
    ],
    // Node 3 falls behind the logs of the others, and the checkpoint that it needs is damaged on its way.
    detectors: [
      scheduled(
        [
          { kind: 'leftBehind', atMs: 200, durationMs: 1_000, nodes: [3], amount: 0 },
          { kind: 'badChunks', atMs: 200, durationMs: 1_700, nodes: [1], amount: 0.7 },
          { kind: 'badChunks', atMs: 200, durationMs: 1_700, nodes: [2], amount: 0.7 },
          { kind: 'badChunks', atMs: 200, durationMs: 1_700, nodes: [3], amount: 0.7 },
        ],
        {
          mix: 'checkpoints',
          spares: 0,
          operationsPerSecond: 50,
          tuning: {
            heartbeatIntervalMs: 20,
            electionTimeoutMs: 110,
            checkpointEveryInstances: 8,
            checkpointRestMs: 0,
            holdLogCount: 0,
            cleanIntervalMs: 5,
            cleanLagMax: 3,
            cleanSettleMs: 0,
          },
        },
      ),
    ],
  },
  'execution-table-left-out': {
    rule: 'once',
    does: 'a checkpoint does not contain the table of executed proposals',
    change: [
      {
        file: engine('execution/framework-state'),
        find: 'executions: executions.map(([nodeId, { storageId, boot, last }]) =>',
        replace: 'executions: executions.slice(0, 0).map(([nodeId, { storageId, boot, last }]) =>',
      },
    ],
    detectors: [shipping],
  },
  'manifest-not-verified': {
    rule: 'checkpoint',
    does: 'a manifest is not compared with its hash',
    change: [
      {
        file: checkpoint('store/manifest'),
        find: 'if (sha256Of(body) !== sha256) {',
        replace: "if (sha256Of(body) === '') {",
      },
    ],
    detectors: [
      { by: 'simulator', given: { mix: 'checkpoints', faults: { kinds: ['damagedFile'], everyMs: 100 } } },
    ],
  },
  'files-not-synced': {
    rule: 'checkpoint',
    does: 'a folder becomes a checkpoint before its files are synced',
    change: [
      {
        file: checkpoint('store/writer'),
        find: '      await file.sync();\n      const added',
        replace: '      const added',
      },
    ],
    detectors: [shipping],
  },
  'log-cleaned-during-a-transfer': {
    rule: 'checkpoint',
    does: 'a sender deletes the log that its receiver needs behind the checkpoint',
    change: [
      {
        file: checkpoint('retention/holds'),
        find: '({ logFrom = Infinity }) => logFrom',
        replace: "({ holder, logFrom = Infinity }) => (holder === 'receiver' ? Infinity : logFrom)",
      },
    ],
    detectors: [shipping],
  },
  'receiver-hold-runs-ahead': bug(
    'checkpoint',
    'a sender gives up more log than its receiver has reported',
    shipping,
    {
      file: engine('checkpoints/cleaning'),
      find: '.advance(identity.nodeId, chosenUpTo)',
      replace: '.advance(identity.nodeId, this.#group.view.chosenUpTo)',
    },
  ),
  'asks-while-receiving': {
    rule: 'checkpoint',
    does: 'a node asks for a checkpoint while it receives one',
    change: [
      {
        file: checkpoint('transfer/fetcher'),
        find: "if (this.#stopped || (this.#state !== 'idle' && this.#state !== 'catching-up')) return;",
        replace: 'if (this.#stopped) return;',
      },
      {
        file: engine('checkpoints/manager'),
        find: 'this.#groups.get(groupIdx)?.transfer.mayNeed === true',
        replace: 'this.#groups.has(groupIdx)',
      },
    ],
    detectors: [shipping],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;

/** A tuning under which only purges make checkpoints and cut the log. */
const twoGroups = { voters: 3, learners: 0, spares: 0, groups: 2, faults: false } as const;
const archive: ByArchive = { by: 'archive', name: 'archive', given: twoGroups };

/** Planted bugs in the log archive (verify/README.md, "The log archive"). */
export const archiveBugs = {
  // N3
  'piece-lost': bug(
    'archive',
    'a node takes a piece for written although the destination has failed',
    archive,
    {
      file: backups('archive/archiver'),
      find: 'await archive.write(name, { ...next, gap }, candidate);',
      replace:
        'await archive.write(name, { ...next, gap }).catch(() => undefined); archive.newest = async () => this.#newest?.name;',
    },
  ),
  'needed-piece-removed': bug('archive', 'retention keeps only the pieces of the newest backup', archive, {
    file: backups('archive/archive'),
    find: 'Math.min(least, starts.get(name) ?? 0), Infinity)',
    replace: 'Math.max(least, starts.get(name) ?? 0), 0)',
  }),
  'silent-gap': bug('archive', 'the archive goes on after deleted log, and records no gap', archive, {
    file: backups('archive/next-piece'),
    find: 'broken.push(groupIdx);',
    replace: '',
  }),
  // N6
  'restore-trusts-a-clock': bug('archive', 'a restore stops at a piece that promises its time', archive, {
    file: backups('archive/reader'),
    find: 'latestMs > untilMs && (groupIdx !== 0 || cursor.completeMs >= untilMs)',
    replace: 'cursor.completeMs >= untilMs',
  }),
  'restore-ends-with-listing': bug('archive', 'a restore ends where a listing does', archive, {
    file: backups('archive/reader'),
    find: 'needsMore && !this.#hasReadNewest && first <= newest.sequence',
    replace: 'false',
  }),
  // N7
  'cut-listing-taken': bug('archive', 'a listing that breaks off counts', archive, {
    file: backups('adapters/s3-xml'),
    find: "!hasWhole(xml, 'ListBucketResult') || ",
    replace: '',
  }),
  // N8
  'own-clock-promises': bug(
    'archive',
    "the archive promises the time of its writer's clock",
    {
      ...archive,
      schedule: [{ kind: 'wallJump', atMs: 4_000, durationMs: 2_000, nodes: [1], amount: 3_600_000 }],
    },
    {
      file: backups('archive/surveyor'),
      find: 'if (liveness.clusterClock.isConfirmed(voters, own)) return liveness.seen.stampMs(own, own.wallMs);',
      replace: 'if (own.wallMs >= 0) return own.wallMs;',
    },
  ),
  // N9
  'resolved-fork-replayed': bug(
    'archive',
    'the archive goes on after a resolved fork',
    {
      by: 'archive',
      name: 'archive-fork',
      given: { ...twoGroups, voters: 2, groups: 1, simulatedMs: 2_000 },
    },
    { file: backups('archive/next-piece'), find: 'page.findIndex(hasKeptState)', replace: 'Number(-1)' },
  ),
  // N5
  'skip-not-archived': bug(
    'archive',
    'the archive lacks the skips',
    { by: 'archive', name: 'archive-skip', given: { ...twoGroups, groups: 1, simulatedMs: 1_500 } },
    {
      file: backups('archive/next-piece'),
      find: '[...archived.skips, ...survey.skips]',
      replace: 'archived.skips',
    },
  ),
} as const;
