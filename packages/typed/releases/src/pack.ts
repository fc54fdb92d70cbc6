/**
 * A release as bytes, in a built file and in the log: a signature, the SHA-256 of the rest, and deflated JSON. The hash
 * that names a release covers only what decides its behaviour, so neither a comment nor a label makes a new release.
 */

import { createHash } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { GaiosError, printable } from '@gaios/sm-base';
import { API_LEVEL } from './api.ts';

const MiB = 1024 * 1024;
/** The largest size of a packed release. One proposal carries it, and each group stores it for each machine. */
export const PACKED_BYTES_MAX = 4 * MiB;
export const UNPACKED_BYTES_MAX = 32 * MiB;
const LABEL_LENGTH_MAX = 100;

const SIGNATURE = 'gaios release 1\n';
const BODY_OFFSET = SIGNATURE.length + 32;
/** Ends the stored code of a release with `sharesGlobal`. There the hash covers it, also as an earlier Gaios computes it. */
const SHARES_GLOBAL = '\n//# gaios: shares the global object';

export interface ReleaseParts {
  /** A CommonJS module. */
  readonly code: string;
  /** The source map of the code, as JSON. */
  readonly map?: string | undefined;
  readonly label?: string | undefined;
  /** The level of Gaios's API that the code needs. Default: that of this process. */
  readonly level?: number | undefined;
  /** The code needs the global object of its process. Default false. */
  readonly sharesGlobal?: boolean | undefined;
}

export interface ReleaseDescription {
  /** SHA-256, in hexadecimal digits. */
  readonly hash: string;
  readonly label?: string;
  readonly level: number;
}

export interface UnpackedRelease extends ReleaseParts {
  readonly hash: string;
  readonly level: number;
}

/** @throws GaiosError INVALID_RELEASE if it is too large, or if the label is not one short line */
export const packRelease = (parts: ReleaseParts): Uint8Array => {
  const { map, label, level = API_LEVEL } = parts;
  const code = parts.sharesGlobal === true ? parts.code + SHARES_GLOBAL : parts.code;
  if (label !== undefined && !isLabel(label))
    throw new GaiosError(
      'INVALID_RELEASE',
      `the label of a release must be one line of 1 to ${LABEL_LENGTH_MAX} printable characters`,
    );
  const json = Buffer.from(JSON.stringify({ level, label, code, map }));
  checkSize(json.length, UNPACKED_BYTES_MAX, 'before');
  const body = deflateRawSync(json);
  checkSize(BODY_OFFSET + body.length, PACKED_BYTES_MAX, 'after');
  return new Uint8Array(Buffer.concat([Buffer.from(SIGNATURE), checksumOf(body), body]));
};

/** Runs none of the code. `name` is for messages. @throws GaiosError RELEASE_DAMAGED */
export const unpackRelease = (bytes: Uint8Array, name = 'the release'): UnpackedRelease => {
  const damaged = (why: string, cause?: unknown): GaiosError =>
    new GaiosError('RELEASE_DAMAGED', `${name} cannot be used: ${why}`, { cause });
  const packed = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (packed.toString('latin1', 0, SIGNATURE.length) !== SIGNATURE || packed.length > PACKED_BYTES_MAX)
    throw damaged('it is not a file that `gaios build` has written');
  const body = packed.subarray(BODY_OFFSET);
  if (!checksumOf(body).equals(packed.subarray(SIGNATURE.length, BODY_OFFSET)))
    throw damaged('it does not match its checksum, so it was cut short or altered');
  try {
    const parts: unknown = JSON.parse(
      inflateRawSync(body, { maxOutputLength: UNPACKED_BYTES_MAX }).toString(),
    );
    if (!isParts(parts)) throw new Error('a field is missing or has the wrong type');
    const { code, map, label, level } = parts;
    const hash = createHash('sha256').update(`${level}\n${code}`).digest('hex');
    const sharesGlobal = code.endsWith(SHARES_GLOBAL);
    return {
      code: sharesGlobal ? code.slice(0, -SHARES_GLOBAL.length) : code,
      map,
      label,
      level,
      sharesGlobal,
      hash,
    };
  } catch (error) {
    throw damaged('its contents are not those of a release', error);
  }
};

/** Runs none of the code. @throws GaiosError RELEASE_DAMAGED */
export const describeRelease = (bytes: Uint8Array): ReleaseDescription => {
  const { hash, label, level } = unpackRelease(bytes);
  return label === undefined ? { hash, level } : { hash, label, level };
};

const checksumOf = (body: Uint8Array): Buffer => createHash('sha256').update(body).digest();

const isLabel = (label: unknown): boolean =>
  typeof label === 'string' && label !== '' && label.length <= LABEL_LENGTH_MAX && printable(label) === label;

const isParts = (value: unknown): value is Omit<UnpackedRelease, 'hash'> => {
  const { code, map, label, level } = (value ?? {}) as Record<string, unknown>;
  return (
    typeof code === 'string' &&
    Number.isSafeInteger(level) &&
    (map === undefined || typeof map === 'string') &&
    (label === undefined || isLabel(label))
  );
};

const checkSize = (bytes: number, bytesMax: number, when: 'before' | 'after'): void => {
  if (bytes <= bytesMax) return;
  throw new GaiosError(
    'INVALID_RELEASE',
    `the release has ${(bytes / MiB).toFixed(1)} MiB ${when} compression, and the limit is ${bytesMax / MiB} MiB. Import less, and put large data into the state with commands`,
    { facts: { bytes, bytesMax } },
  );
};
