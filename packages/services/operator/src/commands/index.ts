/**
 * The subcommands of `skarab operator`. This file imports only types, so that printing the help loads none of their
 * code.
 */
import type { RunCommand } from './command.ts';

interface OperatorCommand {
  readonly operands: string;
  readonly help: string;
  readonly example: string;
  load(): Promise<RunCommand>;
}

export const OPERATOR_COMMANDS: Readonly<Record<string, OperatorCommand>> = {
  plan: {
    operands: 'FILE…',
    help: 'Shows what the resources in these files would change and restart, and what would be rejected. It changes nothing.',
    example: 'skarab operator plan kafka.yaml --namespace kafka',
    load: async () => (await import('./plan.ts')).plan,
  },
  convert: {
    operands: 'PATH…',
    help: "Converts Strimzi's v1beta2 manifests in these files or directories to v1, keeps their comments, and names what needs a decision.",
    example: 'skarab operator convert --write manifests/',
    load: async () => (await import('./convert/convert.ts')).convert,
  },
  export: {
    operands: 'CLUSTER [TOPIC…]',
    help: 'Prints a KafkaTopic of this Kafka resource for each topic at --bootstrap-server. Applying them changes no topic.',
    example: 'skarab operator export my-cluster --bootstrap-server localhost:9092',
    load: async () => (await import('./export.ts')).exportTopics,
  },
  benchmark: {
    operands: 'CLUSTER [SETTING=VALUE…]',
    help: "Creates a cluster with this operator or Strimzi's, measures it, deletes it, and writes a report. It must run in a pod.",
    example: 'skarab operator benchmark bench operator=strimzi topics=100',
    load: async () => (await import('./benchmark/benchmark.ts')).benchmark,
  },
};
