/** Tells which functions cannot hang. They run without a time limit, which would start a thread for each run. */

/** The calls that make the usual keys. Each takes time in proportion to its text. */
const LINEAR_FUNCTIONS = /(?<![\w$.])(?:String|Number|encodeURIComponent|JSON\.stringify|Math\.[a-z]+)\(/g;
/** The first argument must be a literal, since `mails.normalize(mail)` or `_.trim(name)` is not the method of a string. */
const LINEAR_METHODS =
  /\.(?:to(?:LowerCase|UpperCase|String|ISOString)|trim(?:Start|End)?|pad(?:Start|End)|(?:starts|ends)With|normalize|slice|substring|at|charAt|split|join|includes|indexOf|lastIndexOf)\((?=[)'"]|-?\d)/g;
/** After an operator, a parenthesis only groups. Not after a line break, which may end a comment. */
const GROUPING = /(?<=(?:=>|[=([{,:?&|+!]|(?<![\w$.#])(?:return|if)) *)\(/g;

/** Every loop needs a parenthesis, and every call a parenthesis or a template with a tag. Linear calls do not count. */
export const callsNothing = (text: string): boolean =>
  text
    .replaceAll(GROUPING, '[')
    .replaceAll(LINEAR_FUNCTIONS, '[')
    .replaceAll(LINEAR_METHODS, '[')
    .lastIndexOf('(') <= 0 && !text.replaceAll(/(?:=>|\breturn)\s*`[^`]*`/g, '').includes('`');

const ownFunctions = new WeakSet<object>();

/** Marks a function of Gaios itself that calls no code of a user. A subclass of a recipe can replace it with its own. */
export const ownFunction = <F extends object>(own: F): F => {
  ownFunctions.add(own);
  return own;
};

export const isOwnFunction = (given: object): boolean => ownFunctions.has(given);

/** Whether a function of a feed may hang. Through `this`, it can reach a getter of its machine without a call. */
export const mayHang = (given: object): boolean => {
  const text = Function.prototype.toString.call(given);
  return !isOwnFunction(given) && (!callsNothing(text) || /\b(?:this|super|new)\b/.test(text));
};
