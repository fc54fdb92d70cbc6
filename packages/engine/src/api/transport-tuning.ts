/**
 * Makes the transport's timing options available as rows of `tuning`. Their bounds, defaults and reasons come from the
 * transport.
 */

import { transportOptionRows, type OptionRow, type TransportOptionName } from '@gaios/transport-ws';

const transportNames = {
  transportHandshakeTimeoutMs: 'handshakeTimeoutMs',
  transportDialStaggerMs: 'dialStaggerMs',
  transportLookupWaitMs: 'lookupWaitMs',
  transportConnectRetryMs: 'connectRetryMs',
  transportBackoffMinMs: 'backoffMinMs',
  transportBackoffMaxMs: 'backoffMaxMs',
  transportRefusedRetryMs: 'refusedRetryMs',
  transportSettleMs: 'settleMs',
  transportPingIntervalMs: 'pingIntervalMs',
  transportRedialAfterMs: 'redialAfterMs',
  transportSilenceMaxMs: 'silenceMaxMs',
  transportProbeMs: 'probeMs',
  transportFlushMs: 'flushMs',
} as const satisfies Record<string, TransportOptionName>;

type Name = keyof typeof transportNames;
type Row = Omit<OptionRow, 'byDefault'> & { readonly default: number };

const names = Object.keys(transportNames) as Name[];

export const transportRows = Object.fromEntries(
  names.map((name): [Name, Row] => {
    const { byDefault, ...row } = transportOptionRows[transportNames[name]];
    return [name, { ...row, default: byDefault }];
  }),
) as Readonly<Record<Name, Row>>;

/** Picks the transport's values from `tuning`, and returns them under the names that the transport uses. */
export const transportTuning = (
  tuning: Readonly<Record<Name, number>>,
): Partial<Record<TransportOptionName, number>> =>
  Object.fromEntries(names.map((name) => [transportNames[name], tuning[name]]));
