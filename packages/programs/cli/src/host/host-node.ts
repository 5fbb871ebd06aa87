/**
 * The process of one of the nodes that `--nodes N` runs on a host. It gets its configuration from the launcher process,
 * and exits when the launcher does.
 */
import { loadLibc, systemClock } from '@skarab/base';
import type { Program } from '@skarab/command-line';
import { BrokerConfig } from '@skarab/config';
import { loadFormatter } from '@skarab/kafka-tools';
import { formatAlone } from '../commands/prepare-directory.ts';
import { openLogger } from '../logging/logging-options.ts';
import { loadStartNode } from '../node/load-on-demand.ts';
import { runNode } from '../node/run-node.ts';
import { ServiceManager } from '../systemd/service-manager.ts';
import type { FromNode, NodeSetup, ToNode } from './messages.ts';

const PR_SET_PDEATHSIG = 1;
const SIGKILL = 9n;

const send = (message: FromNode): void => void process.send!(message, () => {});

export const hostNode: Program = async ({ stdout, stderr, endRequested, onHangup }) => {
  if (!process.connected) {
    stderr.write('skarab: only a launcher starts this command; run: skarab broker --nodes N\n');
    return 2;
  }
  dieWithLauncher();
  const start = Promise.withResolvers<NodeSetup>();
  const stop = Promise.withResolvers<string>();
  let reload = (): void => {};
  process.on('message', (message: ToNode) => {
    if (message.kind === 'start') start.resolve(message.setup);
    else if (message.kind === 'stop') stop.resolve(message.signal);
    else reload();
  });
  onHangup(() => reload());
  // Forward the signal to the launcher, which chooses the order in which the nodes stop.
  void endRequested.then((signal) => send({ kind: 'signal', signal }));

  const { properties, formatFor, observability, clientMetricsUrl, watchdogMs, ...logging } = await start.promise;
  const config = BrokerConfig.fromProperties(new Map(properties));
  const output = { write: (text: string | Buffer) => stdout.write(text), isTTY: logging.isTerminal };
  const lines = await openLogger({ 'log-level': 'info', 'log-format': logging.logFormat }, output);
  for (const [name, level] of logging.logLevels) lines.levels.set(name, level);

  const logger = lines.child({ localNode: config.nodeId });
  try {
    if (formatFor !== undefined)
      await formatAlone(config, formatFor, await loadFormatter(), (line) => logger.info({}, line));
  } catch (error) {
    logger.error({ error }, 'cannot format the log directories of this node');
    return 1;
  }

  return runNode({
    config,
    logger,
    startNode: await loadStartNode(),
    endRequested: stop.promise,
    onHangup: (listener) => {
      reload = listener;
    },
    service: new ServiceManager((text) => send({ kind: 'notification', text }), watchdogMs, systemClock),
    ...(observability !== undefined && { observability }),
    ...(clientMetricsUrl !== undefined && { clientMetricsUrl: new URL(clientMetricsUrl) }),
  });
};

/**
 * Kills this node at once when the launcher exits. A clean shutdown would be too slow: the node would still hold the
 * ports and directories that the next launcher needs. On Linux, the kill works even if the event loop is blocked.
 */
function dieWithLauncher(): void {
  process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
  loadLibc<{ prctl(option: number, signal: bigint): number }>({
    prctl: { arguments: ['i32', 'u64'], return: 'i32' },
  })?.functions.prctl(PR_SET_PDEATHSIG, SIGKILL);
}
