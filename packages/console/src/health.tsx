/** The card at the top: the health of the cluster, or why the page cannot tell. */

import type { Overview, Spread } from 'gaios/console-data';
import type { ComponentChildren, VNode } from 'preact';
import { isWaiting, Refusal } from './client.ts';
import { capital, clockTime, counted, whole } from './format.ts';
import { Command } from './command.tsx';
import { GroupLink, Long, PasswordForm } from './parts.tsx';

/** Each state has a sign of its own, since not everybody can tell the colours apart. */
const SIGNS = {
  healthy: 'M8 13.5l3.5 3.5L18 9.5',
  changing: 'M8 13h9M13.5 9l4 4-4 4',
  degraded: 'M13 7v7M13 18.5v.1',
  unavailable: 'M9 9l8 8M17 9l-8 8',
  gone: 'M8 13h10',
  locked: 'M9 13h8v5H9zM10.5 13v-3a2.5 2.5 0 0 1 5 0v3',
};

const Banner = (props: {
  state: keyof typeof SIGNS;
  sentence: string;
  children: ComponentChildren;
}): VNode => (
  <section class={`card health ${props.state}`}>
    <svg width={26} height={26} aria-hidden="true">
      <circle cx={13} cy={13} r={13} />
      <path d={SIGNS[props.state]} />
    </svg>
    <div>
      <p class="sentence">{props.sentence}</p>
      {props.children}
    </div>
  </section>
);

export const HealthCard = ({ health, moves, autopilot, notices, backups }: Overview): VNode => (
  <Banner state={health.level} sentence={health.sentence}>
    {health.findings.map(({ text, groupIdx, remedy, steps, note }, at) => (
      <div class="facts">
        {(at > 0 || !health.sentence.includes(text.slice(1))) && <Long text={`${capital(text)}.`} />}
        {note !== undefined && <p>{note}</p>}
        {groupIdx !== undefined && (
          <p>
            See <GroupLink groupIdx={groupIdx} />.
            {steps !== undefined && ` The manual has the steps: ${steps}.`}
          </p>
        )}
        {remedy && <Command {...remedy} />}
      </div>
    ))}
    {moves.spreads.map((spread) => (
      <SpreadProgress {...spread} />
    ))}
    {moves.slots.length > 0 && (
      <p class="muted" aria-live="off">
        {capital(moves.slots.join('; '))}.
      </p>
    )}
    {autopilot.map((line) => (
      <p class="muted">{capital(line)}</p>
    ))}
    {notices.map((notice) => (
      <Long text={capital(notice)} tone="warn" />
    ))}
    {backups && <p class={backups.isOverdue ? 'warn' : 'muted'}>{backups.text}</p>}
    {backups?.log && <p class={backups.log.isOverdue ? 'warn' : 'muted'}>{backups.log.text}</p>}
  </Banner>
);

/** The figures change every second, so a screen reader does not announce them. */
const SpreadProgress = ({ smId, groups, moved, total }: Spread): VNode => {
  const name = `Spread of machine ${smId} over ${counted(groups, 'group')}`;
  return (
    <p class="spread" aria-live="off">
      <progress aria-label={name} max={Math.max(1, total)} value={moved} />
      {name}: {total === 0 ? 'no slot has moved yet' : `${whole(moved)} of ${counted(total, 'slot')} moved`}.
    </p>
  );
};

export const Gone = (props: {
  nodeId: number | undefined;
  error: Error;
  lastMs: number | undefined;
}): VNode => {
  const { nodeId, error, lastMs } = props;
  if (isWaiting(error))
    return (
      <Banner state="degraded" sentence="This node waits for its cluster.">
        <p>{capital(error.message)}.</p>
        <p class="muted">The page shows the cluster as soon as the node has joined it.</p>
      </Banner>
    );
  const node = nodeId === undefined ? 'The node' : `Node ${nodeId}`;
  const why = error instanceof Refusal ? ` (${error.message})` : '';
  return (
    <Banner state="gone" sentence={`${node}, which serves this page, does not answer${why}.`}>
      <p>
        {lastMs !== undefined && `Below is what it said at ${clockTime(lastMs)}. `}
        The page keeps trying. The other nodes may be well: each has a console of its own.
      </p>
    </Banner>
  );
};

export const TokenCard = ({ isWrong, use }: { isWrong: boolean; use: (token: string) => void }): VNode => (
  <Banner state="locked" sentence="This node shows its state only to those who have its token.">
    <p class="muted">
      Enter the value of its option <code>adminToken</code>. The page forgets it when you leave.
    </p>
    <PasswordForm label="Admin token" action="Open" use={use} />
    {isWrong && (
      <p class="error" role="alert">
        The node has refused that token.
      </p>
    )}
  </Banner>
);
