/**
 * Formats the options of a descriptor as strings such as `(acme.label).text = "x"`, whether or not the linker has
 * interpreted them.
 */

import type { Message, Registry } from '@bufbuild/protobuf';
import type { UninterpretedOption } from '@bufbuild/protobuf/wkt';
import { messageOf } from '@skarab/base';
import { SchemaError } from '../schema.ts';
import { shallowCopy } from './descriptor-copy.ts';
import {
  assign,
  formatOptionValue,
  type OptionMessage,
  type OptionValue,
  parseOptionValue,
  valuesOf,
} from './option-value.ts';
import type { ProtoLayout } from './proto-layout.ts';
import { optionValueText } from './proto-options.ts';
import { protobufRuntime } from './runtime.ts';

export type Options = Message & { uninterpretedOption: UninterpretedOption[] };

export interface OptionStyle {
  /** The definitions of custom options, if the linker has interpreted the options. */
  readonly registry?: Registry | undefined;
  readonly layout?: ProtoLayout | undefined;
  readonly isNormalized?: boolean | undefined;
}

/** Matches the options that carry tags. Confluent's registry knows them without an import. */
const META = /^\.?(confluent\.(?:file|message|field|enum|enum_value)_meta)$/;

export class OptionTexts {
  readonly #style: OptionStyle;
  /** Extension names that could resolve to a different extension in some scope. They are written with a leading dot. */
  readonly #ambiguous = new Set<string>();
  /**
   * The components of the package name, except the first component. protoc resolves a name that starts with one of
   * these components only within the package.
   */
  readonly #packageParts: readonly string[];

  readonly #prepared = new Map<Options, string[]>();

  constructor(packageName: string, style: OptionStyle) {
    this.#style = style;
    this.#packageParts = packageName.split('.').slice(1);
    for (const { kind, typeName } of style.registry ?? [])
      for (const { index } of kind === 'extension' ? typeName.matchAll(/\./g) : [])
        this.#ambiguous.add(typeName.slice(index + 1));
  }

  of(options: Options | undefined): string[] {
    if (options === undefined) return [];
    return this.#prepared.get(options)?.slice() ?? this.#write(options);
  }

  /** Formats the options in advance, so that a later call of `of` is fast. */
  prepare(options: Options): void {
    this.#prepared.set(options, this.#write(options));
  }

  #write(options: Options): string[] {
    const { isNormalized, layout } = this.#style;
    const known = this.#lookedUp(options);
    const texts: string[] = [];
    for (const option of options.uninterpretedOption) {
      if (isNormalized && metaNameOf(option) !== undefined) assignMeta(known, option);
      else texts.push(`${nameOf(option)} = ${layout?.numbers.get(option) ?? formatOptionValue(valueIn(option))}`);
    }
    return [...[...known].flatMap(([key, value]) => this.#assignments(key, value)), ...texts];
  }

  #lookedUp(options: Options): OptionMessage {
    if (Object.keys(options).every((key) => key === '$typeName' || key === 'uninterpretedOption')) return new Map();
    const { file_google_protobuf_descriptor, toText } = protobufRuntime();
    const schema = file_google_protobuf_descriptor.messages.find(({ typeName }) => typeName === options.$typeName)!;
    const known: Options = Object.assign(shallowCopy(options), { uninterpretedOption: [] });
    try {
      return parseOptionValue(`{${toText(schema, known, { registry: this.#style.registry })}}`) as OptionMessage;
    } catch (error) {
      // Report a decoding error as an invalid schema. The custom options of a serialized schema are first decoded here,
      // not when it is parsed.
      throw new SchemaError(`Invalid option: ${messageOf(error)}`, { cause: error });
    }
  }

  /** Returns one assignment for each value of an option. `key` is in brackets if the option is an extension. */
  #assignments(key: string, values: OptionValue): string[] {
    const extension = key.startsWith('[') ? key.slice(1, -1) : undefined;
    const name = extension === undefined ? key : `(${this.#isAmbiguous(extension) ? '.' : ''}${extension})`;
    return valuesOf(values).map((value) => {
      if (this.#style.isNormalized) return `${name} = ${formatOptionValue(normalized(value))}`;
      return `${name} = ${formatOptionValue(META.test(extension ?? '') ? withLists(value) : value)}`;
    });
  }

  #isAmbiguous(extension: string): boolean {
    return this.#ambiguous.has(extension) || this.#packageParts.includes(extension.split('.', 1)[0]!);
  }
}

/**
 * Returns the name of the `confluent.*_meta` extension that the option sets in whole or in part, or undefined for any
 * other option.
 */
export function metaNameOf({ name: [first] }: UninterpretedOption): string | undefined {
  return first?.isExtension ? META.exec(first.namePart)?.[1] : undefined;
}

/** Merges `option`, which must set a `confluent.*_meta` extension, into `options`. */
export function assignMeta(options: OptionMessage, option: UninterpretedOption): void {
  const parts = option.name.slice(1).map(({ namePart }) => namePart);
  assign(options, [`[${metaNameOf(option)}]`, ...parts], valueIn(option));
}

/**
 * Sorts assignments by option name. Assignments to the same option keep their order, because it is the order of the
 * option's values.
 */
export function sortedOptions(texts: readonly string[]): string[] {
  const byName = Map.groupBy(texts, (text) => /^\(\.?([^)]*)|^\w*/.exec(text)!.findLast(Boolean) ?? '');
  return [...byName.keys()].sort().flatMap((name) => byName.get(name)!);
}

const valueIn = (option: UninterpretedOption): OptionValue => parseOptionValue(optionValueText(option));

const nameOf = ({ name }: UninterpretedOption): string =>
  name.map(({ namePart, isExtension }) => (isExtension ? `(${namePart})` : namePart)).join('.');

/** Normalizes an option value. It sorts the fields of messages, and replaces a one-element list with its element. */
function normalized(value: OptionValue): OptionValue {
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return value.length === 1 ? normalized(value[0]!) : value.map(normalized);
  return new Map([...value.keys()].sort().map((name) => [name, normalized(value.get(name)!)]));
}

/** Wraps single values in lists, because every field of `confluent.Meta` except `doc` is repeated. */
function withLists(meta: OptionValue): OptionValue {
  if (!(meta instanceof Map)) return meta;
  return new Map([...meta].map(([name, value]) => [name, name === 'doc' ? value : valuesOf(value)]));
}
