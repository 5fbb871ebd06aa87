import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Decimal, type Properties } from '@skarab/connector';
import { captureWith, column } from '../../../test/tables.ts';
import { epochDays, parseDateTime } from './calendar.ts';
import { mapType } from './type-map.ts';

const parse = (type: string, text: string, settings: Properties = {}, modifier = -1): unknown =>
  mapType(column('', type).type, modifier, captureWith(settings).settings)!.parse(text);

test('the days of a date equal those of JavaScript for 2,400 years around the year 0', () => {
  for (let days = -1_100_000; days < -220_000; days += 97) {
    const date = new Date(days * 86_400_000);
    const year = date.getUTCFullYear();
    const text = `${String(year < 1 ? 1 - year : year).padStart(4, '0')}${date.toISOString().slice(-20, -14)}${year < 1 ? ' BC' : ''}`;
    assert.equal(epochDays(parseDateTime(text)), days, text);
  }
});

test('timestamps keep their microseconds far from 1970, and one beyond 64 bits is rejected', () => {
  assert.equal(parse('timestamp', '200000-12-31 23:59:59.999999'), 6_249_254_803_199_999_999n);
  assert.equal(parse('timestamp', '1969-12-31 23:59:59.9995', { 'time.precision.mode': 'connect' }), -1n);
  assert.throws(() => parse('timestamp', '294276-12-31 23:59:59.999999'), { name: 'DataError' });
  assert.equal(parse('timetz', '00:30:00+01:00:30'), '23:29:30Z');
});

test('infinite dates are the limits of their field, and an infinite interval is rejected', () => {
  assert.deepEqual([parse('date', '-infinity'), parse('date', 'infinity')], [-(2 ** 31), 2 ** 31 - 1]);
  assert.throws(() => parse('interval', 'infinity'), { name: 'DataError' });
});

test('a long interval keeps its microseconds', () => {
  assert.equal(parse('interval', '1000 years 00:00:00.000001'), 31_557_600_000_000_001n);
});

test('a negative scale stays negative', () => {
  assert.deepEqual(parse('numeric', '1200', {}, ((5 << 16) | (-2 & 0x7ff)) + 4), new Decimal(12n, -2));
});

test('money is read in any locale', () => {
  for (const text of ['-$1,234.50', '($1,234.50)', '-1.234,50 €'])
    assert.deepEqual(parse('money', text), new Decimal(-123_450n, 2));
});

test('an array distinguishes a null from the text NULL, and one with two dimensions is rejected', () => {
  assert.deepEqual(parse('text[]', '[0:3]={NULL,"NULL","","a\\"},\\\\"}'), [null, 'NULL', '', 'a"},\\']);
  assert.throws(() => parse('int4[]', '{{1},{2}}'), { name: 'DataError' });
});
