import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderCode, withoutOtherCode } from './code.ts';

const place = (text: string): string => `# Title\n\n<!-- code package.json -->\n${text}<!-- end code -->\n`;

test('replaces the text between the markers by the file', () => {
  const rendered = renderCode(`${import.meta.dirname}/../../packages/shared/base`, place('old\n'));
  assert.match(
    rendered,
    /^# Title\n\n<!-- code package\.json -->\n`package\.json`:\n\n```json\n\{\n {2}"name": "@skarab\/base",/,
  );
  assert.match(rendered, /\n\}\n```\n<!-- end code -->\n$/);
});

test('takes a region of a file, without its indentation', () => {
  const rendered = renderCode(
    `${import.meta.dirname}/../..`,
    '<!-- code examples/client/loops.ts#batches -->\n<!-- end code -->',
  );
  assert.match(rendered, /-->\n```ts\nfor await \(.*;\n```\n<!--/);
});

test('fails for a missing file and for code that comes from no file', () => {
  assert.throws(() => renderCode('/missing', place('')), { code: 'ENOENT' });
  assert.throws(() => renderCode(import.meta.dirname, '<!-- code code.ts#missing -->\n<!-- end code -->'), /no region/);
  assert.throws(() => withoutOtherCode('```js\n1\n```'), { message: 'a code block does not come from a file' });
});
