/**
 * Reproduces Java's hash codes, collection order, parsing and printing, where they affect Kafka's data formats or
 * messages.
 */

export { bigDecimalToText } from './big-decimal.ts';
export { dateToText } from './date-text.ts';
export { shortestFloat } from './float.ts';
export { intHashCode, javaHashCode, uuidHashCode } from './hash-code.ts';
export { JavaHashMap } from './hash-map.ts';
export {
  copiedSetCapacity,
  grownCapacity,
  hashOrder,
  hashSetToText,
  inHashOrder,
  inHashSetOrder,
  intSetOrder,
  sortByBucket,
  stringSetOrder,
  tableSizeFor,
} from './hash-order.ts';
export { doubleToText } from './number-text.ts';
export { listToText, parseDouble, parseInteger, trimJava } from './text.ts';
export { valueHashCode } from './value-hash-code.ts';
