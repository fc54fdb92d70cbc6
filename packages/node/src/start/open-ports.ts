/**
 * Opens the ports of a node: clock, randomness, transport and storage. Those that the user passed in `ports` are used
 * as they are.
 */

import { GaiosError, type PeerAddress, type Transport } from '@gaios/sm-base';
import { OPEN_DISCOVERY, type DiscoveryPorts } from '@gaios/sm-base/internal';
import { SqliteLogStorage, type SqliteStorageOptions } from '@gaios/storage-sqlite';
import { checkDataDir, SqliteNodeFolder } from '@gaios/storage-sqlite/internal';
import { WebSocketTransport } from '@gaios/transport-ws';
import {
  type CheckedOptions,
  onStopSignal,
  type Runtime,
  type RuntimePorts,
  srvNameOf,
  systemClock,
  systemRandom,
  transportTuning,
} from '@gaios/engine/internal';
import type { NodeOptions } from '@gaios/operations/internal';
import type { TlsSource } from '@gaios/transport-ws/internal';

/** What the transport asks the node. */
export type PeerRules = Pick<Runtime, 'whyUnknown'>;

/** Throws what `openPorts` would refuse in the options. A transport opens nothing until it is started. */
export const checkPorts = (
  options: NodeOptions,
  checked: CheckedOptions,
  tls: TlsSource | undefined,
): void => {
  const { ports = {}, dataDir = '' } = options;
  const parts = { clock: systemClock, random: systemRandom(), whyUnknown: () => undefined };
  const fixed = tls && { current: tls.current, onChange: () => {} };
  // The nodes that `discover` finds will be peers, and this one will be theirs.
  const found = [options.address ?? options.listenAddress ?? [], discoveredAddresses(checked)].flat();
  const peers =
    checked.discover === undefined
      ? checked.nodes
      : found.map((address, at) => ({ nodeId: at + 1, address }));
  if (ports.transport === undefined) makeTransport(options, checked, parts, fixed).checkPeers(peers);
  if ((ports.storage ?? ports.discovery) === undefined) checkDataDir(dataDir);
};

export const openPorts = async (
  options: NodeOptions,
  checked: CheckedOptions,
  rules: PeerRules,
  tls: TlsSource | undefined,
): Promise<RuntimePorts> => {
  const { ports = {} } = options;
  const clock = ports.clock ?? systemClock;
  const random = ports.random ?? systemRandom();
  // Created before the storage opens the folder, since its options may be wrong.
  const transport = ports.transport ?? makeTransport(options, checked, { clock, random, ...rules }, tls);
  const storage =
    ports.storage ?? (await SqliteLogStorage.open({ ...storageOptions(checked), nodeId: checked.nodeId }));
  return { clock, random, transport, storage };
};

/** The ports of a node with the option `discover`. They open nothing yet. */
export const discoveryPorts = (
  options: NodeOptions,
  checked: CheckedOptions,
  parts: Pick<RuntimePorts, 'clock' | 'random'> & PeerRules,
  tls: TlsSource | undefined,
): DiscoveryPorts & { readonly transport: Transport } => {
  const { discovery, transport: given } = options.ports ?? {};
  if (discovery !== undefined) {
    if (given !== undefined) return { ...(discovery as DiscoveryPorts), transport: given };
    throw new GaiosError('INVALID_OPTIONS', '`ports.discovery` needs `ports.transport`');
  }
  const transport = makeTransport(options, checked, parts, tls);
  const folder = new SqliteNodeFolder(storageOptions(checked));
  const network = transport[OPEN_DISCOVERY]({
    shared: discoveredAddresses(checked),
    address: options.address,
    nodeId: () => folder.nodeId(),
  });
  return { transport, network, folder, onStop: onStopSignal };
};

/** The addresses that are written in the option `discover`. For SRV records: the name without service and protocol, with any port. */
export const discoveredAddresses = ({ discover = [] }: CheckedOptions): string[] =>
  typeof discover === 'function'
    ? []
    : [discover].flat().map(
        (entry) =>
          srvNameOf(entry)
            ?.replace(/^(_[^.]+\.(?=.))*/, '')
            .concat(':1') ?? entry,
      );

const storageOptions = ({
  dataDir = '',
  synchronous,
  largeValueMode,
  ifMoved,
}: CheckedOptions): Omit<SqliteStorageOptions, 'nodeId'> => ({
  dataDir,
  synchronous,
  thread: largeValueMode ? 'worker' : 'main',
  commitsOnTheSpot: true,
  ifMoved: ifMoved === 'rebuild' ? 'replace' : ifMoved,
});

const makeTransport = (
  { listenAddress, secret, machines, logger, metrics }: NodeOptions,
  { nodeId, nodes, clusterName, tuning, discover }: CheckedOptions,
  parts: Pick<RuntimePorts, 'clock' | 'random'> & PeerRules,
  tls: TlsSource | undefined,
): WebSocketTransport => {
  const { clock, random, whyUnknown } = parts;
  const own = nodes.find((node) => node.nodeId === nodeId);
  const isAlone = machines !== undefined && secret === undefined && tls === undefined;
  const transport = new (isAlone ? withoutPeers(nodeId) : WebSocketTransport)(
    {
      clusterName,
      // With `discover`, the port is open before the transport starts.
      listenAddress: listenAddress ?? own?.address ?? (discover === undefined ? '' : 'localhost:0'),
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
