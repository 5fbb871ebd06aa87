import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wrapProse } from './prose.ts';
import { wrapFile } from './wrap.ts';

const wrap = (text: string): string => wrapProse(text.split('\n'), 20).join('\n');
const LONG = 'word '.repeat(30).trim();

test('a paragraph with a long line is filled again, and one without is left alone', () => {
  assert.equal(wrap('one two three four five\nsix\n\nseven\neight'), 'one two three four\nfive six\n\nseven\neight');
});

test('list items and quotations keep their markers', () => {
  assert.equal(wrap('- one two three four five\n- six'), '- one two three four\n  five\n- six');
  assert.equal(wrap('> one two three four five\n> six'), '> one two three four\n> five six');
});

test('no line begins with a word that would become markup, and code spans and links are not split', () => {
  assert.equal(wrap('one two three fourth - five'), 'one two three\nfourth - five');
  assert.equal(
    wrap('one two three `four five` [six seven eight](a)'),
    'one two three\n`four five`\n[six seven eight](a)',
  );
});

test('the label of a source stays with its text', () => {
  for (const text of ['One two. Source: a.b.Class', 'One two. Source:\na.b.Class'])
    assert.equal(wrap(text), 'One two.\nSource: a.b.Class');
});

test('code, tables, headings and examples are not wrapped', () => {
  for (const text of [`\`\`\`\n${LONG}\n\`\`\``, `| ${LONG} |`, `# ${LONG}`, `@example\n${LONG}`])
    assert.equal(wrap(text), text);
});

test('long comments are wrapped once, and their words stay the same', () => {
  const source = `  /** ${LONG} */\n  // ${LONG}\n`;
  const wrapped = wrapFile('a.ts', source);
  assert.ok(wrapped.split('\n').every((line) => line.length <= 120));
  assert.match(wrapped, /^ {2}\/\*\*\n( {3}\* word.*\n){2} {3}\*\/\n( {2}\/\/ word.*\n){2}$/);
  assert.equal(wrapped.match(/word/g)!.length, 60);
  assert.equal(wrapFile('a.ts', wrapped), wrapped);
});

test('text in a template literal and comments for tools are not wrapped', () => {
  for (const source of [`const a = \`\n// ${LONG}\n/** ${LONG} */\n\`;\n`, `// biome-ignore lint: ${LONG}\n`])
    assert.equal(wrapFile('a.ts', source), source);
});
