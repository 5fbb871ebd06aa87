/**
 * `skarab replica-verification` and `kafka-replica-verification.sh`.
 * Source: org.apache.kafka.tools.ReplicaVerificationTool.
 */

import type { KafkaTool } from '../kafka-tool.ts';
import { options } from './replica-verification-options.ts';

export const replicaVerificationTool: KafkaTool<keyof typeof options> = {
  name: 'replica-verification',
  summary: 'compare the replicas of partitions',
  description: ['Compares the offsets and checksums of all replicas up to the high watermark, until it is stopped.'],
  examples: ['skarab replica-verification --broker-list localhost:9092 --topics-include orders --time -2'],
  intro: 'Validate that all replicas for a set of topics have the same data.',
  options,
  check(args) {
    args.require('broker-list');
    for (const name of ['fetch-size', 'max-wait-ms'] as const) args.integer(name);
    for (const name of ['time', 'report-interval-ms'] as const) args.long(name);
  },
  run: async (context) => (await import('./verify-replicas.ts')).verifyReplicas(context),
};
