/** A change event with the shape of Debezium's, and a column of each kind. */
import { type Data, Decimal, schemaOf } from '@skarab/connector';

const optional = { optional: true };

const row = schemaOf.struct(
  {
    id: schemaOf.int32({ defaultValue: 0 }),
    small: schemaOf.int16(optional),
    large: schemaOf.int64(optional),
    real: schemaOf.float32(optional),
    ratio: schemaOf.float64({ optional: true, defaultValue: 1 }),
    paid: schemaOf.boolean(optional),
    note: schemaOf.string(optional),
    data: schemaOf.bytes(optional),
    price: schemaOf.decimal(2, { optional: true, parameters: { 'connect.decimal.precision': '30' } }),
    amount: schemaOf.struct(
      { scale: schemaOf.int32(), value: schemaOf.bytes() },
      { optional: true, name: 'io.debezium.data.VariableScaleDecimal', version: 1, doc: 'Variable scaled decimal' },
    ),
    mood: schemaOf.string({
      optional: true,
      name: 'io.debezium.data.Enum',
      version: 1,
      parameters: { allowed: 'sad,ok' },
    }),
    day: schemaOf.date(optional),
    time: schemaOf.time(optional),
    created: schemaOf.timestamp(optional),
    tags: schemaOf.array(schemaOf.string(optional), optional),
    counts: schemaOf.array(schemaOf.int32(optional), optional),
    store: schemaOf.map(schemaOf.string(), schemaOf.string(optional), optional),
    ranks: schemaOf.map(schemaOf.int32(), schemaOf.boolean(), optional),
  },
  { optional: true, name: 'pg.public.orders.Value' },
);

const source = schemaOf.struct(
  {
    connector: schemaOf.string(),
    ts_ns: schemaOf.int64(optional),
    snapshot: schemaOf.string({ optional: true, defaultValue: 'false' }),
  },
  { name: 'io.debezium.connector.postgresql.Source', version: 1 },
);

const after = {
  id: 7,
  small: -300,
  large: -(2n ** 63n),
  real: 0.5,
  ratio: 0,
  paid: false,
  note: null,
  data: Buffer.of(0, 255),
  price: Decimal.parse('-1234567890123456789012.50'),
  amount: { scale: 1, value: Buffer.of(15) },
  mood: 'ok',
  day: -1,
  time: 3_723_004,
  created: -1001n,
  tags: ['ü😀', ''],
  counts: [0, -1],
  store: new Map([
    ['a', null],
    ['b', 'x'],
  ]),
  ranks: new Map([[1, true]]),
};

export const envelope: Data = {
  schema: schemaOf.struct(
    { before: row, after: row, source, op: schemaOf.string() },
    { name: 'pg.public.orders.Envelope', version: 2 },
  ),
  value: {
    before: null,
    after,
    source: { connector: 'postgresql', ts_ns: 1767225599123456789n, snapshot: 'last' },
    op: 'c',
  },
};
