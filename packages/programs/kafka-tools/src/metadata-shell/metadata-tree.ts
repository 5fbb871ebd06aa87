/** The metadata as a tree of directories and files. This file does no I/O. Source: org.apache.kafka.image.node. */
import { doubleToText } from '@skarab/base/java';
import { ConfigResourceType } from '@skarab/config';
import {
  type ClientQuotasImage,
  type MetadataImage,
  metadataVersionName,
  QuotaEntityType,
  ScramMechanismId,
  type TopicImage,
} from '@skarab/metadata';
import { aclText, brokerText, controllerText, partitionText, scramText, tokenText } from './node-texts.ts';

/** The content of a file, or a function that lazily returns the nodes in a directory. */
export type MetadataNode = string | (() => ReadonlyMap<string, MetadataNode>);

export function metadataTree(image: MetadataImage, version: string): MetadataNode {
  return directory({ image: imageNode(image), local: directory({ version }) });
}

const directory =
  (nodes: Readonly<Record<string, MetadataNode>>): MetadataNode =>
  () =>
    new Map(Object.entries(nodes));

/** Makes a directory with a node for each entry. */
const list =
  <Key, Value>(
    entries: Iterable<readonly [Key, Value]>,
    nodeOf: (value: Value) => MetadataNode,
    nameOf: (key: Key, value: Value) => string = String,
  ): MetadataNode =>
  () =>
    new Map(Array.from(entries, ([key, value]) => [nameOf(key, value), nodeOf(value)]));

function imageNode(image: MetadataImage): MetadataNode {
  const { provenance, features, cluster, topics, configs, producerIds } = image;
  const time = new Date(provenance.lastContainedLogTimeMs).toISOString().replace(/\.?0*Z$/, 'Z[UTC]');
  const level = features.metadataVersion;

  return directory({
    provenance: `offset ${provenance.lastContainedOffset}, epoch ${provenance.lastContainedEpoch}, time ${time}`,
    features: () =>
      new Map([
        ['metadataVersion', level === null ? 'Optional.empty' : `Optional[${metadataVersionName(level)}]`],
        ...Array.from(features.finalizedVersions, ([name, value]) => [`finalized_${name}`, String(value)] as const),
      ]),
    cluster: directory({
      brokers: list(cluster.brokers, brokerText),
      controllers: list(cluster.controllers, controllerText),
    }),
    topics: directory({ byName: list(topics.byName, topicNode), byId: list(topics.byId, topicNode) }),
    configs: list(
      Array.from(configs, ({ resource, data }) => [resource, data] as const),
      (data) => list(data, String),
      ({ type, name }) => {
        const typeName = Object.entries(ConfigResourceType).find(([, id]) => id === type)![0];
        return name === '' ? typeName : `${typeName}:${name}`;
      },
    ),
    clientQuotas: quotasNode(image.clientQuotas),
    producerIds: directory({ nextProducerId: String(producerIds.nextProducerId) }),
    acls: directory({ byId: list(image.acls.acls, aclText) }),
    scram: directory({
      'SCRAM-SHA-256': scramNode(image, ScramMechanismId.SCRAM_SHA_256),
      'SCRAM-SHA-512': scramNode(image, ScramMechanismId.SCRAM_SHA_512),
    }),
    delegationToken: list(image.delegationTokens.tokens, tokenText),
  });
}

const topicNode =
  ({ name, id, partitions }: TopicImage): MetadataNode =>
  () =>
    new Map([
      ['name', name],
      ['id', id],
      ...partitions.map((partition, at) => [String(at), partitionText(partition)] as const),
    ]);

const scramNode = ({ scram }: MetadataImage, mechanism: number): MetadataNode =>
  list(
    [...scram.credentials].filter(([, credential]) => credential.mechanism === mechanism),
    scramText,
    (_, { user }) => user,
  );

const QUOTA_ENTITIES = {
  [QuotaEntityType.CLIENT_ID]: 'clientId',
  [QuotaEntityType.IP]: 'ip',
  [QuotaEntityType.USER]: 'user',
};

/** Returns the directory of client quotas. Parentheses in entity names are escaped. */
const quotasNode = ({ entities }: ClientQuotasImage): MetadataNode =>
  list(
    entities,
    ({ quotas }) => list(quotas, doubleToText),
    (_, { entity }) =>
      Object.entries(QUOTA_ENTITIES)
        .filter(([type]) => entity.has(type))
        .map(([type, name]) => `${name}(${entity.get(type)?.replace(/[\\()]/g, '\\$&') ?? '<default>'})`)
        .join('_'),
  );
