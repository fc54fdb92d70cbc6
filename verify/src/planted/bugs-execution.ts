/**
 * Planted bugs in execution: what state machines execute, when and how often, and what proposers are told (rule 6;
 * docs/internals/protocol.md, "Exactly once").
 */

import {
  bug,
  checkpoint,
  core,
  engine,
  oneVoter,
  probe,
  scheduled,
  services,
  simulator,
  threeVoters,
  type PlantedBug,
} from './bug.ts';

const STATE_MACHINE = 'packages/sm-base/src/state-machine.ts';

/** Machines of all nodes throw halfway, before and after the first checkpoint. */
const throwing = scheduled(
  [300, 800, 1_300].map(
    (atMs, at) => ({ kind: 'throwingMachine', atMs, durationMs: 200, nodes: [at + 1], amount: 1 }) as const,
  ),
  { mix: 'checkpoints', spares: 0 },
);

export const executionBugs = {
  'retry-on-dirty-state': bug('state', 'an operation is tried again on what its throw has left', throwing, {
    file: engine('execution/executor'),
    find: 'if (isAtomic(machine)) return this.#fail(operation, error);',
    replace: 'if (machine.smId > 0) return this.#fail(operation, error);',
  }),
  'rebuild-without-load': bug('state', 'a rebuild replays the log on top of a dirty state', throwing, {
    file: engine('healing/restarts'),
    find: "if (state === 'dirty') await this.#emptyUnlessLoaded(machine, from, slices);",
    replace:
      "if (state === 'dirty' && from !== undefined) await this.#emptyUnlessLoaded(machine, from, slices);",
  }),
  'false-load-succeeds': bug('state', 'a load that returns false counts as done', probe('failedLoads'), {
    file: STATE_MACHINE,
    find: 'result === false || (',
    replace: '(',
  }),
  'negative-load-succeeds': bug('state', 'a load that returns -1 counts as done', probe('failedLoads'), {
    file: STATE_MACHINE,
    find: " || (typeof result === 'number' && result < 0)",
    replace: '',
  }),
  'load-of-files-unchecked': bug(
    'state',
    'the result of loadCheckpointState is ignored',
    probe('failedLoads'),
    {
      file: checkpoint('creation/loader'),
      find: "checkLoadResult(result, 'loadCheckpointState',",
      replace: "checkLoadResult(undefined, 'loadCheckpointState',",
    },
  ),
  'value-not-copied': bug(
    'state',
    'a caller can change a value that it has proposed',
    probe('copiedValues'),
    {
      file: engine('runtime/own-values'),
      find: '= allocateUnsafe(value.length);',
      replace: '= value;',
    },
  ),
  'result-not-copied': bug(
    'state',
    'the result of a proposal is a part of the state',
    probe('copiedResults'),
    {
      file: engine('execution/executor'),
      find: 'resultForCaller(machines.get(smId), result)',
      replace: 'resultForCaller(machines.get(0), result)',
    },
  ),
  'read-not-copied': bug('state', 'the result of a read is a part of the state', probe('copiedResults'), {
    file: engine('execution/queries/queries'),
    find: 'resultForCaller(machine, result)',
    replace: 'result',
  }),
  'executed-out-of-order': {
    rule: '6',
    does: 'machines execute the latest chosen value while earlier ones still have to be read from the log',
    change: [
      {
        file: engine('execution/execution-queue'),
        find: 'if (isNext && this.#hasRoom())',
        replace: 'if ((isNext || this.#bytes === 0) && this.#hasRoom())',
      },
    ],
    // Little memory and slow reads of the log.
    detectors: [
      threeVoters({
        simulatedMs: 4_000,
        operationsPerSecond: 200,
        tuning: { executeQueueBytes: 1, executePageBytes: 1, batchCount: 1 },
        faults: { kinds: ['slowDisk', 'crash', 'pause', 'isolateLeader'], everyMs: 400 },
      }),
    ],
  },
  'executed-twice-after-restart': {
    rule: '6',
    does: 'after a restart, a machine executes values that its state already includes',
    change: [
      {
        file: engine('execution/executor'),
        find: 'return instanceId <= this.#records.of(smId).containsUpTo;',
        replace: 'return instanceId < 0;',
      },
    ],
    detectors: [simulator],
    sample: true,
  },
  'retry-executed-twice': {
    rule: 'once',
    does: 'a proposal that was sent again is executed again',
    change: [
      {
        file: core('exactly-once/admission'),
        find: "if (seq < due) return 'repeat';",
        replace: '',
      },
    ],
    detectors: [simulator],
  },
  'table-not-recovered': {
    rule: 'once',
    does: 'a node restarts without the table of executed proposals',
    change: [
      {
        file: engine('execution/executor'),
        find: 'const instance = this.#parts.state.openRuns(next.instanceId, next.value, next.ballot, next.checksum);',
        replace:
          'if (next.instanceId === this.#parts.chosenUpTo + 1) this.#parts.state.table.clear();\n    const instance = this.#parts.state.openRuns(next.instanceId, next.value, next.ballot, next.checksum);',
      },
    ],
    detectors: [simulator],
  },
  'floor-ignored': {
    rule: 'progress',
    does: 'a proposal waits for an earlier one that its node has given up',
    change: [
      {
        file: core('exactly-once/admission'),
        find: 'const due = Math.max(row.last, floor - 1) + 1;',
        replace: 'const due = Math.max(row.last, 0 * floor) + 1;',
      },
    ],
    detectors: [simulator],
  },
  'early-executed': {
    rule: 'order',
    does: 'a proposal is executed before an earlier one of the same node',
    change: [
      {
        file: core('exactly-once/admission'),
        find: "if (seq > due) return 'early';",
        replace: '',
      },
    ],
    detectors: [
      // Of two proposals under way, the first is lost: once on its way, and once with its leader.
      threeVoters({
        simulatedMs: 6_000,
        operationsPerSecond: 200,
        tuning: { batchCount: 1, windowInstances: 64, heartbeatIntervalMs: 20, electionTimeoutMs: 110 },
        faults: { kinds: ['succession', 'isolateLeader', 'loss', 'reordering'], everyMs: 200 },
      }),
    ],
  },
  'old-boot-executed': {
    rule: 'order',
    does: 'a proposal from an earlier life of a node is executed after proposals from a later one',
    change: [
      {
        file: core('exactly-once/admission'),
        find: 'if (row === undefined || row.storageId !== storageId || boot > row.boot) {',
        replace: 'if (row === undefined || row.storageId !== storageId || boot !== row.boot) {',
      },
    ],
    detectors: [
      {
        by: 'laboratory',
        given: { steps: 1200, order: 0.2, weights: { crash: 2, restart: 6, propose: 15 } },
      },
    ],
  },
  'agreed-time-goes-back': {
    rule: 'order',
    does: 'machines see the clocks of the proposers unchanged, so that time may go back',
    change: [
      {
        file: core('exactly-once/admission'),
        find: 'Math.max(previousMs, proposedMs);',
        replace: 'Math.max(0 * previousMs, proposedMs);',
      },
    ],
    // The clock of node 1 is a little ahead, and its successors stamp before they have executed its last values.
    detectors: [
      scheduled(
        [
          { kind: 'wallJump', atMs: 0, durationMs: 1_900, nodes: [1], amount: 400 },
          { kind: 'succession', atMs: 300, durationMs: 1_500, nodes: [0], amount: 10 },
        ],
        { operationsPerSecond: 60 },
      ),
    ],
  },
  'result-of-an-earlier-life': {
    rule: 'outcome',
    does: 'a proposer receives the result of a proposal from an earlier life of its node',
    change: [
      {
        file: engine('execution/replay-state'),
        find: 'return nodeId === this.#self.nodeId && boot === this.#self.boot && storageId',
        replace: 'return nodeId === this.#self.nodeId && boot <= this.#self.boot && storageId',
      },
    ],
    // The first proposal of node 2 is chosen only after the node has restarted and made another first proposal.
    detectors: [
      {
        ...scheduled(
          [
            { kind: 'hungDisk', atMs: 500, durationMs: 300, nodes: [1], amount: 0 },
            { kind: 'hungDisk', atMs: 500, durationMs: 300, nodes: [3], amount: 0 },
            { kind: 'crash', atMs: 550, durationMs: 5, nodes: [2], amount: 1, underWay: 'lost' },
          ],
          { tuning: {} },
        ),
        calls: [
          { kind: 'write', atMs: 510, nodeId: 2 },
          { kind: 'write', atMs: 750, nodeId: 2 },
        ],
      },
    ],
  },
  'sent-said-not-executed': {
    rule: 'outcome',
    does: 'a caller that gives up a proposal already sent is told that it will never be executed',
    change: [
      {
        file: core('requests/pending-proposals'),
        find: "return unit.sent ? 'sent' : 'never-sent';",
        replace: "return 'never-sent';",
      },
    ],
    detectors: [simulator],
    sample: true,
  },
  'result-of-the-neighbour': {
    rule: 'outcome',
    does: 'when proposals share an instance, each receives the result of the previous one',
    change: [
      {
        file: engine('requests/proposals'),
        find: 'const own: ProposeResult = { instanceId, batchIndex, result };',
        replace:
          'const own: ProposeResult = { instanceId, batchIndex, result: index > 0 ? pending.results?.[index - 1]?.result : result };',
      },
    ],
    detectors: [simulator],
  },
  'results-of-a-run-reversed': {
    rule: 'outcome',
    does: 'the calls that a node makes in one turn get their results in the reverse order',
    change: [
      {
        file: engine('requests/proposals'),
        find: 'pending.resolve(results === undefined ? index : 0,',
        replace: 'pending.resolve(results === undefined ? pending.requests.length - 1 - index : 0,',
      },
    ],
    detectors: [simulator],
  },
  'one-value-for-a-run': {
    rule: 'outcome',
    does: 'the operations that follow each other in an instance all get the value of the first',
    change: [
      { file: engine('execution/replay-state'), find: '  operation.value = values[at]!;\n', replace: '' },
    ],
    detectors: [simulator],
  },
  'run-not-recorded': {
    rule: 'once',
    does: 'the exactly-once table records only the first proposal of a run',
    change: [
      { file: core('exactly-once/admission'), find: 'table.get(last.nodeId)!.last = last.seq;', replace: '' },
    ],
    detectors: [simulator],
  },
  'owed-forgotten': {
    rule: 'progress',
    does: 'a leader forgets what it owes a trailing voter when that vote is needed because another voter is down',
    change: [
      {
        file: core('proposer/replication'),
        find: '    this.#sendOwed();\n    this.#thrifty.regroup();',
        replace: '    this.#thrifty.regroup();',
      },
    ],
    detectors: [{ by: 'transcript', name: 'trailing-voter' }],
  },
  'nobody-is-told': {
    rule: 'progress',
    does: 'proposals that a node forwarded to a lost leader are never sent again',
    change: [
      {
        file: core('follower'),
        find: '    this.#parts.readIndexer.leaderChanged();\n    this.#parts.pending.resendFrom(0);',
        replace: '    this.#parts.readIndexer.leaderChanged();',
      },
      {
        file: core('requests/forwarding'),
        find: "if (proposer.role !== 'leader') this.#pending.resendFrom(0);",
        replace: '',
      },
    ],
    detectors: [
      { by: 'laboratory', given: { steps: 900, learners: [4], weights: { cut: 5, heal: 3, campaign: 3 } } },
    ],
  },
  // The handles for machines on bytes: B1, B3 and B4.
  'bytes-repeated-under-new-id': bug(
    'once',
    'a handle repeats a value without its request id',
    { by: 'bytes', given: oneVoter },
    {
      file: services('bytes/byte-machine'),
      find: 'wrapValue({ requestId, ',
      replace: 'wrapValue({ requestId: undefined, ',
    },
  ),
  'forgotten-session-repeats': bug(
    'once',
    'the repeat of a forgotten session is executed',
    probe('forgottenSession'),
    {
      file: core('exactly-once/client-table'),
      find: 'if (this.#rows.size < CLIENTS_MAX) return undefined;',
      replace: 'if (this.#rows.size <= CLIENTS_MAX) return undefined;',
    },
  ),
  'silent-client-forgotten': bug(
    'once',
    'a client is forgotten after 10,000 others',
    { by: 'bytes', name: 'request-ids', given: oneVoter },
    {
      file: engine('request-ids/request-table'),
      find: 'clusterVersion < 2',
      replace: 'clusterVersion < Infinity',
    },
  ),
  'hour-by-agreed-time': bug(
    'once',
    'a jump of the agreed time ends the hour of request ids',
    probe('requestIdsHour'),
    {
      file: engine('request-ids/silent-clients'),
      find: 'Math.min(nowMs - this.#tickMs, TICK_MS)',
      replace: 'nowMs - this.#tickMs',
    },
  ),
  'full-table-takes-client': bug(
    'once',
    'a group at its limit executes the request of a new client',
    probe('requestIdsFull'),
    {
      file: engine('request-ids/request-table'),
      find: '>= this.#silentMax &&',
      replace: '> this.#silentMax &&',
    },
  ),
  'full-table-refuses-all': bug(
    'once',
    'a group at its limit refuses the clients that it knows',
    probe('requestIdsFull'),
    {
      file: engine('request-ids/request-table'),
      find: 'this.#rowOf(clientId) === undefined;',
      replace: 'this.#silentRow(clientId) === undefined;',
    },
  ),
  'full-table-forgets': bug(
    'once',
    'a group at its limit forgets clients to make room',
    probe('requestIdsFull'),
    {
      file: engine('request-ids/request-table'),
      find: 'if (this.#silent?.size === 0)',
      replace: 'if (this.#silent?.size === 0 || this.#silent?.size === this.#silentMax)',
    },
  ),
  'ended-session-repeats': bug(
    'once',
    'the repeat of a session that has ended is executed',
    probe('expiredSession'),
    {
      file: engine('execution/session-table'),
      find: "if (row === undefined || number <= row.forgottenUpTo) return 'expired';",
      replace:
        "if (row === undefined) return void this.#put({ clientId, forgottenUpTo: 0, results: [], usedMs: 0 }); if (number <= row.forgottenUpTo) return 'expired';",
    },
  ),
  'closed-session-stays': bug('once', 'a closed session keeps its results', probe('keptResults'), {
    file: engine('execution/session-table'),
    find: "if (entry?.kind === 'close') this.#end(entry.clientId);",
    replace: '',
  }),
  'received-results-stay': bug(
    'once',
    'a session keeps the results that its caller has',
    probe('keptResults'),
    {
      file: engine('execution/session-table'),
      find: '(row.results[0]?.number ?? floor) < floor',
      replace: '(row.results[0]?.number ?? floor) < 0',
    },
  ),
  'undelayed-follower-lags': bug(
    'state',
    'a follower puts off execution although `announceDelayMs` is 0',
    probe('valueBatches'),
    { file: engine('group/follower-batching'), find: ' || group.tuning.announceDelayMs === 0', replace: '' },
  ),
} as const satisfies Readonly<Record<string, PlantedBug>>;
