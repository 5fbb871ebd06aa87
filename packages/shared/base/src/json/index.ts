/** Lossless JSON. */
export {
  isIntegerLiteral,
  isRawJSON,
  parseLongNumbers,
  parseWithSource,
  type RawJson,
  rawJSON,
  toBigintOrDouble,
} from './exact-numbers.ts';
export { type JsonKind, type JsonSyntax, JsonTokenizer } from './tokenizer.ts';
export { parseJsonTree } from './tree.ts';
