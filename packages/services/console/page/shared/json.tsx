/**
 * Pretty-prints JSON by rearranging its tokens. It does not parse the JSON, because that would round long numbers and
 * drop duplicate keys.
 */

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;
const MAX_DEPTH = 40;
/** JSON above this size is shown without syntax highlighting, because each highlighted token is a DOM element. */
const MAX_COLOURED = 10_000;

/** Returns the JSON's tokens, with line breaks and indentation inserted between them. */
function layOutJson(json: string): string[] {
  let depth = 0;
  const newLine = (step: number): string => {
    depth += step;
    return `\n${'  '.repeat(Math.max(0, Math.min(MAX_DEPTH, depth)))}`;
  };
  return (json.match(TOKEN) ?? []).flatMap((token) => {
    if (token === '{' || token === '[') return [token, newLine(1)];
    if (token === '}' || token === ']') return [newLine(-1), token];
    if (token === ',') return [token, newLine(0)];
    return token === ':' ? ': ' : token;
  });
}

export const indented = (json: string): string => layOutJson(json).join('');

export function Json({ text }: { readonly text: string }) {
  const tokens = layOutJson(text);
  if (tokens.length > MAX_COLOURED) return <>{tokens.join('')}</>;
  const coloured = tokens.map((token, index) => {
    if (!/^["\w-]/.test(token)) return token;
    const kind = tokens[index + 1] === ': ' ? 'name' : token.startsWith('"') ? 'string' : 'literal';
    return (
      <span key={index} class={`json-${kind}`}>
        {token}
      </span>
    );
  });
  return <>{coloured}</>;
}
