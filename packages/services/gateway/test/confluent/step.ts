/**
 * A request of the script, such as `GET /topics`. `~` stands for `/v3/clusters/ID`, and MEMBER for the member of a
 * group that was listed last.
 */
export type Step = readonly [request: string, body?: unknown, options?: StepOptions];

export interface StepOptions {
  /**
   * The content type, or '' for none. A body that is a string is sent unchanged. Default: the plain type of the API's
   * version.
   */
  readonly type?: string;
  readonly accept?: string;
  /** The request is repeated until so many records have arrived, or an error. */
  readonly records?: number;
  /** Whether the body is sent without a length. */
  readonly isChunked?: boolean;
}

export const typeOf = (format: string): string => `application/vnd.kafka.${format}.v2+json`;

export const newTopic = (name: string, partitions = 1): Step => [
  'POST ~/topics',
  { topic_name: name, partitions_count: partitions, replication_factor: 1 },
];

/** Reads the first records of a topic with a new consumer instance. */
export function read(topic: string, format: string, records: number): Step[] {
  const instance = `/consumers/read/instances/${format}`;
  const partitions = [{ topic, partition: 0 }];
  return [
    ['POST /consumers/read', { name: format, format, 'auto.offset.reset': 'earliest', 'auto.commit.enable': 'false' }],
    [`POST ${instance}/assignments`, { partitions }],
    [`GET ${instance}/records`, undefined, { accept: typeOf(format), records }],
    [`DELETE ${instance}`],
  ];
}
