export { DAY_MS, HOUR_MS, zoneOffsets } from './calendar.ts';
export { type DateFormatOptions, dateFormat } from './date-format.ts';
export { type DateParserOptions, dateParser } from './date-parser.ts';
