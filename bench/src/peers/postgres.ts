/**
 * A new PostgreSQL on loopback: a primary and two standbys. A commit is answered once the primary and one of the standbys
 * have synced it. The password is random, because a superuser can run programs.
 */

import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, chownSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Plan } from '../harness/plan.ts';
import { leftOut, packageVersion, programVersion } from '../harness/programs.ts';
import { orStop } from '../harness/turns.ts';
import { freePorts } from '../harness/work-dir.ts';
import { connectPostgres, USER, type PostgresAddress } from './postgres-client.ts';
import { oneZone, type FromAfar } from './relay.ts';
import { Servers, type Owner } from './servers.ts';

const STANDBYS = ['standby1', 'standby2'];

const SETTINGS = {
  listen_addresses: '127.0.0.1',
  unix_socket_directories: '',
  fsync: 'on',
  synchronous_commit: 'on',
  synchronous_standby_names: `ANY 1 (${STANDBYS.join(', ')})`,
  // All data stay in memory, and the size of the log forces no checkpoint during a run.
  shared_buffers: '256MB',
  max_wal_size: '8GB',
};

/** PostgreSQL refuses to run as root. */
const ownerOf = (): Owner | undefined => {
  if (process.getuid?.() !== 0) return undefined;
  const idOf = (flag: string): number => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return { uid: idOf('-u'), gid: idOf('-g') };
};

/** Asks the primary for one value. */
const valueOf = async (address: PostgresAddress, query: string): Promise<unknown> => {
  const client = await connectPostgres(address);
  try {
    return Object.values((await client.query(query)).rows[0] ?? {})[0];
  } finally {
    await client.end();
  }
};

/** The PostgreSQL that the user has named, if any, and what the report says about it. */
export const postgresOf = (
  plan: Pick<Plan, 'peers' | 'alone'>,
): { peer?: { program: string; packages: string }; remarks: string[] } => {
  const { postgres: program, pg: packages } = plan.peers;
  if (program === undefined || packages === undefined)
    return { remarks: leftOut(plan, 'PostgreSQL', ['postgres', 'pg']) };
  const remark = `PostgreSQL ${programVersion(program)}: a primary and two standbys with quorum commit, asked through pg ${packageVersion(packages, 'pg')}.`;
  return { peer: { program, packages }, remarks: [remark] };
};

/** `initdb` and `pg_basebackup` must be beside `program`. */
export const startPostgres = async (
  program: string,
  packages: string,
  parentFolder: string,
  fromAfar: FromAfar = oneZone,
): Promise<{ servers: Servers; address: PostgresAddress }> => {
  const owner = ownerOf();
  // After SIGKILL, its other processes and its shared memory would stay behind.
  const servers = new Servers(parentFolder, { owner, stopSignal: 'SIGQUIT' });
  const [port = 0, ...standbyPorts] = await freePorts(1 + STANDBYS.length);
  const address = { packages, port, password: randomBytes(16).toString('hex') };
  const pathOf = (name: string): string => join(servers.folder, name);
  const tool = (name: string): string => join(dirname(realpathSync(program)), name);
  const writeSecret = (name: string, text: string): string => {
    writeFileSync(pathOf(name), `${text}\n`, { mode: 0o600 });
    if (owner !== undefined) chownSync(pathOf(name), owner.uid, owner.gid);
    return pathOf(name);
  };
  const start = async (): Promise<void> => {
    const login = [
      '--username',
      USER,
      '--auth=scram-sha-256',
      '--pwfile',
      writeSecret('password', address.password),
    ];
    await servers.run(tool('initdb'), [
      '--pgdata',
      pathOf('primary'),
      '--no-locale',
      '--encoding=UTF8',
      ...login,
    ]);
    const lines = Object.entries(SETTINGS).map(([name, value]) => `${name} = '${value}'\n`);
    appendFileSync(pathOf('primary/postgresql.conf'), lines.join(''));
    servers.spawn(program, ['-D', pathOf('primary'), '-p', String(port)]);
    await servers.until('PostgreSQL answers', async () => (await valueOf(address, 'SELECT true')) === true);
    const passfile = writeSecret('passfile', `*:*:*:${USER}:${address.password}`);
    for (const [at, name] of STANDBYS.entries()) {
      const source = `host=127.0.0.1 port=${await fromAfar(port)} user=${USER} passfile='${passfile}'`;
      const copy = [
        '--dbname',
        source,
        '--pgdata',
        pathOf(name),
        '--checkpoint=fast',
        '--write-recovery-conf',
      ];
      await servers.run(tool('pg_basebackup'), copy);
      // The primary knows a standby by its `cluster_name`.
      servers.spawn(program, ['-D', pathOf(name), '-p', String(standbyPorts[at]), `--cluster_name=${name}`]);
    }
    const inQuorum = "SELECT count(*)::integer FROM pg_stat_replication WHERE sync_state = 'quorum'";
    await servers.until(
      'both standbys belong to the quorum',
      async () => (await valueOf(address, inQuorum)) === STANDBYS.length,
    );
  };
  await orStop(servers, start());
  return { servers, address };
};
