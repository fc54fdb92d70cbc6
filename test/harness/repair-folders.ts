/** Writes data folders by hand for tests of the offline repair: for each node and group, the exact log. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeBatch, encodeBatch, SYSTEM_SM_ID, type LogRecord, type Proposal } from '@gaios/sm-base';
import {
  configurationAfter,
  encodeChange,
  encodeConcluded,
  initialConfiguration,
  makeBallot,
  type ConfigurationChange,
  type Member,
} from '@gaios/core';
import { SqliteLogStorage } from '@gaios/storage-sqlite';
import { chainChecksum } from 'gaios';

export const GID = 4711;

export const temporaryFolder = (): string => mkdtempSync(join(tmpdir(), 'gaios-repair-'));

/** The disk id that `write` gives to a node. */
export const disk = (nodeId: number): string => nodeId.toString(16).padStart(2, '0').repeat(16);

export const member = (nodeId: number, role: Member['role'] = 'voter', storageId = disk(nodeId)): Member => ({
  nodeId,
  address: `127.0.0.1:${7000 + nodeId}`,
  role,
  storageId,
});

const proposal = (nodeId: number, seq: number, smId: number, payload: Uint8Array): Proposal => ({
  nodeId,
  storageId: disk(nodeId),
  boot: 1,
  seq,
  floor: 0,
  smId,
  payload,
});

/** The value of an instance with a membership change. */
export const change = (wanted: Omit<ConfigurationChange, 'gid'> & { readonly gid?: number }): Uint8Array =>
  encodeBatch({
    timeMs: 0,
    proposals: [proposal(1, 0, SYSTEM_SM_ID, encodeChange({ gid: GID, ...wanted }))],
  });

export const bootstrap = (...nodeIds: number[]): Uint8Array =>
  change({ fromVersion: 0, members: nodeIds.map((nodeId) => member(nodeId)) });

/** The value of an instance with one operation, proposed by `nodeId`. */
export const operation = (text: string, nodeId = 1, seq = 1): Uint8Array =>
  encodeBatch({ timeMs: 0, proposals: [proposal(nodeId, seq, 1, new TextEncoder().encode(text))] });

export const ballot = (round: number, nodeId = 1): number => makeBallot(round, nodeId);

export interface Content {
  readonly chosen: readonly Uint8Array[];
  /** Values accepted above `chosen`. */
  readonly accepted?: readonly Pick<LogRecord, 'instanceId' | 'ballot' | 'value'>[];
  /** Chosen values learned above a gap. */
  readonly learned?: readonly Pick<LogRecord, 'instanceId' | 'value'>[];
  readonly promised?: number;
  /** The first instance of the log; earlier ones were deleted behind a checkpoint. */
  readonly minChosen?: number;
  /** How often the group was created under its index. */
  readonly life?: number;
  /** The version that a replica which is returning to the group has yet to reach. */
  readonly joinsAt?: number;
}

/** Writes the folder of one node and returns its path. `groups[i]` is group i. */
export const write = async (
  directory: string,
  nodeId: number,
  groups: readonly (Content | undefined)[],
): Promise<string> => {
  const dataDir = join(directory, `${nodeId}`);
  const random = { next: () => nodeId / 256, nextInteger: () => nodeId };
  const storage = await SqliteLogStorage.open({ dataDir, nodeId, random, synchronous: 'off' });
  const writes = groups.flatMap((content, groupIdx) =>
    content === undefined ? [] : [{ groupIdx, ...rowsOf(content) }],
  );
  await storage.commit(writes);
  await storage.close();
  return dataDir;
};

const rowsOf = ({
  chosen,
  accepted = [],
  learned = [],
  promised = ballot(1),
  minChosen = 1,
  life = 0,
  joinsAt,
}: Content) => {
  let configuration = initialConfiguration([], life);
  for (const [index, value] of chosen.entries()) {
    configuration = configurationAfter(configuration, index + 1, proposalsOf(value));
  }
  const at = ballot(1);
  const isBootstrapped = configuration.version > 0;
  const concluded = { configuration, ballot: at, joinsAt: joinsAt && { gid: GID, version: joinsAt } };
  return {
    meta: {
      promised,
      promisedTo: '',
      chosenUpTo: chosen.length,
      checksum: chosen.reduce(chainChecksum, 0),
      minChosen,
      configuration: isBootstrapped ? encodeConcluded(concluded) : new Uint8Array(0),
    },
    records: [
      ...chosen
        .map((value, index) => ({ instanceId: index + 1, ballot: at, chosen: true, value }))
        .slice(minChosen - 1),
      ...accepted.map((record) => ({ ...record, chosen: false })),
      ...learned.map((record) => ({ ...record, ballot: at, chosen: true })),
    ],
  };
};

const proposalsOf = (value: Uint8Array): readonly Proposal[] => decodeBatch(value).proposals;
