/** Bugs in how a node tells its cluster from another, and its own disk from a copy. */

import type { Mistake } from '../../identity/workload.ts';
import { bug, engine, node, type PlantedBug } from '../bug.ts';

const by = (mistake: Mistake, does: string, file: string, find: string, replace: string): PlantedBug =>
  bug('identity', does, { by: 'identity', mistake }, { file, find, replace });

const handshakes = engine('identity/handshakes');
const verdict = engine('identity/verdict');

export const identityBugs = {
  'other-cluster-admitted': by(
    'partly restored',
    'a node of another cluster takes the place of a member that is down',
    engine('identity/cluster-identity'),
    'a.clusterId !== 0 && b.clusterId !== 0 && !shareCluster(a, b)',
    'a.clusterId < 0 && b.clusterId < 0',
  ),
  'client-led-elsewhere': by(
    'reused address',
    'a client follows an address that it has learned into another cluster',
    'packages/client-base/src/known-cluster.ts',
    '!(isGone && this.#given.includes(source.url))',
    '!isGone',
  ),
  'client-leaves-a-living-cluster': by(
    'reused address',
    'a client follows a given address into another cluster, while its own can still be reached',
    'packages/client-base/src/known-cluster.ts',
    '!(isGone && this.#given.includes(source.url))',
    '!this.#given.includes(source.url)',
  ),
  'moved-witness-ignored': by(
    'rollback before a move',
    'a rolled-back node does not believe a member that has moved since the snapshot',
    verdict,
    "isNamed && place !== 'elsewhere'",
    "isNamed && place !== 'elsewhere' && place !== 'moved'",
  ),
  'empty-disk-from-anywhere': by(
    'new cluster',
    "an empty disk takes a member's place from any address",
    handshakes,
    'if (address === undefined) return false;',
    'if (address === undefined) return false;\n    if (nodeId > 0) return true;',
  ),
  'second-bootstrap': by(
    'wiped initial voters',
    'empty nodes bootstrap a cluster, although a member of theirs has dialled them',
    engine('group/group'),
    'if (historyId === 0 && ASKS_FOR_VOTE.has(message.kind) && this.#isBootstrappedElsewhere) return;',
    '',
  ),
  'existing-cluster-forgotten': by(
    'wiped initial voters',
    'an empty node forgets at a restart that its cluster exists',
    engine('identity/cluster-identity'),
    'this.#keeper.change({ claimedBy: by });\n    this.#keeper.write();',
    'this.#keeper.change({ claimedBy: by });',
  ),
  'single-node-grows': by(
    'grown single node',
    'the only voter of the options gets a peer, and would still bootstrap on an empty folder',
    engine('recovery/only-voter'),
    'if (peer === undefined) return;',
    'if (peer === undefined || groupIdx >= 0) return;',
  ),
  'bootstrap-beside-checkpoints': by(
    'lost logs',
    'nodes that have lost their logs bootstrap a cluster beside their checkpoints',
    node('start/fixed-nodes'),
    'if (hasCheckpoints) return',
    'if (hasCheckpoints && nodes.length === 0) return',
  ),
  'fixed-nodes-not-asked': by(
    'pending repair',
    'a node with fixed nodes applies a pending repair, although the lost voters answer',
    engine('identity/peer-inquiry'),
    'new Map([...first, ...second])',
    'new Map([...first, ...second].slice(0, 0))',
  ),
  'copy-stops-production': by(
    'repaired clone',
    'a repaired copy tells production that it has taken its place',
    engine('identity/cluster-identity'),
    'return { ...affiliation, copyId };',
    'return { ...affiliation, copyId, repairedIds };',
  ),
  'master-version-repeated': by(
    'repaired clone',
    'after a repair, the version of a master is still the instance of its record',
    engine('group/replica-options'),
    'group.view.configuration.formerEras !== undefined;',
    'group.view.configuration.formerEras?.length === 0;',
  ),
  'rolled-back-node-votes': by(
    'rolled-back majority',
    'a node that was shown its rollback goes on with the peers that do not know',
    handshakes,
    "if (fate !== 'keep' && evidence !== undefined) ownDisk.shown(peer.nodeId, evidence, cluster.affiliation);",
    '',
  ),
  'rollback-forgotten': by(
    'rolled-back majority',
    'a node forgets at a restart that its disk was rolled back',
    engine('identity/node-record'),
    'this.#past = record.past ?? {};',
    'this.#past = { ...record.past, rolledBack: undefined };',
  ),
  'copies-serve-before-they-are-told': by(
    'rolled-back majority',
    'nodes that start work with each other before they have tried to reach the rest',
    engine('identity/first-dials'),
    'node.storage.created ? undefined : new Map()',
    'undefined',
  ),
  'copy-outruns-the-evidence': by(
    'copy that runs on',
    'a copy is let in once its counters have passed those of the original',
    engine('identity/disk-history'),
    'return isAnother || ',
    'return ',
  ),
  'rebuild-without-quorum': by(
    'rolled-back majority',
    'a node gives up its rolled-back disk although the others have no quorum',
    handshakes,
    '!isUp(nodeId) && host.groupThatNeeds(nodeId) === undefined',
    '!isUp(nodeId)',
  ),
  'clone-stops-its-original': by(
    'cloned cluster',
    "a node believes what any process has seen of its disk, even a peer's clone",
    verdict,
    'return isRealMember && !isCopy && !isStranger(facts);',
    'return !isStranger(facts);',
  ),
  'first-disk-keeps-its-place': by(
    'returning computer',
    'a former disk that has connected first keeps the bound one out',
    handshakes,
    'return { rank: this.#rank(greeted) };',
    'return { rank: 0 };',
  ),
} satisfies Record<string, PlantedBug>;
