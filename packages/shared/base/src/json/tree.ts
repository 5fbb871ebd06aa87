import { type JsonSyntax, JsonTokenizer } from './tokenizer.ts';

/** A parsed JSON value. Objects are represented as `Map`s, so that their members keep their order. */
export type JsonTree<Numeric> =
  | null
  | boolean
  | string
  | Numeric
  | JsonTree<Numeric>[]
  | Map<string, JsonTree<Numeric>>;

/**
 * Parses a whole document. `toNumber` converts the digits of each number.
 *
 * @throws the error of `syntax` if the text is invalid or exceeds a limit.
 */
export function parseJsonTree<Numeric>(
  text: string,
  syntax: JsonSyntax,
  toNumber: (digits: string) => Numeric,
): JsonTree<Numeric> {
  const tokens = new JsonTokenizer(text, syntax);

  function read(): JsonTree<Numeric> {
    const kind = tokens.peek();
    if (kind === 'STRING') return tokens.string();
    if (kind === 'NUMBER') return toNumber(tokens.number());
    if (kind === 'ARRAY') {
      const elements: JsonTree<Numeric>[] = [];
      for (let more = tokens.enter(']'); more; more = tokens.hasMore(']')) elements.push(read());
      return elements;
    }
    if (kind !== 'OBJECT') return tokens.word();

    const members = new Map<string, JsonTree<Numeric>>();
    for (let more = tokens.enter('}'); more; more = tokens.hasMore('}')) members.set(tokens.name(), read());
    return members;
  }

  const tree = read();
  tokens.end();
  return tree;
}
