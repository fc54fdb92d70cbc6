/** The timings of the transport as rows of `tuning`. Bounds, defaults and reasons are the transport's own. */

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

/** The values of these rows, by the names that the transport has for them. */
export const transportTuning = (
  tuning: Readonly<Record<Name, number>>,
): Partial<Record<TransportOptionName, number>> =>
  Object.fromEntries(names.map((name) => [transportNames[name], tuning[name]]));
