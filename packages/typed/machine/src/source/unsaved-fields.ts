/**
 * Refuses a class whose handlers keep data in a `#private` or static field, which no checkpoint saves (docs/typed/machines.md, "State").
 * No code outside a class can watch its private fields, so this reads the source. It decides only whether code is accepted, and
 * never what an entry does, so it may change in any release.
 *
 * A field holds data if a handler other than a view changes it, and any handler uses its value. So a counter that only the
 * program reads is allowed, and so is a constant that is made at its first use.
 */

import { printable } from '@gaios/sm-base';
import { STRICT } from '../protocol/classes.ts';
import { after, endOfExpression, endsValue, isName, membersOf, tokensOf } from './tokens.ts';
import type { ClassMember, Range, Token } from './tokens.ts';

/** One class of the chain from the machine's class up to the base class of Gaios. */
interface Source {
  readonly Class: object;
  readonly tokens: readonly Token[];
  readonly members: readonly ClassMember[];
}

interface Code extends Range {
  readonly source: Source;
  readonly isStatic: boolean;
}

/** What a field holds. Only the contents of plain data count, since an instance of a class, such as a logger, may rightly change. */
type Contents = 'plain data' | 'a collection of other things' | 'other';

interface Field {
  /** As a message names it. */
  readonly label: string;
  readonly contents: Contents;
  /** It holds a plain object, so a method such as `add` is the user's own, and none of a collection. */
  readonly isRecord: boolean;
}

interface Use {
  readonly field: Field;
  readonly changes: boolean;
  readonly reads: boolean;
}

const CHANGING_HANDLERS = new Set(['command', 'internal', 'timer', 'effect', 'message']);
const READING_HANDLERS = new Set(['view', 'feed']);
const ASSIGNMENT = /^(?:\*\*|<<|>>>?|&&|\|\||\?\?|[-+*/%&|^])?=$/;
const STEP = /^(?:\+\+|--)$/;
const CHANGING_METHOD =
  /^(?:set\w*|add|delete|clear|push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin)$/;
/** These return a part of a collection, and no copy. */
const SELECTING_METHOD = /^(?:get|at|find|findLast)$/;
const COLLECTION = /^(?:Map|Set|Array|Object|Date|Buffer|(?:Big)?(?:Int|Uint|Float)\d+Array)$/;

/** A node makes an object of the class for each group. */
const verdicts = new WeakMap<object, string | undefined>();

/** Why the class of a typed machine would lose data at a restart. Undefined if it would not, as far as its source shows. */
export const whyLosesData = (Class: { readonly name: string }): string | undefined => {
  if (!verdicts.has(Class)) {
    const field = new FieldUses(Class).firstWithData();
    const why =
      field &&
      `a handler of ${Class.name} changes the ${field.label}, which Gaios does not save, so a restart would lose its data. ` +
        'Keep the data in `state`, or in the database. If it is only a cache, keep it in a variable of the module';
    verdicts.set(Class, why && printable(why));
  }
  return verdicts.get(Class);
};

class FieldUses {
  readonly #sources: Source[] = [];
  /** The names by which the code may call its classes. */
  readonly #classNames = new Set<string>();
  readonly #fields = new Map<ClassMember | string, Field>();

  constructor(Class: object) {
    for (let each = Class; isOfUser(each); each = Object.getPrototypeOf(each) as object) {
      const tokens = tokensOf(Function.prototype.toString.call(each));
      this.#sources.push({ Class: each, tokens, members: membersOf(tokens) });
      // A bundler may have renamed the class, and kept its `name`.
      for (const name of [Reflect.get(each, 'name') as unknown, tokens[1]?.text, tokens[3]?.text])
        if (typeof name === 'string' && isName(name)) this.#classNames.add(name);
    }
  }

  firstWithData(): Field | undefined {
    const usesBy = (kinds: ReadonlySet<string>): Use[] =>
      this.#reachedFrom(kinds).flatMap((code) => this.#usesIn(code));
    const [ofChanging, ofReading] = [usesBy(CHANGING_HANDLERS), usesBy(READING_HANDLERS)];
    const read = new Set(
      [...ofChanging, ...ofReading].filter(({ reads }) => reads).map(({ field }) => field),
    );
    return ofChanging.find(({ field, changes }) => changes && read.has(field))?.field;
  }

  /** The arguments of each call such as `this.command(…)`, and all methods that those name, directly or through others. */
  #reachedFrom(kinds: ReadonlySet<string>): Code[] {
    const reached: Code[] = this.#sources.flatMap((source) => {
      const { tokens } = source;
      const replaced = source.members.filter((member) => this.#isOverridden(source, member));
      return [...tokens.keys()]
        .filter((at) => !replaced.some(({ from, to }) => from <= at && at < to))
        .filter(
          (at) =>
            kinds.has(textAt(tokens, at)) && textsAt(tokens, at - 2, 4) === `this . ${textAt(tokens, at)} (`,
        )
        .map((at) => ({ source, isStatic: false, from: at + 1, to: after(tokens, at + 1) }));
    });
    const seen = new Set<ClassMember>();
    // The list grows while it is walked.
    for (const code of reached)
      for (let at = code.from; at < code.to; at++) {
        const name = textAt(code.source.tokens, at);
        const owner = this.#ownerAt(code, at);
        if (owner === undefined) continue;
        for (const source of name.startsWith('#') ? [code.source] : this.#sources)
          for (const member of source.members) {
            const isMeant =
              member.name === name && (name.startsWith('#') || member.isStatic === owner.isClass);
            if (!isMeant || !member.isFunction || name === 'constructor' || seen.has(member)) continue;
            if (textAt(code.source.tokens, at - 2) !== 'super' && this.#isOverridden(source, member))
              continue;
            seen.add(member);
            reached.push({ ...member, source });
          }
      }
    return reached;
  }

  #isOverridden(source: Source, { name, isStatic }: ClassMember): boolean {
    if (isStatic || name.startsWith('#') || name === 'constructor') return false;
    const subclasses = this.#sources.slice(0, this.#sources.indexOf(source));
    return subclasses.some(({ members }) => members.some((each) => each.name === name && !each.isStatic));
  }

  /** If the token names a member of the machine or of its class: which of them, and where that expression begins. */
  #ownerAt(
    { source: { tokens }, isStatic }: Code,
    at: number,
  ): { isClass: boolean; from: number } | undefined {
    if (textAt(tokens, at - 1) !== '.') return undefined;
    const owner = textAt(tokens, at - 2);
    if (textsAt(tokens, at - 4, 3) === 'this . constructor') return { isClass: true, from: at - 4 };
    if (owner === 'this' || owner === 'super') return { isClass: isStatic, from: at - 2 };
    if (this.#classNames.has(owner) && textAt(tokens, at - 3) !== '.') return { isClass: true, from: at - 2 };
    return textAt(tokens, at).startsWith('#') ? { isClass: false, from: at - 2 } : undefined;
  }

  #usesIn(code: Code): Use[] {
    const { tokens } = code.source;
    const uses: Use[] = [];
    /** The variables that hold a field, or a part of one. */
    const aliases = new Map<string, { readonly field: Field; readonly depth: number }>();
    /** The last statement that only updates a field, as in `this.#n = this.#n + 1`. What it reads of that field goes nowhere else. */
    let update: { readonly field: Field; readonly to: number } | undefined;
    for (let at = code.from; at < code.to; at++) {
      const [name, owner] = [textAt(tokens, at), this.#ownerAt(code, at)];
      const isVariable = textAt(tokens, at - 1) !== '.';
      if (isVariable && aliases.has(name) && getsNewValue(tokens, at)) aliases.delete(name);
      const alias = isVariable ? aliases.get(name) : undefined;
      const field = alias?.field ?? (owner && this.#fieldOf(code.source, name, owner.isClass));
      if (field === undefined) continue;
      const path = pathAt(tokens, owner?.from ?? at, at + 1);
      const depth = (alias?.depth ?? 0) + path.depth;
      const isOfVariable = alias !== undefined && path.depth === 0;
      const counts =
        depth === 0 || field.contents === 'plain data' || (depth === 1 && field.contents !== 'other');
      const isOwnMethod = path.isCall === true && field.isRecord && depth === 1;
      const changes =
        path.changes && counts && !isOfVariable && !isOwnMethod && !isMadeAtFirstUse(code, path, depth);
      const onlyWrites = path.changes && isStatement(tokens, path);
      uses.push({ field, changes, reads: !onlyWrites && !(update?.field === field && at < update.to) });
      if (onlyWrites && onlyComputes(tokens, { from: at + 1, to: path.to })) update = { field, to: path.to };
      if (path.changes || !isDeclaration(tokens, path.from - 2)) continue;
      const [variable, binding] = [textAt(tokens, path.from - 2), textAt(tokens, path.from - 1)];
      const isWhole = endOfExpression(tokens, path.from) === path.to;
      if (binding === '=' && isWhole) aliases.set(variable, { field, depth });
      if (binding === 'of' && (isWhole || textsAt(tokens, path.to, 5) === '. values ( ) )'))
        aliases.set(variable, { field, depth: depth + 1 });
    }
    return uses;
  }

  #fieldOf(source: Source, name: string, isOfClass: boolean): Field | undefined {
    const isPrivate = name.startsWith('#');
    if (!isPrivate && !isOfClass) return undefined;
    const candidates = isPrivate ? [source] : this.#sources;
    const isMeant = (each: ClassMember): boolean => each.name === name && (isPrivate || each.isStatic);
    const home = candidates.find(({ members }) => members.some(isMeant));
    const member = home?.members.find(isMeant);
    // A private name that the class does not declare belongs to a class within it.
    if (member?.isFunction === true || (isPrivate && member === undefined)) return undefined;
    const key = member ?? name;
    if (!this.#fields.has(key)) {
      const label = `${isPrivate ? 'private' : 'static'} field ${name}`;
      const shape = isPrivate
        ? shapeInSource(source.tokens, member!)
        : shapeOfValue(
            candidates.map(({ Class }) => Object.getOwnPropertyDescriptor(Class, name)).find(Boolean)?.value,
          );
      this.#fields.set(key, { label, ...shape });
    }
    return this.#fields.get(key);
  }
}

const isOfUser = (Class: object): boolean =>
  typeof Class === 'function' &&
  STRICT in Object(Class.prototype) &&
  !Object.hasOwn(Class.prototype as object, STRICT);

const textAt = (tokens: readonly Token[], at: number): string => tokens[at]?.text ?? '';

const textsAt = (tokens: readonly Token[], from: number, count: number): string =>
  Array.from({ length: count }, (_, at) => textAt(tokens, from + at)).join(' ');

const isDeclaration = (tokens: readonly Token[], at: number): boolean =>
  /^(?:const|let|var)$/.test(textAt(tokens, at - 1));

/** Whether the variable at this index is declared, assigned, or a parameter of an arrow function. */
const getsNewValue = (tokens: readonly Token[], at: number): boolean => {
  if (isDeclaration(tokens, at) || /^=>?$/.test(textAt(tokens, at + 1))) return true;
  let end = at + 1;
  while (textAt(tokens, end) === ',') end += 2;
  return textsAt(tokens, end, 2) === ') =>';
};

/** Whether the rest of a change has no second change, and calls nothing but `Math` and the `get` of a collection. */
const onlyComputes = (tokens: readonly Token[], { from, to }: Range): boolean => {
  const isEffect = ({ text }: Token, offset: number): boolean => {
    const at = from + offset;
    if (text !== '(') return ASSIGNMENT.test(text) || STEP.test(text);
    return endsValue(tokens, at - 1) && textAt(tokens, at - 1) !== 'get' && textAt(tokens, at - 3) !== 'Math';
  };
  return tokens.slice(from, to).filter(isEffect).length <= 1;
};

/** An expression that begins with a field, and goes `depth` levels into it. A changing method counts as a level. */
interface Path extends Range {
  readonly depth: number;
  readonly changes: boolean;
  /** The change is the call of a method. */
  readonly isCall?: boolean;
}

const pathAt = (tokens: readonly Token[], from: number, next: number): Path => {
  let [to, depth] = [next, 0];
  for (; ; depth++) {
    const [text, name] = [textAt(tokens, to), textAt(tokens, to + 1)];
    if (text === '[') to = after(tokens, to);
    else if (text !== '.') break;
    else if (name === '[') to = after(tokens, to + 1);
    else if (textAt(tokens, to + 2) !== '(') to += 2;
    else if (SELECTING_METHOD.test(name)) to = after(tokens, to + 2);
    else if (CHANGING_METHOD.test(name))
      return { from, to: after(tokens, to + 2), depth: depth + 1, changes: true, isCall: true };
    else return { from, to, depth, changes: false };
  }
  const [before, behind] = [textAt(tokens, from - 1), textAt(tokens, to)];
  if (ASSIGNMENT.test(behind)) return { from, to: endOfExpression(tokens, to + 1), depth, changes: true };
  if (STEP.test(behind) && !tokens[to]!.beginsLine) return { from, to: to + 1, depth, changes: true };
  const hasPrefix = STEP.test(before) && (!tokens[from]!.beginsLine || tokens[from - 1]!.beginsLine);
  if (hasPrefix || before === 'delete') return { from: from - 1, to, depth, changes: true };
  if (textsAt(tokens, from - 4, 4) === 'Object . assign (' && behind === ',')
    return { from: from - 4, to: after(tokens, from - 1), depth: depth + 1, changes: true };
  return { from, to, depth, changes: /^[[,:]$/.test(before) && isInPattern(tokens, to) };
};

/** Whether an element that ends here is a target, as in `[this.#a, this.#b] = pair`. */
const isInPattern = (tokens: readonly Token[], end: number): boolean => {
  let at = end;
  while (textAt(tokens, at) === ',') at = endOfExpression(tokens, at + 1);
  if (!/^[\]}]$/.test(textAt(tokens, at)) || textAt(tokens, at + 1) !== '=') return false;
  const opening = tokens[at]!.partner ?? 0;
  return !endsValue(tokens, opening - 1);
};

/** Whether nothing uses the value of the expression. */
const isStatement = (tokens: readonly Token[], { from, to }: Range): boolean => {
  const [before, behind] = [textAt(tokens, from - 1), textAt(tokens, to)];
  if (before === 'void') return true;
  // The left side of a comma, in parentheses that are no call.
  if (before === '(' && behind === ',') return !endsValue(tokens, from - 2);
  const followsCase = /(?:^| )(?:case \S+(?: \. \S+)?|[;{}] default) :$/.test(textsAt(tokens, from - 5, 5));
  const begins =
    /^(?:[;{})]|else)$/.test(before) ||
    followsCase ||
    (tokens[from]!.beginsLine && endsValue(tokens, from - 1));
  return begins && endOfExpression(tokens, from) === to;
};

/** Whether an assignment is all that an `if` does, and that `if` tests only that the same field is empty. */
const isIfEmpty = (tokens: readonly Token[], { from, to }: Range, operator: number): boolean => {
  const hasBlock = textAt(tokens, from - 1) === '{';
  const [closing, end] = [from - (hasBlock ? 2 : 1), textAt(tokens, to) === ';' ? to + 1 : to];
  const opening = textAt(tokens, closing) === ')' ? tokens[closing]!.partner! : 0;
  if (textAt(tokens, opening - 1) !== 'if' || (hasBlock && tokens[from - 1]!.partner !== end)) return false;
  const field = textsAt(tokens, from, operator - from);
  const test = textsAt(tokens, opening + 1, closing - opening - 1).replace(field, () => 'field');
  const isOfEmpty = /^(?:! field|field ===? (?:null|undefined|void 0))$/.test(test);
  return isOfEmpty && textAt(tokens, hasBlock ? end + 1 : end) !== 'else';
};

/**
 * Whether the change fills an empty field, with `??=`, `||=` or an `if`, and with a value that depends on neither the call, the
 * state, the time nor chance. `true` is no such value, since it records that something has happened.
 */
const isMadeAtFirstUse = ({ source: { tokens }, ...code }: Code, path: Path, depth: number): boolean => {
  let operator = path.from;
  while (operator < path.to && !/^(?:\?\?|\|\|)?=$/.test(textAt(tokens, operator)))
    operator = after(tokens, operator);
  if (depth > 0 || operator >= path.to || textAt(tokens, operator + 1) === 'true') return false;
  if (textAt(tokens, operator) === '=' && !isIfEmpty(tokens, path, operator)) return false;
  const variablesIn = (from: number, to: number): string[] =>
    tokens
      .slice(from, to)
      .flatMap(({ text }, at) => (isName(text) && textAt(tokens, from + at - 1) !== '.' ? [text] : []));
  const outside = new Set([...variablesIn(code.from, path.from), ...variablesIn(path.to, code.to)]);
  const isLocal = (name: string): boolean => outside.has(name) && !/^(?:[A-Z]|this$|null$)/.test(name);
  // Neither an adapter, as in `drizzle(() => this.database)`, nor a prepared query has read a row.
  const readsNoRow = (at: number): boolean =>
    textsAt(tokens, at - 3, 5) === '=> this . database )' ||
    textsAt(tokens, path.to - 4, 4) === '. prepare ( )';
  const varies = ({ text }: Token, offset: number): boolean =>
    /^(?:state|Date|random\w*)$/.test(text) ||
    (/^(?:database|db)$/.test(text) && !readsNoRow(operator + offset));
  return !variablesIn(operator, path.to).some(isLocal) && !tokens.slice(operator, path.to).some(varies);
};

/** Goes by the initializer of a private field, or else by the first assignment to it. */
const shapeInSource = (tokens: readonly Token[], member: ClassMember): Omit<Field, 'label'> => {
  const assigned = tokens.findIndex(
    ({ text }, at) => text === member.name && /^(?:\?\?|\|\|)?=$/.test(textAt(tokens, at + 1)),
  );
  const from = member.from < member.to ? member.from : assigned + 2;
  const value = tokens.slice(from, endOfExpression(tokens, from));
  const first = textAt(value, textAt(value, 0) === 'new' ? 1 : 0);
  if (first !== '[' && first !== '{' && !COLLECTION.test(first))
    return { contents: 'other', isRecord: false };
  const isRecord = first === '{' || textsAt(value, 0, 5) === 'Object . freeze ( {';
  const isForeign = ({ text }: Token, at: number): boolean =>
    isName(text) &&
    !COLLECTION.test(text) &&
    textAt(value, at - 1) !== '.' &&
    (text === 'this' || /^[(.]$/.test(textAt(value, at + 1)));
  const hasOthers = value.some((token, at) => token.text === '=>' || isForeign(token, at));
  return { contents: hasOthers ? 'a collection of other things' : 'plain data', isRecord };
};

const shapeOfValue = (value: unknown): Omit<Field, 'label'> => {
  if (!isCollection(value)) return { contents: 'other', isRecord: false };
  const items =
    value instanceof Map || value instanceof Set
      ? [...value.values()]
      : Object.values(Object.getOwnPropertyDescriptors(value)).map((each): unknown => each.value);
  const isForeign = (item: unknown): boolean => Object(item) === item && !isCollection(item);
  const isRecord = Object.prototype.toString.call(value) === '[object Object]';
  return { contents: items.some(isForeign) ? 'a collection of other things' : 'plain data', isRecord };
};

/** Goes by the name of the value's class, which is the same in every realm. */
const isCollection = (value: unknown): value is object =>
  typeof value === 'object' &&
  value !== null &&
  COLLECTION.test(
    (Object.getPrototypeOf(value) as { constructor?: { name: string } } | null)?.constructor?.name ??
      'Object',
  );
