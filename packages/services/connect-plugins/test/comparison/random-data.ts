/** Random schemas and values, as the JSON texts of JsonConverter. */
import { seededRandom } from '@skarab/base';

const LOGICAL = 'org.apache.kafka.connect.data';

/** The JSON of a schema without its braces, and the JSON of values at the limits of the type. */
export const SCALARS: Readonly<Record<string, readonly [schema: string, values: readonly string[]]>> = {
  int8: ['"type":"int8"', ['0', '-128', '127']],
  int16: ['"type":"int16"', ['300', '-32768']],
  int32: ['"type":"int32"', ['70000', '-2147483648', '2147483647']],
  int64: ['"type":"int64"', ['1767225599123', '-9223372036854775808', '9007199254740993']],
  float: ['"type":"float"', ['0.1', '1.0', '3.4028235E38', '1.4E-45', '-1.0E7', '300.75']],
  double: ['"type":"double"', ['0.1', '1.0', '1.0E21', '-1.0E-4', '12345678.9', '-3.0E10']],
  boolean: ['"type":"boolean"', ['true', 'false']],
  string: ['"type":"string"', ['""', '"12"', '"TRUE"', '" 1.5e3f"', '"a\\"\\\\/\\n\\u001f\\u007fü€😀"']],
  bytes: ['"type":"bytes"', ['""', '"AP8+/w=="']],
  decimal: [
    `"type":"bytes","name":"${LOGICAL}.Decimal","version":1,"parameters":{"scale":"2"}`,
    ['"AA=="', '-1.50', '123456789012345678901234567890.12'],
  ],
  date: [`"type":"int32","name":"${LOGICAL}.Date","version":1`, ['0', '20453']],
  time: [`"type":"int32","name":"${LOGICAL}.Time","version":1`, ['0', '86399999']],
  timestamp: [`"type":"int64","name":"${LOGICAL}.Timestamp","version":1`, ['1767225599123', '1767139200000']],
};

export const NAMES = ['id', 'name', 'a.b', 'constructor', '__proto__', 'größe', 'at', 'z'];

export const envelope = (schema: string | null, payload: string): string =>
  `{"schema":${schema && `{${schema}}`},"payload":${payload}}`;

interface Shape {
  readonly schema: string;
  value(): string;
}

export class RandomData {
  readonly #random: () => number;
  readonly #scalars: string[];

  constructor(seed: number, without: readonly string[] = []) {
    const random = seededRandom(seed);
    this.#random = () => random.next();
    this.#scalars = Object.keys(SCALARS).filter((name) => !without.includes(name));
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)]!;
  }

  some<Item>(items: readonly Item[], share = 0.4): Item[] {
    return items.filter(() => this.#random() < share);
  }

  /** Returns a number with random digits and a random size. */
  number(): number {
    return (this.#random() - 0.5) * 10 ** this.pick([-30, -5, -2, 0, 3, 7, 8]);
  }

  /** Returns the envelope of a struct, with or without its schema. */
  record(hasSchema: boolean): string {
    const { schema, value } = this.#struct(0);
    return envelope(hasSchema ? schema : null, value().replace(hasSchema ? /$^/ : /\d{20,}/g, '1'));
  }

  #struct(depth: number): Shape {
    const fields = this.some(NAMES, depth === 0 ? 0.5 : 0.2).map((name) => ({ name, ...this.#field(depth + 1) }));
    const details = this.pick(['', '', ',"name":"n","version":2,"doc":"d","parameters":{"z":"1","a":"2"}']);
    return {
      schema: `"type":"struct","fields":[${fields.map(({ name, schema }) => `{${schema},"field":"${name}"}`)}]${details}`,
      value: () => `{${fields.map(({ name, value }) => `"${name}":${value()}`)}}`,
    };
  }

  #field(depth: number): Shape {
    const { schema, value } = this.#shape(depth);
    const kind = this.pick(['required', 'required', 'optional', 'default']);
    if (kind === 'required') return { schema, value };
    const fallback = kind === 'default' && !schema.includes('struct') ? `,"default":${value()}` : '';
    return { schema: `${schema},"optional":true${fallback}`, value: () => this.pick([value(), 'null']) };
  }

  #shape(depth: number): Shape {
    const kind = depth > 2 ? 'scalar' : this.pick(['struct', 'array', 'map', ...Array(9).fill('scalar')]);
    if (kind === 'struct') return this.#struct(depth);
    if (kind === 'scalar') {
      const [schema, values] = SCALARS[this.pick(this.#scalars)]!;
      return { schema, value: () => this.pick(values) };
    }

    const part = this.#field(depth + 1);
    const each = (print: (name: string, index: number) => string): string => this.some(NAMES, 0.3).map(print).join();
    if (kind === 'array')
      return { schema: `"type":"array","items":{${part.schema}}`, value: () => `[${each(part.value)}]` };

    const keys = this.pick(['string', 'int32']);
    return {
      schema: `"type":"map","keys":{"type":"${keys}"},"values":{${part.schema}}`,
      value: () =>
        keys === 'string'
          ? `{${each((name) => `"${name}":${part.value()}`)}}`
          : `[${each((_, index) => `[${70001 - 7 * index},${part.value()}]`)}]`,
    };
  }
}
