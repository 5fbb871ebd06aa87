/**
 * Adds and removes the JSON names of fields. @bufbuild/protobuf expects every field of a descriptor to have a JSON
 * name, but protoc writes only the names that differ from the default.
 */
import type { DescriptorProto, FieldDescriptorProto, FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import { shallowCopy } from './descriptor-copy.ts';
import { camelCase } from './proto-parser.ts';
import { protobufRuntime } from './runtime.ts';

export function withJsonNames(file: FileDescriptorProto): FileDescriptorProto {
  return changeFields(file, (field) => {
    if (field.jsonName === '') field.jsonName = camelCase(field.name);
  });
}

export function withoutJsonNames(file: FileDescriptorProto): FileDescriptorProto {
  const { clearField, FieldDescriptorProtoSchema } = protobufRuntime();
  return changeFields(file, (field) => {
    if (field.jsonName === camelCase(field.name)) clearField(field, FieldDescriptorProtoSchema.field.jsonName);
  });
}

/** Returns a copy, which shares options, enums and services with the original. */
function changeFields(file: FileDescriptorProto, change: (field: FieldDescriptorProto) => void): FileDescriptorProto {
  const changedField = (field: FieldDescriptorProto): FieldDescriptorProto => {
    const copy = shallowCopy(field);
    change(copy);
    return copy;
  };
  const changedMessage = (message: DescriptorProto): DescriptorProto => {
    const copy = shallowCopy(message);
    copy.field = message.field.map(changedField);
    copy.extension = message.extension.map(changedField);
    copy.nestedType = message.nestedType.map(changedMessage);
    return copy;
  };
  const copy = shallowCopy(file);
  copy.extension = file.extension.map(changedField);
  copy.messageType = file.messageType.map(changedMessage);
  return copy;
}
