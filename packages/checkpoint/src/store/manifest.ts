/**
 * The manifest describes a checkpoint and its files. It contains nothing specific to a node, such as its id or the
 * time. So replicas with the same state write byte-identical manifests at the same instance.
 *
 * The codec (proto/src/manifest.ts) validates each field. This file checks that the fields are consistent.
 */

import { createHash } from 'node:crypto';
import { GaiosError } from '@gaios/sm-base';
import { FILES_MAX, MACHINES_MAX, MANIFEST_BYTES_MAX } from '../base/limits.ts';
import { checkPath, checkpointId, foldersWithin, FRAMEWORK_PATH, FRAMEWORK_SM_ID } from '../base/names.ts';

export interface ManifestMachine {
  readonly smId: number;
  /** The last instance that the state machine's files contain. It is never below the instance of the checkpoint. */
  readonly instanceId: number;
}

export interface ManifestFile {
  /** 0 for the framework's state. */
  readonly smId: number;
  /** The file's path, relative to the state machine's folder (base/names.ts). */
  readonly path: string;
  readonly size: number;
  /** 64 lower-case hex characters. */
  readonly sha256: string;
}

export interface Manifest {
  readonly groupIdx: number;
  /** Identifies the incarnation of the group that the checkpoint belongs to. */
  readonly gid: number;
  /** The instance of the framework's state. The log continues with the next one. */
  readonly instanceId: number;
  /** The chained checksum of the instances from 1 to `instanceId`. */
  readonly checksum: number;
  /** The configuration as of `instanceId`, encoded by the core. */
  readonly configuration: Uint8Array;
  /** Sorted by id. */
  readonly machines: readonly ManifestMachine[];
  /**
   * The files in the order in which they are transferred. They are sorted by state machine, and the framework's file is
   * first.
   */
  readonly files: readonly ManifestFile[];
  /** The size of all files together. */
  readonly bytesTotal: number;
}

/** Encodes and decodes manifests. Decoding fails for bytes that no correct node would have written. */
export interface ManifestCodec {
  encode(manifest: Manifest): Uint8Array;
  /** @throws Error */
  decode(body: Uint8Array): Manifest;
  /** Adds the hash to the encoded manifest. The result is stored and sent. */
  seal(sealed: SealedManifest): Uint8Array;
  /** @throws Error */
  unseal(bytes: Uint8Array): SealedManifest;
}

export interface SealedManifest {
  readonly body: Uint8Array;
  /** The hash of `body`: 64 lower-case hex characters. */
  readonly sha256: string;
}

/** A manifest with its sealed bytes and the id that is derived from them. */
export interface IdentifiedManifest {
  readonly id: string;
  readonly manifest: Manifest;
  readonly sealed: Uint8Array;
}

export const sha256Of = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

const refuse = (why: string, facts: Readonly<Record<string, unknown>>): never => {
  throw new GaiosError('CHECKPOINT_BAD_MANIFEST', `the manifest of the checkpoint is inconsistent: ${why}`, {
    facts,
  });
};

/** @throws GaiosError CHECKPOINT_BAD_MANIFEST, CHECKPOINT_BAD_NAME, CHECKPOINT_TOO_LARGE */
export const checkManifest = (manifest: Manifest): void => {
  const { machines, files } = manifest;
  if (files.length > FILES_MAX || machines.length > MACHINES_MAX) {
    const facts = {
      files: files.length,
      filesMax: FILES_MAX,
      machines: machines.length,
      machinesMax: MACHINES_MAX,
    };
    throw new GaiosError('CHECKPOINT_TOO_LARGE', 'the checkpoint has too many files', { facts });
  }
  checkMachines(manifest);
  checkFiles(manifest);
  checkSizes(manifest);
};

const checkMachines = ({ machines, instanceId }: Manifest): void => {
  let last = FRAMEWORK_SM_ID;
  for (const machine of machines) {
    const { smId } = machine;
    if (smId <= last) refuse('the state machines are not sorted', { smId });
    if (machine.instanceId < instanceId)
      refuse('a state machine is behind the framework', { smId, held: machine.instanceId, instanceId });
    last = smId;
  }
};

const checkFiles = ({ files, machines }: Manifest): void => {
  const known = new Set([FRAMEWORK_SM_ID, ...machines.map(({ smId }) => smId)]);
  const seen = new Set<string>();
  const folders = new Set<string>();
  let last = FRAMEWORK_SM_ID;
  for (const { smId, path } of files) {
    checkPath(path);
    if (smId < last) refuse('the files are not sorted by state machine', { smId, path });
    if (!known.has(smId)) refuse('a file belongs to no state machine', { smId, path });
    const name = `${smId}/${path}`;
    if (seen.has(name)) refuse('a file is listed twice', { smId, path });
    seen.add(name);
    for (const folder of foldersWithin(path)) folders.add(`${smId}/${folder}`);
    last = smId;
  }
  for (const folder of folders)
    if (seen.has(folder)) refuse('a name denotes both a file and a folder', { folder });
  const framework = files.filter(({ smId }) => smId === FRAMEWORK_SM_ID);
  if (framework.length !== 1 || framework[0]?.path !== FRAMEWORK_PATH)
    refuse("the framework's state must be exactly one file", { files: framework.length });
};

const checkSizes = ({ files, bytesTotal }: Manifest): void => {
  let sum = 0;
  for (const { size } of files) sum += size;
  if (!Number.isSafeInteger(sum) || sum !== bytesTotal)
    refuse('the sizes do not add up', { sum, bytesTotal });
};

/** @throws GaiosError CHECKPOINT_BAD_MANIFEST, CHECKPOINT_BAD_NAME, CHECKPOINT_TOO_LARGE */
export const sealManifest = (codec: ManifestCodec, manifest: Manifest): IdentifiedManifest => {
  checkManifest(manifest);
  const body = codec.encode(manifest);
  const sha256 = sha256Of(body);
  const sealed = codec.seal({ body, sha256 });
  checkBytes(sealed);
  return { id: checkpointId(manifest.instanceId, sha256), manifest, sealed };
};

/**
 * Verifies and decodes a stored or received manifest.
 * @throws GaiosError CHECKPOINT_DAMAGED, CHECKPOINT_BAD_MANIFEST, CHECKPOINT_BAD_NAME, CHECKPOINT_TOO_LARGE
 */
export const unsealManifest = (codec: ManifestCodec, sealed: Uint8Array): IdentifiedManifest => {
  checkBytes(sealed);
  const { body, sha256 } = decoded(() => codec.unseal(sealed));
  if (sha256Of(body) !== sha256) {
    throw new GaiosError('CHECKPOINT_DAMAGED', 'the manifest does not match its hash');
  }
  const manifest = decoded(() => codec.decode(body));
  checkManifest(manifest);
  return { id: checkpointId(manifest.instanceId, sha256), manifest, sealed };
};

const checkBytes = ({ length }: Uint8Array): void => {
  if (length <= MANIFEST_BYTES_MAX) return;
  const facts = { bytes: length, bytesMax: MANIFEST_BYTES_MAX };
  throw new GaiosError('CHECKPOINT_TOO_LARGE', 'the manifest is too large', { facts });
};

const decoded = <T>(decode: () => T): T => {
  try {
    return decode();
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : String(cause);
    throw new GaiosError('CHECKPOINT_DAMAGED', `the manifest cannot be read: ${detail}`, { cause });
  }
};

/** Describes the differences between two checkpoints of the same instance, for people. Empty if there are none. */
export const compareManifests = (a: Manifest, b: Manifest): string[] => {
  const found: string[] = [];
  const compare = (what: string, left: unknown, right: unknown): void => {
    if (left !== right) found.push(`${what}: ${String(left)} and ${String(right)}`);
  };
  compare('group', a.groupIdx, b.groupIdx);
  compare('incarnation of the group', a.gid, b.gid);
  compare('instance', a.instanceId, b.instanceId);
  compare('chained checksum', a.checksum, b.checksum);
  compare('configuration', sha256Of(a.configuration), sha256Of(b.configuration));
  const heldBy = (manifest: Manifest): ReadonlyMap<string, string> =>
    new Map([
      ...manifest.machines.map(
        ({ smId, instanceId }) => [`instance of machine ${smId}`, `${instanceId}`] as const,
      ),
      ...manifest.files.map(
        ({ smId, path, size, sha256 }) => [`file ${smId}/${path}`, `${size} bytes, ${sha256}`] as const,
      ),
    ]);
  const [left, right] = [heldBy(a), heldBy(b)];
  for (const what of new Set([...left.keys(), ...right.keys()])) {
    compare(what, left.get(what) ?? 'none', right.get(what) ?? 'none');
  }
  return found;
};
