import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { text } from '@skarab/client';
import { localGrid } from '../src/core/formats/window-grid.ts';
import { long, TestDriver, type TimeWindows, Topology, topic, windowed } from '../src/index.ts';

const [MINUTE, HOUR] = [60_000, 3_600_000];
const input = topic('a', { key: text, value: text });
const iso = (timeMs: number) => new Date(timeMs).toISOString().slice(5, 16);

/** Sends a record every hour, and returns the final counts. */
async function countHours(windows: TimeWindows, from: string, hours: number, suppresses = false): Promise<string[]> {
  const app = new Topology();
  const out = topic('out', { key: windowed(text, windows), value: long });
  const grouped = app.stream(input).groupByKey().windowedBy(windows);
  const counts = grouped.count({ name: 'n', emit: suppresses ? 'updates' : 'final' });
  (suppresses ? counts.suppress({ name: 's', until: 'window-closes' }) : counts).to(out);
  await using driver = new TestDriver(app, { now: Date.parse('2027-01-01') });
  for (let hour = 0; hour <= hours; hour++) {
    await driver.send(input, { key: 'k', value: '', timestamp: Date.parse(from) + hour * HOUR });
    if (hour % 12 === 11) await driver.restart();
  }
  assert.deepEqual(driver.events, []);
  return driver.read(out).map(({ key, value }) => `${iso(key!.start)} ${iso(key!.end)} ${value}`);
}

test('a day in Berlin has 23 or 25 hours when the clock changes, and closes at midnight', async () => {
  const days = { size: '1d', timeZone: 'Europe/Berlin' } as const;
  for (const suppresses of [false, true]) {
    assert.deepEqual(await countHours(days, '2026-03-27T23:00Z', 47, suppresses), [
      '03-27T23:00 03-28T23:00 24',
      '03-28T23:00 03-29T22:00 23',
    ]);
    assert.deepEqual(await countHours(days, '2026-10-24T22:00Z', 49, suppresses), [
      '10-24T22:00 10-25T23:00 25',
      '10-25T23:00 10-26T23:00 24',
    ]);
  }
});

test('an offset moves the windows, and the first one starts at the epoch', async () => {
  assert.deepEqual(await countHours({ size: '1d', offset: '6h' }, '1970-01-01T00:00Z', 30), [
    '01-01T00:00 01-01T06:00 6',
    '01-01T06:00 01-02T06:00 24',
  ]);
  assert.deepEqual(await countHours({ size: '7d', offset: '4d', timeZone: 'Asia/Kolkata' }, '2026-01-11T18:00Z', 1), [
    '01-04T18:30 01-11T18:30 1',
  ]);
  assert.throws(() => windowed(text, { size: '1d', timeZone: 'Berlin' }), /such as 'Europe\/Berlin', but is Berlin/);
});

test('around a change of the clock, windows have the bounds that watching the clock gives', () => {
  const random = seededRandom(1);
  for (const [timeZone, change] of [
    ['Europe/Berlin', '2026-03-29T01:00Z'],
    ['Europe/Berlin', '2026-10-25T01:00Z'],
    ['America/Santiago', '2024-09-08T04:00Z'],
    ['Australia/Lord_Howe', '2024-04-06T15:00Z'],
  ] as const) {
    const format = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' });
    const ticks = Array.from({ length: 200 }, (_, index) => Date.parse(change) + (index - 100) * 15 * MINUTE);
    const readings = ticks.map((tick) => Date.parse(`${format.format(tick).replace(' ', 'T')}Z`));
    const reached = (localMs: number) => ticks[readings.findIndex((reading) => reading >= localMs)]!;

    for (let round = 0; round < 20; round++) {
      const advanceMs = (1 + random.int(8)) * 15 * MINUTE;
      const [sizeMs, offsetMs] = [advanceMs + random.int(8) * 15 * MINUTE, random.int(8) * 15 * MINUTE];
      const ends = new Map<number, number>();
      const first = Math.ceil(readings[0]! / advanceMs) * advanceMs + offsetMs;
      for (let local = first; local < readings[170]!; local += advanceMs)
        ends.set(reached(local), reached(local + sizeMs));

      const grid = localGrid(sizeMs, advanceMs, offsetMs, timeZone);
      for (const time of ticks.slice(80, 120).flatMap((tick) => [tick, tick - 1])) {
        const found: number[][] = [];
        for (let start = grid.firstStart(time); start <= time; start = grid.nextStart(start))
          found.push([start, grid.endOf(start)]);
        assert.deepEqual(
          found,
          [...ends].filter(([start, end]) => start <= time && time < end),
        );
      }
    }
  }
});
