/** A client of the store. It runs the command in its arguments, and prints the answer as JSON. */

import { CallError, connect } from '@gaios/client';
import { encode } from './v2/operations.ts';
import { SHARD } from './v2/server.ts';

const [command = '', key, ...rest] = process.argv.slice(2);
const append = command === 'append';
const hasValue = append || command === 'put';
const value = hasValue ? rest.shift() : undefined;
const [version] = rest;
const isValid = hasValue ? value !== undefined : ['get', 'delete'].includes(command);
if (!isValid || key === undefined || !/^\d{1,15}$/.test(version ?? '0')) {
  console.error(
    'commands: put KEY VALUE [VERSION], append KEY VALUE [VERSION], delete KEY [VERSION], get KEY',
  );
  process.exit(2);
}
const write = { key, value, append, ifVersion: version === undefined ? undefined : Number(version) };

const client = await connect((process.env['GAIOS_CLIENTS'] ?? '127.0.0.1:7301').split(','));
const shard = client.stateMachine(SHARD, { key });
const call =
  command === 'get' ? shard.read(key) : shard.propose(encode(write), { minVersion: append ? 2 : 1 });
try {
  console.log(JSON.stringify(await call));
} catch (error) {
  if (!(error instanceof CallError)) throw error;
  console.error(`${error.code}: ${error.message}`);
  process.exitCode = 1;
}
await client.close();
