/** One group: its members and how far each is, its checkpoints, and its log. */

import type { GroupDetail, MemberRow, NodeRow } from 'gaios/console-data';
import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Secret } from './access.tsx';
import { Refusal, type Client } from './client.ts';
import { Command } from './command.tsx';
import { capital, size, whole } from './format.ts';
import { usePoll } from './hooks.ts';
import { Log } from './log.tsx';
import { colourOf, Long, Swatch } from './parts.tsx';

interface Props extends Secret {
  readonly client: Client;
  readonly groupIdx: number;
  readonly nodes: readonly NodeRow[];
}

export const GroupCard = ({ client, groupIdx, nodes, secret, setSecret }: Props): VNode => {
  const path = `/console/group?group=${groupIdx}`;
  const { data, error } = usePoll(() => client.json<GroupDetail>(path), [client, path]);
  const card = useRef<HTMLElement>(null);
  // The card has its height only when it has its data.
  useEffect(() => {
    const show = (): void => {
      // Whoever walks the grid with the keys must not lose sight of it.
      if (location.hash !== '' && !document.activeElement?.matches('canvas:focus-visible'))
        card.current?.scrollIntoView({ block: 'nearest' });
    };
    show();
    // A link may lead to the group that is open already.
    addEventListener('hashchange', show);
    return () => removeEventListener('hashchange', show);
  }, [groupIdx, data?.groupIdx]);
  const group = error instanceof Refusal ? undefined : data;
  const title = `Group ${group?.groupIdx ?? groupIdx}`;
  return (
    <section ref={card} class="card detail" aria-label={title}>
      <div class="heading">
        <h2>
          {title} {group?.kind && <span class="muted">of kind “{group.kind}”</span>}
        </h2>
        {group && <span class="muted small">{group.state} on this node</span>}
      </div>
      {error instanceof Refusal && <p class="error">{capital(error.message)}</p>}
      {group && (
        <>
          {linesOf(group).map((line) => (
            <Long text={capital(line)} tone="warn" />
          ))}
          <div class="pair">
            <Members group={group} nodes={nodes} />
            <Checkpoints {...group} />
          </div>
          <Log key={group.groupIdx} client={client} group={group} secret={secret} setSecret={setSecret} />
        </>
      )}
    </section>
  );
};

/** This node's own stall is the `reason`. */
const linesOf = ({ reason, members, membershipSteps }: GroupDetail): string[] => {
  const stalls = members.map(
    ({ nodeId, stall }) => stall && stall !== reason && `node ${nodeId} is stalled: ${stall}`,
  );
  return [...new Set([reason, ...stalls, ...membershipSteps])].flatMap((line) => line || []);
};

const Members = ({ group, nodes }: { group: GroupDetail; nodes: readonly NodeRow[] }): VNode => {
  const { members, master, transfer } = group;
  return (
    <div class="facts">
      <div class="scrolls">
        <table aria-label="Members">
          <thead>
            <tr>
              <th>Node</th>
              <th>Role</th>
              <th class="number">Chosen</th>
              <th class="number">Executed</th>
              <th>State</th>
            </tr>
          </thead>
          <tbody>
            {members.map((member) => {
              const { nodeId, role, progress } = member;
              const [tone, state] = stateOf(member);
              return (
                <tr key={nodeId}>
                  <td>
                    <Swatch colour={colourOf(nodes, nodeId)} />
                    {nodeId}
                  </td>
                  <td>{nodeId === master ? <b>master</b> : role}</td>
                  <td class="number">{progress ? whole(progress.chosenUpTo) : '–'}</td>
                  <td class="number">{progress ? whole(progress.executedUpTo) : '–'}</td>
                  <td class={tone}>{state}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
      {transfer && <Command {...transfer} />}
    </div>
  );
};

const stateOf = ({ state, stall, isDiskFull, progress }: MemberRow): [tone: string, text: string] => {
  if (stall !== undefined) return ['error', 'stalled'];
  if (state !== 'up') return [state === 'rebuilding' ? 'warn' : 'error', state];
  if (isDiskFull === true) return ['error', 'disk full'];
  if (progress === undefined) return ['muted', 'up'];
  return progress.lag > 0 ? ['warn', `${whole(progress.lag)} behind`] : ['muted', 'keeps up'];
};

const Checkpoints = ({ checkpoints, checkpoint }: GroupDetail): VNode => (
  <div class="facts">
    <table aria-label="Checkpoints">
      <thead>
        <tr>
          <th>Checkpoint</th>
          <th class="number">Instance</th>
          <th class="number">Size</th>
        </tr>
      </thead>
      <tbody>
        {checkpoints?.map(({ id, instanceId, bytes }) => (
          <tr key={id}>
            <td class="wide">
              <code>{id}</code>
            </td>
            <td class="number">{whole(instanceId)}</td>
            <td class="number">{size(bytes)}</td>
          </tr>
        ))}
        {!checkpoints?.length && (
          <tr>
            <td colSpan={3} class="wide muted">
              {checkpoints ? 'None yet.' : 'This group makes no checkpoints, so it keeps its whole log.'}
            </td>
          </tr>
        )}
      </tbody>
    </table>
    {checkpoint && <Command {...checkpoint} />}
  </div>
);
