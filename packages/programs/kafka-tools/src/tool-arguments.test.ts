import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseToolArguments } from './tool-arguments.ts';

const options = {
  list: { help: '' },
  topic: { value: 'TOPIC', help: '' },
  state: { value: 'STATES', isOptional: true, availableIf: ['list'], help: '' },
} as const;
const parse = (line: string) => parseToolArguments(options, line.split(' '));

test('accepts one dash, an equals sign, and words that belong to no option', () => {
  const args = parse('word -list --topic=a=b --state -- --bogus');
  assert.deepEqual([args.has('list'), args.value('topic'), args.value('state')], [true, 'a=b', undefined]);
  assert.equal(parse('--list --state stable').value('state'), 'stable');
});

test('takes any word as a required value', () => {
  assert.equal(parse('--topic --list').value('topic'), '--list');
});

test('rejects unknown options, missing and repeated values, and numbers out of range', () => {
  assert.throws(() => parse('--lis'), /^UsageError: lis is not a recognized option$/);
  assert.throws(() => parse('--topic'), /Option topic requires an argument/);
  assert.throws(() => parse('--state'), /are unavailable given other options/);
  assert.throws(() => parse('--topic a --topic b').value('topic'), /Found multiple arguments for option topic/);
  assert.throws(() => parse('--topic 2147483648').integer('topic'), /Cannot parse argument '2147483648'/);
});
