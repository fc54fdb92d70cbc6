/**
 * Maintains the state of the audits that Gaios had up to 0.11.0. That state is part of the framework's state, whose
 * hash the nodes of 0.11.0 compare at each checkpoint. So it has to follow the log exactly as it does on those nodes,
 * until the cluster version is 2. Nothing else uses it.
 */

import { GaiosError, NO_BYTES, parseJson } from '@gaios/sm-base';
import { NONE } from '@gaios/core';
import { areHashes, decodeJson, encodeJson, isCount, isShortText } from './encoding.ts';
import { isMajority } from './round.ts';

const ROUNDS_KEPT = 4;

/** A replica's report in an audit. The order of the fields is part of the stored format. */
interface Report {
  readonly kind: 'found';
  readonly nodeId: number;
  readonly storageId: string;
  readonly instanceId: number;
  /** The hash of the results. Empty if the replica did not know them. */
  readonly results: string;
  readonly states: Readonly<Record<string, string>>;
}

interface AuditRound {
  readonly instanceId: number;
  readonly reports: readonly Report[];
  /** The disks of the replicas that a majority has outvoted. */
  readonly differing: readonly string[];
}

export class OldAudits {
  #rounds: readonly AuditRound[] = NONE;

  /** Applies a value of an audit, and ignores any other value. */
  execute(value: Uint8Array, instanceId: number, voters: readonly number[]): void {
    const said = decodeJson(value, (json: Report | { readonly kind: 'look' }) =>
      json.kind === 'look' || isReport(json) ? json : undefined,
    );
    if (said?.kind === 'found')
      this.#rounds = this.#rounds.map((round) =>
        round.instanceId === said.instanceId ? withReport(round, said, voters) : round,
      );
    else if (said !== undefined && this.#rounds.at(-1)?.instanceId !== instanceId)
      this.#rounds = [...this.#rounds, { instanceId, reports: [], differing: [] }].slice(-ROUNDS_KEPT);
  }

  encode(): Uint8Array {
    return this.#rounds.length === 0 ? NO_BYTES : encodeJson(this.#rounds);
  }

  /** @throws GaiosError STORAGE_DAMAGED */
  load(bytes: Uint8Array): void {
    try {
      this.#rounds = bytes.length === 0 ? NONE : (parseJson(new TextDecoder().decode(bytes)) as AuditRound[]);
    } catch (error) {
      throw new GaiosError('STORAGE_DAMAGED', 'not the state of the audits', { cause: error });
    }
  }
}

const isReport = ({ kind, nodeId, storageId, instanceId, results, states }: Report): boolean =>
  kind === 'found' &&
  [nodeId, instanceId].every(isCount) &&
  [storageId, results].every(isShortText) &&
  areHashes(states);

const withReport = (round: AuditRound, said: Report, voters: readonly number[]): AuditRound => {
  const { kind, nodeId, storageId, instanceId } = said;
  const before = round.reports.find((each) => each.nodeId === nodeId && each.storageId === storageId);
  const results = said.results || (before?.results ?? '');
  const states = { ...before?.states, ...said.states };
  const reports = [
    ...round.reports.filter((each) => each.nodeId !== nodeId),
    { kind, nodeId, storageId, instanceId, results, states },
  ].toSorted((a, b) => a.nodeId - b.nodeId);
  const votes = reports.filter((each) => voters.includes(each.nodeId)).map(hashesOf);
  const hasMajority = (aspect: string, hash: string | undefined): boolean =>
    hash !== undefined && isMajority(votes.filter((vote) => vote[aspect] === hash).length, voters);
  const isOutvoted = (report: Report): boolean =>
    Object.entries(hashesOf(report)).some(([aspect, hash]) =>
      votes.some((vote) => vote[aspect] !== hash && hasMajority(aspect, vote[aspect])),
    );
  const differing = new Set([
    ...round.differing,
    ...reports.filter(isOutvoted).map((each) => each.storageId),
  ]);
  return { instanceId, reports, differing: [...differing].toSorted() };
};

const hashesOf = ({ results, states }: Report): Readonly<Record<string, string>> =>
  results === '' ? states : { results, ...states };
