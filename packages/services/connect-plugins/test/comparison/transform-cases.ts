/** The cases that compare transforms and predicates with the JVM's. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the placeholders are those of the settings.
import type { Properties } from '@skarab/connector';
import { CAST_TYPES } from '../../src/core/data/cast.ts';
import { envelope, NAMES, RandomData, SCALARS } from './random-data.ts';
import type { Case, Stage } from './run-case.ts';

const stage = (name: string, properties: Properties = {}): Stage => [`transforms.${name}`, properties];
const onValue = (value: string, ...chain: Stage[]): Case => ({ chain, record: { topic: 't', value } });
const inStruct = (schema: string, value: string): string =>
  envelope(`"type":"struct","fields":[{${schema},"field":"a"}]`, `{"a":${value}}`);
const NESTED = envelope(null, '{"a":{"b":{"c":1},"x.y":2,"q`.r":3},"a.b":4,"n":null}');

function scalarCases(): Case[] {
  const random = new RandomData(3);
  return Object.entries(SCALARS).flatMap(([name, [schema, values]]) => [
    ...values.flatMap((value) => [
      ...random
        .some(CAST_TYPES, 0.6)
        .map((type) => onValue(inStruct(schema, value), stage('Cast$Value', { spec: `a:${type}` }))),
      ...random
        .some(name === 'decimal' ? [] : CAST_TYPES, 0.3)
        .map((spec) => onValue(envelope(null, value), stage('Cast$Value', { spec }))),
    ]),
    ...(name === 'decimal' ? [] : [{}, { replacement: '300.7' }, { replacement: 'x' }]).flatMap((properties) =>
      [inStruct(schema, values[0]!), envelope(null, `{"a":${values[1]}}`)].map((value) =>
        onValue(value, stage('MaskField$Value', { fields: 'a', ...properties })),
      ),
    ),
  ]);
}

function timestampCases(): Case[] {
  const format = "yyyy-MM-dd'T'HH:mm:ss.SSSXXX";
  const convert = (target: string, more: Properties = {}): Stage =>
    stage('TimestampConverter$Value', { 'target.type': target, format, ...more });
  const typed = ['int32', 'int64', 'date', 'time', 'timestamp'].map((name) =>
    envelope(SCALARS[name]![0], SCALARS[name]![1][name === 'date' || name === 'time' ? 1 : 0]!),
  );

  const inputs = [
    ...typed,
    envelope('"type":"string"', '"1969-12-31T23:00:00.001+02:00"'),
    envelope('"type":"string"', '"soon"'),
    envelope('"type":"int64","optional":true', 'null'),
  ];

  return ['string', 'unix', 'Date', 'Time', 'Timestamp'].flatMap((target) => [
    ...inputs.map((value) => onValue(value, convert(target))),
    ...['seconds', 'microseconds', 'nanoseconds'].map((unit) =>
      onValue(envelope('"type":"int64"', '-1767225599'), convert(target, { 'unix.precision': unit })),
    ),
    ...['true', 'false'].map((replaces) =>
      onValue(
        inStruct('"type":"int64","optional":true,"default":0', 'null'),
        convert(target, { field: 'a', 'replace.null.with.default': replaces }),
      ),
    ),
    onValue(envelope(null, '{"a":1767225599123,"b":1}'), convert(target, { field: 'a' })),
    onValue(envelope(null, '{"a":1767225599123}'), convert(target, { field: 'a' }), convert('string', { field: 'a' })),
  ]);
}

function randomCases(): Case[] {
  // MaskField gives a decimal the scale of its schema, unlike the JVM.
  const random = new RandomData(4, ['decimal']);
  const names = (): string => [...new Set([random.pick(NAMES), ...random.some(NAMES, 0.15)])].join();

  const stages: Record<string, () => Properties> = {
    Cast: () => ({ spec: `${random.pick(NAMES)}:string,id:boolean` }),
    ExtractField: () => ({ field: random.pick(NAMES) }),
    Flatten: () => random.pick([{}, { delimiter: '_' }]),
    HeaderFrom: () => ({ fields: random.pick(NAMES), headers: 'h', operation: random.pick(['move', 'copy']) }),
    HoistField: () => ({ field: random.pick(NAMES) }),
    InsertField: () =>
      random.pick([
        { 'topic.field': 'topic!', 'partition.field': 'p?', 'timestamp.field': 'ts' },
        { 'offset.field': 'o', 'static.field': 'z', 'static.value': '1' },
      ]),
    MaskField: () => ({ fields: names() }),
    ReplaceField: () =>
      random.pick([
        { exclude: names(), renames: 'id:key' },
        { include: names(), exclude: 'id' },
        { renames: 'id:name,name:id' },
      ]),
    SetSchemaMetadata: () => random.pick([{ 'schema.name': 'new' }, { 'schema.version': '7' }]),
    ValueToKey: () => ({ fields: names() }),
  };

  return Object.entries(stages).flatMap(([name, properties]) =>
    Array.from({ length: 24 }, (_, index): Case => {
      const side = name === 'ValueToKey' || index % 4 > 0 ? 'value' : 'key';
      const className = name === 'ValueToKey' ? name : `${name}$${side === 'key' ? 'Key' : 'Value'}`;
      const special = [
        undefined,
        envelope('"type":"struct","fields":[{"type":"int8","field":"id"}],"optional":true', 'null'),
        envelope(null, '1'),
        // The JVM can rename only the schemas of structs.
        name === 'SetSchemaMetadata' ? undefined : envelope('"type":"int8"', '1'),
      ];
      const data = index < special.length ? special[index] : random.record(index % 3 > 0);
      const chain = [
        stage(className, { ...properties(), 'replace.null.with.default': random.pick(['true', 'false']) }),
      ];
      return {
        chain,
        record: { topic: 't', ...(data && { [side]: data }), ...(index % 5 === 0 && { isSource: true }) },
      };
    }),
  );
}

const ROUTES = [
  ['(.*)', 'new-$1'],
  ['([^.]+)\\.([^.]+)\\.([^.]+)', '$3'],
  ['pg\\.(?<rest>.*)', '${rest}_\\$$0'],
  ['public', 'x'],
  ['.*?', 'x'],
  ['(?i)PG\\.(\\p{Lower}+).*', '$10'],
  ['(.*)', '$2'],
  ['(.*)', 'a$'],
  ['(', 'x'],
  ['(x)?pg.*', '<$1>'],
];

const STAGES: Stage[] = [
  ...ROUTES.map(([regex, replacement]) => stage('RegexRouter', { regex: regex!, replacement: replacement! })),
  stage('TimestampRouter'),
  stage('TimestampRouter', { 'topic.format': '${timestamp}.${topic}.${timestamp}', 'timestamp.format': 'YYYY.ww' }),
  stage('Filter'),
  stage('DropHeaders', { headers: 'old,none' }),
  stage('DropHeaders', { headers: '' }),
  ...['text', '007', '[1, 2]', ''].map((literal) => stage('InsertHeader', { header: 'old', 'value.literal': literal })),
  ...['a.b.c', 'a.`x.y`', '`a.b`', 'a.`q\\`.r`', 'a.b.c.d', 'n.x', 'a.', '`a', 'a.b'].map((field) =>
    stage('ExtractField$Value', { field, 'field.syntax.version': 'v2' }),
  ),
  ...['a.b.c', 'a.`x.y`,n', '`a.b`', 'n.x', 'a.none', '`a', 'a.b,a.b.c'].map((fields) =>
    stage('ValueToKey', { fields, 'field.syntax.version': 'v2' }),
  ),
  ...['old', 'none', ''].map((name) => stage('predicates.HasHeaderKey', { name })),
  ...['pg\\..*', 'public', '', '['].map((pattern) => stage('predicates.TopicNameMatches', { pattern })),
  stage('predicates.RecordIsTombstone'),
  ...['', 'a:bytes', 'a:b:int8', 'int8,a:int8', 'none:INT8'].map((spec) => stage('Cast$Value', { spec })),
  stage('InsertField$Value'),
  stage('InsertField$Value', { 'static.field': 'a' }),
  stage('ReplaceField$Value', { renames: 'a' }),
  stage('SetSchemaMetadata$Key'),
  stage('HeaderFrom$Value', { fields: 'a,n', headers: 'h', operation: 'move' }),
  stage('MaskField$Value', { fields: 'a', replacement: '' }),
  stage('TimestampConverter$Key', { 'target.type': 'string' }),
  stage('TimestampConverter$Key', { 'target.type': 'unix', format: 'QQ' }),
  stage('ValueToKey'),
];

export const transformCases: readonly Case[] = [
  ...STAGES.map((one) => ({ chain: [one], record: { topic: 'pg.public.orders', value: NESTED } })),
  ...['predicates.RecordIsTombstone', 'TimestampRouter'].map(
    (name): Case => ({ chain: [stage(name)], record: { topic: 't', isSource: true } }),
  ),
  ...['int64', 'string'].map((spec) =>
    onValue(envelope('"type":"int8","name":"n","optional":true,"default":1', '2'), stage('Cast$Value', { spec })),
  ),
  ...scalarCases(),
  ...timestampCases(),
  ...randomCases(),
];
