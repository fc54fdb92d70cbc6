/** Gives a command a handle or a recipe on a connected client, and turns the client's errors into exit codes. */

import { once } from 'node:events';
import type { Addresses, BaseClient, ConnectOptions } from '@gaios/client-base/internal';
import type { HandleOptions } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { partsOf, usage, type CallFlags } from './options.ts';
import { CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';

export type Connect<Client = BaseClient> = (addresses: Addresses, options: ConnectOptions) => Promise<Client>;
type Open<Client, Opened> = (client: Client, where: HandleOptions) => Opened;

/** Closes the client at the end, which gives back whatever it holds. */
export const withClient = async <Client extends BaseClient, Opened>(
  connect: Connect<Client>,
  open: Open<Client, Opened>,
  flags: CallFlags,
  io: CliIo,
  use: (it: Opened) => Promise<void>,
): Promise<void> => {
  const client = await connected(connect, flags, io);
  try {
    await use(opened(open, client, flags));
  } catch (error) {
    if (!(error instanceof GaiosError) || error.outcome !== 'unknown') throw error;
    const { code, message, facts, outcome } = error;
    const text = `${message}. The change may have been made: check before you repeat the command`;
    throw new CliError(text, { exit: 'unknown', code, facts, outcome });
  } finally {
    await client.close();
  }
};

const connected = async <Client extends BaseClient>(
  connect: Connect<Client>,
  flags: CallFlags,
  io: CliIo,
): Promise<Client> => {
  const { urls, tls, token, signal, timeoutMs } = partsOf(flags, io);
  // The client would take a token file that is missing for an outage.
  token();
  if (signal.aborted) throw new CliError('interrupted');
  const connecting = connect(urls, { token, tls, timeoutMs });
  const client = await Promise.race([connecting, once(signal, 'abort').then(() => undefined)]).catch(
    notConnected,
  );
  if (client !== undefined) return client;
  connecting.then((late) => late.close()).catch(() => {});
  throw new CliError('interrupted');
};

const notConnected = (error: unknown): never => {
  if (!(error instanceof GaiosError) || !['UNAVAILABLE', 'CONNECTION_REFUSED'].includes(error.code))
    throw error;
  const advice = error.message.includes('HTTP 426') ? '. The port speaks TLS: use --tls-ca, or https://' : '';
  throw new CliError(error.message + advice, { exit: 'unreachable', code: error.code });
};

const opened = <Client, Opened>(
  open: Open<Client, Opened>,
  client: Client,
  { key, groups, group }: CallFlags,
): Opened => {
  try {
    return open(client, { key, groups, groupIdx: group } as HandleOptions);
  } catch (error) {
    if (!(error instanceof GaiosError) || error.code !== 'INVALID_ARGUMENT') throw error;
    if (key === undefined) throw usage('the machine is spread over several groups: choose one with --key');
    throw groups === undefined ? usage('--key chooses a group, and also needs --groups') : error;
  }
};
