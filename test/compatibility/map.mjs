/** A node with the map: `map.mjs CHECKOUT OPTIONS`. It was written against 0.9.0. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { serveParent } from './parent.mjs';

const [checkout, optionsJson] = process.argv.slice(2);

const require = createRequire(join(checkout, 'packages/cli/package.json'));
const load = (name) => import(pathToFileURL(require.resolve(name)).href);
const { MapMachine, ReplicatedMap } = await load('@gaios/recipes');
const { Node } = await load('gaios');

const node = await Node.run({ ...JSON.parse(optionsJson), stateMachines: () => [new MapMachine()] });
serveParent(node, { map: (name, ...rest) => new ReplicatedMap(node)[name](...rest) });
