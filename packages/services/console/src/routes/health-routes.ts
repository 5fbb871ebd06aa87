/** The routes of the overview page: the health checks, and the throughput and lag samples. */
import type { Route } from '@skarab/http';
import type { CheckName, CheckResult, Pulse } from '../api/health.ts';
import {
  brokerProblems,
  connectorProblems,
  counted,
  diskProblems,
  groupProblems,
  partitionProblems,
  quorumProblems,
  resultOf,
  transactionProblems,
} from '../core/problems.ts';
import { allTopics, survey } from '../host/survey.ts';
import { openTransactions } from '../host/transactions.ts';
import { type Api, typed, type Visit } from './api.ts';
import { brokersOf, disksOf, quorumOf } from './broker-routes.ts';
import { connectorsOf } from './connector-routes.ts';

const partitionCountOf = (topics: readonly { readonly partitions: readonly unknown[] }[]): number =>
  topics.reduce((sum, { partitions }) => sum + partitions.length, 0);

export function healthRoutes({ route, parts }: Api): Route[] {
  const checks: Record<CheckName, (visit: Visit) => Promise<CheckResult>> = {
    async brokers({ view }) {
      const brokers = await brokersOf(view);
      return resultOf(counted(brokers.length, 'broker'), brokerProblems(brokers));
    },
    async partitions({ view }) {
      const topics = await allTopics(view);
      return resultOf(
        `${counted(partitionCountOf(topics), 'partition')} of ${counted(topics.length, 'topic')}, with internal ones`,
        topics.flatMap(partitionProblems),
      );
    },
    async quorum({ view }) {
      const quorum = await quorumOf(view);
      return resultOf(
        counted(quorum.members.filter(({ role }) => role !== 'observer').length, 'controller'),
        quorumProblems(quorum),
      );
    },
    async groups({ view }) {
      const { groups } = await survey(view);
      const unjudged = groups.filter(({ lag = 0, lagMs }) => lag > 0 && lagMs === undefined).length;
      const scope =
        counted(groups.length, 'group') + (unjudged === 0 ? '' : `; the age of the lag is unknown for ${unjudged}`);
      return resultOf(
        scope,
        groups.flatMap((group) => groupProblems(group, parts.settings.lagWarningMs)),
      );
    },
    async transactions({ view }) {
      const { count, hanging } = await view.recent('transactions', () => openTransactions(view));
      return resultOf(counted(count, 'open transaction'), hanging.flatMap(transactionProblems));
    },
    async disks({ view }) {
      const brokers = [...(await disksOf(view))].map(([id, disks]) => ({ id, disks }));
      return resultOf(counted(brokers.flatMap(({ disks }) => disks).length, 'disk'), brokers.flatMap(diskProblems));
    },
    async connectors(visit) {
      const connectors = await connectorsOf(visit);
      return resultOf(counted(connectors.length, 'connector'), connectors.flatMap(connectorProblems));
    },
  };
  return [
    ...Object.entries(checks).map(([name, check]) =>
      route(`GET /health/${name}`, `Checks the ${name}`, { returns: typed<CheckResult>() }, check),
    ),
    route('GET /pulse', 'Samples the throughput and the lag', { returns: typed<Pulse>() }, async ({ view }) => {
      const [all, { groups, samples }] = await Promise.all([allTopics(view), survey(view)]);
      const topics = all.filter(({ isInternal }) => !isInternal);
      return { topics: topics.length, partitions: partitionCountOf(topics), groups: groups.length, samples };
    }),
  ];
}
