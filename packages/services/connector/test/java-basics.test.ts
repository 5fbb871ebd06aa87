// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Java's replacements.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { recordedOutput } from '../../../../tests/harness/recordings.ts';
import { Decimal, javaPattern, javaReplacement, javaSearchPattern } from '../src/index.ts';

async function compare(t: TestContext, cases: readonly string[][], ours: (parts: string[]) => string): Promise<void> {
  const expected = await recordedOutput(
    t,
    new URL('JavaBasics.java', import.meta.url),
    cases.map((one) => JSON.stringify(one)).join('\n'),
  );
  const attempt = (parts: string[]): string => {
    try {
      return ours(parts);
    } catch {
      return 'error';
    }
  };
  assert.deepEqual(
    cases.map((one) => `${one[0]} → ${attempt(one)}`),
    cases.map((one, index) => `${one[0]} → ${expected[index]}`),
  );
}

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
  (  )  a)|(b  [a  [z-a]  *  a{  a{2,1}  \y  \p{None}  (?P<name>a)  ${'\\'}`
  .trim()
  .split(/\s+/);

const REPLACEMENTS = ['$2.$1', '${last}', '\\$1\\\\', '$10', '[$0]', '$3$1'];

test("patterns and replacements give Java's results", async (t) => {
  const cases = [
    ...PATTERNS.map((pattern) => [pattern, '<$0>', ...TEXTS]),
    ...REPLACEMENTS.map((replacement) => ['(\\w+)\\.(?<last>\\w+)(x)?', replacement, ...TEXTS]),
  ];
  await compare(t, cases, ([pattern = '', replacement = '', ...texts]) => {
    const [whole, search] = [javaPattern(pattern), javaSearchPattern(pattern)];
    const replaced = (text: string): string => text.replace(search, javaReplacement(replacement)).replaceAll('\n', '|');
    return texts.map((text) => `${whole.test(text) ? '=' : ''}${search.test(text) ? replaced(text) : '-'}`).join(' ');
  });
});

test('a pattern that JavaScript cannot express is refused', () => {
  for (const pattern of ['a*+', '(?>a)', '(?x)a b', '\\p{InGreek}'])
    assert.throws(() => javaPattern(pattern), SyntaxError, pattern);
});

test("decimals have BigDecimal's texts, scales and bytes", async (t) => {
  const random = seededRandom(1);
  const digits = (): string => Array.from({ length: random.int(12) }, () => random.int(10)).join('');
  const generated = Array.from(
    { length: 100 },
    () => `${['', '-', '+'][random.int(3)]}${digits()}.${digits()}E${random.int(30) - 15}`,
  );
  const edges = [7n, 8n, 15n, 63n, 64n].flatMap((bits) =>
    [-1n, 0n, 1n].flatMap((step) => [`${2n ** bits + step}`, `${-(2n ** bits) + step}`]),
  );
  const cases = [
    ...'0 -0 0.00 0E+3 0E-7 0.000001 0.0000001 1. .1 . 1e e1 --1 1_0 0x10 NaN'.split(' '),
    ' 1',
    '',
    ...edges,
    ...generated,
  ];
  await compare(
    t,
    cases.map((text) => [text]),
    ([text = '']) => {
      const value = Decimal.parse(text);
      assert.deepEqual(Decimal.fromBytes(value.toBytes(), value.scale), value);
      const isExact = value.scale <= 2 || value.unscaled % 10n ** BigInt(value.scale - 2) === 0n;
      if (!isExact) assert.throws(() => value.withScale(2));
      return [
        value,
        value.toPlainString(),
        value.scale,
        value.toBytes().toString('hex'),
        isExact ? value.withScale(2) : 'inexact',
      ].join(' ');
    },
  );
});
