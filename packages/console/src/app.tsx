/** The whole page: it follows the node's overview, and lays out the cards. */

import type { Overview } from 'gaios/console-data';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Charts } from './charts.tsx';
import { Client, isUnauthorized, isWaiting } from './client.ts';
import { ChangesNeed } from './command.tsx';
import { Events } from './events.tsx';
import { GroupCard } from './group.tsx';
import { Groups } from './groups.tsx';
import { Gone, HealthCard, TokenCard } from './health.tsx';
import { usePoll } from './hooks.ts';
import { Load } from './load.tsx';
import { GivenUp } from './given-up.tsx';
import { Machines } from './machines.tsx';
import { Nodes } from './nodes.tsx';
import { Releases } from './releases.tsx';
import { StateMachines } from './state-machines.tsx';

export const App = (): VNode => {
  const [client, setClient] = useState(() => new Client());
  const { data, error, atMs } = usePoll(() => client.json<Overview>('/console/overview'), [client]);
  const needsToken = isUnauthorized(error);
  const failure = isWaiting(error) ? 'waiting' : 'no answer';
  const state = error === undefined || needsToken ? data?.health.level : failure;
  useEffect(() => {
    document.title = [state, data?.clusterName, 'Gaios'].filter(Boolean).join(' · ');
  }, [state, data?.clusterName]);
  useReloadAfterUpgrade(data?.version);
  return (
    <ChangesNeed.Provider value={data?.changesNeed ?? 'option'}>
      <header class="top">
        <img src="console/icon.svg" width={24} height={24} alt="" />
        <h1>Gaios</h1>
        {data && <span class="muted">cluster “{data.clusterName}”</span>}
        {data && (
          <span class="from muted small">
            as node {data.nodeId} sees it · version {data.version}
          </span>
        )}
      </header>
      {needsToken ? (
        <main>
          <TokenCard isWrong={client.hasToken} use={(token) => setClient(new Client(token))} />
        </main>
      ) : (
        <main>
          <div role="status">
            {error ? (
              <Gone nodeId={data?.nodeId} error={error} lastMs={atMs} />
            ) : (
              data && <HealthCard {...data} />
            )}
          </div>
          {data && <Cards client={client} overview={data} isStale={error !== undefined} />}
        </main>
      )}
    </ChangesNeed.Provider>
  );
};

const Cards = (props: { client: Client; overview: Overview; isStale: boolean }): VNode => {
  const { client, overview, isStale } = props;
  const { nodes, grid, machines, valuesNeed = 'option' } = overview;
  const [secret, setSecret] = useState<CryptoKey>();
  const shared = { client, secret, setSecret };
  const opened = useGroupInAddress() ?? grid.ranges[0]?.[0];
  return (
    <div class={isStale ? 'columns stale' : 'columns'}>
      <div class="column">
        <Nodes {...overview} />
        <Events events={overview.events} />
      </div>
      <div class="column">
        <Charts client={client} />
        {overview.givenUp.length > 0 && (
          <GivenUp {...shared} givenUp={overview.givenUp} valuesNeed={valuesNeed} />
        )}
        {overview.stateMachines.length > 0 && <StateMachines {...overview} />}
        {machines.length > 0 && <Machines {...shared} machines={machines} valuesNeed={valuesNeed} />}
        {overview.releases && <Releases {...overview.releases} />}
        {machines.length > 0 && <Load {...shared} valuesNeed={valuesNeed} />}
        <Groups grid={grid} nodes={nodes} opened={opened} />
        {opened !== undefined && <GroupCard {...shared} groupIdx={opened} nodes={nodes} />}
      </div>
    </div>
  );
};

/** The open group is in the address, so that it can be linked to, and the browser's history works. */
const useGroupInAddress = (): number | undefined => {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const changed = (): void => setHash(location.hash);
    addEventListener('hashchange', changed);
    return () => removeEventListener('hashchange', changed);
  }, []);
  const [, digits] = /^#group-(\d+)$/.exec(hash) ?? [];
  return digits === undefined ? undefined : Number(digits);
};

/** A page understands only the answers of the version that it came with. */
const useReloadAfterUpgrade = (version: string | undefined): void => {
  const first = useRef(version);
  first.current ??= version;
  if (version !== undefined && version !== first.current) location.reload();
};
