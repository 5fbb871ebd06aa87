/** The maximum number of records that one request may acquire. */
export const MAX_RECORDS = 500;
/** The limits for how long a request waits for records, and for how long the records stay locked. */
export const MAX_SECONDS = { wait: 60, lock: 3600 };
export const DEFAULT_SECONDS = { wait: 20, lock: 30 };
