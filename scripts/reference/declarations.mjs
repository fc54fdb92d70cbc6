/** Reads the declaration files of the build. TypeScript 7 has no stable programming interface, so TypeScript 6 does it. */
import { readFileSync } from 'node:fs';
import ts from 'typescript6';
import { subpathEntries } from '../assemble.mjs';
import { declarationFiles } from '../workspace.mjs';

/** Options and events are declared by package, but listed by subject. These follow the one that is their key. */
const FOLLOWERS = new Map([
  [
    'listenAddress',
    ['adminAddress', 'adminToken', 'clients', 'backups', 'adminShowsValues', 'adminPublicMetrics'],
  ],
  ['balanceMasters', ['holdUpgrades', 'development']],
  ['metrics', ['ports']],
  ['paused', ['handlerFailed']],
]);

export class Declarations {
  checker;
  /** For each entry, its exports as they are written. */
  #aliases;

  /** Reads all entries of the package that users install, such as `gaios` and `gaios/client`. */
  constructor() {
    const files = declarationFiles();
    const entries = new Map([
      ['gaios', files.get('gaios')],
      ...subpathEntries().map(([subpath, entry]) => [`gaios/${subpath}`, files.get(entry)]),
    ]);
    const options = { module: ts.ModuleKind.NodeNext, lib: ['lib.es2022.d.ts'], types: [], strict: true };
    const program = ts.createProgram([...entries.values()], options);
    this.checker = program.getTypeChecker();
    const aliasesOf = (path) => {
      const file = program.getSourceFile(path);
      if (file === undefined) throw new Error(`${path} is missing; build first`);
      return this.checker.getExportsOfModule(this.checker.getSymbolAtLocation(file));
    };
    this.#aliases = new Map([...entries].map(([entry, path]) => [entry, aliasesOf(path)]));
  }

  get entries() {
    return [...this.#aliases.keys()];
  }

  resolve(symbol) {
    return symbol && symbol.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(symbol) : symbol;
  }

  /** The symbols that an entry exports, by name. */
  exportsOf(entry) {
    return new Map(this.#aliases.get(entry).map((alias) => [alias.name, this.resolve(alias)]));
  }

  /** Whether an export exists at run time. A class may be exported as a type alone. */
  isValue(entry, name) {
    const alias = this.#aliases.get(entry).find((each) => each.name === name);
    return (
      (this.resolve(alias).flags & ts.SymbolFlags.Value) !== 0 &&
      !this.checker.getTypeOnlyAliasDeclaration(alias)
    );
  }

  /** The properties of an interface or a constant that `gaios` exports. */
  propertiesOf(name) {
    const symbol = this.exportsOf('gaios').get(name);
    const isInterface = (symbol.flags & ts.SymbolFlags.Interface) !== 0;
    const type = isInterface
      ? this.checker.getDeclaredTypeOfSymbol(symbol)
      : this.checker.getTypeOfSymbol(symbol);
    const followers = [...FOLLOWERS.values()].flat();
    return type
      .getProperties()
      .filter((each) => !followers.includes(each.name))
      .flatMap((each) => [each, ...(FOLLOWERS.get(each.name) ?? []).map((next) => type.getProperty(next))]);
  }

  commentOf(symbol) {
    return ts.displayPartsToString(symbol.getDocumentationComment(this.checker));
  }

  /** The source from which the declaration of an export of `gaios` was made. */
  sourceOf(name) {
    const { fileName } = this.exportsOf('gaios').get(name).declarations[0].getSourceFile();
    return readFileSync(fileName.replace(/(.*)\/dist\/(.*)\.d\.ts$/, '$1/src/$2.ts'), 'utf8');
  }
}

/**
 * Groups the keys of a table by the line comments that divide it in its source. Keys that the source does not spell out
 * come last. Returns pairs of a heading and its keys.
 */
export const subjectsOf = (source, keys) => {
  const sections = source
    .split('\n} as const')[0]
    .split(/^ {2}\/\/ /m)
    .slice(1);
  const sectionOf = (key) => sections.find((each) => each.includes(`\n  ${key}:`)) ?? sections.at(-1);
  return sections.map((each) => [each.split('\n')[0], keys.filter((key) => sectionOf(key) === each)]);
};
