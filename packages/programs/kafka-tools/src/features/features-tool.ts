/** `skarab features` and `kafka-features.sh`. Source: org.apache.kafka.tools.FeatureCommand. */

import { UsageError } from '@skarab/command-line';
import { apiException } from '../client/api-exception.ts';
import { JSON_RESULT_OPTION } from '../json-output.ts';
import { CONNECTION_OPTIONS, CONTROLLER_OPTION, type KafkaTool } from '../kafka-tool.ts';

const feature = {
  value: 'FEATURE=LEVEL',
  isRepeatable: true,
  help: 'A feature and its new level. May be repeated.',
} as const;
const releaseVersion = {
  value: 'RELEASE',
  help: 'Set all features to the levels of this release, such as 4.4.',
} as const;
const metadata = { value: 'VERSION', help: 'The former way to set metadata.version, such as 4.4-IV2.' } as const;
const dryRun = { help: 'Only check whether this is possible.' } as const;

export const featuresTool: KafkaTool = {
  name: 'features',
  summary: 'show and change the feature levels of the cluster',
  description: [
    'Feature levels decide which functions and formats the nodes use. Upgrade them after all nodes run the new release.',
  ],
  examples: [
    'skarab features --bootstrap-server localhost:9092 describe',
    'skarab features --bootstrap-server localhost:9092 upgrade --release-version 4.4 --dry-run',
  ],
  intro: 'This tool manages feature flags in Kafka.',
  options: {
    'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], group: 'connection' },
    'bootstrap-controller': { ...CONTROLLER_OPTION['bootstrap-controller'], group: 'connection' },
    'command-config': { value: 'FILE', help: "Properties of Kafka's clients, such as security.protocol." },
  },
  commands: {
    describe: {
      help: 'Show the levels that are in use and those that are supported.',
      options: {
        'node-id': { value: 'ID', bits: 32, help: 'The node to ask; any by default.' },
        json: { help: 'Print one JSON object per feature.' },
      },
    },
    upgrade: {
      help: 'Raise the levels of features.',
      options: { metadata, 'release-version': releaseVersion, feature, 'dry-run': dryRun },
    },
    downgrade: {
      help: 'Lower the levels of features.',
      options: {
        metadata,
        'release-version': releaseVersion,
        feature,
        unsafe: { help: 'Accept the loss of metadata.' },
        'dry-run': dryRun,
      },
    },
    disable: {
      help: 'Lower the levels of features to 0.',
      options: {
        feature: { value: 'FEATURE', isRepeatable: true, help: 'A feature. May be repeated.' },
        unsafe: { help: 'Accept the loss of metadata.' },
        'dry-run': dryRun,
      },
    },
    'version-mapping': {
      help: 'Show the default feature levels of a release.',
      options: {
        'release-version': { value: 'RELEASE', help: 'The release; the newest stable one by default.' },
        json: JSON_RESULT_OPTION,
      },
    },
    'feature-dependencies': {
      help: 'Show the feature levels that a feature level depends on.',
      options: {
        feature: { ...feature, required: true, help: 'A feature level. May be repeated.' },
        json: JSON_RESULT_OPTION,
      },
    },
  },
  check(args) {
    const isLocal = args.command === 'version-mapping' || args.command === 'feature-dependencies';
    if (!isLocal && !args.has('bootstrap-server') && !args.has('bootstrap-controller'))
      throw new UsageError('You must specify either --bootstrap-controller or --bootstrap-server.');
  },
  run: async (context) => (await import('./manage-features.ts')).manageFeatures(context),
  failure: (error) => ({ stderr: `${apiException(error)}\n`, code: 1 }),
  usageFailure: (message) => ({ stderr: `Command line error: ${message}. Type --help for help.`, code: 1 }),
};
