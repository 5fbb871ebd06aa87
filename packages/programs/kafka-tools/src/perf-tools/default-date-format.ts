/** How Kafka's tools print times, as a pattern of SimpleDateFormat. */
export const DEFAULT_DATE_FORMAT = 'yyyy-MM-dd HH:mm:ss:SSS';
