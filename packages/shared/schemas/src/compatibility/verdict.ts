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

/** The result of `verdictOn`. A registry accepts the change if `errors` is empty. */
export interface Verdict {
  /** The reasons why the reader may fail. The list is empty if Confluent's registry accepts the change. */
  readonly errors: readonly Incompatibility[];
  /**
   * Problems that may make the reader fail or see different values, but for which Confluent's registry does not reject
   * the change.
   */
  readonly warnings: readonly Incompatibility[];
}

/**
 * Like `incompatibilities`, but if Confluent's registry would accept the change, the incompatibilities are reported as
 * warnings instead of errors. `isLenient` selects Confluent's policy LENIENT.
 *
 * @throws SchemaError if a Protobuf schema uses an undefined type.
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

/**
 * Applies Confluent's rules for JSON Schema and Protobuf. Returns false for Avro, and for schemas that are too complex
 * to compare.
 */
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
