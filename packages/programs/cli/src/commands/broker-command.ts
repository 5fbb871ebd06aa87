/** `skarab broker`: runs one node, configured by a few options or by a server.properties file. */
import { type Command, parseOptions } from '@skarab/command-line';
import type { FormatDirectories } from '@skarab/kafka-tools';
import { logFileOption, loggingOptions, logOutput, openLogger } from '../logging/logging-options.ts';
import type { StartNode } from '../node/running-node.ts';
import { loadConfig } from './load-config.ts';
import { hostOptions, nodeOptions, observabilityOptions } from './node-options.ts';
import { checkCluster, formatAlone, isFormatted, notFormatted } from './prepare-directory.ts';
import { serveNode } from './serve-node.ts';

const options = {
  ...nodeOptions,
  'cluster-id': { value: 'ID', help: 'Format the log directory for this cluster if it is not formatted yet.' },
  ...hostOptions,
  ...observabilityOptions,
  ...loggingOptions,
  ...logFileOption,
} as const;

export function brokerCommand(
  loadFormatter: () => Promise<FormatDirectories>,
  loadStartNode: () => Promise<StartNode>,
): Command {
  return {
    name: 'skarab broker',
    summary: 'run one node',
    usage: '--log-dir DIR [--cluster-id ID] [options]',
    description: [
      'Runs a node in the foreground. SIGINT and SIGTERM shut it down cleanly. Without --config, the node is both broker and ' +
        'controller. An unformatted log directory is formatted if --cluster-id is given; otherwise it is an error.',
      'The node is ready when it logs: Kafka Server started.',
      'With --nodes, several brokers run as child processes. They share one rack and the memory, and only the first can be a controller. ' +
        'They start and stop together, and are ready when the log says: All N nodes of this host have started.',
    ],
    options,
    examples: [
      'skarab broker --log-dir ./data --cluster-id 5L6g3nShT-eMCtK--X86sw',
      'skarab broker --log-dir ./data --listen-addr 0.0.0.0:9092 --advertised-addr broker.example.com:9092',
      'skarab broker --config server.properties --set log.retention.hours=24 --log-format json',
      'skarab broker --config server.properties --nodes 4',
    ],
    run: async (context) => {
      const { args, env } = context;
      const values = parseOptions(options, args, env);
      const output = logOutput(values, context);
      const logger = await openLogger(values, output);
      const config = await loadConfig(values, env);
      checkCluster(config, values['cluster-id']);
      if (!isFormatted(config)) {
        const clusterId = values['cluster-id'];
        if (clusterId === undefined) throw notFormatted(config);
        await formatAlone(config, clusterId, await loadFormatter(), (line) => logger.info({}, line));
      }
      return serveNode(context, { config, logger, output, loadStartNode, values });
    },
  };
}
