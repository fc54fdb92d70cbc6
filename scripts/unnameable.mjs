/**
 * Finds the types that a user's declarations cannot name. If TypeScript infers such a type for an export of the user, it
 * fails, or refers to a file of the package whose name changes with each release. It can write a type alias out in full,
 * but not an interface or a class.
 */
import ts from 'typescript6';

/** Parts from which other types are computed, and ports for the testkit. No value that a user gets has such a type. */
const NEVER_INFERRED =
  /^(Define[A-Z]\w+|\w+Map|\w*Rows?|Rule|KeyOption|MachineTypes|Urgency|Named|Preparable|Delay|Claim|Engine(Ports|GroupStatus)|Watchdog)$/;

const isOwn = (declaration) => !declaration.getSourceFile().fileName.includes('/node_modules/');

/** Members under a symbol, or under a name such as `~strict`, are not for users. */
const isHidden = (node) =>
  (ts.isClassElement(node) || ts.isTypeElement(node)) &&
  ((ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) !== 0 ||
    (node.name !== undefined && /^(\[(?!Symbol\.)|['"]~)/.test(node.name.getText())));

/**
 * Takes the declaration files of entries. Returns the interfaces and classes that their signatures name, and that none of
 * them exports, each as the path by which it is reached.
 */
export const unnameableTypes = (entries) => {
  const options = { module: ts.ModuleKind.NodeNext, types: [], noLib: true };
  const program = ts.createProgram(entries, options);
  const checker = program.getTypeChecker();
  const resolve = (symbol) =>
    symbol?.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  const exportsOf = (path) =>
    checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(path))).map(resolve);
  const exported = new Set(entries.flatMap(exportsOf));
  const paths = new Map([...exported].map((symbol) => [symbol, symbol.name]));
  const found = new Map();
  const visit = (node, from) => {
    if (isHidden(node)) return;
    const isBase = ts.isExpressionWithTypeArguments(node);
    const name = isBase ? node.expression : (node.typeName ?? node.qualifier);
    const symbol = name && resolve(checker.getSymbolAtLocation(name));
    if (symbol?.declarations?.some(isOwn) && !(symbol.flags & ts.SymbolFlags.TypeParameter)) {
      const path = `${from} > ${symbol.name}`;
      const isNominal = symbol.flags & (ts.SymbolFlags.Interface | ts.SymbolFlags.Class);
      const isNeeded = isNominal && !isBase && !NEVER_INFERRED.test(symbol.name);
      if (isNeeded && !exported.has(symbol) && !found.has(symbol)) found.set(symbol, path);
      if (!paths.has(symbol) && symbol.name !== 'Watchdog') paths.set(symbol, path);
    }
    ts.forEachChild(node, (child) => visit(child, from));
  };
  // The loop also visits what is added to the map meanwhile.
  for (const [symbol, path] of paths) for (const declaration of symbol.declarations) visit(declaration, path);
  return [...found.values()];
};
