/** A client of the store. It runs the command in its arguments, and prints the answer as JSON. */

// Outside this workspace, import these from 'gaios/client'.
import { CallError, connect } from '@gaios/client-base';
import { changesOf, rename, shardOf } from './calls.ts';
import { encode } from './v2/operations.ts';

const USAGE = `commands:
  get KEY
  put KEY VALUE [VERSION]
  append KEY VALUE [VERSION]
  delete KEY [VERSION]
  rename KEY NEW_KEY
  watch BUCKET/PREFIX [AFTER]`;

const [command = '', key, ...rest] = process.argv.slice(2);
const hasValue = ['put', 'append', 'rename'].includes(command);
const value = hasValue ? rest.shift() : undefined;
const isValid = hasValue ? value !== undefined : ['get', 'delete', 'watch'].includes(command);
if (!isValid || key === undefined || !/^\d{1,15}$/.test(rest[0] ?? '0')) {
  console.error(USAGE);
  process.exit(2);
}
const number = rest[0] === undefined ? undefined : Number(rest[0]);
const append = command === 'append';
const print = (answer: unknown): void => console.log(JSON.stringify(answer));

const addresses = (process.env['GAIOS_CLIENTS'] ?? '127.0.0.1:7301').split(',');
const client = await connect(addresses, { token: process.env['GAIOS_TOKEN'] }).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
const shard = shardOf(client, key);
try {
  if (command === 'get') print(await shard.read(key));
  else if (command === 'rename') print(await rename(client, key, value as string));
  else if (command === 'watch')
    for await (const change of changesOf(client, key, { after: number })) print(change);
  else
    print(
      await shard.propose(encode({ key, value, append, ifVersion: number }), { minVersion: append ? 2 : 1 }),
    );
} catch (error) {
  if (!(error instanceof CallError)) throw error;
  console.error(`${error.code}: ${error.message}`);
  process.exitCode = 1;
}
await client.close();
