/** A field of a record's schema. */
export interface RecordField {
  readonly name: string;
  /** The first version that has the field. Omitted if the field has existed from the start. */
  readonly min?: number;
  /** The last version that has the field. Omitted if the latest version still has it. */
  readonly max?: number;
  /** The default of a tagged field as JSON. The field is omitted while it has this value. */
  readonly default?: string;
  /** The type of the struct, or of the elements of the array, that the field contains. */
  readonly struct?: string;
  /** Whether the value is a floating-point number. */
  readonly isDouble?: true;
}
