/**
 * Confirms calls to machines on SQLite by a majority, as `confirm` does, while the voters of a group have different
 * versions of SQLite. Two versions may give different results for the same SQL. With the confirmation, a replica that a
 * comparison later stops has acknowledged nothing that the others lack, and SQL on which the versions agree needs no
 * pause (verify/README.md, CV6).
 */

import { GaiosError, unwrapRequest, wrapValue, type SMFac } from '@gaios/sm-base';
import { usesSqlite } from '@gaios/sm-base/internal';
import { votersOf, type Configuration } from '@gaios/core';
import type { ProposeCall } from '../requests/pending-proposal.ts';
import type { Confirmations } from './confirmations.ts';
import { isMajority } from './round.ts';

interface Group {
  readonly view: { readonly configuration: Configuration };
  readonly machines: Pick<SMFac, 'get'>;
  readonly tuning: { readonly timeoutMs: number };
  readonly audit: { readonly confirmations: Pick<Confirmations, 'run'> };
}

interface Peers {
  hasSameSqlite(nodeId: number): boolean | undefined;
}

/**
 * The modulus that extracts the machine's id from a request's `smId`. The higher bits say which headers the value has
 * (sm-base/src/request.ts).
 */
const SM_IDS = 2 ** 28;

const DIFFERS =
  'the command was executed, but no majority has confirmed its result, while the nodes have different versions of SQLite. Give all nodes the same better-sqlite3, and read the state to learn the outcome';

/**
 * Whether the voters may have different versions of SQLite. After a start, it is true until a majority is known to have
 * this node's version.
 */
const mayDiffer = (group: Group, peers: Peers): boolean => {
  const voters = votersOf(group.view.configuration);
  let same = 0;
  for (const nodeId of voters) {
    const isSame = peers.hasSameSqlite(nodeId);
    if (isSame === false) return true;
    if (isSame) same++;
  }
  return !isMajority(same, voters);
};

/** Starts the call with a confirmation, if it needs one. Otherwise returns undefined. */
export const confirmedIfMixed = (
  group: Group,
  peers: Peers,
  call: ProposeCall,
): Promise<unknown> | undefined => {
  for (const { smId } of call.requests)
    if (usesSqlite(group.machines.get(smId % SM_IDS)))
      return mayDiffer(group, peers) ? confirmed(group, peers, call) : undefined;
  return undefined;
};

const confirmed = (group: Group, peers: Peers, call: ProposeCall): Promise<unknown> => {
  // Check the versions again after the execution. A node that has just started has usually heard from its peers by
  // then. So a result that differs at its proposer fails the call only if the versions really differ.
  const isNeeded = (): boolean => mayDiffer(group, peers);
  const requests = call.requests.map((request) => wrapValue({ ...unwrapRequest(request), toConfirm: true }));
  const options = { ...call.options, timeoutMs: call.options.timeoutMs ?? group.tuning.timeoutMs };
  return group.audit.confirmations.run({ ...call, requests, options }, isNeeded).catch((error: unknown) => {
    if (!(error instanceof GaiosError) || error.code !== 'NOT_CONFIRMED') throw error;
    throw new GaiosError(error.code, DIFFERS, { facts: error.facts, outcome: 'executed', cause: error });
  });
};
