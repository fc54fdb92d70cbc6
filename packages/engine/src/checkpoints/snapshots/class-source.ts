/**
 * Reads from the source text of a class whether Gaios can use a second object of it unnoticed (new-objects.ts). The patterns
 * accept only code that is evidently harmless. For any other class, the only consequence is that no new object tests its snapshot.
 */

const COMMENT_OR_STRING = /\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^\\'\n])*'|"(?:\\.|[^\\"\n])*"|`(?:\\.|[^\\`$])*`/g;
/** What precedes the body of a method: its name and its parameters. */
const METHOD_HEAD = /([#\w$]+|\[[^\]]*\])\s*\(((?:[^()]|\([^()]*\))*)\)\s*$/;
/** The same for an arrow function in a field. */
const ARROW_HEAD = /([#\w$]+)\s*=\s*(?:async\s*)?\(?([^()=]*)\)?\s*=>\s*$/;
/** A `#private` member, also one that a compiler has turned into a `WeakMap` or `WeakSet` for an older target. */
const PRIVATE =
  /#[\w$]|\.(?:set|add)\(this\s*[,)]|(?:privateAdd|_classPrivate\w+|_class_private_\w+)\W*\(this\b/;
/** The calls that a constructor may make. */
const HARMLESS_CALL =
  /\b(?:super|new\s+(?:Map|Set|Array|\w+\d+Array)|Object\.create|Buffer\.alloc)\s*\(|\bnew\s+[\w$]+\s*\(\s*\)/g;
/** Any other call, `this` as a value, and a write to anything but a field. */
const EFFECT =
  /[\w$\])]\s*(?:\?\.)?\(|`|\bthis\b(?!\.)|\+\+|--|[^\s=!<>]\s*[-+|&?]=|(?<!\bthis)\.[\w$]+\s*=(?!=)|\]\s*=(?!=)/;
/** The members that a test of a snapshot never calls. */
const UNCALLED = new Set(['constructor', 'execute', 'executeBatch', 'query']);

export interface Method {
  readonly name: string;
  readonly parameters: string;
  readonly body: string;
}

/** The source without comments, and with all strings empty. */
export const codeOf = (code: unknown): string =>
  Function.prototype.toString.call(code).replace(COMMENT_OR_STRING, (text) => (text[0] === '/' ? ' ' : "''"));

/** Splits a class into its methods and the rest, which are its fields. Undefined: its braces do not match. */
export const membersOf = (
  code: string,
): { readonly fields: string; readonly methods: Method[] } | undefined => {
  const methods: Method[] = [];
  let [fields, depth, from, opened] = ['', 0, code.indexOf('{') + 1, 0];
  let parentheses = 0;
  for (const { 0: brace, index } of code.matchAll(/[{}()]/g)) {
    // Braces within the parameters of a method, as in `execute(value, { nowMs })`, do not begin its body.
    if (depth === 1 && '()'.includes(brace)) parentheses += brace === '(' ? 1 : -1;
    if (parentheses > 0 || '()'.includes(brace)) continue;
    if (brace === '{' && ++depth === 2) opened = index;
    if (brace === '{' || --depth > 1) continue;
    if (depth === 0)
      return index === code.length - 1 ? { fields: fields + code.slice(from, index), methods } : undefined;
    const before = code.slice(from, opened);
    const head = METHOD_HEAD.exec(before);
    const named = head ?? ARROW_HEAD.exec(before);
    if (named !== null)
      methods.push({ name: named[1]!, parameters: named[2]!, body: code.slice(opened + 1, index) });
    // The body of an arrow function does not run while the object is made.
    if (head !== null || /=>\s*$/.test(before)) fields += `${before.slice(0, head?.index)};`;
    else fields += code.slice(from, index + 1);
    from = index + 1;
  }
  return undefined;
};

export const wordsIn = (code: string): string[] => code.match(/[#\w$]+/g) ?? [];

const hasEffect = (code: string): boolean => EFFECT.test(code.replace(HARMLESS_CALL, ';'));

/** Whether the fields of an object are all that this class gives it. A built-in class and `#private` members add more. */
export const hasOnlyPublicState = (Class: unknown): boolean => {
  const code = codeOf(Class);
  return /^class\b/.test(code) && !PRIVATE.test(code);
};

/**
 * Whether `new` does nothing in this class but give fields their values, and no `#private` field that depends on an argument
 * is used by the methods for snapshots. Gaios does not know the arguments, and passes stubs. So an argument may be used as an
 * object, as a logger is, since a stub notices that.
 */
export const constructsHarmlessly = (Class: unknown): boolean => {
  const code = codeOf(Class);
  const members = /^class\b/.test(code) ? membersOf(code) : undefined;
  if (members === undefined || hasEffect(members.fields.replace(/\basync\s*\(/g, ';('))) return false;
  const { parameters = '', body = '' } = members.methods.find(({ name }) => name === 'constructor') ?? {};
  const statements = body.split(';').filter((each) => each.trim() !== '');
  const isAssignment = (each: string): boolean =>
    /^\s*(?:super\s*\(|this\.[#\w$]+\s*=)(?![^]*[^=!<>]=[^=>])/.test(each);
  if (hasEffect(`${parameters};${body}`) || !statements.every(isAssignment)) return false;
  const given = parameters.trim() === '' ? [] : [...wordsIn(parameters), 'this'];
  const used = members.methods.flatMap((each) => (UNCALLED.has(each.name) ? [] : each.body)).join(';');
  const [objects, values] = [/#[\w$]+(?=\??\.)/g, /#[\w$]+(?![\w$]|\??\.)/g].map(
    (uses): string[] => used.match(uses) ?? [],
  );
  return statements.every((statement) => {
    const [, field, value = ''] = /this\.(#[\w$]+)\s*=([^]*)/.exec(statement) ?? [];
    if (field === undefined || !wordsIn(value).some((word) => given.includes(word))) return true;
    const isStub = !/=|\.\.\./.test(parameters) && /^\s*(?!this\b)[\w$.]+\s*$/.test(value);
    return !values!.includes(field) && (isStub || !objects!.includes(field));
  });
};
