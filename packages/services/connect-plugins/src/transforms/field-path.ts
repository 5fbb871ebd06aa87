/** The paths with which ExtractField and ValueToKey name nested fields (KIP-821). */
import { ConfigError, DataError, type Schema, setting } from '@skarab/connector';
import { fieldOf } from '../core/data/values.ts';
import { type Column, type copier, requireObject, requireStruct, structSchema } from './structs.ts';

export const syntaxSetting = {
  'field.syntax.version': setting.choice(
    'With V2, dots in a field name lead into nested structs, and backticks enclose a name that contains dots.',
    ['V1', 'V2'],
    { default: 'V1', importance: 'HIGH' },
  ),
};

/**
 * Matches one segment of a V2 field path: either a name without dots, or a name in backticks. Inside backticks, a
 * backslash escapes a backtick that precedes a dot.
 */
const SEGMENT = /(?:`(.*?)(?<!\\)`|((?!`)[^.]*))(\.|$)/sy;

export class FieldPath {
  readonly #path: string;
  readonly #segments: readonly string[];
  readonly #purpose: string;

  /**
   * `option` and `purpose` appear in error messages.
   *
   * @throws ConfigError
   */
  constructor(path: string, syntax: string, option: string, purpose: string) {
    this.#path = path;
    this.#segments = syntax === 'V1' ? [path] : parseSegments(path, option);
    this.#purpose = purpose;
  }

  /** Returns the field of a schemaless value, or null if it or one of its parents is missing. */
  valueIn(value: unknown): unknown {
    return this.#segments.reduce(
      (part: unknown, segment) => (part === null ? null : fieldOf(requireObject(part, this.#purpose), segment)),
      value,
    );
  }

  /**
   * Returns a column that reads the field, and has the whole path as its name.
   *
   * @throws DataError that begins with `missing` if the schema has no such field.
   */
  columnIn(schema: Schema, copy: ReturnType<typeof copier>, missing: string): Column {
    let parent = schema;
    const steps = this.#segments.map((segment) => {
      const field = structSchema(parent, this.#purpose).fields.find(({ name }) => name === segment);
      if (field === undefined) throw new DataError(`${missing}: ${this.#path}`);
      parent = field.schema;
      return copy(field);
    });
    const read: Column['read'] = (struct, record) =>
      steps.reduce(
        (part: unknown, step) => (part === null ? null : step.read(requireStruct(part, this.#purpose), record)),
        struct,
      );
    return { name: this.#path, schema: parent, read };
  }
}

function parseSegments(path: string, option: string): string[] {
  const segments: string[] = [];
  SEGMENT.lastIndex = 0;
  for (let match = SEGMENT.exec(path); match !== null; match = SEGMENT.exec(path)) {
    segments.push(match[2] ?? match[1]!.replaceAll('\\`.', '`.'));
    if (match[3] === '') return segments;
  }
  throw new ConfigError(option, path, 'Incomplete backtick pair in path');
}
