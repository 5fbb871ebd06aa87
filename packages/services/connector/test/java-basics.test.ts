import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { recordedOutput } from '../../../../tests/harness/recordings.ts';
import { Decimal } from '../src/index.ts';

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
