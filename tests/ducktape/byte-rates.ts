/** Stands in for JmxTool on a node of Skarab, which has no JMX: prints the OneMinuteRate of its byte counters. */

/** The node serves its metrics on the port that the tests assign to JMX. */
const METRICS_URL = 'http://127.0.0.1:9192/metrics';

const beans = process.argv.filter((argument) => argument.startsWith('kafka.server:'));
const meters = beans.map((bean) => ({
  name: `kafka_server_brokertopicmetrics_${bean.split('name=')[1]!.toLowerCase()}_total`,
  count: 0,
  rate: 0,
}));
let previousMs = Date.now();

/** Updates the exponentially weighted moving averages, as Kafka's meters do every five seconds. */
async function printRates(): Promise<void> {
  const lines = (await (await fetch(METRICS_URL)).text()).split('\n');
  const seconds = (Date.now() - previousMs) / 1000;
  previousMs = Date.now();

  for (const meter of meters) {
    const count = Number(lines.find((line) => line.startsWith(`${meter.name} `))!.split(' ')[1]);
    meter.rate += (1 - Math.exp(-seconds / 60)) * ((count - meter.count) / seconds - meter.rate);
    meter.count = count;
  }
  console.log([previousMs, ...meters.map(({ rate }) => rate)].join());
}

console.log(['time', ...beans.map((bean) => `${bean}:OneMinuteRate`)].map((title) => `"${title}"`).join());
setInterval(printRates, 5000);
