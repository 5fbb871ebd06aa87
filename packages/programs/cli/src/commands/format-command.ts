/** `skarab format`: formats the log directories of a node. */

import { StateError } from '@skarab/base';
import { type Command, parseOptions } from '@skarab/command-line';
import type { FormatDirectories } from '@skarab/kafka-tools';
import { loadConfig } from './load-config.ts';
import { nodeOptions } from './node-options.ts';
import { checkCluster, formatAlone, formattedClusterId } from './prepare-directory.ts';

const options = {
  ...nodeOptions,
  'cluster-id': {
    value: 'ID',
    short: 't',
    help: 'ID of the cluster, the same on every node; a random one by default.',
  },
  'node-id': { value: 'N', help: 'Same as --broker-id.' },
  standalone: { short: 's', help: 'Make this node the only initial controller (the default for a single node).' },
  'initial-controllers': {
    value: 'LIST',
    help: 'The initial controllers: id@host:port:directoryId, separated by commas.',
  },
  'no-initial-controllers': {
    help: 'Write no initial controllers; the node finds the quorum through controller.quorum.bootstrap.servers.',
  },
  'release-version': {
    value: 'VERSION',
    help: 'Start the cluster with the feature levels of this Kafka release, such as 4.2.',
  },
  feature: {
    value: 'NAME=LEVEL',
    short: 'f',
    multiple: true,
    noEnv: true,
    help: 'A feature level that overrides the one of the release.',
  },
  'add-scram': {
    value: 'CREDENTIAL',
    multiple: true,
    noEnv: true,
    help: "A SCRAM credential to create, such as 'SCRAM-SHA-256=[name=alice,password=secret]'.",
  },
  'ignore-formatted': { short: 'g', help: 'Skip directories that are already formatted.' },
} as const;

export function formatCommand(loadFormatter: () => Promise<FormatDirectories>): Command {
  return {
    name: 'skarab format',
    summary: 'format the log directories of a node',
    usage: '--log-dir DIR [options]',
    description: [
      'Writes meta.properties and the initial metadata to the log directories of one node, as kafka-storage.sh format does. A ' +
        'directory is never formatted twice. For a single node, --log-dir is enough; all nodes of a cluster need the same --cluster-id.',
    ],
    options,
    examples: [
      'skarab format --log-dir ./data',
      'skarab format --config server.properties --cluster-id 5L6g3nShT-eMCtK--X86sw --standalone',
    ],
    run: async ({ args, env, stdout }) => {
      const values = parseOptions(options, args, env);
      const config = await loadConfig({ ...values, 'broker-id': values['broker-id'] ?? values['node-id'] }, env);
      const clusterId = values['cluster-id'];
      checkCluster(config, clusterId);
      const known = formattedClusterId(config);
      if (known !== undefined && !values['ignore-formatted'])
        throw new StateError(
          `log directory ${config.metadataLogDir} is already formatted for cluster ${known}; pass --ignore-formatted to skip it`,
        );

      const initialControllers = values['initial-controllers'];
      const releaseVersion = values['release-version'];
      const hasQuorumOption = values.standalone || initialControllers !== undefined || values['no-initial-controllers'];

      await formatAlone(config, clusterId ?? known, await loadFormatter(), (line) => stdout.write(`${line}\n`), {
        ignoreFormatted: values['ignore-formatted'],
        features: values.feature,
        ...(values['add-scram'].length > 0 && { scramCredentials: values['add-scram'] }),
        ...(hasQuorumOption && {
          standalone: values.standalone,
          noInitialControllers: values['no-initial-controllers'],
        }),
        ...(initialControllers !== undefined && { initialControllers }),
        ...(releaseVersion !== undefined && { releaseVersion }),
      });
      return 0;
    },
  };
}
