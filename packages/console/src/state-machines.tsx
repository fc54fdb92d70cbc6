/** The `StateMachine` classes of this node, with their groups and versions. */

import type { Overview } from 'gaios/console-data';
import type { VNode } from 'preact';

export const StateMachines = ({ stateMachines }: Overview): VNode => (
  <section class="card" aria-label="State machines">
    <h2>
      State machines <span class="muted">in the groups of this node</span>
    </h2>
    <div class="scrolls">
      <table aria-label="State machines">
        <thead>
          <tr>
            <th>Class</th>
            <th>Version</th>
            <th>Groups</th>
          </tr>
        </thead>
        <tbody>
          {stateMachines.map(({ smId, name, version, upgrade, groups }) => (
            <tr>
              <td>
                <b>{name || '(anonymous)'}</b> <span class="muted">id {smId}</span>
              </td>
              <td>
                {version} {upgrade && <span class="muted">({upgradeText(upgrade)})</span>}
              </td>
              <td>{groups}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  </section>
);

const upgradeText = ({ to, heldBack }: NonNullable<Overview['stateMachines'][number]['upgrade']>): string =>
  heldBack === undefined
    ? `${to} is not in force yet`
    : `the migrations of ${heldBack.version} have failed; see the log of node ${heldBack.nodeId}`;
