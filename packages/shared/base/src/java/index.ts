/** Java's hash codes, collection order, parsing and printing, wherever they show in Kafka's bytes or messages. */
export { intHashCode, javaHashCode, uuidHashCode, valueHashCode } from './hash-code.ts';
export {
  copiedSetCapacity,
  grownCapacity,
  hashOrder,
  hashSetToText,
  inHashOrder,
  inHashSetOrder,
  intSetOrder,
  JavaHashMap,
  sortByBucket,
  stringSetOrder,
  tableSizeFor,
} from './hash-order.ts';
export { bigDecimalToText, doubleToText, shortestFloat } from './number-text.ts';
export { dateToText, listToText, parseDouble, parseInteger, trimJava } from './text.ts';
