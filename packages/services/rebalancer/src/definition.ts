import type { ServiceDefinition } from '@skarab/service';

/** Describes the rebalancer to the programs that can run it. */
export const rebalancerService: ServiceDefinition = {
  name: 'rebalancer',
  title: 'rebalancer',
  traceName: 'kafka-rebalancer',
  defaultPort: 9090,
  help: {
    summary: "watch a cluster's balance, and serve the Cruise Control API",
    description: [
      "Measures the load of a Kafka cluster, reports anomalies as metrics and by webhook, and serves Cruise Control's REST API below " +
        '/kafkacruisecontrol. It moves nothing unless a request says dryrun=false, or self.healing.enabled is set. It also continues an execution ' +
        'whose rebalancer has crashed. Several instances can run, and only one executes at a time.',
      'By default, every client that reaches the address can move partitions. Set authentication.method in the file to ask clients for passwords, ' +
        'tokens or certificates, and admin.users to say who may change the cluster.',
      'Variables such as REBALANCER_BOOTSTRAP_SERVERS override the file. Options override both. For a single run, see skarab rebalance.',
    ],
    examples: [
      'skarab rebalancer --bootstrap-server kafka1:9092,kafka2:9092',
      'skarab rebalancer --config rebalancer.properties --listen-addr 0.0.0.0:9090',
    ],
  },
  options: {},
  bootstrapProperty: 'bootstrap.servers',
  urlVariable: 'REBALANCER_URL',
  urlProperty: 'rebalancer.url',
  // A developer's disk is often more than 80% full with other files.
  devProperties: { 'disk.capacity.threshold': '1' },
};
