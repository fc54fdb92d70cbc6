/**
 * The hashes of the entries that this node has executed, and that no round has confirmed yet (packages/engine/README.md,
 * "Unconfirmed outcomes"). All groups share one file, which is a ring of records, and is never synced.
 */

import zlib from 'node:zlib';

/**
 * Access to the file. The methods are synchronous, since a record must be written before anybody learns the outcome.
 * They do not throw.
 */
export interface OutcomeFilePort {
  /** Returns the whole file, or no bytes if there is no file. */
  read(): Uint8Array;
  write(bytes: Uint8Array, position: number): void;
}

/**
 * The hash of one entry's outcome. `nonce` tells the entry apart from other entries of its instance, and from entries
 * of another history.
 */
export interface EntryOutcome {
  readonly instanceId: number;
  readonly nonce: number;
  readonly hash: number;
}

/**
 * The offsets of a record's fields, which are little-endian. A record whose `hash` is `DROP` cancels its machine's
 * earlier records up to its instance.
 */
const AT = { checksum: 0, groupIdx: 4, smId: 8, nonce: 12, hash: 16, instanceId: 20, number: 26 };
const RECORD_BYTES = 32;
const RECORDS_MAX = 2 ** 17;
const DROP = 0;
/** An instance id above all real ones, with which `drop` covers all instances. */
export const ALL = 2 ** 48 - 1;

const keyOf = (high: number, low: number): string => `${high}/${low}`;

export class OutcomeFile {
  readonly #port: OutcomeFilePort;
  readonly #seed: number;
  readonly #record = Buffer.alloc(RECORD_BYTES);
  readonly #fields = this.#record.subarray(AT.groupIdx);
  /**
   * The records that earlier processes have left, by group and machine, and then by instance and nonce. They are read
   * on first use.
   */
  #earlier: Map<string, Map<string, EntryOutcome>> | undefined;
  #next = 0;

  /**
   * Only records with the same `writer` are read back. `writer` names the disk and the version of Gaios, since hashes
   * may change between versions.
   */
  constructor(port: OutcomeFilePort, writer: string) {
    this.#port = port;
    this.#seed = zlib.crc32(writer);
  }

  /**
   * Returns the records that earlier processes have left for a machine, and removes them from memory. Call it before
   * anything is written for that machine.
   */
  take(groupIdx: number, smId: number): Map<string, EntryOutcome> {
    const earlier = (this.#earlier ??= this.#read());
    const outcomes = earlier.get(keyOf(groupIdx, smId)) ?? new Map<string, EntryOutcome>();
    earlier.delete(keyOf(groupIdx, smId));
    return outcomes;
  }

  add(groupIdx: number, smId: number, { instanceId, nonce, hash }: EntryOutcome): void {
    const record = this.#record;
    record.writeUInt32LE(groupIdx, AT.groupIdx);
    record.writeUInt32LE(smId, AT.smId);
    record.writeInt32LE(nonce, AT.nonce);
    record.writeInt32LE(hash, AT.hash);
    record.writeUIntLE(instanceId, AT.instanceId, 6);
    record.writeUIntLE(this.#next, AT.number, 6);
    record.writeUInt32LE(zlib.crc32(this.#fields, this.#seed), AT.checksum);
    this.#port.write(record, (this.#next++ % RECORDS_MAX) * RECORD_BYTES);
  }

  /** Writes a record which tells later processes not to check the machine's entries up to this instance. */
  drop(groupIdx: number, smId: number, upTo: number): void {
    this.add(groupIdx, smId, { instanceId: upTo, nonce: 0, hash: DROP });
  }

  #read(): Map<string, Map<string, EntryOutcome>> {
    const { buffer, byteOffset, length } = this.#port.read();
    const file = Buffer.from(buffer, byteOffset, length);
    const numberAt = (at: number): number => file.readUIntLE(at + AT.number, 6);
    const newestFirst = Array.from(
      { length: Math.floor(length / RECORD_BYTES) },
      (_, index) => index * RECORD_BYTES,
    )
      .filter(
        (at) =>
          file.readUInt32LE(at) ===
          zlib.crc32(file.subarray(at + AT.groupIdx, at + RECORD_BYTES), this.#seed),
      )
      .toSorted((a, b) => numberAt(b) - numberAt(a));
    this.#next = newestFirst[0] === undefined ? 0 : numberAt(newestFirst[0]) + 1;
    const earlier = new Map<string, Map<string, EntryOutcome>>();
    const dropped = new Map<string, number>();
    for (const at of newestFirst) {
      const machine = keyOf(file.readUInt32LE(at + AT.groupIdx), file.readUInt32LE(at + AT.smId));
      const instanceId = file.readUIntLE(at + AT.instanceId, 6);
      if (instanceId <= (dropped.get(machine) ?? 0)) continue;
      const outcome = {
        instanceId,
        nonce: file.readInt32LE(at + AT.nonce),
        hash: file.readInt32LE(at + AT.hash),
      };
      if (outcome.hash === DROP) dropped.set(machine, instanceId);
      else earlier.set(machine, (earlier.get(machine) ?? new Map()).set(entryKeyOf(outcome), outcome));
    }
    return earlier;
  }
}

export const entryKeyOf = ({ instanceId, nonce }: EntryOutcome): string => keyOf(instanceId, nonce);
