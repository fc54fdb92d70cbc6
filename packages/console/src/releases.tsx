/** The releases of the cluster, newest first, and what a switch waits for. */

import type { ReleaseSummary } from 'gaios/console-data';
import type { VNode } from 'preact';
import { dateAndTime } from './format.ts';
import { Command } from './command.tsx';
import { Long } from './parts.tsx';

const ROWS_MAX = 8;

export const Releases = ({ history, remarks }: ReleaseSummary): VNode => (
  <section class="card machines" aria-label="Releases">
    <div class="heading">
      <h2>Releases</h2>
    </div>
    <div class="scrolls">
      <table aria-label="Releases">
        <thead>
          <tr>
            <th>Release</th>
            <th>Hash</th>
            <th>Label</th>
            <th>Since</th>
            <th>State</th>
          </tr>
        </thead>
        <tbody>
          {history
            .filter(({ state }, index) => index < ROWS_MAX || state !== '')
            .map(({ number, hash, label, atMs, state }) => (
              <tr key={number} class={state === '' ? 'muted' : ''}>
                <td>{number}</td>
                <td>
                  <code>{hash}</code>
                </td>
                <td>{label}</td>
                <td>{dateAndTime(atMs)}</td>
                <td>{state}</td>
              </tr>
            ))}
        </tbody>
      </table>
    </div>
    {remarks.map(({ level, text, remedy }) => (
      <div class="facts" key={text}>
        <Long text={text} tone={level === 'info' ? '' : level} />
        {remedy && <Command {...remedy} />}
      </div>
    ))}
  </section>
);
