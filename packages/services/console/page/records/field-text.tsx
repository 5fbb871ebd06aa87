import type { Field } from '../../src/api/records.ts';

/** The maximum number of characters to put into a table cell. More would not be visible. */
const PREVIEW_LENGTH = 240;

/**
 * Returns the placeholder (`null`, `hidden` or `empty`) for a field that has no text to show, and undefined for any
 * other field. The placeholder is styled so that it cannot be confused with record content.
 */
export function placeholderFor({ format, text }: Field) {
  const word = format === 'null' || format === 'hidden' ? format : text === '' ? 'empty' : undefined;
  return word && <span class="absent">{word}</span>;
}

/**
 * Shows the start of a key or value in a table cell. A format tag distinguishes hex bytes and guessed integers from
 * strings with the same digits.
 */
export const FieldPreview = ({ field }: { readonly field: Field }) =>
  placeholderFor(field) ?? (
    <>
      {/^(bytes|int)/.test(field.format) && <span class="absent">{field.format}</span>}
      {field.text.slice(0, PREVIEW_LENGTH)}
    </>
  );
