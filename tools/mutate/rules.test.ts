import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { breakRule, parseRules } from './rules.ts';

const text = `src/a.ts
src/a.test.ts

  late requests are ignored
  - if (isLate) return;
  - start();
  + start();

  every request ends
  - end();
`;

test('breaks a rule where its lines are, with any indentation', () => {
  const [late, ends] = parseRules(text);
  const source = 'if (isOn) {\n    if (isLate) return;\n    start();\n  end();\n}';
  assert.equal(breakRule(source, late!), 'if (isOn) {\n    start();\n  end();\n}');
  assert.equal(breakRule(source, ends!), 'if (isOn) {\n    if (isLate) return;\n    start();\n  \n}');
  assert.deepEqual([ends!.rule, ends!.file, ends!.test], ['every request ends', 'src/a.ts', 'src/a.test.ts']);
});

test('rejects a rule whose lines are missing or not unique', () => {
  const [, ends] = parseRules(text);
  assert.throws(() => breakRule('', ends!), { message: 'found 0 times in src/a.ts instead of once: end();' });
  assert.throws(() => breakRule('end(); end();', ends!), {
    message: 'found 2 times in src/a.ts instead of once: end();',
  });
});

test('every rule of the repository still finds its lines', async () => {
  const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
  const stale = parseRules(read('tools/mutate/rules.txt')).map((rule) =>
    Promise.try(() => void [read(rule.test), breakRule(read(rule.file), rule)]).catch(
      (error) => `${rule.rule}: ${error}`,
    ),
  );
  assert.deepEqual((await Promise.all(stale)).filter(Boolean), []);
});
