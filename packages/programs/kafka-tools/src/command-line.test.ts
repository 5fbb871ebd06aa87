import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from '@skarab/command-line';
import { parseCommandLine } from './command-line.ts';

test('the value of a short option may follow an equals sign', () => {
  const options = { config: { value: 'FILE', short: 'c', help: '' } } as const;
  const line = { script: 'tool', intro: '', options: {}, commands: { format: { help: '', options } } };
  for (const args of [['-c=a=b'], ['-ca=b'], ['-c', 'a=b'], ['--config=a=b']]) {
    assert.equal(parseCommandLine(line, ['format', ...args]).value('config'), 'a=b');
    assert.equal(parseOptions(options, args).config, 'a=b');
  }
});
