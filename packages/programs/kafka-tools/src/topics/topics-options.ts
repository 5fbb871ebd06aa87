/** The options of `kafka-topics.sh`. */

import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';
import type { ToolArguments } from '../tool-arguments.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  list: { help: 'List topics.' },
  describe: { help: 'Show the partitions, replicas and configurations of topics.' },
  create: { help: 'Create a topic.' },
  alter: { help: 'Add partitions to topics.' },
  delete: { help: 'Delete topics.' },
  topic: {
    value: 'TOPIC',
    help: 'The topic to create, or a regular expression for the topics to list, describe, alter or delete.',
  },
  'topic-id': { value: 'ID', help: 'With --describe: the ID of the topic.' },
  partitions: {
    value: 'COUNT',
    help: 'With --create and --alter: the number of partitions. More partitions change the partition of existing keys.',
  },
  'replication-factor': { value: 'COUNT', help: 'With --create: replicas per partition.' },
  'replica-assignment': {
    value: 'ASSIGNMENT',
    help: 'With --create and --alter: the brokers of each partition, such as 1:2,2:3 for two partitions with two replicas each.',
  },
  config: { value: 'NAME=VALUE', help: 'With --create: a configuration of the topic; may be repeated.' },
  'delete-config': { value: 'NAME', help: 'Has no effect since Kafka 4.0.' },
  'if-exists': { help: 'With --alter, --delete and --describe: succeed if no topic matches.' },
  'if-not-exists': { help: 'With --create: succeed if the topic exists.' },
  'exclude-internal': { help: "With --list and --describe: omit Kafka's internal topics." },
  'topics-with-overrides': { help: 'With --describe: only topics with configurations of their own.' },
  'under-replicated-partitions': { help: 'With --describe: only partitions that lack in-sync replicas.' },
  'unavailable-partitions': { help: 'With --describe: only partitions without an available leader.' },
  'under-min-isr-partitions': {
    help: 'With --describe: only partitions with fewer in-sync replicas than min.insync.replicas.',
  },
  'at-min-isr-partitions': {
    help: 'With --describe: only partitions with exactly min.insync.replicas in-sync replicas.',
  },
  'partition-size-limit-per-response': {
    value: 'COUNT',
    help: 'With --describe: partitions per response of a broker.',
  },
  json: { help: 'With --list and --describe: print one JSON object per topic.' },
} as const;

export type TopicsArguments = ToolArguments<keyof typeof options>;
export type TopicsContext = ToolContext<keyof typeof options>;
