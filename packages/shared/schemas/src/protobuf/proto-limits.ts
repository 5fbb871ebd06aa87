/**
 * Limits that apply to parsed and serialized descriptors alike. Depth is limited because looking up a name searches
 * every enclosing scope.
 */
import type { DescriptorProto, FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import { boundedName, SchemaError } from '../schema.ts';

/** The maximum nesting depth of messages. protoc allows 31. */
const MAX_DEPTH = 32;
const MAX_IMPORTS = 1000;

/** @throws SchemaError */
export function checkLimits({ package: name, dependency, messageType, enumType, service }: FileDescriptorProto): void {
  if (boundedName(name).split('.').length > MAX_DEPTH)
    throw new SchemaError(`The package has more than ${MAX_DEPTH} parts`);
  if (dependency.length > MAX_IMPORTS) throw new SchemaError(`The schema has more than ${MAX_IMPORTS} imports`);
  for (const type of [...enumType, ...service]) boundedName(`${name}.${type.name}`);
  for (const message of messageType) checkMessage(message, name, 1);
}

/** @throws SchemaError */
export function checkDepth(depth: number): void {
  if (depth > MAX_DEPTH) throw new SchemaError(`Messages are nested deeper than ${MAX_DEPTH} levels`);
}

function checkMessage({ name, nestedType, enumType }: DescriptorProto, scope: string, depth: number): void {
  checkDepth(depth);
  const fullName = boundedName(`${scope}.${name}`);
  for (const type of enumType) boundedName(`${fullName}.${type.name}`);
  for (const nested of nestedType) checkMessage(nested, fullName, depth + 1);
}
