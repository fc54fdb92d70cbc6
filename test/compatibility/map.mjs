/** A node with the map, or with `url` a client of it: `map.mjs CHECKOUT OPTIONS`. It was written against 0.9.0. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { answerParent, serveParent } from './parent.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { url, ...options } = JSON.parse(optionsJson);

const require = createRequire(join(checkout, 'packages/cli/package.json'));
const load = (name) => import(pathToFileURL(require.resolve(name)).href);
const { MapMachine, ReplicatedMap } = await load('@gaios/recipes');
const methodsOf = (caller) => ({ map: (name, ...rest) => new ReplicatedMap(caller)[name](...rest) });

if (url === undefined) {
  const { Node } = await load('gaios');
  const node = await Node.run({ ...options, stateMachines: () => [new MapMachine()] });
  serveParent(node, methodsOf(node));
} else {
  const { connect } = await load('@gaios/client');
  answerParent(methodsOf(await connect(url, options)));
}
