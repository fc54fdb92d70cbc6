/**
 * Finds a member whose calls a new version would lead to other groups (docs/typed/keys.md, "Changing a key function"). It compares the
 * texts of the key functions, and their keys for sample calls. Those show a change in a schema, or in code that a function calls.
 * The verdict only makes a version wait for an operator, and never decides what an entry does.
 */

import { decodeValue, encodeValue } from '@gaios/codec';
import { isThenable } from '@gaios/sm-base/internal';
import type { Definition } from './definition.ts';

/** Changed by the usual ways to normalize a key: case, spacing, accents, a prefix, a domain, leading zeros. */
const TEXTS = [
  ' Ann E\u0301ß/Shop-07:X_y ',
  'Ann.Lee+07@Example.COM',
  'Shop-07',
  'Shop',
  'ann',
  '007',
  '0F8FAD5B-D9CB-469F-A165-70867728950E',
  '0f8fad5b-d9cb-469f-a165-70867728950e',
];
const NUMBERS = [7, 1_234_567];
const DEPTH_MAX = 4;

interface JsonSchema {
  readonly type?: unknown;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly items?: JsonSchema;
  readonly prefixItems?: readonly JsonSchema[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly format?: string;
}

const BY_FORMAT: Readonly<Record<string, string>> = {
  email: TEXTS[1]!,
  uuid: TEXTS[6]!,
  uri: 'https://Example.COM/Shop',
  date: '2020-02-03',
  'date-time': '2020-02-03T04:05:06Z',
};

/** A value that the schema is likely to accept. */
const sampleOf = (schema: JsonSchema, text: string, depth = 0): unknown => {
  const inner = (each: JsonSchema): unknown =>
    depth < DEPTH_MAX ? sampleOf(each, text, depth + 1) : undefined;
  const [choice] = schema.anyOf ?? schema.oneOf ?? [];
  if (choice !== undefined) return inner(choice);
  if ('const' in schema || schema.enum !== undefined) return schema.const ?? schema.enum?.[0];
  const [type] = [schema.type].flat();
  if (type === 'object')
    return Object.fromEntries(
      Object.entries(schema.properties ?? {}).map(([name, each]) => [name, inner(each)]),
    );
  if (type === 'array') return (schema.prefixItems ?? [schema.items ?? {}]).map(inner);
  if (type === 'integer' || type === 'number')
    return Math.min(Math.max(1_234_567 + text.length, schema.minimum ?? 0), schema.maximum ?? Infinity);
  return type === 'boolean' ? true : (BY_FORMAT[schema.format ?? ''] ?? text);
};

/** `undefined` if the user's code throws, as it may for any sample. */
const attempted = <T>(run: () => T): T | undefined => {
  try {
    return run();
  } catch {
    return undefined;
  }
};

const jsonSchemaOf = (definition: Definition, name: string): JsonSchema | undefined =>
  attempted(() => {
    const { schema } = definition.members.get(name) as { schema?: Record<string, { jsonSchema?: unknown }> };
    const converter = schema?.['~standard']?.jsonSchema as { input(options: object): JsonSchema } | undefined;
    return converter?.input({
      target: 'draft-2020-12',
      libraryOptions: { unrepresentable: 'any', errorMode: 'ignore' },
    });
  });

/** An object with this text in every field, for a caller, and for an argument whose fields are unknown. */
const filledWith = (text: string): object =>
  new Proxy({}, { get: (_, field) => (typeof field === 'string' ? text : undefined) });

const keyOf = (definition: Definition, name: string, argument: unknown, text: string): unknown =>
  attempted(() => {
    const key = definition.keyFunctions.get(name)!.derive(argument, { caller: filledWith(text) });
    if (isThenable(key)) key.then(undefined, () => {});
    return key;
  });

/** A schema that awaits may ask some service, so it gets no further sample. */
const awaiting = new WeakSet<object>();

/** The key of a whole call, whose argument passes the schema first. */
const keyOfCall = (definition: Definition, name: string, input: unknown, text: string): unknown =>
  attempted(() => {
    const member = definition.members.get(name) as { kind: 'command' | 'view' | 'feed' };
    if (awaiting.has(member)) return undefined;
    const output = definition.check(member.kind, name, encodeValue(input));
    if (!isThenable(output)) return keyOf(definition, name, decodeValue(output), text);
    awaiting.add(member);
    return void output.then(undefined, () => {});
  });

const givesOtherKeys = (old: Definition, next: Definition, name: string): boolean => {
  // The new schema may require a field that the old one drops, and the reverse.
  const schemas = [jsonSchemaOf(old, name), jsonSchemaOf(next, name)].filter((each) => each !== undefined);
  const differs = (keyBy: (definition: Definition) => unknown): boolean => {
    const [before, now] = [keyBy(old), keyBy(next)];
    return typeof before === 'string' && typeof now === 'string' && before !== now;
  };
  return TEXTS.some((text) => {
    const inputs = [
      undefined,
      text,
      ...NUMBERS,
      ...schemas.map((each) => attempted(() => sampleOf(each, text))),
    ];
    return (
      inputs.some((input) => differs((each) => keyOfCall(each, name, input, text))) ||
      differs((each) => keyOf(each, name, filledWith(text), text))
    );
  });
};

const stemOf = (name: string): string => name.replace(/\d+$/, '');

/**
 * The text of an arrow function, without the numbers that a bundler has given to its parameters. As soon as any module has
 * a `user` at its top level, `({ user }) => user` becomes `({ user: user2 }) => user2`. The names of fields keep their numbers.
 */
const unnumbered = (text: string): string => {
  const head = text.slice(0, Math.max(0, text.indexOf('=>')));
  // Within braces, only a name after a colon is not also that of a field.
  const bound = head.replaceAll(
    /\{[^{}]*\}/g,
    (fields) => ` ${fields.match(/:\s*[\w$]+/g)?.join(' ') ?? ''} `,
  );
  const parameters = new Set(bound.match(/[\w$]+/g));
  // Parameters that differ only in their numbers must stay apart.
  const all = head.match(/[\w$]+(?![\w$:])/g) ?? [];
  if (new Set(all.map(stemOf)).size < all.length) return text;
  return text
    .replaceAll(/(?<![\w$.'"])[a-z_$][\w$]*(?![\w$:])/gi, (name) =>
      parameters.has(name) ? stemOf(name) : name,
    )
    .replaceAll(/([{,]\s*)([\w$]+):\s*\2(?=\s*[,}=])/g, '$1$2');
};

/** The verdicts so far, by the old and the new class. Each group asks for them, and so does each status. */
const verdicts = new WeakMap<object, WeakMap<object, readonly string[]>>();

/** Why the new version needs an operator's consent. Undefined if no key function has changed, or there is only one group. */
export const changedKeys = (old: Definition, next: Definition): string | undefined => {
  if (next.groups < 2) return undefined;
  const known = verdicts.get(old.machine.constructor) ?? new WeakMap<object, readonly string[]>();
  const hasChanged = (name: string): boolean => {
    const before = old.keyFunctions.get(name);
    if (before === undefined) return false;
    const { text } = next.keyFunctions.get(name)!;
    return unnumbered(before.text) !== unnumbered(text) || givesOtherKeys(old, next, name);
  };
  const names = known.get(next.machine.constructor) ?? [...next.keyFunctions.keys()].filter(hasChanged);
  verdicts.set(old.machine.constructor, known.set(next.machine.constructor, names));
  if (names.length === 0) return undefined;
  return (
    `the key of ${names.map((name) => `${next.name}.${name}`).join(' and ')} is derived in another way. ` +
    'No data moves, so a call whose key changes may reach a group that does not have its data'
  );
};
