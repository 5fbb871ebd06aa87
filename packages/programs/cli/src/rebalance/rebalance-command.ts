/**
 * `skarab rebalance`: shows the imbalance of a cluster and a proposal to fix it, and executes the proposal after
 * confirmation.
 */
import { type Command, parseWithOperands } from '@skarab/command-line';
import { buildRequest, options } from './rebalance-options.ts';

export const rebalanceCommand: Command = {
  name: 'skarab rebalance',
  summary: 'even out a cluster, or add and remove brokers and disks',
  usage: '[OPERATION] [options]',
  description: [
    'Shows the load of each broker, the goals that are not met, and the moves that would meet them, each with its reason. It asks before it moves ' +
      "anything, and throttles the moves by the clients' latency. It works with JVM Kafka 3.9 and later too.",
    'Without an operation, it evens out the whole cluster. The operations are: add ID,… (fill new brokers); remove ID,… (empty brokers); demote ID,… ' +
      '(take their leaders); disks (even out the disks of each broker); remove-disks ID:PATH,…; fix-offline (replace replicas on dead brokers and ' +
      'failed disks); replication-factor N REGEX.',
    'To review a plan first, save it with --save FILE, and execute it later with: apply FILE. A stale plan is rejected.',
    'For the latest execution, wherever it was started: status; adjust (change --throttle or --concurrency); stop; resume (after a crash); undo. ' +
      'Ctrl+C stops too. The exit code is 1 if a request is impossible, or if what it asks for is not true at the end; for status and resume, if the latest execution has failed.',
  ],
  examples: [
    'skarab rebalance --bootstrap-server kafka1:9092',
    'skarab rebalance remove 4 --throttle 50M',
    'skarab rebalance --observe 600 --save plan.json',
    'skarab rebalance apply plan.json',
    "skarab rebalance replication-factor 3 'orders.*' --json --yes",
  ],
  options,
  run: async (context) => {
    const { values, operands } = parseWithOperands(options, context.args, context.env);
    const request = buildRequest(operands, values, context.args);
    return (await import('./run-rebalance.ts')).runRebalance(request, values, context);
  },
};
