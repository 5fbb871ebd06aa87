export const clientMetricsDocumentation = {
  'interval.ms': 'Milliseconds between two reports of metrics from a client.',
  match:
    'Patterns, such as client_id=shop-.*, that a client must all match to be subscribed; empty matches every client.',
  metrics: 'Name prefixes of the metrics that clients report; * selects all metrics.',
};
