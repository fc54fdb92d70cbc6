/** What the node has seen happen, the newest first. */

import type { EventRow } from 'gaios/console-data';
import type { VNode } from 'preact';
import { capital, clockTime, whole } from './format.ts';
import { GroupLink } from './parts.tsx';

export const Events = ({ events }: { events: readonly EventRow[] }): VNode => (
  <section class="card events" aria-label="Events">
    <h2>Events</h2>
    <ol tabIndex={0}>
      {events.map(({ id, atMs, topic, level, text, groupIdx, count }) => (
        <li key={id}>
          <p class={level}>{capital(text)}</p>
          <p class="muted small">
            <time>{clockTime(atMs)}</time> · {topic}
            {groupIdx !== undefined && (
              <>
                {count > 1 ? ` · ${whole(count)} times, first in ` : ' · '}
                <GroupLink groupIdx={groupIdx} />
              </>
            )}
          </p>
        </li>
      ))}
    </ol>
  </section>
);
