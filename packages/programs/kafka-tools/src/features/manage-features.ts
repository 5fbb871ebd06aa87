/** The subcommands of `skarab features`. */
import { KafkaError, StateError } from '@skarab/base';
import { describeFeatures as describeThem, updateFeatures as updateThem } from '@skarab/client/admin';
import {
  defaultLevel,
  METADATA_VERSION_FEATURE,
  metadataVersionName,
  PRODUCTION_FEATURES,
  parseMetadataVersion,
} from '@skarab/metadata';
import { outputsOf } from '../json-output.ts';
import type { ToolContext } from '../kafka-tool.ts';
import { parseFeatureLevel, printFeatureDependencies, printVersionMapping } from '../storage/feature-tables.ts';

export async function manageFeatures(context: ToolContext): Promise<void> {
  const { args } = context;

  switch (args.command) {
    case 'describe':
      return describeFeatures(context);
    case 'version-mapping':
      printVersionMapping(args.value('release-version'), outputsOf(context));
      return;
    case 'feature-dependencies':
      for (const text of args.values('feature')) {
        parseFeatureLevel(text, StateError);
        printFeatureDependencies([text], outputsOf(context));
      }
      return;
    case 'disable':
      return updateFeatures(context, collect(args.values('feature').map((feature) => [feature, 0])));
    default:
      return updateFeatures(context, requestedLevels(context));
  }
}

async function describeFeatures({ args, stdout, connect }: ToolContext): Promise<void> {
  const nodeId = args.integer('node-id');
  if (nodeId !== undefined && nodeId < 0) throw new StateError(`Invalid node id ${nodeId}: must be non-negative.`);
  const { epoch = null, features } = await describeThem(await connect(), { nodeId });
  for (const { name, minLevel: minVersion, maxLevel: maxVersion, level } of features) {
    if (args.has('json')) {
      stdout.write(`${JSON.stringify({ feature: name, minVersion, maxVersion, level, epoch })}\n`);
      continue;
    }
    const [min, max, finalized] = [minVersion, maxVersion, level].map((version) => levelText(name, version).padEnd(15));
    stdout.write(
      `Feature: ${name.padEnd(40)}  SupportedMinVersion: ${min}  SupportedMaxVersion: ${max}  FinalizedVersionLevel: ${finalized}  Epoch: ${epoch ?? '-'}\n`,
    );
  }
}

function levelText(feature: string, level: number): string {
  if (feature !== METADATA_VERSION_FEATURE) return String(level);
  try {
    return metadataVersionName(level);
  } catch {
    return `UNKNOWN ${level}`;
  }
}

/** @throws StateError for a feature that is given twice. */
function collect(levels: readonly (readonly [string, number])[]): Map<string, number> {
  const collected = new Map<string, number>();
  for (const [feature, level] of levels) {
    if (collected.has(feature)) throw new StateError(`Feature ${feature} was specified more than once.`);
    collected.set(feature, level);
  }
  return collected;
}

function requestedLevels({ args, stdout }: ToolContext): Map<string, number> {
  const release = args.value('release-version');
  const metadata = args.value('metadata');
  if (release !== undefined) {
    if (metadata !== undefined || args.has('feature'))
      throw new StateError('Can not specify `release-version` with other feature flags.');
    const version = parseMetadataVersion(release, true);
    const features = PRODUCTION_FEATURES.map((feature) => [feature.name, defaultLevel(feature, version)] as const);
    // Leave out features at level 0, because no feature can be upgraded to level 0.
    const changes = features.filter(([, level]) => level > 0 || args.command === 'downgrade');
    return new Map([[METADATA_VERSION_FEATURE, version], ...changes]);
  }
  const levels: [string, number][] = [];
  if (metadata !== undefined) {
    stdout.write(' `metadata` flag is deprecated and may be removed in a future release.\n');
    levels.push([METADATA_VERSION_FEATURE, parseMetadataVersion(metadata, true)]);
  }
  return collect([...levels, ...args.values('feature').map((text) => parseFeatureLevel(text, StateError))]);
}

async function updateFeatures(context: ToolContext, levels: ReadonlyMap<string, number>): Promise<void> {
  const { args, stdout, connect } = context;
  const action = args.command!;
  const client = await connect();
  if (levels.size === 0) throw new StateError(`You must specify at least one feature to ${action}`);

  const type = action === 'upgrade' ? 'upgrade' : args.has('unsafe') ? 'unsafe-downgrade' : 'safe-downgrade';
  const updates = [...levels]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, level]) => ({ name, level, type }) as const);
  const outcomes = await updateThem(client, updates, { validateOnly: args.has('dry-run') });
  let failures = 0;

  for (const { name: feature, level } of updates) {
    const result = outcomes.get(feature);
    const isDisabled = action === 'disable';
    if (!(result instanceof KafkaError)) {
      const outcome = isDisabled ? 'disabled.' : `${action}d to ${level}.`;
      stdout.write(`${feature} ${args.has('dry-run') ? 'can be' : 'was'} ${outcome}\n`);
      continue;
    }
    failures++;
    const attempt = isDisabled ? `disable ${feature}` : `${action} ${feature} to ${level}`;
    stdout.write(`${args.has('dry-run') ? 'Can' : 'Could'} not ${attempt}. ${result.message}\n`);
  }

  if (failures > 0) throw new StateError(`${failures} out of ${levels.size} operation(s) failed.`);
}
