/** `gaios ready`: checks whether nodes are serving, or may be stopped without loss of service. For rolling restarts. */

import { setTimeout as sleep } from 'node:timers/promises';
import { printable } from '@gaios/sm-base';
import { Option } from 'commander';
import type { Readiness } from '@gaios/engine/internal';
import type { AdminClient } from '../admin/client.ts';
import { finishAdmin, namedClients, type AdminFlags } from '../admin/options.ts';
import { jsonLine, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import { waitOption } from '../parse.ts';

interface Flags extends AdminFlags {
  readonly forRestart?: true;
  readonly forTraffic?: true;
  /** ms. */
  readonly wait: number;
}

interface Look {
  readonly admin: string;
  readonly ready: boolean;
  readonly reasons: readonly string[];
}

/** Time between two requests, ms. */
const LOOK_EVERY_MS = 250;
/** A node that does not answer in time is not ready. The limit is the rest of `--wait`, within these bounds, ms. */
const LOOK_MS_MAX = 10_000;
const LOOK_MS_MIN = 2_000;

export const registerReady: Register = (parent, io) => {
  const command = parent
    .command('ready')
    .description('check that all named nodes are serving; exit code 0 if they are, else 1')
    .option('--for-restart', 'also check that each node can be stopped without loss of service')
    .addOption(
      new Option('--for-traffic', 'ignore faults that all replicas of a group share').conflicts('forRestart'),
    )
    .addOption(waitOption('for the nodes to become ready'))
    .action(async (flags: Flags) => {
      const clients = namedClients(flags, io);
      const untilMs = performance.now() + flags.wait;
      for (;;) {
        const timeout = Math.min(LOOK_MS_MAX, Math.max(LOOK_MS_MIN, untilMs - performance.now()));
        const looks = await Promise.all(clients.map((client) => look(client, flags, timeout)));
        const isReady = looks.every(({ ready }) => ready);
        if (isReady || performance.now() >= untilMs) {
          io.out(flags.json ? jsonLine({ nodes: looks }) : looks.map(lineOf).join(''));
          if (!isReady) throw new CliError('', { exit: 'told' });
          return;
        }
        await sleep(LOOK_EVERY_MS, undefined, { signal: io.signal });
      }
    });
  finishAdmin(
    command,
    'gaios ready --admin 127.0.0.1:7201 --for-restart --wait 60 && systemctl restart my-service',
    'gaios ready --admin 127.0.0.1:7201 --for-traffic --wait 60',
  );
};

const look = async (client: AdminClient, flags: Flags, timeout: number): Promise<Look> => {
  const { address: admin } = client;
  try {
    const { ready, reasons } = await readinessOf(client, flags, timeout);
    return { admin, ready, reasons: reasons.map(({ code, text }) => `${code}: ${text}`) };
  } catch (error) {
    if (!(error instanceof CliError) || error.exit !== 'unreachable') throw error;
    return { admin, ready: false, reasons: [error.message] };
  }
};

const readinessOf = async (client: AdminClient, flags: Flags, timeout: number): Promise<Readiness> => {
  // Without `forRestart`, the node would not ask for credentials, and so would give no reasons.
  const query = `forRestart=${flags.forRestart ? 1 : 0}`;
  const traffic = flags.forTraffic ? '&forTraffic=1' : '';
  return client.get('/ready', { query: query + traffic, also: [503], timeout });
};

const lineOf = ({ admin, ready, reasons }: Look): string =>
  ready
    ? `${admin} is ready\n`
    : `${admin} is not ready\n${reasons.map((reason) => `  ${printable(reason)}\n`).join('')}`;
