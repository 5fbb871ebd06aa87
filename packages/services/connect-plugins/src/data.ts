/** Helpers that let other plugins format and parse values exactly as the standard converters do. */

export { dateFormat, dateParser } from '@skarab/base/dates';
export { javaText } from './core/data/java-text.ts';
export { LruCache } from './core/data/lru-cache.ts';
export {
  asBuffer,
  type Fields,
  fieldOf,
  invalidType,
  isFields,
  kindOf,
  scaleOf,
  timeMsOf,
  typeCheckOf,
} from './core/data/values.ts';
export { parseSchemaless } from './core/json/json-reader.ts';
export { type JsonOptions, jsonText } from './core/json/json-writer.ts';
