/**
 * The pages of the API, from the declarations and their doc comments. api-contents.mjs says what goes where. TypeDoc would
 * write a section for each parameter, and could not sort the methods of `Node` by subject without tags in the source.
 */
import { posix } from 'node:path';
import ts from 'typescript6';
import { API_PAGES, LEFT_OUT } from './api-contents.mjs';
import { anchorOf, code, linked, page } from './markdown.mjs';

const CONTENTS = 'scripts/reference/api-contents.mjs';

/** A longer type would hide the signature, so it is left to the editor. */
const TYPE_CHARACTERS_MAX = 70;

const oneLine = (text) =>
  text
    .replaceAll(/\/\*[^]*?\*\/|\breadonly (?=\w+\??:)/g, '')
    .replaceAll(/\s+/g, ' ')
    .replaceAll('; }', ' }');

const descendantsOf = (node) => {
  const all = [node];
  for (const each of all) ts.forEachChild(each, (child) => void all.push(child));
  return all;
};

/** Whether a type is derived from the user's class. Its text would tell a reader nothing. */
const isComputed = (type) => descendantsOf(type).some((each) => ts.isIndexedAccessTypeNode(each));

const has = (node, flag) => (ts.getCombinedModifierFlags(node) & flag) !== 0;

/** Names with a tilde, and a `kind` that has only one value, exist for type inference. Symbols are for the runtime. */
const isForUsers = ({ name, declarations = [] }) =>
  !/^(~|#|__@|prototype$)/.test(name) &&
  !declarations.some(
    (each) => has(each, ts.ModifierFlags.Private) || (name === 'kind' && ts.isLiteralTypeNode(each.type)),
  );

/** Returns the path of each page in docs/, and its text. */
export const apiPages = (declarations, complain) => {
  const api = new Api(declarations, complain);
  return API_PAGES.map((each) => [each.file, api.page(each)]);
};

class Api {
  #declarations;
  #checker;
  #complain;
  /** The exports that each section shows. */
  #items = new Map();
  /** Where each of their symbols is shown. */
  #files = new Map();
  /** All that users can import. */
  #exported;
  /** The symbols that the present item refers to. */
  #mentioned = new Set();

  constructor(declarations, complain) {
    this.#declarations = declarations;
    this.#checker = declarations.checker;
    this.#complain = complain;
    this.#exported = new Set(
      declarations.entries.flatMap((each) => [...declarations.exportsOf(each).values()]),
    );
    for (const { file, sections } of API_PAGES)
      for (const section of sections) this.#items.set(section, this.#place(section, file));
    this.#checkNothingIsMissing();
  }

  page({ file, title, introduction, sections }) {
    return page(
      title,
      introduction,
      sections.map((section) => [
        `## ${section.heading}`,
        section.nodeMembers === undefined ? [] : this.#nodeMembers(section.nodeMembers, file),
        this.#items.get(section).map((item) => this.#item(item, file)),
      ]),
    );
  }

  /** A pattern takes all exports that match it and have no place yet, classes first. */
  #place({ from, names = [] }, file) {
    return names.flatMap((wanted) => {
      const exports = this.#declarations.exportsOf(wanted.from ?? from);
      const isClass = (name) => Number((exports.get(name).flags & ts.SymbolFlags.Class) !== 0);
      const found =
        wanted instanceof RegExp
          ? [...exports.keys()]
              .filter((name) => wanted.test(name) && !this.#files.has(exports.get(name)))
              .toSorted((a, b) => isClass(b) - isClass(a) || Number(a > b) - Number(a < b))
              .map((name) => ({ name }))
          : [typeof wanted === 'string' ? { name: wanted } : wanted];
      return found.map((item) => {
        const symbol = exports.get(item.name);
        if (symbol === undefined)
          throw new Error(`${from} does not export ${item.name}: correct ${CONTENTS}`);
        this.#files.set(symbol, file);
        return { from, ...item, symbol };
      });
    });
  }

  #checkNothingIsMissing() {
    const engine = new Set(this.#declarations.exportsOf('gaios/engine').values());
    for (const [entry, leftOut] of Object.entries(LEFT_OUT))
      for (const [name, symbol] of this.#declarations.exportsOf(entry))
        if (!this.#files.has(symbol) && !engine.has(symbol) && !leftOut.includes(name))
          this.#complain(
            `${entry} exports ${name}, which the reference lacks. Give it a place in ${CONTENTS}.`,
          );

    const placed = [...this.#items.keys()].flatMap(({ nodeMembers = [] }) => nodeMembers);
    const node = this.#declarations.exportsOf('gaios').get('Node');
    for (const { name } of this.#ownMembersOf(node))
      if (!placed.includes(name) && name !== 'listenerFailed')
        this.#complain(`Node has ${name}, which the reference lacks. Give it a place in ${CONTENTS}.`);
  }

  #nodeMembers(names, file) {
    const node = this.#declarations.exportsOf('gaios').get('Node');
    this.#mentioned.clear();
    return [this.#list(node, this.#membersNamed(node, names)), this.#links(node, file)];
  }

  #item({ name, from, symbol, members }, file) {
    this.#mentioned.clear();
    const isValue = this.#declarations.isValue(from, name);
    return [
      `### ${name}`,
      isValue ? `Import it from ${code(from)}.` : [],
      this.#body(name, symbol, members, isValue, file),
      this.#links(symbol, file),
    ]
      .flat()
      .filter((block) => block !== '');
  }

  #body(name, symbol, names, isValue, file) {
    const comment = this.#commentOf(symbol);
    const [declaration] = symbol.declarations;
    if (symbol.flags & (ts.SymbolFlags.Function | ts.SymbolFlags.Variable)) {
      const signatures = this.#checker.getTypeOfSymbol(symbol).getCallSignatures();
      if (signatures.length === 0) return [comment];
      const lines = signatures.map((each) => this.#signature(name, each.declaration));
      return [`\`\`\`ts\n${lines.join('\n')}\n\`\`\``, comment];
    }
    if (ts.isTypeAliasDeclaration(declaration)) {
      const members = this.#literalMembersOf(declaration.type);
      if (members.some((each) => this.#commentOf(each) !== '')) return [comment, this.#list(symbol, members)];
      const alias = this.#alias(declaration);
      return isComputed(declaration.type) ? [comment] : [`\`\`\`ts\n${alias}\n\`\`\``, comment];
    }
    if (names !== undefined) return [comment, this.#list(symbol, this.#membersNamed(symbol, names))];
    const bases = this.#shownBasesOf(symbol);
    const inherited = new Set(
      bases.flatMap((each) => this.#propertiesOf(each)).map((each) => each.declarations[0]),
    );
    const members = ts.isClassDeclaration(declaration)
      ? this.#ownMembersOf(symbol).filter((each) => isValue || !(each.flags & ts.SymbolFlags.Constructor))
      : this.#propertiesOf(symbol).filter((each) => !inherited.has(each.declarations[0]));
    const also =
      bases.length === 0
        ? ''
        : `It has the members of ${bases.map((each) => this.#link(each, file)).join(' and ')}.`;
    return [comment, also, this.#list(symbol, members)];
  }

  // Members

  #propertiesOf(symbol) {
    return this.#checker.getDeclaredTypeOfSymbol(symbol).getProperties().filter(isForUsers);
  }

  #shownBasesOf(symbol) {
    const bases = this.#checker.getDeclaredTypeOfSymbol(symbol).getBaseTypes() ?? [];
    return bases.map((each) => each.symbol).filter((each) => this.#files.has(each));
  }

  /** With the constructor, and the static members. */
  #ownMembersOf(symbol) {
    return [...(symbol.exports?.values() ?? []), ...symbol.members.values()].filter(
      (each) => isForUsers(each) && !(each.flags & ts.SymbolFlags.TypeParameter),
    );
  }

  #membersNamed(symbol, names) {
    const all = [...this.#ownMembersOf(symbol), ...this.#propertiesOf(symbol)];
    return names.map((name) => {
      const member = all.find((each) => each.name.replace(/^__/, '') === name);
      if (member === undefined) throw new Error(`${symbol.name} has no member ${name}: correct ${CONTENTS}`);
      return member;
    });
  }

  /** The members of the object types that a type is made of, less those that only exclude each other. */
  #literalMembersOf(type) {
    if (ts.isParenthesizedTypeNode(type)) return this.#literalMembersOf(type.type);
    if (ts.isUnionTypeNode(type) || ts.isIntersectionTypeNode(type))
      return type.types.flatMap((each) => this.#literalMembersOf(each));
    if (ts.isTypeReferenceNode(type)) {
      const [declaration] = this.#symbolAt(type.typeName)?.declarations ?? [];
      if (declaration === undefined || !this.#isOurs(declaration)) return [];
      return this.#literalMembersOf(declaration.type ?? declaration);
    }
    if (!ts.isTypeLiteralNode(type) && !ts.isInterfaceDeclaration(type)) return [];
    const members = type.members.filter((each) => each.type?.kind !== ts.SyntaxKind.UndefinedKeyword);
    return [...new Set(members.map((each) => this.#symbolAt(each.name)))].filter(isForUsers);
  }

  #list(owner, members) {
    return members
      .flatMap((member) => this.#entriesOf(owner, member))
      .map(([lines, comment]) => {
        const head = `- ${lines.map((line) => code(line)).join('<br>')}`;
        return comment === '' ? head : `${head}<br>\n${comment.replaceAll(/^(?=.)/gm, '  ')}`;
      })
      .join('\n');
  }

  /** Pairs of signatures and the comment on them. */
  #entriesOf(owner, member) {
    const [declaration] = member.declarations;
    if (ts.isConstructorDeclaration(declaration))
      return [[[this.#signature(`new ${owner.name}`, declaration)], this.#commentOf(member)]];
    const name = (has(declaration, ts.ModifierFlags.Static) ? `${owner.name}.` : '') + member.name;
    if (member.flags & ts.SymbolFlags.Method)
      return member.declarations.map((each) => [
        [this.#signature(name, each)],
        this.#commentOf(this.#checker.getSignatureFromDeclaration(each)),
      ]);
    // A field such as `command`, whose type has no name that users know.
    const signatures = this.#isClear(declaration.type)
      ? []
      : this.#checker.getTypeOfSymbol(member).getCallSignatures();
    const optional =
      member.flags & ts.SymbolFlags.Optional || ts.isUnionTypeNode(declaration.parent.parent) ? '?' : '';
    const lines =
      signatures.length > 0
        ? signatures.map((each) => this.#signature(name, each.declaration))
        : [name + optional + this.#annotation(declaration.type, optional !== '')];
    return [[[...new Set(lines)], this.#commentOf(member)]];
  }

  // Types

  #signature(name, { parameters, type }) {
    const texts = parameters.map((each) => {
      // A rest parameter with a conditional type stands for one parameter, which some callers may leave out.
      const isConditional =
        each.dotDotDotToken && this.#checker.getTypeFromTypeNode(each.type).flags & ts.TypeFlags.Conditional;
      const parameter = ts.isIdentifier(each.name) ? each.name.text : 'options';
      if (isConditional) return `${parameter}?`;
      const isOptional = each.questionToken !== undefined;
      return `${each.dotDotDotToken ? '...' : ''}${parameter}${isOptional ? '?' : ''}${this.#annotation(each.type, isOptional)}`;
    });
    return `${name}(${texts.join(', ')})${this.#annotation(type)}`;
  }

  #annotation(type, isOptional = false) {
    if (type === undefined) return '';
    for (const each of this.#referencesIn(type)) this.#mentioned.add(each);
    if (!this.#isClear(type)) return '';
    return `: ${isOptional ? this.#text(type).replace(/ \| undefined$/, '') : this.#text(type)}`;
  }

  #alias({ name, typeParameters, type }) {
    for (const each of this.#referencesIn(type)) this.#mentioned.add(each);
    const parameters = typeParameters ? `<${typeParameters.map((each) => each.name.text).join(', ')}>` : '';
    const isLong = ts.isUnionTypeNode(type) && this.#text(type).length > TYPE_CHARACTERS_MAX;
    const text = isLong
      ? type.types.map((each) => `\n  | ${this.#text(each)}`).join('')
      : ` ${this.#text(type)}`;
    return `type ${name.text}${parameters} =${text};`;
  }

  #text(type) {
    return oneLine(type.getText()).replaceAll(/import\([^)]*\)\./g, '');
  }

  /** Whether a type is short, and names nothing that users cannot import. */
  #isClear(type) {
    if (type === undefined || this.#text(type).length > TYPE_CHARACTERS_MAX || type.getText().includes('~'))
      return false;
    return this.#referencesIn(type).every(
      (each) =>
        this.#exported.has(each) ||
        each.flags & ts.SymbolFlags.TypeParameter ||
        !this.#isOurs(each.declarations[0]),
    );
  }

  #referencesIn(type) {
    return descendantsOf(type)
      .filter((each) => ts.isTypeReferenceNode(each))
      .map((each) => this.#symbolAt(each.typeName))
      .filter((each) => each?.declarations !== undefined);
  }

  #symbolAt(node) {
    return this.#declarations.resolve(this.#checker.getSymbolAtLocation(node));
  }

  #isOurs(declaration) {
    return !declaration.getSourceFile().fileName.includes('/node_modules/');
  }

  // Prose

  #commentOf(symbolOrSignature) {
    const thrown = symbolOrSignature
      .getJsDocTags(this.#checker)
      .filter(({ name }) => name === 'throws')
      .map(({ text }) => `Throws ${ts.displayPartsToString(text).replaceAll(/^GaiosError |\.$/g, '')}.`);
    const comment = this.#declarations.commentOf(symbolOrSignature);
    return linked([comment, ...thrown].join(comment.includes('\n\n') ? '\n\n' : '\n').trim());
  }

  #link(symbol, file) {
    const home = this.#files.get(symbol);
    const target = home === file ? '' : `${posix.relative(posix.dirname(file), home)}.md`;
    return `[${symbol.name}](${target}#${anchorOf(symbol.name)})`;
  }

  #links(self, file) {
    const links = [...this.#mentioned]
      .filter((each) => each !== self && this.#files.has(each))
      .map((each) => this.#link(each, file));
    return links.length === 0 ? [] : `See ${links.join(', ')}.`;
  }
}
