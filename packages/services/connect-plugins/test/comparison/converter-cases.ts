/** The cases that compare converters and date patterns with the JVM's. */
import { envelope, RandomData, SCALARS } from './random-data.ts';
import { type Case, EXACT, HEADER, type Stage } from './run-case.ts';

const json = (properties = {}): Stage => ['json.JsonConverter', properties];
const string = (encoding = 'UTF-8'): Stage => ['storage.StringConverter', { 'converter.encoding': encoding }];
const PLAIN = json({ 'schemas.enable': 'false' });
const each = (from: Stage, to: Stage, inputs: readonly (string | null)[]): Case[] =>
  inputs.map((input) => ({ from, to, input }));

const TEXTS = [
  null,
  '',
  ' ',
  'null',
  '007',
  '-0',
  '1.0',
  '1e2',
  '1E-7',
  '9223372036854775807',
  '1e999',
  '{"a":1} rest',
  '{"a":1,"a":2}',
  '\ufeff{"a":[]}',
  '"\\ud800"',
  '{"__proto__":{"x":1}}',
  ' { "b" : [ 1 , 2.50 , { } ] , "a" : null } ',
  '{"a":1,}',
  '[1,]',
  '[1 2]',
  '{a:1}',
  "'a'",
  '"a',
  '"\\x"',
  '"\n"',
  'nul',
  'truex',
  '+1',
  '.5',
  '1.',
  '1x',
  'NaN',
  '{"a"}',
  'hex:22ff22',
  '['.repeat(1001),
  '1'.repeat(1001),
  `{${Array.from({ length: 30 }, (_, index) => `"key${index}":${index}`)}}`,
];

const struct = (field: string): string => `"type":"struct","fields":[{${field},"field":"a"}]`;
const INT_MAP = '"type":"map","keys":{"type":"int32"},"values":{"type":"string"}';

const ENVELOPES = [
  null,
  '',
  '1',
  '{}',
  '{"schema":null}',
  '{"schema":null,"payload":1,"more":1}',
  envelope(null, 'null'),
  '{ "payload" : 1 , "schema" : { "type" : "int8" } }',
  ...[
    '',
    '"type":1',
    '"type":"float32"',
    '"type":"array"',
    '"type":"map","keys":{"type":"int8"}',
    '"type":"struct"',
    '"type":"struct","fields":[{"type":"int8"}]',
  ].map((schema) => `{"schema":{${schema}},"payload":1}`),
  envelope('"type":"int8","parameters":{"a":1}', '1'),
  envelope('"type":"int8","optional":"true","name":1,"version":"1","parameters":{}', '1'),
  envelope('"type":"int8"', 'null'),
  envelope('"type":"int8","default":5', 'null'),
  envelope('"type":"int8","optional":true,"default":null', 'null'),
  envelope('"type":"int64"', '1.0e3'),
  envelope('"type":"double"', '7'),
  envelope('"type":"bytes"', '"!"'),
  envelope(SCALARS['decimal']![0], '1.5'),
  envelope(SCALARS['decimal']![0], 'true'),
  envelope(SCALARS['date']![0], '"x"'),
  ...['{}', '{"b":1,"a":2}', '{"a":1,"a":2}', '[]'].flatMap((payload) => [
    envelope(struct('"type":"int8"'), payload),
    envelope(struct('"type":"int8","default":3'), payload),
  ]),
  envelope('"type":"struct","fields":[{"type":"int8","field":"a"},{"type":"int8","field":"a"}]', '{"a":1}'),
  ...['{}', '[1]', '[[1]]', '[[1,"a",2]]', '[[2,"a"],[1,"b"]]'].map((payload) => envelope(INT_MAP, payload)),
];

const HEADERS = [
  null,
  '',
  ' ',
  'text',
  ' padded ',
  'null',
  'true',
  ' false ',
  'TRUE',
  '1',
  '007',
  '+5',
  '-129',
  '40000',
  '3000000000',
  '9223372036854775808',
  '1.0',
  '1.10',
  '1e3',
  '1e39',
  '1e400',
  '-.5',
  '.5',
  '1.',
  '12abc',
  '1 2',
  '-',
  '2026-01-31',
  '21:05:00.042Z',
  '2026-01-31T21:05:00.042Z',
  '2026-01-31T21:05:00Z',
  '"quoted"',
  '[1,300]',
  '[1, 2.5]',
  '["a","b"]',
  '[[1],[2]]',
  '[1,2,]',
  '[1',
  '[,]',
  '[true,false]',
  '[a]',
  '{"a":1,"b":70000}',
  '{ "a" : "x,y" }',
  '{1:true}',
  '{"a"}',
  '{a:1}',
  '["2026-01-31"]',
  '550e8400-e29b-41d4-a716-446655440000',
  'https://example.com/a?b=1',
];

function numberCases(): Case[] {
  const inputs = [
    null,
    'hex:01',
    'hex:02',
    'hex:ff7f',
    'hex:3dcccccd',
    'hex:7fc00000',
    'hex:8000000000000000',
    'hex:7ff0000000000000',
  ];

  return ['Boolean', 'Short', 'Integer', 'Long', 'Float', 'Double', 'ByteArray'].flatMap((name) => {
    const stage: Stage = [`converters.${name}Converter`, {}];
    return [
      ...each(stage, json(), inputs),
      ...each(
        json(),
        stage,
        Object.values(SCALARS).map(([schema, [value]]) => envelope(schema, value!)),
      ),
    ];
  });
}

function randomCases(): Case[] {
  // Java prints the address of an array of bytes.
  const [all, printable] = [new RandomData(1), new RandomData(2, ['bytes'])];
  const numbers = (type: string): string =>
    envelope(`"type":"array","items":{"type":"${type}"}`, `[${Array.from({ length: 200 }, () => all.number())}]`);
  return [
    ...each(json(), PLAIN, [numbers('float'), numbers('double')]),
    ...Array.from({ length: 40 }, (_, index) => [
      { from: all.pick([json(), EXACT]), to: all.pick([json(), EXACT]), input: all.record(index % 4 > 0) },
      { from: EXACT, to: all.pick([PLAIN, HEADER]), input: all.record(index % 4 > 0) },
      { from: EXACT, to: string(), input: printable.record(index % 4 > 0) },
    ]).flat(),
  ];
}

function dateCases(): Case[] {
  const patterns = ["G yyyy yy YYYY M MMM MMMM LL w W D d F E EEEE u a H k K h m s S SSSS Z X XX XXX '' 'a''b'"];
  const times = [0, -1, 1767225599123, 1766880000000, 1774746000000, 951782400000];

  const texts: Record<string, string[]> = {
    "yyyy-MM-dd'T'HH:mm:ss.SSSXXX": [
      '2026-01-31T21:05:00.042+05:30',
      '2026-01-31T21:05:00.042Z',
      '2026-01-31T21:05:00Z',
      '2026-01-31T21:05:00.123456Z',
    ],
    'yyyy-MM-dd': [
      '2026-13-32',
      '2026-1-5 and more',
      '0001-01-01',
      '1582-10-04',
      '1500-02-29',
      '26-01-01',
      ' 2026- 01-01',
      '2026/01/01',
      '',
    ],
    'yyyy-MM-dd HH:mm': ['2026-03-29 02:30', '2026-10-25 02:30', '2026-07-01 24:00'],
    yyyyMMddHHmmss: ['20260131210500', '2026013121050'],
    'dd MMM yy h:mm a': ['31 jan 26 12:05 am', '31 January 99 12:05 PM', '1 Foo 26 1:00 AM'],
    'EEE MMM dd HH:mm:ss zzz yyyy': [
      'Sat Jan 31 21:05:00 PST 2026',
      'Sat Jan 31 21:05:00 GMT+01:00 2026',
      'Sat Jan 31 21:05:00 -0330 2026',
    ],
    'YYYY-MM-dd': ['2026-06-15'],
    'YYYY-ww-u': ['2026-10-3'],
    'yyyy DDD': ['2024 366'],
    'HH:mm': ['21:05'],
    'yyyy G': ['44 BC'],
  };

  return [
    ...['UTC', 'Europe/Berlin', 'America/St_Johns'].flatMap((zone) =>
      times.map((time) => ({ pattern: patterns[0]!, zone, time })),
    ),
    ...[-62135769600000, -12219292800001, -12219292800000, -70000000000000, 253402300800000].map((time) => ({
      pattern: 'G yyyy-MM-dd D E z zzzz',
      zone: 'UTC',
      time,
    })),
    ...Object.entries(texts).flatMap(([pattern, all]) =>
      all.map((time) => ({ pattern, zone: pattern.endsWith('HH:mm') ? 'Europe/Berlin' : 'UTC', time })),
    ),
  ];
}

export const converterCases: readonly Case[] = [
  ...each(PLAIN, PLAIN, TEXTS),
  ...each(json(), json(), ENVELOPES),
  ...each(json({ 'schema.content': `{${struct('"type":"int16"')}}` }), json(), ['{"a":1}', '{}', null]),
  ...each(json({ 'schema.content': '{' }), json(), ['1']),
  ...each(json(), json({ 'decimal.format': 'plain' }), [null]),
  ...each(HEADER, EXACT, HEADERS),
  ...each(HEADER, HEADER, ['[]', '{}', '[1,"a"]', '{"a":1.5,"b":"x"}', '[1,null]', '["a\\"b"]']),
  ...['UTF-16', 'UTF-16LE', 'UTF-16BE', 'ISO-8859-1', 'US-ASCII', 'utf8', 'none'].flatMap((name) => [
    ...each(string(), string(name), ['aü€😀', '']),
    ...each(string(name), json(), ['hex:fffe4100', 'hex:00e4']),
  ]),
  ...numberCases(),
  ...randomCases(),
  ...dateCases(),
];
