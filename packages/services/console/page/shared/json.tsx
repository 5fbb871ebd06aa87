/** Shows text and JSON with syntax highlighting, and marks the matches of a search. */
import { indentedTokens } from '../../src/core/json-text.ts';

/** Above this, there is no highlighting, because each highlighted token and each mark is a DOM element. */
const MAX_ELEMENTS = 10_000;

export const indented = (json: string): string => indentedTokens(json).join('');

/** Returns the positions at which matches begin and end, in turn. */
function boundsOf(text: string, wanted: string): number[] {
  const bounds: number[] = [];
  let at = wanted === '' ? -1 : text.indexOf(wanted);
  for (; at >= 0 && bounds.length < MAX_ELEMENTS; at = text.indexOf(wanted, at + wanted.length))
    bounds.push(at, at + wanted.length);
  return bounds;
}

interface TokensProps {
  readonly tokens: readonly string[];
  readonly isJson: boolean;
  /** The string to mark. It may span several tokens. */
  readonly marked?: string | undefined;
}

export function Tokens({ tokens, isJson, marked = '' }: TokensProps) {
  const text = tokens.join('');
  const bounds = boundsOf(text, marked);
  const isColoured = isJson && tokens.length <= MAX_ELEMENTS;
  let position = 0;
  let passed = 0;

  const partsOf = (token: string) => {
    const parts = [];
    for (const end = position + token.length; position < end; ) {
      while (bounds[passed]! <= position) passed++;
      const part = text.slice(position, Math.min(end, bounds[passed] ?? end));
      parts.push(passed % 2 === 1 ? <mark key={position}>{part}</mark> : part);
      position += part.length;
    }
    return parts;
  };

  const nodes = (isColoured ? tokens : [text]).map((token, index) => {
    if (!isColoured || !/^["\w-]/.test(token)) return partsOf(token);
    const kind = tokens[index + 1]?.startsWith(':') ? 'name' : token.startsWith('"') ? 'string' : 'literal';
    return (
      <span key={index} class={`json-${kind}`}>
        {partsOf(token)}
      </span>
    );
  });
  return <>{nodes}</>;
}

export const Marked = ({ text, marked }: { readonly text: string; readonly marked: string | undefined }) => (
  <Tokens tokens={[text]} isJson={false} marked={marked} />
);

export const Json = ({ text, marked }: { readonly text: string; readonly marked?: string | undefined }) => (
  <Tokens tokens={indentedTokens(text)} isJson marked={marked} />
);
