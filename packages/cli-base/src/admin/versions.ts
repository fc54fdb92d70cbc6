/** Which versions of Gaios and SQLite each node runs, so that an operator sees whether an upgrade is through. */

import { printable } from '@gaios/sm-base';
import { CLUSTER_VERSION } from '@gaios/sm-base/internal';
import type { NodeStatus } from 'gaios/engine';
import { distinct } from '@gaios/operations/client/internal';
import { nodesText } from '../table.ts';

/** The release before this one. `test/architecture/version.test.ts` keeps it equal to that of the changelog. */
export const LAST_RELEASE = '0.12.0';

type Known = readonly { readonly version: string; readonly nodes: readonly number[] }[];

export interface Versions {
  /** Set only if every member has answered, and all run this version. */
  readonly common: string | null;
  readonly known: Known;
  readonly sqlite: Known;
  /** Members of some group that were not asked, or have not answered. */
  readonly unknown: readonly number[];
}

const knownOf = (answers: readonly NodeStatus[], field: 'version' | 'sqliteVersion'): Known => {
  const byNode = new Map(answers.map((each) => [each.nodeId, each[field]]));
  const nodes = distinct(byNode.keys());
  return [...new Set(nodes.flatMap((nodeId) => byNode.get(nodeId) ?? []))].map((version) => ({
    version,
    nodes: nodes.filter((nodeId) => byNode.get(nodeId) === version),
  }));
};

export const versionsOf = (answers: readonly NodeStatus[]): Versions => {
  const [known, sqlite] = [knownOf(answers, 'version'), knownOf(answers, 'sqliteVersion')];
  const members = answers.flatMap(({ groups }) => groups.flatMap((group) => group.members));
  const unknown = distinct(members.map(({ nodeId }) => nodeId)).filter(
    (each) =>
      !answers.some(({ nodeId, absentLearners }) => nodeId === each || absentLearners?.includes(each)),
  );
  const [only, other] = known;
  return { common: only && !other && unknown.length === 0 ? only.version : null, known, sqlite, unknown };
};

export const versionsText = (versions: Versions): string => gaiosText(versions) + sqliteText(versions);

const compareVersions = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });

/** Whether the cluster can go back to the last release. It is empty until some node runs a later one. */
export const wayBackText = (answers: readonly NodeStatus[]): string => {
  if (!answers.some(({ version }) => compareVersions(version, LAST_RELEASE) > 0)) return '';
  const isClosed = answers.some(({ groups }) =>
    groups.some(({ clusterVersion }) => clusterVersion >= CLUSTER_VERSION),
  );
  return `The way back to Gaios ${LAST_RELEASE} is ${isClosed ? 'closed' : 'open'}.\n`;
};

const sqliteText = ({ sqlite }: Versions): string => {
  if (sqlite.length < 2) return '';
  const parts = sqlite.map(({ version, nodes }) => `${printable(version)} on ${nodesText(nodes)}`).join('; ');
  return `The nodes differ: SQLite ${parts}. Machines on SQLite may give different results there; see "Changing the version of SQLite" in docs/upgrading.md.\n`;
};

const gaiosText = ({ common, known, unknown }: Versions): string => {
  if (common !== null) return `All nodes run Gaios ${printable(common)}.\n`;
  const parts = known.map(({ version, nodes }) => `${printable(version)} on ${nodesText(nodes)}`).join('; ');
  const sentences = [
    known.length > 1 ? `An upgrade is not finished: Gaios ${parts}.` : `Gaios ${parts}.`,
    ...(unknown.length === 0
      ? []
      : [`The version of ${nodesText(unknown)} is unknown (not asked, or no answer).`]),
  ];
  return `${sentences.join(' ')}\n`;
};
