export { ApiError } from './api-error.ts';
export * from './generated/index.ts';
export { type AnyApi, type Api, type RequestOf, type ResponseOf, withVersions } from './wire/api.ts';
export type { ApiInfo } from './wire/api-info.ts';
export type { CoordinatorRecordCodec, TypedRecordCodec } from './wire/codec.ts';
export { ProtocolError } from './wire/errors.ts';
export { FrameAssembler, type FrameError, type FrameMemory } from './wire/frame-assembler.ts';
export {
  apiInfo,
  decodeRequestFrame,
  decodeResponseFrame,
  type EncodeBody,
  encodeRequestFrame,
  encodeResponseFrame,
  isKnownVersion,
  type RequestFrame,
  requestHeaderVersion,
} from './wire/frames.ts';
export { Reader } from './wire/reader.ts';
export { EMPTY_BYTES, type RecordsPayload, type TaggedField } from './wire/values.ts';
export { Writer } from './wire/writer.ts';
