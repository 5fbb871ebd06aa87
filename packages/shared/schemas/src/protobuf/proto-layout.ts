/**
 * The formatting details of a .proto text that are lost in its descriptor. Confluent's registry keeps them in the
 * canonical text, so they affect the GUID.
 */
import type {
  DescriptorProto,
  DescriptorProto_ExtensionRange,
  EnumDescriptorProto,
  FieldDescriptorProto,
  UninterpretedOption,
} from '@bufbuild/protobuf/wkt';

export interface Range {
  readonly start: number;
  /** The first number after the range. */
  readonly end: number;
}

export class ProtoLayout {
  /** Whether there is a `syntax` statement, which proto2 does not need. */
  hasSyntax = false;
  /** The original spelling of numeric option values and field defaults, such as `0x10` or `1.50`. */
  readonly numbers = new Map<UninterpretedOption | FieldDescriptorProto, string>();
  /** The `reserved` statements of a type. */
  readonly reserved = new Map<DescriptorProto | EnumDescriptorProto, (readonly (Range | string)[])[]>();
  /** The `extensions` statements of a message. */
  readonly extensions = new Map<DescriptorProto, (readonly DescriptorProto_ExtensionRange[])[]>();
}
