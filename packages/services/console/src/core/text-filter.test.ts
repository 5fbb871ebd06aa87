import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { seeds } from '../../../../../tests/harness/seeds.ts';
import { guessField } from './fields.ts';
import { compactTokens, indentedTokens } from './json-text.ts';
import { TextFilter } from './text-filter.ts';

const CHARACTERS = [...'abu019 /&"\\\n\b{}[]:,üß東😀\u202e'];

const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.int(items.length)]!;
const some = <Item>(random: Random, most: number, make: () => Item): Item[] =>
  Array.from({ length: random.int(most + 1) }, make);

/** Writes random JSON with random escapes and whitespace, and adds its strings to `strings`. */
function randomJson(random: Random, strings: string[], depth = 0): string {
  const space = () => pick(random, ['', '', ' ', '\n\t']);
  const escaped = (sign: string): string =>
    pick(random, [
      JSON.stringify(sign).slice(1, -1),
      JSON.stringify(sign).slice(1, -1).replace('/', '\\/'),
      sign.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`),
    ]);
  const string = (): string => {
    const signs = some(random, 6, () => pick(random, CHARACTERS));
    strings.push(signs.join(''));
    return `"${signs.map(escaped).join('')}"`;
  };
  const next = () => space() + randomJson(random, strings, depth + 1) + space();
  const kind = depth === 0 ? random.int(2) : depth > 2 ? 2 + random.int(2) : random.int(4);
  if (kind === 0) return `{${some(random, 3, () => `${space()}${string()}${space()}:${next()}`)}${space()}}`;
  if (kind === 1) return `[${some(random, 3, next)}${space()}]`;
  return kind === 2 ? string() : pick(random, ['null', '-12.50', '9223372036854775807']);
}

const finds = (bytes: Buffer, text: string): boolean => {
  const filter = new TextFilter(text);
  const record = {
    partition: 0,
    offset: 0,
    timestamp: 0,
    key: guessField(null),
    value: guessField(bytes),
    headers: [],
  };
  return filter.mayMatch(bytes) && filter.matches(record);
};

for (const seed of seeds(2))
  test(`any part of what the page shows of a field finds that field (seed ${seed})`, () => {
    const random = seededRandom(seed);
    for (let round = 0; round < 1500; round++) {
      const strings: string[] = [];
      const bytes = Buffer.from(round % 3 === 0 ? random.bytes(1 + random.int(12)) : randomJson(random, strings));
      const { format, text } = guessField(bytes);
      const layouts = format === 'json' ? [compactTokens, indentedTokens].map((form) => form(text).join('')) : [];
      for (const layout of layouts) assert.deepEqual(JSON.parse(layout), JSON.parse(text));

      const spaced = format === 'bytes' ? [text.replace(/..(?!$)/g, '$& ')] : [];
      for (const shown of [text, ...layouts, ...spaced, ...strings]) {
        const signs = [...shown];
        const start = random.int(signs.length);
        const part = signs.slice(start, start + 1 + random.int(12)).join('');
        if (part.trim() !== '') assert.ok(finds(bytes, part), `${JSON.stringify(part)} in ${format} ${text}`);
      }
      assert.ok(!finds(bytes, 'zebra'));
    }
  });

test('JSON from Python, Go and PHP is shown and found without its escapes', () => {
  const stored = {
    Müller: '"M\\u00fcller"',
    東京: '"\\u6771\\u4eac"',
    'R&D': '"R\\u0026D"',
    '/orders/7': '"\\/orders\\/7"',
  };
  for (const [text, json] of Object.entries(stored)) {
    assert.deepEqual(compactTokens(json), [`"${text}"`]);
    for (const other of Object.keys(stored)) assert.equal(finds(Buffer.from(`[${json}]`), other), other === text);
  }
  assert.ok(!finds(Buffer.from('["\\\\u00fc"]'), 'ü'));
});
