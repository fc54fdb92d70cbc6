/** A client of the store. It runs the command in its arguments, and prints the answer as JSON. */

import { connect } from '@gaios/client';
import { encode } from './operations.ts';
import { SHARD } from './server.ts';

const [command = '', key, ...rest] = process.argv.slice(2);
const value = command === 'put' ? rest.shift() : undefined;
const [version] = rest;
const isValid = command === 'put' ? value !== undefined : ['get', 'delete'].includes(command);
if (!isValid || key === undefined || !/^\d{1,15}$/.test(version ?? '0')) {
  console.error('commands: put KEY VALUE [VERSION], delete KEY [VERSION], get KEY');
  process.exit(2);
}
const write = { key, value, ifVersion: version === undefined ? undefined : Number(version) };

const client = await connect((process.env['GAIOS_CLIENTS'] ?? '127.0.0.1:7301').split(','));
const shard = client.stateMachine(SHARD, { key });
console.log(JSON.stringify(await (command === 'get' ? shard.read(key) : shard.propose(encode(write)))));
await client.close();
