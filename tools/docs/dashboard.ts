/**
 * Renders docs/monitoring/dashboard.json, the dashboard for Grafana, from a short description of its panels.
 *
 * `NODES` in an expression stands for the selected cluster and nodes. A legend names the labels that distinguish the
 * series.
 */
type Unit = 'short' | 'bytes' | 'Bps' | 'ops' | 's' | 'ms' | 'percentunit';

interface Panel {
  readonly title: string;
  readonly about: string;
  readonly unit?: Unit;
  /** Expressions by legend. */
  readonly series: Readonly<Record<string, string>>;
  /** If set, the panel is a single number that turns red from this value on. Otherwise it is a chart. */
  readonly redFrom?: number;
}

const rows: Readonly<Record<string, readonly Panel[]>> = {
  Health: [
    {
      title: 'Brokers',
      about: 'Brokers that respond to Prometheus.',
      series: { brokers: 'count(kafka_server_replicamanager_leadercount{NODES})' },
      redFrom: Number.POSITIVE_INFINITY,
    },
    {
      title: 'Partitions without leader',
      about: 'They can be neither read nor written.',
      series: { partitions: 'max(kafka_controller_kafkacontroller_offlinepartitionscount{NODES})' },
      redFrom: 1,
    },
    {
      title: 'Read-only partitions',
      about: 'They have fewer in-sync replicas than min.insync.replicas.',
      series: { partitions: 'sum(kafka_server_replicamanager_underminisrpartitioncount{NODES})' },
      redFrom: 1,
    },
    {
      title: 'Under-replicated partitions',
      about: 'Some of their replicas are out of sync.',
      series: { partitions: 'sum(kafka_server_replicamanager_underreplicatedpartitions{NODES})' },
      redFrom: 1,
    },
    {
      title: 'Fenced brokers',
      about: 'Registered brokers that send no heartbeats.',
      series: { brokers: 'max(kafka_controller_kafkacontroller_fencedbrokercount{NODES})' },
      redFrom: 1,
    },
    {
      title: 'Failed log directories',
      about: 'Their partitions are served by other brokers, if these have replicas.',
      series: { directories: 'sum(kafka_log_logmanager_offlinelogdirectorycount{NODES})' },
      redFrom: 1,
    },
  ],
  Traffic: [
    {
      title: 'Bytes',
      about: 'Produced and consumed, without replication.',
      unit: 'Bps',
      series: {
        produced: 'sum(rate(kafka_server_brokertopicmetrics_bytesin_total{NODES, topic!=""}[$__rate_interval]))',
        consumed: 'sum(rate(kafka_server_brokertopicmetrics_bytesout_total{NODES, topic!=""}[$__rate_interval]))',
      },
    },
    {
      title: 'Records produced, by topic',
      about: 'The ten busiest topics.',
      unit: 'ops',
      series: {
        '{{topic}}':
          'topk(10, sum by (topic) (rate(kafka_server_brokertopicmetrics_messagesin_total{NODES, topic!=""}[$__rate_interval])))',
      },
    },
    {
      title: 'Requests, by API',
      about: 'The ten most frequent APIs.',
      unit: 'ops',
      series: {
        '{{request}}': 'topk(10, sum by (request) (rate(kafka_network_requests_total{NODES}[$__rate_interval])))',
      },
    },
    {
      title: 'Errors',
      about: 'Error codes in responses. Some are normal: clients find coordinators and new leaders by them.',
      unit: 'ops',
      series: {
        '{{request}} {{error}}':
          'sum by (request, error) (rate(kafka_network_requestmetrics_errors_total{NODES, error!="NONE"}[$__rate_interval])) > 0',
      },
    },
    {
      title: 'Time of requests, 99th percentile',
      about: 'Fetches wait for new records, and produce requests with acks=all for the replicas.',
      unit: 's',
      series: {
        '{{request}}':
          'histogram_quantile(0.99, sum by (request, le) (rate(kafka_network_request_seconds_bucket{NODES, request=~"Produce|Fetch|Metadata|OffsetCommit"}[$__rate_interval])))',
      },
    },
    {
      title: 'Phases of produce requests, 99th percentile',
      about: 'Waiting for the event loop, being handled, waiting for replicas, and being sent.',
      unit: 'ms',
      series: Object.fromEntries(
        ['requestqueue', 'local', 'remote', 'responsesend'].map((phase) => [
          phase,
          `max(kafka_network_requestmetrics_${phase}timems{NODES, request="Produce", quantile="0.99"})`,
        ]),
      ),
    },
  ],
  Clients: [
    {
      title: 'Lag of consumer groups, in time',
      about: 'Age of the oldest record that a group has not processed.',
      unit: 's',
      series: { '{{group}}': 'topk(10, max by (group) (kafka_consumergroup_group_max_lag_seconds{NODES}))' },
    },
    {
      title: 'Lag of consumer groups, in records',
      about: 'Sum of all partitions.',
      series: { '{{group}}': 'topk(10, sum by (group) (kafka_consumergroup_lag{NODES}))' },
    },
    {
      title: 'Groups',
      about: 'Groups of each type, by state.',
      series: { '{{type}}: {{state}}': 'sum by (type, state) (skarab_groups{NODES})' },
    },
    {
      title: 'Connections, by listener',
      about: 'Open connections.',
      series: { '{{listener}}': 'sum by (listener) (kafka_network_connections{NODES})' },
    },
    {
      title: 'Connections, by client',
      about: 'Software that clients report.',
      series: {
        '{{client_software_name}} {{client_software_version}}':
          'sum by (client_software_name, client_software_version) (kafka_server_socketservermetrics_connections{NODES})',
      },
    },
    {
      title: 'Throttled clients',
      about: 'Average time for which quotas make clients pause.',
      unit: 'ms',
      series: Object.fromEntries(
        ['produce', 'fetch', 'request'].map((kind) => [
          `${kind}: {{user}} {{client_id}}`,
          `topk(10, kafka_server_${kind}_throttle_time{NODES})`,
        ]),
      ),
    },
  ],
  Storage: [
    {
      title: 'Free space',
      about: 'On the volumes of the log directories.',
      unit: 'percentunit',
      series: {
        '{{instance}} {{log_directory}}':
          'skarab_log_directory_available_bytes{NODES} / skarab_log_directory_size_bytes{NODES}',
      },
    },
    {
      title: 'Size, by topic',
      about: 'The ten largest topics, with all replicas.',
      unit: 'bytes',
      series: { '{{topic}}': 'topk(10, sum by (topic) (kafka_log_log_size{NODES}))' },
    },
    {
      title: 'Lag of replicas',
      about: 'Largest number of records by which a follower is behind its leader.',
      series: { '{{instance}}': 'kafka_server_replicafetchermanager_maxlag{NODES}' },
    },
  ],
  'Tiered storage': [
    {
      title: 'Copy lag, by topic',
      about: 'Closed segments that are not in remote storage yet. They cannot leave the disk.',
      unit: 'bytes',
      series: {
        '{{topic}}': 'topk(10, sum by (topic) (kafka_server_brokertopicmetrics_remotecopylagbytes{NODES, topic!=""}))',
      },
    },
    {
      title: 'Errors of remote storage',
      about: 'Brokers and consumers retry. The log of the broker has the reason.',
      unit: 'ops',
      series: Object.fromEntries(
        ['copy', 'fetch', 'delete'].map((kind) => [
          kind,
          `sum(rate(kafka_server_brokertopicmetrics_remote${kind}errors_total{NODES, topic=""}[$__rate_interval]))`,
        ]),
      ),
    },
    {
      title: 'Traffic of remote storage',
      about: 'Segments that are copied, and records that are read.',
      unit: 'Bps',
      series: Object.fromEntries(
        ['copy', 'fetch'].map((kind) => [
          kind,
          `sum(rate(kafka_server_brokertopicmetrics_remote${kind}bytes_total{NODES, topic=""}[$__rate_interval]))`,
        ]),
      ),
    },
    {
      title: 'Remote size, by topic',
      about: 'The ten largest topics.',
      unit: 'bytes',
      series: {
        '{{topic}}': 'topk(10, sum by (topic) (kafka_server_brokertopicmetrics_remotelogsizebytes{NODES, topic!=""}))',
      },
    },
  ],
  Metadata: [
    {
      title: 'Leader of the quorum',
      about: 'Node ID of the active controller, as each node sees it.',
      series: { '{{instance}}': 'kafka_server_raftmetrics_current_leader{NODES}' },
    },
    {
      title: 'Time to commit metadata',
      about: 'Average per record, on the active controller.',
      unit: 'ms',
      series: { '{{instance}}': 'kafka_server_raftmetrics_commit_latency_avg{NODES}' },
    },
    {
      title: 'Topics and partitions',
      about: 'In the whole cluster.',
      series: {
        topics: 'max(kafka_controller_kafkacontroller_globaltopiccount{NODES})',
        partitions: 'max(kafka_controller_kafkacontroller_globalpartitioncount{NODES})',
      },
    },
  ],
  Processes: [
    {
      title: 'Event loop in use',
      about: 'A node that is near 100 % cannot take more load.',
      unit: 'percentunit',
      series: { '{{instance}}': '1 - kafka_network_socketserver_networkprocessoravgidle_percent{NODES}' },
    },
    {
      title: 'Longest block of the event loop',
      about: 'No client was served for this time.',
      unit: 's',
      series: { '{{instance}}': 'skarab_event_loop_blocked_max_seconds{NODES}' },
    },
    {
      title: 'Memory',
      about: 'Resident memory of the process.',
      unit: 'bytes',
      series: { '{{instance}}': 'process_resident_memory_bytes{NODES}' },
    },
    {
      title: 'CPU usage',
      about: 'CPU cores in use; more than one for compression and file access.',
      series: { '{{instance}}': 'rate(process_cpu_seconds_total{NODES}[$__rate_interval])' },
    },
    {
      title: 'Garbage collection',
      about: 'Share of the time.',
      unit: 'percentunit',
      series: { '{{instance}}': 'sum by (instance) (rate(jvm_gc_collection_seconds_sum{NODES}[$__rate_interval]))' },
    },
    {
      title: 'Open files',
      about: 'Share of the limit.',
      unit: 'percentunit',
      series: { '{{instance}}': 'process_open_fds{NODES} / process_max_fds{NODES}' },
    },
  ],
};

const NODES = 'cluster=~"$cluster", instance=~"$instance"';
const DATASOURCE = { type: 'prometheus', uid: '$datasource' };
const COLUMNS = 24;

function variable(name: string, query: string): object {
  return {
    name,
    label: name,
    type: 'query',
    datasource: DATASOURCE,
    query: { query, refId: name },
    refresh: 2,
    includeAll: true,
    multi: true,
    allValue: '.*',
    current: { text: 'All', value: '$__all' },
  };
}

function panelOf({ title, about, unit = 'short', series, redFrom }: Panel, id: number, gridPos: object): object {
  const steps = [{ color: 'green', value: null }];
  const red = redFrom === undefined || !Number.isFinite(redFrom) ? [] : [{ color: 'red', value: redFrom }];

  return {
    id,
    type: redFrom === undefined ? 'timeseries' : 'stat',
    title,
    description: about,
    datasource: DATASOURCE,
    gridPos,
    fieldConfig: {
      defaults: { unit, min: 0, thresholds: { mode: 'absolute', steps: [...steps, ...red] } },
      overrides: [],
    },
    targets: Object.entries(series).map(([legendFormat, expression], i) => ({
      refId: String.fromCharCode(65 + i),
      datasource: DATASOURCE,
      expr: expression.replaceAll('NODES', NODES),
      legendFormat,
    })),
  };
}

/** Returns the panels with their places: numbers are small, charts have a third of the width. */
function layout(): object[] {
  const panels: object[] = [];
  let y = 0;

  for (const [title, row] of Object.entries(rows)) {
    panels.push({
      id: panels.length + 1,
      type: 'row',
      title,
      collapsed: false,
      gridPos: { x: 0, y, w: COLUMNS, h: 1 },
      panels: [],
    });
    y++;

    const [w, h] = row[0]!.redFrom === undefined ? [8, 8] : [4, 4];
    const perLine = COLUMNS / w;
    for (const [i, panel] of row.entries())
      panels.push(
        panelOf(panel, panels.length + 1, { x: (i % perLine) * w, y: y + Math.floor(i / perLine) * h, w, h }),
      );

    y += Math.ceil(row.length / perLine) * h;
  }

  return panels;
}

export function renderDashboard(): string {
  const dashboard = {
    uid: 'skarab',
    title: 'Kafka (Skarab)',
    description: 'Generated by `npm run docs` from tools/docs/dashboard.ts.',
    schemaVersion: 39,
    editable: true,
    refresh: '30s',
    time: { from: 'now-3h', to: 'now' },
    templating: {
      list: [
        { name: 'datasource', label: 'datasource', type: 'datasource', query: 'prometheus' },
        variable('cluster', 'label_values(kafka_server_raftmetrics_current_leader, cluster)'),
        variable('instance', 'label_values(kafka_server_raftmetrics_current_leader{cluster=~"$cluster"}, instance)'),
      ],
    },
    panels: layout(),
  };

  return `${JSON.stringify(dashboard, null, 2)}\n`;
}
