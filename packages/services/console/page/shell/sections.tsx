import type { ComponentType } from 'preact';
import type { ClusterSummary } from '../../src/api/common.ts';
import { Broker, BrokerList } from '../cluster/brokers.tsx';
import { Rebalance } from '../cluster/rebalance.tsx';
import { Connector } from '../connectors/connector.tsx';
import { ConnectorList } from '../connectors/connector-list.tsx';
import { Group } from '../groups/group.tsx';
import { GroupList } from '../groups/group-list.tsx';
import { Overview } from '../overview/overview.tsx';
import { Subject } from '../schemas/subject.tsx';
import { SubjectList } from '../schemas/subject-list.tsx';
import { Security } from '../security/security.tsx';
import type { IconName } from '../shared/icon.tsx';
import { Topic } from '../topics/topic.tsx';
import { TopicList } from '../topics/topic-list.tsx';

interface Section {
  /** The section's segment in the URL path, which is also the name of its icon. */
  readonly name: IconName;
  readonly title: string;
  readonly View: ComponentType;
  /** The detail view, shown when the next path segment names an item, such as one topic. */
  readonly Item?: ComponentType<{ readonly name: string }>;
  /**
   * Set if the section needs an external service. The first element is the `ClusterSummary` flag that says whether the
   * service is configured. The second is the property that configures the service.
   */
  readonly needs?: readonly [Exclude<keyof ClusterSummary, 'name'>, string];
}

export const SECTIONS: readonly Section[] = [
  { name: 'overview', title: 'Overview', View: Overview },
  { name: 'topics', title: 'Topics', View: TopicList, Item: Topic },
  { name: 'groups', title: 'Groups', View: GroupList, Item: Group },
  {
    name: 'schemas',
    title: 'Schemas',
    View: SubjectList,
    Item: Subject,
    needs: ['hasRegistry', 'schema.registry.url'],
  },
  {
    name: 'connectors',
    title: 'Connectors',
    View: ConnectorList,
    Item: Connector,
    needs: ['hasConnect', 'connect.url'],
  },
  { name: 'brokers', title: 'Brokers', View: BrokerList, Item: Broker },
  { name: 'rebalance', title: 'Rebalance', View: Rebalance, needs: ['hasRebalancer', 'rebalancer.url'] },
  { name: 'security', title: 'Security', View: Security },
];
