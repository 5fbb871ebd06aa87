/** A YAML file whose Strimzi resources are being edited. Everything that is not edited keeps its bytes. */
import { Document, isAlias, isCollection, isMap, isSeq, type Node, parseAllDocuments, visit } from 'yaml';
import { YamlMap } from './yaml-map.ts';

/** With this schema, every scalar but null is a string, so numbers are written as they were read. */
const AS_WRITTEN = { schema: 'failsafe', customTags: ['null' as const] };

/** Matches the line with the old API version of a resource. */
export const OLD_API_VERSION = /(apiVersion["']?:\s*["']?kafka\.strimzi\.io\/v1)(?:alpha|beta)\d/g;

interface ParsedDocument {
  readonly document: Document;
  /** Its text in the file, from the end of the previous document. */
  readonly source: string;
  /** Its formatted text before any edit. */
  readonly unedited: string;
  readonly comments: readonly string[];
  readonly added: YamlMap[];
}

export class ManifestFile {
  readonly path: string;
  /** Why the file cannot be edited, such as that it is a Helm template. */
  readonly problem: string | undefined;
  /** Each resource, also from a List, with a function that adds another one after it. */
  readonly resources: readonly { readonly resource: YamlMap; add(resource: YamlMap): void }[];
  readonly #text: string;
  readonly #documents: readonly ParsedDocument[];

  constructor(path: string, text: string) {
    this.path = path;
    this.#text = text;
    const documents = parseAllDocuments(text, AS_WRITTEN);
    this.problem = documents.map(syntaxProblem).find((problem) => problem !== undefined);
    this.#documents = (this.problem === undefined ? documents : []).map((document, index) => {
      expandAliases(document);
      const source = text.slice(documents[index - 1]?.range[2] ?? 0, documents[index + 1] && document.range[2]);
      return { document, source, unedited: format(document, source), comments: commentsOf(document), added: [] };
    });

    this.resources = this.#documents.flatMap(({ document: { contents }, added }) => {
      if (!isMap(contents)) return [];
      const top = new YamlMap(contents);
      const resources = top.has('items') ? top.maps('items') : [top];
      return resources.map((resource) => ({ resource, add: (one: YamlMap) => void added.push(one) }));
    });
  }

  /** Returns the text with all edits, and with the new API version. */
  toString(): string {
    if (this.#documents.length === 0) return this.#text;
    const texts = this.#documents.map(({ document, source, unedited, comments, added }) => {
      // v1 has no such kind, so the resource stays as it is.
      if (isMap(document.contents) && document.get('kind') === 'KafkaMirrorMaker') return source;
      const edited = format(document, source);
      if (edited === unedited) return source.replace(OLD_API_VERSION, '$1');

      const others = added.map(({ node }) => `---\n${format(new Document(node, AS_WRITTEN), source)}`).join('');
      // The comments of removed fields go to the end of their resource.
      const orphans = comments.filter((comment) => !(edited + others).includes(comment)).map((line) => `${line}\n`);
      const text = edited.replace(OLD_API_VERSION, '$1') + orphans.join('') + others;
      return source.includes('\r\n') ? text.replace(/\r?\n/g, '\r\n') : text;
    });
    return texts.join('');
  }
}

/** Formats a document, and indents lists as most lists in `source` are. */
function format(document: Document, source: string): string {
  const lists = [...source.matchAll(/^([ -]*)[\w-]+:[ \t]*\r?\n(?: *#.*\r?\n)*( *)- /gm)];
  const flush = lists.filter(([, key, item]) => key!.length === item!.length);
  return document.toString({ indentSeq: flush.length * 2 <= lists.length, lineWidth: 0, flowCollectionPadding: false });
}

/** Returns each line of each comment, with its `#`. */
function commentsOf(document: Document): string[] {
  const texts: (string | null | undefined)[] = [];
  visit(document, { Node: (_, { commentBefore, comment }) => void texts.push(commentBefore, comment) });
  return texts.flatMap((text) => text?.match(/.*\S/g) ?? []).map((line) => `#${line}`);
}

function syntaxProblem(document: Document): string | undefined {
  let isTemplate = false;
  // `{{ name }}` is valid YAML: a mapping whose key is a mapping.
  visit(document, {
    Pair: (_, { key }) => {
      isTemplate ||= isCollection(key);
    },
  });
  return isTemplate ? 'It is a template' : document.errors[0]?.message.split(/:?\n/)[0];
}

/** Replaces aliases and merge keys by copies, because an edit could remove or change the node that they refer to. */
function expandAliases(document: Document): void {
  visit(document, (_, node) => (isAlias(node) ? (node.resolve(document)?.clone() as Node) : undefined));
  visit(document, {
    Node(_, node) {
      if (!isAlias(node)) delete node.anchor;
      while (isMap(node) && node.has('<<')) {
        const merged: unknown = node.get('<<');
        node.delete('<<');
        for (const source of isSeq(merged) ? merged.items : [merged])
          for (const pair of isMap(source) ? source.items : []) if (!node.has(pair.key)) node.add(pair);
      }
    },
  });
}
