/** Gaios's side of `bench shop`: the project of `gaios init --template sqlite`, unchanged, on three nodes. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { connect } from '@gaios/client';
import { startGaiosServers } from '../clients/gaios-servers.ts';
import type { Build } from '../harness/builds.ts';
import { orStop } from '../harness/turns.ts';
import { freePorts, TOKEN } from '../harness/work-dir.ts';
import type { FromAfar } from '../peers/relay.ts';
import type { Servers } from '../peers/servers.ts';
import { INSTALLED_COMMAND } from '../start/install.ts';
import { emailOf, hashToken, PRODUCTS, tokenOf } from './data.ts';

const SIGN_UPS_AT_ONCE = 200;

interface Staff {
  addProducts(rows: typeof PRODUCTS): Promise<unknown>;
  signUp(account: { email: string; passwordHash: string }): Promise<number>;
  openSession(session: { tokenHash: string; accountId: number }): Promise<unknown>;
}

/** Uses the client port, because the routes would hash a password for each user. */
const fill = async (address: string, users: number): Promise<void> => {
  const client = await connect(address, { token: TOKEN, timeoutMs: 60_000 });
  const shop = client.machine(1) as unknown as Staff;
  let next = 0;
  const signUp = async (): Promise<void> => {
    for (let user = next++; user < users; user = next++) {
      const accountId = await shop.signUp({ email: emailOf(user), passwordHash: 'none' });
      await shop.openSession({ tokenHash: hashToken(tokenOf(user)), accountId });
    }
  };
  try {
    await shop.addProducts(PRODUCTS);
    await Promise.all(Array.from({ length: SIGN_UPS_AT_ONCE }, signUp));
  } finally {
    await client.close();
  }
};

export const startGaiosShop = async (
  build: Build,
  project: string,
  parentFolder: string,
  users: number,
  fromAfar: FromAfar,
  flags: Readonly<Record<string, string>> = {},
): Promise<{ servers: Servers; ports: number[] }> => {
  const ports = await freePorts(3);
  const { servers, address } = await startGaiosServers(
    { ...build, programOf: (module) => module },
    parentFolder,
    pathToFileURL(join(project, 'src/server.ts')),
    flags,
    {
      fromAfar,
      command: join(project, INSTALLED_COMMAND),
      variablesOf: (at) => ({ API_HOST: '127.0.0.1', API_PORT: String(ports[at]) }),
    },
  );
  for (const port of ports) await servers.untilHttp(port);
  await orStop(servers, fill(address, users));
  return { servers, ports };
};
