/**
 * Validates the configurations of a group.
 *
 * Source: GroupConfig.validate, ControllerConfigurationValidator.
 */
import type { BrokerConfig } from '../broker/broker-config.ts';
import { requireDistinctTags, requireKnown, ruleError } from '../broker/requirement.ts';
import { streamsAssignorNames } from '../broker/validate-groups.ts';
import {
  type ConfigProblem,
  catchConfigProblem,
  invalidRequest,
  isConfigProblem,
  withoutNulls,
} from '../config-problem.ts';
import type { ConfigValues } from '../config-values.ts';
import type { GroupConfigValues } from '../generated/group-configs.ts';
import { groupConfigDef } from '../resource-defs.ts';
import { type GroupBounds, groupBounds } from './group-bounds.ts';
import { groupValues } from './group-config.ts';

/** Returns the problem with the group's new configurations; undefined if they are valid. */
export function validateGroupConfigs(
  groupId: string,
  overrides: ReadonlyMap<string, string | null>,
  broker: BrokerConfig,
): ConfigProblem | undefined {
  if (groupId === '') return invalidRequest('Default group resources are not allowed.');
  const configs = withoutNulls(overrides, 'group');
  if (isConfigProblem(configs)) return configs;
  return catchConfigProblem(() => {
    requireKnown(groupConfigDef, 'group', configs.keys());
    requireDistinctTags('streams.rack.aware.assignment.tags', configs);
    const values = groupValues(configs, broker);
    for (const bounds of groupBounds) if (configs.has(bounds.name)) checkBounds(bounds, values, broker);
    if (configs.has('streams.assignor.name')) checkAssignor(values, broker);
    checkSessions(values);
    checkDeadLetterTopic(values);
  });
}

function checkBounds(
  { name, min, max }: GroupBounds,
  values: ConfigValues<GroupConfigValues>,
  broker: BrokerConfig,
): void {
  const value = Number(values.get(name));
  const [lowest, highest] = [min, max].map((bound) => (bound === null ? undefined : Number(broker.get(bound))));
  if (value >= (lowest ?? value) && value <= (highest ?? value)) return;
  if (highest === undefined) throw ruleError(name, `${name} must be greater than or equal to ${lowest}`);
  if (lowest === undefined) throw ruleError(name, `${name} must be less than or equal to ${highest}`);
  throw ruleError(name, `${name} must be in the range ${lowest} to ${highest} inclusive.`);
}

function checkAssignor(values: ConfigValues<GroupConfigValues>, broker: BrokerConfig): void {
  const name = 'streams.assignor.name';
  const known = streamsAssignorNames(broker);
  if (known.includes(values.get(name) ?? '')) return;
  throw ruleError(
    name,
    `${name} '${values.get(name)}' is not a registered task assignor. Registered assignors are: [${known.join(', ')}].`,
  );
}

function checkSessions(values: ConfigValues<GroupConfigValues>): void {
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    const session = `${kind}.session.timeout.ms` as const;
    const heartbeat = `${kind}.heartbeat.interval.ms` as const;
    if (values.get(session) <= values.get(heartbeat)) {
      throw ruleError(session, `${session} must be greater than ${heartbeat}`);
    }
  }
}

function checkDeadLetterTopic(values: ConfigValues<GroupConfigValues>): void {
  const name = 'errors.deadletterqueue.topic.name';
  if (values.get(name).startsWith('__')) throw ruleError(name, `${name}: DLQ topic name must not start with '__'`);
}
