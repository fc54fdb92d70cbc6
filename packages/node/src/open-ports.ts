/**
 * Opens the ports of a node: clock, randomness, transport and storage. Those that the user passed in `ports` are used
 * as they are.
 */

import { GaiosError, type PeerAddress, type Transport } from '@gaios/sm-base';
import type { DiscoveryPorts } from '@gaios/sm-base/internal';
import { SqliteLogStorage } from '@gaios/storage-sqlite';
import { checkDataDir } from '@gaios/storage-sqlite/internal';
import { WebSocketTransport } from '@gaios/transport-ws';
import {
  type CheckedOptions,
  type Runtime,
  type RuntimePorts,
  systemClock,
  systemRandom,
  type TlsSource,
  transportTuning,
} from '@gaios/engine/internal';
import type { NodeOptions } from '@gaios/operations/internal';

/** Throws what `openPorts` would refuse in the options. A transport opens nothing until it is started. */
export const checkPorts = (
  options: NodeOptions,
  checked: CheckedOptions,
  tls: TlsSource | undefined,
): void => {
  const { ports = {}, dataDir = '' } = options;
  const parts = { clock: systemClock, random: systemRandom(), whyUnknown: () => undefined };
  const fixed = tls && { current: tls.current, onChange: () => {} };
  if (ports.transport === undefined) makeTransport(options, checked, parts, fixed).checkPeers(checked.nodes);
  if ((ports.storage ?? ports.discovery) === undefined) checkDataDir(dataDir);
};

export const openPorts = async (
  options: NodeOptions,
  checked: CheckedOptions,
  whyUnknown: Runtime['whyUnknown'],
  tls: TlsSource | undefined,
): Promise<RuntimePorts> => {
  const { ports = {}, dataDir = '' } = options;
  const { nodeId, synchronous, largeValueMode } = checked;
  const clock = ports.clock ?? systemClock;
  const random = ports.random ?? systemRandom();
  // Created before the storage opens the folder, since its options may be wrong.
  const transport = ports.transport ?? makeTransport(options, checked, { clock, random, whyUnknown }, tls);
  const thread = largeValueMode ? 'worker' : 'main';
  const ifMoved = checked.ifMoved === 'rebuild' ? 'replace' : checked.ifMoved;
  const storage =
    ports.storage ?? (await SqliteLogStorage.open({ dataDir, nodeId, synchronous, thread, ifMoved }));
  return { clock, random, transport, storage };
};

/** The ports of a node with the option `discover`. They open nothing yet. */
export const discoveryPorts = (
  options: NodeOptions,
  _checked: CheckedOptions,
  _parts: Pick<RuntimePorts, 'clock' | 'random'> & Pick<Runtime, 'whyUnknown'>,
  _tls: TlsSource | undefined,
): DiscoveryPorts & { readonly transport: Transport } => {
  const { discovery, transport } = options.ports ?? {};
  if (discovery !== undefined && transport !== undefined)
    return { ...(discovery as DiscoveryPorts), transport };
  throw new GaiosError('INVALID_OPTIONS', '`ports.discovery` needs `ports.transport`');
};

const makeTransport = (
  { listenAddress, secret, machines, logger, metrics }: NodeOptions,
  { nodeId, nodes, clusterName, tuning }: CheckedOptions,
  parts: Pick<RuntimePorts, 'clock' | 'random'> & Pick<Runtime, 'whyUnknown'>,
  tls: TlsSource | undefined,
): WebSocketTransport => {
  const { clock, random, whyUnknown } = parts;
  const own = nodes.find((node) => node.nodeId === nodeId);
  const isAlone = machines !== undefined && secret === undefined && tls === undefined;
  const transport = new (isAlone ? withoutPeers(nodeId) : WebSocketTransport)(
    {
      clusterName,
      listenAddress: listenAddress ?? own?.address ?? '',
      peers: nodes,
      whyUnknown,
      tuning: transportTuning(tuning),
      ...(secret === undefined ? {} : { secret }),
      ...(tls === undefined ? {} : { tls: tls.current, acceptsEither: secret !== undefined }),
    },
    {
      clock,
      random,
      ...(logger === undefined ? {} : { logger }),
      ...(metrics === undefined ? {} : { metrics }),
    },
  );
  tls?.onChange((next) => transport.setTls(next));
  return transport;
};

/** A node that uses releases runs code from its peers, so it admits none that have not proved who they are. */
const withoutPeers = (self: number): typeof WebSocketTransport =>
  class extends WebSocketTransport {
    override checkPeers(peers: readonly PeerAddress[]): void {
      super.checkPeers(peers);
      const addresses = peers.filter(({ nodeId }) => nodeId !== self).map(({ address }) => address);
      if (addresses.length === 0) return;
      const detail =
        'a node with the option `machines` runs code from its peers, so it admits none without `secret` or `tls`. ' +
        'Restart it with one of the two';
      throw new GaiosError('TRANSPORT_INSECURE', detail, { facts: { addresses } });
    }
  };

export const closePorts = async ({ transport, storage }: RuntimePorts): Promise<void> => {
  await Promise.allSettled([transport.close(), storage.close()]);
};
