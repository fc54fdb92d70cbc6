/** Answers the requests of handles in a unit test. Nothing is lost or sent twice, so commands need no session. */

import { decodeState } from '@gaios/codec';
import {
  formatCursor,
  groupOfKey,
  invalid,
  parseCursor,
  type EventPage,
  type MachineAnswer,
  type MachineRequest,
  type MachineService,
} from '@gaios/handles/internal';
import { Feed, fingerprintOfCall } from '@gaios/machine';
import { derivedKey, withTestClock } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import type { Replicas } from './replicas.ts';
import type { SingleReplica } from './single-replica.ts';

const gid = 1;
const NO_SESSION = { kind: 'command', session: '', number: 0, floor: 0 } as const;
const ignore = (): void => {};

export const serviceOf = (replicas: Replicas): MachineService => {
  // A schema may be asynchronous, and commands must keep their order all the same.
  let last: Promise<unknown> = Promise.resolve();
  const request = (asked: MachineRequest): Promise<MachineAnswer> =>
    new Promise((resolve, reject) => {
      const attempt = async (): Promise<void> => {
        const found = await answer(replicas, asked);
        if (found === undefined) replicas.watchers.push(enqueue);
        else resolve(found);
      };
      const enqueue = (): void =>
        void (last = last.then(attempt).catch((error) => reject(withOutcome(error))));
      enqueue();
    });
  return { request } as MachineService;
};

const withOutcome = (error: unknown): unknown =>
  error instanceof GaiosError ? Object.assign(error, { outcome: error.outcome ?? 'not-executed' }) : error;

/** Answers a request. Returns undefined if a watcher has to wait. */
const answer = async (replicas: Replicas, request: MachineRequest): Promise<MachineAnswer> => {
  const machine = replicas.at(request);
  const { replica, definition } = machine;
  const { kind, groupIdx, caller } = request;
  if (kind === 'describe') return replica.describe(definition);
  if (kind === 'open' || kind === 'close') return { gid, id: '' };
  if (kind === 'groups') return definition.groups || request.groups;
  if (kind === 'events') return page(machine, request.after, () => true);
  if (kind === 'locate') throw invalid('a typed machine has no slots');

  const { name } = request;
  const member = kind === 'route' ? request.of : kind === 'live' ? 'view' : kind;
  const argument = await withTestClock(replica, () => definition.check(member, name, request.argument));
  // The test may have closed the machines meanwhile.
  replicas.at(request);
  const call = { name, argument, caller };
  const key = derivedKey(definition, call, { failed: ignore, limited: (body, around) => around(body) }) as
    string | undefined;
  const group = key === undefined ? groupIdx : groupOfKey(key, definition.groups);
  if (kind === 'route' && key === undefined)
    throw invalid(`${definition.name}.${name} needs a key or a group`);
  if (kind === 'route') return { groupIdx: group };
  if (group !== groupIdx) throw new GaiosError('WRONG_GROUP');

  if (kind === 'command') {
    const { idempotencyKey: id } = request;
    const idempotency = id === undefined ? id : ([id, fingerprintOfCall(name, request.argument)] as const);
    const commands = [{ name, argument, idempotency, ...NO_SESSION }];
    const reply = machine.execute({ kind: 'commands', caller, commands });
    replicas.settle();
    return reply;
  }
  if (kind === 'feed') {
    const feed = new Feed(definition, name, ignore);
    const watcher = feed.watcherOf(argument, caller);
    const own = machine.read(() => feed.keyOf(watcher));
    const matches = (each: string): boolean => (feed.isByPrefix ? each.startsWith(own) : each === own);
    return page(
      machine,
      request.after,
      (event) => feed.keysOf(event).some(matches) && feed.passes(event, watcher),
    );
  }
  const reply = replica.view(groupIdx, { gid, ...call });
  if (kind === 'view') return reply;
  const cursor = fingerprintOfCall(reply.status, reply.value);
  return cursor === request.after ? undefined : { cursor, reply };
};

const page = (
  machine: SingleReplica,
  after: string | undefined,
  passes: (event: unknown) => boolean,
): EventPage | undefined => {
  const { replica, target } = machine;
  const seen =
    after === undefined ? replica.header(target.groupIdx).eventsEmitted : parseCursor(after).number;
  const next = replica.eventsAfter(target.groupIdx, seen);
  if (typeof next === 'string') throw new GaiosError(next === 'ahead' ? 'FOREIGN_SESSION' : 'COMPACTED');
  if (next.length === 0 && after !== undefined) return undefined;
  const found = machine.read(() => [...next.entries()].filter(([, event]) => passes(decodeState(event))));
  const cursor = formatCursor({ gid, number: seen + next.length, ...target });
  return { cursor, events: found.map(([, event]) => event), numbers: found.map(([at]) => seen + at + 1) };
};
