/** The members, subjects and keys that make the load of the cluster. Each request measures for two seconds. */

import type { Overview, Top } from 'gaios/console-data';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Access, askForValues, type Secret } from './access.tsx';
import { Refusal, type Client } from './client.ts';
import { capital, duration, short } from './format.ts';
import { usePoll } from './hooks.ts';

interface Props extends Secret {
  readonly client: Client;
  readonly valuesNeed: NonNullable<Overview['valuesNeed']>;
}

const ROWS = 5;
/** The node waits for peers that a slow handler holds up. */
const TIMEOUT_MS = 20_000;

export const Load = (props: Props): VNode => {
  const { client, secret, valuesNeed } = props;
  const [isByTime, setByTime] = useState(true);
  const { data, error } = usePoll<Top & { secret: CryptoKey | undefined }>(
    async (last) => {
      const withValues = (): Promise<Top> => client.json('/top/values', secret, TIMEOUT_MS);
      const wasRefused = last !== undefined && last.subjects === undefined;
      const top = wasRefused ? undefined : await askForValues(valuesNeed, secret, withValues);
      return { ...(top ?? (await client.json<Top>('/top', undefined, TIMEOUT_MS))), secret };
    },
    [client, secret],
  );
  // The last answer stays for a while after the secret was withdrawn.
  const { subjects, keys } = (data?.secret === secret ? data : undefined) ?? {};
  const field = isByTime ? 'msPerSecond' : 'callsPerSecond';
  const tableOf = (what: string, rows: Top['members'] = []): VNode | false =>
    rows.length > 0 && (
      <Table what={what} rows={rows.toSorted((a, b) => b[field] - a[field]).slice(0, ROWS)} />
    );
  return (
    <section class="card" aria-label="Load">
      <div class="heading">
        <h2>
          Load <span class="muted">of the cluster, by {isByTime ? 'time' : 'calls'}</span>
        </h2>
        {data !== undefined && (
          <Access
            {...props}
            what="subjects and keys"
            isShown={subjects !== undefined}
            isRefused={secret !== undefined && data.secret === secret}
          />
        )}
        <button onClick={() => setByTime(!isByTime)}>Sort by {isByTime ? 'calls' : 'time'}</button>
      </div>
      {error instanceof Refusal && <p class="error">{capital(error.message)}</p>}
      {data?.missing.map(({ nodeId, reason }) => (
        <p class="warn small">
          Node {nodeId} {reason}, so its calls are missing.
        </p>
      ))}
      {!data?.members.length && <p class="muted">{data ? 'No handler or view is running.' : 'Measuring…'}</p>}
      {tableOf('Method', data?.members)}
      {tableOf('Subject', subjects)}
      {tableOf('Key', keys)}
    </section>
  );
};

const Table = ({ what, rows }: { what: string; rows: Top['members'] }): VNode => (
  <div class="scrolls">
    <table aria-label={`${what}s`}>
      <thead>
        <tr>
          <th>{what}</th>
          <th class="number">Time per second</th>
          <th class="number">Calls per second</th>
          <th class="number">Time per call</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ machine, className, name, callsPerSecond, msPerSecond }) => (
          <tr>
            <td class="wide">
              {machine !== '' && (
                <span class="muted">{className ? `${className} (not timed)` : machine} </span>
              )}
              <bdi>{name}</bdi>
            </td>
            <td class="number">{duration(msPerSecond / 1000)}</td>
            <td class="number">{short(callsPerSecond)}</td>
            <td class="number">{duration(msPerSecond / callsPerSecond / 1000)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  </div>
);
