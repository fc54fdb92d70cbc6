/** `/machine`: failures, dead letters, messages and upgrades of strict machines, for `gaios machine` and the console. */

import { encodeState } from '@gaios/codec';
import type { DeadLetter, DeadLettersResult, MachineStatus, MessageInDoubt } from '@gaios/handles/internal';
import { RESERVED_SM_ID } from '@gaios/sm-base';
import { GROUP_MAX } from '@gaios/engine/internal';
import type { MachineAdmin, ReleaseWait } from '@gaios/services/internal';
import type { NodeStatus } from '../api/node-types.ts';
import type { FailureText } from '../console/data.ts';
import { failure } from './answer.ts';
import { booleanField, integerField, invalid, onlyFields, requiredInteger, type Fields } from './body.ts';
import {
  getValues,
  optionsOf,
  post,
  requiredGroup,
  type Action,
  type ActionCall,
  type Query,
} from './source.ts';

/** A dead letter as the port sends it. Only an answer with values has `key`, `payload` and `outcome`. */
export interface WireDeadLetter extends Pick<DeadLetter, 'id' | 'kind' | 'name' | 'failedMs'> {
  readonly key?: string;
  /** As CBOR in base64, since JSON cannot hold every value. */
  readonly payload?: string;
  readonly outcome?: string;
}

/** A message in doubt as the port sends it, with its payload as CBOR in base64. */
export interface WireMessage extends Pick<MessageInDoubt, 'id' | 'name'> {
  readonly payload?: string;
}

const HIDDEN = 'it may quote the data: see `gaios machine failures`';

/** What a handler or a migration throws may quote users' data, and monitoring systems read the status. */
export const withoutFailureTexts = (status: NodeStatus): object => {
  const hidden = (holder: { readonly error?: string }): object =>
    holder.error === undefined ? holder : { ...holder, error: HIDDEN };
  const hide = ({ failures, upgrade, pendingSwitch, ...machine }: MachineStatus): object => ({
    ...machine,
    ...(upgrade && { upgrade: hidden(upgrade) }),
    ...(pendingSwitch && { pendingSwitch: hidden(pendingSwitch) }),
    ...(failures && { failures: failures.map(({ name, count, wallMs }) => ({ name, count, wallMs })) }),
  });
  const groups = status.groups.map((group) =>
    group.machines === undefined ? group : { ...group, machines: group.machines.map(hide) },
  );
  const { releases } = status;
  return {
    ...status,
    groups,
    ...(releases?.waiting && { releases: { ...releases, waiting: hidden(releases.waiting) } }),
  };
};

export const fieldsIn = (query: URLSearchParams): Fields =>
  Object.fromEntries(
    Array.from(query, ([name, text]) => [name, /^\d{1,15}$/.test(text) ? Number(text) : text]),
  );

const showDeadLetters = (hasValues: boolean): Query<{ deadLetters: WireDeadLetter[] }> => ({
  hasValues,
  get: async (source, query) => {
    const fields = fieldsIn(query);
    onlyFields(fields, ['machine', 'group', 'after', 'limit'], 'the query');
    const letters = await adminOf({ source, fields }).deadLetters({
      afterId: integerField(fields, 'after', 0, Number.MAX_SAFE_INTEGER),
      countMax: integerField(fields, 'limit', 1, 1_000),
    });
    return { code: 200, body: { deadLetters: letters.map((each) => wireLetter(each, hasValues)) } };
  },
});

const wireLetter = (letter: DeadLetter, withValues: boolean): WireDeadLetter => {
  const { id, kind, name, failedMs, key, payload, outcome } = letter;
  const values = (): object => ({
    key,
    payload: encoded(payload),
    ...('outcome' in letter && { outcome: encoded(outcome) }),
  });
  return { id, kind, name, failedMs, ...(withValues && values()) };
};

const encoded = (value: unknown): string =>
  Buffer.from(encodeState(value, { exact: true })).toString('base64');

const showMessages = (hasValues: boolean): Query<{ messages: WireMessage[] }> => ({
  hasValues,
  get: async (source, query) => {
    const fields = fieldsIn(query);
    onlyFields(fields, ['machine', 'group', 'toMachine', 'toGroup', 'limit'], 'the query');
    const countMax = integerField(fields, 'limit', 1, 1_000_000);
    const found = await adminOf({ source, fields }).messagesInDoubt(receiverOf(fields), { countMax });
    const messages: WireMessage[] = found.map(({ id, name, payload }) => ({
      id,
      name,
      ...(hasValues && { payload: encoded(payload) }),
    }));
    return { code: 200, body: { messages } };
  },
});

const receiverOf = (fields: Fields): { readonly groupIdx: number; readonly smId: number } => ({
  groupIdx: requiredInteger(fields, 'toGroup', 0, GROUP_MAX),
  smId: requiredInteger(fields, 'toMachine', 1, RESERVED_SM_ID - 1),
});

const settleDeadLetters = (method: 'retryDeadLetters' | 'dropDeadLetters'): Action<DeadLettersResult> => ({
  what: 'a request to retry or drop dead letters',
  fields: ['machine', 'group', 'ids', 'timeoutMs'],
  post: (call) => {
    const { ids } = call.fields;
    if (!Array.isArray(ids)) throw invalid('ids is not a list of numbers');
    return adminOf(call)[method](ids as number[], optionsOf(call));
  },
});

export const adminOf = ({ source, fields }: Pick<ActionCall, 'source' | 'fields'>): MachineAdmin =>
  source.machineAdmin(requiredInteger(fields, 'machine', 1, RESERVED_SM_ID - 1), {
    groupIdx: requiredGroup(fields),
  });

export const machineRoutes = {
  /** The last failure of each handler over all groups of this node, and the migrations that fail. */
  '/machine/failures': getValues((source, query) => {
    if (query.size > 0) return failure(400, 'unknown parameter');
    const last = new Map<string, FailureText>();
    const { groups, releases } = source.status();
    const migration = ({
      smId = 0,
      groupIdx = 0,
      error,
    }: Pick<ReleaseWait, 'smId' | 'groupIdx' | 'error'> = {}): void => {
      if (error !== undefined) last.set(`${smId}`, { smId, groupIdx, message: error, stack: '', wallMs: 0 });
    };
    for (const { groupIdx, machines = [] } of groups)
      for (const { smId, failures = [], upgrade, pendingSwitch } of machines) {
        migration({ smId, groupIdx, ...upgrade, ...pendingSwitch });
        for (const { name, message, stack, wallMs } of failures)
          if (wallMs > (last.get(`${smId}/${name}`)?.wallMs ?? -1))
            last.set(`${smId}/${name}`, { smId, groupIdx, name, message, stack, wallMs });
      }
    migration(releases?.waiting);
    return { code: 200, body: { failures: [...last.values()] } };
  }),

  '/machine/resume': post(
    'a decision about messages',
    ['machine', 'group', 'toMachine', 'toGroup', 'resend', 'timeoutMs'],
    async (call) => {
      const { resend } = call.fields;
      if (typeof resend !== 'boolean') throw invalid('resend must be true or false');
      const options = { resend, ...optionsOf(call) };
      return { wasStopped: await adminOf(call).resumeMessages(receiverOf(call.fields), options) };
    },
  ),

  '/machine/upgrade': post(
    'an upgrade',
    ['machine', 'group', 'confirm', 'without', 'timeoutMs'],
    async (call) => {
      const { without = [] } = call.fields;
      if (!Array.isArray(without)) throw invalid('without is not a list of node ids');
      const decision = { confirm: booleanField(call.fields, 'confirm'), without: without as number[] };
      return { version: await adminOf(call).upgrade({ ...decision, ...optionsOf(call) }) };
    },
  ),

  '/machine/dead-letters': showDeadLetters(false),
  '/machine/dead-letters/values': showDeadLetters(true),
  '/machine/messages': showMessages(false),
  '/machine/messages/values': showMessages(true),
  '/machine/retry': settleDeadLetters('retryDeadLetters'),
  '/machine/drop': settleDeadLetters('dropDeadLetters'),
};
