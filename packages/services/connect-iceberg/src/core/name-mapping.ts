/**
 * A table's name mapping, which gives IDs to the columns of imported files. Source: the Iceberg table specification.
 */
import type { Properties } from '@skarab/connector';
import type { SchemaTree } from '@skarab/data-files/parquet-reader';

export interface MappedField {
  readonly 'field-id'?: number;
  readonly names: readonly string[];
  readonly fields?: readonly MappedField[];
}

export const nameMappingOf = (properties: Properties): MappedField[] =>
  JSON.parse(properties['schema.name-mapping.default'] ?? '[]');

/** Sets the missing field IDs that the mapping knows. */
export function applyNameMapping(nodes: readonly SchemaTree[], mapping: readonly MappedField[]): void {
  for (const { element, children } of nodes) {
    const { 'field-id': id, fields = [] } = mapping.find(({ names }) => names.includes(element.name)) ?? {};
    // The repeated group inside a list or a map is not a field.
    if (element.repetition_type === 'REPEATED') applyNameMapping(children, mapping);
    else if (id !== undefined) {
      element.field_id ??= id;
      applyNameMapping(children, fields);
    }
  }
}
