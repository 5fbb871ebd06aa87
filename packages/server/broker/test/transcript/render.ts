/**
 * Formats values for review in a diff: on one line if that is short, otherwise with a line for each field or element.
 */

const WIDTH = 170;

/** Formats a normalised value; continuation lines are indented. */
export function render(value: unknown, indent = ''): string {
  const flat = renderFlat(value);
  if (flat.length + indent.length <= WIDTH || typeof value !== 'object' || value === null) return flat;
  const inner = `${indent}  `;
  if (Array.isArray(value)) return `[\n${value.map((item) => `${inner}${render(item, inner)}\n`).join('')}${indent}]`;
  const fields = Object.entries(value).map(([name, field]) => `${inner}${name}: ${render(field, inner)}\n`);
  return `{\n${fields.join('')}${indent}}`;
}

function renderFlat(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'undefined';
  if (Array.isArray(value)) return `[${value.map(renderFlat).join(', ')}]`;
  if (value instanceof Placeholder) return value.text;
  return `{ ${Object.entries(value)
    .map(([name, field]) => `${name}: ${renderFlat(field)}`)
    .join(', ')} }`;
}

/** Replaces a value that differs from run to run. */
export class Placeholder {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}
