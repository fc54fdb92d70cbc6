/** Three members of etcd on loopback, with their defaults unless `tuning` has flags. Writes are synced. */

import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { freePorts } from '../harness/work-dir.ts';
import { oneZone, type FromAfar } from './relay.ts';
import { Servers } from './servers.ts';

const MEMBERS = [0, 1, 2] as const;

const urlOf = (port: number): string => `http://127.0.0.1:${port}`;

export const startEtcd = async (
  program: string,
  parentFolder: string,
  tuning: Readonly<Record<string, number>> = {},
  fromAfar: FromAfar = oneZone,
): Promise<{ servers: Servers; leaderUrl: string; members: ReadonlyMap<string, ChildProcess> }> => {
  const servers = new Servers(parentFolder);
  const ports = await freePorts(2 * MEMBERS.length);
  const [urls, peerPorts] = [ports.slice(0, MEMBERS.length).map(urlOf), ports.slice(MEMBERS.length)];
  const peerUrls = (await Promise.all(peerPorts.map(fromAfar))).map(urlOf);
  const members = new Map<string, ChildProcess>();
  for (const at of MEMBERS) {
    const flags = {
      name: `m${at}`,
      'data-dir': join(servers.folder, String(at)),
      'listen-client-urls': urls[at],
      'advertise-client-urls': urls[at],
      'listen-peer-urls': urlOf(peerPorts[at]!),
      'initial-advertise-peer-urls': peerUrls[at],
      'initial-cluster': MEMBERS.map((each) => `m${each}=${peerUrls[each]}`).join(','),
      'initial-cluster-state': 'new',
      logger: 'zap',
      'log-level': 'error',
      ...tuning,
    };
    const member = servers.spawn(
      program,
      Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    );
    members.set(urls[at]!, member);
  }
  let leaderUrl = '';
  await servers.until('etcd has a leader', async () => {
    for (const url of urls) if (await leads(url)) leaderUrl = url;
    return leaderUrl !== '';
  });
  return { servers, leaderUrl, members };
};

/** Uses etcd's JSON gateway. */
export const leads = async (url: string): Promise<boolean> => {
  try {
    const answer = await fetch(`${url}/v3/maintenance/status`, {
      method: 'POST',
      body: '{}',
      signal: AbortSignal.timeout(1_000),
    });
    const status = (await answer.json()) as { leader?: string; header?: { member_id?: string } };
    return status.leader !== undefined && status.leader === status.header?.member_id;
  } catch {
    return false;
  }
};
