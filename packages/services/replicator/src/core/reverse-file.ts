/** Derives the `mm2.properties` of a failback from that of the flow that it reverses. */
import { type Properties, withoutPrefix } from '@skarab/connector';
import { type Flow, nameOfFlow, workerProperties } from './flows.ts';

/** Matches the settings of a flow that apply in both directions. */
const SYMMETRIC =
  /^(topics|groups|replication\.|config\.prop|config\.providers|offset[.-]|sync\.|use\.defaults|gap\.|tasks\.max|admin\.timeout)/;

/**
 * Returns a file in which only the opposite of `flow` is enabled. What the given file sets for that flow wins.
 *
 * Its worker has a group of its own, because a replicator also runs a worker for each disabled flow that emits
 * heartbeats. It shares the stored offsets with them.
 */
export function reverseFile(file: Properties, flow: Flow): Properties {
  const { source, target } = flow;
  const back = nameOfFlow({ source: target, target: source });
  const symmetric = Object.entries(withoutPrefix(file, `${nameOfFlow(flow)}.`)).filter(([name]) =>
    SYMMETRIC.test(name),
  );
  const isolation =
    file[`${nameOfFlow(flow)}.source.consumer.isolation.level`] ??
    file[`${nameOfFlow(flow)}.consumer.isolation.level`] ??
    file[`${source}.consumer.isolation.level`];
  const exactlyOnce = workerProperties(file, flow)['exactly.once.source.support'];

  return {
    ...Object.fromEntries(symmetric.map(([name, value]) => [`${back}.${name}`, value])),
    ...(isolation && { [`${target}.consumer.isolation.level`]: isolation }),
    ...(exactlyOnce && { [`${source}.exactly.once.source.support`]: exactlyOnce }),
    ...Object.fromEntries(Object.entries(file).filter(([name]) => !/^(listeners|dedicated\.|rest\.)/.test(name))),
    clusters: `${source}, ${target}`,
    [`${nameOfFlow(flow)}.enabled`]: 'false',
    [`${nameOfFlow(flow)}.emit.heartbeats.enabled`]: 'false',
    [`${back}.enabled`]: 'true',
    [`${back}.emit.heartbeats.enabled`]: 'false',
    [`${back}.heartbeats.replication.enabled`]: 'false',
    [`${back}.emit.checkpoints.enabled`]: 'false',
    [`${back}.refresh.topics.interval.seconds`]: '5',
    [`${back}.source.consumer.auto.offset.reset`]: 'earliest',
    [`${source}.offset.flush.interval.ms`]: '1000',
    [`${source}.scheduled.rebalance.max.delay.ms`]: '0',
  };
}

/** Returns the properties that give the worker of a failback its own group, and leave out all other flows. */
export function ownWorker(file: Properties, { source, target }: Flow): Properties {
  const isOwnFlow = (name: string): boolean =>
    !name.includes('->') ||
    [`${source}->${target}.`, `${target}->${source}.`].some((prefix) => name.startsWith(prefix));
  return {
    ...Object.fromEntries(Object.entries(file).filter(([name]) => isOwnFlow(name))),
    [`${target}.group.id`]: `${source}-mm2-failback`,
    [`${target}.config.storage.topic`]: `mm2-failback-configs.${source}.internal`,
    [`${target}.status.storage.topic`]: `mm2-failback-status.${source}.internal`,
  };
}
