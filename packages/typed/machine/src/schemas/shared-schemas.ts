/**
 * Lets the objects of a released class share the schemas that are written in its fields, which are most of a group's heap
 * (docs/internals/machines.md, "Releases"). The expression of a field sees its object only through `this`, `super` or `eval`.
 * So a schema that is written without them is as good as a constant of the module. Any other stays with its object.
 */

import { Script } from 'node:vm';
import type { Schema } from '@gaios/schemas/internal';

type Members = ReadonlyMap<string, object>;

/** The start of `add = this.command(…`, up to the schema. */
const FIELD = /(?<![\w$#])(\.?)([\w$]+)\s*=\s*this\.(?:command|view)\(/g;
const OWN_OBJECT = /\b(?:this|super|eval)\b/g;

/** The first object of each class provides the schemas. So all objects must be constructed under the same clock. */
export class SharedSchemas {
  readonly #byClass = new WeakMap<object, ReadonlyMap<string, Schema>>();

  /** Call it right after the object was constructed. @throws GaiosError INVALID_ARGUMENT if its members are invalid */
  giveTo({ machine, members }: { readonly machine: object; readonly members: Members }): void {
    let schemas = this.#byClass.get(machine.constructor);
    if (schemas === undefined)
      this.#byClass.set(machine.constructor, (schemas = schemasWithoutObject(machine.constructor, members)));
    for (const [name, schema] of schemas) Object.assign(members.get(name) ?? {}, { schema });
  }
}

const schemasWithoutObject = (Class: object, members: Members): Map<string, Schema> => {
  const schemas = new Map<string, Schema>();
  const texts = textsOfClasses(Class);
  const all = texts.join('\n');
  for (const [name, source] of sourcesOfFields(texts)) {
    const { schema, handler } = (members.get(name) ?? {}) as { schema?: Schema; handler?: object };
    if (schema === undefined || handler === undefined) continue;
    const text = textOf(handler);
    // If the handler is written twice, the member may come from a helper that has replaced this field.
    if (all.indexOf(text) !== all.lastIndexOf(text)) continue;
    // The schema ends where the handler begins. That also shows that the member comes from this field.
    const end = source.indexOf(text);
    // `@` is an error in code, but not in a string or a comment.
    if (end > 0 && parses(`[${source.slice(0, end).replaceAll(OWN_OBJECT, '@')}]`)) schemas.set(name, schema);
  }
  return schemas;
};

/** The source of the class, and then those of its bases. */
const textsOfClasses = (Class: unknown): string[] =>
  typeof Class === 'function' ? [textOf(Class), ...textsOfClasses(Object.getPrototypeOf(Class))] : [];

/** For each field of the classes that defines a command or a view: the source text from its first argument on, or else ''. */
const sourcesOfFields = (texts: readonly string[]): Map<string, string> => {
  const sources = new Map<string, string>();
  for (const text of texts) {
    const found = [...text.matchAll(FIELD)];
    // Only a field can be made static. An assignment in a constructor could see the object in a variable.
    const asStatic = text.replaceAll(FIELD, (start, dot) => (dot === '' ? `static ${start}` : start));
    const areFields = found.length > 0 && parses(`(${asStatic})`);
    for (const { 0: start, 1: dot, 2: name = '', index } of found) {
      const isOnlyField = areFields && dot === '' && !sources.has(name);
      sources.set(name, isOnlyField ? text.slice(index + start.length) : '');
    }
  }
  return sources;
};

const textOf = (given: object): string => Function.prototype.toString.call(given);

const parses = (code: string): boolean => {
  try {
    void new Script(code);
    return true;
  } catch {
    return false;
  }
};
