/**
 * Inspects the source text of a class, to decide whether Gaios can create a second object of it without side effects
 * (new-objects.ts). The patterns accept only code that is evidently harmless. If they reject a class, the only
 * consequence is that its snapshot is not tested with a new object.
 */

const COMMENT_OR_STRING = /\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^\\'\n])*'|"(?:\\.|[^\\"\n])*"|`(?:\\.|[^\\`$])*`/g;
/** Matches the text before the body of a method, and captures the method's name and parameters. */
const METHOD_HEAD = /([#\w$]+|\[[^\]]*\])\s*\(((?:[^()]|\([^()]*\))*)\)\s*$/;
/** Matches the text before the body of an arrow function in a field, and captures its name and parameters. */
const ARROW_HEAD = /([#\w$]+)\s*=\s*(?:async\s*)?\(?([^()=]*)\)?\s*=>\s*$/;
/**
 * Matches a `#private` member, also one that a compiler has turned into a `WeakMap` or `WeakSet` for an older target.
 */
const PRIVATE =
  /#[\w$]|\.(?:set|add)\(this\s*[,)]|(?:privateAdd|_classPrivate\w+|_class_private_\w+)\W*\(this\b/;
/** Matches the calls that a constructor may make without counting as a side effect. */
const HARMLESS_CALL =
  /\b(?:super|new\s+(?:Map|Set|Array|\w+\d+Array)|Object\.create|Buffer\.alloc)\s*\(|\bnew\s+[\w$]+\s*\(\s*\)/g;
/** Matches a possible side effect: any other call, a use of `this` as a value, or a write to anything but a field. */
const EFFECT =
  /[\w$\])]\s*(?:\?\.)?\(|`|\bthis\b(?!\.)|\+\+|--|[^\s=!<>]\s*[-+|&?]=|(?<!\bthis)\.[\w$]+\s*=(?!=)|\]\s*=(?!=)/;
/** The members that a test of a snapshot never calls. */
const UNCALLED = new Set(['constructor', 'execute', 'executeBatch', 'query']);

export interface Method {
  readonly name: string;
  readonly parameters: string;
  readonly body: string;
}

/** Returns the source text of a class or function, without comments, and with all string literals emptied. */
export const codeOf = (code: unknown): string =>
  Function.prototype.toString.call(code).replace(COMMENT_OR_STRING, (text) => (text[0] === '/' ? ' ' : "''"));

/**
 * Splits the source of a class into its methods and the remaining text, which declares its fields. Returns undefined if
 * the braces do not match.
 */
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
    // Leave the bodies of methods and arrow functions out of `fields`, since they do not run while the object is
    // constructed.
    if (head !== null || /=>\s*$/.test(before)) fields += `${before.slice(0, head?.index)};`;
    else fields += code.slice(from, index + 1);
    from = index + 1;
  }
  return undefined;
};

export const wordsIn = (code: string): string[] => code.match(/[#\w$]+/g) ?? [];

const hasEffect = (code: string): boolean => EFFECT.test(code.replace(HARMLESS_CALL, ';'));

/**
 * Whether all state that this class gives an object is in public fields. That is not so for a built-in class, or a
 * class with `#private` members.
 */
export const hasOnlyPublicState = (Class: unknown): boolean => {
  const code = codeOf(Class);
  return /^class\b/.test(code) && !PRIVATE.test(code);
};

/**
 * Whether Gaios can safely call this class's constructor. The constructor must do nothing but assign fields. Gaios does
 * not know the real arguments and passes stubs, so the snapshot methods must not use a `#private` field that depends on
 * an argument. They may use the members of an argument that is stored unchanged, such as a logger, since the stub
 * notices that.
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
