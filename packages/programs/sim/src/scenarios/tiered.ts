/**
 * Tests tiered storage while the object store and the nodes fail. Meanwhile, operators move replicas, delete records
 * and switch tiering on and off.
 */
import { LogAdmin } from '../clients/log-admin.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { logsOf } from '../cluster/validation.ts';
import { ARCHIVE_PROPERTIES, Archive, type ArchiveOptions, type ArchiveTopic } from '../workloads/archive.ts';
import { FIRST_CLIENT } from '../workloads/workload.ts';
import { causeFaults, type Victim } from './faults.ts';
import type { Scenario, ScenarioContext } from './scenario.ts';
import { between, registrations, someLeader, someNode } from './victims.ts';

type Stage = ScenarioContext<Archive>;
type Change = (stage: Stage, operator: LogAdmin) => Promise<unknown>;

const OPERATOR = FIRST_CLIENT + 50;
const DIRECTORIES = ['/data', '/more'];
const ALL_TOPICS: readonly ArchiveTopic[] = ['forever', 'brief', 'switched'];
const CHANGE_MS = 60_000;

const pick = <Item>({ random }: Simulation, items: readonly Item[]): Item => items[random.int(items.length)]!;

const STORE_FAULTS = [
  {},
  {
    probabilities: { error: 0.04, slow: 0.02, hang: 0.01, half: 0.04, lostResponse: 0.04, damage: 0.1, missing: 0.05 },
  },
  { probabilities: { error: 0.15, half: 0.15, lostResponse: 0.15 } },
  { probabilities: { slow: 0.2, hang: 0.05 } },
  { hasVanished: true },
];

function disturbStore(simulation: Simulation): void {
  simulation.bucket.setFaults(pick(simulation, STORE_FAULTS));
}

const victims: readonly Victim[] = [
  someNode,
  ...ALL_TOPICS.map((topic) => (simulation: Simulation) => someLeader(simulation, topic, 1)),
  (simulation) => someLeader(simulation, '__remote_log_metadata', 2),
];

const isReassigned = (simulation: Simulation, topic: string): boolean =>
  registrations(simulation, topic)[0]?.addingReplicas.length !== 0;

const reassign: Change = async ({ simulation, admin, workload }) => {
  const topic = pick(simulation, workload.options.topics);
  // Skip a topic that is being reassigned. As in JVM Kafka, a reassignment never ends if a second reassignment removes
  // the replica that the first one adds.
  if (isReassigned(simulation, topic)) return;
  const ids = simulation.nodes.map(({ id }) => id);
  const draw = (): number => ids.splice(simulation.random.int(ids.length), 1)[0]!;
  const replicas = Array.from({ length: workload.options.replicationFactor }, draw);
  return simulation.run('a reassignment', admin.reassign(topic, 0, replicas), CHANGE_MS);
};

const move: Change = async ({ simulation, workload }, operator) => {
  const topic = pick(simulation, workload.options.topics);
  for (const [id, { logDir }] of logsOf(simulation, topic, 0)) {
    const path = DIRECTORIES.find((directory) => directory !== logDir)!;
    await simulation.run('a replica moves', operator.move(id, topic, 0, path), CHANGE_MS);
  }
};

const deleteRecords: Change = async ({ simulation }, operator) => {
  const [log] = logsOf(simulation, 'brief', 0).values();
  if (log === undefined) return;
  const offset = between(simulation, log.logStartOffset, log.highWatermark + 1);
  await simulation.run('records are deleted', operator.deleteRecords('brief', 0, offset), CHANGE_MS);
};

const ENABLED = { 'remote.storage.enable': 'true', 'remote.log.copy.disable': 'false', 'local.retention.ms': '400' };
const SWITCHES = [
  ENABLED,
  ENABLED,
  { ...ENABLED, 'remote.log.copy.disable': 'true', 'local.retention.ms': '-2' },
  { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' },
];

const switchTiering: Change = async ({ simulation, admin }) => {
  for (let left = 3; left > 0; left--) {
    await simulation.run('tiering changes', admin.configureTopic('switched', pick(simulation, SWITCHES)), CHANGE_MS);
    await simulation.pass(between(simulation, 1, 700));
  }
};

const createAgain: Change = async ({ simulation, admin, workload }) => {
  await simulation.run('a topic is deleted', admin.deleteTopic('switched'), CHANGE_MS);
  await workload.create('switched');
  await simulation.run('tiering begins', admin.configureTopic('switched', ENABLED), CHANGE_MS);
};

/**
 * Returns a tiered storage scenario. Each of its rounds randomly chooses how the object store behaves, what operators
 * change, and which node fault happens.
 */
function tiered(
  name: string,
  options: Omit<ArchiveOptions, 'duringDeletion'>,
  changes: readonly Change[],
  strike: (simulation: Simulation) => Promise<void>,
): Scenario<Archive> {
  return {
    name,
    properties: { ...ARCHIVE_PROPERTIES, 'log.dirs': DIRECTORIES.join(',') },
    hasLongTurns: true,
    workload(simulation, ...rest) {
      const duringDeletion = async (): Promise<void> => {
        disturbStore(simulation);
        await simulation.pass(between(simulation, 1, 200));
        await causeFaults(simulation, [someNode], 1);
        simulation.bucket.heal();
      };
      return new Archive(simulation, ...rest, { ...options, duringDeletion });
    },
    async disrupt(stage) {
      const { simulation } = stage;
      const operator = new LogAdmin(simulation, OPERATOR);
      const maxLatencyMs = pick(simulation, [1, 1, 30, 150]);
      for (const node of simulation.nodes) node.disk = { maxLatencyMs };
      for (let round = 0; round < 4; round++) {
        disturbStore(simulation);
        for (let left = 2; left > 0; left--) await pick(simulation, changes)(stage, operator);
        await simulation.pass(between(simulation, 1, 600));
        await strike(simulation);
      }
      operator.close();
    },
  };
}

const strikeOne = (simulation: Simulation): Promise<void> => causeFaults(simulation, victims, 1);

/** Cuts the power of all machines. This loses no acknowledged records, because every write is flushed. */
async function strikeAll(simulation: Simulation): Promise<void> {
  for (const node of simulation.nodes) node.crash();
  for (const node of simulation.nodes) node.start();
  await simulation.pass(between(simulation, 4000, 7000));
}

/**
 * Forces an unclean election. The leader first accepts records that its follower does not receive. Then that follower
 * replaces the leader.
 */
async function flipBranch(simulation: Simulation): Promise<void> {
  const { leader = -1, replicas = [] } = registrations(simulation, 'forever')[0] ?? {};
  if (leader < 0) return simulation.pass(1000);
  const [first, second] = [leader, replicas.find((id) => id !== leader)!].map((id) => simulation.node(id));
  second!.kill();
  await simulation.pass(between(simulation, 3500, 6000));
  if (simulation.random.int(3) === 0) first!.pause();
  else first!.kill();
  second!.start();
  await simulation.pass(between(simulation, 3500, 6000));
  const flipsBack = simulation.random.int(2) === 0;
  if (flipsBack) second!.kill();
  first!.resume();
  first!.start();
  await simulation.pass(flipsBack ? between(simulation, 3500, 6000) : between(simulation, 1, 1500));
  second!.start();
  await simulation.pass(between(simulation, 1, 1500));
}

const lasting = { topics: ['forever', 'brief'], replicationFactor: 3 } as const;
const powerLoss = tiered('tiered-power-loss', lasting, [move, deleteRecords], strikeAll);
const unclean = tiered('tiered-unclean', { ...lasting, replicationFactor: 2, isUnclean: true }, [move], flipBranch);

export const tieredScenarios: readonly Scenario<Archive>[] = [
  { ...tiered('tiered', lasting, [reassign, move, deleteRecords], strikeOne), nodes: 4, voters: 3 },
  tiered(
    'tiered-switches',
    { topics: ['switched'], replicationFactor: 3 },
    [switchTiering, switchTiering, createAgain, move],
    strikeOne,
  ),
  { ...powerLoss, properties: { ...powerLoss.properties, 'log.flush.interval.messages': '1' } },
  {
    ...unclean,
    nodes: 5,
    properties: {
      ...unclean.properties,
      'unclean.leader.election.interval.ms': '500',
      'rlmm.config.remote.log.metadata.topic.replication.factor': '5',
    },
    topicConfigs: { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' },
  },
];
