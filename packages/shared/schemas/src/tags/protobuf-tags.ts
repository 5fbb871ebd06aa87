/**
 * Tags in Protobuf schemas. A path consists of message names and a field name, without the package: `Order.Line.price`.
 * For a field in a oneof, the oneof's name may precede the field name. Tags are stored in the options
 * `confluent.message_meta` and `confluent.field_meta`.
 */
import type { DescriptorProto, UninterpretedOption } from '@bufbuild/protobuf/wkt';
import { assignMeta, metaNameOf } from '../protobuf/option-texts.ts';
import { formatOptionValue, type OptionMessage, valuesOf } from '../protobuf/option-value.ts';
import { ProtoLayout } from '../protobuf/proto-layout.ts';
import { parseProto } from '../protobuf/proto-parser.ts';
import { formatProto } from '../protobuf/proto-text.ts';
import { quote, unquote } from '../protobuf/proto-tokens.ts';
import { protobufRuntime } from '../protobuf/runtime.ts';
import type { TaggedDocument, TagList, TagPlace } from './tag-place.ts';

const MESSAGE_META = 'confluent.message_meta';
const FIELD_META = 'confluent.field_meta';

export function protobufDocument(text: string): TaggedDocument {
  const { create, isFieldSet, FieldDescriptorProtoSchema, FieldOptionsSchema, MessageOptionsSchema } =
    protobufRuntime();
  const layout = new ProtoLayout();
  const file = parseProto('schema.proto', text, layout);
  const places: TagPlace[] = [];

  function visit(message: DescriptorProto, path: string): void {
    if (message.options?.mapEntry) return;
    message.options ??= create(MessageOptionsSchema);
    places.push({ type: 'sr_record', path, list: tagsIn(message.options, MESSAGE_META) });
    for (const field of message.field) {
      const isInOneof = isFieldSet(field, FieldDescriptorProtoSchema.field.oneofIndex);
      const otherPath = isInOneof ? `${path}.${message.oneofDecl[field.oneofIndex]?.name}.${field.name}` : undefined;
      field.options ??= create(FieldOptionsSchema);
      places.push({
        type: 'sr_field',
        path: `${path}.${field.name}`,
        otherPath,
        list: tagsIn(field.options, FIELD_META),
      });
    }
    for (const nested of message.nestedType) visit(nested, `${path}.${nested.name}`);
  }

  for (const message of file.messageType) visit(message, message.name);
  return { places, text: () => formatProto(file, { layout }) };
}

function tagsIn(options: { uninterpretedOption: UninterpretedOption[] }, name: string): TagList {
  const meta = (): OptionMessage => {
    const values: OptionMessage = new Map();
    for (const option of options.uninterpretedOption) if (metaNameOf(option) === name) assignMeta(values, option);
    const [value] = values.values();
    return value instanceof Map ? value : new Map();
  };

  return {
    owner: options,
    get: () =>
      valuesOf(meta().get('tags')).flatMap((tag) =>
        typeof tag === 'string' && tag.startsWith('"') ? unquote(tag).toString() : [],
      ),
    set: (tags) => {
      const value = meta();
      if (tags.length === 0) value.delete('tags');
      else value.set('tags', tags.map(quote));
      const own = value.size === 0 ? [] : [optionOf(name, value)];
      const others = options.uninterpretedOption.filter((option) => metaNameOf(option) !== name);
      // Confluent's registry writes the tags option before `deprecated` on a field, and after `deprecated` on a
      // message.
      options.uninterpretedOption = name === FIELD_META ? [...own, ...others] : [...others, ...own];
    },
  };
}

function optionOf(namePart: string, value: OptionMessage): UninterpretedOption {
  const { create, UninterpretedOptionSchema } = protobufRuntime();
  const aggregateValue = formatOptionValue(value).slice(1, -1);
  return create(UninterpretedOptionSchema, { name: [{ namePart, isExtension: true }], aggregateValue });
}
