import { messageOf } from '@skarab/base';
import { compilePattern, type JsonSchema, SchemaError } from '@skarab/schemas';
import type { FuncKeywordDefinition, Options, ValidateFunction } from 'ajv';
import { hasNoDuplicates, isMultiple, memberOf } from './core/json-comparisons.ts';
import { plainJsonSchema } from './core/plain-json-schema.ts';

const OPTIONS: Options = {
  strict: false,
  logger: false,
  allowUnionTypes: true,
  // `plainJsonSchema` returns only valid keywords, so the meta-schema need not be compiled.
  meta: false,
  validateSchema: false,
  // Limit inlining: a schema that refers to a large definition many times would compile to code of quadratic size.
  inlineRefs: 10,
  code: { regExp: Object.assign((pattern: string) => compilePattern(pattern), { code: 'compilePattern' }) },
};

/** Our own implementations of keywords, which replace those of Ajv. */
const KEYWORDS: readonly (FuncKeywordDefinition & { readonly keyword: string })[] = [
  {
    keyword: 'multipleOf',
    type: 'number',
    compile: (factor: number) => (value: number) => isMultiple(value, factor),
    error: { message: ({ schema }) => `must be multiple of ${schema}` },
  },
  { keyword: 'enum', compile: memberOf, error: { message: 'must be equal to one of the allowed values' } },
  { keyword: 'const', compile: (only: unknown) => memberOf([only]), error: { message: 'must be equal to constant' } },
  {
    keyword: 'uniqueItems',
    type: 'array',
    compile: () => hasNoDuplicates,
    error: { message: 'must NOT have duplicate items' },
  },
];

/** Names of properties that all objects inherit. */
const INHERITED = new RegExp(`"(${Object.getOwnPropertyNames(Object.prototype).join('|')})"`);

/**
 * Validates a value that `JSON.parse` has returned. Throws a TypeError that says where and why the value is invalid.
 */
export type Validator = (value: unknown) => void;

/**
 * Compiles a validator for the schema. The validator library is large, so it is loaded only on the first call.
 *
 * @throws SchemaError
 */
export async function jsonValidator(schema: JsonSchema): Promise<Validator> {
  const { Ajv2020 } = await import('ajv/dist/2020.js');
  let validate: ValidateFunction;
  try {
    const plain = plainJsonSchema(schema);
    // Ajv's option `ownProperties` makes validation slower, so it is set only if the schema names a property that all
    // objects inherit.
    const ajv = new Ajv2020({ ...OPTIONS, ownProperties: INHERITED.test(JSON.stringify(plain)) });
    for (const definition of KEYWORDS)
      ajv.removeKeyword(definition.keyword).addKeyword({ ...definition, errors: false });
    validate = ajv.compile(plain);
  } catch (error) {
    throw new SchemaError(`Invalid JSON Schema: ${messageOf(error)}`, { cause: error });
  }
  return (value) => {
    if (validate(value)) return;
    const [error] = validate.errors ?? [];
    throw new TypeError(`the value${error?.instancePath ?? ''} ${error?.message ?? 'is invalid'}`);
  };
}
