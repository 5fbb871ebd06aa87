/**
 * Checks field defaults as leniently as Avro for Java does. Any string is a valid default for an enum or a fixed, and a
 * union's default may match any of its branches.
 */
import { isJsonArray, isJsonObject, type JsonNode, JsonNumber } from '../json/json-text.ts';
import { SchemaError } from '../schema.ts';
import type { AvroNamedType, AvroType } from './avro-type.ts';

/**
 * The maximum number of steps for checking defaults. The limit is needed because nested unions of records have
 * exponentially many combinations.
 */
const MAX_STEPS = 1_000_000;

/** @throws SchemaError if a default does not fit the type of its field, or if the check takes too many steps. */
export function checkDefaults(types: Iterable<AvroNamedType>): void {
  let steps = 0;

  function fits(type: AvroType, node: JsonNode | undefined): boolean {
    if (++steps > MAX_STEPS) throw new SchemaError('The defaults have too many combinations to be checked');

    switch (type.type) {
      case 'null':
        return node === null;
      case 'boolean':
        return typeof node === 'boolean';
      case 'int':
      case 'long':
        return node instanceof JsonNumber && fitsBits(node, type.type === 'int' ? 32 : 64);
      case 'float':
      case 'double':
        return (
          node instanceof JsonNumber || node === 'NaN' || (typeof node === 'string' && !Number.isNaN(Number(node)))
        );
      case 'array':
        return isJsonArray(node) && node.every((item) => fits(type.items, item));
      case 'map':
        return isJsonObject(node) && node.values().every((item) => fits(type.values, item));
      case 'union':
        return type.branches.some((branch) => fits(branch, node));
      case 'record':
        steps += type.fields.length;
        // If the value omits a field, that field's default applies. The loop below checks that default separately.
        return (
          isJsonObject(node) &&
          type.fields.every((field) =>
            node.has(field.name) ? fits(field.type, node.get(field.name)) : field.default !== undefined,
          )
        );
      default:
        return typeof node === 'string';
    }
  }

  for (const type of types)
    for (const field of type.type === 'record' ? type.fields : [])
      if (field.default !== undefined && !fits(field.type, field.default))
        throw new SchemaError(`Invalid default for field ${field.name} of ${type.fullName}`);
}

function fitsBits({ isInteger, text }: JsonNumber, bits: number): boolean {
  return isInteger && BigInt.asIntN(bits, BigInt(text)) === BigInt(text);
}
