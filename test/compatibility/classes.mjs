/** A node with the option `machines`, or with the classes that the module `classes` exports: `classes.mjs CHECKOUT OPTIONS`. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { serveParent } from './parent.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { classes, ...options } = JSON.parse(optionsJson);
const load = (path) => import(pathToFileURL(path).href);
const { Node } = await load(join(checkout, 'packages/node/dist/index.js'));

const exported = classes === undefined ? [] : Object.values(await load(classes));
const directory = join(options.dataDir, 'machines');
const node = await Node.run({
  ...options,
  stateMachines: () => exported.map((Class) => new Class({ directory })),
});
serveParent(node, {
  ask: (smId, name, ...argument) => node.machine(smId)[name](...argument),
  keyed: (smId, key, method, argument) => node.keyed(smId, key)[method](argument),
});
