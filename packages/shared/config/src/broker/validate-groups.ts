/**
 * Validates the configurations of the group and share coordinators: values against their bounds, and heartbeat
 * intervals against session timeouts.
 *
 * Source: the constructors of GroupCoordinatorConfig, ShareGroupConfig and ShareCoordinatorConfig.
 */
import { ConfigError } from '@skarab/base';
import type { BrokerConfigValues } from '../generated/broker-configs.ts';
import { IN_MEMORY_DESCRIPTIONS } from '../known-classes.ts';
import type { ParsedBrokerConfig } from './parsed-broker-config.ts';
import { requireDistinctTags, ruleError } from './requirement.ts';

type NumberName = {
  [K in keyof BrokerConfigValues & string]: BrokerConfigValues[K] extends number ? K : never;
}[keyof BrokerConfigValues & string];

type Relation = 'greater than or equal to' | 'less than or equal to' | 'less than';
type Rule = readonly [NumberName, Relation, NumberName];

/** Returns the rules for a value with a configurable minimum and maximum. */
function between(value: NumberName, min: NumberName, max: NumberName): Rule[] {
  return [
    [max, 'greater than or equal to', min],
    [value, 'greater than or equal to', min],
    [value, 'less than or equal to', max],
  ];
}

function sessionRules(kind: 'consumer' | 'share' | 'streams'): Rule[] {
  const heartbeat = `group.${kind}.heartbeat.interval.ms` as const;
  const session = `group.${kind}.session.timeout.ms` as const;
  return [
    ...between(heartbeat, `group.${kind}.min.heartbeat.interval.ms`, `group.${kind}.max.heartbeat.interval.ms`),
    ...between(session, `group.${kind}.min.session.timeout.ms`, `group.${kind}.max.session.timeout.ms`),
    [heartbeat, 'less than', session],
  ];
}

function assignmentRules(kind: 'consumer' | 'share' | 'streams'): Rule[] {
  const prefix = `group.${kind}` as const;
  return between(
    `${prefix}.assignment.interval.ms`,
    `${prefix}.min.assignment.interval.ms`,
    `${prefix}.max.assignment.interval.ms`,
  );
}

const shareRules: readonly Rule[] = [
  ['group.share.max.delivery.count.limit', 'greater than or equal to', 'group.share.delivery.count.limit'],
  ['group.share.delivery.count.limit', 'greater than or equal to', 'group.share.min.delivery.count.limit'],
  ['group.share.max.partition.max.record.locks', 'greater than or equal to', 'group.share.partition.max.record.locks'],
  ['group.share.partition.max.record.locks', 'greater than or equal to', 'group.share.min.partition.max.record.locks'],
  ['group.share.record.lock.duration.ms', 'greater than or equal to', 'group.share.min.record.lock.duration.ms'],
  ['group.share.max.record.lock.duration.ms', 'greater than or equal to', 'group.share.record.lock.duration.ms'],
  ['group.share.max.share.sessions', 'greater than or equal to', 'group.share.max.size'],
];

const PACKAGE = 'org.apache.kafka.coordinator.group';
/** The built-in assignors of each type of group, as pairs of a name and a class. A list may contain either. */
const assignors = {
  'group.consumer.assignors': [
    ['uniform', `${PACKAGE}.assignor.UniformAssignor`],
    ['range', `${PACKAGE}.assignor.RangeAssignor`],
  ],
  'group.share.assignors': [['simple', `${PACKAGE}.assignor.SimpleAssignor`]],
  'group.streams.assignors': [['sticky', `${PACKAGE}.streams.assignor.StickyTaskAssignor`]],
} as const;

/** Returns the names of the assignors that streams groups can use. The first is the default. */
export function streamsAssignorNames(config: ParsedBrokerConfig): string[] {
  return assignorNames(config, 'group.streams.assignors');
}

/** @throws ConfigError with Kafka's message. */
export function checkGroupConfigs(config: ParsedBrokerConfig): void {
  assignorNames(config, 'group.consumer.assignors');
  checkCompressionCodec(config, 'offsets.topic.compression.codec');
  assignorNames(config, 'group.share.assignors');
  assignorNames(config, 'group.streams.assignors');
  checkRules(config, [...sessionRules('consumer'), ...assignmentRules('consumer'), ...sessionRules('share')]);
  checkOneShareAssignor(config);
  checkRules(config, [...assignmentRules('share'), ...sessionRules('streams'), ...assignmentRules('streams')]);
  checkRules(config, [
    ['group.streams.num.standby.replicas', 'less than or equal to', 'group.streams.max.standby.replicas'],
    ['group.streams.task.offset.interval.ms', 'greater than or equal to', 'group.streams.min.task.offset.interval.ms'],
    ['group.streams.num.warmup.replicas', 'less than or equal to', 'group.streams.max.warmup.replicas'],
  ]);
  requireDistinctTags('group.streams.rack.aware.assignment.tags', config.originals);
  checkDescriptionPlugin(config);
  checkRules(config, shareRules);
  checkCompressionCodec(config, 'share.coordinator.state.topic.compression.codec');
}

function checkRules(config: ParsedBrokerConfig, rules: readonly Rule[]): void {
  for (const [name, relation, other] of rules) {
    if (!holds(config.get(name), relation, config.get(other))) {
      throw ruleError(name, `${name} must be ${relation} ${other}`);
    }
  }
}

function holds(value: number, relation: Relation, other: number): boolean {
  if (relation === 'less than') return value < other;
  return relation === 'less than or equal to' ? value <= other : value >= other;
}

/** @throws ConfigError if an assignor is unknown, or listed both by its name and by its class. */
function assignorNames(config: ParsedBrokerConfig, name: keyof typeof assignors): string[] {
  const known: readonly (readonly string[])[] = assignors[name];
  const names: string[] = [];
  for (const given of config.get(name)) {
    const found = known.find((pair) => pair.includes(given))?.[0];
    if (found === undefined) throw new ConfigError(name, given, 'Class cannot be found');
    // Share groups have the stricter rule of `checkOneShareAssignor`.
    if (names.includes(found) && name !== 'group.share.assignors')
      throw new ConfigError(
        name,
        given,
        `Assignor name '${found}' is already registered by another configured assignor. Assignor names, whether built-in or custom, must be unique`,
      );
    names.push(found);
  }
  return names;
}

function checkDescriptionPlugin(config: ParsedBrokerConfig): void {
  const name = 'group.streams.topology.description.plugin.class';
  const plugin = config.get(name);
  if (plugin !== null && plugin !== IN_MEMORY_DESCRIPTIONS)
    throw new ConfigError(name, plugin, `the only plugin is ${IN_MEMORY_DESCRIPTIONS}`);
}

function checkOneShareAssignor(config: ParsedBrokerConfig): void {
  const name = 'group.share.assignors';
  const { length } = config.get(name);
  if (length !== 1) throw ruleError(name, `${name} must contain exactly one assignor, but found ${length}`);
}

function checkCompressionCodec(
  config: ParsedBrokerConfig,
  name: 'offsets.topic.compression.codec' | 'share.coordinator.state.topic.compression.codec',
): void {
  const codec = config.get(name);
  if (codec < 0 || codec > 4) throw ruleError(name, `Unknown compression type id: ${codec}`);
}
