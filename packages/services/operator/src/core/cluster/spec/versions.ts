/** The supported Kafka versions and metadata versions. */
import { KAFKA_VERSION } from '@skarab/base';
import { InvalidResourceError, type Notice } from '../../conditions.ts';
import type { KafkaSection } from '../resources.ts';

/**
 * Maps each Kafka release to the number of metadata versions that it added. The first of them has feature
 * level 21. Source: org.apache.kafka.server.common.MetadataVersion.
 */
const RELEASES = { '3.9': 1, '4.0': 4, '4.1': 2, '4.2': 2, '4.3': 1, '4.4': 3 };
const FIRST_LEVEL = 21;
const NAMES = Object.entries(RELEASES).flatMap(([release, length]) =>
  Array.from({ length }, (_, i) => `${release}-IV${i}`),
);

export const metadataVersionOf = (level: number): string | undefined => NAMES[level - FIRST_LEVEL];

/**
 * Returns the level of `metadata.version` that the resource asks for.
 *
 * @throws InvalidResourceError
 */
export function resolveMetadataLevel(
  { version = KAFKA_VERSION, metadataVersion }: KafkaSection,
  warnings: Notice[],
): number {
  const release = /^(4\.\d+)\.\d+$/.exec(version)?.[1];
  if (release === undefined || !(release in RELEASES))
    throw new InvalidResourceError(
      `The version ${version} is not supported. Set spec.kafka.version to ${KAFKA_VERSION}; if Strimzi runs the cluster, upgrade it with Strimzi first.`,
    );
  if (!KAFKA_VERSION.startsWith(release))
    warnings.push({ reason: 'KafkaVersion', message: `The nodes run Kafka ${KAFKA_VERSION}, and not ${version}.` });
  const wanted = metadataVersion ?? release;
  const index = NAMES.findLastIndex((name) => name === wanted || name.startsWith(`${wanted}-`));
  if (index < 0)
    throw new InvalidResourceError(`The metadataVersion ${wanted} is unknown. Use one of ${NAMES.join(', ')}.`);
  return FIRST_LEVEL + index;
}
