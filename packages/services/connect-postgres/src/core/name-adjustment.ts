/** Makes the names of schemas and fields valid for Avro. */

export const ADJUSTMENT_MODES = ['none', 'avro', 'avro_unicode'] as const;
export type AdjustmentMode = (typeof ADJUSTMENT_MODES)[number];

function escaped(character: string): string {
  const hex = character.charCodeAt(0).toString(16);
  return `_u${hex.length <= 2 ? '00' : ''}${hex}`;
}

/** Adjusts a schema name. Unlike a field name, it may contain dots. */
export function adjustSchemaName(name: string, mode: AdjustmentMode): string {
  if (mode === 'avro')
    return name
      .replace(/^\./, '_')
      .replace(/^\d/, '_$&')
      .replace(/[^\w.]/g, '_');
  return mode === 'none' ? name : name.replace(/^[^a-zA-Z]|[^a-zA-Z\d.]/g, escaped);
}

export function adjustFieldName(name: string, mode: AdjustmentMode): string {
  if (mode === 'avro') return name.replace(/^\d/, '_$&').replace(/\W/g, '_');
  return mode === 'none' ? name : name.replace(/^[^a-zA-Z]|[^a-zA-Z\d]/g, escaped);
}
