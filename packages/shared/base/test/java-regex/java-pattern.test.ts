// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Java's replacements.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JavaPattern, PatternLimitError } from '@skarab/base/java-regex';
import { recordedOutput } from '../../../../../tests/harness/recordings.ts';
import { assertAsJava, type Case, inputOf, JAVA_PROGRAM, randomCases } from './comparison.ts';

const TEXTS = [
  'pg.public.orders',
  'PG.Shop_1.a-b',
  'mm2-offsets.b.internal',
  '__x',
  'a]b{2}',
  'größe 1\n',
  '$^&/\\',
  '',
];

/** The first lines are from the configurations of Debezium, MirrorMaker and RegexRouter. */
const PATTERNS = String.raw`
  .*  (?<routedByValue>.*)  ([^.]+)\.([^.]+)\.([^.]+)  ([^\.]+)\.([^\.]+)\.(.*)  (.*)customers_shard(.*)  ^(?!.*\.internal$).*  .*[\-\.]internal  __.*  mm2.*\.internal
  pg\.public\.(orders|items)  ^pg\..*$  [a-zA-Z0-9._-]+  [\w-.]+  [\w.-]+  [_\-a-z.]+  (?i)pg\.shop_\d+\..*  \Qpg.public\E\..*  \Qa]b{2}  public.*|.*_\d{1,2}\..*  (.*)\_(.*)
  pg\.(?i)SHOP.*|MM2.*  (?i:pg)\.p.*  ((?i)PG)\.S.*  (?i)PG(?-i)\.p.*  (?s).*1.  (?m).*1$  \A\w+\z  .*1\Z  .*\R  \S+\s\d\v  \S+\h.  \bpublic\b  (?<=\.)\w+  (\w)\1.*  (?<c>_)\k<c>x
  [a-z&&[^p]]+  [a-z&&b-s&&[^r]]+  [^a-z[0-9]]+  []a]+  [^]a]+  [a-]+  [-a]+  [+-/]+  [a-c-e]+  [$^&/\\]+  [{2}]+  [(?i)|]  [\Q]-a\E]+  [\d\s]+  [^\W_]+  [a-[b]]+
  \p{Lower}+  \P{Alpha}+  \p{Punct}+  \p{L}+  \pL+  \p{IsLatin}+  \p{IsAlphabetic}+  \p{Lu}+  \p{javaLowerCase}+  [\p{Alnum}_]+  \x70\u0067\056\x{70}  \ö  a]b\{2}  &&|\&  \/
  (?!\Qpg.public.orders\E).*  \w++\..*  \w*+x  (?>_|__)x  [^\@]+  (?iu)GRÖ.*\R  (?i)GRÖ.*\R  (\w+\.?)+
  (  )  a)|(b  [a  [z-a]  *  a{  a{2,1}  \y  \p{None}  (?P<name>a)  ${'\\'}`
  .trim()
  .split(/\s+/);

const REPLACEMENTS = ['$2.$1', '${last}', '\\$1\\\\', '$10', '[$0]', '$3$1'];

test("real patterns and replacements give Java's results", async (t) => {
  const cases = [
    ...PATTERNS.map((pattern): Case => [pattern, '<$0>', ...TEXTS]),
    ...REPLACEMENTS.map((replacement): Case => ['(\\w+)\\.(?<last>\\w+)(x)?', replacement, ...TEXTS]),
  ];
  assert.deepEqual(assertAsJava(cases, await recordedOutput(t, JAVA_PROGRAM, inputOf(cases))), []);
});

test("generated patterns give Java's results, or are rejected", async (t) => {
  const cases = randomCases(1, 1000);
  const rejected = assertAsJava(cases, await recordedOutput(t, JAVA_PROGRAM, inputOf(cases)));
  assert.ok(rejected.length < 60, `${rejected.length} valid patterns are rejected`);
});

test('rejects what it cannot translate', () => {
  for (const pattern of [
    '(?x)a b',
    '(?U)\\w',
    '\\p{InGreek}',
    '\\Ga',
    '\\X',
    '\\N{SPACE}',
    '\\b{g}',
    '(?<=a*)b',
    '[a&&]',
  ])
    assert.throws(() => new JavaPattern(pattern), SyntaxError, pattern);
});

test('ends a match after a number of steps, and works again afterwards', () => {
  const pattern = new JavaPattern('(a|a){1,99}b');
  assert.throws(() => pattern.test('a'.repeat(60)), PatternLimitError);
  assert.equal(pattern.test('aab'), true);
  assert.throws(() => new JavaPattern('(a|b)*').test('a'.repeat(1_000_000)), PatternLimitError);
});

test('matches nested repetitions that Java can match', () => {
  assert.equal(new JavaPattern('([a-z]+\\.?)+-').test('a'.repeat(249)), false);
});

test('the translation for RE2 selects the same names of topics', () => {
  let compared = 0;
  for (const [source, , ...texts] of randomCases(2, 2000)) {
    let [pattern, translated]: [JavaPattern?, RegExp?] = [];
    try {
      pattern = new JavaPattern(source);
      translated = new RegExp(`^(?:${pattern.toTopicRe2()})$`);
    } catch (error) {
      assert.equal((error as Error).name, 'PatternSyntaxError', source);
      continue;
    }
    for (const name of texts.map((text) => text.replace(/[^\w.-]/g, '') || 'a')) {
      assert.equal(translated.test(name), pattern.test(name), `${source} for ${name}`);
      compared += Number(pattern.test(name));
    }
  }
  assert.ok(compared > 100, `only ${compared} names match`);
});
