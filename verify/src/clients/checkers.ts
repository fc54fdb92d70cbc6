/** Compares the log of one group with what its clients have seen (docs/internals/invariants.md, "Clients and recipes"). */

import { isDeepStrictEqual } from 'node:util';
import type { LockMachine } from '@gaios/recipes';
import { violated } from '@gaios/testkit/internal';
import { checkLinearizable, type Model } from '@gaios/testkit/sim';
import type { Log } from './log.ts';
import type { MapCall, Seen } from './seen.ts';

/** The results of the commands that have run, by id. @throws SimViolation if one has run twice */
const resultsOf = ({ map, queue }: Log): Map<number, unknown> => {
  const results = new Map<number, unknown>();
  for (const { command } of [...map, ...queue]) {
    const id = command?.argument.value ?? command?.argument.body;
    if (id === undefined) continue;
    if (results.has(id)) violated('commands', `command ${id} has run twice`);
    results.set(id, command?.result);
  }
  return results;
};

/** An acknowledged command has run exactly once, with that result. One that is `not-executed` has not run. */
export const checkCommands = (log: Log, { commands }: Seen): void => {
  const results = resultsOf(log);
  for (const { id, end } of commands) {
    if (end === undefined) continue;
    if ('result' in end) {
      if (!results.has(id) || results.get(id) !== end.result)
        violated('commands', `command ${id} was answered ${String(end.result)}, which is not in the log`);
    } else if (end.outcome === (results.has(id) ? 'not-executed' : 'executed'))
      violated('commands', `the outcome of command ${id} was ${end.outcome}, which is false`);
  }
};

/** The value and version of a key; both 0 while it does not exist. */
type Register = readonly [value: number, version: number];

const registerOf = (results: ReadonlyMap<number, unknown>): Model<Register, MapCall> => ({
  initial: [0, 0],
  key: (state) => state.join(),
  step: (state, call) => {
    const [value, version] = state;
    if (call.kind === 'get')
      return (call.entry?.value ?? 0) === value && (call.entry?.version ?? 0) === version ? state : undefined;
    if (call.kind === 'delete') return call.existed === (version === 0) ? undefined : [0, 0];
    const next = results.get(call.id) as number | undefined;
    if ((call.ifVersion ?? version) !== version) return next === undefined ? state : undefined;
    return next !== undefined && next > version ? [call.id, next] : undefined;
  },
});

/** The history of each key is linearizable, and a key expires only when its latest time to live is over. */
export const checkMap = (log: Log, { mapCalls }: Seen): void => {
  const results = resultsOf(log);
  const calls = mapCalls.filter(({ operation }) => operation.kind !== 'set' || results.has(operation.id));
  for (const key of new Set(calls.map((each) => each.key))) {
    const history = calls.filter((each) => each.key === key);
    if (checkLinearizable(registerOf(results), history).verdict === 'not-linearizable')
      violated('map', `the ${history.length} calls of the key ${key} are not linearizable`);
  }
  const untilMs = new Map<string, number>();
  for (const { nowMs, command, events } of log.map) {
    for (const { type, key } of events) {
      if (type === 'set') untilMs.set(key, nowMs + (command?.argument.ttlMs ?? Infinity));
      if (type === 'expired' && nowMs < (untilMs.get(key) ?? Infinity))
        violated('map', `the key ${key} expires before its time`);
    }
  }
};

export const checkWatchers = ({ map }: Log, { watches }: Seen): void => {
  const emitted = map.flatMap(({ events }) => events);
  for (const { after, events } of watches) {
    for (const [index, { number, event }] of events.entries()) {
      if (number !== after + index + 1 || !isDeepStrictEqual(event, emitted[after + index]))
        violated(
          'watchers',
          `event ${after + index + 1} is next, but ${JSON.stringify(event)} comes as ${number}`,
        );
    }
  }
};

/** Tokens only grow. A lock goes to a claim only when all earlier ones are released or have run out. */
export const checkLocks = ({ lock }: Log): void => {
  const claims = new Map<bigint, { readonly name: string; readonly ttlMs: number; untilMs: number }>();
  const holders = new Map<string, bigint>();
  let last = 0n;
  for (const { nowMs, command, events } of lock) {
    if (command?.name === 'release') claims.delete(command.argument.token);
    for (const { name, holder } of events) {
      for (const [token, claim] of claims) {
        if (claim.name !== name || (holder !== undefined && token >= holder.token)) continue;
        if (nowMs < claim.untilMs) violated('lock order', `${name} passes over the claim ${token}`);
        claims.delete(token);
      }
      if (holder === undefined) continue;
      if (holder.token <= (holders.get(name) ?? 0n))
        violated('tokens', `${name} goes back to ${holder.token}`);
      holders.set(name, holder.token);
    }
    if (command?.name === 'renew' && command.result !== 'gone') {
      const claim = claims.get(command.argument.token);
      if (claim !== undefined) claim.untilMs = nowMs + claim.ttlMs;
    }
    if (command?.name !== 'acquire') continue;
    const { name, ttlMs = 0 } = command.argument;
    const { token } = command.result as { token: bigint };
    if (token <= last || token < BigInt(nowMs) * 1000n)
      violated('tokens', `the token ${token} comes after ${last}, at ${nowMs}`);
    last = token;
    claims.set(token, { name, ttlMs, untilMs: nowMs + ttlMs });
  }
};

/** Called after each operation of each replica: a claim that has ended there is no longer held by its client's clock. */
export const checkHeld = ({ lastToken, lines }: LockMachine['state'], { locks }: Seen): void => {
  for (const [lock, name] of locks) {
    if (lock.token > lastToken || lines.get(name)?.has(lock.token) === true) continue;
    if (lock.isHeld()) violated('lock overlap', `${name} is free for others, while ${lock.token} is held`);
    locks.delete(lock);
  }
};

/** Called when a client has got a lock. */
export const checkAlone = (name: string, { locks }: Seen): void => {
  const held = [...locks].filter(([lock, its]) => its === name && lock.isHeld()).map(([{ token }]) => token);
  if (held.length > 1) violated('lock overlap', `${name} is held by ${held.join(' and ')}`);
};

/** A job stays until its latest attempt finishes it, and is with one worker at a time. */
export const checkQueue = ({ queue, jobs }: Log): void => {
  const open = new Map<number, { attemptsLeft: number; receipt: number; untilMs: number }>();
  for (const { nowMs, command, events } of queue) {
    const { name, argument, result } = command ?? {};
    if (argument !== undefined && result === true) {
      const [id, job] = [...open].find(([, each]) => each.receipt === argument.receipt) ?? [];
      if (id === undefined || job === undefined)
        return violated('queue', `${name} succeeds for an attempt that is over`);
      job.untilMs = name === 'extend' ? nowMs + argument.visibilityMs : 0;
      if (name === 'putBack') job.attemptsLeft++;
      if (name === 'finish') open.delete(id);
    }
    for (const { id, type } of events)
      if (type === 'dead' && open.get(id)?.attemptsLeft !== 0)
        violated('queue', `job ${id} is dead too soon`);
    if (argument === undefined || result === undefined) continue;
    if (name === 'add')
      open.set(result as number, { attemptsLeft: argument.attemptsMax, receipt: 0, untilMs: 0 });
    if (name !== 'take') continue;
    const { id, receipt } = result as { id: number; receipt: number };
    const job = open.get(id);
    if (job === undefined || job.attemptsLeft === 0 || nowMs < job.untilMs)
      return violated('queue', `job ${id} is delivered while it is finished, dead or with another worker`);
    open.set(id, { attemptsLeft: job.attemptsLeft - 1, receipt, untilMs: nowMs + argument.visibilityMs });
  }
  for (const id of open.keys()) if (!jobs.has(id)) violated('queue', `job ${id} is lost`);
};
