/**
 * `skarab broker-api-versions` and `kafka-broker-api-versions.sh`.
 * Source: org.apache.kafka.tools.BrokerApiVersionsCommand.
 */

import type { KafkaTool } from '../kafka-tool.ts';
import { options } from './broker-api-versions-options.ts';

export const brokerApiVersionsTool: KafkaTool<keyof typeof options> = {
  name: 'broker-api-versions',
  summary: 'show which requests the brokers understand',
  description: ['Prints the versions of each API that each broker supports, and the one that this program would use.'],
  examples: ['skarab broker-api-versions --bootstrap-server localhost:9092'],
  intro: 'This tool helps to retrieve broker version information.',
  options,
  check: (args) => args.require('bootstrap-server'),
  run: async (context) => (await import('./show-api-versions.ts')).showApiVersions(context),
};
