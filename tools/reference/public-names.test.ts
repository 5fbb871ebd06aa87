import assert from 'node:assert/strict';
import { test } from 'node:test';
import { revisePublicNames } from './public-names.ts';

test('adds new names, and keeps and reports a name that is gone', () => {
  const { list, faults } = revisePublicNames('metrics gone\nmetrics kept\n', ['metrics kept', 'api/client New']);
  assert.equal(list, 'api/client New\nmetrics gone\nmetrics kept\n');
  assert.match(faults.join('\n'), /^The public name "metrics gone" is gone\. .*$/);
});
