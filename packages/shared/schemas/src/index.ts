export { decimalDigitsOf, logicalNameOf, standardLogicalNameOf } from './avro/avro-meaning.ts';
export { AvroSchema } from './avro/avro-schema.ts';
export {
  type AvroEnum,
  type AvroField,
  type AvroFixed,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  avroTypeName,
  isNamed,
} from './avro/avro-type.ts';

export type { Incompatibility } from './compatibility/incompatibility.ts';
export { verdictOn } from './compatibility/verdict.ts';
export { compilePattern } from './json/json-pattern.ts';
export { JsonReferences } from './json/json-references.ts';
export { JsonSchema } from './json/json-schema.ts';
export {
  isJsonArray,
  isJsonObject,
  type JsonNode,
  JsonNumber,
  type JsonObject,
  jsonValueOf,
  membersOf,
} from './json/json-text.ts';
export { parseSchema } from './parse-schema.ts';
export { ProtobufSchema } from './protobuf/protobuf-schema.ts';
export { protobufRuntime } from './protobuf/runtime.ts';
export { collectReferences } from './references.ts';
export {
  type NamedSchema,
  type ParsedSchema,
  SchemaError,
  type SchemaReference,
  type SchemaType,
} from './schema.ts';
export { type SchemaTags, type TagChange, tagsOf, withTags } from './tags/schema-tags.ts';
