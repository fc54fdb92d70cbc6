/**
 * `backup.json`, in which a backup lists its groups (docs/backups.md). The backups of 0.1.0 and 0.2.0 have no such file,
 * and these releases ignore it. Its `sha256` is that of the other fields as compact JSON. Releases before 0.6.0 ignore
 * that field, and write none.
 *
 * An encrypted backup has that list inside. In its place, it has a summary of format 2.
 */

import { createHash } from 'node:crypto';
import { isCheckpointId } from '@gaios/checkpoint';
import { GaiosError } from '@gaios/sm-base';
import { GROUP_MAX } from '@gaios/engine/internal';
import { parseDate } from '@gaios/sm-base/internal';

export const CONTENTS_NAME = 'backup.json';
/** Room for a problem of each group. */
export const CONTENTS_BYTES_MAX = 64 * 1024 * 1024;
const FORMAT = 1;
const SUMMARY_FORMAT = 2;

export interface ListedGroup {
  readonly groupIdx: number;
  /** The group's kind, if it is known. */
  readonly kind?: string | undefined;
  /** The id of the group's checkpoint. Absent if the backup lacks the group. */
  readonly id?: string | undefined;
  /** Why the backup lacks the group, or has only an older checkpoint of it. For people. */
  readonly problem?: string | undefined;
}

/** A group that the checkpoint of group 0 names, but that was destroyed before it was copied. A restore leaves it destroyed. */
export interface DestroyedGroup {
  readonly groupIdx: number;
  readonly life: number;
  /** An instance of group 0 at which the group was destroyed already, and its agreed time. The backup has no earlier point. */
  readonly instanceId: number;
  readonly nowMs: number;
}

export interface Contents {
  /** When the backup was begun, in ISO 8601. */
  readonly made: string;
  readonly groups: readonly ListedGroup[];
  /** Releases before 0.7.0 ignore this field, and so take the backup for a partial one. */
  readonly destroyed?: readonly DestroyedGroup[];
  /** The backup was made on a schedule with a log archive. So a destination that has no such archive has lost it. */
  readonly hasLog?: boolean | undefined;
}

/** What an encrypted backup tells without a key. */
export interface Summary extends Pick<Contents, 'hasLog'> {
  /** The hash of the encrypted file. */
  readonly encryptedSha256: string;
  readonly isPartial: boolean;
}

export const encodeContents = ({ made, groups, destroyed = [], hasLog }: Contents): Uint8Array =>
  encode({
    format: FORMAT,
    made,
    groups,
    ...(destroyed.length > 0 && { destroyed }),
    ...(hasLog && { hasLog }),
  });

export const encodeSummary = (summary: Summary): Uint8Array<ArrayBuffer> =>
  encode({ format: SUMMARY_FORMAT, ...summary });

const encode = (fields: object): Uint8Array<ArrayBuffer> =>
  new TextEncoder().encode(`${JSON.stringify({ ...fields, sha256: hashOf(fields) }, undefined, 2)}\n`);

const hashOf = (fields: object): string => createHash('sha256').update(JSON.stringify(fields)).digest('hex');

const decode = (bytes: Uint8Array, name = CONTENTS_NAME): Readonly<Record<string, unknown>> => {
  const { sha256, ...fields } = parse(bytes, name) ?? {};
  const { format } = fields;
  if (sha256 !== undefined && sha256 !== hashOf(fields)) throw damaged('it does not match its hash', name);
  if (typeof format !== 'number' || format <= SUMMARY_FORMAT) return { sha256, ...fields };
  const detail = 'the backup was made by a newer version of Gaios: use that version to restore it';
  throw new GaiosError('STORAGE_NEWER_FORMAT', detail, { facts: { format, formatKnown: SUMMARY_FORMAT } });
};

/** @throws GaiosError CHECKPOINT_DAMAGED, STORAGE_NEWER_FORMAT */
export const decodeSummary = (bytes: Uint8Array, name: string): Summary => {
  const { sha256, encryptedSha256, isPartial, hasLog } = decode(bytes, name);
  if (sha256 === undefined || typeof encryptedSha256 !== 'string') throw damaged('it lacks a hash', name);
  return { encryptedSha256, isPartial: isPartial === true, hasLog: hasLog === true };
};

/** @throws GaiosError CHECKPOINT_DAMAGED, STORAGE_NEWER_FORMAT */
export const decodeContents = (bytes: Uint8Array): Contents => {
  const { sha256, format, made, groups, ...others } = decode(bytes);
  if (format === SUMMARY_FORMAT && sha256 !== undefined)
    throw new GaiosError('CHECKPOINT_DAMAGED', 'the encrypted file of the backup is missing: copy it again');
  if (format !== FORMAT || typeof made !== 'string' || !Array.isArray(groups) || groups.length === 0)
    throw damaged('it is not a list of groups');
  const bad = groups.findIndex((group) => !isListedGroup(group));
  if (bad >= 0) throw damaged(`entry ${bad + 1} of its groups is invalid`);
  const contents = { made, groups: groups as ListedGroup[] };
  // The name of the hash may itself be what is damaged.
  if (sha256 === undefined && (Object.keys(others).length > 0 || !isAsWritten(contents)))
    throw damaged('it has a field that is unknown or invalid');
  const { destroyed, hasLog } = others;
  if (destroyed !== undefined && !(Array.isArray(destroyed) && destroyed.every(isDestroyedGroup)))
    throw damaged('its list of destroyed groups is invalid');
  return { ...contents, ...(destroyed && { destroyed }), ...(hasLog === true && { hasLog }) };
};

const isAsWritten = ({ made, groups }: Contents): boolean =>
  !Number.isNaN(parseDate(made)) &&
  groups.every(
    (group, at) =>
      group.groupIdx > (groups[at - 1]?.groupIdx ?? -1) &&
      Object.keys(group).every((key) => ['groupIdx', 'kind', 'id', 'problem'].includes(key)),
  );

const parse = (bytes: Uint8Array, name: string): Readonly<Record<string, unknown>> | null => {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)) as Record<
      string,
      unknown
    > | null;
  } catch {
    throw damaged('it is not valid JSON in UTF-8', name);
  }
};

const isListedGroup = (value: unknown): boolean => {
  const { groupIdx, kind = '', id, problem } = (value ?? {}) as Record<string, unknown>;
  const isIndex = typeof groupIdx === 'number' && Number.isInteger(groupIdx) && groupIdx >= 0;
  if (!isIndex || groupIdx > GROUP_MAX || typeof kind !== 'string') return false;
  if (problem !== undefined && typeof problem !== 'string') return false;
  return id === undefined ? problem !== undefined : typeof id === 'string' && isCheckpointId(id);
};

const isDestroyedGroup = (value: unknown): value is DestroyedGroup => {
  const { groupIdx, life, instanceId, nowMs } = (value ?? {}) as Record<string, unknown>;
  return groupIdx !== 0 && [groupIdx, life, instanceId, nowMs].every(Number.isFinite);
};

const damaged = (why: string, name = CONTENTS_NAME): GaiosError =>
  new GaiosError(
    'CHECKPOINT_DAMAGED',
    `${name} of the backup is damaged: ${why}. Copy it again. If there is no other copy, move the file away: a backup that has all groups can be restored without it`,
  );
