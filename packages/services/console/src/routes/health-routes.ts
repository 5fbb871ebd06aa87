/** The routes of the overview page: the health checks, and the throughput and lag samples. */
import type { Route } from '@skarab/http';
import type { CheckName, CheckResult, MetricsSample } from '../api/health.ts';
import {
  brokerProblems,
  buildCheckResult,
  connectorProblems,
  counted,
  diskProblems,
  groupProblems,
  partitionProblems,
  quorumProblems,
  transactionProblems,
} from '../core/problems.ts';
import { allTopics, measureLag } from '../host/cluster-lag.ts';
import { openTransactions } from '../host/transactions.ts';
import { type Api, type RequestContext, typed } from './api.ts';
import { describeBrokers, describeDisks, describeQuorum } from './broker-routes.ts';
import { listConnectors } from './connector-routes.ts';

const partitionCountOf = (topics: readonly { readonly partitions: readonly unknown[] }[]): number =>
  topics.reduce((sum, { partitions }) => sum + partitions.length, 0);

export function healthRoutes({ route, dependencies }: Api): Route[] {
  const checks: Record<CheckName, (context: RequestContext) => Promise<CheckResult>> = {
    async brokers({ view }) {
      const brokers = await describeBrokers(view);
      return buildCheckResult(counted(brokers.length, 'broker'), brokerProblems(brokers));
    },
    async partitions({ view }) {
      const topics = await allTopics(view);
      return buildCheckResult(
        `${counted(partitionCountOf(topics), 'partition')} of ${counted(topics.length, 'topic')}, with internal ones`,
        topics.flatMap(partitionProblems),
      );
    },
    async quorum({ view }) {
      const quorum = await describeQuorum(view);
      return buildCheckResult(
        counted(quorum.members.filter(({ role }) => role !== 'observer').length, 'controller'),
        quorumProblems(quorum),
      );
    },
    async groups({ view }) {
      const { groups } = await measureLag(view);
      const unknownCount = groups.filter(({ lag = 0, lagMs }) => lag > 0 && lagMs === undefined).length;
      const scope =
        counted(groups.length, 'group') +
        (unknownCount === 0 ? '' : `; the age of the lag is unknown for ${unknownCount}`);
      return buildCheckResult(
        scope,
        groups.flatMap((group) => groupProblems(group, dependencies.settings.lagWarningMs)),
      );
    },
    async transactions({ view }) {
      const { count, hanging } = await view.cached('transactions', () => openTransactions(view));
      return buildCheckResult(counted(count, 'open transaction'), hanging.flatMap(transactionProblems));
    },
    async disks({ view }) {
      const brokers = [...(await describeDisks(view))].map(([id, disks]) => ({ id, disks }));
      return buildCheckResult(
        counted(brokers.flatMap(({ disks }) => disks).length, 'disk'),
        brokers.flatMap(diskProblems),
      );
    },
    async connectors(context) {
      const connectors = await listConnectors(context);
      return buildCheckResult(counted(connectors.length, 'connector'), connectors.flatMap(connectorProblems));
    },
  };

  return [
    ...Object.entries(checks).map(([name, check]) =>
      route(`GET /health/${name}`, `Checks the ${name}`, { returns: typed<CheckResult>() }, check),
    ),
    route(
      'GET /activity',
      'Samples the throughput and the lag',
      { returns: typed<MetricsSample>() },
      async ({ view }) => {
        const [all, { groups, samples }] = await Promise.all([allTopics(view), measureLag(view)]);
        const topics = all.filter(({ isInternal }) => !isInternal);
        return { topics: topics.length, partitions: partitionCountOf(topics), groups: groups.length, samples };
      },
    ),
  ];
}
