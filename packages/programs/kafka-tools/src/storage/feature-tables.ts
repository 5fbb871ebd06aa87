/**
 * `version-mapping` and `feature-dependencies`: prints the feature levels of Kafka's releases and their dependencies.
 */
import { messageOf } from '@skarab/base';
import {
  defaultLevel,
  LATEST_PRODUCTION_METADATA_VERSION,
  METADATA_VERSION_FEATURE,
  metadataVersionName,
  PRODUCTION_FEATURES,
  parseMetadataVersion,
} from '@skarab/metadata';
import type { Outputs } from '../json-output.ts';
import { TerseFailure } from '../terse-failure.ts';

/**
 * Lists the default levels of all features in a release.
 *
 * @throws TerseFailure for an unknown release.
 */
export function printVersionMapping(release: string | undefined, { text, printJson }: Outputs): void {
  const name = release ?? metadataVersionName(LATEST_PRODUCTION_METADATA_VERSION);
  const level = terse(() => parseMetadataVersion(name, true));
  const levels = PRODUCTION_FEATURES.map((feature) => [feature.name, defaultLevel(feature, level)] as const);
  text.write(`${METADATA_VERSION_FEATURE}=${level} (${name})\n${levels.map((row) => `${row.join('=')}\n`).join('')}`);
  printJson({ release: name, features: { [METADATA_VERSION_FEATURE]: level, ...Object.fromEntries(levels) } });
}

/**
 * Prints the dependencies of each `feature=level`.
 *
 * @throws TerseFailure at the first invalid argument. The earlier arguments have already been printed.
 */
export function printFeatureDependencies(wanted: readonly string[], { text, printJson }: Outputs): void {
  for (const named of wanted) {
    const found = dependenciesOf(named);
    const { feature, level, requires } = found;
    const lines = Object.entries(requires).map(([other, minimum]) => `    ${levelText(other, minimum)}\n`);
    const rest = lines.length === 0 ? 'has no dependencies.\n' : `requires:\n${lines.join('')}`;
    text.write(`${levelText(feature, level)} ${rest}`);
    printJson(found);
  }
}

interface FeatureDependencies {
  readonly feature: string;
  readonly level: number;
  /** The minimum levels of other features that this level requires. */
  readonly requires: Readonly<Record<string, number>>;
}

function levelText(feature: string, level: number): string {
  return `${feature}=${level}${feature === METADATA_VERSION_FEATURE ? ` (${metadataVersionName(level)})` : ''}`;
}

function dependenciesOf(text: string): FeatureDependencies {
  const equals = text.indexOf('=');
  if (equals < 0) {
    throw new TerseFailure(
      `Invalid feature format: ${text}. Expected format: 'feature=version' (e.g. 'group.version=1')`,
    );
  }

  const name = text.slice(0, equals).trim();
  const level = parseLevel(text.slice(equals + 1).trim());
  if (level === undefined) {
    throw new TerseFailure(`Invalid version format: ${text.slice(equals + 1).trim()} for feature ${name}`);
  }

  if (name === METADATA_VERSION_FEATURE) {
    if (knownMetadataVersion(level) === undefined) throw new TerseFailure(`Unknown metadata.version ${level}`);
    return { feature: name, level, requires: {} };
  }

  const feature = PRODUCTION_FEATURES.find((candidate) => candidate.name === name);
  if (feature === undefined) throw new TerseFailure(`Unknown feature: ${name}`);

  const entry = feature.levels.find((candidate) => candidate.level === level);
  if (entry === undefined) throw new TerseFailure(`Feature level ${level} is not supported for feature ${name}`);
  return { feature: name, level, requires: entry.dependencies };
}

/** Parses a 16-bit signed integer as Java's `Short.parseShort` does; undefined if it is invalid. */
function parseLevel(text: string): number | undefined {
  if (!/^[+-]?\d+$/.test(text)) return undefined;
  const level = Number(text);
  return level >= -32768 && level <= 32767 ? level : undefined;
}

function knownMetadataVersion(level: number): string | undefined {
  try {
    return metadataVersionName(level);
  } catch {
    return undefined;
  }
}

function terse<T>(action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw new TerseFailure(messageOf(error));
  }
}

/**
 * Parses `feature=level`. Each tool passes its own error class as `Failure`.
 *
 * @throws Failure if the text is invalid.
 */
export function parseFeatureLevel(text: string, Failure: new (message: string) => Error): [string, number] {
  const equals = text.indexOf('=');
  if (equals < 0) throw new Failure(`Can't parse feature=level string ${text}: equals sign not found.`);
  const level = parseLevel(text.slice(equals + 1).trim());
  if (level !== undefined) return [text.slice(0, equals).trim(), level];
  const wrong = text.slice(equals + 1).trim();
  throw new Failure(`Can't parse feature=level string ${text}: unable to parse ${wrong} as a short.`);
}
