/**
 * Reads from a source file what the architecture rules need: its imports, the globals and keywords that it uses as
 * values, and certain forms of declaration. The rules work on the syntax tree, so comments, strings and property names
 * do not count.
 */

import { parseSync } from '@swc/core';

export interface Import {
  readonly specifier: string;
  /** It is an `export *`. */
  readonly exportsAll?: boolean;
  /** The compiler erases the import, so it runs no code. */
  readonly typeOnly: boolean;
}

/** A call whose result is dropped, or of which only some fields are taken. */
export interface UnusedResult {
  readonly name: string;
  /** The last name before the dot, if there is one. */
  readonly receiver: string;
  readonly argumentCount: number;
  readonly isAwaited: boolean;
  readonly taken: readonly string[];
}

export interface SourceFile {
  /** The path from the root of the workspace, with slashes. */
  readonly path: string;
  readonly imports: readonly Import[];
  /**
   * Identifiers and `object.property` pairs that are used as values; `.method()` and `name()` for calls; `async` and `await`; `type X`
   * for types.
   */
  readonly uses: ReadonlySet<string>;
  /** What each method uses, by its name. */
  readonly methods: ReadonlyMap<string, ReadonlySet<string>>;
  /** What is used outside of all methods. */
  readonly outside: ReadonlySet<string>;
  readonly forms: ReadonlySet<'default export' | 'enum' | 'namespace'>;
  readonly unusedResults: readonly UnusedResult[];
}

type Syntax = Readonly<Record<string, unknown>>;

interface Facts {
  readonly imports: Import[];
  readonly uses: Set<string>;
  readonly methods: Map<string, Set<string>>;
  readonly forms: Set<'default export' | 'enum' | 'namespace'>;
  readonly unusedResults: UnusedResult[];
}

export const parseSource = (path: string, text: string): SourceFile => {
  const facts: Facts = {
    imports: [],
    uses: new Set(),
    methods: new Map(),
    forms: new Set(),
    unusedResults: [],
  };
  visit(parseSync(text, { syntax: 'typescript', tsx: path.endsWith('.tsx'), target: 'es2022' }), facts);
  const uses = new Set([facts.uses, ...facts.methods.values()].flatMap((each) => [...each]));
  return { path, ...facts, outside: facts.uses, uses };
};

const isSyntax = (value: unknown): value is Syntax => typeof value === 'object' && value !== null;

const visit = (value: unknown, facts: Facts): void => {
  if (Array.isArray(value)) for (const each of value) visit(each, facts);
  else if (isSyntax(value)) visitNode(value, facts);
};

/** The facts that a method notes its uses in. */
const inMethod = ({ key }: Syntax, facts: Facts): Facts => {
  const name = isSyntax(key) && key['type'] === 'PrivateName' ? `#${nameOf(key['id'] ?? key)}` : nameOf(key);
  const uses = facts.methods.get(name) ?? new Set();
  facts.methods.set(name, uses);
  return { ...facts, uses };
};

const visitNode = (node: Syntax, outer: Facts): void => {
  const type = String(node['type']);
  const facts = type === 'ClassMethod' || type === 'PrivateMethod' ? inMethod(node, outer) : outer;
  note[type]?.(node, facts);
  if (node['async'] === true) facts.uses.add('async');
  const names = unvisited[type] ?? [];
  for (const [name, child] of Object.entries(node)) {
    // A property name is not a use of the global with the same name. A computed name is an expression.
    const isName = names.includes(name) && isSyntax(child) && child['type'] !== 'Computed';
    if (!isName) visit(child, facts);
  }
};

/** Children that are names and not expressions. */
const unvisited: Readonly<Record<string, readonly string[]>> = {
  MemberExpression: ['property'],
  SuperPropExpression: ['property'],
  KeyValueProperty: ['key'],
  KeyValuePatternProperty: ['key'],
  MethodProperty: ['key'],
  GetterProperty: ['key'],
  SetterProperty: ['key'],
  ClassMethod: ['key'],
  ClassProperty: ['key'],
  TsPropertySignature: ['key'],
  TsMethodSignature: ['key'],
  TsGetterSignature: ['key'],
  TsTypeReference: ['typeName'],
  ImportSpecifier: ['imported'],
};

const nameOf = (node: unknown): string =>
  isSyntax(node) && typeof node['value'] === 'string' ? node['value'] : '?';

const noteImport = (node: Syntax, facts: Facts): void => {
  if (!isSyntax(node['source'])) return;
  const exportsAll = node['type'] === 'ExportAllDeclaration';
  facts.imports.push({ specifier: nameOf(node['source']), exportsAll, typeOnly: isTypeOnly(node) });
};

/** `import type { … }`, or an import in which every name is marked with `type`. */
const isTypeOnly = (node: Syntax): boolean => {
  const specifiers = Array.isArray(node['specifiers']) ? (node['specifiers'] as Syntax[]) : [];
  const all = specifiers.length > 0 && specifiers.every((specifier) => specifier['isTypeOnly'] === true);
  return node['typeOnly'] === true || all;
};

const noteMember = (node: Syntax, facts: Facts): void => {
  if (isSyntax(node['object']) && node['object']['type'] === 'Identifier') {
    facts.uses.add(`${nameOf(node['object'])}.${nameOf(node['property'])}`);
  } else if (isSyntax(node['object']) && node['object']['type'] === 'MemberExpression') {
    // Also `a.object.property`, but only for deletions and members. `a.process.x` is no use of the global.
    const pair = `${nameOf(node['object']['property'])}.${nameOf(node['property'])}`;
    if (/\.(remove|drop|truncate|install|start|configuration|members|nodeIds|told)$/.test(pair))
      facts.uses.add(pair);
  }
};

const noteCall = (node: Syntax, facts: Facts): void => {
  const { callee } = node;
  if (!isSyntax(callee)) return;
  if (callee['type'] === 'MemberExpression') facts.uses.add(`.${nameOf(callee['property'])}()`);
  if (callee['type'] === 'Identifier') facts.uses.add(`${nameOf(callee)}()`);
  if (callee['type'] !== 'Import') return;
  const [first] = node['arguments'] as Syntax[];
  facts.imports.push({ specifier: nameOf(first?.['expression']), typeOnly: false });
};

/** `new GaiosError('CODE')`, or a subclass. */
const noteError = ({ callee, arguments: all }: Syntax, { uses }: Facts): void => {
  const code = (all as Syntax[] | null)?.[0]?.['expression'];
  if (/^(Gaios|Call)Error$/.test(nameOf(callee)) && isSyntax(code) && code['type'] === 'StringLiteral')
    uses.add(`raises ${nameOf(code)}`);
};

/** Of `a`, `a.b` or `a.#b`. */
const lastNameOf = (node: unknown): string => {
  if (!isSyntax(node)) return '';
  const last = isSyntax(node['property']) ? node['property'] : node;
  return nameOf(last['id'] ?? last);
};

const noteUnused = (node: unknown, facts: Facts, taken: readonly string[] = [], isAwaited = false): void => {
  if (!isSyntax(node)) return;
  if (node['type'] === 'AwaitExpression') return noteUnused(node['argument'], facts, taken, true);
  if (node['type'] === 'ParenthesisExpression')
    return noteUnused(node['expression'], facts, taken, isAwaited);
  const { callee } = node;
  if (node['type'] !== 'CallExpression' || !isSyntax(callee)) return;
  const argumentCount = (node['arguments'] as Syntax[]).length;
  const [name, receiver] = [lastNameOf(callee), lastNameOf(callee['object'])];
  facts.unusedResults.push({ name, receiver, argumentCount, isAwaited, taken });
};

const noteDeclarator = ({ id, init }: Syntax, facts: Facts): void => {
  if (!isSyntax(id) || id['type'] !== 'ObjectPattern') return;
  noteUnused(
    init,
    facts,
    (id['properties'] as Syntax[]).map(({ key }) => nameOf(key)),
  );
};

/** Handlers by type of syntax node. */
const note: Readonly<Record<string, (node: Syntax, facts: Facts) => void>> = {
  ImportDeclaration: noteImport,
  ExportAllDeclaration: noteImport,
  ExportNamedDeclaration: noteImport,
  CallExpression: noteCall,
  NewExpression: noteError,
  MemberExpression: noteMember,
  ExpressionStatement: (node, facts) => noteUnused(node['expression'], facts),
  UnaryExpression: (node, facts) => {
    if (node['operator'] === 'void') noteUnused(node['argument'], facts);
  },
  // Who calls a callback may drop its result.
  ArrowFunctionExpression: (node, facts) => noteUnused(node['body'], facts),
  VariableDeclarator: noteDeclarator,
  KeyValueProperty: ({ key }, { uses }) => {
    if (/^[A-Z][A-Z\d_]+$/.test(nameOf(key))) uses.add(`key ${nameOf(key)}`);
  },
  Identifier: (node, { uses }) => uses.add(nameOf(node)),
  TsTypeReference: (node, { uses }) => uses.add(`type ${nameOf(node['typeName'])}`),
  TsImportType: (node, { imports }) => imports.push({ specifier: nameOf(node['argument']), typeOnly: true }),
  AwaitExpression: (_node, { uses }) => uses.add('await'),
  ForOfStatement: (node, { uses }) => {
    if (node['await'] === true) uses.add('await');
  },
  ExportDefaultExpression: (_node, { forms }) => forms.add('default export'),
  ExportDefaultDeclaration: (_node, { forms }) => forms.add('default export'),
  TsEnumDeclaration: (_node, { forms }) => forms.add('enum'),
  TsModuleDeclaration: (_node, { forms }) => forms.add('namespace'),
};
