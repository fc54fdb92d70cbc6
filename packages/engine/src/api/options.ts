/** Checks the options of `Node.run` and fills in defaults. Reports all violations at once. */

import { GaiosError, isSameAddress, parseAddress } from '@gaios/sm-base';
import { GROUP_KIND_LENGTH_MAX, GROUP_KINDS_MAX } from '@gaios/config-sm';
import { countedMs } from '@gaios/master';
import { reasonOf } from '../util/errors.ts';
import { GROUP_COUNT_MAX, NODE_ID_MAX, PRIORITY_MAX, SLEEP_SLACK_MS } from './limits.ts';
import type { NodeAddress, EngineOptions } from './types.ts';
import { abandon, callHook, guardLogger } from './hooks.ts';
import { shapeViolations, whatIs, type Shapes, type Violation } from './option-shapes.ts';
import { isThenable } from '../util/thenable.ts';
import { optionRelations, optionRows, type OptionName, type OptionRow, type Tuning } from './tuning.ts';

/** The options as the rest of the package uses them. */
export interface CheckedOptions {
  readonly nodeId: number;
  readonly nodes: readonly (NodeAddress & { readonly role: 'voter' | 'learner' })[];
  readonly clusterName: string;
  readonly zone: string | undefined;
  readonly groupCount: number;
  readonly groupKinds: readonly string[] | undefined;
  readonly changeValueBeforePropose: boolean;
  readonly bootstrap: boolean;
  readonly leaseReads: boolean;
  readonly masterPriority: (groupIdx: number) => number;
  readonly balanceMasters: boolean;
  readonly useCheckpointReplayer: boolean;
  readonly followNodeId: number | undefined;
  readonly useMaster: (groupIdx: number) => boolean;
  /** The rows of `tuning` that the user has set. Some defaults adapt to the state or the load, and these must not. */
  readonly tuned: readonly OptionName[];
  readonly tuning: Tuning;
}

/** Each pair of nodes has its own connections and heartbeats, and Paxos groups are small. */
const NODES_MAX = 128;
const CLUSTER_NAME_MAX = 128;
const ZONE_LENGTH_MAX = 128;
const CHECKPOINT_SEND_BYTES_MIN = 32 * 1024;
export const SECRET_BYTES_MIN = 16;
/** A change needs two. Each further one may cost a dial. */
const SECRETS_MAX = 4;
/** A lease must last at least this many heartbeat intervals, since one heartbeat may be lost. */
const HEARTBEATS_COVERED = 2;
const SUPPORT_OPTIONS = ['tuning.heartbeatIntervalMs', 'tuning.electionTimeoutMs', 'tuning.maxClockDriftPpm'];

const names = Object.keys(optionRows) as OptionName[];

interface ValueChecks {
  readonly priorities: number[];
  readonly tuning: Tuning;
}

/** The checks of the options that are not the engine's. */
export interface OtherOptions<Options> {
  readonly shapes: Shapes<Omit<Options, keyof EngineOptions>>;
  violations(options: Options): readonly Violation[];
}

/** @throws GaiosError INVALID_OPTIONS; `facts.violations` lists everything that is wrong */
export const checkEngineOptions = <Options extends EngineOptions>(
  options: Options,
  others: OtherOptions<Options>,
): CheckedOptions => {
  const misshapen = shapeViolations(options, others.shapes);
  const bad = new Set(misshapen.map(({ option }) => option));
  // The other checks rely on correct types. They run without the misshapen options, to find what else is wrong.
  const sound = bad.size === 0 ? options : without(options, bad);
  const more: Violation[] = [];
  const { priorities, tuning } = checkValues(sound, others, more);
  const rest = more.filter(({ option }) => !bad.has(/^\w*/.exec(option)?.[0] ?? ''));
  const violations = [...misshapen, ...(bad.has('options') ? [] : rest)];
  if (violations.length > 0) throw invalidOptions(violations);
  return {
    nodeId: options.nodeId,
    nodes: options.nodes.map((node) => ({ ...node, role: node.role ?? 'voter' })),
    clusterName: options.clusterName ?? 'gaios',
    // A name that was read from a file must be the same zone as one that was typed.
    zone: options.zone?.trim(),
    groupCount: options.groupCount ?? 1,
    groupKinds: options.groupKinds,
    changeValueBeforePropose: options.changeValueBeforePropose ?? false,
    bootstrap: options.bootstrap ?? true,
    leaseReads: options.leaseReads ?? true,
    masterPriority: (groupIdx) => priorities[groupIdx] ?? laterPriority(options, priorities, groupIdx),
    balanceMasters: options.balanceMasters ?? false,
    useCheckpointReplayer: options.useCheckpointReplayer ?? true,
    followNodeId: options.followNodeId,
    useMaster: (groupIdx) => usesMaster(options, groupIdx),
    tuned: [...Object.entries(options.tuning ?? {}), ['timeoutMs', options.timeoutMs]].flatMap(
      ([name, value]) => (value === undefined ? [] : (name as OptionName)),
    ),
    tuning,
  };
};

/** `options` may be of any type here. */
const without = <Options extends object>(
  options: Options | undefined,
  gone: ReadonlySet<string>,
): Options => {
  const rest = Object.entries(options ?? {}).filter(([name]) => !gone.has(name));
  return Object.fromEntries(rest) as Options;
};

const checkValues = <Options extends EngineOptions>(
  options: Options,
  others: OtherOptions<Options>,
  violations: Violation[],
): ValueChecks => {
  checkIdentity(options, violations);
  checkNodes(options, violations);
  checkSecurity(options, violations);
  violations.push(...others.violations(options));
  const priorities = checkPriorities(options, violations);
  checkMaster(options, violations);
  checkMembership(options, violations);
  checkFollowed(options, violations);
  checkGroups(options, violations);
  return { priorities, tuning: checkTuning(options, violations) };
};

/** Checks a value against the bounds of its row, for the setters. @throws GaiosError INVALID_ARGUMENT */
export const checkRow = (name: OptionName, value: number): number => {
  const problem = rowProblem(optionRows[name], value);
  if (problem === undefined) return value;
  throw new GaiosError('INVALID_ARGUMENT', `${name} = ${value}: ${problem}`, { facts: { name, value } });
};

export const invalidOptions = (violations: readonly Violation[]): GaiosError => {
  const lines = violations.map(({ option, value, problem }) => `${option} = ${show(value)}: ${problem}`);
  return new GaiosError('INVALID_OPTIONS', `invalid options:\n  ${lines.join('\n  ')}`, {
    facts: { violations },
  });
};

const show = (value: unknown): string => {
  if (typeof value === 'function') return 'a function';
  if (value === undefined || typeof value === 'number') return String(value);
  try {
    return isThenable(value) ? whatIs(value) : (JSON.stringify(value) ?? typeof value);
  } catch {
    // A bigint, or an object that contains itself.
    return whatIs(value);
  }
};

const isInteger = (value: unknown, min: number, max: number): boolean =>
  Number.isInteger(value) && (value as number) >= min && (value as number) <= max;

const checkIdentity = (options: EngineOptions, violations: Violation[]): void => {
  const { nodeId, groupCount, clusterName, dataDir, ports, synchronous, stateMachines } = options;
  if (!isInteger(nodeId, 1, NODE_ID_MAX)) {
    violations.push({
      option: 'nodeId',
      value: nodeId,
      problem: `must be an integer from 1 to ${NODE_ID_MAX}`,
    });
  }
  if (groupCount !== undefined && !isInteger(groupCount, 1, GROUP_COUNT_MAX)) {
    const problem = `must be an integer from 1 to ${GROUP_COUNT_MAX}`;
    violations.push({ option: 'groupCount', value: groupCount, problem });
  }
  if (clusterName !== undefined && (clusterName.length < 1 || clusterName.length > CLUSTER_NAME_MAX)) {
    const problem = `must have 1 to ${CLUSTER_NAME_MAX} characters`;
    violations.push({ option: 'clusterName', value: clusterName, problem });
  }
  const zone = options.zone?.trim();
  if (zone !== undefined && (zone.length < 1 || zone.length > ZONE_LENGTH_MAX)) {
    violations.push({ option: 'zone', value: zone, problem: `must have 1 to ${ZONE_LENGTH_MAX} characters` });
  }
  if (ports?.storage === undefined && (typeof dataDir !== 'string' || dataDir === '')) {
    violations.push({
      option: 'dataDir',
      value: dataDir,
      problem: "is required: the folder for this node's data",
    });
  }
  if (synchronous !== undefined && !['full', 'extra', 'off'].includes(synchronous)) {
    violations.push({ option: 'synchronous', value: synchronous, problem: 'must be full, extra or off' });
  }
  if (stateMachines !== undefined && typeof stateMachines !== 'function') {
    violations.push({
      option: 'stateMachines',
      value: stateMachines,
      problem: 'must be a function of groupIdx',
    });
  }
};

/**
 * Asks for the priority of every initial group at once: a function that fails should do so here, not in an election.
 */
const checkPriorities = (
  { masterPriority, groupCount }: EngineOptions,
  violations: Violation[],
): number[] => {
  const priorities: number[] = Array.from(
    { length: isInteger(groupCount, 1, GROUP_COUNT_MAX) ? (groupCount as number) : 1 },
    () => PRIORITY_MAX,
  );
  if (masterPriority === undefined) return priorities;
  for (const groupIdx of priorities.keys()) {
    const answer = askPriority(masterPriority, groupIdx);
    if (typeof answer !== 'number') {
      violations.push(answer);
      break;
    }
    priorities[groupIdx] = answer;
  }
  return priorities;
};

const askPriority = (
  masterPriority: EngineOptions['masterPriority'],
  groupIdx: number,
): number | Violation => {
  let problem = `must be an integer from 0 to ${PRIORITY_MAX}, also for group ${groupIdx}`;
  const value = callHook(
    () => (typeof masterPriority === 'function' ? masterPriority(groupIdx) : masterPriority),
    (error) => (problem += `; the function threw: ${reasonOf(error)}`),
  );
  return isInteger(value, 0, PRIORITY_MAX) ? (value as number) : { option: 'masterPriority', value, problem };
};

/**
 * The priority of a group that was created later. The user's function is called once per group. If it returns an
 * invalid value or throws, this is logged and the default applies: timers call this method, so nobody would catch the
 * error. A function that knows only the first groups may well throw.
 */
const laterPriority = (options: EngineOptions, known: number[], groupIdx: number): number => {
  const answer = askPriority(options.masterPriority ?? PRIORITY_MAX, groupIdx);
  if (typeof answer !== 'number') warn(options, 'the group gets the default priority', groupIdx, answer);
  const priority = typeof answer === 'number' ? answer : PRIORITY_MAX;
  known[groupIdx] = priority;
  return priority;
};

/** If the user's function throws, the group does not start, as with `stateMachines`. */
const usesMaster = (options: EngineOptions, groupIdx: number): boolean => {
  const { useMaster = true } = options;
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

const checkGroups = ({ groupKinds, onGroupChange }: EngineOptions, violations: Violation[]): void => {
  const isKind = (kind: unknown): boolean => typeof kind === 'string' && kind.length <= GROUP_KIND_LENGTH_MAX;
  const areKinds = groupKinds === undefined || (Array.isArray(groupKinds) && groupKinds.every(isKind));
  if (!areKinds || (groupKinds?.length ?? 0) > GROUP_KINDS_MAX) {
    const problem = `must be at most ${GROUP_KINDS_MAX} strings of at most ${GROUP_KIND_LENGTH_MAX} characters`;
    violations.push({ option: 'groupKinds', value: groupKinds, problem });
  }
  if (onGroupChange !== undefined && typeof onGroupChange !== 'function') {
    violations.push({
      option: 'onGroupChange',
      value: onGroupChange,
      problem: 'must be a function of the group',
    });
  }
};

const checkMaster = ({ useMaster, onMasterChange }: EngineOptions, violations: Violation[]): void => {
  if (useMaster !== undefined && !['boolean', 'function'].includes(typeof useMaster)) {
    const problem = 'must be true, false or a function of groupIdx';
    violations.push({ option: 'useMaster', value: useMaster, problem });
  }
  if (onMasterChange !== undefined && typeof onMasterChange !== 'function') {
    const problem = 'must be a function of groupIdx, node and version';
    violations.push({ option: 'onMasterChange', value: onMasterChange, problem });
  }
};

const checkMembership = ({ onMembershipChange }: EngineOptions, violations: Violation[]): void => {
  if (onMembershipChange === undefined || typeof onMembershipChange === 'function') return;
  const problem = 'must be a function of groupIdx, members and version';
  violations.push({ option: 'onMembershipChange', value: onMembershipChange, problem });
};

/** Checks `followNodeId` against `nodes` only. The members in the log may be others by now, but are not known yet. */
const checkFollowed = ({ followNodeId, nodeId, nodes }: EngineOptions, violations: Violation[]): void => {
  if (followNodeId === undefined) return;
  const all: readonly NodeAddress[] = Array.isArray(nodes) ? nodes : [];
  const add = (problem: string): void => {
    violations.push({ option: 'followNodeId', value: followNodeId, problem });
  };
  if (!isInteger(followNodeId, 1, NODE_ID_MAX)) add(`must be an integer from 1 to ${NODE_ID_MAX}`);
  else if (followNodeId === nodeId) add('is this node itself');
  else if (!all.some((node) => node.nodeId === followNodeId)) add('is not among `nodes`');
  if (all.some((node) => node.nodeId === nodeId && (node.role ?? 'voter') === 'voter'))
    add('is only for learners, but `nodes` lists this node as a voter');
};

const checkNodes = (options: EngineOptions, violations: Violation[]): void => {
  const nodes: readonly NodeAddress[] = Array.isArray(options.nodes) ? options.nodes : [];
  if (nodes.length < 1 || nodes.length > NODES_MAX) {
    const problem = `must name 1 to ${NODES_MAX} nodes`;
    violations.push({ option: 'nodes', value: nodes.length, problem });
  }
  // A transport that the user passed may have addresses of another form.
  const isReachable = (address: string): boolean =>
    options.ports?.transport !== undefined || parseAddress(address) !== undefined;
  const seenIds = new Set<number>();
  const seenAddresses: string[] = [];
  for (const [index, node] of nodes.entries()) {
    const { nodeId, address, role, ...others } = node ?? {};
    const option = `nodes[${index}]`;
    const add = (field: string, value: unknown, problem: string): void => {
      violations.push({ option: `${option}.${field}`, value, problem });
    };
    if (!isInteger(nodeId, 1, NODE_ID_MAX))
      add('nodeId', nodeId, `must be an integer from 1 to ${NODE_ID_MAX}`);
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
  if (nodes.length > 0 && !seenIds.has(options.nodeId)) {
    violations.push({ option: 'nodeId', value: options.nodeId, problem: 'is not among `nodes`' });
  }
  if (nodes.length > 0 && !nodes.some((node) => (node.role ?? 'voter') === 'voter')) {
    violations.push({ option: 'nodes', value: nodes.length, problem: 'must include a voter' });
  }
};

const checkSecurity = ({ secret }: EngineOptions, violations: Violation[]): void => {
  if (secret === undefined) return;
  const secrets = [secret].flat();
  if (secrets.length === 0 || secrets.length > SECRETS_MAX) {
    const problem = `must list 1 to ${SECRETS_MAX} secrets`;
    violations.push({ option: 'secret', value: secrets.length, problem });
  }
  for (const [at, each] of secrets.entries()) {
    // The secret itself is never shown, only its length.
    const value = Buffer.byteLength(each);
    const option = Array.isArray(secret) ? `secret[${at}]` : 'secret';
    if (value < SECRET_BYTES_MIN)
      violations.push({ option, value, problem: `must have at least ${SECRET_BYTES_MIN} bytes` });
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
  const tuning = Object.fromEntries(
    names.map((name) => [name, given[name] ?? defaultOf(optionRows[name], options.largeValueMode ?? false)]),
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
 * A lease counts less of a peer's support than `electionTimeoutMs`: the drift of two clocks and an unnoticed sleep are
 * subtracted (docs/internals/protocol.md, "Leases"). If the rest were shorter than the time to the next heartbeat,
 * every lease would lapse before it is renewed.
 */
const checkSupport = (tuning: Tuning, violations: Violation[]): void => {
  const { heartbeatIntervalMs, electionTimeoutMs, maxClockDriftPpm } = tuning;
  const countedShare = countedMs(1, maxClockDriftPpm);
  const leastMs = Math.ceil((HEARTBEATS_COVERED * heartbeatIntervalMs + SLEEP_SLACK_MS) / countedShare);
  const isToldAlready = violations.some(({ option }) => SUPPORT_OPTIONS.includes(option));
  if (isToldAlready || electionTimeoutMs >= leastMs) return;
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
