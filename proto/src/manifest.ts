/**
 * Encodes and decodes the manifest of a checkpoint, which is stored with it and sent before its files. Decoding
 * validates each field. packages/checkpoint checks that the fields are consistent.
 */

import type {
  Manifest,
  ManifestCodec,
  ManifestFile,
  ManifestMachine,
  SealedManifest,
} from '@gaios/checkpoint';
import { InvariantViolation } from '@gaios/sm-base';
import { gaios } from '#proto';
import {
  bytes,
  bytesUpTo,
  counterOrNone,
  type Field,
  gid,
  group,
  instance,
  instanceOrNone,
  list,
  sha256,
  struct,
  formed,
  unsigned32,
} from './fields.ts';
import { MANIFEST_BYTES_MAX } from './limits.ts';
import { parse } from './reader.ts';
import { WireError } from './wire-error.ts';

const FORMAT = 1;

/** packages/checkpoint decides which paths are valid. Here only the length and NUL characters are checked. */
const path = formed(/^[^\0]+$/s, 4096);

const machine = struct<ManifestMachine, gaios.v1.ManifestMachine>({ smId: unsigned32, instanceId: instance });
const file = struct<ManifestFile, gaios.v1.ManifestFile>({
  smId: unsigned32,
  path,
  size: counterOrNone,
  sha256,
});

const manifest: Field<Manifest, gaios.v1.Manifest> = struct<Manifest, gaios.v1.Manifest>({
  groupIdx: group,
  gid,
  instanceId: instanceOrNone,
  checksum: unsigned32,
  configuration: bytes,
  machines: list(machine, 0),
  files: list(file, 1),
  bytesTotal: counterOrNone,
});

const sealed = struct<SealedManifest, gaios.v1.SealedManifest>({
  body: bytesUpTo(MANIFEST_BYTES_MAX),
  sha256,
});

const wireOf = <T, W>({ encode }: Field<T, W>, value: T): W => {
  if (encode === undefined) throw new InvariantViolation('a field with a hash has an encoder');
  return encode(value);
};

/** Used by `CheckpointStore` and by receivers. Decoding throws a WireError for invalid data. */
export const manifestCodec: ManifestCodec = {
  encode: (value) => {
    const wire: gaios.v1.Manifest.$Properties = wireOf(manifest, value);
    return gaios.v1.Manifest.encode({ ...wire, format: FORMAT }).finish();
  },
  decode: (body) => {
    const wire = parse(body, gaios.v1.Manifest);
    if (wire.format !== FORMAT) throw new WireError(`the manifest has the unknown format ${wire.format}`);
    const value = manifest.decode(wire, 'Manifest');
    // A view would keep the whole encoded manifest in memory.
    return { ...value, configuration: value.configuration.slice() };
  },
  seal: (value) => gaios.v1.SealedManifest.encode(wireOf(sealed, value)).finish(),
  unseal: (wire) => sealed.decode(parse(wire, gaios.v1.SealedManifest), 'SealedManifest'),
};
