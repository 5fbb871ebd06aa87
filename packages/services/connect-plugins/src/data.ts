/** Values as the standard converters write and read them, for other plugins. */

export { dateFormat, dateParser } from '@skarab/base/dates';
export { javaText } from './core/data/java-text.ts';
export { type Fields, fieldOf, invalidType, isFields, scaleOf, timeMsOf, typeCheckOf } from './core/data/values.ts';
export { parseSchemaless } from './core/json/json-reader.ts';
export { type JsonOptions, jsonText } from './core/json/json-writer.ts';
