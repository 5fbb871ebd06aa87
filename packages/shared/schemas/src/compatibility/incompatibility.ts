/** A reason why a reader may fail to read what a writer wrote. */
export interface Incompatibility {
  /**
   * The kind of incompatibility, such as `TYPE_MISMATCH`. Kinds that Confluent's Schema Registry documents have the
   * same names here.
   */
  readonly type: string;
  readonly message: string;
  /**
   * The path of the incompatible part in the reader's schema, or in the writer's schema if the reader has no such part.
   */
  readonly path: string;
  /** Details that the message omits, such as the expected and the actual type. */
  readonly detail?: string;
}

/**
 * The words that error messages use for the reader's and the writer's schema. For example, in a BACKWARD check the
 * reader's schema is called `new`.
 */
export interface SideNames {
  readonly reader: string;
  readonly writer: string;
}
