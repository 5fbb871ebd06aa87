/** The decoders' return values for malformed blocks. The messages are in src/codec/block-codec.ts. */
export const TRUNCATED_LENGTH: i32 = -1;
export const LITERALS_TOO_LONG: i32 = -2;
export const TRUNCATED_OFFSET: i32 = -3;
export const OFFSET_OUT_OF_RANGE: i32 = -4;
export const MATCH_TOO_LONG: i32 = -5;
export const PREMATURE_END: i32 = -6;
