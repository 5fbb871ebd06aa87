/**
 * Where we respond differently on purpose; docs/gateway/confluent.md has the reasons. The keys are lines of the
 * recordings, and the values our error codes, or our status if there is none.
 */
export const differences: Readonly<Record<string, number>> = {
  // Theirs responds with 500.
  'topics:20': 40002,
  'topics:22': 40002,
  'configs:11': 42206,
  'produce:39': 400,
  'schemas:100': 200,
  'schemas:114': 200,
  'schemas:115': 200,
  'consumers:27': 40901,
  'consumers:51': 200,
  'consumers:52': 400,
  'consumers:53': 400,
  'consumers:68': 400,
  'consumers:73': 400,
  'consumers:74': 400,
  'consumers:75': 400,
  'consumers:85': 400,
  'consumers:86': 422,
  'records:31': 400,
  'records:37': 400,
  'records:51': 400,
  'records:101': 200,
  // We accept more content types.
  'cluster:18': 200,
  'cluster:19': 200,
  'metadata:24': 200,
  'metadata:26': 200,
  'metadata:28': 200,
  'metadata:30': 200,
  'produce:56': 200,
  'produce:57': 200,
  'consumers:22': 200,
  'consumers:41': 200,
  'consumers:42': 200,
  // We accept more requests.
  'acls:5': 201,
  'consumers:19': 200,
  'consumers:57': 200,
  'records:91': 207,
  'records:102': 200,
  'records:103': 200,
  'records:104': 200,
  // Null with a schema.
  'schemas:116': 200,
  'records:105': 200,
  // A missing partition.
  'produce:63': 40402,
  'produce:64': 40402,
  'records:106': 40402,
  // Links.
  'topics:62': 200,
  'topics:63': 200,
  'topics:64': 200,
  'consumers:11': 200,
  // Theirs reports broken JSON twice.
  'records:29': 400,
  'records:32': 400,
  'records:74': 200,
  // An invalid parameter, a denied group, another cluster.
  'acls:25': 400,
  'consumers:38': 400,
  'denied:22': 40301,
  'records:67': 404,
  // The same JSON in other bytes.
  'produce:69': 200,
  'schemas:112': 200,
};

/** How their texts begin where we have our own. */
export const OTHER_TEXTS = [
  // Messages from Java's libraries.
  /^(Cannot (deserialize|construct)|Unexpected|Unrecognized (token|field ")|Numeric value|com\.|\w+\.\S+ must not)/,
  /^Bad Request: (Field|#|Expect|Cannot|Invalid value|Error processing)/,
  /^(Error: \d+ : )?(Error (de)?serializing|Invalid schema)/,
  /^(Invalid (consumer configuration|topics)|The message is|Timestamp|Not authorized|a b$|$)/,
  // Ours name what is missing, or are the same for all calls.
  /^(HTTP 404|Consumer (Group )?none|Partition 7 of|This server does not host topic-|operation cannot be)/,
  /^(Null value not supported for topic|Payload error\. (Null input|.*Partitions_count))/,
];
