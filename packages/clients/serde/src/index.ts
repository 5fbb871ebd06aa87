export type { TlsFiles } from '@skarab/http-client';
export { type AvroOptions, avro } from './avro.ts';
export type { LogicalType, LogicalTypes } from './core/avro/logical-types.ts';
export { exactInteger, parseExactJson } from './core/exact-json.ts';
export type { SubjectNameStrategy, SubjectNames } from './core/subject-name.ts';
export { schemaHeader } from './core/wire-format.ts';
export { JsonCodec, type JsonCodecOptions, type JsonWriter } from './json-codec.ts';
export { type JsonSchemaOptions, jsonSchema } from './json-schema.ts';
export { ProtoFiles } from './proto-files.ts';
export { type MessageOptions, type ProtobufSerde, type ProtoOptions, protobuf } from './protobuf.ts';
export { RegistryError } from './registry/registry-error.ts';
export type { Fetch, PasswordAuth, TokenAuth } from './registry/registry-http.ts';
export {
  type Compatibility,
  type CompatibilityLevel,
  type RegisteredSchema,
  type SchemaDefinition,
  SchemaRegistry,
  type SchemaRegistryOptions,
} from './registry/schema-registry.ts';
export type { SerdeOptions } from './schema-serde.ts';
export { SerializationError } from './serialization-error.ts';
