/** Schemas, and values that they allow. */
export const AVRO = JSON.stringify({
  type: 'record',
  name: 'User',
  namespace: 'shop',
  fields: [
    { name: 'name', type: 'string' },
    { name: 'age', type: ['null', 'int'], default: null },
  ],
});
export const JSON_SCHEMA =
  '{"title":"User","type":"object","properties":{"name":{"type":"string"}},"required":["name"]}';
export const PROTOBUF = 'syntax = "proto3"; package shop; message User { string name = 1; int32 age = 2; }';

export const RICH_AVRO = JSON.stringify({
  type: 'record',
  name: 'Rich',
  namespace: 'shop',
  fields: Object.entries({
    long: 'long',
    double: 'double',
    float: 'float',
    bytes: 'bytes',
    flag: 'boolean',
    fixed: { type: 'fixed', name: 'Two', size: 2 },
    color: { type: 'enum', name: 'Color', symbols: ['RED', 'BLUE'] },
    list: { type: 'array', items: ['null', 'string', 'Color'] },
    map: { type: 'map', values: 'int' },
    time: { type: 'long', logicalType: 'timestamp-millis' },
    price: { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 },
  }).map(([name, type]) => ({ name, type })),
});
export const RICH_AVRO_VALUE = `{"long":9007199254740993,"double":1.5,"float":0.1,"bytes":"\\u0000ÿ","flag":true,"fixed":"ab","color":"BLUE",
  "list":[null,{"string":"s"},{"shop.Color":"RED"}],"map":{"a":1},"time":1700000000000,"price":"\\u0004Ò"}`;

export const RICH_PROTOBUF = `syntax = "proto3"; import "google/protobuf/timestamp.proto";
  message Rich { int64 big_number = 1; bytes bytes = 2; Color color = 3; repeated string list = 4; map<string, int32> map = 5; Inner inner = 6;
    oneof choice { string text = 7; bool flag = 8; } google.protobuf.Timestamp time = 9; float float = 10; optional int32 maybe = 11;
    message Inner { double x = 1; } enum Color { RED = 0; BLUE = 1; } }`;
export const RICH_PROTOBUF_VALUE = {
  big_number: '9007199254740993',
  bytes: 'AP8=',
  color: 'BLUE',
  list: ['a'],
  map: { a: 1 },
  inner: { x: 1.5 },
  flag: false,
  time: '2020-01-01T00:00:00Z',
  float: 0.1,
  maybe: 0,
};
