import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Decimal } from './decimal.ts';
import { parseJson, stringifyJson } from './json.ts';

test('a decimal has the bytes of a BigInteger, and reads them back', () => {
  const cases = {
    0: '00',
    127: '7f',
    128: '0080',
    '-1': 'ff',
    '-128': '80',
    '-129': 'ff7f',
    4096: '1000',
    '-32769': 'ff7fff',
  };
  for (const [text, hex] of Object.entries(cases)) {
    assert.equal(Decimal.parse(text).toBytes().toString('hex'), hex);
    assert.equal(Decimal.fromBytes(Buffer.from(hex, 'hex'), 0).unscaled, BigInt(text));
  }
});

test('a decimal prints as a BigDecimal does', () => {
  for (const text of ['0', '-12.50', '0.000001', '1E-7', '1.23E+5', '0E-10', '0.00'])
    assert.equal(`${Decimal.parse(text)}`, text);
  assert.deepEqual(
    ['1E-7', '-1.23E+5', '.5'].map((text) => Decimal.parse(text).toPlainString()),
    ['0.0000001', '-123000', '0.5'],
  );
});

test('a decimal changes its scale only without rounding, and within a limit', () => {
  assert.equal(`${Decimal.parse('1.50').withScale(1)}`, '1.5');
  assert.throws(() => Decimal.parse('1.55').withScale(1), /without rounding/);
  assert.throws(() => Decimal.parse('1E+999999999').withScale(0), /limit/);
  for (const text of ['', '.', 'NaN', '1e']) assert.throws(() => Decimal.parse(text), { code: 'DATA' });
});

test('JSON keeps integers beyond 2^53', () => {
  const text = '{"large":9007199254740993,"safe":1700000000000000,"float":0.12345678901234568}';
  assert.deepEqual(parseJson(text), { large: 9007199254740993n, safe: 1700000000000000, float: 0.12345678901234568 });
  assert.equal(stringifyJson(parseJson(text)), text);
});
