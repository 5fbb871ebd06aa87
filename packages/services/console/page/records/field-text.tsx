import type { Field } from '../../src/api/records.ts';
import { compactTokens } from '../../src/core/json-text.ts';
import { Tokens } from '../shared/json.tsx';
import { currentRoute } from '../shared/route.ts';

/** The maximum number of characters to put into a table cell. More would not be visible. */
const PREVIEW_LENGTH = 240;
/** If a match is so far in that it might not be visible, the preview begins this many characters before it. */
const LEAD_LENGTH = 18;

export const isJsonField = ({ format }: Field): boolean => /^(json|schema|protobuf|msgpack)$/.test(format);

export const searchedText = (): string | undefined => currentRoute().query['text'];

/**
 * Returns the placeholder (`null`, `hidden`, `oversized` or `empty`) for a field that has no text to show, and
 * undefined for any other field. The placeholder is styled so that it cannot be confused with record content.
 */
export function placeholderFor({ format, text }: Field) {
  const word = /^(null|hidden|oversized)$/.test(format) ? format : text === '' ? 'empty' : undefined;
  return word && <span class="absent">{word}</span>;
}

/** Distinguishes hexadecimal bytes and binary numbers from strings with the same digits. */
export const FormatTag = ({ field: { format } }: { readonly field: Field }) =>
  /^(bytes|int|float|double)/.test(format) && <span class="absent">{format}</span>;

function excerptOf(tokens: readonly string[], marked: string | undefined): string[] {
  const at = marked ? tokens.join('').indexOf(marked) : -1;
  const start = at > 2 * LEAD_LENGTH ? at - LEAD_LENGTH : 0;
  const excerpt = start > 0 ? ['…'] : [];
  let position = 0;
  for (const token of tokens) {
    if (position >= start + PREVIEW_LENGTH) break;
    if (position + token.length > start)
      excerpt.push(token.slice(Math.max(0, start - position), start + PREVIEW_LENGTH - position));
    position += token.length;
  }
  return excerpt;
}

/** Shows a key or value in a table cell. */
export function FieldPreview({ field }: { readonly field: Field }) {
  const isJson = isJsonField(field);
  const marked = searchedText();
  return (
    placeholderFor(field) ?? (
      <>
        <FormatTag field={field} />
        <Tokens
          tokens={excerptOf(isJson ? compactTokens(field.text) : [field.text], marked)}
          isJson={isJson}
          marked={marked}
        />
      </>
    )
  );
}
