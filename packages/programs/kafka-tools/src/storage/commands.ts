/** The subcommands of the storage tool and their options, named as Kafka names them. */
import type { ToolCommand } from '../command-line.ts';
import { JSON_RESULT_OPTION } from '../json-output.ts';
import type { ToolOption } from '../tool-arguments.ts';

const config: ToolOption = {
  short: 'c',
  value: 'CONFIG',
  required: true,
  help: 'The server.properties file of the node.',
};

const releaseVersion: ToolOption = {
  short: 'r',
  value: 'RELEASE_VERSION',
  help: 'A Kafka release (4.2) or a metadata version (4.2-IV1), from 3.3-IV3; the newest stable one by default.',
};

export const STORAGE_COMMANDS: Readonly<Record<string, ToolCommand>> = {
  info: {
    help: 'Show the metadata of the log directories of this node.',
    options: { config, json: JSON_RESULT_OPTION },
  },
  format: {
    help: 'Format the log directories of this node.',
    options: {
      config,
      'cluster-id': {
        short: 't',
        value: 'CLUSTER_ID',
        required: true,
        help: 'The ID of the cluster, the same on every node.',
      },
      'add-scram': {
        short: 'S',
        value: 'ADD_SCRAM',
        isRepeatable: true,
        help: "A SCRAM credential to create, such as 'SCRAM-SHA-256=[name=alice,password=secret]'; may be repeated.",
      },
      'ignore-formatted': { short: 'g', help: 'Skip directories that are already formatted.' },
      'release-version': releaseVersion,
      feature: {
        short: 'f',
        value: 'FEATURE',
        isRepeatable: true,
        help: 'A feature level, feature=level; may be repeated.',
      },
      standalone: { short: 's', group: 'quorum', help: 'Make this controller the only initial controller.' },
      'no-initial-controllers': {
        short: 'N',
        group: 'quorum',
        help: 'Write no initial controllers; the node finds the quorum through controller.quorum.bootstrap.servers.',
      },
      'initial-controllers': {
        short: 'I',
        value: 'INITIAL_CONTROLLERS',
        group: 'quorum',
        help: 'The initial controllers, the same on every node: id@host:port:directoryId, separated by commas.',
      },
      json: JSON_RESULT_OPTION,
    },
  },
  'version-mapping': {
    help: 'Show the default feature levels of a release.',
    options: { 'release-version': releaseVersion, json: JSON_RESULT_OPTION },
  },
  'feature-dependencies': {
    help: 'Show the feature levels that a feature level depends on.',
    options: {
      feature: {
        short: 'f',
        value: 'FEATURE',
        isRepeatable: true,
        required: true,
        help: 'feature=level; may be repeated.',
      },
      json: JSON_RESULT_OPTION,
    },
  },
  'random-uuid': { help: 'Print a random UUID.', options: { json: JSON_RESULT_OPTION } },
};
