/** The texts of Protobuf schemas, on which their GUIDs depend. */
import { ProtobufSchema } from '@skarab/schemas';
import type { RegistryRequest } from './samples.ts';

const tagged = `syntax = "proto3"; package a.b; import "confluent/meta.proto";
  option java_package = "x"; option go_package = "y"; option java_multiple_files = true; option (confluent.file_meta).doc = "z";
  message M {
    option (confluent.message_meta).tags = "R"; option deprecated = true;
    string a_b = 1 [(confluent.field_meta).tags = "B", (confluent.field_meta).tags = "A", deprecated = true];
    string b = 2 [(confluent.field_meta) = { tags: ["X"], doc: "d", params: [{ key: "k" value: "v" }] }];
    repeated int32 c = 3 [packed = false, json_name = "q"];
    oneof o { string d = 4 [(.confluent.field_meta) = { tags: "C" tags: "D" }]; }
    enum E { option (confluent.enum_meta).tags = "E"; X = 0 [(confluent.enum_value_meta).tags = "V"]; }
  }`;

const custom = `syntax = "proto2"; package p; import "google/protobuf/descriptor.proto";
  option java_package = "é'\\"\\n\\t\\\\";
  option (f) = { b: 1 a: "x" c { d: [1, 2] e: V } l: [{ b: -1 }, { b: 2 }] g: 1.50 h: true };
  option (f2).c.b = 0x10; option (f2).a = "q"; option (f3) = {}; option (f4) = { d: [1] c: {} l: [] [p.x]: 3 };
  extend google.protobuf.FileOptions { optional O f = 5000; optional O f2 = 5001; optional O f3 = 5002; optional O f4 = 5003; }
  extend google.protobuf.FieldOptions { optional int32 g = 5000; optional O h = 5001; repeated int32 r = 5002; }
  extend O { optional int32 x = 100; }
  enum E { V = 0; W = 1; }
  message O {
    optional string a = 1 [default = "é", (g) = 1, deprecated = true];
    optional int32 b = 2 [(h) = { b: 1 }];
    optional O c = 3 [(h).b = 1];
    repeated int32 d = 4 [(r) = 2, (r) = 1];
    optional E e = 5; repeated O l = 6;
    optional double g = 7 [default = 1.0];
    optional bool h = 8 [json_name = "h"];
    extensions 100 to 110, 120; extensions 130;
  }`;

const reserved = `syntax = "proto3";
  message M { reserved "z", "y"; reserved 30, 31, 40 to 50; reserved 7; reserved 100 to max; }
  enum E { reserved 5; reserved 2 to 3; reserved "B"; A = 0; }`;

const unknown = `syntax = "proto3";
  message M {
    string a = 1 [(confluent.field_meta) = { tags: ["X"] }, (z).b = 1, (z).a = 2];
    oneof o { option (y) = 1; int32 b = 2; }
  }
  service S { rpc A (M) returns (M) { option (google.api.http) = { get: "/a" }; } }`;

const older =
  'message M { optional int32 a_b = 1 [json_name = "aB"]; reserved 5, 7 to 9; reserved "x", "y"; extensions 100, 102; }';

const serialized = [tagged, older].map((text) => new ProtobufSchema(text).serializedText());

export const protobufTexts = [tagged, custom, reserved, unknown, older, `package p; ${older}`, ...serialized].flatMap(
  (schema, i) =>
    [false, true].flatMap((normalize): RegistryRequest[] => [
      [`POST /subjects/${i}-${normalize}/versions?normalize=${normalize}`, { schemaType: 'PROTOBUF', schema }],
      [`GET /subjects/${i}-${normalize}/versions/1/schema`],
    ]),
);
