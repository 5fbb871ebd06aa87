/**
 * Builds the group coordinator's configuration from the broker's configuration, and looks up the current configuration
 * of a single group. A group's own setting applies within the broker's limits. If the group has no setting of its own,
 * the broker's setting applies.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorConfig, GroupConfigManager.
 */
import { type BrokerConfig, ConfigResourceType, type DynamicBrokerConfig, resolveGroupConfig } from '@skarab/config';
import {
  type ConsumerGroupConfig,
  type GroupConfigs,
  type GroupCoordinatorConfig,
  groupCoordinatorConfigFrom,
} from '@skarab/coordinator';
import type { MetadataImage } from '@skarab/metadata';

/** Returns the group coordinator's configuration. Converts 64-bit values to numbers. */
export function buildGroupCoordinatorConfig({ values }: BrokerConfig): GroupCoordinatorConfig {
  return groupCoordinatorConfigFrom((name) => {
    const value = values.raw(name);
    if (typeof value === 'bigint') return Number(value);
    if (Array.isArray(value)) return value.map(String);
    return typeof value === 'number' || typeof value === 'string' ? value : undefined;
  });
}

/** Returns a lookup of group configurations that always uses the latest metadata and broker configuration. */
export function createGroupConfigs(config: DynamicBrokerConfig, image: () => MetadataImage): GroupConfigs {
  return {
    consumer: (groupId) => {
      const overrides = image().configs.get(ConfigResourceType.GROUP, groupId);
      return overrides.size === 0 ? brokerDefaults(config.current) : groupConfig(overrides, config.current);
    },
    share: (groupId) => {
      const group = resolveGroupConfig(image().configs.get(ConfigResourceType.GROUP, groupId), config.current);
      return {
        sessionTimeoutMs: group.shareSessionTimeoutMs,
        heartbeatIntervalMs: group.shareHeartbeatIntervalMs,
        assignmentIntervalMs: group.shareAssignmentIntervalMs,
      };
    },
    streams: (groupId) => {
      const group = resolveGroupConfig(image().configs.get(ConfigResourceType.GROUP, groupId), config.current);
      return {
        sessionTimeoutMs: group.streamsSessionTimeoutMs,
        heartbeatIntervalMs: group.streamsHeartbeatIntervalMs,
        standbyCount: group.streamsNumStandbyReplicas,
        initialRebalanceDelayMs: group.streamsInitialRebalanceDelayMs,
        assignmentIntervalMs: group.streamsAssignmentIntervalMs,
        taskOffsetIntervalMs: group.streamsTaskOffsetIntervalMs,
        acceptableRecoveryLag: group.streamsAcceptableRecoveryLag,
        requiredTags: group.streamsRackAwareAssignmentTags,
        assignorName: group.streamsAssignorName,
      };
    },
  };
}

function brokerDefaults(broker: BrokerConfig): ConsumerGroupConfig {
  return {
    sessionTimeoutMs: broker.get('group.consumer.session.timeout.ms'),
    heartbeatIntervalMs: broker.get('group.consumer.heartbeat.interval.ms'),
    assignmentIntervalMs: broker.get('group.consumer.assignment.interval.ms'),
  };
}

function groupConfig(overrides: ReadonlyMap<string, string>, broker: BrokerConfig): ConsumerGroupConfig {
  const group = resolveGroupConfig(overrides, broker);
  return {
    sessionTimeoutMs: group.consumerSessionTimeoutMs,
    heartbeatIntervalMs: group.consumerHeartbeatIntervalMs,
    assignmentIntervalMs: group.consumerAssignmentIntervalMs,
  };
}
