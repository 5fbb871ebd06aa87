export { DAY_MS, HOUR_MS, zoneOffsets } from './calendar.ts';
export { dateFormat } from './date-format.ts';
export { dateParser } from './date-parser.ts';
