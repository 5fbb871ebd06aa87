/** Reads the packed declarations of a library into the list of what its users see. */
import { type ESTree, parseSync } from 'rolldown/utils';

export interface Member {
  readonly name: string;
  /** Properties whose type is a function count as methods. */
  readonly kind: 'constructor' | 'method' | 'field';
  readonly signature: string;
  /** Without the comment's marks; '' if there is none. */
  readonly docstring: string;
}

export interface Declaration {
  readonly name: string;
  /** False for a type that is only visible as a part of an export, such as its base class. */
  readonly isExported: boolean;
  /** The text without the members. */
  readonly signature: string;
  readonly docstring: string;
  readonly members: readonly Member[];
  /** The names of the declarations that it takes members from. */
  readonly bases: readonly string[];
}

type Node = ESTree.Node;
type MemberNode = ESTree.ClassElement | ESTree.TSSignature;

/**
 * Returns the exports and the declarations that they take members from. Each overload of a function is a declaration of
 * its own.
 */
export function publicApiOf(text: string): Declaration[] {
  const { program, comments, module, errors } = parseSync('index.d.ts', text);
  if (errors.length > 0) throw new SyntaxError(`cannot parse the declarations: ${errors[0]!.message}`);

  const exportedAs = new Map(
    module.staticExports.flatMap(({ entries }) =>
      entries.map((entry) => [entry.localName.name, entry.exportName.name]),
    ),
  );
  const source = ({ start, end }: Pick<Node, 'start' | 'end'>): string => text.slice(start, end);

  const docstringOf = ({ start }: Node): string => {
    const comment = comments.findLast(({ end }) => end <= start);
    if (!comment?.value.startsWith('*') || text.slice(comment.end, start).trim() !== '') return '';
    // TypeScript ignores a comment that follows other code on its line.
    if (text.slice(text.lastIndexOf('\n', comment.start), comment.start).trim() !== '') return '';
    return comment.value.replaceAll(/^ *\* ?/gm, '').trim();
  };

  const memberOf = (node: MemberNode): Member => ({
    name: 'key' in node ? source(node.key) : source(node),
    kind: kindOf(node),
    signature: inOneLine(source(node)),
    docstring: docstringOf(node),
  });
  const exportedNames = new Set(exportedAs.values());
  const nameOf = (local: string): string => exportedAs.get(local) ?? (exportedNames.has(local) ? `${local}$` : local);

  const all = program.body.flatMap((statement): Declaration[] => {
    const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
    const id = node?.type === 'VariableDeclaration' ? node.declarations[0]!.id : node && 'id' in node && node.id;
    if (!node || !id || id.type !== 'Identifier') return [];

    const body = bodyOf(node);
    const signature = inOneLine(source({ start: node.start, end: body?.start ?? node.end })).replace(/^declare /, '');
    const members = body === undefined ? [] : 'members' in body ? body.members : body.body;

    // Skip the parameter and return types of functions, which are not members, and `keyof`, which takes only the names
    // of members.
    const parts =
      node.type === 'TSDeclareFunction'
        ? []
        : (signature.replaceAll(/keyof (?:typeof )?[\w$]+/g, '').match(/[\w$]+/g) ?? []);

    return [
      {
        name: nameOf(id.name),
        isExported: exportedAs.has(id.name),
        signature: signature.replace(id.name, () => nameOf(id.name)),
        docstring: docstringOf(statement),
        members: members.filter(isPublic).map(memberOf),
        bases: parts.filter((part) => part !== id.name).map(nameOf),
      },
    ];
  });

  // The loop also visits the declarations that are added while it runs.
  const visible = new Set(all.filter(({ isExported }) => isExported));
  for (const { bases } of visible) for (const other of all) if (bases.includes(other.name)) visible.add(other);
  return [...visible];
}

/** Returns the braces with the members of a class, an interface, an object type or a constant object. */
function bodyOf(node: Node): ESTree.ClassBody | ESTree.TSInterfaceBody | ESTree.TSTypeLiteral | undefined {
  if (node.type === 'ClassDeclaration' || node.type === 'TSInterfaceDeclaration') return node.body;
  if (node.type === 'TSTypeLiteral') return node;
  if (node.type === 'TSTypeAliasDeclaration' || node.type === 'TSTypeAnnotation') return bodyOf(node.typeAnnotation);
  const type = node.type === 'VariableDeclaration' && node.declarations[0]!.id.typeAnnotation;
  return type ? bodyOf(type) : undefined;
}

function isPublic(node: MemberNode): boolean {
  if ('key' in node && node.key.type === 'PrivateIdentifier') return false;
  return !('accessibility' in node) || (node.accessibility ?? 'public') === 'public';
}

function kindOf(node: MemberNode): Member['kind'] {
  if ('kind' in node) return node.kind === 'constructor' || node.kind === 'method' ? node.kind : 'field';
  const type = 'typeAnnotation' in node ? node.typeAnnotation?.typeAnnotation.type : undefined;
  return type === 'TSFunctionType' || type === 'TSTypeQuery' ? 'method' : 'field';
}

function inOneLine(code: string): string {
  return code
    .replaceAll(/\/\*\*.*?\*\//gs, '')
    .replaceAll(/\s+/g, ' ')
    .replace(/[ ;:=]+$/, '');
}
