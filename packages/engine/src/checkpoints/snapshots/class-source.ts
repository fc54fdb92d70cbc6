/**
 * Reads from the source text of a class whether Gaios can use a second object of it unnoticed (new-objects.ts). The patterns
 * accept only code that is evidently harmless. For any other class, the only consequence is that its snapshot is not tested.
 */

const COMMENT_OR_STRING = /\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^\\'\n])*'|"(?:\\.|[^\\"\n])*"|`(?:\\.|[^\\`$])*`/g;
/** What precedes the body of a method: its name and its parameters. */
const METHOD_HEAD = /([#\w$]+|\[[^\]]*\])\s*\(((?:[^()]|\([^()]*\))*)\)\s*$/;
/** The calls that a constructor may make. */
const HARMLESS_CALL =
  /\b(?:super|new\s+(?:Map|Set|Array|\w+\d+Array)|Object\.create|Buffer\.alloc)\s*\(|\bnew\s+[\w$]+\s*\(\s*\)/g;
/** Any other call, `this` as a value, and a write to anything but a field. */
const EFFECT =
  /[\w$\])]\s*(?:\?\.)?\(|`|\bthis\b(?!\.)|\+\+|--|[^\s=!<>]\s*[-+|&?]=|(?<!\bthis)\.[\w$]+\s*=(?!=)|\]\s*=(?!=)/;
/** An assignment, or a call that changes a collection. It captures the variable with which the target begins. */
const WRITE =
  /(?<![.#\w$])([a-z_$][\w$]*)(?:\.[\w$]+|\[[^\]]*\])*(?:\s*=(?![=>])|\.(?:set|add|clear|delete|splice|emit)\()/gi;
/** The members that a test of a snapshot never calls. */
const UNCALLED = new Set(['constructor', 'execute', 'executeBatch', 'query']);

interface Method {
  readonly name: string;
  readonly parameters: string;
  readonly body: string;
}

/** The source without comments, and with all strings empty. */
const codeOf = (code: unknown): string =>
  Function.prototype.toString.call(code).replace(COMMENT_OR_STRING, (text) => (text[0] === '/' ? ' ' : "''"));

/** Splits a class into its methods and the rest, which are its fields. Undefined: its braces do not match. */
const membersOf = (code: string): { readonly fields: string; readonly methods: Method[] } | undefined => {
  const methods: Method[] = [];
  let [fields, depth, from, opened] = ['', 0, code.indexOf('{') + 1, 0];
  for (const { 0: brace, index } of code.matchAll(/[{}]/g)) {
    if (brace === '{' && ++depth === 2) opened = index;
    if (brace === '{' || --depth > 1) continue;
    if (depth === 0)
      return index === code.length - 1 ? { fields: fields + code.slice(from, index), methods } : undefined;
    const before = code.slice(from, opened);
    const head = METHOD_HEAD.exec(before);
    if (head !== null)
      methods.push({ name: head[1]!, parameters: head[2]!, body: code.slice(opened + 1, index) });
    // The body of an arrow function does not run while the object is made.
    if (head !== null || /=>\s*$/.test(before)) fields += `${before.slice(0, head?.index)};`;
    else fields += code.slice(from, index + 1);
    from = index + 1;
  }
  return undefined;
};

const wordsIn = (code: string): string[] => code.match(/[#\w$]+/g) ?? [];

const hasEffect = (code: string): boolean => EFFECT.test(code.replace(HARMLESS_CALL, ';'));

/** Whether the fields of an object are all that this class gives it. A built-in class and `#private` members add more. */
export const hasOnlyPublicState = (Class: unknown): boolean => /^class\b(?![^]*#[\w$])/.test(codeOf(Class));

/**
 * Whether `new` does nothing in this class but give fields their values, and no `#private` field that depends on an argument
 * is used by the methods for snapshots. Gaios does not know the arguments.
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
  const used = members.methods.flatMap((each) => (UNCALLED.has(each.name) ? [] : wordsIn(each.body)));
  return statements.every((statement) => {
    const [, field, value = ''] = /this\.(#[\w$]+)\s*=([^]*)/.exec(statement) ?? [];
    return (
      field === undefined || !used.includes(field) || !wordsIn(value).some((word) => given.includes(word))
    );
  });
};

/** Whether a method evidently changes something that belongs neither to its object nor to itself, such as an index in its module. */
export const writesOutside = (method: unknown): boolean => {
  const code = codeOf(method);
  const declarations =
    /\b(?:const|let|var)\b\s*(?:[[{][^;]*?[\]}]\s*(?:=|of)|[\w$]+)|,\s*[\w$]+\s*=(?!=)|\([^()]*\)\s*=>|[\w$]+\s*=>|^[^)]*/g;
  const own = new Set(['this', 'const', 'let', 'var', ...(code.match(declarations) ?? []).flatMap(wordsIn)]);
  return [...code.matchAll(WRITE)].some(([, variable]) => !own.has(variable!));
};
