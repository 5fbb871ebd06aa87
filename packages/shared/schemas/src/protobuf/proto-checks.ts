/**
 * Rules of the Protobuf language for new schemas. Stored schemas are not checked, so that their records stay readable.
 */
import type { DescriptorProto, FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import { SchemaError } from '../schema.ts';
import { protobufRuntime } from './runtime.ts';

/** @throws SchemaError if something is declared twice, or if a field of proto3 is required. */
export function checkDeclarations(file: FileDescriptorProto): void {
  checkUnique('The file', 'name', namesOf([...file.messageType, ...file.enumType, ...file.service]));
  for (const message of file.messageType) checkMessage(message, file.syntax === 'proto3');
}

function checkMessage({ name, field, nestedType, enumType }: DescriptorProto, isProto3: boolean): void {
  const owner = `The message ${name}`;
  checkUnique(owner, 'field', [...namesOf(field), ...field.map(({ number }) => number)]);
  checkUnique(owner, 'name', namesOf([...nestedType, ...enumType]));
  const { REQUIRED } = protobufRuntime().FieldDescriptorProto_Label;
  const required = isProto3 ? field.find(({ label }) => label === REQUIRED) : undefined;
  if (required !== undefined)
    throw new SchemaError(`${owner} has the required field ${required.name}, which proto3 forbids`);
  for (const nested of nestedType) checkMessage(nested, isProto3);
}

function namesOf(declarations: readonly { readonly name: string }[]): string[] {
  return declarations.map(({ name }) => name);
}

function checkUnique(owner: string, what: string, keys: readonly (string | number)[]): void {
  const seen = new Set<string | number>();
  for (const key of keys) {
    if (seen.has(key)) throw new SchemaError(`${owner} has the ${what} ${key} twice`);
    seen.add(key);
  }
}
