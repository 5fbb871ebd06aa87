import { Buffer } from 'node:buffer';
import {
  type AvroType,
  avroTypeName,
  isJsonArray,
  isJsonObject,
  type JsonNode,
  JsonNumber,
  SchemaError,
} from '@skarab/schemas';
import { isObject, isWrapped, setField } from './avro-value.ts';
import { type LogicalTypes, logicalTypeOf } from './logical-types.ts';

/**
 * Converts a default from a schema to a JavaScript value. Each call returns a new object.
 *
 * @throws SchemaError if the default does not match the type.
 */
export function defaultValue(type: AvroType, node: JsonNode, logicalTypes: LogicalTypes): unknown {
  const value = plainValue(type, node, logicalTypes);
  return logicalTypeOf(type, logicalTypes)?.fromAvro(value, type) ?? value;
}

function plainValue(type: AvroType, node: JsonNode, logicalTypes: LogicalTypes): unknown {
  switch (type.type) {
    case 'union':
      return unionValue(type.branches, node, logicalTypes, isWrapped(type));
    case 'array':
      if (isJsonArray(node)) return node.map((item) => defaultValue(type.items, item, logicalTypes));
      break;
    case 'map':
      if (isJsonObject(node)) {
        const entries: Record<string, unknown> = {};
        for (const [key, item] of node) setField(entries, key, defaultValue(type.values, item, logicalTypes));
        return entries;
      }
      break;
    case 'record':
      if (isJsonObject(node)) {
        const record: Record<string, unknown> = {};
        for (const { name, type: fieldType, default: fallback } of type.fields)
          setField(
            record,
            name,
            defaultValue(fieldType, (node.has(name) ? node.get(name) : fallback) ?? null, logicalTypes),
          );
        return record;
      }
      break;
    case 'null':
      if (node === null) return null;
      break;
    case 'boolean':
      if (typeof node === 'boolean') return node;
      break;
    case 'int':
    case 'long':
      if (node instanceof JsonNumber && node.isInteger) return node.value;
      break;
    case 'float':
    case 'double':
      if (node instanceof JsonNumber) return Number(node.text);
      // JSON has no NaN and no infinity, so Avro for Java also accepts a string.
      if (typeof node === 'string' && (node === 'NaN' || !Number.isNaN(Number(node)))) return Number(node);
      break;
    case 'bytes':
    case 'fixed':
      if (typeof node === 'string') return Buffer.from(node, 'latin1');
      break;
    case 'string':
    case 'enum':
      if (typeof node === 'string') return node;
  }

  throw new SchemaError(`Invalid default for ${avroTypeName(type)}`);
}

/** The default of a union has the type of the first branch that fits. */
function unionValue(
  branches: readonly AvroType[],
  node: JsonNode,
  logicalTypes: LogicalTypes,
  wrapped: boolean,
): unknown {
  for (const branch of branches) {
    // Interpret a string default as a float only if no branch of the union accepts strings.
    if (typeof node === 'string' && /^(float|double)$/.test(branch.type) && branches.some(takesText)) continue;
    try {
      const value = defaultValue(branch, node, logicalTypes);
      return wrapped && isObject(branch) ? { [avroTypeName(branch)]: value } : value;
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error;
    }
  }
  throw new SchemaError(`Invalid default for the union of ${branches.map(avroTypeName).join(', ')}`);
}

function takesText({ type }: AvroType): boolean {
  return type === 'string' || type === 'enum' || type === 'bytes' || type === 'fixed';
}
