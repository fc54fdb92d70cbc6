/** Checks the options of `Node.run` and fills in defaults. Reports all violations at once. */

import { GaiosError, isSameAddress, parseAddress } from '@gaios/sm-base';
import { countedMs } from '@gaios/master';
import { invalidOptions, isThenable, whatIs, type Violation } from '@gaios/sm-base/internal';
import { reasonOf } from '../util/errors.ts';
import {
  engineRows,
  nameRule,
  nodeIdRule,
  usesSrv,
  type Discover,
  type EngineOptions,
} from './engine-options.ts';
import { NODES_MAX, PRIORITY_MAX, SLEEP_SLACK_MS } from './limits.ts';
import type { NodeAddress } from './types.ts';
import { abandon, callHook, guardLogger } from './hooks.ts';
import { checkValues, collect, isObject, must, withDefaults } from './option-rows.ts';
import type { Defaulted, Report, Rows } from './option-rows.ts';
import { optionRelations, optionRows, type OptionName, type OptionRow, type Tuning } from './tuning.ts';

type ByGroup = 'masterPriority' | 'useMaster' | 'balanceMasters';

/** The options as the rest of the package uses them. */
export interface CheckedOptions extends Omit<Defaulted<typeof engineRows>, ByGroup> {
  readonly discover: Discover | undefined;
  readonly placement: EngineOptions['placement'];
  /**
   * Whether a test decides at each start if the node may bootstrap a cluster (`ports.trustsBootstrap`). A single voter
   * may then get other members without a restart.
   */
  readonly isBootstrapTrusted: boolean;
  /** With `discover`, this is 0 and `nodes` is empty until the node has found its cluster. */
  readonly nodeId: number;
  readonly nodes: readonly (NodeAddress & { readonly role: 'voter' | 'learner' })[];
  readonly zone: string | undefined;
  readonly dataDir: string | undefined;
  readonly groupKinds: readonly string[] | undefined;
  readonly masterPriority: (groupIdx: number) => number;
  readonly balanceMasters: (groupIdx: number) => boolean;
  readonly followNodeId: number | undefined;
  readonly useMaster: (groupIdx: number) => boolean;
  /** False if `useMaster` rules out every group. */
  readonly mayHaveMasters: boolean;
  /** Whether the options name any state machines. */
  readonly namesMachines: boolean;
  /**
   * The rows of `tuning` that the user has set. Some defaults adapt to the size of the state or to the load, but a
   * value that the user has set is used as it is.
   */
  readonly tuned: readonly OptionName[];
  readonly tuning: Tuning;
}

/**
 * The options that give the node state machines. The engine does not otherwise read `machines`, an option of
 * `Node.run`.
 */
const MACHINE_OPTIONS = ['stateMachines', 'threads', 'machines'];
const CHECKPOINT_SEND_BYTES_MIN = 32 * 1024;
export const SECRET_BYTES_MIN = 16;
/**
 * The most entries in the option `secret`. Changing the secret needs two. Each further secret may cost an extra dial.
 */
const SECRETS_MAX = 4;
/** A lease must last at least this many heartbeat intervals, since one heartbeat may be lost. */
const HEARTBEATS_COVERED = 2;
const SUPPORT_OPTIONS = ['tuning.heartbeatIntervalMs', 'tuning.electionTimeoutMs', 'tuning.maxClockDriftPpm'];

const names = Object.keys(optionRows) as OptionName[];

/**
 * @param rows the rows of all options, including the engine's
 * @param otherViolations the checks of the layers above that involve several options
 * @throws GaiosError INVALID_OPTIONS; `facts.violations` lists everything that is wrong
 */
export const checkEngineOptions = <Options extends EngineOptions>(
  options: Options,
  rows: Rows,
  otherViolations: (options: Options) => readonly Violation[],
): CheckedOptions => {
  if (!isObject(options))
    throw invalidOptions([{ option: 'options', value: whatIs(options), problem: 'must be an object' }]);
  const misshapen = collect('', (report) => checkShapes(rows, options, report));
  const bad = new Set(misshapen.map(({ option }) => option));
  // The other checks rely on correct types. They run without the misshapen options, to find what else is wrong.
  const sound: Options = bad.size === 0 ? options : without(options, bad);
  const more = collect('', (report) => {
    const discovers = sound.discover !== undefined;
    checkValues(discovers ? without(rows, new Set(NOT_WITH_DISCOVER)) : rows, sound, report);
    const members = discovers ? checkDiscover : checkNodes;
    for (const check of [checkLocation, members, checkSecret, checkFollowed]) check(sound, report);
  });
  more.push(...otherViolations(sound));
  const priorities = checkPriorities(sound, more);
  const tuning = checkTuning(sound, more);
  const violations = [...misshapen, ...more.filter(({ option }) => !bad.has(/^\w*/.exec(option)?.[0] ?? ''))];
  if (violations.length > 0) throw invalidOptions(violations);
  return {
    ...withDefaults(engineRows, options),
    discover: options.discover,
    placement: options.placement,
    isBootstrapTrusted: options.bootstrap === true && options.ports?.trustsBootstrap === true,
    // By default, do not balance group 0 if `groupCount` is 1, since a single group cannot be spread. Any other group
    // is balanced: if it exists, the cluster has several groups.
    balanceMasters: (groupIdx) => options.balanceMasters ?? (groupIdx > 0 || (options.groupCount ?? 1) > 1),
    nodeId: options.nodeId ?? 0,
    nodes: (options.nodes ?? []).map((node) => ({ ...node, role: node.role ?? 'voter' })),
    // Trim the name, so that a name from a file, which may end in a newline, is the same zone as a typed name.
    zone: options.zone?.trim(),
    dataDir: options.dataDir,
    groupKinds: options.groupKinds,
    masterPriority: (groupIdx) => priorities[groupIdx] ?? laterPriority(options, priorities, groupIdx),
    followNodeId: options.followNodeId,
    useMaster: (groupIdx) => usesMaster(options, groupIdx),
    mayHaveMasters: options.useMaster !== false,
    namesMachines: MACHINE_OPTIONS.some((name) => Reflect.get(options, name) !== undefined),
    tuned: [...Object.entries(options.tuning ?? {}), ['timeoutMs', options.timeoutMs]].flatMap(
      ([name, value]) => (value === undefined ? [] : (name as OptionName)),
    ),
    tuning,
  };
};

const without = <Options extends object>(options: Options, gone: ReadonlySet<string>): Options =>
  Object.fromEntries(Object.entries(options).filter(([name]) => !gone.has(name))) as Options;

/**
 * Checks the name and the shape of each option. It refuses unknown names, since a misspelt `secret` must not leave the
 * node without a secret.
 */
const checkShapes = (rows: Rows, options: object, report: Report): void => {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    const shape = rows[name]?.shape;
    if (!Object.hasOwn(rows, name)) report(name, whatIs(value), whyUnknown(name));
    else if (shape?.is(value) === false) report(name, whatIs(value), shape.problem);
  }
};

const whyUnknown = (name: string): string =>
  Object.hasOwn(optionRows, name) ? 'is an option of `tuning`, not of `Node.run` itself' : 'is not an option';

/** Checks a value against the bounds of its row, for the setters. @throws GaiosError INVALID_ARGUMENT */
export const checkRow = (name: OptionName, value: number): number => {
  const problem = rowProblem(optionRows[name], value);
  if (problem === undefined) return value;
  throw new GaiosError('INVALID_ARGUMENT', `${name} = ${value}: ${problem}`, { facts: { name, value } });
};

const checkLocation = ({ zone, dataDir, ports }: EngineOptions, report: Report): void => {
  if (zone !== undefined && !nameRule.is(zone.trim())) report('zone', zone.trim(), nameRule.problem);
  if ((ports?.storage ?? ports?.discovery) === undefined && (typeof dataDir !== 'string' || dataDir === ''))
    report('dataDir', dataDir, "is required: the folder for this node's data");
};

/**
 * Returns the `masterPriority` of every initial group. The user's function is called for all of them here, so that a
 * faulty function fails the start instead of a later election.
 */
const checkPriorities = (options: EngineOptions, violations: Violation[]): number[] => {
  const count = engineRows.groupCount.check?.is(options.groupCount) ? options.groupCount! : 1;
  const priorities: number[] = [];
  while (priorities.length < count) {
    const answer = askPriority(options, priorities.length);
    if (typeof answer !== 'number') {
      violations.push(answer);
      break;
    }
    priorities.push(answer);
  }
  return priorities;
};

const askPriority = (options: EngineOptions, groupIdx: number): number | Violation => {
  const { masterPriority = engineRows.masterPriority.default } = options;
  const rule = must.beInteger(0, PRIORITY_MAX);
  let problem = `${rule.problem}, also for group ${groupIdx}`;
  const value = callHook(
    () => (typeof masterPriority === 'function' ? masterPriority(groupIdx) : masterPriority),
    (error) => (problem += `; the function threw: ${reasonOf(error)}`),
  );
  return rule.is(value) ? (value as number) : { option: 'masterPriority', value, problem };
};

/**
 * Returns the priority of a group that was created after the start, and caches it in `known`, so that the user's
 * function is called once per group. If the function returns an invalid value or throws, this is logged and the default
 * applies. Timers call this code, so nobody would catch an error, and a function that knows only the first groups may
 * well throw.
 */
const laterPriority = (options: EngineOptions, known: number[], groupIdx: number): number => {
  const answer = askPriority(options, groupIdx);
  if (typeof answer !== 'number') warn(options, 'the group gets the default priority', groupIdx, answer);
  const priority = typeof answer === 'number' ? answer : PRIORITY_MAX;
  known[groupIdx] = priority;
  return priority;
};

/**
 * Evaluates `useMaster` for a group. If the user's function throws, the group does not start, as with `stateMachines`.
 */
const usesMaster = (options: EngineOptions, groupIdx: number): boolean => {
  const { useMaster = engineRows.useMaster.default } = options;
  const value: unknown = typeof useMaster === 'function' ? useMaster(groupIdx) : useMaster;
  if (isThenable(value)) {
    abandon(value);
    const violation = { option: 'useMaster', value, problem: 'must return true or false' };
    warn(options, 'the group gets a master', groupIdx, violation);
  }
  return Boolean(value);
};

const warn = ({ logger }: EngineOptions, message: string, groupIdx: number, violation: Violation): void => {
  if (logger !== undefined)
    guardLogger(logger).log('warn', message, { groupIdx, error: invalidOptions([violation]) });
};

/** Checks `followNodeId` against `nodes` only. The members in the log may be others by now, but are not known yet. */
const checkFollowed = ({ followNodeId, nodeId, nodes, discover }: EngineOptions, report: Report): void => {
  if (followNodeId === undefined || discover !== undefined) return;
  const all = nodes ?? [];
  const add = (problem: string): void => report('followNodeId', followNodeId, problem);
  if (nodeIdRule.is(followNodeId)) {
    if (followNodeId === nodeId) add('is this node itself');
    else if (!all.some((node) => node.nodeId === followNodeId)) add('is not among `nodes`');
  }
  if (all.some((node) => node.nodeId === nodeId && isVoter(node)))
    add('is only for learners, but `nodes` lists this node as a voter');
};

const isVoter = ({ role }: NodeAddress): boolean => (role ?? 'voter') === 'voter';

const NOT_WITH_DISCOVER = ['nodeId', 'nodes', 'followNodeId'] as const;

const checkDiscover = (options: EngineOptions, report: Report): void => {
  const { discover, address, listenAddress, ports } = options;
  for (const name of NOT_WITH_DISCOVER) {
    if (options[name] === undefined) continue;
    report(
      name,
      options[name],
      'must be left out with `discover`. A node keeps the id that its data folder has',
    );
  }
  if ((typeof discover === 'function' || usesSrv(discover)) && (address ?? listenAddress) === undefined)
    report(
      'listenAddress',
      undefined,
      'is required if `discover` is a function or uses SRV records, such as "0.0.0.0:7100"',
    );
  if (ports?.discovery === undefined && (ports?.storage ?? ports?.transport) !== undefined)
    report('discover', discover, 'works only with the storage and the transport of Gaios');
};

const checkNodes = (options: EngineOptions, report: Report): void => {
  for (const name of ['replicas', 'placement', 'address'] as const)
    if (options[name] !== undefined) report(name, options[name], 'has an effect only with `discover`');
  const nodes = options.nodes ?? [];
  if (nodes.length < 1 || nodes.length > NODES_MAX)
    report('nodes', nodes.length, `must name 1 to ${NODES_MAX} nodes`);
  // Check the form host:port only for the built-in transport. A user's own transport may have addresses of another
  // form.
  const isReachable = (address: string): boolean =>
    options.ports?.transport !== undefined || parseAddress(address) !== undefined;
  const seenIds = new Set<number>();
  const seenAddresses: string[] = [];
  for (const [index, node] of nodes.entries()) {
    const { nodeId, address, role, ...others } = node ?? {};
    const add: Report = (field, value, problem) => report(`nodes[${index}].${field}`, value, problem);
    if (!nodeIdRule.is(nodeId)) add('nodeId', nodeId, nodeIdRule.problem);
    if (seenIds.has(nodeId)) add('nodeId', nodeId, 'is named twice');
    if (typeof address !== 'string' || address === '' || !isReachable(address))
      add('address', address, 'must be host:port');
    if (seenAddresses.some((seen) => isSameAddress(seen, address))) add('address', address, 'is named twice');
    if (role !== undefined && role !== 'voter' && role !== 'learner')
      add('role', role, 'must be voter or learner');
    for (const [field, value] of Object.entries(others)) add(field, value, 'is not an option');
    seenIds.add(nodeId);
    seenAddresses.push(address);
  }
  if (nodes.length === 0) return;
  if (!seenIds.has(options.nodeId)) report('nodeId', options.nodeId, 'is not among `nodes`');
  if (!nodes.some(isVoter)) report('nodes', nodes.length, 'must include a voter');
};

const checkSecret = ({ secret }: EngineOptions, report: Report): void => {
  if (secret === undefined) return;
  const secrets = [secret].flat();
  if (secrets.length === 0 || secrets.length > SECRETS_MAX)
    report('secret', secrets.length, `must list 1 to ${SECRETS_MAX} secrets`);
  for (const [at, each] of secrets.entries()) {
    // The secret itself is never shown, only its length.
    const value = Buffer.byteLength(each);
    const option = Array.isArray(secret) ? `secret[${at}]` : 'secret';
    if (value < SECRET_BYTES_MIN) report(option, value, `must have at least ${SECRET_BYTES_MIN} bytes`);
  }
};

const checkTuning = (options: EngineOptions, violations: Violation[]): Tuning => {
  const given: Record<string, number | undefined> = { ...options.tuning };
  if (options.timeoutMs !== undefined) given['timeoutMs'] = options.timeoutMs;
  for (const name of Object.keys(given)) {
    if (!(name in optionRows)) {
      violations.push({ option: `tuning.${name}`, value: given[name], problem: 'is not an option' });
    }
  }
  const { largeValueMode } = withDefaults(engineRows, options);
  const tuning = Object.fromEntries(
    names.map((name) => [name, given[name] ?? defaultOf(optionRows[name], largeValueMode)]),
  ) as Tuning;
  for (const name of names) {
    const problem = rowProblem(optionRows[name], tuning[name]);
    const option = name === 'timeoutMs' ? name : `tuning.${name}`;
    if (problem !== undefined) violations.push({ option, value: tuning[name], problem });
  }
  const leastBytes = CHECKPOINT_SEND_BYTES_MIN * tuning.checkpointSendsMax;
  if (tuning.checkpointSendBytes > 0 && tuning.checkpointSendBytes < leastBytes) {
    const problem = `must be 0 (no limit), or at least ${CHECKPOINT_SEND_BYTES_MIN} × checkpointSendsMax: a chunk must arrive before its receiver gives up`;
    violations.push({ option: 'tuning.checkpointSendBytes', value: tuning.checkpointSendBytes, problem });
  }
  for (const { low, high, factor, reason } of optionRelations) {
    if (tuning[high] < tuning[low] * factor) {
      const problem = `must be at least ${factor} × ${low} = ${tuning[low] * factor}: ${reason}`;
      violations.push({ option: `tuning.${high}`, value: tuning[high], problem });
    }
  }
  checkSupport(tuning, violations);
  return tuning;
};

/**
 * Checks that `electionTimeoutMs` is long enough for a leader to keep its lease. A peer's support lasts for
 * `electionTimeoutMs`, but the lease subtracts the drift of two clocks and an unnoticed sleep
 * (docs/internals/protocol.md, "Leases"). If the rest were shorter than the time to the next heartbeat, every lease
 * would lapse before it is renewed.
 */
const checkSupport = (tuning: Tuning, violations: Violation[]): void => {
  const { heartbeatIntervalMs, electionTimeoutMs, maxClockDriftPpm } = tuning;
  const countedShare = countedMs(1, maxClockDriftPpm);
  const leastMs = Math.ceil((HEARTBEATS_COVERED * heartbeatIntervalMs + SLEEP_SLACK_MS) / countedShare);
  const isReported = violations.some(({ option }) => SUPPORT_OPTIONS.includes(option));
  if (isReported || electionTimeoutMs >= leastMs) return;
  const problem = `must be at least ${leastMs} with a heartbeatIntervalMs of ${heartbeatIntervalMs} and a maxClockDriftPpm of ${maxClockDriftPpm}: ${SLEEP_SLACK_MS} ms and the drift of two clocks are subtracted from a lease, and the rest must outlast a lost heartbeat`;
  violations.push({ option: 'tuning.electionTimeoutMs', value: electionTimeoutMs, problem });
};

const defaultOf = (row: OptionRow, large: boolean): number =>
  large ? (row.large ?? row.default) : row.default;

const rowProblem = ({ min, max, unit }: OptionRow, value: unknown): string | undefined => {
  const isWhole = unit === 'ms' || Number.isInteger(value);
  if (typeof value === 'number' && isWhole && value >= min && value <= max) return undefined;
  return `must be ${unit === 'ms' ? 'a number' : 'an integer'} from ${min} to ${max} ${unit}`;
};
