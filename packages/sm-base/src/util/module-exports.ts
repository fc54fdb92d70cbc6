/** Finds what a module exports, whatever its form. A hook that went unnoticed would let everybody in. */

export type Exports = Readonly<Record<string, unknown>>;

type Refusal = (why: string) => Error;

export const CLIENT_HOOKS = ['authenticate', 'authorize'] as const;
const OTHERS = ['machines', 'stateMachines', 'start', 'performers', 'threads'] as const;

const hasProperties = (value: unknown): value is Exports =>
  (typeof value === 'object' && value !== null) || typeof value === 'function';

/**
 * The namespace, and what lies below its `default`. Node.js puts `module.exports` there, and repeats in the namespace only
 * the names that it can see in the source text. A transpiled `export default` is one level deeper.
 */
const layersOf = (layer: unknown, above: readonly Exports[] = []): readonly Exports[] =>
  hasProperties(layer) && !above.includes(layer) ? layersOf(layer['default'], [...above, layer]) : above;

/** An instance has its methods in its prototype. The static methods of a class are not exports. */
const read = (layer: Exports, key: string): unknown =>
  typeof layer === 'function' && !Object.keys(layer).includes(key) ? undefined : layer[key];

const hookOf = (
  layers: readonly Exports[],
  key: (typeof CLIENT_HOOKS)[number],
  refusal: Refusal,
): unknown => {
  const refuse = (why: string): never => {
    throw refusal(why);
  };
  const owners = layers.filter((layer) => read(layer, key) !== undefined);
  const [hook, other] = new Set(owners.map((layer) => layer[key]));
  if (other !== undefined) refuse(`the module exports \`${key}\` twice, with different values; remove one`);
  // The innermost owner is the object on which it was written, and a method may need that as `this`.
  if (hook !== undefined) return typeof hook === 'function' ? hook.bind(owners.at(-1)) : hook;
  const names = layers.flatMap((layer) => (typeof layer === 'function' ? [(layer as () => void).name] : []));
  if (names.includes(key)) refuse(`\`${key}\` is the default export; export it by its name`);
  const isMisspelt = key === 'authorize' && layers.some((layer) => typeof layer['authorise'] === 'function');
  return isMisspelt ? refuse('the export `authorise` must be named `authorize`') : undefined;
};

export interface ModuleExports {
  /** The exports that Gaios knows by name. Their types are not checked. */
  readonly named: Readonly<Record<(typeof CLIENT_HOOKS | typeof OTHERS)[number] | 'expose', unknown>>;
  /** All exports, each once. */
  readonly values: readonly unknown[];
  /** The export of any name, or undefined. */
  readonly find: (key: string) => unknown;
}

/** For the module of a server, and for a release. */
export const exportsOf = (namespace: unknown, refusal: Refusal): ModuleExports => {
  const layers = layersOf(namespace);
  // With `Node.run`, the hooks and `expose` are fields of `clients`.
  const withClients = [...layers, ...layers.map((layer) => read(layer, 'clients')).filter(hasProperties)];
  const first = (key: string, among = layers): unknown =>
    among.find((layer) => Object.keys(layer).includes(key) && layer[key] !== undefined)?.[key];
  const named = Object.fromEntries([
    ...CLIENT_HOOKS.map((key) => [key, hookOf(withClients, key, refusal)]),
    ...OTHERS.map((key) => [key, first(key)]),
    ['expose', first('expose', withClients)],
  ]) as ModuleExports['named'];
  return {
    named,
    find: (key) => first(key),
    values: [...new Set(layers.flatMap((layer) => Object.values(layer)))],
  };
};
