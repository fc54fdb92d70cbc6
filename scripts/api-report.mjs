/**
 * Describes what entries export, from their declaration files, in a form that changes only if the API does: sorted,
 * without comments, paths and private members, and with inherited members listed in the heir. API Extractor's report
 * would change with the order of members and with every base class.
 *
 * TypeScript 7 has no stable programming interface, so TypeScript 6 reads the files.
 */
import ts from 'typescript6';

/** A union that is longer than this gets a line for each member, so that a diff shows which one changed. */
const UNION_CHARACTERS_MAX = 80;
const OMITTED_MODIFIERS = new Set(['export', 'declare', 'override', 'public']);

/** Takes the path of each entry's declaration file by the entry's name, and returns its report by the same name. */
export const apiReports = (entries) => {
  const options = { module: ts.ModuleKind.NodeNext, types: [], noLib: true };
  const program = ts.createProgram([...entries.values()], options);
  const checker = program.getTypeChecker();
  const exported = [...entries].map(([entry, path]) => {
    const file = program.getSourceFile(path);
    if (file === undefined) throw new Error(`${path} is missing; build first`);
    return [entry, checker.getExportsOfModule(checker.getSymbolAtLocation(file))];
  });
  const published = new Set(exported.flatMap(([, aliases]) => aliases.map((each) => resolve(checker, each))));
  return new Map(
    exported.map(([entry, aliases]) => [entry, new Report(checker, published).of(entry, aliases)]),
  );
};

const resolve = (checker, symbol) =>
  symbol && symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

/** Declared at the top of a file of this workspace, and not by a library. */
const isOwn = (symbol) =>
  symbol?.declarations?.some(
    (each) =>
      (ts.isVariableDeclaration(each) || (each.parent !== undefined && ts.isSourceFile(each.parent))) &&
      !each.getSourceFile().fileName.includes('/node_modules/'),
  ) ?? false;

const has = (node, flag) => (ts.getCombinedModifierFlags(node) & flag) !== 0;
const hasMembers = (node) => ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node);
const indent = (text) => text.replaceAll(/^/gm, '  ');
/** Not `localeCompare`, whose order depends on the machine. */
const byText = (a, b) => Number(a > b) - Number(a < b);
const byKey = ([a], [b]) => byText(a, b);

/** The sort is stable, so overloads keep their order, which has a meaning. */
const block = (members) =>
  members.length === 0
    ? '{}'
    : `{\n${members
        .toSorted(byKey)
        .map(([, text]) => indent(text))
        .join('\n')}\n}`;

const union = (texts) => {
  const members = texts.toSorted(byText);
  const line = members.join(' | ');
  return line.length <= UNION_CHARACTERS_MAX
    ? line
    : `\n${members.map((each) => indent(`| ${each}`)).join('\n')}`;
};

/** What is between the children of a node: keywords and punctuation. */
const withoutComments = (text) => text.replaceAll(/\/\*[^]*?\*\/|\/\/.*/g, '').replaceAll(/\s+/g, ' ');

/** In the methods, `bound` maps the type parameters of a base to the text of what its heir passes for them. */
class Report {
  #checker;
  #published;
  /** The declarations that the text so far refers to. */
  #mentioned = new Set();

  constructor(checker, published) {
    this.#checker = checker;
    this.#published = published;
  }

  of(entry, aliases) {
    const exports = aliases.map((alias) => [alias.name, this.#export(alias)]);
    // The loop also visits what is added to the set meanwhile.
    const others = [];
    for (const symbol of this.#mentioned) {
      if (!this.#published.has(symbol)) others.push(...this.#declarations(symbol));
    }
    return `${[
      `// The exports of '${entry}', written by \`pnpm api\`. Types that another entry exports are in its report.`,
      ...exports.toSorted(byKey).map(([, text]) => text),
      ...(others.length > 0
        ? ['// Not exported, but part of the types above.', ...new Set(others.toSorted(byText))]
        : []),
    ].join('\n\n')}\n`;
  }

  #export(alias) {
    const symbol = resolve(this.#checker, alias);
    if (symbol.declarations === undefined) throw new Error(`the export ${alias.name} has no declaration`);
    const isTypeOnly =
      symbol.flags & ts.SymbolFlags.Value && this.#checker.getTypeOnlyAliasDeclaration(alias);
    const renamed = alias.name === symbol.name ? '' : `(as ${alias.name}) `;
    const prefix = `export ${isTypeOnly ? '(type only) ' : ''}${renamed}`;
    return this.#declarations(symbol)
      .map((text) => prefix + text)
      .join('\n');
  }

  #declarations(symbol) {
    return symbol.declarations.map((node) => {
      if (hasMembers(node)) return this.#classOrInterface(node);
      const text = this.#text(node, new Map());
      if (!ts.isVariableDeclaration(node)) return text;
      return `${node.parent.flags & ts.NodeFlags.Const ? 'const' : 'let'} ${text};`;
    });
  }

  #classOrInterface(node) {
    const { bases, members } = this.#flatten(node, new Map());
    // Nobody can extend a class with a private constructor, so its protected members are out of reach.
    const isFinal = node.members.some(
      (each) => ts.isConstructorDeclaration(each) && has(each, ts.ModifierFlags.Private),
    );
    const hidden = ts.ModifierFlags.Private | (isFinal ? ts.ModifierFlags.Protected : 0);
    const visible = members
      .filter(({ member }) => ts.isConstructorDeclaration(member) || !has(member, hidden))
      .filter(({ member }) => member.name === undefined || !ts.isPrivateIdentifier(member.name))
      .map(({ member, bound, isRow }) => [
        this.#key(member),
        isRow ? this.#option(member) : this.#text(member, bound),
      ]);
    const kind = ts.isClassDeclaration(node) ? 'class' : 'interface';
    const abstract = has(node, ts.ModifierFlags.Abstract) ? 'abstract ' : '';
    const parameters = node.typeParameters?.map((each) => this.#text(each, new Map())).join(', ');
    const heritage = bases.length > 0 ? ` extends ${[...new Set(bases)].toSorted(byText).join(', ')}` : '';
    return `${abstract}${kind} ${node.name.text}${parameters ? `<${parameters}>` : ''}${heritage} ${block(visible)}`;
  }

  /** Own and inherited members, and the bases that matter to users: exported classes, and those of libraries. */
  #flatten(node, bound) {
    const members = node.members.map((member) => ({ member, bound }));
    const bases = [];
    const clause = node.heritageClauses?.find(({ token }) => token === ts.SyntaxKind.ExtendsKeyword);
    for (const base of clause?.types ?? []) {
      const symbol = this.#symbolAt(base.expression);
      if (symbol?.name === 'OptionsOf') {
        const [table] = this.#symbolAt(base.typeArguments[0].typeName).declarations;
        members.push(...table.members.map((member) => ({ member, bound, isRow: true })));
        continue;
      }
      const declaration = isOwn(symbol) ? symbol.declarations.find(hasMembers) : undefined;
      if (declaration === undefined) {
        bases.push(this.#text(base, bound));
        continue;
      }
      const inherited = this.#flatten(declaration, this.#bind(declaration, base, bound));
      const overridden = new Set(members.map(({ member }) => this.#key(member)));
      members.push(...inherited.members.filter(({ member }) => !overridden.has(this.#key(member))));
      const isNamed = ts.isClassDeclaration(declaration) && this.#published.has(symbol);
      bases.push(...(isNamed ? [this.#text(base, bound)] : inherited.bases));
    }
    return { bases, members };
  }

  /** The property that `OptionsOf` makes of a row such as `zone: Row<string>`. */
  #option({ name, type: row }) {
    const [type] = row.typeArguments;
    const textOf = (each) => this.#text(each, new Map());
    if (row.typeName?.text === 'RequiredRow') return `readonly ${name.text}: ${textOf(type)};`;
    const members = (ts.isUnionTypeNode(type) ? type.types : [type]).map((each) =>
      ts.isFunctionTypeNode(each) ? `(${textOf(each)})` : textOf(each),
    );
    return `readonly ${name.text}?: ${union([...members, 'undefined'])};`.replace(' \n', '\n');
  }

  #bind(declaration, base, bound) {
    const inner = new Map();
    for (const [index, parameter] of (declaration.typeParameters ?? []).entries()) {
      const argument = base.typeArguments?.[index];
      const text = argument ? this.#text(argument, bound) : this.#text(parameter.default, inner);
      const needsParentheses = /[|&?]|=>/.test(text);
      inner.set(this.#symbolAt(parameter.name), needsParentheses ? `(${text})` : text);
    }
    return inner;
  }

  /** Sorts constructors and signatures first, and static members next. */
  #key(member) {
    if (member.name === undefined) return `0 ${member.kind}`;
    return `${has(member, ts.ModifierFlags.Static) ? 1 : 2} ${member.name.getText().replaceAll(/['"]/g, '')}`;
  }

  #symbolAt(node) {
    return resolve(this.#checker, this.#checker.getSymbolAtLocation(node));
  }

  #text(node, bound) {
    if (ts.isStringLiteral(node)) return JSON.stringify(node.text);
    if (ts.isModifier(node) && OMITTED_MODIFIERS.has(node.getText())) return '';
    if (ts.isIdentifier(node) || ts.isQualifiedName(node)) return this.#name(node, bound);
    if (ts.isTypeLiteralNode(node)) {
      return block(node.members.map((each) => [this.#key(each), this.#text(each, bound)]));
    }
    if (ts.isUnionTypeNode(node)) return union(node.types.map((each) => this.#text(each, bound)));
    if (ts.isImportTypeNode(node) && node.qualifier !== undefined) {
      const types = node.typeArguments?.map((each) => this.#text(each, bound)).join(', ');
      return `${node.isTypeOf ? 'typeof ' : ''}${this.#text(node.qualifier, bound)}${types ? `<${types}>` : ''}`;
    }
    return this.#asWritten(node, bound);
  }

  /** The name under which something is declared, however it was imported. */
  #name(node, bound) {
    const symbol = this.#symbolAt(node);
    if (bound.has(symbol)) return bound.get(symbol);
    if (!isOwn(symbol)) return this.#asWritten(node, bound);
    this.#mentioned.add(symbol);
    return symbol.name;
  }

  #asWritten(node, bound) {
    const source = node.getSourceFile().text;
    let position = node.getStart();
    let text = '';
    ts.forEachChild(node, (child) => {
      text += withoutComments(source.slice(position, child.getStart())) + this.#text(child, bound);
      position = child.end;
    });
    if (position === node.getStart()) return node.getText();
    return (text + withoutComments(source.slice(position, node.end)))
      .trim()
      .replaceAll(/([([]) | (?=\n|[)\]])/g, '$1');
  }
}
