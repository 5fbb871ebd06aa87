import { AvroSchema } from '../avro/avro-schema.ts';
import { JsonSchema } from '../json/json-schema.ts';
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts';
import type { ParsedSchema } from '../schema.ts';
import { AvroCompatibility } from './avro-compatibility.ts';
import { isTooComplex } from './comparisons.ts';
import { ConfluentJsonRules } from './confluent/json-rules.ts';
import { ConfluentProtobufRules } from './confluent/protobuf-rules.ts';
import { incompatibilities, unlessTooComplex } from './incompatibilities.ts';
import type { Incompatibility, SideNames } from './incompatibility.ts';

export interface Verdict {
  /** Why the reader may fail, if Confluent's registry refuses the change too. */
  readonly errors: readonly Incompatibility[];
  /** Why the reader may fail or get other values, although Confluent's registry accepts the change. */
  readonly warnings: readonly Incompatibility[];
}

/**
 * Like `incompatibilities`, for a registry that must accept every change that Confluent's does. `isLenient` is its policy LENIENT.
 * Errors: SchemaError if a Protobuf schema lacks a type.
 */
export function verdictOn(
  reader: ParsedSchema,
  writer: ParsedSchema,
  names: SideNames,
  { isLenient = false } = {},
): Verdict {
  if (reader instanceof AvroSchema && writer instanceof AvroSchema) {
    const comparison = new AvroCompatibility(names);
    return {
      errors: unlessTooComplex(() => comparison.compare(reader.root, writer.root)),
      warnings: comparison.changedMeanings,
    };
  }
  const found = incompatibilities(reader, writer, names, { isLenient });
  const isAccepted = found.length === 0 || isAcceptedByConfluent(reader, writer, isLenient);
  return isAccepted ? { errors: [], warnings: found } : { errors: found, warnings: [] };
}

/** For JSON Schema and Protobuf. Returns false if the schemas are too large to find out. */
export function isAcceptedByConfluent(reader: ParsedSchema, writer: ParsedSchema, isLenient = false): boolean {
  try {
    if (reader instanceof JsonSchema && writer instanceof JsonSchema) {
      const isModern = Math.max(reader.draftNumber, writer.draftNumber) >= 2019;
      const accepts = (knowsUnevaluated: boolean): boolean =>
        new ConfluentJsonRules(isLenient, knowsUnevaluated).accepts(reader, writer);
      return accepts(false) || (isModern && accepts(true));
    }
    return (
      reader instanceof ProtobufSchema &&
      writer instanceof ProtobufSchema &&
      new ConfluentProtobufRules().accepts(reader, writer)
    );
  } catch (error) {
    if (isTooComplex(error)) return false;
    throw error;
  }
}
