/** Parses the options of a .proto file into the form that protoc's parser produces: an uninterpreted name and value. */
import type { UninterpretedOption } from '@bufbuild/protobuf/wkt';
import type { ProtoLayout } from './proto-layout.ts';
import { integerOf, type ProtoTokens, quote } from './proto-tokens.ts';
import { protobufRuntime } from './runtime.ts';

/** Reads `(acme.label).text = "x"`. */
export function parseOption(tokens: ProtoTokens, layout: ProtoLayout): UninterpretedOption {
  const { create, UninterpretedOptionSchema } = protobufRuntime();
  const name: { namePart: string; isExtension: boolean }[] = [];
  do {
    const isExtension = tokens.skip('(');
    name.push({ namePart: isExtension ? tokens.path() : tokens.word(), isExtension });
    if (isExtension) tokens.expect(')');
  } while (tokens.skip('.'));
  tokens.expect('=');
  const sign = tokens.skip('-') ? '-' : '';
  const number = tokens.isNumber ? sign + tokens.next : undefined;
  const option = create(UninterpretedOptionSchema, { name, ...parseValue(tokens, sign === '-') });
  if (number !== undefined) layout.numbers.set(option, number);
  return option;
}

type OptionValue = Partial<Omit<UninterpretedOption, 'name' | '$typeName' | '$unknown'>>;

function parseValue(tokens: ProtoTokens, isNegative: boolean): OptionValue {
  if (!isNegative && tokens.next === '{') return { aggregateValue: aggregate(tokens) };
  if (!isNegative && tokens.isString) return { stringValue: Uint8Array.from(tokens.string()) };
  if (tokens.isWord) {
    const word = tokens.take();
    return isNegative ? { doubleValue: Number(word === 'inf' ? '-Infinity' : Number.NaN) } : { identifierValue: word };
  }
  if (!tokens.isNumber) tokens.fail('a value');
  const token = tokens.take();
  if (/^(?:0[xX][\da-fA-F]{1,30}|\d{1,30})$/.test(token)) {
    const value = integerOf(token);
    if (isNegative && value <= 2n ** 63n) return { negativeIntValue: -value };
    if (!isNegative && value < 2n ** 64n) return { positiveIntValue: value };
  }
  return { doubleValue: Number(token) * (isNegative ? -1 : 1) };
}

/** Consumes a message in text format, and returns the text between its braces. */
function aggregate(tokens: ProtoTokens): string {
  tokens.expect('{');
  const parts: string[] = [];
  let previous = '';
  for (let depth = 1; depth > 0; ) {
    if (tokens.next === '') tokens.fail('"}"');
    if (tokens.next === '{') depth++;
    if (tokens.next === '}' && --depth === 0) break;
    // Put no space between the tokens of a dotted name, a list or a negative number.
    const isJoined = previous === '' || /[./[-]$/.test(previous) || /^[.,/:\]]$/.test(tokens.next);
    previous = tokens.take();
    parts.push(isJoined ? previous : ` ${previous}`);
  }
  tokens.expect('}');
  return parts.join('');
}

/** Returns the value in text format, which is also that of .proto files. */
export function optionValueText(option: UninterpretedOption): string {
  const { isFieldSet, UninterpretedOptionSchema } = protobufRuntime();
  const { identifierValue, positiveIntValue, negativeIntValue, doubleValue, stringValue, aggregateValue } = option;
  const { field } = UninterpretedOptionSchema;
  if (isFieldSet(option, field.identifierValue)) return identifierValue;
  if (isFieldSet(option, field.positiveIntValue)) return String(positiveIntValue);
  if (isFieldSet(option, field.negativeIntValue)) return String(negativeIntValue);
  if (isFieldSet(option, field.doubleValue))
    return String(doubleValue).replace('Infinity', 'inf').replace('NaN', 'nan');
  if (isFieldSet(option, field.aggregateValue)) return `{ ${aggregateValue} }`;
  return quote(stringValue);
}
