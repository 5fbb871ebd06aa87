import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dateFormat } from './date-format.ts';

const time = new Date(2026, 0, 31, 21, 5, 0, 42).getTime();

test('formats local time as SimpleDateFormat does', () => {
  const texts = {
    'yyyy-MM-dd HH:mm:ss:SSS': '2026-01-31 21:05:00:042',
    "EEE, d MMM yy 'o''clock' h:mm a": "Sat, 31 Jan 26 o'clock 9:05 PM",
    "yyyyMMdd'T'HHmmss.S": '20260131T210500.42',
    "MMMM ''EEEE''": "January 'Saturday'",
  };
  for (const [pattern, text] of Object.entries(texts)) assert.equal(dateFormat(pattern)(time), text);
});

test('rejects letters without a meaning', () => {
  assert.throws(() => dateFormat('yyyy-QQ'), /Illegal pattern character 'Q'/);
});
